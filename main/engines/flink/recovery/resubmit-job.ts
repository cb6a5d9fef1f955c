import { createMessage } from "../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../contract/model/warning";
import { parseHttpResponse } from "../../../remote/probe/parse/http-response";
import type { Probe } from "../../../remote/probe/probe";
import type { RecoveryAction } from "../../api/recovery";
import { getDetailValue } from "../../shared/rest/details";
import { stateEffect } from "../../api/plan-parts";
import type { RememberedJob } from "../model/memory";
import type { FlinkSnapshot } from "../model/types";
import { findLatestRestorePoint } from "../model/remember-jobs";
import { lookUpJobZnode } from "./safety/stored-jobs";
import { conditions } from "./conditions";
import { checkJobEnded, checkNoCopyRuns, listSiblingWarnings } from "./job-end";
import { listAbsentJobTargets, requireTargetJob, toJobParams } from "./job-targets";
import { buildRestCall, definePlan, refuse, requireValue, type PlanContext, chooseWorkingMember } from "./lookups";
import { chooseRestorePoint } from "./restore-point";
import { planJobStart } from "./submit";
import { parallelismOption, submitOptionNames } from "./submit-options";

/** Starts a job that has ended again, from its newest checkpoint or savepoint. */
export const resubmitJob: RecoveryAction<FlinkSnapshot> = {
  action: "flink/resubmit-job",
  traits: ["acts-on-row"],
  baseEffect: "possible-loss",
  answers: ["flink/JobFailed", "flink/JobVanished", "flink/JobCanceled", "flink/ApplicationEnded"],
  verifyWithinMs: 60_000,
  options: [parallelismOption],
  textOptions: [...submitOptionNames, "checkpoint"],
  blockers: () => [],
  targets: (snapshot) =>
    listAbsentJobTargets(snapshot).map(({ target, job }) => {
      const blocker = checkJobEnded(snapshot, job) ?? checkNoCopyRuns(snapshot, job);
      return { target, objectId: job.id, blockers: blocker === null ? [] : [blocker] };
    }),

  plan: definePlan((context, target) => {
    const { snapshot } = context;
    const dead = requireTargetJob(listAbsentJobTargets(snapshot), target);
    const job = findLastRunWithState(snapshot, dead);
    requireUnknownToLeader(context, dead);
    const doubts = listHighAvailabilityDoubts(context, dead);
    const state = chooseRestorePoint(context, job);
    const assumptions = [conditions.jobEnded(toJobParams(dead)), conditions.noCopy(toJobParams(dead))];
    const start = planJobStart(context, job, state.path, { heldSlots: 0, preconditions: assumptions });
    return {
      steps: [...start.preparations, ...start.steps],
      effects: [...stateEffect("possible-loss", ...state.warnings).effects, ...start.effects],
      warnings: [
        ...state.warnings,
        ...(dead.outcome === "failed" && dead.lastFailure !== null
          ? [
              createWarning("flink/warning.may-fail-again", ["work-ended eventually"], {
                cause: dead.lastFailure.cause,
              }),
            ]
          : []),
        ...listSiblingWarnings(snapshot, dead),
        createWarning("flink/warning.copy-elsewhere", []),
        ...doubts,
        ...start.warnings,
      ],
      assumptions,
      goal: start.goal,
    };
  }),
};

/** A submission that fails while it restores leaves a job without state, whose predecessor is the one to continue. */
function findLastRunWithState({ rememberedJobs }: FlinkSnapshot, dead: RememberedJob): RememberedJob {
  const hasState = (job: RememberedJob): boolean => findLatestRestorePoint(job) !== null;
  const runs = new Set([dead]);
  for (const run of runs) {
    if (hasState(run)) return run;
    const predecessor = rememberedJobs.find(({ replacedBy }) => replacedBy === run.id);
    if (predecessor !== undefined) runs.add(predecessor);
  }
  return dead;
}

/** The list of jobs omits one that does not answer in time, so only the job's own path proves that it is gone. */
function requireUnknownToLeader(context: PlanContext, { id, name }: RememberedJob): void {
  const { endpoint, report } = context.snapshot;
  if (endpoint === null || getDetailValue(report)?.jobs.some((job) => job.id === id) === true) return;
  const probe: Probe<boolean> = {
    ask: buildRestCall(endpoint, `/jobs/${id}`),
    deadlineMs: 30_000,
    parse: (text) => parseHttpResponse("the job's details", text).status === 404,
  };
  const blocker = createMessage("flink/end-unproven.not-answering", { name });
  if (!requireValue(context, endpoint.node, probe, blocker)) refuse(blocker);
}

/** Refuses the plan if ZooKeeper still has the job, because the next leader would start it. Warns if that is unknown. */
function listHighAvailabilityDoubts(
  context: PlanContext,
  { id, name, applicationId, outcome }: RememberedJob,
): readonly Warning[] {
  const { snapshot } = context;
  // The data of an ended YARN application is under that application's ID, unless a cluster ID is configured.
  const hasOwnData = /application_\d+_\d+$/.test(chooseWorkingMember(snapshot).memberConfig.settings.electionPath);
  const isOtherApplication =
    snapshot.yarn !== null && (snapshot.endpoint === null || applicationId !== snapshot.yarn.application?.id);
  if (snapshot.highAvailability !== "zookeeper" || (isOtherApplication && hasOwnData)) return [];
  const { path, state } = lookUpJobZnode(context, id);
  const isOnlyProof =
    snapshot.yarn === null && snapshot.endpoint === null && (outcome === "active" || outcome === "vanished");
  if (isOnlyProof && state !== "absent") refuse(createMessage("flink/end-unproven.high-availability", { name }));
  if (state === "present")
    refuse(
      createMessage(isOtherApplication ? "flink/end-unproven.fixed-id" : "flink/end-unproven.znode", { name, path }),
    );
  return state === "absent" ? [] : [createWarning("flink/warning.znode-unread", [], { name, path })];
}
