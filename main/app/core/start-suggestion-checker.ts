import type { Monitor } from "../../monitor/poll/monitor";
import { createSuggestionChecker, type SuggestionChecker } from "../../recovery/preflight/suggestion-checker";
import { listReasonsAgainst } from "../../recovery/preflight/trials";
import { describeRecoveryError } from "../../recovery/runner/execute/check-step";
import type { RecoveryRunner } from "../../recovery/runner/runner";
import type { CoreContext } from "./context";
import { findReadOnlyScope } from "../../../contract/logic/read-only";

/** Connects the trials of recommended recoveries to the monitor and the runner, which are created after it. */
export function startSuggestionChecker(
  { core, clock, findCluster, preferences, getEngineForCluster }: CoreContext,
  getServices: () => { readonly monitor: Monitor; readonly runner: RecoveryRunner },
): SuggestionChecker {
  const isReadOnly = (clusterId: string): boolean =>
    findReadOnlyScope(preferences.read(), findCluster(clusterId)) !== null;
  return createSuggestionChecker({
    clock,
    watch: core.watch,
    isReadOnly,
    findIdleCluster: (clusterId) =>
      isReadOnly(clusterId) || getServices().runner.isRecoveryActive(clusterId) ? null : findCluster(clusterId),
    listRuns: (clusterId) => getServices().runner.runs(clusterId),
    rehearse: (cluster, { action, target }) =>
      getEngineForCluster(cluster)
        .open(async (engine) => {
          const { monitor, runner } = getServices();
          const trial = await runner.rehearse(
            cluster,
            action,
            target,
            (await monitor.observe(engine, cluster)).snapshot,
          );
          return listReasonsAgainst(trial, target);
        })
        .catch((error: unknown) => [describeRecoveryError(error)]),
  });
}
