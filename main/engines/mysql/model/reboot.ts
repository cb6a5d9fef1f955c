import { createMessage } from "../../../../contract/i18n/message";
import { toRemarks, type RebootInspection, type RebootRemark } from "../../api/reboot";
import type { PlanLookup } from "../../api/recovery";
import { isLoopback } from "../../shared/network/loopback";
import { inspectListeners } from "../../shared/prediction/listeners";
import { locateOnHost } from "../../shared/start/server-files/read";
import { isOptionOn, type BootOptions } from "../reading/option-files";
import { buildShowStatement, parseNamedValues } from "../reading/server-state";
import { createSqlProbe } from "../reading/sql-probe";
import { isMysqlFrom } from "../recovery/sql";
import { lookUpOptions } from "../recovery/safety/next-start";
import { findServer, isRunning, type MysqlSnapshot, type RunningServer } from "../snapshot";

type Options = BootOptions["options"];

const directoryOptions = ["innodb_data_home_dir", "innodb_log_group_home_dir", "innodb_undo_directory"];
const readOnlyOptions = ["read_only", "super_read_only"];
const skipOptions = ["skip_slave_start", "skip_replica_start"];
const groupStartOption = "group_replication_start_on_boot";

export function inspectMysqlReboot(snapshot: MysqlSnapshot, member: string, lookUp: PlanLookup): RebootInspection {
  const server = findServer(snapshot, member);
  const unread = { remarks: toRemarks("unread", createMessage("mysql/warning.options-unread", { member })) };
  if (server === null || !isRunning(server)) return unread;
  const names = [
    ...Object.keys(getDefaults(server)),
    ...directoryOptions,
    ...readOnlyOptions,
    ...skipOptions,
    groupStartOption,
    "bind_address",
  ];
  const options = lookUpOptions(server, lookUp, [...names, "persisted_globals_load", "defaults_group_suffix"]);
  if (options === null || options === "unread") return unread;
  const { dataDirectory } = server.memberConfig.settings;
  const role = server.memberState.kind === "primary" ? "leader" : "follower";
  return {
    ...(server.clustering === null && { role: { role, dataDirectory } }),
    directories: directoryOptions.flatMap((name) => locateOnHost(server, options[name]?.value) ?? []),
    remarks: [
      ...inspectRole(server, options),
      ...inspectUnsaved(server, options, lookUp),
      ...inspectAddresses(server, options, lookUp),
    ],
  };
}

/** The start check has the rule for loopback. */
function inspectAddresses(server: RunningServer, options: Options, lookUp: PlanLookup): readonly RebootRemark[] {
  const hosts = (options["bind_address"]?.value.split(",") ?? []).filter((host) => !isLoopback(host));
  const { port } = server.memberState.state;
  return inspectListeners(
    server,
    hosts.map((host) => ({ setting: "bind_address", host, port })),
    lookUp,
  );
}

/** A replica that would start writable has a finding. */
function inspectRole(server: RunningServer, options: Options): readonly RebootRemark[] {
  const { member, memberState, clustering } = server;
  const isOn = (name: string): boolean => isOptionOn(options[name]) === true;
  const stayApart = (setting: string) =>
    toRemarks("returns-changed", createMessage("prediction/boot.no-replication", { member, setting }));
  if (clustering !== null)
    return isOptionOn(options[groupStartOption]) === false ? stayApart(`${groupStartOption} = OFF`) : [];
  const isReplicating = memberState.state.channels.some(({ receiver }) => receiver === "running");
  const remarks = isReplicating ? skipOptions.filter(isOn).flatMap(stayApart) : [];
  if (memberState.kind !== "primary" || !readOnlyOptions.some(isOn)) return remarks;
  const message = createMessage("prediction/boot.read-only", { member });
  return [...remarks, { kind: "returns-changed", message, settings: readOnlyOptions }];
}

/** The variables that clients, durability or replication depend on. MySQL cannot be asked for a default. */
function getDefaults({ memberState: { state }, clustering }: RunningServer): Readonly<Record<string, string>> {
  const isMariadb = state.gtids.mariadb !== null;
  const isMysql8 = isMysqlFrom(state, "8.0");
  const mysqlPacketBytes = isMysql8 ? 64 << 20 : 4 << 20;
  return {
    max_connections: "151",
    max_allowed_packet: String(isMariadb ? 16 << 20 : mysqlPacketBytes),
    sync_binlog: isMariadb ? "0" : "1",
    innodb_flush_log_at_trx_commit: "1",
    gtid_strict_mode: "OFF",
    require_secure_transport: "OFF",
    event_scheduler: isMysql8 ? "ON" : "OFF",
    rpl_semi_sync_master_enabled: "OFF",
    rpl_semi_sync_source_enabled: "OFF",
    rpl_semi_sync_slave_enabled: "OFF",
    rpl_semi_sync_replica_enabled: "OFF",
    rpl_semi_sync_master_timeout: "10000",
    rpl_semi_sync_source_timeout: "10000",
    replicate_do_db: "",
    replicate_ignore_db: "",
    replicate_do_table: "",
    replicate_ignore_table: "",
    replicate_wild_do_table: "",
    replicate_wild_ignore_table: "",
    // Galera sets the format itself.
    ...(clustering === null && { binlog_format: isMariadb ? "MIXED" : "ROW" }),
  };
}

/** Finds what SET GLOBAL has changed and no file mentions. Drift compares the values that a file does have. */
function inspectUnsaved(server: RunningServer, options: Options, lookUp: PlanLookup): readonly RebootRemark[] {
  const { member, node, memberConfig } = server;
  const defaults = getDefaults(server);
  const statement = buildShowStatement("VARIABLES", Object.keys(defaults));
  const running = lookUp(
    node,
    createSqlProbe(memberConfig.settings, [statement], (text) => parseNamedValues("the server's variables", text)),
  );
  if (running?.kind !== "value") return toRemarks("unread", running?.reason ?? null);
  const unsaved = Object.entries(defaults).flatMap(([name, byDefault]) => {
    const value = running.value.find(name) ?? byDefault;
    return value === byDefault || options[name] !== undefined ? [] : `${name} = ${value}`;
  });
  if (unsaved.length === 0) return [];
  return toRemarks(
    "returns-changed",
    createMessage("prediction/boot.unsaved", { member, settings: unsaved.join(", ") }),
  );
}
