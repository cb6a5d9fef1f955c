import type { EngineFindings } from "../../api/findings";
import { rewordForSingleMaster } from "../../shared/hadoop/single-master";
import { failedDirectoryChecks, storageExitChecks } from "./diagnostics";
import { checkRefusedCalls } from "./diagnostics/refusals";
import { balancerProgressFindings } from "./balancers";
import { daemonFindings } from "./daemons";
import { dataNodeFindings } from "./data-nodes";
import { fileSystemFindings } from "./file-system";
import { rpcHandlersBusyFindings } from "./handlers";
import { heapPressureFindings } from "./heap";
import { nameNodeFindings } from "./name-nodes";
import { each, keepsRestarting } from "./rules";
import { hdfsAvailabilityFindings } from "./service";
import { stalledWritesFindings } from "./stalled-writes";
import { usableStorageFindings } from "./storage";
import { failoverReadinessFindings } from "./takeover";
import { hdfsFileChecks } from "../recovery/safety/start-files";
import { type HdfsSnapshot, hasSingleNameNode } from "../snapshot";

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
