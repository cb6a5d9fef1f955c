// Moves leaders off a wave's hosts, and back at the end.
import { describeMove } from "../../../contract/logic/patch";
import type { Cluster } from "../../../contract/model/inventory";
import type { PlanResponse } from "../../../contract/model/recovery";
import type { Purpose } from "../shared/rules";
import { patienceMs, save } from "../shared/execution";
import { type PatchExecution } from "./execution";
import { waitForClusters } from "./gates";
import { measureMovingLeads, measureSwitchover } from "./interruptions";
import { chooseSuccessor, listLeaderships, type Leadership } from "./leaderships";
import { listClustersOn, listMembersOn, viewCluster, type ClusterView } from "./read";
import { runToSuccess } from "./runs";
import { listOpenActions } from "./servers";

const findNode = ({ members }: Cluster, name: string): string =>
  members.find(({ member }) => member === name)?.node ?? "";

/** Returns true if a leader was moved. Whoever leads now is moved, since an election may have changed that since the plan. */
export async function moveLeadersAway(
  execution: PatchExecution,
  clusterId: string,
  nodes: readonly string[],
): Promise<boolean> {
  const { deps, patch } = execution;
  const view = await viewCluster(deps, clusterId);
  const staying = patch.limits.stayingLeaders.filter((one) => one.clusterId === clusterId).map(({ member }) => member);
  const leaving = listMembersOn(view.cluster, nodes).filter((member) => !staying.includes(member));
  const leaderships = listLeaderships(view.engine, view.snapshot).filter(({ leader }) => leaving.includes(leader));
  for (const leadership of leaderships) {
    const { action, leader, group } = leadership;
    const original = patch.formerLeaders.find(
      (one) => one.clusterId === clusterId && group.includes(one.member),
    )?.member;
    if (original === undefined)
      patch.formerLeaders.push({ clusterId, member: leader, ...(!leadership.canChoose && { isElected: true }) });
    await save(execution);
    const target = chooseTarget(execution, view.cluster, leadership, nodes, original);
    await switchOver(execution, "out", view, leadership, () =>
      deps.runner.plan(deps.getCluster(clusterId), action, target),
    );
  }
  return leaderships.length > 0;
}

function chooseTarget(
  { patch }: PatchExecution,
  cluster: Cluster,
  { leader, isElected, successors, group }: Leadership,
  nodes: readonly string[],
  original: string | undefined,
): string {
  if (isElected) return leader;
  const moves = patch.waves.flatMap((wave) => wave.moves);
  const planned = moves.find((one) => one.clusterId === cluster.clusterId && one.from === leader)?.to;
  const outside = (successors.length > 0 ? successors : group).filter((one) => !nodes.includes(findNode(cluster, one)));
  const findTurn = (member: string): number =>
    patch.hosts.findIndex(({ node, state }) => node === findNode(cluster, member) && state !== "done");
  return planned ?? chooseSuccessor(outside, original, findTurn) ?? leader;
}

async function switchOver(
  execution: PatchExecution,
  purpose: Purpose,
  view: ClusterView,
  { group }: Leadership,
  plan: () => Promise<PlanResponse>,
): Promise<void> {
  await runToSuccess(execution, {
    cluster: view.cluster,
    purpose,
    patienceMs: patienceMs.settling,
    plan,
    run: (approve) => measureSwitchover(execution, view, group, approve),
  });
  await save(execution);
}

export async function returnLeaders(execution: PatchExecution): Promise<void> {
  const { deps, patch } = execution;
  for (const { clusterId, member } of patch.formerLeaders) {
    const nodes = [findNode(deps.getCluster(clusterId), member)];
    await waitForClusters(execution, "return", nodes);
    const view = await viewCluster(deps, clusterId);
    const leadership = listLeaderships(view.engine, view.snapshot).find(({ group }) => group.includes(member));
    if (leadership === undefined || leadership.leader === member || !leadership.canChoose) continue;
    const { action, isElected, leader } = leadership;
    await switchOver(execution, "return", view, leadership, () =>
      deps.runner.planWayBack(deps.getCluster(clusterId), action, isElected ? leader : member, member),
    );
  }
  const done = patch.hosts.filter(({ state, before }) => state === "done" && before !== null).map(({ node }) => node);
  for (const cluster of listClustersOn(deps.inventory.read(), done)) await restoreLeads(execution, cluster);
  await waitForClusters(execution, "return", done);
}

/** The cluster may restore its leads automatically at any time, so each attempt asks again whether that is needed. */
function restoreLeads(execution: PatchExecution, cluster: Cluster): Promise<void> {
  const { deps } = execution;
  const plan = async (): Promise<PlanResponse | null> => {
    const { engine, snapshot } = await viewCluster(deps, cluster.clusterId);
    const [open] = listOpenActions(engine, snapshot, "restores-leads");
    if (open === undefined) return null;
    const [target, action] = open;
    return deps.runner.plan(cluster, action, target);
  };
  return runToSuccess(execution, {
    cluster,
    purpose: "return",
    patienceMs: patienceMs.settling,
    plan,
    run: (approve) => measureMovingLeads(execution, cluster, describeMove({ from: null, to: null }), approve),
  });
}
