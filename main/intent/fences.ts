import { actsOnMember } from "../../contract/logic/run-effects";
import { hasRecoveryTrait } from "../../contract/logic/traits";
import type { Finding } from "../../contract/model/health";
import type { RunRecord } from "../../contract/model/recovery";

/** A poll shows the stop of a fenced server up to this much later. */
const pollDelayMs = 30_000;

/** Marks a server that has been down since Evenkeel fenced or replaced it, so that no remedy says to start it. */
export function markFenced(
  finding: Finding,
  runs: readonly RunRecord[],
  isFence: (action: string) => boolean,
): Finding {
  const { kind, subject, firstSeenAt } = finding;
  if (kind !== "stopped" || subject.kind !== "member") return finding;
  const run = runs.findLast((one) => {
    if (one.state !== "done" || firstSeenAt > (one.endedAt ?? 0) + pollDelayMs) return false;
    if (one.target === subject.member) return isFence(one.action);
    // An engine whose clients must be redirected has no election that would demote the old leader at its start.
    const replacesLeader = hasRecoveryTrait(one, "failover") && hasRecoveryTrait(one, "needs-redirect");
    return (
      replacesLeader &&
      firstSeenAt <= one.approvedAt &&
      one.steps.some(({ step }) => step.changes && actsOnMember(step, subject.member))
    );
  });
  return run === undefined
    ? finding
    : { ...finding, facts: { ...finding.facts, member: subject.member, fencedAt: run.approvedAt } };
}
