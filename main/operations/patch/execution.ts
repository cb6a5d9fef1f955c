// A patch as an operation in progress.
import type { HostProgress } from "../../../contract/model/patch";
import { save, type Execution } from "../shared/execution";
import type { Ledger } from "../shared/ledger";
import type { PatchDeps } from "./deps";
import { listAffectedClusters } from "./read";
import type { StoredPatch } from "./record";

export interface PatchExecution extends Execution {
  readonly deps: PatchDeps;
  /** The same object as `record`. */
  readonly patch: StoredPatch;
}

export function createExecution(deps: PatchDeps, ledger: Ledger<StoredPatch>, patch: StoredPatch): PatchExecution {
  const { operationId, reason } = patch;
  const mark = `patch ${operationId.slice(0, 8)}`;
  return {
    ...ledger.createExecution(patch),
    deps,
    patch,
    clusterIds: listAffectedClusters(deps.inventory.read(), listNodes(patch)).map(({ clusterId }) => clusterId),
    runReason: reason === "" ? mark : `${reason.slice(0, 1_900)} (${mark})`,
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
