import type { MarkedLine } from "../../api/logs";
import { hadoopLogMarks } from "../../shared/hadoop/log-marks";

export const hiveLogMarks: readonly MarkedLine[] = [
  ...hadoopLogMarks,
  {
    mark: "start",
    pattern: /conf\.HiveConf: Found configuration file/,
    sample: "conf.HiveConf: Found configuration file",
  },
  {
    mark: "monitoring",
    pattern: /Configuration hive\.reloadable\.aux\.jars\.path not specified|Guid for metastore db not found/,
    sample: "session.SessionState: Configuration hive.reloadable.aux.jars.path not specified",
  },
  // The first request for the database's ID creates it, and Evenkeel asks all metastores at once.
  {
    mark: "monitoring",
    pattern: /Metastore db guid creation failed/,
    beside: /[Dd]uplicate (?:entry|key)|unique constraint/,
    sample: "ObjectStore: Metastore db guid creation failed\nDuplicate entry [removed] for key 'PRIMARY'",
  },
];
