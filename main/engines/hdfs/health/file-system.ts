// The findings about blocks, space and checkpoints.
import type { FindingGroup } from "../../api/findings";
import { checkCorruptionReports, checkpointChecks } from "./diagnostics";
import {
  checkSafeMode,
  checkAbsentReplicas,
  checkLostBlocks,
  checkReplicationFactor,
  checkDataNodeDisk,
} from "./diagnostics/blocks";
import type { NameNodeStatus } from "../reading/name-node";
import { describeSafeMode } from "../model/safe-mode";
import type { HdfsSnapshot } from "../snapshot";
import { createFileSystemHealthRule } from "./rules";

const usedWatchRatio = 0.8;
const usedDegradedRatio = 0.9;
/** Warn if the last checkpoint is older than this. It is twice Hadoop's default checkpoint interval. */
const checkpointWatchMs = 2 * 3_600_000;

/** Computes disk usage from the remaining space, so that non-HDFS files on the same disks are counted. */
function computeUsedRatio({ totalBytes, remainingBytes }: NameNodeStatus["capacity"]): number {
  return totalBytes === 0 ? 0 : 1 - remainingBytes / totalBytes;
}

export const fileSystemFindings = {
  "hdfs/SafeModeOn": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: [checkSafeMode],
    find: createFileSystemHealthRule((view, _takenAt, snapshot) => {
      const facts = describeSafeMode(snapshot, view);
      return facts && { facts };
    }),
  },
  "hdfs/BlocksMissing": {
    level: "critical",
    kind: "data",
    consequences: ["some-clients-refused now", "data-lost now"],
    checks: [checkAbsentReplicas, checkLostBlocks],
    find: createFileSystemHealthRule(({ blocks, corruptFiles }) =>
      blocks.missing === 0
        ? null
        : {
            facts: {
              count: blocks.missing,
              files: corruptFiles
                .slice(0, 5)
                .map(({ path }) => path)
                .join(", "),
              fileCount: corruptFiles.length,
            },
          },
    ),
  },
  "hdfs/LastReplicas": {
    level: "degraded",
    kind: "data",
    traits: ["absence-effect"],
    consequences: ["data-lost on-failure"],
    checks: [checkAbsentReplicas, checkReplicationFactor],
    find: createFileSystemHealthRule(({ blocks }) =>
      blocks.lastReplica === null || blocks.lastReplica === 0 ? null : { facts: { count: blocks.lastReplica } },
    ),
  },
  "hdfs/BlocksUnderReplicated": {
    level: "watch",
    kind: "data",
    traits: ["absence-effect", "run-effect"],
    consequences: [],
    checks: [checkAbsentReplicas, checkReplicationFactor],
    find: createFileSystemHealthRule(({ blocks }) => {
      // The NameNode also counts the blocks that have no replica at all, which have a finding of their own.
      const count = blocks.lowRedundancy - blocks.missing;
      return count <= 0 ? null : { facts: { count, total: blocks.total } };
    }),
  },
  "hdfs/BlocksMisplaced": {
    level: "watch",
    kind: "placement",
    consequences: ["data-lost on-failure"],
    find: createFileSystemHealthRule(({ blocks: { misplaced } }) =>
      misplaced === null || misplaced === 0 ? null : { facts: { count: misplaced } },
    ),
  },
  "hdfs/BlocksCorrupt": {
    level: "degraded",
    kind: "data",
    consequences: [],
    checks: [checkCorruptionReports],
    find: createFileSystemHealthRule(({ blocks }) =>
      blocks.corrupt === 0 ? null : { facts: { count: blocks.corrupt } },
    ),
  },
  "hdfs/SpaceShort": {
    level: "watch",
    consequences: ["clients-refused eventually"],
    explains: ["hdfs/DataNodeFull"],
    checks: [checkDataNodeDisk],
    find: createFileSystemHealthRule(({ capacity }) => {
      const [{ remainingBytes }, ratio] = [capacity, computeUsedRatio(capacity)];
      if (ratio <= usedWatchRatio) return null;
      return {
        facts: { percent: Math.round(ratio * 100), remainingBytes },
        level: ratio > usedDegradedRatio ? "degraded" : "watch",
      };
    }),
  },
  // Deleting files frees no space until the upgrade is finalized.
  "hdfs/UpgradeNotFinalized": {
    level: "watch",
    consequences: ["clients-refused eventually"],
    explains: ["hdfs/SpaceShort"],
    checks: "states-its-cause",
    find: createFileSystemHealthRule(({ isUpgradeOpen, capacity }) =>
      isUpgradeOpen
        ? { facts: {}, level: computeUsedRatio(capacity) > usedDegradedRatio ? "degraded" : "watch" }
        : null,
    ),
  },
  "hdfs/CheckpointOld": {
    level: "watch",
    consequences: [],
    checks: checkpointChecks,
    find: createFileSystemHealthRule(({ checkpointAt }, takenAt) =>
      takenAt - checkpointAt > checkpointWatchMs ? { facts: { ageMs: takenAt - checkpointAt } } : null,
    ),
  },
} satisfies FindingGroup<"hdfs", HdfsSnapshot>;
