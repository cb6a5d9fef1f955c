import type { Assessment } from "../../../contract/model/assessment";
import type { FactTable, WitnessTable } from "../../../contract/model/consistency";
import type { Figure } from "../../../contract/model/figure";

/** Sorts agreement tables: disagreements first, then unknown results, then agreements. */
export function byVerdict(tables: readonly WitnessTable[]): readonly WitnessTable[] {
  const order = ["broken", "unknown", "holds"];
  return tables.toSorted((one, other) => order.indexOf(one.verdict) - order.indexOf(other.verdict));
}

/** Returns the value that the most members report, or null if no member reported a value. */
export function saidByMost({ witnesses }: WitnessTable): (Figure & { state: "known" }) | null {
  const counts = new Map<string, { figure: Figure & { state: "known" }; count: number }>();
  for (const { says } of witnesses) {
    if (says.state !== "known") continue;
    const key = String(says.value);
    counts.set(key, { figure: says, count: (counts.get(key)?.count ?? 0) + 1 });
  }
  return [...counts.values()].sort((one, other) => other.count - one.count)[0]?.figure ?? null;
}

/** Separates tables with rows from empty tables, which are shown as a single line. */
export function filled(tables: Assessment["consistency"]["tables"]): {
  readonly full: readonly FactTable[];
  readonly empty: readonly FactTable[];
} {
  return { full: tables.filter(({ rows }) => rows.length > 0), empty: tables.filter(({ rows }) => rows.length === 0) };
}
