import { createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { RecoveryAction, Step } from "../../api/recovery";
import { buildHadoopCliOperation, checkHadoopCliAvailable } from "../../shared/hadoop/command-line";
import { emptyRecoveryPlan } from "../../shared/process/member-process";
import { findActiveNameNode, getActiveNameNodeStatus, type HdfsSnapshot } from "../snapshot";
import { conditions } from "./conditions";

/**
 * The time limit for `hdfs fsck`. A limit is needed because no other recovery action can run on the cluster until fsck
 * ends.
 */
const maxMs = 5 * 60_000;
const maxLines = 100;
/**
 * fsck is refused on a file system with more files than this, because the NameNode continues the scan even after the
 * client has timed out.
 */
const maxFsckFiles = 5_000_000;

/**
 * A script that runs fsck and prints the first lines of its output and the summary. Completion is detected from the
 * last output line, because exit code 1 can mean either a missing block or an error.
 */
const fsckScript = `timeout ${maxMs / 1_000} "$0" "$@" 2>&1 | awk '
/^\\.*$/ { next }
/Status: / { sums = 1 }
sums || ++lines <= ${maxLines} { print }
/^The filesystem under path .* is / { whole = 1 }
END { exit !whole }'`;

/**
 * The recovery action that runs `hdfs fsck` to list files with missing, corrupt, under-replicated or misplaced blocks.
 * It runs only on request, because fsck scans the entire namespace.
 */
export const runHdfsFsck: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/check-files",
  baseEffect: "none",
  answers: [
    "hdfs/BlocksMissing",
    "hdfs/BlocksCorrupt",
    "hdfs/LastReplicas",
    "hdfs/BlocksUnderReplicated",
    "hdfs/BlocksMisplaced",
  ],
  verifyWithinMs: 30_000,

  blockers: (snapshot) => {
    const active = findActiveNameNode(snapshot);
    const files = getActiveNameNodeStatus(snapshot)?.files ?? 0;
    if (files > maxFsckFiles) return [createMessage("hdfs/too-many-files", { files })];
    return active === null
      ? [createMessage("hdfs/no-one-active")]
      : checkHadoopCliAvailable("hdfs", active.memberConfig);
  },
  targets: () => [{ target: "/", blockers: [] }],

  plan: (snapshot, target) => {
    const active = findActiveNameNode(snapshot);
    if (active === null) return emptyRecoveryPlan;
    const preconditions = [conditions.runs(active.member)];
    const step: Step = {
      title: createMessage("hdfs/check-files.on", { target }),
      node: active.node,
      effect: buildHadoopCliOperation(active.memberConfig, ["fsck", target], fsckScript),
      changes: false,
      deadlineMs: maxMs + 30_000,
      preconditions,
      postconditions: [],
      undo: { kind: "needless", reason: createMessage("hdfs/no-undo.looked") },
    };
    return {
      steps: [step],
      warnings: [createWarning("hdfs/warning.fsck", [], { mostMs: maxMs, mostLines: maxLines })],
      assumptions: preconditions,
      goal: preconditions,
    };
  },
};
