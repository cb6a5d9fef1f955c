// Interprets what binary-log-events.sh found.
import { formatNameList } from "../../../contract/logic/verdicts";
import { formatLogTime, parseExtent, parseLogTime, splitList, type LogFormat, type Loss } from "./losses";
import type { LostTable } from "./lost-table";
import { findRecord, listRecords, type Records } from "./records";

export const binaryLogFormat: LogFormat = {
  buildSearch: (_known, _backup, { fromMs, untilMs }, table) => ({
    from: formatLogTime(fromMs),
    until: formatLogTime(untilMs),
    table: table?.name ?? "",
  }),
  listLosses: (records, _backup, table) => [
    ...(["drop", "truncate", "all"] as const).flatMap((kind) =>
      listRecords(records, kind).map((fields) => parseLoss(kind, fields.slice(0, 4), fields[4])),
    ),
    ...listRecords(records, "deletes").map((fields) =>
      parseLoss(fields[4] === "0" ? "some" : "rows", fields, fields[8]),
    ),
    ...listRecords(records, "database").flatMap((fields) => parseDatabaseLoss(fields, table)),
  ],
  stopAtTime: (_records, _backup, atMs) => ({ until: formatLogTime(atMs) }),
};

/** Parses `shop.orders`, its transaction's place in the log, and the extent. */
function parseLoss(kind: Loss["kind"], [table = "", place, ...fields]: readonly string[], others?: string): Loss {
  const extent = parseExtent(fields);
  const taken = { lost_tables: splitList(others) };
  return { kind, table, place: Number(place), ...extent, stop: { stop_gtid: extent.transaction }, taken };
}

/** The log does not say which tables a dropped database had, unless the user has named it. */
function parseDatabaseLoss([database = "", ...fields]: readonly string[], { name }: LostTable): readonly Loss[] {
  const isNamed = name.startsWith(`${database}.`);
  if (!isNamed && name.includes(".")) return [];
  const table = isNamed || name === database ? name : `${database}.${name}`;
  const loss = parseLoss(isNamed ? "drop" : "database", [table, ...fields.slice(0, 3)]);
  return [{ ...loss, taken: { lost_databases: [database] } }];
}

/** A transaction that began before the wanted time, and may have committed after it. */
export interface DoubtfulCommit {
  readonly transaction: string;
  readonly beganAtMs: number;
  readonly tables: string;
}

export function findDoubtfulCommit(records: Records): DoubtfulCommit | undefined {
  const [transaction, time, tables] = findRecord(records, "doubt") ?? [];
  if (transaction === undefined) return undefined;
  return { transaction, beganAtMs: parseLogTime(time), tables: formatNameList(splitList(tables)) || "-" };
}

/** Maps each of MariaDB's domains, or of MySQL's servers and tags, to its last transaction. */
function listEnds(gtids: string): ReadonlyMap<string, number> {
  const ends = new Map<string, number>();
  for (const entry of splitList(gtids.replace(/\s/g, ""))) {
    const [server = "", ...parts] = entry.split(":");
    if (parts.length === 0) ends.set(server.replace(/-.*/, ""), Number(server.replace(/.*-/, "")));
    let origin = server;
    for (const part of parts)
      if (/^\d/.test(part)) ends.set(origin, Number(part.replace(/.*-/, "")));
      else origin = `${server}:${part}`;
  }
  return ends;
}

/** Returns true if the logs were read to their end, and that is before these GTIDs. */
export function lacksTransactions(records: Records, gtids: string): boolean {
  const [reached] = findRecord(records, "reached") ?? [];
  if (reached === undefined) return false;
  const ends = listEnds(reached);
  return [...listEnds(gtids)].some(([origin, end]) => (ends.get(origin) ?? 0) < end);
}
