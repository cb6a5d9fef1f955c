import type { RequestInput, RequestOutput } from "../../../../contract/ipc/channels";
import { createConcurrencyLimiter } from "../../../base/limiter";
import { canReuseAssessment } from "../../../monitor/poll/sampling";
import type { HandlerDeps } from "./handler-deps";

/** A poll from before a change to one of these records would not show a script the effect of its previous command. */
const settingKinds = ["inventory", "hosts", "maintenance"];
const maxConcurrentSamples = 32;
const maxSlotHoldMs = 2_000;

/** Without continuous polls, nothing else would notice that a server now runs with other settings. */
export async function sampleAndFollow(
  { core, monitor, follower }: HandlerDeps,
  clusterId: string,
  purpose?: "status",
): Promise<void> {
  await monitor.sample(clusterId, purpose);
  if (!core.watch && (await follower.catchUp(clusterId))) await monitor.sample(clusterId, purpose);
}

/**
 * Logins take turns, most of all behind one jump host, so a poll can time out before its own begins. A cluster is polled
 * again for each host that has connected since. A host that is down never does, and so costs no further time.
 */
export async function sampleClusters(deps: HandlerDeps, clusterIds: readonly string[]): Promise<void> {
  const limiter = createConcurrencyLimiter(deps.core.watch ? maxConcurrentSamples : Infinity);
  const awaited = new Set<string>();
  const listLateHosts = (clusterId: string): readonly string[] =>
    (deps.monitor.latest(clusterId)?.nodes ?? [])
      .filter(({ node, reachability }) => reachability.state === "connecting" && !awaited.has(node))
      .map(({ node }) => node)
      .filter((node) => deps.access.node(node).state().state === "ready");
  for (let due = clusterIds; due.length > 0;) {
    await Promise.all(due.map((id) => limiter.run(() => sampleAndFollow(deps, id, "status"), maxSlotHoldMs)));
    due = clusterIds.filter((id) => listLateHosts(id).length > 0);
    for (const node of due.flatMap(listLateHosts)) awaited.add(node);
  }
}

/** Returns the state of one cluster or of all. Unlike `cluster:read`, this does not make a cluster count as being viewed. */
export async function readStatus(
  deps: HandlerDeps,
  { cluster, polls }: RequestInput<"status:read">,
): Promise<RequestOutput<"status:read">> {
  const { core, fleet, monitor, runner, access, clock } = deps;
  fleet.syncInventory();
  const all = fleet.listRows();
  const rows =
    cluster === undefined
      ? all
      : all.filter(({ name, clusterId }) => cluster === name || cluster === clusterId).slice(0, 1);
  // Polling a whole fleet on request would add to the backlog.
  const isOverloaded = rows.length > 1 && rows.some(({ pollDelayMs }) => pollDelayMs !== undefined);
  const editedAtMs = deps.state.findLastChangeMs(settingKinds);
  const due = rows.filter(({ clusterId }) => {
    if (polls !== "if-outdated") return polls === "always";
    const assessment = monitor.latest(clusterId);
    if (!core.watch || assessment === null) return true;
    const changedAtMs = Math.max(editedAtMs, ...runner.runs(clusterId).map(({ endedAt }) => endedAt ?? 0));
    return !isOverloaded && !canReuseAssessment(assessment, changedAtMs, clock.nowMs());
  });
  access.retryNow(due.flatMap(({ nodes }) => nodes));
  await sampleClusters(
    deps,
    due.map(({ clusterId }) => clusterId),
  );
  const ids = new Set(rows.map(({ clusterId }) => clusterId));
  const clusters = fleet
    .listRows()
    .filter(({ clusterId }) => ids.has(clusterId))
    .map((summary) => ({ summary, assessment: monitor.latest(summary.clusterId) }));
  return { isWatching: core.watch, takenAt: clock.nowMs(), clusters };
}
