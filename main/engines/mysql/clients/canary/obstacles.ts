// What would make the canary fail or do harm, as far as a poll shows it.
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../../contract/model/warning";
import { canaryName } from "../../../api/clients";
import { compareVersionToBound } from "../../../shared/versions";
import {
  findServerByAddress,
  listDirectReplicas,
  listRunningServers,
  type MysqlServer,
  type MysqlSnapshot,
  type RunningServer,
} from "../../snapshot";
import { tableNames } from "./objects";

/** A filter by table also applies to the statements that create the account and its procedures. */
const changedTables = [
  ...tableNames.map((name) => `${canaryName}.${name}`),
  ...["user", "global_priv", "db", "tables_priv", "procs_priv", "proc"].map((name) => `mysql.${name}`),
];

/** Takes a filter such as `Replicate_Wild_Ignore_Table=mysql.%`. Each statement has the canary's database as its default. */
export function dropsCanary(filter: string): boolean {
  const [, kind = "", list = ""] = /^[a-z]+_(\w+)=(.*)/is.exec(filter) ?? [];
  const names = list.split(",");
  if (kind === "Do_DB") return !names.includes(canaryName);
  if (kind === "Ignore_DB") return names.includes(canaryName);
  if (kind === "Rewrite_DB") return list.includes(canaryName);
  if (!kind.endsWith("_Table")) return false;
  const isListed = (table: string): boolean =>
    names.some((name) => (kind.startsWith("Wild_") ? compileLikePattern(name).test(table) : name === table));
  return kind.includes("Do_") ? !changedTables.every(isListed) : changedTables.some(isListed);
}

function compileLikePattern(pattern: string): RegExp {
  const translate = (part: string): string =>
    part === "%" ? ".*" : part === "_" ? "." : part.slice(-1).replace(/\W/, "\\$&");
  return new RegExp(`^${pattern.replaceAll(/\\.|./gs, translate)}$`, "i");
}

/** Any server may lead one day, so each must get the canary's objects and admit it. */
export function listServerBlockers(server: MysqlServer): readonly Message[] {
  const { member, state, binaryLog, foreignChannelNames, clustering } = server;
  if (state.kind !== "value") return [createMessage("mysql/canary.unchecked", { member })];
  const { channels, flavor, version, compared } = state.value;
  const filters = [
    ...(binaryLog.kind === "value" ? binaryLog.value.filters : []),
    ...channels.flatMap((channel) => channel.filters),
  ].filter(dropsCanary);
  // SLAVE MONITOR and `group_replication_consistency` came with these versions.
  const needed = flavor === "mariadb" ? "10.5.9" : clustering === "group" ? "8.0.14" : "5.7.8";
  return [
    filters.length > 0 && createMessage("mysql/canary.filtered", { member, filters: filters.join(", ") }),
    foreignChannelNames.length > 0 && createMessage("mysql/canary.multi-source", { member }),
    compared.skip_networking === "ON" && createMessage("mysql/canary.no-network", { member }),
    compareVersionToBound(version, needed) === -1 && createMessage("mysql/canary.too-old", { member, version, needed }),
  ].filter((one) => one !== false);
}

/** Behind NAT, a monitored replica has an unknown address too, so only a surplus of readers counts. */
function listOtherReaders(snapshot: MysqlSnapshot, source: RunningServer): readonly string[] {
  const hosts = source.sessions.kind === "value" ? source.sessions.value.binlogReaderHosts : [];
  if (hosts.length <= listDirectReplicas(snapshot, source).length) return [];
  const unknown = hosts.filter((host) => findServerByAddress(snapshot.servers, source.node, host, null) === null);
  return unknown.length > 0 ? unknown : hosts;
}

/** For procedures in the canary's own database, which a replica that filters by table would lack. */
export function listReaderBlockers(snapshot: MysqlSnapshot): readonly Message[] {
  return listRunningServers(snapshot).flatMap((server) => {
    const hosts = [...new Set(listOtherReaders(snapshot, server))].join(", ");
    return hosts === "" ? [] : createMessage("mysql/canary.may-stop-reader", { member: server.member, hosts });
  });
}

export function listClusterWarnings(snapshot: MysqlSnapshot): readonly Warning[] {
  return listRunningServers(snapshot).flatMap((server) => {
    const { member, memberState } = server;
    const hosts = [...new Set(listOtherReaders(snapshot, server))].join(", ");
    return [
      ...(hosts === "" ? [] : [createWarning("mysql/canary.captured", [], { member, hosts, name: canaryName })]),
      ...(memberState.state.tuning["general_log"] === "ON"
        ? [createWarning("mysql/canary.logged", [], { member })]
        : []),
    ];
  });
}
