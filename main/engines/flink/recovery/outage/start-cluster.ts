import type { Condition } from "../../../api/recovery";
import { createStartClusterAction, planSingleStart } from "../../../shared/start/cold-start/start-cluster";
import type { FlinkSnapshot, JobManager, TaskManager } from "../../model/types";
import { conditions } from "../conditions";
import { toJobParams } from "../job-targets";
import type { PlanContext } from "../lookups";
import { daemonSteps, hasHighAvailability, restartDaemon } from "../restart-daemon";
import { lookUpJobZnode } from "../safety/stored-jobs";

export const startCluster = createStartClusterAction<FlinkSnapshot, JobManager | TaskManager>({
  engine: "flink",
  answers: ["flink/NoLeader", "flink/JobManagerStopped"],
  describeStart: () => null,
  listMembers: ({ jobManagers, taskManagers }) => [...jobManagers, ...taskManagers],
  listStages: (snapshot, lookUp) => [
    {
      members: snapshot.jobManagers,
      rule: { kind: "any" },
      planStart: ({ member }) => ({ ...planSingleStart(restartDaemon, snapshot, member, lookUp), goal: [] }),
      gate: [conditions.hasLeader()],
    },
    {
      members: snapshot.taskManagers,
      rule: { kind: "any", minimum: 0 },
      planStart: (daemon) => ({
        steps: [daemonSteps.start(daemon, [conditions.runs(daemon.member)])],
        goal: [conditions.registered(daemon.member)],
      }),
      gate: () => listRecoveredJobs({ snapshot, options: {}, lookUp }),
    },
  ],
});

/** With high availability, the first leader resumes each job from its last checkpoint. */
function listRecoveredJobs(context: PlanContext): readonly Condition[] {
  const { snapshot } = context;
  if (!hasHighAvailability(snapshot)) return [];
  return snapshot.rememberedJobs
    .filter(
      ({ id, outcome, isBatch }) => outcome === "active" && !isBatch && lookUpJobZnode(context, id).state !== "absent",
    )
    .map((job) =>
      job.checkpoint === null || snapshot.endpoint !== null
        ? conditions.jobRuns(toJobParams(job))
        : conditions.jobRecovered({ ...toJobParams(job), restoredId: 0 }),
    );
}
