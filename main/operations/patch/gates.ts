// The checks against fresh readings, before and after each wave.
import { createHash } from "node:crypto";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { listSavedCommands } from "../../../contract/logic/custom-commands";
import { crashedCode } from "../../../contract/logic/findings";
import { listProblems } from "../../../contract/logic/problems";
import { hasFindingTrait, hasRoleTrait } from "../../../contract/logic/traits";
import type { Assessment } from "../../../contract/model/assessment";
import type { Cluster } from "../../../contract/model/inventory";
import { clientsNotMovedCode } from "../../monitor/service/lost-work";
import type { LossScene } from "../readiness/loss";
import { createCatchUpCheck, maxCatchUpMs, type CatchUpCheck } from "../../engines/shared/safety/catch-up";
import { findRunOfOthers, patienceMs, waitUntilClear, type Obstacle } from "../shared/execution";
import type { Purpose } from "../shared/rules";
import { listNodes, type PatchExecution } from "./execution";
import { describeFinding, isOutage, listHarms } from "./harm";
import { listAffectedClusters, listClustersOn, listMembersOn, readScene, viewCluster } from "./read";
import { checkInSync } from "./servers";
import { listApprovedOutages } from "./record";
import { toNotes } from "../../../contract/logic/operation";

export interface Fault {
  readonly key: string;
  readonly name: string;
  readonly message: Message;
  /** For a server that is down or unreadable, its host. */
  readonly downOn?: string;
  /** For a crash that is over, its server. */
  readonly crashed?: string;
  /** True for an unreadable server whose host can be reached. */
  readonly mayBeBusy?: boolean;
  /** For clients that have not followed a new leader, their cluster. */
  readonly clientsLeftIn?: string;
}

export function listFaults({ observed }: LossScene): readonly Fault[] {
  return [...observed.values()].flatMap(({ assessment }) => [
    ...listDownServers(assessment),
    ...listFindings(assessment),
  ]);
}

function listDownServers({ clusterId, name, members, nodes }: Assessment): readonly Fault[] {
  const reachable = nodes.filter(({ reachability }) => reachability.state === "reachable").map(({ node }) => node);
  return members
    .filter((one) => one.role.state !== "known" || hasRoleTrait(one, "stopped") || hasRoleTrait(one, "hung"))
    .map((one) => ({
      key: JSON.stringify([clusterId, one.member]),
      name,
      message: createMessage(hasRoleTrait(one, "stopped") ? "patch/server-stopped" : "patch/server-unread", {
        member: one.member,
      }),
      downOn: one.node,
      mayBeBusy: !hasRoleTrait(one, "stopped") && reachable.includes(one.node),
    }));
}

/** A problem counts even while work holds it back, because it would alert once that work ends. So does a recent crash. */
function listFindings(assessment: Assessment): readonly Fault[] {
  const { clusterId, name } = assessment;
  return listProblems(assessment)
    .flatMap(({ root, symptoms }) => [root, ...symptoms])
    .filter(({ level }) => level === "critical" || level === "degraded")
    .filter((one) => !hasFindingTrait(one, "about-job"))
    .map((one) => ({
      key: JSON.stringify([clusterId, one.code, one.level]),
      name,
      message: describeFinding(one),
      ...(one.code === clientsNotMovedCode && { clientsLeftIn: clusterId }),
      ...(one.code === crashedCode && "member" in one.subject && { crashed: one.subject.member }),
    }));
}

export function digestSetup(clusters: readonly Cluster[]): string {
  const parts = clusters.map((one) => [
    one.clusterId,
    one.nodes,
    one.members.map(({ member }) => member),
    listSavedCommands(one),
  ]);
  return createHash("sha256").update(JSON.stringify(parts)).digest("hex");
}

function toObstacle(faults: readonly Fault[], limitMs: number): Obstacle | null {
  if (faults.length === 0) return null;
  return { notes: faults.flatMap(({ name, message }) => toNotes(name, [message])), patienceMs: limitMs };
}

function toDownObstacle(down: readonly Fault[]): Obstacle | null {
  return toObstacle(down, down.every(({ mayBeBusy }) => mayBeBusy) ? patienceMs.busy : patienceMs.failure);
}

async function readNewFaults(
  { deps, patch }: PatchExecution,
  nodes: readonly string[],
): Promise<{ scene: LossScene; faults: readonly Fault[] }> {
  const scene = await readScene(deps, listAffectedClusters(deps.inventory.read(), nodes));
  return { scene, faults: listFaults(scene).filter(({ key }) => !patch.knownFaults.includes(key)) };
}

/** Clients that stayed with a leader that the patch has moved are served again once the role returns. Waiting only delays that. */
function awaitsRole({ clientsLeftIn }: Fault, { patch }: PatchExecution): boolean {
  return patch.formerLeaders.some(({ clusterId }) => clusterId === clientsLeftIn);
}

/** While clients wait for a leader's return, only the turn of that leader's host may begin. */
export async function checkClientsMoved(execution: PatchExecution, wave: readonly string[]): Promise<Obstacle | null> {
  const { deps, patch } = execution;
  const elsewhere = patch.formerLeaders.filter(
    ({ clusterId, member }) => !listMembersOn(deps.getCluster(clusterId), wave).includes(member),
  );
  if (elsewhere.length === 0) return null;
  const { faults } = await readNewFaults(execution, listNodes(patch));
  const waiting = faults.filter(({ clientsLeftIn }) => elsewhere.some(({ clusterId }) => clusterId === clientsLeftIn));
  return toObstacle(waiting, 0);
}

/**
 * The clusters on `nodes` must be in sync, and none that `watched` affects may have a new fault. `catchUps` has the checks
 * of one wait by cluster; without it, the replicas need only be connected.
 */
export async function checkClusters(
  execution: PatchExecution,
  nodes: readonly string[],
  watched = nodes,
  catchUps?: Map<string, CatchUpCheck>,
): Promise<Obstacle | null> {
  const { deps } = execution;
  const { faults } = await readNewFaults(execution, watched);
  const down = faults.filter(({ downOn }) => downOn !== undefined);
  if (down.length > 0) return toDownObstacle(down);
  for (const { clusterId, name } of listClustersOn(deps.inventory.read(), nodes)) {
    const { engine, snapshot } = await viewCluster(deps, clusterId);
    const findBehind = catchUps?.get(clusterId) ?? createCatchUpCheck();
    catchUps?.set(clusterId, findBehind);
    const replicas = catchUps === undefined ? [] : (engine.model.listReplicaPositions?.(snapshot) ?? []);
    const reason = checkInSync(engine, snapshot) ?? findBehind(replicas);
    if (reason !== null) return { notes: toNotes(name, [reason]), patienceMs: maxCatchUpMs };
  }
  const others = faults.filter((fault) => !awaitsRole(fault, execution));
  return (await checkClients(execution, watched)) ?? toObstacle(others, patienceMs.settling);
}

/** After somebody else's recovery, a server that the patch has started may have nobody to follow, and no wait would help. */
export function waitForClusters(
  execution: PatchExecution,
  purpose: Purpose,
  nodes: readonly string[],
  watched = nodes,
): Promise<void> {
  const catchUps = new Map<string, CatchUpCheck>();
  return waitUntilClear(execution, purpose, async () => {
    const obstacle = await checkClusters(execution, nodes, watched, catchUps);
    if (obstacle === null || findRunOfOthers(execution) === undefined) return obstacle;
    return { ...obstacle, patienceMs: patienceMs.failure };
  });
}

/** No server may fail a client check that it passed before the patch, even if that is only a warning on another day. */
async function checkClients({ deps, patch }: PatchExecution, nodes: readonly string[]): Promise<Obstacle | null> {
  for (const { clusterId, name } of listAffectedClusters(deps.inventory.read(), nodes)) {
    const failure = await deps.findRegression(clusterId, { sinceMs: patch.approvedAt, nodes: [], isServing: true });
    if (failure !== null) return { notes: toNotes(name, [failure]), patienceMs: patienceMs.busy };
  }
  return null;
}

/** No server on another host may be down. The absence of the wave's own servers causes findings, so those are not judged. */
export async function checkOtherHosts(execution: PatchExecution, nodes: readonly string[]): Promise<Obstacle | null> {
  const { scene, faults: all } = await readNewFaults(execution, nodes);
  // The servers of a cluster without a quorum may not answer either.
  const excused = listApprovedOutages(execution.patch, nodes).map((id) => scene.observed.get(id)?.cluster.name);
  const faults = all.filter(({ name }) => !excused.includes(name));
  return toDownObstacle(faults.filter(({ downOn }) => downOn !== undefined && !nodes.includes(downOn)));
}

/** The predictor must find no outage in the joint loss of the hosts, other than one that was approved. */
export async function checkSpared({ deps, patch }: PatchExecution, nodes: readonly string[]): Promise<Obstacle | null> {
  const scene = await readScene(deps, listAffectedClusters(deps.inventory.read(), nodes));
  const approved = listApprovedOutages(patch, nodes);
  const notes = [...scene.observed.values()]
    .filter(({ cluster }) => !approved.includes(cluster.clusterId))
    .flatMap((seen) =>
      toNotes(
        seen.cluster.name,
        listHarms(scene, seen, nodes)
          .filter(isOutage)
          .flatMap(({ reasons }) => reasons),
      ),
    );
  return notes.length === 0 ? null : { notes, patienceMs: patienceMs.settling };
}
