import type { MarkedLine } from "../../api/logs";
import { hadoopLogMarks } from "../../shared/hadoop/log-marks";

export const hdfsLogMarks: readonly MarkedLine[] = [
  ...hadoopLogMarks,
  { mark: "connection", pattern: /DataXceiver error/, sample: "DataXceiver error processing unknown operation" },
];
