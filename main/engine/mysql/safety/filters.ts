import type { MysqlServer } from "../snapshot";
import { isUserDatabase } from "../readings/catalog";

/** Lists the filters that keep some of a server's data out of its binary log: now, as last seen, or by its option files. */
export function listBinlogFilters(server: MysqlServer): readonly string[] {
  const { binaryLog, catalog, lastState, remembered, bootOptions } = server;
  // A statement is filtered by the session's default database, so it can be dropped whichever database it changes.
  const databases = catalog.kind === "value" && lastState?.binlogFormat === "ROW" ? catalog.value.databases : null;
  if (binaryLog.kind === "value") return binaryLog.value.filters.filter((filter) => dropsUserData(filter, databases));
  if (remembered?.binlogFilters !== undefined) return remembered.binlogFilters;
  const options = bootOptions.kind === "value" ? bootOptions.value.options : {};
  return ["Binlog_Do_DB", "Binlog_Ignore_DB"]
    .flatMap((name) => {
      const option = options[name.toLowerCase()];
      return option === undefined ? [] : [`${name}=${option.value}`];
    })
    .filter((filter) => dropsUserData(filter, null));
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
