import type { FindingGroup } from "../../api/findings";
import type { HdfsSnapshot } from "../snapshot";
import { each } from "./rules";

/**
 * A NameNode's heap counts as nearly full at this fraction. Evenkeel warns only if the NameNode also spends significant
 * time in garbage collection, because a full heap may just be waiting for the next collection.
 */
const fullRatio = 0.9;
const pausedWatchRatio = 0.1;
const pausedDegradedRatio = 0.3;

export const heapPressureFindings = {
  "hdfs/HeapShort": {
    level: "watch",
    consequences: ["clients-refused eventually"],
    checks: "states-its-cause",
    find: each((daemon) => {
      if (daemon.kind !== "namenode" || daemon.answer.kind !== "value") return null;
      const { heapRatio: usedRatio, pausedRatio } = daemon.answer.value;
      if (usedRatio === null || pausedRatio === null || pausedRatio < pausedWatchRatio || usedRatio < fullRatio)
        return null;
      return { facts: { usedRatio, pausedRatio }, level: pausedRatio < pausedDegradedRatio ? "watch" : "degraded" };
    }),
  },
} satisfies FindingGroup<"hdfs", HdfsSnapshot>;
