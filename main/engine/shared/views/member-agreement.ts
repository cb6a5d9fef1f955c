import type { CrossServerAgreementCheck } from "../../../../contract/model/consistency";
import type { ObservedMetric } from "../../../../contract/model/metric";

/**
 * Compares each member's value with the most common one. If a member reports no value, agreement cannot be confirmed.
 */
export function checkMembersAgreeOnValue<M extends { readonly member: string }>(
  comparedValue: string,
  members: readonly M[],
  getValue: (member: M) => ObservedMetric,
): CrossServerAgreementCheck {
  const reports = members.map((one) => ({ member: one.member, says: getValue(one) }));
  const values = reports.flatMap(({ says }) => (says.state === "known" ? [says.value] : []));
  const counts = new Map<string | number | boolean, number>();
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  const mostCommon = [...counts.entries()].sort(([, one], [, other]) => other - one)[0]?.[0];
  const isBroken = counts.size > 1;
  return {
    claim: comparedValue,
    verdict: isBroken ? "broken" : values.length === reports.length && values.length > 0 ? "holds" : "unknown",
    witnesses: reports.map(({ member, says }) => ({
      member,
      says,
      agrees: says.state === "known" ? says.value === mostCommon : null,
    })),
  };
}
