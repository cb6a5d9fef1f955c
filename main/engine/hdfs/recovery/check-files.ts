import { sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction, Step } from "../../engine";
import { byTool, toolObjections } from "../../shared/hadoop/command-line";
import { nothingToDo } from "../../shared/member-process";
import { activeOf, fileSystemOf, type HdfsSnapshot } from "../snapshot";
import { holds } from "./conditions";

/** Limits the duration of fsck, because no other recovery can run on this cluster meanwhile. */
const mostMs = 5 * 60_000;
const mostLines = 100;
/** Limits the namespace size, because the NameNode continues the fsck scan even after the client has timed out. */
const mostFiles = 5_000_000;

/**
 * Prints the first lines and the summary of fsck. fsck exits with 1 both for a missing block and for an error, so its
 * last line is used to detect that it completed.
 */
const firstLinesAndSums = `timeout ${mostMs / 1_000} "$0" "$@" 2>&1 | awk '
/^\\.*$/ { next }
/Status: / { sums = 1 }
sums || ++lines <= ${mostLines} { print }
/^The filesystem under path .* is / { whole = 1 }
END { exit !whole }'`;

/**
 * Lists the files with missing, corrupt, under-replicated or misplaced blocks. JMX does not list the last two, and fsck
 * scans the entire namespace, so this runs only on request and never during polling.
 */
export const checkFiles: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/check-files",
  risk: "R0",
  answers: [
    "hdfs/BlocksMissing",
    "hdfs/BlocksCorrupt",
    "hdfs/LastReplicas",
    "hdfs/BlocksUnderReplicated",
    "hdfs/BlocksMisplaced",
  ],
  verifyWithinMs: 30_000,

  objections: (snapshot) => {
    const active = activeOf(snapshot);
    const files = fileSystemOf(snapshot)?.files ?? 0;
    if (files > mostFiles) return [sentence("hdfs/too-many-files", { files })];
    return active === null ? [sentence("hdfs/no-one-active")] : toolObjections("hdfs", active.site);
  },
  targets: () => [{ target: "/", objections: [] }],

  plan: (snapshot, target) => {
    const active = activeOf(snapshot);
    if (active === null) return nothingToDo;
    const answers = [holds.runs(active.member)];
    const step: Step = {
      title: sentence("hdfs/check-files.on", { target }),
      node: active.node,
      effect: byTool(active.site, ["fsck", target], firstLinesAndSums),
      changes: false,
      deadlineMs: mostMs + 30_000,
      preconditions: answers,
      postconditions: [],
      undo: { kind: "needless", reason: sentence("hdfs/no-undo.looked") },
    };
    return {
      steps: [step],
      warnings: [sentence("hdfs/warning.fsck", { mostMs, mostLines })],
      assumptions: answers,
      goal: answers,
    };
  },
};
