import type { EngineFindings } from "../api/findings";
import { rewordForSingleMaster } from "../shared/hadoop/single-master";
import { failedDirectoryChecks, storageExitChecks } from "./diagnostics";
import { checkRefusedCalls } from "./diagnostics/refusals";
import { balancerProgressFindings } from "./health/balancers";
import { daemonFindings } from "./health/daemons";
import { dataNodeFindings } from "./health/data-nodes";
import { fileSystemFindings } from "./health/file-system";
import { rpcHandlersBusyFindings } from "./health/handlers";
import { heapPressureFindings } from "./health/heap";
import { nameNodeFindings } from "./health/name-nodes";
import { each, keepsRestarting } from "./health/rules";
import { hdfsAvailabilityFindings } from "./health/service";
import { stalledWritesFindings } from "./health/stalled-writes";
import { usableStorageFindings } from "./health/storage";
import { failoverReadinessFindings } from "./health/takeover";
import { hdfsFileChecks } from "./safety/start-files";
import { type HdfsSnapshot, hasSingleNameNode } from "./snapshot";

const declared: EngineFindings<"hdfs", HdfsSnapshot> = {
  ...nameNodeFindings,
  ...fileSystemFindings,
  ...dataNodeFindings,
  ...daemonFindings,
  ...hdfsAvailabilityFindings,
  ...stalledWritesFindings,
  ...usableStorageFindings,
  ...rpcHandlersBusyFindings,
  ...heapPressureFindings,
  ...failoverReadinessFindings,
  ...balancerProgressFindings,
  "hdfs/DirectoryFailed": {
    level: "degraded",
    consequences: ["data-lost on-failure"],
    checks: failedDirectoryChecks,
    find: each((daemon) => {
      const failed =
        daemon.kind === "namenode" && daemon.answer.kind === "value" ? daemon.answer.value.failedDirectories : [];
      return failed.length === 0 ? null : { facts: { directories: failed.join(", ") } };
    }),
  },
  "hdfs/KeepsRestarting": { ...keepsRestarting, checks: storageExitChecks },
  "hdfs/ConfigurationInvalid": hdfsFileChecks.configurationInvalid,

  // What differs here for the common findings.
  "assess/RequestsFailing": { checks: [checkRefusedCalls] },
  // The exclude files are edited one after the other.
  "safety/SuccessorDiffers": { traits: ["run-effect"] },
};

export const findings = rewordForSingleMaster<HdfsSnapshot>(declared, hasSingleNameNode);
