import { findCommandPassword } from "../../../../contract/logic/command-passwords";
import { listRequestedCommands } from "../../../../contract/logic/custom-commands";
import type { PlanResponse } from "../../../../contract/model/recovery";
import { listBlindSpots } from "../../../monitor/investigate/blind-spots";
import type { IpcRequestHandlers } from "../../../base/ipc/dispatch";
import { planOnTrial, summarizePlan } from "../../../recovery/preflight/plan-summary";
import { runPreflight } from "../../../recovery/preflight/preflight";
import { composeSettingAction } from "../../../recovery/runner/plan/setting-change";
import { addDependencyWarning } from "../../../operations/platform/handlers";
import { buildResumeOptions } from "../../../operations/platform/planned-stops";
import { addJobWarnings } from "../../../monitor/jobs/start";
import { addBackupsToPlan } from "../../../monitor/backups/handlers";
import { planForRow } from "./row-plans";
import type { HandlerDeps } from "./handler-deps";
import type { SharedHandlerFunctions } from "../../../fleet/inventory/request-helpers";

type RequestName = Extract<keyof IpcRequestHandlers, `${"recovery" | "preflight" | "plan-summary"}:${string}`>;

/** Creates the handlers that plan, approve and resolve recoveries. */
export function createRecoveryHandlers(
  deps: HandlerDeps,
  { getCluster }: SharedHandlerFunctions,
): Pick<IpcRequestHandlers, RequestName> {
  /** Any other recovery outranks an operation in progress. A rolling restart is planned work itself. */
  function refuseBesideOperation(response: PlanResponse): void {
    if (response.state === "planned" && response.plan.steps.some(({ turnOf }) => turnOf !== undefined))
      deps.operations.refuseWhileBusy([getCluster(response.plan.clusterId)]);
  }

  /** The runner refuses to plan from readings that are older than a stall or a sleep, so the cluster is polled first. */
  async function prepareToPlan(clusterId: string | undefined): Promise<void> {
    deps.fleet.syncLogins();
    if (clusterId !== undefined && deps.trust.explainStaleness(clusterId) !== null)
      await deps.monitor.refresh(clusterId);
  }

  function findClusterOfRun(runId: string): string | undefined {
    const runs = deps.inventory.read().flatMap(({ clusterId }) => deps.runner.runs(clusterId));
    return runs.find((run) => run.runId === runId)?.clusterId;
  }

  return {
    "preflight:run": ({ clusterId, skipsOutages = false }) => {
      deps.fleet.syncLogins();
      return runPreflight(deps, getCluster(clusterId), skipsOutages);
    },
    "preflight:blind-spots": ({ clusterId }) => listBlindSpots(deps, getCluster(clusterId)),
    "preflight:suggestions": async ({ clusterId }) => {
      const assessment = deps.monitor.latest(getCluster(clusterId).clusterId);
      if (assessment === null) return [];
      await deps.suggestions.check(assessment, true);
      return deps.suggestions.apply(assessment).recoveries;
    },
    "plan-summary:read": async ({ clusterId, ...choice }) => {
      const response = await planOnTrial(deps, getCluster(clusterId), choice);
      return summarizePlan(await addBackupsToPlan(deps, addJobWarnings(deps, addDependencyWarning(deps, response))));
    },
    "recovery:plan": async ({ clusterId, action, target, options }) => {
      const [password] = listRequestedCommands({ options }).flatMap((one) => findCommandPassword(one) ?? []);
      if (password !== undefined) return { state: "refused", objections: [password] };
      await prepareToPlan(clusterId);
      const traits = deps.getEngineForCluster(getCluster(clusterId)).listRecoveryTraits(action);
      const usesPlannedStop = traits.includes("resumes-jobs") && !options?.["savepoints"];
      const chosen = usesPlannedStop ? buildResumeOptions(deps.plannedStops.find(clusterId)) : options;
      const setting = composeSettingAction(getCluster(clusterId), action, options ?? {}, deps.runner.runs(clusterId));
      const response =
        (await planForRow(deps, getCluster(clusterId), { action, target, options })) ??
        (await deps.runner.plan(getCluster(clusterId), setting ?? action, target, setting === null ? chosen : {}));
      refuseBesideOperation(response);
      return addBackupsToPlan(deps, addJobWarnings(deps, addDependencyWarning(deps, response)));
    },
    "recovery:plan-rest": async ({ runId }) => {
      await prepareToPlan(findClusterOfRun(runId));
      const response = await deps.runner.planRest(runId);
      refuseBesideOperation(response);
      return addBackupsToPlan(deps, response);
    },
    "recovery:plan-undo": async ({ runId }) => {
      await prepareToPlan(findClusterOfRun(runId));
      return addBackupsToPlan(deps, await deps.runner.planUndo(runId));
    },
    "recovery:approve": ({ planId, fingerprint, typed, reason }) =>
      deps.runner.approve(planId, fingerprint, typed, reason),
    "recovery:stop": ({ runId }) => Promise.resolve(deps.runner.stop(runId)),
    "recovery:resolve": ({ runId }) => deps.runner.resolve(runId),
    "recovery:acknowledge": ({ runId, note }) => Promise.resolve(deps.runner.acknowledge(runId, note)),
    "recovery:journal": () => Promise.resolve({ barred: deps.runner.barred(), problem: deps.runner.journalProblem() }),
    "recovery:runs": ({ clusterId }) => Promise.resolve([...deps.runner.runs(clusterId)]),
  };
}
