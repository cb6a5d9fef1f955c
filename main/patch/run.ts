// Runs a patch from wherever it stands: first it settles what an earlier attempt left, then the waves follow.
import { createMessage } from "../../contract/i18n/message";
import { groupBy } from "../../contract/logic/lists";
import { describePatchRun } from "../../contract/logic/patch";
import { hideQuotedOutput } from "../../contract/logic/restrict-runs";
import type { HostProgress, PatchNote, PatchRun } from "../../contract/model/patch";
import type { RunRecord } from "../../contract/model/recovery";
import { findPlatformGraph } from "../platform/graph";
import { getHostScopeId } from "../recovery/host-scope";
import { isStepInFlight, wasStepSent } from "../recovery/journal/run-state";
import { bringBack } from "./bring-back";
import {
  attempt,
  isHalted,
  patienceMs,
  PatchHalt,
  save,
  selectHosts,
  setHostState,
  waitUntilClear,
  type Execution,
} from "./execution";
import { checkClusters, digestSetup } from "./gates";
import { toNotes } from "./harm";
import { returnLeaders } from "./move-leaders";
import { listClustersOn, readVersions, viewCluster } from "./read";
import { acknowledge, describeFailure, listOwnRuns } from "./runs";
import { describeAbsence, listServers } from "./servers";
import { openWindows, takeOut } from "./take-out";
import { listOpenTasks, workOnHost } from "./work-on-host";

const listNodes = ({ patch }: Execution): readonly string[] => patch.hosts.map(({ node }) => node);

/** Rejects only if the core closes, or the result cannot be saved. */
export async function runPatch(execution: Execution): Promise<void> {
  const { patch } = execution;
  await attempt(execution, async () => {
    if (await isStillOut(execution)) return openWindows(execution, listNodes(execution));
    await settleEarlierAttempt(execution);
    await runWaves(execution);
    const isOut = patch.hosts.some(({ state }) => state === "out");
    if (patch.work.returnsRoles && !isOut && !isHalted(execution)) await returnLeaders(execution);
  });
  await attempt(execution, async () => (patch.remains = await listRemains(execution)));
  patch.state = decideState(execution);
  if (patch.state === "paused" && isTooLate(execution))
    patch.problems = toNotes("", [createMessage("patch/too-late", { at: patch.work.lastStartAt ?? 0 })]);
  await save(execution);
  if (patch.state === "stopped") notifyOfStop(execution);
}

/** Taking a host out again only renews its window, unless something has started a server meanwhile. */
async function isStillOut({ deps, patch }: Execution): Promise<boolean> {
  if (patch.isReturning || patch.hosts[0]?.state !== "out") return false;
  for (const { clusterId, halves } of patch.stopped) {
    const { engine, snapshot } = await viewCluster(deps, clusterId);
    const running = listServers(engine, snapshot).filter(({ state }) => state === "running");
    if (running.some((one) => halves.some(({ member }) => member === one.member))) return false;
  }
  return true;
}

/** A host that was left midway returns to service. If work remains on it, it then takes its turn from the beginning. */
async function settleEarlierAttempt(execution: Execution): Promise<void> {
  const { deps, patch } = execution;
  const clusterIds = listClustersOn(deps.inventory.read(), listNodes(execution)).map(({ clusterId }) => clusterId);
  const begun = patch.hosts.filter(({ state }) => state !== "waiting" && state !== "done").map(({ node }) => node);
  const runs = [...clusterIds, ...begun.map(getHostScopeId)].flatMap((id) => listOwnRuns(execution, id));
  const open = runs.filter(({ state, needsAcknowledgement }) => needsAcknowledgement || state === "in-doubt");
  await Promise.all(open.map((run) => attempt(execution, () => settleRun(execution, run))));
  const away = selectHosts(execution, begun)
    .filter(({ state, after }) => state !== "unfinished" || after === null)
    .map(({ node }) => node);
  await Promise.all(groupByPlatform(execution, away).map((nodes) => finishTurn(execution, nodes)));
}

/** A failure that nobody has seen stops the patch, so a command is never sent again unless an operator continues after it. */
async function settleRun(execution: Execution, earlier: RunRecord): Promise<void> {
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
    throw new PatchHalt(toNotes(run.clusterName, describeFailure(run)));
}

async function runWaves(execution: Execution): Promise<void> {
  const { deps, patch } = execution;
  for (const { hosts } of patch.waves) {
    const open = selectHosts(
      execution,
      hosts.map(({ node }) => node),
    ).filter(({ state }) => state !== "done");
    const nodes = open.map(({ node }) => node);
    if (nodes.length === 0) continue;
    if (isTooLate(execution)) return;
    await waitUntilClear(execution, "out", () => checkClusters(execution, nodes, listNodes(execution)));
    if (isTooLate(execution)) return;
    if (digestSetup(listClustersOn(deps.inventory.read(), listNodes(execution))) !== patch.setup)
      throw new PatchHalt(toNotes("", [createMessage("patch/setup-changed")]));
    await Promise.all(groupByPlatform(execution, nodes).map((group) => runTurn(execution, group)));
  }
}

function isTooLate({ deps, patch }: Execution): boolean {
  return deps.clock.nowMs() > (patch.work.lastStartAt ?? Infinity);
}

/** A run holds the lease of all its cluster's hosts, so only the hosts of unrelated clusters proceed independently. */
function groupByPlatform({ deps }: Execution, nodes: readonly string[]): readonly (readonly string[])[] {
  const inventory = deps.inventory.read();
  return groupBy(nodes, (node) => {
    const clusterId = listClustersOn(inventory, [node])[0]?.clusterId ?? "";
    return findPlatformGraph(inventory, clusterId).clusters[0]?.clusterId ?? node;
  });
}

async function runTurn(execution: Execution, nodes: readonly string[]): Promise<void> {
  const isOut = await attempt(execution, () => takeOut(execution, nodes));
  if (isOut && execution.patch.work.outForMs !== null) return setHostState(execution, nodes, "out");
  if (isOut) await Promise.all(nodes.map((node) => attempt(execution, () => workOnHost(execution, node, nodes))));
  await finishTurn(execution, nodes);
}

async function finishTurn(execution: Execution, nodes: readonly string[]): Promise<void> {
  const { deps } = execution;
  const isBack = await bringBack(execution, nodes);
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
function decideHostState(execution: Execution, node: string): HostProgress["state"] {
  const { work, isReturning, problems } = execution.patch;
  if (work.outForMs !== null) return isReturning ? "done" : "unfinished";
  if (listOpenTasks(execution, node).length === 0) return "done";
  return problems.length === 0 && listOwnRuns(execution, getHostScopeId(node)).length === 0 ? "waiting" : "unfinished";
}

async function listRemains({ deps, patch }: Execution): Promise<PatchNote[]> {
  const notes: PatchNote[] = [];
  const isOut = patch.hosts.some(({ state }) => state === "out") && !patch.isReturning;
  const notBack = isOut ? [] : patch.stopped.map(({ node }) => node);
  for (const clusterId of new Set([...patch.stopped, ...patch.formerLeaders].map((one) => one.clusterId))) {
    const { cluster, engine, snapshot } = await viewCluster(deps, clusterId);
    const servers = listServers(engine, snapshot);
    const down = servers.filter(({ node, state }) => state !== "running" && notBack.includes(node));
    const moved = servers.filter(
      ({ member, leads }) =>
        !leads && patch.formerLeaders.some((one) => one.clusterId === clusterId && one.member === member),
    );
    const messages = [
      ...down.map(describeAbsence),
      ...moved.map(({ member }) => createMessage("patch/leader-moved", { member })),
    ];
    notes.push(...toNotes(cluster.name, messages));
  }
  return notes;
}

function decideState({ patch }: Execution): PatchRun["state"] {
  if (patch.problems.length > 0) return "stopped";
  if (patch.hosts.some(({ state }) => state === "out")) return "out";
  return patch.state === "running" && patch.hosts.every(({ state }) => state === "done") ? "done" : "paused";
}

/** This is a notice and no page. Whatever needs a person is a finding, now that the windows have ended. */
function notifyOfStop(execution: Execution): void {
  const { deps, patch } = execution;
  const open = patch.hosts.find(({ state }) => state !== "done") ?? patch.hosts[0];
  const [cluster] = listClustersOn(deps.inventory.read(), [open?.node ?? ""]);
  const reasons = patch.problems.slice(0, 2).map(({ message }) => hideQuotedOutput(message));
  if (cluster !== undefined) deps.notify(cluster, [describePatchRun(patch), ...reasons]);
}
