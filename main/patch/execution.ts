// A patch as an operation in progress.
import { getApprovalEnd } from "../../contract/logic/patch";
import type { HostProgress } from "../../contract/model/patch";
import type { RunRecord } from "../../contract/model/recovery";
import { save, type Execution } from "../operation/execution";
import { isHostScope } from "../recovery/host-scope";
import type { PatchDeps } from "./deps";
import { listAffectedClusters } from "./read";
import type { PatchStore, StoredPatch } from "./store";

export interface PatchExecution extends Execution {
  readonly deps: PatchDeps;
  /** The same object as `progress`. */
  readonly patch: StoredPatch;
}

export function createExecution(deps: PatchDeps, store: PatchStore, patch: StoredPatch): PatchExecution {
  const { patchId, reason } = patch;
  const mark = `patch ${patchId.slice(0, 8)}`;
  return {
    deps,
    patch,
    progress: patch,
    operationId: patchId,
    kind: "patch",
    clusterIds: listAffectedClusters(deps.inventory.read(), listNodes(patch)).map(({ clusterId }) => clusterId),
    runReason: reason === "" ? mark : `${reason.slice(0, 1_900)} (${mark})`,
    startedAt: deps.clock.nowMs(),
    expiresAt: getApprovalEnd(patch),
    write: () => {
      patch.updatedAt = deps.clock.nowMs();
      return store.save(patch);
    },
    // The filter for secrets may have removed the mark from a reason. A later patch of the host would have replaced this one.
    isEarlierRun: (run: RunRecord) =>
      run.approvedAt >= patch.approvedAt && (run.reason.includes(mark) || isHostScope(run.clusterId)),
  };
}

export function listNodes({ hosts }: Pick<StoredPatch, "hosts">): readonly string[] {
  return hosts.map(({ node }) => node);
}

export function selectHosts({ patch }: PatchExecution, nodes: readonly string[]): readonly HostProgress[] {
  return patch.hosts.filter(({ node }) => nodes.includes(node));
}

export function setHostState(
  execution: PatchExecution,
  nodes: readonly string[],
  state: HostProgress["state"],
): Promise<void> {
  for (const host of selectHosts(execution, nodes)) host.state = state;
  return save(execution);
}
