import type { MarkedLine } from "../../api/logs";
import { zooKeeperSessionMarks } from "../quorum/log-marks";

export const hadoopLogMarks: readonly MarkedLine[] = [
  { mark: "start", pattern: /STARTUP_MSG: Starting/, sample: "STARTUP_MSG: Starting NameNode" },
  {
    mark: "stop-request",
    pattern: /RECEIVED SIGNAL /,
    sample: "ERROR org.apache.hadoop.hdfs.server.namenode.NameNode: RECEIVED SIGNAL 15: SIGTERM",
  },
  ...zooKeeperSessionMarks,
];
