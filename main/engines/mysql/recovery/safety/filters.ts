import type { MysqlServer } from "../../snapshot";
import { isUserDatabase } from "../../reading/catalog";

/** Lists the filters that keep a database out of a server's binary log: now, as last seen, or by its option files. */
export function listBinlogFilters(server: MysqlServer): readonly string[] {
  const { binaryLog, catalog, remembered } = server;
  if (binaryLog.kind !== "value" && remembered?.binlogFilters !== undefined) return remembered.binlogFilters;
  const databases = binaryLog.kind === "value" && catalog.kind === "value" ? catalog.value.databases : null;
  return listAllBinlogFilters(server).filter((filter) => dropsUserData(filter, databases));
}

/**
 * Lists the filters that pass every database but can still drop a change: a statement is filtered by the session's
 * default database, whichever database it changes.
 */
export function listStatementFilters(server: MysqlServer, peers: readonly MysqlServer[]): readonly string[] {
  // Of a server that was never seen running, the peers are the only sign of the format.
  const format = [server, ...peers].find(({ lastState }) => lastState !== null)?.lastState?.binlogFormat;
  if (format === "ROW") return [];
  const dropping = listBinlogFilters(server);
  return listAllBinlogFilters(server).filter((filter) => dropsUserData(filter, null) && !dropping.includes(filter));
}

function listAllBinlogFilters({ binaryLog, bootOptions }: MysqlServer): readonly string[] {
  if (binaryLog.kind === "value") return binaryLog.value.filters;
  const options = bootOptions.kind === "value" ? bootOptions.value.options : {};
  return ["Binlog_Do_DB", "Binlog_Ignore_DB"].flatMap((name) => {
    const option = options[name.toLowerCase()];
    return option === undefined ? [] : [`${name}=${option.value}`];
  });
}

/** Ignoring the system databases loses no rows, and the accounts are compared separately. `databases` is null if unknown. */
export function dropsUserData(filter: string, databases: readonly string[] | null): boolean {
  const [, kind, list = ""] = /^[a-z]+_(\w+)=(.*)/is.exec(filter) ?? [];
  const names = list.split(",");
  if (kind === "Do_DB") return databases?.some((name) => !names.includes(name)) ?? true;
  if (kind === "Ignore_DB") return names.some((name) => databases?.includes(name) ?? isUserDatabase(name));
  return kind?.endsWith("Ignore_Table") !== true || names.some((name) => isUserDatabase(name.replace(/\..*/, "")));
}

export function listReplicationFilters({ lastState, foreignChannelNames }: MysqlServer): readonly string[] {
  return (lastState?.channels ?? [])
    .filter(({ name }) => !foreignChannelNames.includes(name))
    .flatMap(({ filters }) => filters)
    .filter((filter) => dropsUserData(filter, null));
}

/** Lists the settings and counters which show that a replica passes over transactions that it cannot apply. */
export function listHiddenConflicts({ lastState, status }: MysqlServer): readonly string[] {
  if (lastState === null || lastState.channels.length === 0) return [];
  const skippedCount = status.kind === "value" ? (status.value.skippedErrorCount ?? 0) : 0;
  return [...lastState.conflictSettings, ...(skippedCount > 0 ? ["Slave_skipped_errors > 0"] : [])];
}
