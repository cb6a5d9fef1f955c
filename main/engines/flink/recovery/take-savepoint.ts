import { createMessage } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../api/recovery";
import { getDetailValue } from "../../shared/rest/details";
import type { FlinkSnapshot } from "../model/types";
import { listActiveJobs } from "../snapshot";
import { checks, conditions } from "./conditions";
import { listActiveJobTargets, listUnreadJobsBlockers, requireTargetJob, toJobParams } from "./job-targets";
import { definePlan, requireEndpoint } from "./lookups";
import {
  buildSavepointCommand,
  getSavepointDeadlineMs,
  listSavepointDirectoryProblems,
  requireSavepointDirectory,
  savepointPlaceholder,
} from "./savepoint";

/** Lists the active jobs. Flink takes a savepoint only of a streaming job whose tasks all run. */
export function listSavepointTargets(snapshot: FlinkSnapshot): ReturnType<RecoveryAction<FlinkSnapshot>["targets"]> {
  return listActiveJobTargets(snapshot).map(({ target, job }) => {
    const blocker = job.isBatch
      ? createMessage("flink/is-batch", { name: job.name })
      : checks.jobRuns(snapshot, toJobParams(job));
    return { target, objectId: job.id, blockers: blocker === null ? [] : [blocker] };
  });
}

export const takeSavepoint: RecoveryAction<FlinkSnapshot> = {
  action: "flink/take-savepoint",
  traits: ["acts-on-row"],
  baseEffect: "change",
  answers: [],
  verifyWithinMs: 60_000,
  textOptions: ["savepointDirectory"],
  blockers: listUnreadJobsBlockers,
  targets: listSavepointTargets,

  plan: definePlan((context, target) => {
    const { snapshot } = context;
    const job = requireTargetJob(listActiveJobTargets(snapshot), target);
    const params = toJobParams(job);
    const directory = requireSavepointDirectory(context);
    const checkpoints = listActiveJobs(snapshot).find(({ id }) => id === job.id)?.checkpoints;
    const previousId = (checkpoints && getDetailValue(checkpoints))?.savepoint?.id ?? 0;
    return {
      steps: [
        {
          title: createMessage("flink/step.savepoint", { name: job.name, directory }),
          node: requireEndpoint(snapshot).node,
          effect: buildSavepointCommand(context, job, directory, "savepoint"),
          changes: true,
          deadlineMs: getSavepointDeadlineMs(job),
          preconditions: [conditions.jobRuns(params)],
          postconditions: [conditions.newSavepoint({ ...params, previousId })],
          undo: { kind: "needless", reason: createMessage("flink/no-undo.saved") },
        },
      ],
      // A failed savepoint leaves the job running, so a doubtful directory does not block the attempt.
      warnings: listSavepointDirectoryProblems(context, directory),
      assumptions: [conditions.jobRuns(params)],
      goal: [conditions.savedAt({ ...params, path: savepointPlaceholder })],
    };
  }),
};
