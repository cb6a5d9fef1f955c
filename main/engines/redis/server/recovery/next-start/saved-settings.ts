// CONFIG SET and ACL SETUSER last only until the next start, and an edit of the file takes effect only then.
import { createWarning, type Warning } from "../../../../../../contract/model/warning";
import { parseRedisMap } from "../../../../../remote/probe/parse/redis-lists";
import { type PartialRecoveryPlan, mergePartialRecoveryPlans, stateEffect } from "../../../../api/plan-parts";
import type { PlanLookup } from "../../../../api/recovery";
import { findContainer } from "../../../../shared/control/container";
import {
  type RedisEngine,
  type RedisServer,
  createRedisCommandProbe,
  getReplicationInfo,
  getServerInfo,
} from "../../model/server";
import { createSettingReader } from "../takeover/differences";
import { findAclUser, getRunningSetting, isBoundToLoopback, isOlderThan, listAclUsers } from "../takeover/access";
import { getRedisServiceControl } from "../../settings";
import { type NextStart, readServerFiles } from "./server-files";

/** The settings that choose the data files, with their defaults. */
const dataSettingDefaults = {
  appendonly: "no",
  dbfilename: "dump.rdb",
  appendfilename: "appendonly.aof",
  appenddirname: "appendonlydir",
};
/** With another value, the server comes back as a stranger to its peers. */
const identitySettings = ["port", "cluster-enabled", "cluster-config-file"];
/** The directives that Redis accepts although CONFIG GET does not know them. */
const fileOnlyDirectives =
  /^(include|rename-command|user|loadmodule|list-max-ziplist-.*|lua-replicate-commands|io-threads-do-reads)$/;

/** A replica that loads other data files gets its data from its master again. */
const consequencesByChange = {
  data: [],
  access: ["some-clients-refused now"],
  unknown: ["start-fails unchecked"],
} as const;

/**
 * Compares a running server with what it would start with. `isOnlyCopy` is true if no master could restore its data. A
 * difference is only a warning if unknown start options may remove it.
 */
export function assessSavedSettings(
  engine: RedisEngine,
  server: RedisServer,
  isOnlyCopy: boolean,
  lookUp?: PlanLookup,
): PartialRecoveryPlan {
  if (getReplicationInfo(server) === null || lookUp === undefined) return {};
  const { member } = server;
  const files = readServerFiles(server, lookUp);
  if (files === null)
    return { warnings: [createWarning(`${engine}/warning.files-not-compared`, ["start-fails unchecked"], { member })] };
  const describe = (kind: "data" | "access" | "unknown", names: readonly string[]): readonly Warning[] =>
    names.length === 0
      ? []
      : [
          createWarning(`${engine}/next-start.${kind}`, consequencesByChange[kind], {
            member,
            names: names.join(", "),
          }),
        ];
  const data = describe("data", listChangedDataSettings(server, files));
  const lost = describe("access", listLostAccess(server, files));
  const unknown = describe("unknown", listUnknownDirectives(server, files, lookUp));
  // A module that is not loaded yet may define a directive.
  const isUnknownFatal = !files.directiveNames.includes("loadmodule");
  return mergePartialRecoveryPlans(
    isOnlyCopy ? (files.isComplete ? { blockers: data } : stateEffect("possible-loss", ...data)) : { warnings: data },
    files.isComplete ? { blockers: lost } : { warnings: lost },
    isUnknownFatal ? { blockers: unknown } : { warnings: unknown },
    { warnings: describe("access", listChangedAccess(server, files)) },
  );
}

function willChange(server: RedisServer, files: NextStart, name: string, byDefault?: string): boolean {
  const running = createSettingReader(server)(name);
  const saved = files.directives.get(name) ?? (files.isComplete ? byDefault : undefined);
  return (
    running !== undefined &&
    saved !== undefined &&
    running !== saved.replace(/^(yes|no)$/i, (word) => word.toLowerCase())
  );
}

export function listChangedDataSettings(server: RedisServer, files: NextStart): readonly string[] {
  const changed = Object.entries(dataSettingDefaults).filter(([name, byDefault]) =>
    willChange(server, files, name, byDefault),
  );
  const directory = getRunningSetting(server, "dir");
  // Links in a container cannot be resolved from its host.
  const isOnHost = findContainer(getRedisServiceControl(server.memberConfig)) === null;
  const isMoved =
    isOnHost && directory !== undefined && (files.directives.get("resolved-dir") ?? directory) !== directory;
  return [...changed.map(([name]) => name), ...(isMoved ? ["dir"] : [])];
}

/** Lists what the server has now and would lack, so that clients or its own replication could not connect. */
function listLostAccess(server: RedisServer, files: NextStart): readonly string[] {
  const moved = identitySettings.filter((name) => willChange(server, files, name));
  if (!files.isComplete) return moved;
  const { directives } = files;
  const isDropped = (name: string): boolean =>
    (getRunningSetting(server, name) ?? "") !== "" && (directives.get(name) ?? "") === "";
  const savedUsers = ["user", "aclfile"].some((name) => directives.get(name) === "option") ? null : files.userNames;
  const isUnsaved = (name: string): boolean => savedUsers?.includes(name) === false;
  return [
    ...moved,
    ...(isDropped("client-login") && isUnsaved("default") ? ["requirepass"] : []),
    ...(isDropped("master-login") ? ["masterauth"] : []),

    ...(listAclUsers(server) ?? [])
      .filter(({ name }) => name !== "default" && isUnsaved(name))
      .map(({ name }) => `user ${name}`),
  ];
}

/** Lists the changes that may be the very reason for the restart. */
function listChangedAccess(server: RedisServer, files: NextStart): readonly string[] {
  const { directives, passwordLabels } = files;
  const isReplaced = (name: string): boolean => {
    const running = getRunningSetting(server, name);
    return directives.get(name) === "set" && running !== undefined && (passwordLabels.get(name) ?? running) !== running;
  };
  // The official image is built with protected mode off by default.
  const changes = {
    requirepass: isReplaced("client-login"),
    masterauth: isReplaced("master-login"),
    bind:
      isBoundToLoopback(directives.get("bind") ?? "") && !isBoundToLoopback(getRunningSetting(server, "bind") ?? "::1"),
    "protected-mode":
      getRunningSetting(server, "protected-mode") === "no" &&
      findAclUser(server, "")?.passwords === null &&
      willChange(
        server,
        files,
        "protected-mode",
        findContainer(getRedisServiceControl(server.memberConfig)) === null ? "yes" : undefined,
      ),
  };
  return Object.entries(changes).flatMap(([name, isChanged]) => (isChanged ? name : []));
}

/** Redis 8 takes an unknown directive for a module's, and exits only after the point at which the validator ends. */
function listUnknownDirectives(server: RedisServer, files: NextStart, lookUp: PlanLookup): readonly string[] {
  const names = files.directiveNames.filter((name) => !fileOnlyDirectives.test(name));
  if (getServerInfo(server)?.product !== "Redis" || isOlderThan(server, "8") || names.length === 0) return [];
  const known = lookUp(server.node, {
    ...createRedisCommandProbe(server.memberConfig, ["CONFIG", "GET", ...names], (text) => text.split(" ")),
    condense: (text) => [...parseRedisMap("CONFIG GET", text).keys()].join(" "),
  });
  return known?.kind === "value" ? names.filter((name) => !known.value.includes(name)) : [];
}
