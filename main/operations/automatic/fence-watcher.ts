import { readFacts } from "../../../contract/i18n/facts";
import type { AutoRecoveryRecord } from "../../../contract/model/automatic";
import type { Cluster } from "../../../contract/model/inventory";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { SettledFenceFacts } from "../../../contract/model/message-facts";
import type { Concern } from "../../reporting/alerts/reminders";
import { listFenceAttempts, type OldLeaderAwaitingFencing } from "../../recovery/runner/journal/deferred-fences";
import type { RecoveryRunner } from "../../recovery/runner/runner";
import type { AutoRecoveryDeps } from "./deps";
import type { HostConnectResult } from "../../remote/ssh/connect-attempt";
import { describeAutomaticRun } from "../../recovery/runner/describe-run";

export interface PendingFencingWatcherDeps extends Pick<
  AutoRecoveryDeps,
  "clock" | "log" | "getCluster" | "isOff" | "describeError" | "call"
> {
  readonly runner: Pick<RecoveryRunner, "runs" | "planDeferredFence" | "approveAutomatically" | "ended">;
  readonly tryConnect: (node: string) => Promise<HostConnectResult>;
  /** Lists the fences that this or another installation has approved. */
  readonly listPending: (cluster: Cluster) => readonly OldLeaderAwaitingFencing[];
  /** Tells the other installations that a fence is complete, and returns what the member holds that its successor lacks. */
  readonly complete: (cluster: Cluster, fence: OldLeaderAwaitingFencing) => Promise<readonly Message[]>;
  readonly pause: (ms: number) => Promise<void>;
  readonly translate: (message: Message) => string;
}

/**
 * Waits for hosts that were unreachable during a failover. As soon as such a host responds, its database server is
 * fenced so that it cannot accept writes as a second primary.
 */
export interface PendingFencingWatcher {
  /**
   * Waits for the cluster's servers that a failover could not reach, and fences them (keeps them from accepting writes)
   * when they return. Resolves when no such server is left, and never rejects.
   */
  watch(clusterId: string): Promise<void>;
  /** Makes one fence whose host answers, for a command that does not watch. Returns what the operator should be told. */
  send(cluster: Cluster, fence: OldLeaderAwaitingFencing): Promise<readonly Message[]>;
  /** Lists the fences that are still to be made, whether or not this process waits for them. */
  listUnsettled(cluster: Cluster): readonly OldLeaderAwaitingFencing[];
  /** Lists the fences that cannot run although their host is back. */
  listBlocked(): readonly Concern[];
  close(): void;
}

const retryMs = 1_000;
/** The pause between attempts while a host boots, during which its database server may start before sshd does. */
const bootRetryMs = 200;
/**
 * The time allowed for a host to finish booting after it becomes reachable again. If its database server still cannot
 * be fenced (kept from accepting writes) by then, the operator is notified.
 */
const bootGraceMs = 20_000;
const blockedRetryMs = 10_000;
const maxLoginRetryMs = 60_000;
/**
 * The maximum number of attempts to fence one server. An attempt can fail if the server starts up while it is being
 * fenced.
 */
const maxAttempts = 5;

const fenceResolvedCode = "request/fence-settled";

export function createPendingFencingWatcher(deps: PendingFencingWatcherDeps): PendingFencingWatcher {
  const watched = new Set<string>();
  const blocked = new Map<string, Concern>();
  let isClosed = false;
  const watchOnce = async (fence: OldLeaderAwaitingFencing): Promise<void> => {
    const key = `${fence.failover.runId} ${fence.member}`;
    if (watched.has(key)) return;
    watched.add(key);
    await waitAndFence(
      deps,
      fence,
      () => isClosed,
      (messages) =>
        blocked.set(key, { clusterId: fence.failover.clusterId, subject: fence.member, level: "critical", messages }),
    );
    blocked.delete(key);
  };
  return {
    watch: async (clusterId) => {
      const cluster = deps.getCluster(clusterId);
      if (cluster !== null) await Promise.all(deps.listPending(cluster).map(watchOnce));
    },
    send: (cluster, fence) => sendFence(deps, cluster, fence, () => isClosed),
    listUnsettled: (cluster) => deps.listPending(cluster).filter((fence) => !wasFenceResolved(deps, fence)),
    listBlocked: () => [...blocked.values()],
    close: () => void (isClosed = true),
  };
}

async function waitAndFence(
  deps: PendingFencingWatcherDeps,
  fence: OldLeaderAwaitingFencing,
  isClosed: () => boolean,
  noteBlocked: (messages: readonly Message[]) => void,
): Promise<void> {
  const { clusterId } = fence.failover;
  let respondedAtMs: number | null = null;
  let bootingSinceMs: number | null = null;
  let refusedLogins = 0;
  let hasReported = false;
  if (wasFenceResolved(deps, fence)) return;
  while (!isClosed()) {
    let delayMs = retryMs;
    try {
      const cluster = deps.getCluster(clusterId);
      if (cluster === null || !isStillPending(deps, cluster, fence)) return;
      const startedAtMs = deps.clock.monotonicMs();
      const result = await deps.tryConnect(fence.node);
      if (isClosed()) return;
      const nowMs = deps.clock.monotonicMs();
      bootingSinceMs = result.kind === "booting" ? (bootingSinceMs ?? nowMs) : null;
      if (result.kind === "silent" || result.kind === "booting") {
        [respondedAtMs, refusedLogins] = [null, 0];
        const isBooting = bootingSinceMs !== null && nowMs - bootingSinceMs < bootGraceMs;
        delayMs = isBooting ? bootRetryMs : Math.max(0, retryMs - (nowMs - startedAtMs));
      } else {
        respondedAtMs ??= deps.clock.monotonicMs();
        const outcome = result.kind === "refused" ? result.reason : await tryFence(deps, cluster, fence, isClosed);
        if (isClosed()) return;
        if (outcome === "settled") return await settleFence(deps, cluster, fence);
        if (outcome !== "ran" && deps.clock.monotonicMs() - respondedAtMs >= bootGraceMs) {
          delayMs = blockedRetryMs;
          if (!hasReported) {
            hasReported = true;
            const messages = [createMessage("request/fence-blocked", { member: fence.member }), outcome];
            noteBlocked(messages);
            deps.call(cluster, messages, true);
            logDecision(deps, cluster, fence, "refused", outcome);
          }
        }
        // Back off exponentially after a failed SSH login, because the host may ban a client that fails every second.
        if (result.kind === "refused") delayMs = Math.min(maxLoginRetryMs, retryMs * 2 ** refusedLogins++);
      }
    } catch (error) {
      // Log the error and keep watching the host. A failure to read or write Evenkeel's own data files must not cancel
      // the fencing.
      console.error(deps.translate(deps.describeError(error)));
      delayMs = blockedRetryMs;
    }
    await deps.pause(delayMs);
  }
}

async function sendFence(
  deps: PendingFencingWatcherDeps,
  cluster: Cluster,
  fence: OldLeaderAwaitingFencing,
  isClosed: () => boolean,
): Promise<readonly Message[]> {
  const said: Message[] = [];
  const telling: PendingFencingWatcherDeps = {
    ...deps,
    call: (_cluster, messages, isUrgent) => {
      said.push(...messages);
      deps.call(cluster, messages, isUrgent);
    },
  };
  // Only the next plan shows that a run has left nothing to do. `maxAttempts` ends the loop.
  let outcome = await tryFence(telling, cluster, fence, isClosed);
  while (outcome === "ran" && !isClosed()) outcome = await tryFence(telling, cluster, fence, isClosed);
  if (outcome === "ran") return said;
  if (outcome !== "settled")
    return [...said, createMessage("request/fence-blocked", { member: fence.member }), outcome];
  await settleFence(telling, cluster, fence);
  return said.length > 0 ? said : [describeResolvedFence(fence)];
}

async function settleFence(
  deps: PendingFencingWatcherDeps,
  cluster: Cluster,
  fence: OldLeaderAwaitingFencing,
): Promise<void> {
  const comparison = await deps.complete(cluster, fence);
  if (comparison.length > 0) deps.call(cluster, comparison, false);
  for (const sentence of [...comparison, describeResolvedFence(fence)])
    logDecision(deps, cluster, fence, "over", sentence);
}

/**
 * Polls the cluster, then tries to fence a server (keep it from accepting writes). Returns "ran" after an attempt,
 * "settled" if no fencing is needed, or a message that explains what blocks the fencing.
 */
async function tryFence(
  deps: PendingFencingWatcherDeps,
  cluster: Cluster,
  fence: OldLeaderAwaitingFencing,
  isClosed: () => boolean,
): Promise<"settled" | "ran" | Message> {
  const { runner } = deps;
  const { member, failover } = fence;
  try {
    const result = await runner.planDeferredFence(cluster, fence);
    if (result.state === "refused") {
      const [reason] = result.objections;
      return reason === undefined || reason.code === "recovery/nothing-to-do" ? "settled" : reason;
    }
    if (deps.isOff(cluster.clusterId)) return createMessage("recovery/fence-held");
    const count = listFenceAttempts(runner.runs(cluster.clusterId), fence).length;
    if (count >= maxAttempts) return createMessage("request/fence-attempts-failed", { count });
    const reason = createMessage("request/fence-reason", {
      member,
      operator: failover.operator,
      runId: failover.runId,
    });
    const { runId } = await runner.approveAutomatically(
      result.plan,
      deps.translate(reason),
      () => !isClosed() && !deps.isOff(cluster.clusterId),
    );
    const run = await runner.ended(runId);
    if (isClosed()) return "ran";
    deps.call(cluster, describeAutomaticRun(run), run.state !== "done");
    return "ran";
  } catch (error) {
    return deps.describeError(error);
  }
}

function isStillPending(
  { listPending }: PendingFencingWatcherDeps,
  cluster: Cluster,
  { member, failover }: OldLeaderAwaitingFencing,
): boolean {
  return (
    cluster.members.some((one) => one.member === member) &&
    listPending(cluster).some((one) => one.member === member && one.failover.runId === failover.runId)
  );
}

/**
 * Returns true if the audit log shows that this server no longer needs fencing for the given failover, because it was
 * already fenced or running as a replica. This keeps an old failover from fencing a server that later becomes the
 * primary again.
 */
function wasFenceResolved(deps: PendingFencingWatcherDeps, { member, failover }: OldLeaderAwaitingFencing): boolean {
  try {
    return deps.log
      .records()
      .some(
        ({ target, reason }) =>
          target === member &&
          reason?.code === fenceResolvedCode &&
          readFacts<SettledFenceFacts>(reason.facts).runId === failover.runId,
      );
  } catch (error) {
    // If the audit log is unreadable, log the error and assume that the server still needs fencing. The assumption is
    // safe: fencing first polls the cluster, and proceeds only if the server is an outdated primary.
    console.error(deps.translate(deps.describeError(error)));
    return false;
  }
}

function describeResolvedFence({ member, failover }: OldLeaderAwaitingFencing): Message {
  return createMessage(fenceResolvedCode, { member, runId: failover.runId } satisfies SettledFenceFacts);
}

function logDecision(
  { log, clock }: PendingFencingWatcherDeps,
  { clusterId, name }: Cluster,
  { action, member }: OldLeaderAwaitingFencing,
  what: AutoRecoveryRecord["what"],
  reason: Message,
): void {
  log.append({ at: clock.nowMs(), clusterId, cluster: name, action, target: member, what, reason });
}
