// Runs a host's command and its reboot. The journal says which of them are done.
import { createMessage } from "../../../contract/i18n/message";
import { removeDuplicates } from "../../../contract/logic/lists";
import { toNotes } from "../../../contract/logic/operation";
import { resolveLookups } from "../../engines/api/lookups";
import { preventsReturn } from "../../engines/api/reboot";
import { createOnDemandReader } from "../../monitor/activity/server-load";
import {
  explainHalt,
  findRunOfOthers,
  Halt,
  listOwnRuns,
  patienceMs,
  waitUntilClear,
  type Obstacle,
} from "../shared/execution";
import { acknowledge } from "../shared/runs";
import { findHostScope, getHostScopeId } from "../../recovery/runner/host-scope";
import { selectHosts, setHostState, type PatchExecution } from "./execution";
import { checkOtherHosts } from "./gates";
import { listHostTasks, type HostTask } from "./host-work";
import { readRebootNeed, viewCluster } from "./read";
import { runToSuccess } from "./runs";
import { listBootObstacles } from "./start-servers";

export function listOpenTasks(execution: PatchExecution, node: string): readonly HostTask[] {
  const done = listOwnRuns(execution, getHostScopeId(node)).filter(({ steps }) => steps[0]?.state === "kept");
  const needsNoReboot = selectHosts(execution, [node]).some((host) => host.needsNoReboot);
  return listHostTasks(execution.patch.work, node).filter(
    ({ state, recovery }) =>
      !(state === "rebooting" && needsNoReboot) && !done.some(({ action }) => action === recovery.action),
  );
}

/** A pause lets the work finish, because the servers are stopped already. A failure or another recovery does not. */
export async function workOnHost(execution: PatchExecution, node: string, wave: readonly string[]): Promise<void> {
  const { deps, patch } = execution;
  const cluster = findHostScope(deps.inventory.read(), getHostScopeId(node));
  if (cluster === null) throw new Halt(toNotes("", [createMessage("request/node-unknown", { node })]));
  // What a replaced patch left open would block this host's runs. A command that still runs holds its lease.
  for (const run of deps.runner.runs(cluster.clusterId)) acknowledge(execution, run);
  for (const { state, recovery } of listOpenTasks(execution, node)) {
    throwIfOvertaken(execution);
    if (state === "rebooting" && !(await prepareReboot(execution, node, wave))) break;
    if (patch.problems.length > 0) return;
    await setHostState(execution, [node], state);
    const plan = () => deps.runner.plan(cluster, recovery, node);
    const startedAt = deps.clock.nowMs();
    await runToSuccess(execution, { cluster, purpose: "back", patienceMs: patienceMs.failure, plan }).finally(() => {
      if (state === "rebooting") recordCasualties(execution, node, startedAt);
    });
  }
  throwIfOvertaken(execution);
}

function throwIfOvertaken(execution: PatchExecution): void {
  if (findRunOfOthers(execution) !== undefined) throw new Halt(explainHalt(execution, "out") ?? []);
}

/** Returns false if the host needs no reboot. Throws Halt if its servers would not come back from one. */
async function prepareReboot(execution: PatchExecution, node: string, wave: readonly string[]): Promise<boolean> {
  const { deps, patch } = execution;
  if (patch.work.rebootsIfNeeded && !(await readRebootNeed(deps, node))) {
    for (const host of selectHosts(execution, [node])) host.needsNoReboot = true;
    return false;
  }
  await waitUntilClear(
    execution,
    "back",
    async () => (await checkBoot(execution, node)) ?? checkOtherHosts(execution, wave),
  );
  return true;
}

/** The command may have changed any file that was checked before the stop, such as a unit or /etc/fstab. */
async function checkBoot({ deps, patch }: PatchExecution, node: string): Promise<Obstacle | null> {
  for (const { clusterId, halves } of patch.stopped.filter((one) => one.node === node)) {
    const view = await viewCluster(deps, clusterId);
    const { cluster, engine, snapshot } = view;
    const ofRoles = await resolveLookups(createOnDemandReader(deps), (lookUp) =>
      halves.flatMap((half) => listBootObstacles(engine, snapshot, half, lookUp)),
    );
    const isUnchanged = patch.work.command === "";
    const remarks =
      ofRoles.length > 0 || isUnchanged ? [] : await view.inspectBoots(halves.map(({ member }) => member));
    const obstacles = removeDuplicates([...ofRoles, ...remarks.filter(preventsReturn).map(({ message }) => message)]);
    if (obstacles.length > 0)
      return {
        notes: toNotes(cluster.name, [createMessage("patch/not-rebooted", { node }), ...obstacles]),
        patienceMs: 0,
      };
  }
  return null;
}

/** Evenkeel does not watch these, so it knows only how long their host was away. */
function recordCasualties({ deps, patch }: PatchExecution, node: string, at: number): void {
  const durationMs = deps.clock.nowMs() - at;
  for (const { name, message } of (patch.limits.casualties ?? []).filter((one) => one.node === node))
    patch.interruptions.push({
      name,
      at,
      cause: message,
      length: { state: "measured", durationMs, isBelowResolution: false, clientAddress: null },
    });
}
