// Decides whether work on a cluster has left it failing a check that it passed before.
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { CanaryStatus } from "../../../contract/model/client-check";
import type { ClusterCheck } from "./cluster-check";
import type { Closure } from "./connect/follow";
import { listClosureFacts } from "./connect/judge";

export interface Work {
  readonly sinceMs: number;
  /** The hosts on which it has changed something. */
  readonly nodes: readonly string[];
  /** False if the cluster is not expected to accept writes yet, as after the first start of a quorum. */
  readonly isServing: boolean;
}

/** Tries the checks again, and returns the first that fails. */
export async function findRegression(check: ClusterCheck, work: Work): Promise<Message | null> {
  const scene = check.getScene();
  if (scene === null) return null;
  const canary = work.isServing ? check.findCanary() : null;
  const [closures, , query] = await Promise.all([
    check.ports.tryAll(scene, work.nodes),
    canary?.tryNow(),
    work.isServing ? check.tryQuery() : null,
  ]);
  const closed = closures.find((one) => isCausedBy(work, one));
  if (closed !== undefined) return createMessage("access/PortUnreachable", listClosureFacts(closed));
  const status = canary?.getStatus();
  if (status?.state === "failing") return describeCanaryFailure(status);
  if (query?.state !== "failing" || (check.getQueryFailureMs() ?? -Infinity) < work.sinceMs) return null;
  return query.reason;
}

/** A port that was closed before is no fault of the work, unless that has touched its host or made it the leader's. */
function isCausedBy({ sinceMs, nodes }: Work, { closedAtMs, endpoint }: Closure): boolean {
  return closedAtMs >= sinceMs || nodes.includes(endpoint.node) || endpoint.isSole === true;
}

export function describeCanaryFailure({ reason }: CanaryStatus): Message {
  const { code, facts } = reason ?? createMessage("access/canary.not-yet");
  return createMessage("access/canary.cannot-write", { ...facts, why: code });
}
