import type { JsonFieldReader } from "../../../../remote/probe/parse/json";
import { parseYarnRestResponse } from "../../reading/web-service";

/** A queue of the running Capacity Scheduler. */
export interface LoadedQueue {
  readonly path: string;
  readonly isLeaf: boolean;
  /** False for a queue that is stopped or draining. */
  readonly isRunning: boolean;
  /** True if the queue holds its `maximum-applications`. */
  readonly isAtLimit: boolean;
}

/**
 * Parses /ws/v1/cluster/scheduler. Returns null for another scheduler.
 * ```
 * {"scheduler":{"schedulerInfo":{"type":"capacityScheduler","queueName":"root","queues":{"queue":[{"queueName":"default",
 * "state":"RUNNING","numApplications":0,"maxApplications":5000, …
 * ```
 */
export function parseLoadedQueues(text: string): readonly LoadedQueue[] | null {
  const root = parseYarnRestResponse("the scheduler's queues", text).object("scheduler").object("schedulerInfo");
  return root.textOrNull("type") === "capacityScheduler" ? listChildren(root, "root") : null;
}

function listChildren(parent: JsonFieldReader, parentPath: string): readonly LoadedQueue[] {
  return (parent.objectOrNull("queues")?.objects("queue") ?? []).flatMap((queue) => {
    const path = `${parentPath}.${queue.text("queueName").replace(/^.*\./, "")}`;
    const children = listChildren(queue, path);
    const limit = queue.has("maxApplications") ? queue.number("maxApplications") : 0;
    const isAtLimit = limit > 0 && queue.number("numApplications") >= limit;
    return [
      { path, isLeaf: children.length === 0, isRunning: queue.text("state") === "RUNNING", isAtLimit },
      ...children,
    ];
  });
}
