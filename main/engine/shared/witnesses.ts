import type { WitnessTable } from "../../../contract/model/consistency";
import type { Figure } from "../../../contract/model/figure";

/**
 * Compares each member's value with the most common one. If a member reports no value, agreement cannot be confirmed.
 */
export function compareWitnesses<M extends { readonly member: string }>(
  claim: string,
  members: readonly M[],
  saidBy: (member: M) => Figure,
): WitnessTable {
  const told = members.map((one) => ({ member: one.member, says: saidBy(one) }));
  const values = told.flatMap(({ says }) => (says.state === "known" ? [says.value] : []));
  const counts = new Map<string | number | boolean, number>();
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  const most = [...counts.entries()].sort(([, one], [, other]) => other - one)[0]?.[0];
  const isBroken = counts.size > 1;
  return {
    claim,
    verdict: isBroken ? "broken" : values.length === told.length && values.length > 0 ? "holds" : "unknown",
    witnesses: told.map(({ member, says }) => ({
      member,
      says,
      agrees: says.state === "known" ? says.value === most : null,
    })),
  };
}
