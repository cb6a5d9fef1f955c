// Returns hosts to service, after their work or after a failure. One part that fails does not keep the others down.
import { getNamedMember } from "../../../contract/i18n/facts";
import { createMessage } from "../../../contract/i18n/message";
import type { ComposedRecovery } from "../../recovery/runner/plan/composed";
import {
  attempt,
  findRunOfOthers,
  listOwnRuns,
  patienceMs,
  Halt,
  save,
  waitUntilClear,
  type Obstacle,
} from "../shared/execution";
import { hasSettingToReset, omitRestoration } from "./debts";
import { setHostState, type PatchExecution } from "./execution";
import { waitForClusters } from "./gates";
import { describeLostMount, readLostMounts } from "./mounts";
import { listClustersOn, listMembersOn, readBootState, viewCluster } from "./read";
import { runToSuccess } from "./runs";
import { checkInSync, describeAbsence, listOffers, listServers } from "./servers";
import { composeRestoration, composeStart } from "./start-servers";
import type { SecondHalf } from "./stop-servers";
import { listApprovedOutages, listHostsBehind, type DataMount, type StoppedServers } from "./record";
import { listWindowHosts } from "./take-out";
import type { Note } from "../../../contract/model/operation";
import { toNotes } from "../../../contract/logic/operation";

/** A unit that hangs keeps systemd "starting" for good, and must not keep the servers down. */
const maxBootWaitMs = 3 * 60_000;

/** Returns true if every cluster on the hosts is in sync. The windows end either way, so that what is still wrong alerts. */
export async function bringBack(execution: PatchExecution, away: readonly string[]): Promise<boolean> {
  const { deps, patch } = execution;
  const nodes = away.filter((node) => listClustersOn(deps.inventory.read(), [node]).length > 0);
  const removed = away.filter((node) => !nodes.includes(node));
  await attempt(execution, () => setHostState(execution, nodes, "starting"));
  const reached = await Promise.all(nodes.map((node) => attempt(execution, () => waitForBoot(execution, node))));
  const results = [
    ...reached,
    await attempt(execution, () => endDrains(execution, nodes)),
    await attempt(execution, () => giveUpHosts(execution, removed)),
  ];
  for (const stopped of patch.stopped.filter(({ node }) => nodes.includes(node))) {
    const isStarted =
      reached[nodes.indexOf(stopped.node)] === true &&
      (await attempt(execution, () => startServers(execution, stopped)));
    if (!isStarted) await attempt(execution, () => resetSettings(execution, stopped));
    results.push(isStarted);
  }
  const isBack = !results.includes(false) && (await attempt(execution, () => waitForSync(execution, nodes)));
  for (const node of listWindowHosts(execution, away).filter((one) => patch.windows.includes(one)))
    if (await attempt(execution, () => deps.windows.end(node)))
      patch.windows = patch.windows.filter((one) => one !== node);
  return isBack;
}

/** A host that never came back, and has been removed from its clusters, is owed nothing but their settings. */
async function giveUpHosts(execution: PatchExecution, nodes: readonly string[]): Promise<void> {
  const { patch } = execution;
  for (const stopped of patch.stopped.filter(({ node }) => nodes.includes(node))) {
    await resetSettings(execution, stopped);
    patch.stopped = patch.stopped.filter((one) => one !== stopped);
  }
}

/** Resets the cluster's settings for servers that stay away. Only their start is still owed then. */
async function resetSettings(execution: PatchExecution, stopped: StoppedServers): Promise<void> {
  if (!stopped.halves.some(hasSettingToReset)) return;
  await runOn(execution, stopped, composeRestoration(stopped.halves));
  stopped.halves = stopped.halves.map(omitRestoration);
  await save(execution);
}

/** The boot may still mount a disk or start a server. A reboot by other means may not have ended at all. */
function waitForBoot(execution: PatchExecution, node: string): Promise<void> {
  const { deps, patch } = execution;
  const untilMs = deps.clock.monotonicMs() + maxBootWaitMs;
  return waitUntilClear(execution, "back", async () => {
    const state = await readBootState(deps, node);
    if (state.kind === "unreachable") {
      const limitMs = patch.isReturning ? patienceMs.settling : patienceMs.failure;
      return { notes: toNotes(node, [state.reason]), patienceMs: state.needsOperator ? 0 : limitMs };
    }
    if (state.kind === "booting" && deps.clock.monotonicMs() <= untilMs)
      return { notes: toNotes(node, [createMessage("patch/host-booting")]), patienceMs: patienceMs.settling };
    deps.access.retryNow(listHostsBehind(patch, [node]));
    return null;
  });
}

async function endDrains(execution: PatchExecution, nodes: readonly string[]): Promise<void> {
  const { deps, patch } = execution;
  for (const drain of patch.draining) {
    const { cluster, engine, snapshot } = await viewCluster(deps, drain.clusterId);
    if (!listMembersOn(cluster, nodes).includes(drain.member)) continue;
    const action = listOffers(engine, snapshot, "ends-drain").get(drain.member)?.recovery.action;
    if (action !== undefined) {
      const plan = () => deps.runner.plan(cluster, action, drain.member);
      await runToSuccess(execution, { cluster, purpose: "back", patienceMs: patienceMs.failure, plan });
    }
    patch.draining = patch.draining.filter((one) => one !== drain);
  }
}

async function startServers(execution: PatchExecution, stopped: StoppedServers): Promise<void> {
  const { deps, patch } = execution;
  await waitUntilClear(execution, "back", () => checkReadable(execution, stopped));
  const hadFailed = stopped.hasFailed;
  stopped.hasFailed = true;
  try {
    const { due, outdated } = await sortHalves(execution, stopped);
    const lost = (await readLostMounts(deps, stopped)).filter(({ member }) => due.some((one) => one.member === member));
    if (lost.length > 0) await haltWithoutMounts(execution, { ...stopped, halves: due }, lost);
    if (due.length > 0) await startAllOrEach(execution, { ...stopped, halves: due });
    if (outdated.length > 0) await runOn(execution, { ...stopped, halves: outdated }, composeRestoration(outdated));
  } catch (error) {
    // After a first failure an operator may have repaired the cluster in a way that the stored steps no longer fit.
    const { engine, snapshot } = await viewCluster(deps, stopped.clusterId);
    if (!(error instanceof Halt && hadFailed && checkInSync(engine, snapshot) === null)) throw error;
  }
  patch.stopped = patch.stopped.filter((one) => one !== stopped);
  recordOutage(execution, stopped);
  await save(execution);
}

/**
 * No server is started on the files beneath a lost mount. One that the boot has started there goes through its start, which
 * stops it if its role is wrong. The mount is then the cause, and not its configuration.
 */
async function haltWithoutMounts(
  execution: PatchExecution,
  stopped: StoppedServers,
  lost: readonly DataMount[],
): Promise<never> {
  const { cluster, engine, snapshot } = await viewCluster(execution.deps, stopped.clusterId);
  const lacksMount = (member: unknown): boolean => lost.some((one) => one.member === member);
  const held = listServers(engine, snapshot).filter(({ member, state }) => state === "stopped" && lacksMount(member));
  const halves = stopped.halves.filter(({ member }) => !held.some((one) => one.member === member));
  const notes = toNotes(
    cluster.name,
    lost.map((one) => describeLostMount(stopped.node, one)),
  );
  try {
    if (halves.length > 0) await startAllOrEach(execution, { ...stopped, halves });
  } catch (error) {
    if (!(error instanceof Halt)) throw error;
    for (const { name, message } of error.notes) {
      const isExplained = message.code === "recovery/wrong-role" && lacksMount(getNamedMember(message.facts));
      notes.push({ name, message: isExplained ? createMessage("patch/ran-without-data", message.facts) : message });
    }
  }
  throw new Halt(notes);
}

/**
 * The stored steps put a server back into the role that it had. After the approval has expired, or somebody has changed the
 * cluster, a server that runs may have another role with good reason. Only the cluster's settings are then reset for it.
 */
async function sortHalves(
  execution: PatchExecution,
  { clusterId, at, halves, isInherited }: StoppedServers,
): Promise<Readonly<Record<"due" | "outdated", SecondHalf[]>>> {
  const { deps, patch } = execution;
  const isCurrent =
    !isInherited && deps.clock.nowMs() <= patch.expiresAt && findRunOfOthers(execution, [clusterId], at) === undefined;
  if (isCurrent) return { due: halves, outdated: [] };
  const { engine, snapshot } = await viewCluster(deps, clusterId);
  const running = listServers(engine, snapshot).flatMap(({ member, state }) => (state === "running" ? member : []));
  return {
    due: halves.filter(({ member }) => !running.includes(member)),
    outdated: halves.filter(({ member }) => running.includes(member)),
  };
}

/** A refusal may concern one server, such as a Redis beside its Sentinel. A start that was sent is never repeated. */
async function startAllOrEach(execution: PatchExecution, stopped: StoppedServers): Promise<void> {
  const { clusterId, halves } = stopped;
  const countSentRuns = (): number =>
    listOwnRuns(execution, clusterId).filter(({ state }) => state !== "refused").length;
  const sentCount = countSentRuns();
  try {
    await runOn(execution, stopped, composeStart(halves));
  } catch (error) {
    if (!(error instanceof Halt) || halves.length === 1 || countSentRuns() > sentCount) throw error;
    const notes: Note[] = [];
    for (const half of halves)
      await runOn(execution, { ...stopped, halves: [half] }, composeStart([half]), 0).catch((failure: unknown) => {
        if (!(failure instanceof Halt)) throw failure;
        notes.push(...failure.notes);
      });
    if (notes.length > 0) throw new Halt(notes);
  }
}

/** A server that the package or the boot has started may need a while to answer, or run under new settings. */
async function checkReadable({ deps }: PatchExecution, stopped: StoppedServers): Promise<Obstacle | null> {
  const { clusterId, node } = stopped;
  await deps.monitor.refresh(clusterId);
  await deps.followSettings(clusterId);
  const { cluster, engine, snapshot } = await viewCluster(deps, clusterId);
  const unread = listServers(engine, snapshot).filter((one) => one.node === node && one.state === "unknown");
  if (unread.length === 0) return null;
  const unmounted = (await readLostMounts(deps, stopped)).map((one) => describeLostMount(node, one));
  if (unmounted.length > 0) return { notes: toNotes(cluster.name, unmounted), patienceMs: patienceMs.busy };
  const isLost = (await readBootState(deps, node)).kind === "unreachable";
  return {
    notes: toNotes(cluster.name, unread.map(describeAbsence)),
    patienceMs: isLost ? patienceMs.failure : patienceMs.work,
  };
}

function runOn(
  execution: PatchExecution,
  { clusterId, halves }: StoppedServers,
  recovery: ComposedRecovery,
  limitMs = patienceMs.failure,
): Promise<void> {
  const { deps } = execution;
  const plan = () =>
    deps.runner.plan(deps.getCluster(clusterId), recovery, halves.map(({ member }) => member).join(", "));
  return runToSuccess(execution, {
    cluster: deps.getCluster(clusterId),
    purpose: "back",
    patienceMs: limitMs,
    plan,
  });
}

function recordOutage({ deps, patch }: PatchExecution, { clusterId, node, at }: StoppedServers): void {
  if (!listApprovedOutages(patch, [node]).includes(clusterId)) return;
  patch.interruptions.push({
    name: deps.getCluster(clusterId).name,
    at,
    cause: createMessage("patch/outage-of", { node }),
    // The times of the stop and the start are only an upper bound.
    length: { state: "measured", durationMs: deps.clock.nowMs() - at, isBelowResolution: true, clientAddress: null },
  });
}

async function waitForSync(execution: PatchExecution, nodes: readonly string[]): Promise<void> {
  const { deps } = execution;
  await setHostState(execution, nodes, "syncing");
  await waitForClusters(execution, "back", nodes);
  for (const { clusterId } of listClustersOn(deps.inventory.read(), nodes)) await deps.followSettings(clusterId);
}
