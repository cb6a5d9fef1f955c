// Starts and lists the patches of this data directory.
import { isDeepStrictEqual } from "node:util";
import { isActive, isUnfinished } from "../../contract/logic/operation";
import { redactAll } from "../../contract/logic/redact";
import type { Note } from "../../contract/model/operation";
import { patchRunSchema, type PatchRun } from "../../contract/model/patch";
import { refuse } from "../operation/controller";
import { describeDebt, isSettled, type Debt } from "../operation/debts";
import { findPlatformGraph } from "../platform/graph";
import { listDebts, replacePatch, settleDebts } from "./debts";
import type { PatchDeps } from "./deps";
import { createExecution, listNodes } from "./execution";
import { listClustersOn } from "./read";
import { runPatch } from "./run";
import type { PatchStore, StoredPatch } from "./store";

export interface PatchController {
  /** A patch that another process left active is returned as interrupted, and none owes what others have put back. */
  list(): readonly StoredPatch[];
  listOwed(patch: StoredPatch): Note[];
  toRun(patch: StoredPatch): PatchRun;
  /** Throws RequestError if an operation is in progress on a cluster that is related to these hosts. */
  refuseWhileBusy(nodes: readonly string[]): void;
  start(patch: StoredPatch): Promise<PatchRun>;
  /** Ends the unfinished patches of the same clusters, whose debts a new approval has inherited. */
  replaceEarlier(patch: StoredPatch): Promise<void>;
  /** Stores what `list` has found settled, so that a later failure does not make it owed again. */
  saveSettled(): Promise<void>;
  resumeInterrupted(): Promise<void>;
}

/** After a longer absence, the time that was meant for the work may be over. */
const maxResumeAgeMs = 3_600_000;

export function createPatchController(deps: PatchDeps, store: PatchStore): PatchController {
  const { operations, runner } = deps;
  const listClusterIds = (nodes: readonly string[]): readonly string[] =>
    listClustersOn(deps.inventory.read(), nodes).map(({ clusterId }) => clusterId);
  // The cast is safe because a patch is its own progress.
  const findExecuted = ({ patchId }: StoredPatch) => operations.findProgress(patchId) as StoredPatch | undefined;

  function settle(patch: StoredPatch): StoredPatch {
    const isPaid = (debt: Debt): boolean => {
      if (deps.findCluster(debt.clusterId) === null) return true;
      const assessment = deps.monitor.latest(debt.clusterId);
      return isSettled(debt, { sinceMs: patch.updatedAt, assessment, runs: runner.listStoredRuns() });
    };
    // No recovery can end the drain of a server that has been removed.
    const draining = patch.draining.filter(({ clusterId, member }) =>
      deps.findCluster(clusterId)?.members.some((one) => one.member === member),
    );
    return settleDebts({ ...patch, draining }, isPaid);
  }

  /** The end is shown only once it has been saved, because a command line exits when it sees it. */
  function present(stored: StoredPatch): StoredPatch {
    const own = findExecuted(stored);
    if (own !== undefined) return isActive(own) ? own : { ...own, state: "running" };
    return settle(isActive(stored) ? { ...stored, state: "interrupted", waitsFor: [] } : stored);
  }

  function listOwed(patch: StoredPatch): Note[] {
    return listDebts(patch).flatMap((debt) => {
      const cluster = deps.findCluster(debt.clusterId);
      return cluster === null ? [] : describeDebt(cluster.name, debt);
    });
  }

  /** The servers of a host that is out, or of a wave in progress, are stopped as planned. */
  function toRun(patch: StoredPatch): PatchRun {
    const isAsPlanned = isActive(patch) || patch.state === "out";
    const owed = isAsPlanned ? [] : listOwed(patch);
    return redactAll(patchRunSchema.parse({ ...patch, remains: [...patch.remains, ...owed] }));
  }

  function refuseWhileBusy(nodes: readonly string[]): void {
    operations.refuseWhileBusy(
      listClusterIds(nodes).flatMap((id) => findPlatformGraph(deps.inventory.read(), id).clusters),
    );
  }

  async function start(stored: StoredPatch): Promise<PatchRun> {
    const [readOnly = null] = listClusterIds(listNodes(stored)).flatMap((id) => runner.explainReadOnly(id) ?? []);
    const objection = runner.barred() ?? readOnly;
    if (objection !== null) refuse(objection);
    refuseWhileBusy(listNodes(stored));
    const execution = createExecution(deps, store, { ...structuredClone(stored), waitsFor: [], remains: [] });
    await operations.launch(execution, () => runPatch(execution));
    return toRun(execution.patch);
  }

  const list = (): readonly StoredPatch[] => store.list().map(present);
  return {
    list,
    listOwed,
    toRun,
    refuseWhileBusy,
    start,
    replaceEarlier: async (patch) => {
      const own = listClusterIds(listNodes(patch));
      const isRelated = (one: StoredPatch): boolean => listClusterIds(listNodes(one)).some((id) => own.includes(id));
      for (const one of list().filter((other) => isUnfinished(other) || (other.isOwing && !isActive(other))))
        if (isRelated(one)) await store.save(replacePatch(one, own));
    },
    saveSettled: async () => {
      for (const stored of store.list().filter((one) => !isActive(one) && findExecuted(one) === undefined)) {
        const settled = settle(stored);
        if (!isDeepStrictEqual(settled, stored)) await store.save(settled);
      }
    },
    resumeInterrupted: async () => {
      const isRecent = ({ updatedAt }: StoredPatch): boolean => deps.clock.nowMs() - updatedAt < maxResumeAgeMs;
      const interrupted = store.list().filter((one) => isActive(one) && findExecuted(one) === undefined);
      for (const patch of interrupted.filter(isRecent)) await start(patch);
    },
  };
}
