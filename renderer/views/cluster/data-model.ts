import type { Assessment } from "../../../contract/model/assessment";
import type { FactTable, WitnessTable } from "../../../contract/model/consistency";
import type { Figure } from "../../../contract/model/figure";

/** Pure. What contradicts itself first, then what nobody could tell, then what agrees. */
export function byVerdict(tables: readonly WitnessTable[]): readonly WitnessTable[] {
  const order = ["broken", "unknown", "holds"];
  return tables.toSorted((one, other) => order.indexOf(one.verdict) - order.indexOf(other.verdict));
}

/** Pure. What most members say; null where nobody could be heard. */
export function saidByMost({ witnesses }: WitnessTable): (Figure & { state: "known" }) | null {
  const counts = new Map<string, { figure: Figure & { state: "known" }; count: number }>();
  for (const { says } of witnesses) {
    if (says.state !== "known") continue;
    const key = String(says.value);
    counts.set(key, { figure: says, count: (counts.get(key)?.count ?? 0) + 1 });
  }
  return [...counts.values()].sort((one, other) => other.count - one.count)[0]?.figure ?? null;
}

/** Pure. Full tables before empty ones, which stand in one line. */
export function filled(tables: Assessment["consistency"]["tables"]): {
  readonly full: readonly FactTable[];
  readonly empty: readonly FactTable[];
} {
  return { full: tables.filter(({ rows }) => rows.length > 0), empty: tables.filter(({ rows }) => rows.length === 0) };
}
