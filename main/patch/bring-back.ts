// Returns hosts to service, after their work or after a failure. One part that fails does not keep the others down.
import { createMessage } from "../../contract/i18n/message";
import type { PatchNote } from "../../contract/model/patch";
import type { ComposedRecovery } from "../recovery/plan/composed";
import {
  attempt,
  patienceMs,
  PatchHalt,
  save,
  setHostState,
  waitUntilClear,
  type Execution,
  type Obstacle,
} from "./execution";
import { checkClusters } from "./gates";
import { toNotes } from "./harm";
import { listClustersOn, listMembersOn, readBootState, viewCluster } from "./read";
import { listOwnRuns, runWhenReady } from "./runs";
import { checkInSync, describeAbsence, listOffers, listServers } from "./servers";
import { composeRestoration, composeStart } from "./start-servers";
import { listApprovedOutages, type StoredPatch } from "./store";
import { listWindowHosts } from "./take-out";

type StoppedServers = StoredPatch["stopped"][number];

/** A unit that hangs keeps systemd "starting" for good, and must not keep the servers down. */
const maxBootWaitMs = 3 * 60_000;

/** Returns true if every cluster on the hosts is in sync. The windows end either way, so that what is still wrong alerts. */
export async function bringBack(execution: Execution, nodes: readonly string[]): Promise<boolean> {
  const { deps, patch } = execution;
  await attempt(execution, () => setHostState(execution, nodes, "starting"));
  const reached = await Promise.all(nodes.map((node) => attempt(execution, () => waitForBoot(execution, node))));
  const results = [...reached, await attempt(execution, () => endDrains(execution, nodes))];
  for (const stopped of patch.stopped.filter(({ node }) => nodes.includes(node))) {
    const isStarted =
      reached[nodes.indexOf(stopped.node)] === true &&
      (await attempt(execution, () => startServers(execution, stopped)));
    if (!isStarted) await attempt(execution, () => runOn(execution, stopped, composeRestoration(stopped.halves)));
    results.push(isStarted);
  }
  const isBack = !results.includes(false) && (await attempt(execution, () => waitForSync(execution, nodes)));
  for (const node of listWindowHosts(execution, nodes).filter((one) => patch.windows.includes(one)))
    if (await attempt(execution, () => deps.windows.end(node)))
      patch.windows = patch.windows.filter((one) => one !== node);
  return isBack;
}

/** The boot may still mount a disk or start a server. A reboot by other means may not have ended at all. */
function waitForBoot(execution: Execution, node: string): Promise<void> {
  const { deps, patch } = execution;
  const untilMs = deps.clock.monotonicMs() + maxBootWaitMs;
  return waitUntilClear(execution, "back", async () => {
    const state = await readBootState(deps, node);
    if (state === "up" || (state === "booting" && deps.clock.monotonicMs() > untilMs)) return null;
    const notes = toNotes(node, [createMessage(`patch/host-${state}`)]);
    return { notes, patienceMs: state === "booting" || patch.isReturning ? patienceMs.settling : patienceMs.failure };
  });
}

async function endDrains(execution: Execution, nodes: readonly string[]): Promise<void> {
  const { deps, patch } = execution;
  for (const drain of patch.draining) {
    const { cluster, engine, snapshot } = await viewCluster(deps, drain.clusterId);
    if (!listMembersOn(cluster, nodes).includes(drain.member)) continue;
    const action = listOffers(engine, snapshot, "ends-drain").get(drain.member)?.recovery.action;
    if (action !== undefined) {
      const plan = () => deps.runner.plan(cluster, action, drain.member);
      await runWhenReady(execution, { cluster, direction: "back", patienceMs: patienceMs.failure, plan });
    }
    patch.draining = patch.draining.filter((one) => one !== drain);
  }
}

async function startServers(execution: Execution, stopped: StoppedServers): Promise<void> {
  const { deps, patch } = execution;
  await waitUntilClear(execution, "back", () => checkReadable(execution, stopped));
  const hadFailed = stopped.hasFailed;
  stopped.hasFailed = true;
  try {
    await startAllOrEach(execution, stopped);
  } catch (error) {
    // After a first failure an operator may have repaired the cluster in a way that the stored steps no longer fit.
    const { engine, snapshot } = await viewCluster(deps, stopped.clusterId);
    if (!(error instanceof PatchHalt && hadFailed && checkInSync(engine, snapshot) === null)) throw error;
  }
  patch.stopped = patch.stopped.filter((one) => one !== stopped);
  recordOutage(execution, stopped);
  await save(execution);
}

/** A refusal may concern one server, such as a Redis beside its Sentinel. A start that was sent is never repeated. */
async function startAllOrEach(execution: Execution, stopped: StoppedServers): Promise<void> {
  const { clusterId, halves } = stopped;
  const countSentRuns = (): number =>
    listOwnRuns(execution, clusterId).filter(({ state }) => state !== "refused").length;
  const sentCount = countSentRuns();
  try {
    await runOn(execution, stopped, composeStart(halves));
  } catch (error) {
    if (!(error instanceof PatchHalt) || halves.length === 1 || countSentRuns() > sentCount) throw error;
    const notes: PatchNote[] = [];
    for (const half of halves)
      await runOn(execution, { ...stopped, halves: [half] }, composeStart([half]), 0).catch((failure: unknown) => {
        if (!(failure instanceof PatchHalt)) throw failure;
        notes.push(...failure.notes);
      });
    if (notes.length > 0) throw new PatchHalt(notes);
  }
}

/** A server that the package or the boot has started may need a while to answer, or run under new settings. */
async function checkReadable({ deps }: Execution, { clusterId, node }: StoppedServers): Promise<Obstacle | null> {
  await deps.monitor.refresh(clusterId);
  await deps.followSettings(clusterId);
  const { cluster, engine, snapshot } = await viewCluster(deps, clusterId);
  const unread = listServers(engine, snapshot).filter((one) => one.node === node && one.state === "unknown");
  if (unread.length === 0) return null;
  const isLost = (await readBootState(deps, node)) === "unreachable";
  return {
    notes: toNotes(cluster.name, unread.map(describeAbsence)),
    patienceMs: isLost ? patienceMs.failure : patienceMs.work,
  };
}

function runOn(
  execution: Execution,
  { clusterId, halves }: StoppedServers,
  recovery: ComposedRecovery,
  limitMs = patienceMs.failure,
): Promise<void> {
  const { deps } = execution;
  const plan = () =>
    deps.runner.plan(deps.getCluster(clusterId), recovery, halves.map(({ member }) => member).join(", "));
  return runWhenReady(execution, {
    cluster: deps.getCluster(clusterId),
    direction: "back",
    patienceMs: limitMs,
    plan,
  });
}

function recordOutage({ deps, patch }: Execution, { clusterId, node, at }: StoppedServers): void {
  if (!listApprovedOutages(patch, [node]).includes(clusterId)) return;
  patch.interruptions.push({
    name: deps.getCluster(clusterId).name,
    at,
    cause: createMessage("patch/outage-of", { node }),
    // The times of the stop and the start are only an upper bound.
    length: { state: "measured", durationMs: deps.clock.nowMs() - at, isBelowResolution: true, clientAddress: null },
  });
}

async function waitForSync(execution: Execution, nodes: readonly string[]): Promise<void> {
  const { deps } = execution;
  await setHostState(execution, nodes, "syncing");
  await waitUntilClear(execution, "back", () => checkClusters(execution, nodes));
  for (const { clusterId } of listClustersOn(deps.inventory.read(), nodes)) await deps.followSettings(clusterId);
}
