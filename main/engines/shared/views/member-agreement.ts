import type { CrossServerAgreementCheck } from "../../../../contract/model/consistency";
import type { ObservedMetric } from "../../../../contract/model/metric";
import { findMajorityReport } from "../../../../contract/logic/statements/agreement";

/**
 * Compares each member's value with that of the majority. If a member reports no value, agreement cannot be confirmed.
 */
export function checkMembersAgreeOnValue<M extends { readonly member: string }>(
  comparedValue: string,
  members: readonly M[],
  getValue: (member: M) => ObservedMetric,
): CrossServerAgreementCheck {
  const reports = members.map((one) => ({ member: one.member, says: getValue(one) }));
  const values = reports.flatMap(({ says }) => (says.state === "known" ? [says.value] : []));
  const majority = findMajorityReport(reports);
  const isBroken = new Set(values).size > 1;
  return {
    claim: comparedValue,
    verdict: isBroken ? "broken" : values.length === reports.length && values.length > 0 ? "holds" : "unknown",
    witnesses: reports.map(({ member, says }) => ({
      member,
      says,
      agrees: says.state === "known" ? says.value === majority?.value : null,
    })),
  };
}
