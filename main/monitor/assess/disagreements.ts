import type { Assessment } from "../../../contract/model/assessment";
import type { CrossServerAgreementCheck } from "../../../contract/model/consistency";
import { hasTrait } from "../../../contract/logic/traits";
import type { TraitTable } from "../../../contract/model/traits";
import type { CommonFindingGroup } from "../../engines/api/findings";

/** Members are not read at the same instant, and some readings are cached, so views may differ briefly after a change. */
const settleMs = 60_000;
/** A one-shot command has no old readings, and cannot wait a minute. */
const oneShotSettleMs = 10_000;

/** Records since when the members have disagreed on each value. Call it only if the poll has no findings. */
export function trackUnexplainedDisagreements(
  traits: TraitTable,
  checks: readonly CrossServerAgreementCheck[],
  previous: Assessment | null,
  takenAt: number,
): CrossServerAgreementCheck[] {
  return checks.map((check) => {
    if (check.verdict !== "broken" || !hasTrait(traits, check.claim, "must-agree")) return check;
    const before = previous?.consistency.witnesses.find(({ claim }) => claim === check.claim);
    const isAtOnce = previous === null && hasTrait(traits, check.claim, "misdirects");
    return { ...check, unexplainedSince: isAtOnce ? 0 : (before?.unexplainedSince ?? takenAt) };
  });
}

/** Returns true if members disagree and no finding says so yet. */
export function hasUnsettledDisagreement({ consistency, findings }: Assessment): boolean {
  return findings.length === 0 && consistency.witnesses.some(({ unexplainedSince }) => unexplainedSince !== undefined);
}

interface AgreementChecks {
  readonly isOneShot?: boolean | undefined;
  readonly checks: readonly CrossServerAgreementCheck[];
  readonly takenAt: number;
}

/** Keeps a cluster from being healthy while its Consistency tab shows a disagreement that no engine rule reports. */
export const disagreementFindings = {
  "assess/MembersDisagree": {
    level: "watch",
    kind: "data",
    consequences: [],
    find: ({ checks, takenAt, isOneShot }) =>
      checks
        .filter(
          ({ unexplainedSince: since }) =>
            since !== undefined &&
            (since === 0 || takenAt - since >= (isOneShot === true ? oneShotSettleMs : settleMs)),
        )
        .map(({ claim, witnesses }) => {
          const differing = witnesses.filter(({ agrees }) => agrees === false);
          return {
            subject: { kind: "object", object: claim, member: "" },
            facts: { claim, members: differing.map(({ member }) => member).join(", ") },
            evidence: differing.flatMap(({ says }) => says.evidence ?? []),
          };
        }),
  },
} satisfies CommonFindingGroup<AgreementChecks>;
