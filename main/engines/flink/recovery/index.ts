import type { RecoveryAction } from "../../api/recovery";
import type { EnginePreflightConfig } from "../../shared/plans/preflight";
import { resumeJobs } from "./outage/resume-jobs";
import { startCluster } from "./outage/start-cluster";
import { stopCluster } from "./outage/stop-cluster";
import type { FlinkSnapshot } from "../model/types";
import { restartDaemon } from "./restart-daemon";
import { restartJob } from "./restart-job";
import { resubmitJob } from "./resubmit-job";
import { takeSavepoint } from "./take-savepoint";

export { flinkEvaluators } from "./conditions";

export const flinkRecoveries: readonly RecoveryAction<FlinkSnapshot>[] = [
  startCluster,
  restartDaemon,
  resubmitJob,
  takeSavepoint,
  restartJob,
  stopCluster,
  resumeJobs,
];

export const flinkPreflight: EnginePreflightConfig<FlinkSnapshot> = {
  routine: [takeSavepoint.action],
  needOptions: [restartJob.action, resubmitJob.action],
};
