import { getNamedMember, readSubject } from "../../../contract/i18n/facts";
import type { Assessment } from "../../../contract/model/assessment";
import type { PlannedStop } from "../../../contract/model/platform";
import type { RecoveryOptionValues, RunRecord } from "../../../contract/model/recovery";
import { isDowntimePlanned } from "../../../contract/logic/platform";
import { hasRecoveryTrait, findOffer } from "../../../contract/logic/traits";
import type { RecoveryTrait } from "../../../contract/model/traits";
import { findServiceFault, listAbsentMembers } from "../../monitor/problems/service-fault";
import { wasStepSent } from "../../recovery/runner/journal/run-state";

export function isStartOrStop(run: RunRecord): boolean {
  return hasRecoveryTrait(run, "cluster-start", "cluster-stop", "resumes-jobs");
}

/** How long a cluster may take to serve after its start, and after its hosts have started a server at boot. */
export const startGraceMs = 5 * 60_000;
const bootGraceMs = 10 * 60_000;

/** Returns a cluster's planned stop as it is after a change to one of the cluster's runs. */
export function applyRunToStop(stop: PlannedStop | undefined, run: RunRecord): PlannedStop | undefined {
  // An acknowledgement repeats an old run, whose effect may have ended long ago.
  if (!isStartOrStop(run) || run.acknowledgement !== null) return stop;
  if (!hasRecoveryTrait(run, "cluster-stop")) return stop && applyStart(stop, run);
  if (!run.steps.some(wasStepSent)) return stop;
  const members = run.goal.flatMap(({ facts }) => getNamedMember(facts) ?? []);
  const saved = run.steps.flatMap(({ step: { task }, result }) => {
    const path = readSubject(result?.facts).path;
    return task?.kind === "save-job" && typeof path === "string" ? [[task.job, path] as const] : [];
  });
  return {
    clusterId: run.clusterId,
    operator: run.operator,
    at: run.approvedAt,
    ...(run.endedAt !== null && { endedAt: run.endedAt }),
    members: [...new Set([...(stop?.members ?? []), ...members])],
    savepoints: { ...stop?.savepoints, ...Object.fromEntries(saved) },
  };
}

function applyStart(stop: PlannedStop, run: RunRecord): PlannedStop | undefined {
  const { state, approvedAt, endedAt } = run;
  if (endedAt === null || state === "refused") return stop;
  if (hasRecoveryTrait(run, "resumes-jobs")) return state === "done" ? undefined : stop;
  const members = state === "done" ? [] : stop.members;
  if (!isDowntimePlanned(stop, approvedAt)) return { ...stop, members };
  return { ...stop, members, plannedUntil: state === "done" ? endedAt + startGraceMs : endedAt };
}

export function hasTarget(assessment: Assessment, trait: RecoveryTrait): boolean {
  return (findOffer(assessment, trait)?.targets.length ?? 0) > 0;
}

/**
 * Returns the stop as it is after a poll, or undefined if it has ended. Servers often start at boot, or by hand. The
 * stop must not outlast that, or it would hide the next outage and keep automatic recovery off.
 */
export function applyPollToStop(stop: PlannedStop, assessment: Assessment): PlannedStop | undefined {
  const { takenAt } = assessment;
  const absent = listAbsentMembers(assessment);
  const running = assessment.members
    .filter(({ member, role }) => role.state === "known" && !absent.includes(member))
    .map(({ member }) => member);
  const isServing =
    running.length > 0 &&
    findServiceFault(assessment) === undefined &&
    !assessment.findings.some(({ mayBeCritical }) => mayBeCritical);
  // A member that the stop left alone, such as a host from which jobs are only read, is no sign of a start.
  const isStarting = stop.plannedUntil !== undefined || stop.members.some((member) => running.includes(member));
  if (!isServing && !isStarting) return stop;

  const plannedUntil = Math.min(stop.plannedUntil ?? takenAt + bootGraceMs, isServing ? takenAt : Infinity);
  const next = { ...stop, members: stop.members.filter((member) => !running.includes(member)), plannedUntil };
  const hasSavedJobs = Object.keys(stop.savepoints).length > 0 && (!isServing || hasTarget(assessment, "resumes-jobs"));
  return isDowntimePlanned(next, takenAt) || next.members.length > 0 || hasSavedJobs ? next : undefined;
}

export function buildResumeOptions(stop: PlannedStop | undefined): RecoveryOptionValues | undefined {
  const words = Object.entries(stop?.savepoints ?? {}).map((entry) => entry.join("="));
  return words.length === 0 ? undefined : { savepoints: words.join(" ") };
}
