import type { Assessment } from "../../contract/model/assessment";
import { isClusterStop, type PlannedStop } from "../../contract/model/platform";
import type { RecoveryOptionValues, RunRecord } from "../../contract/model/recovery";
import { findServiceFault, listStoppedMembers } from "./outage";
import { wasStepSent } from "../recovery/journal/run-state";

export const resumeJobsAction = "flink/resume-jobs";

export function isStartOrStop({ action }: Pick<RunRecord, "action">): boolean {
  return action === resumeJobsAction || /\/(?:start|stop)-cluster$/.test(action);
}

/** Returns a cluster's planned stop as it is after a change to one of the cluster's runs. */
export function applyRunToStop(stop: PlannedStop | undefined, run: RunRecord): PlannedStop | undefined {
  // An acknowledgement repeats an old run, whose effect may have ended long ago.
  if (!isStartOrStop(run) || run.acknowledgement !== null) return stop;
  if (!isClusterStop(run)) {
    if (stop === undefined || run.state !== "done") return stop;
    return run.action === resumeJobsAction || Object.keys(stop.savepoints).length === 0
      ? undefined
      : { ...stop, members: [] };
  }
  if (!run.steps.some(wasStepSent)) return stop;
  const members = run.goal.flatMap(({ facts: { member } }) => (typeof member === "string" ? [member] : []));
  const saved = run.steps.flatMap(({ step, result }) => {
    const [job, path] = [step.title.facts["savesJob"], result?.facts["path"]];
    return typeof job === "string" && typeof path === "string" ? [[job, path] as const] : [];
  });
  return {
    clusterId: run.clusterId,
    operator: run.operator,
    at: run.approvedAt,
    members: [...new Set([...(stop?.members ?? []), ...members])],
    savepoints: { ...stop?.savepoints, ...Object.fromEntries(saved) },
  };
}

export function hasTarget({ recoveries }: Assessment, action: string): boolean {
  return recoveries.some((one) => one.action === action && one.targets.length > 0);
}

/** Servers often start at boot, or by hand. The stop must not outlast that, or automatic recovery would stay off. */
export function hasStopEnded({ members, savepoints }: PlannedStop, assessment: Assessment): boolean {
  return (
    findServiceFault(assessment) === undefined &&
    assessment.members.some(({ role }) => role.state === "known") &&
    !listStoppedMembers(assessment).some((member) => members.includes(member)) &&
    (Object.keys(savepoints).length === 0 || !hasTarget(assessment, resumeJobsAction))
  );
}

export function buildResumeOptions(stop: PlannedStop | undefined): RecoveryOptionValues | undefined {
  const words = Object.entries(stop?.savepoints ?? {}).map((entry) => entry.join("="));
  return words.length === 0 ? undefined : { savepoints: words.join(" ") };
}
