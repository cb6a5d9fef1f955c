// Tells the clients' transactions from the canary's, by the count of its writes that its table keeps.
import type { Probe, Reading } from "../../../../remote/probe/probe";
import { canaryName } from "../../../api/clients";
import { compareGtids, countTransactions, hasReachedGtids, normalizeGtids, type Gtids } from "../../model/gtid";
import type { Catalog } from "../../reading/catalog";
import { parseOnlyRow } from "../../reading/server-state";
import { createSqlProbe, getSessions } from "../../reading/sql-probe";
import type { MysqlSettings } from "../../settings";

export interface CanaryTally {
  readonly gtids: Gtids;
  /** How many of those transactions are the canary's. One that is being committed may be missing. */
  readonly writeCount: number;
}

const tallyStatement = `SELECT /*!50700 @@global.gtid_executed */ /*M! @@global.gtid_current_pos */ AS gtids,
 (SELECT COALESCE(MAX(writes), 0) FROM ${canaryName}.tokens) AS write_count`;

export function createTallyProbe(settings: MysqlSettings): Probe<CanaryTally> {
  return {
    ...createSqlProbe(settings, [tallyStatement], (text) => {
      const row = parseOnlyRow("the canary's writes", text);
      return { gtids: normalizeGtids(row.text("gtids")), writeCount: row.number("write_count") };
    }),
    isNeeded: (others, before) => {
      const catalog = before?.["catalog"] as Reading<Catalog> | undefined;
      return catalog?.kind === "value" && catalog.value.hasCanary && getSessions(others)?.commitWaitCount === 0;
    },
  };
}

export function getTally(reading: Reading<CanaryTally> | undefined): CanaryTally | null {
  return reading?.kind === "value" ? reading.value : null;
}

/** A recovery's poll has no earlier readings, and so no tally of its own. */
export function getLatestTally(server: {
  readonly canaryTally: Reading<CanaryTally>;
  readonly previous: { readonly canaryTally: Reading<CanaryTally> } | undefined;
}): CanaryTally | null {
  return getTally(server.canaryTally) ?? getTally(server.previous?.canaryTally);
}

export function countClientTransactions({ gtids, writeCount }: CanaryTally): number {
  return Number(countTransactions(gtids)) - writeCount;
}

/**
 * Returns at most how many of the clients' transactions among `known` the server with the tally `behind` lacks. Returns
 * null unless `ahead` covers all of `known`, and continues the same history.
 */
export function countClientLead(known: Gtids, ahead: CanaryTally | null, behind: CanaryTally | null): number | null {
  if (ahead === null || behind === null) return null;
  if (!hasReachedGtids(ahead.gtids, known) || compareGtids(ahead.gtids, behind.gtids) !== "ahead") return null;
  const lead = countClientTransactions(ahead) - countClientTransactions(behind);
  return lead < 0 ? null : lead;
}
