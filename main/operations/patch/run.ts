// Runs a patch from wherever it stands: first it settles what an earlier attempt left, then the waves follow.
import { createMessage } from "../../../contract/i18n/message";
import { groupBy } from "../../../contract/logic/lists";
import { toNotes } from "../../../contract/logic/operation";
import { describePatchRun } from "../../../contract/logic/patch";
import { hideQuotedOutput } from "../../../contract/logic/restrict-runs";
import type { Note } from "../../../contract/model/operation";
import type { HostProgress } from "../../../contract/model/patch";
import type { RunRecord } from "../../../contract/model/recovery";
import {
  attempt,
  conclude,
  explainHalt,
  Halt,
  listOwnRuns,
  patienceMs,
  save,
  waitUntilClear,
} from "../shared/execution";
import { acknowledge } from "../shared/runs";
import { findPlatformGraph } from "../../fleet/inventory/platform-graph";
import { getHostScopeId } from "../../recovery/runner/host-scope";
import { isStepInFlight, wasStepSent } from "../../recovery/runner/journal/run-state";
import { bringBack } from "./bring-back";
import { listDebts } from "./debts";
import { listNodes, selectHosts, setHostState, type PatchExecution } from "./execution";
import { checkClientsMoved, checkClusters, digestSetup, waitForClusters } from "./gates";
import { recordOtherPauses } from "./interruptions";
import { returnLeaders } from "./move-leaders";
import { listClustersOn, readVersions, viewCluster } from "./read";
import { describeFailedRun } from "./runs";
import { listServers } from "./servers";
import type { StoredPatch } from "./record";
import { openWindows, takeOut } from "./take-out";
import { listOpenTasks, workOnHost } from "./work-on-host";

/** Rejects only if the core closes, or the result cannot be saved. */
export async function runPatch(execution: PatchExecution): Promise<void> {
  const { patch } = execution;
  await attempt(execution, async () => {
    if (await isStillOut(execution)) return openWindows(execution, listNodes(patch));
    await settleEarlierAttempt(execution);
    if (patch.endedBy === undefined) await runWaves(execution);
  });
  await attempt(execution, async () => {
    if (await shouldReturnRoles(execution)) await returnLeaders(execution);
  });
  await attempt(execution, async () => (patch.remains = await reviewRoles(execution)));
  concludePatch(execution);
  await save(execution);
  if (patch.state === "stopped") notifyOfStop(execution);
}

/**
 * Roles return at the end, and after a failure that has left every server running. A paused patch keeps them where they
 * are, because its next wave may need that.
 */
async function shouldReturnRoles(execution: PatchExecution): Promise<boolean> {
  const { patch } = execution;
  if (!patch.work.returnsRoles || patch.state === "pausing" || patch.hosts.some(({ state }) => state === "out"))
    return false;
  if (patch.problems.length === 0) return patch.formerLeaders.length > 0 || explainHalt(execution, "return") === null;
  if (patch.formerLeaders.length === 0 || patch.stopped.length > 0) return false;
  return explainHalt(execution, "return") === null && (await checkClusters(execution, listNodes(patch))) === null;
}

function concludePatch(execution: PatchExecution): void {
  const { patch } = execution;
  const isOwing = listDebts(patch).length > 0;
  conclude(execution);
  if (patch.state === "paused" && isTooLate(execution))
    patch.problems = toNotes("", [createMessage("patch/too-late", { at: patch.work.lastStartAt ?? 0 })]);
  if (patch.state === "replaced" && isOwing) patch.isOwing = true;
}

/** Taking a host out again only renews its window, unless something has started a server meanwhile. */
async function isStillOut({ deps, patch }: PatchExecution): Promise<boolean> {
  if (patch.isReturning || patch.endedBy !== undefined || patch.hosts[0]?.state !== "out") return false;
  for (const { clusterId, halves } of patch.stopped) {
    const { engine, snapshot } = await viewCluster(deps, clusterId);
    const running = listServers(engine, snapshot).filter(({ state }) => state === "running");
    if (running.some((one) => halves.some(({ member }) => member === one.member))) return false;
  }
  return true;
}

/** A host that was left midway returns to service. If work remains on it, it then takes its turn from the beginning. */
async function settleEarlierAttempt(execution: PatchExecution): Promise<void> {
  const { deps, patch } = execution;
  const clusterIds = listClustersOn(deps.inventory.read(), listNodes(patch)).map(({ clusterId }) => clusterId);
  const begun = patch.hosts.filter(({ state }) => state !== "waiting" && state !== "done").map(({ node }) => node);
  const runs = [...clusterIds, ...begun.map(getHostScopeId)].flatMap((id) => listOwnRuns(execution, id));
  const open = runs.filter(({ state, needsAcknowledgement }) => needsAcknowledgement || state === "in-doubt");
  await Promise.all(open.map((run) => attempt(execution, () => settleRun(execution, run))));
  const away = selectHosts(execution, begun)
    .filter(({ state, after }) => state !== "unfinished" || after === null)
    .map(({ node }) => node)
    // An abandoned patch waits for no cluster to which it owes nothing.
    .filter((node) => patch.endedBy === undefined || isStillAway(patch, node));
  await Promise.all(groupByPlatform(execution, away).map((nodes) => finishTurn(execution, nodes)));
  await payInheritedDebts(execution);
}

function isStillAway({ stopped, draining, windows }: StoredPatch, node: string): boolean {
  return stopped.some((one) => one.node === node) || windows.includes(node) || draining.length > 0;
}

/** A host that only an earlier patch has touched keeps its own turn. */
async function payInheritedDebts(execution: PatchExecution): Promise<void> {
  const { deps, patch } = execution;
  const drained = patch.draining.flatMap(
    ({ clusterId, member }) => deps.findCluster(clusterId)?.members.filter((one) => one.member === member) ?? [],
  );
  const nodes = [
    ...new Set([...patch.stopped.filter(({ isInherited }) => isInherited), ...drained].map(({ node }) => node)),
  ];
  if (nodes.length === 0 || patch.problems.length > 0) return;
  const states = selectHosts(execution, nodes).map((host) => [host, host.state] as const);
  await bringBack(execution, nodes);
  for (const [host, state] of states) host.state = state;
}

/** A failure that nobody has seen stops the patch, so a command is never sent again unless an operator continues after it. */
async function settleRun(execution: PatchExecution, earlier: RunRecord): Promise<void> {
  const { deps } = execution;
  const dueAt = Math.max(
    0,
    ...earlier.steps.filter(isStepInFlight).map(({ startedAt, step }) => (startedAt ?? 0) + step.deadlineMs),
  );
  let run = earlier;
  await waitUntilClear(execution, "back", async () => {
    run = await deps.runner.resolve(earlier.runId);
    if (run.state !== "in-doubt" || !earlier.needsAcknowledgement || deps.clock.nowMs() > dueAt) return null;
    const reason = run.steps.find(isStepInFlight)?.reason ?? run.verdict;
    return { notes: toNotes(run.clusterName, [reason ?? []].flat()), patienceMs: patienceMs.drain };
  });
  acknowledge(execution, run);
  const isHalfSwitched = run.handover !== undefined && run.state === "stopped" && run.steps.some(wasStepSent);
  if (earlier.needsAcknowledgement && (run.state === "failed" || run.state === "in-doubt" || isHalfSwitched))
    throw new Halt(toNotes(run.clusterName, describeFailedRun(run)));
}

async function runWaves(execution: PatchExecution): Promise<void> {
  const { deps, patch } = execution;
  for (const { hosts } of patch.waves) {
    const open = selectHosts(
      execution,
      hosts.map(({ node }) => node),
    ).filter(({ state }) => state !== "done");
    const nodes = open.map(({ node }) => node);
    if (nodes.length === 0) continue;
    if (isTooLate(execution)) return;
    await waitForClusters(execution, "out", nodes, listNodes(patch));
    await waitUntilClear(execution, "out", () => checkClientsMoved(execution, nodes));
    if (isTooLate(execution)) return;
    if (digestSetup(listClustersOn(deps.inventory.read(), listNodes(patch))) !== patch.setup)
      throw new Halt(toNotes("", [createMessage("patch/setup-changed")]));
    await Promise.all(groupByPlatform(execution, nodes).map((group) => runTurn(execution, group)));
  }
}

function isTooLate({ deps, patch }: PatchExecution): boolean {
  return deps.clock.nowMs() > (patch.work.lastStartAt ?? Infinity);
}

/** A run holds the lease of all its cluster's hosts, so only the hosts of unrelated clusters proceed independently. */
function groupByPlatform({ deps }: PatchExecution, nodes: readonly string[]): readonly (readonly string[])[] {
  const inventory = deps.inventory.read();
  return groupBy(nodes, (node) => {
    const clusterId = listClustersOn(inventory, [node])[0]?.clusterId ?? "";
    return findPlatformGraph(inventory, clusterId).clusters[0]?.clusterId ?? node;
  });
}

async function runTurn(execution: PatchExecution, nodes: readonly string[]): Promise<void> {
  const isOut = await attempt(execution, () => takeOut(execution, nodes));
  if (isOut && execution.patch.work.outForMs !== null) return setHostState(execution, nodes, "out");
  if (isOut) await Promise.all(nodes.map((node) => attempt(execution, () => workOnHost(execution, node, nodes))));
  await finishTurn(execution, nodes);
}

async function finishTurn(execution: PatchExecution, nodes: readonly string[]): Promise<void> {
  const { deps, patch } = execution;
  const stops = patch.stopped.filter(({ node, isInherited }) => nodes.includes(node) && !isInherited);
  const isBack = await bringBack(execution, nodes);
  for (const stop of stops) await attempt(execution, () => recordOtherPauses(execution, stop));
  await attempt(execution, async () => {
    for (const host of selectHosts(execution, nodes)) {
      const state = isBack ? decideHostState(execution, host.node) : "unfinished";
      host.after = isBack && state !== "waiting" ? await readVersions(deps, host.node) : null;
      host.state = state;
    }
    await save(execution);
  });
}

/** For a host that is back in service. A pause can end its turn before any work on it. */
function decideHostState(execution: PatchExecution, node: string): HostProgress["state"] {
  const { work, isReturning, endedBy, problems } = execution.patch;
  if (work.outForMs !== null) return isReturning || endedBy !== undefined ? "done" : "unfinished";
  if (listOpenTasks(execution, node).length === 0) return "done";
  return problems.length === 0 && listOwnRuns(execution, getHostScopeId(node)).length === 0 ? "waiting" : "unfinished";
}

/**
 * Forgets the roles that are back, and lists those that stay where they are. A role that should have returned stays owed,
 * and the report lists it with the other debts.
 */
async function reviewRoles({ deps, patch }: PatchExecution): Promise<Note[]> {
  const notes: Note[] = [];
  const isComplete = patch.problems.length === 0 && patch.hosts.every(({ state }) => state === "done");
  for (const former of patch.formerLeaders) {
    const { cluster, engine, snapshot } = await viewCluster(deps, former.clusterId);
    const leads = listServers(engine, snapshot).some((one) => one.member === former.member && one.leads);
    const isOwed = patch.work.returnsRoles && !former.isElected && !(isComplete && patch.state === "running");
    if (leads) patch.formerLeaders = patch.formerLeaders.filter((one) => one !== former);
    else if (!isOwed)
      notes.push(...toNotes(cluster.name, [createMessage("operation/owes.role", { member: former.member })]));
  }
  return notes;
}

/** This is a notice and no page. Whatever needs a person is a finding, now that the windows have ended. */
function notifyOfStop(execution: PatchExecution): void {
  const { deps, patch } = execution;
  const open = patch.hosts.find(({ state }) => state !== "done") ?? patch.hosts[0];
  const [cluster] = listClustersOn(deps.inventory.read(), [open?.node ?? ""]);
  const reasons = patch.problems.slice(0, 2).map(({ message }) => hideQuotedOutput(message));
  if (cluster !== undefined) deps.notify(cluster, [describePatchRun(patch), ...reasons]);
}
