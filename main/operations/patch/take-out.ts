// Takes hosts out of service: leaders and work move away, and the servers stop, each before those that it relies on.
import { createMessage } from "../../../contract/i18n/message";
import { groupBy } from "../../../contract/logic/lists";
import { hasRecoveryTrait } from "../../../contract/logic/traits";
import { patienceMs, save, waitUntilClear, type Obstacle } from "../shared/execution";
import { selectHosts, setHostState, type PatchExecution } from "./execution";
import { checkOtherHosts, checkSpared, waitForClusters } from "./gates";
import { measureMovingLeads } from "./interruptions";
import { readDataMounts } from "./mounts";
import { moveLeadersAway } from "./move-leaders";
import { findPackageLockHolder, listClustersOn, listMembersOn, readVersions, viewCluster } from "./read";
import { findUnapprovedHarm, runToSuccess } from "./runs";
import { listOpenActions, listServers } from "./servers";
import { composeStop, type SecondHalf, type StopRequest } from "./stop-servers";
import { listApprovedOutages, listHostsBehind, type DataMount } from "./record";
import { tryRestart } from "./trials";
import { toNotes } from "../../../contract/logic/operation";

/** Covers a drain, or the command and the catching up. If Evenkeel is gone, the hosts alert after this long. */
const windowMs = 2 * 3_600_000;

export async function takeOut(execution: PatchExecution, nodes: readonly string[]): Promise<void> {
  const { deps } = execution;
  const clusterIds = listClustersOn(deps.inventory.read(), nodes).map(({ clusterId }) => clusterId);
  await setHostState(execution, nodes, "moving");
  for (const host of selectHosts(execution, nodes)) host.before ??= await readVersions(deps, host.node, "last");
  if (execution.patch.work.command !== "")
    await waitUntilClear(execution, "out", () => checkPackageManagers(execution, nodes));
  await openWindows(execution, nodes);
  // A coordinator's election can move the leaders that rely on it, so it comes first.
  for (const clusterId of clusterIds)
    if (await moveLeadersAway(execution, clusterId, nodes)) await waitForClusters(execution, "out", nodes);
  await waitUntilClear(
    execution,
    "out",
    async () => (await checkSpared(execution, nodes)) ?? checkRestarts(execution, nodes),
  );

  await setHostState(execution, nodes, "stopping");
  for (const clusterId of clusterIds.toReversed()) {
    const drained = await drainWorkers(execution, clusterId, nodes);
    const members = listMembersOn(deps.getCluster(clusterId), nodes).filter((one) => !drained.includes(one));
    await waitUntilClear(execution, "out", () => checkOtherHosts(execution, nodes));
    const acceptsOutage = listApprovedOutages(execution.patch, nodes).includes(clusterId);
    await stopServers(execution, clusterId, { members, acceptsOutage });
  }
}

/** An automatic update would fail the command. Waiting for it costs nothing while the servers still run. */
async function checkPackageManagers({ deps }: PatchExecution, nodes: readonly string[]): Promise<Obstacle | null> {
  for (const node of nodes) {
    const program = await findPackageLockHolder(deps, node);
    if (program !== null)
      return { notes: toNotes(node, [createMessage("patch/package-lock", { program })]), patienceMs: patienceMs.work };
  }
  return null;
}

/** An outage is expected only of a cluster whose every host is in maintenance. An operator's own window is left alone. */
export async function openWindows(execution: PatchExecution, nodes: readonly string[]): Promise<void> {
  const { deps, patch } = execution;
  const forMs = patch.work.outForMs ?? windowMs + patch.work.rebootTimeoutMs;
  for (const node of listWindowHosts(execution, nodes)) {
    if (deps.windows.isOpen(node) && !patch.windows.includes(node)) continue;
    patch.windows = [...new Set([...patch.windows, node])];
    await save(execution);
    await deps.windows.begin(node, forMs, execution.runReason);
  }
}

export function listWindowHosts({ deps, patch }: PatchExecution, nodes: readonly string[]): readonly string[] {
  const others = listApprovedOutages(patch, nodes)
    .flatMap((id) => deps.findCluster(id)?.nodes ?? [])
    .map(({ node }) => node);
  // A take-out may last for hours, and for most of them the jump host is up.
  const jumps = patch.work.reboots ? listHostsBehind(patch, nodes) : [];
  return [...new Set([...nodes, ...others, ...jumps])];
}

/** Every server must be able to start again, in the role that it has now, before the first is stopped. */
async function checkRestarts({ deps, patch }: PatchExecution, nodes: readonly string[]): Promise<Obstacle | null> {
  for (const { clusterId, name, members } of listClustersOn(deps.inventory.read(), nodes)) {
    const view = await viewCluster(deps, clusterId);
    const acceptsOutage = listApprovedOutages(patch, nodes).includes(clusterId);
    const draining = [...listOpenActions(view.engine, view.snapshot, "drain").keys()];
    for (const node of nodes.filter((one) => members.some((member) => member.node === one))) {
      const { plans, blockers } = await tryRestart(deps, view, node, patch.work, { draining, acceptsOutage });
      if (blockers.length > 0) return { notes: toNotes(name, blockers), patienceMs: patienceMs.settling };
      const harm = findUnapprovedHarm(patch, name, plans);
      if (harm !== null) return harm;
    }
  }
  return null;
}

/** Returns the members that have exited. Their drain is ended at once, so that they may register when the host boots. */
async function drainWorkers(
  execution: PatchExecution,
  clusterId: string,
  nodes: readonly string[],
): Promise<readonly string[]> {
  const { deps, patch } = execution;
  const recoveries = (await viewCluster(deps, clusterId, "last")).engine.recovery.actions;
  if (!recoveries.some((one) => hasRecoveryTrait(one, "drain"))) return [];
  const { cluster, engine, snapshot } = await viewCluster(deps, clusterId);
  const members = listMembersOn(cluster, nodes);
  const drains = [...listOpenActions(engine, snapshot, "drain")].filter(([member]) => members.includes(member));
  for (const [member, action] of drains) {
    patch.draining.push({ clusterId, member });
    await save(execution);
    const plan = () => deps.runner.plan(cluster, action, member);
    await runToSuccess(execution, { cluster, purpose: "out", patienceMs: patienceMs.settling, plan });
  }
  for (const [member] of drains) {
    await waitUntilClear(
      execution,
      "out",
      async () => (await checkOtherHosts(execution, nodes)) ?? checkExited(execution, clusterId, member),
    );
    await stopServers(execution, clusterId, { members: [member], isDrained: true });
    patch.draining = patch.draining.filter((one) => one.clusterId !== clusterId || one.member !== member);
  }
  if (drains.length > 0) await openWindows(execution, nodes);
  return drains.map(([member]) => member);
}

async function checkExited({ deps }: PatchExecution, clusterId: string, member: string): Promise<Obstacle | null> {
  const { cluster, engine, snapshot } = await viewCluster(deps, clusterId);
  if (listServers(engine, snapshot).some((one) => one.member === member && one.state === "stopped")) return null;
  return { notes: toNotes(cluster.name, [createMessage("patch/draining", { member })]), patienceMs: patienceMs.drain };
}

async function stopServers(execution: PatchExecution, clusterId: string, request: StopRequest): Promise<void> {
  if (request.members.length === 0) return;
  const { deps } = execution;
  const view = await viewCluster(deps, clusterId, "last");
  const { cluster, engine, snapshot } = view;
  const mounts = await readDataMounts(deps, view, request.members);
  const servers = listServers(engine, snapshot).filter(({ member }) => request.members.includes(member));
  const movesLeads = request.acceptsOutage !== true && servers.some(({ leads, isAwaited }) => leads || isAwaited);
  const cause = createMessage("patch/stop-of", { members: request.members.join(", ") });
  let planned: readonly SecondHalf[] = [];
  const recovery = composeStop(request, (halves) => void (planned = halves));
  await runToSuccess(execution, {
    cluster,
    purpose: "out",
    patienceMs: patienceMs.settling,
    plan: () => deps.runner.plan(cluster, recovery, request.members.join(", ")),
    run: async (approve) => {
      await keepSecondHalves(execution, clusterId, planned, mounts);
      if (movesLeads) return measureMovingLeads(execution, cluster, cause, approve);
      return deps.runner.ended((await approve()).runId);
    },
  });
}

/** What stops later starts earlier. */
function keepSecondHalves(
  execution: PatchExecution,
  clusterId: string,
  all: readonly SecondHalf[],
  mounts: readonly DataMount[],
): Promise<void> {
  const { deps, patch } = execution;
  for (const halves of groupBy(all, ({ start }) => start.node)) {
    const { node } = halves[0].start;
    const earlier = patch.stopped.find((one) => one.clusterId === clusterId && one.node === node);
    const isRenewed = ({ member }: { readonly member: string }): boolean => halves.some((one) => one.member === member);
    const entry = {
      clusterId,
      node,
      at: deps.clock.nowMs(),
      halves: [...halves, ...(earlier?.halves ?? []).filter((one) => !isRenewed(one))],
      mounts: [...mounts.filter(isRenewed), ...(earlier?.mounts ?? []).filter((one) => !isRenewed(one))],
      hasFailed: false,
    };
    patch.stopped = [entry, ...patch.stopped.filter((one) => one !== earlier)];
  }
  return save(execution);
}
