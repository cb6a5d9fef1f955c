import type { AutoRecoveryRecord } from "../../../contract/model/automatic";
import type { Cluster } from "../../../contract/model/inventory";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { listFenceAttempts, listPendingFences, type PendingFence } from "../../recovery/automatic/deferred-fences";
import type { Runner } from "../../recovery/runner";
import type { AutoRecoveryDeps } from "./deps";
import type { HostAnswer } from "./knock";

export interface FenceWatcherDeps extends Pick<
  AutoRecoveryDeps,
  "clock" | "log" | "clusterOf" | "isOff" | "spoken" | "call"
> {
  readonly runner: Pick<Runner, "runs" | "planDeferredFence" | "approveByItself" | "ended">;
  readonly knock: (node: string) => Promise<HostAnswer>;
  readonly pause: (ms: number) => Promise<void>;
  readonly translate: (message: Message) => string;
}

/** Waits for the hosts that a failover could not reach, and fences their servers as soon as they answer. */
export interface FenceWatcher {
  /** Starts waiting for the cluster's pending fences. Resolves when those are settled, and never rejects. */
  watch(clusterId: string): Promise<void>;
  close(): void;
}

const retryMs = 1_000;
/** A host that has just booted needs some time before its servers can be read. After that an operator is needed. */
const bootGraceMs = 20_000;
const blockedRetryMs = 10_000;
const maxLoginRetryMs = 60_000;
/** A server that starts during a run can make that run fail, so one attempt is not enough. */
const maxAttempts = 5;

const settledCode = "request/fence-settled";

export function createFenceWatcher(deps: FenceWatcherDeps): FenceWatcher {
  const watched = new Set<string>();
  let isClosed = false;
  const watchOnce = async (fence: PendingFence): Promise<void> => {
    const key = `${fence.failover.runId} ${fence.member}`;
    if (watched.has(key)) return;
    watched.add(key);
    await waitAndFence(deps, fence, () => isClosed);
  };
  return {
    watch: async (clusterId) => void (await Promise.all(listPendingFences(deps.runner.runs(clusterId)).map(watchOnce))),
    close: () => void (isClosed = true),
  };
}

async function waitAndFence(deps: FenceWatcherDeps, fence: PendingFence, isClosed: () => boolean): Promise<void> {
  const { clusterId } = fence.failover;
  let answeredAtMs: number | null = null;
  let refusedLogins = 0;
  let hasReported = false;
  if (wasSettled(deps, fence)) return;
  while (!isClosed()) {
    let delayMs = retryMs;
    try {
      const cluster = deps.clusterOf(clusterId);
      if (cluster === null || !isStillPending(deps, cluster, fence)) return;
      const answer = await deps.knock(fence.node);
      if (isClosed()) return;
      if (answer.kind === "silent") {
        [answeredAtMs, refusedLogins] = [null, 0];
      } else {
        answeredAtMs ??= deps.clock.monotonicMs();
        const outcome = answer.kind === "refused" ? answer.reason : await tryFence(deps, cluster, fence, isClosed);
        if (isClosed()) return;
        if (outcome === "settled") return logDecision(deps, cluster, fence, "over", describeSettled(fence));
        if (outcome !== "ran" && deps.clock.monotonicMs() - answeredAtMs >= bootGraceMs) {
          delayMs = blockedRetryMs;
          if (!hasReported) {
            hasReported = true;
            deps.call(cluster, [createMessage("request/fence-blocked", { member: fence.member }), outcome], true);
            logDecision(deps, cluster, fence, "refused", outcome);
          }
        }
        // A refused login every second would get this computer banned by the host.
        if (answer.kind === "refused") delayMs = Math.min(maxLoginRetryMs, retryMs * 2 ** refusedLogins++);
      }
    } catch (error) {
      // An unreadable or unwritable file of Evenkeel's own must not end the wait.
      console.error(deps.translate(deps.spoken(error)));
      delayMs = blockedRetryMs;
    }
    await deps.pause(delayMs);
  }
}

/** Plans the fence from fresh readings and runs it. Returns the reason if that is not possible now. */
async function tryFence(
  deps: FenceWatcherDeps,
  cluster: Cluster,
  fence: PendingFence,
  isClosed: () => boolean,
): Promise<"settled" | "ran" | Message> {
  const { runner } = deps;
  const { member, action, failover } = fence;
  try {
    const answer = await runner.planDeferredFence(failover.runId, member);
    if (answer.state === "refused") {
      const [reason] = answer.objections;
      return reason === undefined || reason.code === "recovery/nothing-to-do" ? "settled" : reason;
    }
    if (deps.isOff()) return createMessage("request/fence-switched-off");
    const count = listFenceAttempts(runner.runs(cluster.clusterId), fence).length;
    if (count >= maxAttempts) return createMessage("request/fence-attempts-failed", { count });
    const reason = createMessage("request/fence-reason", {
      member,
      operator: failover.operator,
      runId: failover.runId,
    });
    const { runId } = await runner.approveByItself(
      answer.plan,
      deps.translate(reason),
      () => !isClosed() && !deps.isOff(),
    );
    const { state } = await runner.ended(runId);
    if (isClosed()) return "ran";
    const code = state === "done" ? "request/by-itself-done" : "request/by-itself-not-done";
    deps.call(cluster, [createMessage(code, { act: `${action}.on`, target: member })], state !== "done");
    return "ran";
  } catch (error) {
    return deps.spoken(error);
  }
}

function isStillPending({ runner }: FenceWatcherDeps, cluster: Cluster, { member, failover }: PendingFence): boolean {
  return (
    cluster.members.some((one) => one.member === member) &&
    listPendingFences(runner.runs(cluster.clusterId)).some(
      (one) => one.member === member && one.failover.runId === failover.runId,
    )
  );
}

/** A server that was once seen fenced or replicating is left alone from then on, whatever role it is given later. */
function wasSettled(deps: FenceWatcherDeps, { member, failover }: PendingFence): boolean {
  try {
    return deps.log
      .records()
      .some(
        ({ target, reason }) =>
          target === member && reason?.code === settledCode && reason.facts["runId"] === failover.runId,
      );
  } catch (error) {
    // Waiting again is safe, because the plan fences only a server that fresh readings show to be stale.
    console.error(deps.translate(deps.spoken(error)));
    return false;
  }
}

function describeSettled({ member, failover }: PendingFence): Message {
  return createMessage(settledCode, { member, runId: failover.runId });
}

function logDecision(
  { log, clock }: FenceWatcherDeps,
  { clusterId, name }: Cluster,
  { action, member }: PendingFence,
  what: AutoRecoveryRecord["what"],
  reason: Message,
): void {
  log.append({ at: clock.nowMs(), clusterId, cluster: name, action, target: member, what, reason });
}
