import type { MarkedLine } from "../../api/logs";
import { zooKeeperSessionMarks } from "../../shared/quorum/log-marks";

export const sparkLogMarks: readonly MarkedLine[] = [
  {
    mark: "start",
    pattern: /Started daemon with process name/,
    sample: "INFO Master: Started daemon with process name: ",
  },
  { mark: "stop-request", pattern: /RECEIVED SIGNAL /, sample: "ERROR Master: RECEIVED SIGNAL TERM" },
  ...zooKeeperSessionMarks,
];
