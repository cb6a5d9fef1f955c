import { each } from "./rules";

/**
 * A nearly full heap may just be due for garbage collection. It is reported only if it stays full while the JVM spends
 * significant time collecting.
 */
const fullRatio = 0.9;
const pausedWatchRatio = 0.1;
const pausedDegradedRatio = 0.3;

export const heapPressureRule = each("hdfs/HeapShort", "watch", (daemon) => {
  if (daemon.kind !== "namenode" || daemon.answer.kind !== "value") return null;
  const { heapRatio: usedRatio, pausedRatio } = daemon.answer.value;
  if (usedRatio === null || pausedRatio === null || pausedRatio < pausedWatchRatio || usedRatio < fullRatio)
    return null;
  return { facts: { usedRatio, pausedRatio }, level: pausedRatio < pausedDegradedRatio ? "watch" : "degraded" };
});
