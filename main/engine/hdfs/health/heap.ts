import { each } from "./rules";

/** A heap that is nearly full may only be due for its collection: it is short where collections take their time and leave it so. */
const fullRatio = 0.9;
const pausedWatchRatio = 0.1;
const pausedDegradedRatio = 0.3;

export const heapShort = each("hdfs/HeapShort", "watch", (daemon) => {
  if (daemon.kind !== "namenode" || daemon.answer.kind !== "value") return null;
  const { heapRatio: usedRatio, pausedRatio } = daemon.answer.value;
  if (usedRatio === null || pausedRatio === null || pausedRatio < pausedWatchRatio || usedRatio < fullRatio)
    return null;
  return { facts: { usedRatio, pausedRatio }, level: pausedRatio < pausedDegradedRatio ? "watch" : "degraded" };
});
