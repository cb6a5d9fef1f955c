import type { Assessment } from "../../contract/model/assessment";
import type { PlannedStop } from "../../contract/model/platform";
import type { RecoveryOptionValues, RunRecord } from "../../contract/model/recovery";
import { hasRecoveryTrait, findOffer } from "../../contract/logic/traits";
import type { RecoveryTrait } from "../../contract/model/traits";
import { findServiceFault, listStoppedMembers } from "./outage";
import { wasStepSent } from "../recovery/journal/run-state";

export function isStartOrStop(run: RunRecord): boolean {
  return hasRecoveryTrait(run, "cluster-start", "cluster-stop", "resumes-jobs");
}

/** Returns a cluster's planned stop as it is after a change to one of the cluster's runs. */
export function applyRunToStop(stop: PlannedStop | undefined, run: RunRecord): PlannedStop | undefined {
  // An acknowledgement repeats an old run, whose effect may have ended long ago.
  if (!isStartOrStop(run) || run.acknowledgement !== null) return stop;
  if (!hasRecoveryTrait(run, "cluster-stop")) {
    if (stop === undefined || run.state !== "done") return stop;
    return hasRecoveryTrait(run, "resumes-jobs") || Object.keys(stop.savepoints).length === 0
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

export function hasTarget(assessment: Assessment, trait: RecoveryTrait): boolean {
  return (findOffer(assessment, trait)?.targets.length ?? 0) > 0;
}

/** Servers often start at boot, or by hand. The stop must not outlast that, or automatic recovery would stay off. */
export function hasStopEnded({ members, savepoints }: PlannedStop, assessment: Assessment): boolean {
  return (
    findServiceFault(assessment) === undefined &&
    assessment.members.some(({ role }) => role.state === "known") &&
    !listStoppedMembers(assessment).some((member) => members.includes(member)) &&
    (Object.keys(savepoints).length === 0 || !hasTarget(assessment, "resumes-jobs"))
  );
}

export function buildResumeOptions(stop: PlannedStop | undefined): RecoveryOptionValues | undefined {
  const words = Object.entries(stop?.savepoints ?? {}).map((entry) => entry.join("="));
  return words.length === 0 ? undefined : { savepoints: words.join(" ") };
}
