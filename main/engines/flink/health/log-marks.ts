import type { MarkedLine } from "../../api/logs";
import { zooKeeperSessionMarks } from "../../shared/quorum/log-marks";

export const flinkLogMarks: readonly MarkedLine[] = [
  {
    mark: "start",
    pattern: / Starting \w+ \(Version: /,
    sample: "[] -  Starting StandaloneSessionClusterEntrypoint (Version: 1.20.5, Scala: 2.12",
  },
  {
    mark: "stop-request",
    pattern: /RECEIVED SIGNAL /,
    sample: "RECEIVED SIGNAL 15: SIGTERM. Shutting down as requested.",
  },
  {
    mark: "connection",
    pattern: /in REST handler|\.rest\.handler\.(?:\S{1,100} +\[|RestHandlerException)/,
    sample: "runtime.rest.handler.job.checkpoints.CheckpointingStatisticsHandler [] - Unhandled exception.",
  },
  ...zooKeeperSessionMarks,
];
