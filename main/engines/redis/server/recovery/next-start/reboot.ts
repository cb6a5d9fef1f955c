import { createMessage } from "../../../../../../contract/i18n/message";
import { remarkOnStart, toRemarks, type RebootInspection, type RebootRemark } from "../../../../api/reboot";
import type { PlanLookup } from "../../../../api/recovery";
import { locateOnHost } from "../../../../shared/start/server-files/read";
import { formatAddress } from "../../model/address";
import { savesNothing } from "../../model/failure-impact";
import { getReplicaState, getReplicationInfo, type RedisEngine, type RedisServer } from "../../model/server";
import { couldLoseDataOnRestart } from "../steps";
import { getRunningSetting } from "../takeover/access";
import { createSettingReader } from "../takeover/differences";
import { getSavedMasterAddress } from "./saved-role";
import { assessSavedSettings, listChangedDataSettings } from "./saved-settings";
import { readServerFiles, type NextStart } from "./server-files";
import { readStartCommand } from "./start-command";
import { normalizeSettingValue } from "../../../../shared/verify/setting-values";

interface RebootRules {
  /** Tells whether an address is that of the server's present source. Absent if replicaof does not decide the role. */
  readonly isSource?: (address: string) => boolean;
  /** Set if the engine has a finding for a master that has replicas and saves nothing. */
  readonly hasPersistenceFinding?: true;
}

/** What a server falls back to, for the settings whose loss would cost data or refuse clients. */
const defaults = {
  maxmemory: "0",
  "maxmemory-policy": "noeviction",
  appendfsync: "everysec",
  "min-replicas-to-write": "0",
  "notify-keyspace-events": "",
};

export function inspectRedisReboot(
  engine: RedisEngine,
  server: RedisServer | null,
  lookUp: PlanLookup,
  rules: RebootRules = {},
): RebootInspection {
  const replication = server && getReplicationInfo(server);
  if (server === null || replication === null) return {};
  const { member } = server;
  const files = readServerFiles(server, lookUp);
  const isMaster = replication.role === "master";
  const settings = files === null ? [] : listChangedDataSettings(server, files);
  const remarks: RebootRemark[] = remarkOnStart(assessSavedSettings(engine, server, isMaster, lookUp)).map((one) => ({
    ...one,
    settings,
  }));
  if (files !== null) remarks.push(...inspectUnsaved(server, files), ...inspectRole(server, files, rules));
  remarks.push(...nameStartOptions(server, lookUp));
  if (isMaster && savesNothing(server)) {
    if (!rules.hasPersistenceFinding || replication.replicas.length === 0)
      remarks.push(...toRemarks("returns-changed", createMessage("prediction/boot.saves-nothing", { member })));
  } else if (isMaster && couldLoseDataOnRestart(server))
    remarks.push(...toRemarks("limit", createMessage("prediction/boot.snapshot-only", { member })));
  if (savesNothing(server)) return { remarks, keepsNoData: true };
  // CONFIG SET may have moved the directory since discovery.
  const directory = locateOnHost(server, getRunningSetting(server, "dir"));
  return { remarks, directories: directory === null ? [] : [directory] };
}

/** Finds what CONFIG SET has changed and no file mentions. Drift compares the values that a file does have. */
function inspectUnsaved(
  server: RedisServer,
  { isComplete, directives, directiveNames }: NextStart,
): readonly RebootRemark[] {
  const { member } = server;
  if (!isComplete) return toRemarks("limit", createMessage("prediction/boot.options-hidden", { member }));
  const saved = new Set([...directives.keys(), ...directiveNames.map((name) => name.replace("slave", "replica"))]);
  const readSetting = createSettingReader(server);
  const unsaved = Object.entries(defaults).flatMap(([name, byDefault]) => {
    const value = readSetting(name) ?? byDefault;
    return value === byDefault || saved.has(name) ? [] : `${name} ${value}`;
  });
  if (unsaved.length === 0) return [];
  return toRemarks(
    "returns-changed",
    createMessage("prediction/boot.unsaved", { member, settings: unsaved.join(", ") }),
  );
}

function inspectRole(server: RedisServer, files: NextStart, { isSource }: RebootRules): readonly RebootRemark[] {
  if (isSource === undefined) return [];
  const { member } = server;
  const source = getSavedMasterAddress(files);
  const state = getReplicaState(server);
  if (source === "") {
    if (state === null) return [];
    return files.isComplete
      ? [
          {
            kind: "returns-changed",
            message: createMessage("prediction/boot.as-master", { member }),
            startsAsLeader: true,
          },
        ]
      : toRemarks("unread", createMessage("prediction/boot.options-hidden", { member }));
  }
  const message = createMessage("prediction/boot.other-source", { member, source });
  // A master that starts as a replica discards its data at the first synchronization.
  if (state === null) return toRemarks("returns-empty", message);
  const isSame = source === formatAddress({ host: state.masterHost, port: state.masterPort }) || isSource(source);
  return isSame ? [] : toRemarks("returns-changed", message);
}

/** Drift sees only the file, and would report a value that a start option keeps as about to change. */
function nameStartOptions(server: RedisServer, lookUp: PlanLookup): readonly RebootRemark[] {
  const command = readStartCommand(server, lookUp);
  if (command === null || command === "pending" || command.configFile === "") return [];
  const readSetting = createSettingReader(server);
  const settings = [...command.options]
    .filter(([name, value]) => normalizeSettingValue(value) === normalizeSettingValue(readSetting(name) ?? ""))
    .map(([name]) => name);
  if (settings.length === 0) return [];
  const message = createMessage("prediction/boot.start-options", {
    member: server.member,
    settings: settings.join(", "),
  });
  return [{ kind: "limit", message, settings }];
}
