import type { Assessment } from "../model/assessment";
import type { Finding } from "../model/health";
import type { EventActivePeriod } from "../model/history/event-history";
import type { RunRecord } from "../model/recovery";
import { getFindingKind, hasFindingTrait, isLeaderChange } from "./traits";

/** A poll shows the effect of a step, and its end, up to this much later. */
const settleMs = 30_000;
/** A state that lasts longer than this during a run is reported, even if a step began it. */
const maxHeldMs = 10 * 60_000;

function isDuringRun({ approvedAt, endedAt, state }: RunRecord, atMs: number): boolean {
  const isOnCourse = ["running", "verifying", "done"].includes(state);
  return isOnCourse && atMs >= approvedAt && atMs <= (endedAt ?? Infinity) + settleMs;
}

/** Finds the run whose steps explain a finding that began at `fromMs`. A possible outage is never explained away. */
function findCausingRun(finding: Finding, fromMs: number, runs: readonly RunRecord[]): RunRecord | undefined {
  const { level, subject, mayBeCritical } = finding;
  const isStopped = getFindingKind(finding) === "stopped";
  if (level === "critical" || mayBeCritical || !(isStopped || hasFindingTrait(finding, "run-effect"))) return undefined;
  const member = "member" in subject ? subject.member : null;
  return runs.find(
    (run) =>
      isDuringRun(run, fromMs) &&
      run.steps.some(({ step, startedAt, endedAt }) => {
        if (!step.changes || startedAt === null || fromMs < startedAt || fromMs > (endedAt ?? Infinity) + settleMs)
          return false;
        const isOnMember = [step.turnOf, step.title.facts["member"] ?? step.node].includes(member ?? "");
        if (isStopped) return isOnMember;
        return member === null || isOnMember || subject.kind === "object" || isLeaderChange(run);
      }),
  );
}

/** Returns the unfinished run that is expected to cause a current finding. The finding counts as soon as that run ends. */
export function findRunningCause(finding: Finding, runs: readonly RunRecord[], nowMs: number): RunRecord | undefined {
  if (nowMs - finding.firstSeenAt > maxHeldMs) return undefined;
  return findCausingRun(
    finding,
    finding.firstSeenAt,
    runs.filter(({ endedAt }) => endedAt === null),
  );
}

/** Returns true for an intermediate state of a recovery. A state that outlasts the recovery is a problem of its own. */
export function isRunSideEffect(
  { finding, fromMs, untilMs, end }: Omit<EventActivePeriod, "told"> & { readonly finding: Finding },
  runs: readonly RunRecord[],
): boolean {
  if (end === "lasts") return findRunningCause({ ...finding, firstSeenAt: fromMs }, runs, untilMs) !== undefined;
  const wasBrief = untilMs - fromMs <= maxHeldMs && runs.some((run) => isDuringRun(run, untilMs));
  return (
    end === "over" && (wasBrief || finding.level === "watch") && findCausingRun(finding, fromMs, runs) !== undefined
  );
}

/** Removes from a poll the findings that a running step causes, so that they raise no alert. */
export function holdBackRunEffects(assessment: Assessment, runs: readonly RunRecord[]): Assessment {
  return {
    ...assessment,
    findings: assessment.findings.filter((one) => findRunningCause(one, runs, assessment.takenAt) === undefined),
  };
}
