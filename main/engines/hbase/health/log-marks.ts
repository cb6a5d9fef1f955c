import type { MarkedLine } from "../../api/logs";
import { zooKeeperSessionMarks } from "../../shared/quorum/log-marks";

export const hbaseLogMarks: readonly MarkedLine[] = [
  {
    mark: "start",
    pattern: /STARTING (?:service|executorService) H/,
    sample: "INFO  [main] regionserver.HRegionServer: STARTING executorService HRegionServer",
  },
  {
    mark: "stop-request",
    pattern: /STOPPED: Shutdown hook/,
    sample: "regionserver.HRegionServer: STOPPED: Shutdown hook",
  },
  ...zooKeeperSessionMarks,
];
