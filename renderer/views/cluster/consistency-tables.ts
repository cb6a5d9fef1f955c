import type { Assessment } from "../../../contract/model/assessment";
import type { ConsistencyDetailsTable, CrossServerAgreementCheck } from "../../../contract/model/consistency";
import type { ObservedMetric } from "../../../contract/model/metric";

/**
 * Sorts the consistency checks: first those on which the servers disagree, then those with an unknown result, then
 * those that pass.
 */
export function sortDisagreementsFirst(
  tables: readonly CrossServerAgreementCheck[],
): readonly CrossServerAgreementCheck[] {
  const order = ["broken", "unknown", "holds"];
  return tables.toSorted((one, other) => order.indexOf(one.verdict) - order.indexOf(other.verdict));
}

/** Returns the value that the most members report, or null if no member reported a value. */
export function findMostCommonValue({
  witnesses,
}: CrossServerAgreementCheck): (ObservedMetric & { state: "known" }) | null {
  const counts = new Map<string, { figure: ObservedMetric & { state: "known" }; count: number }>();
  for (const { says } of witnesses) {
    if (says.state !== "known") continue;
    const key = String(says.value);
    counts.set(key, { figure: says, count: (counts.get(key)?.count ?? 0) + 1 });
  }
  return [...counts.values()].sort((one, other) => other.count - one.count)[0]?.figure ?? null;
}

/**
 * Splits the consistency tables into those that have rows and those that are empty. The UI shows a line of text in
 * place of an empty table.
 */
export function separateEmptyTables(tables: Assessment["consistency"]["tables"]): {
  readonly full: readonly ConsistencyDetailsTable[];
  readonly empty: readonly ConsistencyDetailsTable[];
} {
  return { full: tables.filter(({ rows }) => rows.length > 0), empty: tables.filter(({ rows }) => rows.length === 0) };
}
