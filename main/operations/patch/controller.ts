// Starts and lists the patches of this data directory.
import { isActive } from "../../../contract/logic/operation";
import { redactAll } from "../../../contract/logic/redact";
import { patchRunSchema, type PatchRun } from "../../../contract/model/patch";
import { refuse } from "../shared/controller";
import type { Debt } from "../shared/debts";
import { findPlatformGraph } from "../../fleet/inventory/platform-graph";
import { replacePatch, settleDebts } from "./debts";
import type { PatchDeps } from "./deps";
import { createExecution, listNodes } from "./execution";
import { outlinePatch } from "./operation";
import { listClustersOn } from "./read";
import { storedPatchSchema, type StoredPatch } from "./record";
import { createReopening, type Reopening } from "./reopen";
import { runPatch } from "./run";

export interface PatchController {
  readonly reopening: Reopening;
  list(): readonly StoredPatch[];
  toRun(patch: StoredPatch): PatchRun;
  /** Throws RequestError if an operation is in progress on a cluster that is related to these hosts. */
  refuseWhileBusy(nodes: readonly string[]): void;
  start(patch: StoredPatch): Promise<PatchRun>;
  /** Ends the unfinished patches of the same clusters, whose debts a new approval has inherited. */
  replaceEarlier(patch: StoredPatch): Promise<void>;
  resumeInterrupted(): Promise<void>;
}

/** After a longer absence, the time that was meant for the work may be over. */
const maxResumeAgeMs = 3_600_000;

export function createPatchController(deps: PatchDeps): PatchController {
  const { operations, runner, clock } = deps;
  const listClusterIds = (nodes: readonly string[]): readonly string[] =>
    listClustersOn(deps.inventory.read(), nodes).map(({ clusterId }) => clusterId);
  const ledger = operations.register({
    name: "patch",
    schema: storedPatchSchema,
    // Each start is stored before the stop.
    needsRecord: true,
    outline: (patch) => outlinePatch(patch, clock.nowMs()),
    // To continue a take-out is to return its host.
    resume: ({ operationId, work, hosts }) =>
      work.outForMs === null ? reopening.resume(operationId, {}) : reopening.returnHost(hosts[0]?.node ?? "", true),
    putBack: ({ operationId }, returnsRoles) => reopening.abandon(operationId, returnsRoles),
    settle,
  });

  function settle(patch: StoredPatch, isPaid: (debt: Debt) => boolean): StoredPatch {
    // No recovery can end the drain of a server that has been removed.
    const draining = patch.draining.filter(({ clusterId, member }) =>
      deps.findCluster(clusterId)?.members.some((one) => one.member === member),
    );
    return settleDebts({ ...patch, draining }, isPaid);
  }

  /** The servers of a host that is out, or of a wave in progress, are stopped as planned. */
  function toRun(patch: StoredPatch): PatchRun {
    const isAsPlanned = isActive(patch) || patch.state === "out";
    const remains = [...patch.remains, ...(isAsPlanned ? [] : ledger.listOwed(patch))];
    const approvalMs = patch.expiresAt - patch.approvedAt;
    return redactAll(patchRunSchema.parse({ ...patch, patchId: patch.operationId, approvalMs, remains }));
  }

  function refuseWhileBusy(nodes: readonly string[]): void {
    operations.refuseWhileBusy(
      listClusterIds(nodes).flatMap((id) => findPlatformGraph(deps.inventory.read(), id).clusters),
    );
  }

  async function start(stored: StoredPatch): Promise<PatchRun> {
    const clusterIds = [...listClusterIds(listNodes(stored))];
    const [readOnly = null] = clusterIds.flatMap((id) => runner.explainReadOnly(id) ?? []);
    const objection = runner.barred() ?? readOnly;
    if (objection !== null) refuse(objection);
    refuseWhileBusy(listNodes(stored));
    const execution = createExecution(deps, ledger, {
      ...structuredClone(stored),
      clusterIds,
      waitsFor: [],
      remains: [],
    });
    await operations.launch(execution, () => runPatch(execution));
    return toRun(execution.patch);
  }

  const basics = { list: () => ledger.list(), toRun, start };
  const reopening = createReopening(deps, basics);
  return {
    ...basics,
    reopening,
    refuseWhileBusy,
    replaceEarlier: (patch) => ledger.replaceEarlier(patch, (earlier) => replacePatch(earlier, patch.clusterIds)),
    resumeInterrupted: async () => {
      const isRecent = ({ updatedAt }: StoredPatch): boolean => clock.nowMs() - updatedAt < maxResumeAgeMs;
      for (const patch of ledger.listInterrupted().filter(isRecent)) await start(patch);
    },
  };
}
