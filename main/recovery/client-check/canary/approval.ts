// Keeps the record that a canary is installed, which only a run of the recovery runner can create.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { hasRecoveryTrait } from "../../../../contract/logic/traits";
import type { Cluster } from "../../../../contract/model/inventory";
import type { RunRecord } from "../../../../contract/model/recovery";
import { resolveLookups } from "../../../engines/api/lookups";
import type { RecoveryStepExecutor } from "../../runner/ports";
import type { Services } from "../../../services";
import { logStoreFailure } from "../../../base/store/store-error";
import { canaryRemoval } from "./plans";

type Inventory = Services["inventory"];

export async function withdrawApproval(inventory: Inventory, clusterId: string): Promise<void> {
  const withdraw = ({ canary: _withdrawn, ...cluster }: Cluster): Cluster => cluster;
  await inventory.update((clusters) => clusters.map((one) => (one.clusterId === clusterId ? withdraw(one) : one)));
}

async function recordApproval(
  inventory: Inventory,
  { clusterId, runId, operator, approvedAt }: RunRecord,
): Promise<void> {
  const approve = ({ clientCheck: { wantsCanary, ...settings } = {}, ...cluster }: Cluster): Cluster => ({
    ...cluster,
    clientCheck: { ...settings, ...(wantsCanary === true && { wantsCanary }) },
    canary: { runId, operator, approvedAt },
  });
  await inventory.update((clusters) => clusters.map((one) => (one.clusterId === clusterId ? approve(one) : one)));
}

/** A canary starts once its installation is verified. It ends with any removal that has begun, whatever that leaves behind. */
export async function followCanaryRun(inventory: Inventory, run: RunRecord): Promise<void> {
  // The run is announced again when it is acknowledged, which may be after a later one.
  if (run.endedAt === null || run.acknowledgement !== null) return;
  try {
    if (hasRecoveryTrait(run, "installs-canary") && run.state === "done") await recordApproval(inventory, run);
    if (hasRecoveryTrait(run, "removes-canary") && run.state !== "refused")
      await withdrawApproval(inventory, run.clusterId);
  } catch (error) {
    logStoreFailure("inventory", error);
  }
}

/** Plans the removal again on fresh readings. Returns null if it has nothing left to do. */
export function findLeftovers(
  deps: Pick<Services, "monitor" | "getEngineForCluster"> & {
    readonly read: NonNullable<RecoveryStepExecutor["read"]>;
  },
  cluster: Cluster,
): Promise<Message | null> {
  return deps.getEngineForCluster(cluster).open(async (engine) => {
    const { snapshot } = await deps.monitor.observe(engine, cluster);
    const { steps, blockers = [] } = await resolveLookups(deps.read, (lookUp) =>
      canaryRemoval.plan(engine, snapshot, lookUp),
    );
    return (
      blockers[0] ?? (steps[0] === undefined ? null : createMessage("access/canary.left", { node: steps[0].node }))
    );
  });
}
