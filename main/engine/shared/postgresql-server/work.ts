import type { Row } from "../../../probe/parse/rows";
import { readWriteProgress, writeProgressColumns, type WriteProgress } from "./stalls";

/** What wears a server down, or keeps it from taking writes. */
export interface Work extends WriteProgress {
  /** How many transactions ago the oldest one was given its number that is not frozen yet; null where it is not told. */
  readonly oldestTransactionAge: number | null;
  /** The same of numbers that stand for several transactions at one row. */
  readonly oldestMultixactAge: number | null;
  /** Pages read whose checksum was wrong; null where the data have none. */
  readonly checksumFailures: number | null;
  /** Sessions may write only where they ask for it (default_transaction_read_only). */
  readonly startsReadOnly: boolean;
}

/** Columns of any statement. Before 12 nobody counted wrong checksums. */
export const workColumns = `(SELECT max(age(datfrozenxid)) FROM pg_database) AS transaction_age,
 (SELECT max(mxid_age(datminmxid)) FROM pg_database) AS multixact_age,
 (SELECT sum((to_jsonb(s) ->> 'checksum_failures')::bigint) FROM pg_stat_database s) AS checksum_failures,
 current_setting('default_transaction_read_only') = 'on' AS starts_read_only,
 ${writeProgressColumns}`;

/** Recordings that are older than a column do not tell it. */
export function workIn(row: Row): Work {
  const number = (column: string): number | null => (row.has(column) ? row.numberOrNull(column) : null);
  return {
    ...readWriteProgress(row),
    oldestTransactionAge: number("transaction_age"),
    oldestMultixactAge: number("multixact_age"),
    checksumFailures: number("checksum_failures"),
    startsReadOnly: row.has("starts_read_only") && row.flag("starts_read_only"),
  };
}
