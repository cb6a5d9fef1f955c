// The rules by which the first releases judged their history: whether a run explains a finding or an outage.
import { actsOnMember, listStepsInEffect, settleMs } from "../../../../contract/logic/run-effects";
import { hasFindingTrait, hasRecoveryTrait, isLeaderChange } from "../../../../contract/logic/traits";
import type { Finding } from "../../../../contract/model/health";
import type { EventActivePeriod, EventHistory } from "../../../../contract/model/history/event-history";
import type { RunRecord } from "../../../../contract/model/recovery";
import { maxRunMs } from "../../../../contract/logic/history/incidents";

type EndedInterval = Omit<EventActivePeriod, "told">;
type Outage = EndedInterval & { readonly runs: readonly RunRecord[] };

/** A state that lasted longer than this during a run was reported, even if a step began it. */
const maxHeldMs = 10 * 60_000;

/** Returns true for an intermediate state of a recovery. A state that outlasted the recovery is a problem of its own. */
export function wasRunSideEffect(
  { finding, fromMs, untilMs, end }: EndedInterval & { readonly finding: Finding },
  runs: readonly RunRecord[],
): boolean {
  const isShort = untilMs - fromMs <= maxHeldMs;
  if (end === "lasts") return isShort && runs.some((run) => run.endedAt === null && hasCaused(run, finding, fromMs));
  const wasBrief = isShort && runs.some((run) => isDuringRun(run, untilMs));
  return (
    end === "over" && (wasBrief || finding.level === "watch") && runs.some((run) => hasCaused(run, finding, fromMs))
  );
}

function isDuringRun({ approvedAt, endedAt, state }: RunRecord, atMs: number): boolean {
  const isOnCourse = ["running", "verifying", "done"].includes(state);
  return isOnCourse && atMs >= approvedAt && atMs <= (endedAt ?? Infinity) + settleMs;
}

function hasCaused(run: RunRecord, finding: Finding, fromMs: number): boolean {
  const { level, subject, mayBeCritical, explainedBy } = finding;
  if (level === "critical" || mayBeCritical || !isDuringRun(run, fromMs)) return false;
  if (finding.kind === "start-failure" && finding.facts["hasError"] === "yes") return false;
  const steps = listStepsInEffect(run, fromMs);
  const isOnMember = "member" in subject && steps.some((step) => actsOnMember(step, subject.member));
  const isRunEffect = hasFindingTrait(finding, "run-effect");
  const isUnread = level === "unknown" && subject.kind === "member" && explainedBy === null && !isRunEffect;
  if (finding.kind === "stopped" || isUnread) return isOnMember;
  if (steps.length === 0) return false;
  if (hasFindingTrait(finding, "absence-effect")) return true;
  return isRunEffect && (subject.kind !== "member" || isOnMember || isLeaderChange(run));
}

/** A run qualifies if an operator approved it before the outage, it succeeded, and the outage ended with it. */
export function findRunOfOutage({ episodes }: Pick<EventHistory, "episodes">, outage: Outage): RunRecord | undefined {
  return outage.runs.find((run) => {
    if (run.rehearsal !== undefined) return isPartOfRehearsal(outage, run);
    const { state, isAutomatic, approvedAt, endedAt } = run;
    if (state !== "done" || isAutomatic === true || endedAt === null || approvedAt > outage.fromMs) return false;
    if (outage.end !== "over" || outage.untilMs > endedAt + settleMs) return false;
    if (hasRecoveryTrait(run, "pauses-writes")) return true;
    // A failover of a cluster that was unhealthy already does not count as planned.
    const before = episodes.findLast(({ told, fromMs }) => told.kind === "level" && fromMs <= approvedAt)?.told;
    const wasHealthy = before?.kind === "level" && (before.level === "ok" || before.level === "watch");
    return wasHealthy && (isLeaderChange(run) || hasRecoveryTrait(run, "restarts-leader"));
  });
}

/** An outage that outlasts a rehearsal is an incident. */
function isPartOfRehearsal(outage: Outage, { rehearsal, approvedAt }: RunRecord): boolean {
  const last = outage.runs.findLast((one) => one.rehearsal?.rehearsalId === rehearsal?.rehearsalId);
  if (last === undefined || approvedAt > outage.fromMs) return false;
  const endedAt = last.rehearsal?.result?.endedAt ?? last.endedAt;
  if (endedAt === null) return outage.untilMs <= approvedAt + maxRunMs;
  const hasEnded = outage.end === "over" || last.rehearsal?.result === undefined;
  return hasEnded && outage.untilMs <= endedAt + settleMs;
}
