import { hasRecoveryTrait } from "../../../contract/logic/traits";
import { findLeftovers } from "../../recovery/client-check/canary/approval";
import { startClientCheck, type ClientCheck } from "../../recovery/client-check/start";
import type { ConnectionsAndCredentials } from "../../fleet/credentials/connections";
import { createRecentLogReader } from "../../monitor/investigate/start";
import type { RecoveryStepExecutor } from "../../recovery/runner/ports";
import type { Services } from "../../services";
import type { CoreContext } from "./context";

/** The monitor and the runner use the client check, so it can ask for them only later. */
export function startClientChecks(
  context: CoreContext,
  connections: ConnectionsAndCredentials,
  getLater: () => Pick<Services, "monitor" | "runner"> & { readonly performer: Required<RecoveryStepExecutor> },
): ClientCheck {
  return startClientCheck({
    ...context,
    ...connections,
    readLog: createRecentLogReader({ ...context, ...connections }, (clusterId) => getLater().monitor.latest(clusterId)),
    explainReadOnly: (clusterId) => getLater().runner.explainReadOnly(clusterId),
    isCanaryBeingRemoved: (clusterId) => {
      const run = getLater().runner.openRun(clusterId);
      return run !== null && hasRecoveryTrait(run, "removes-canary");
    },
    pollSoon: (clusterId) => {
      const { monitor, runner } = getLater();
      // A recovery interrupts writes on purpose, and a poll at that moment would report it.
      if (!runner.isRecoveryActive(clusterId)) monitor.refreshSoon(clusterId);
    },
    findLeftovers: (cluster) => {
      const { monitor, performer } = getLater();
      return findLeftovers({ ...context, monitor, read: (node, probe) => performer.read(node, probe) }, cluster);
    },
  });
}
