import { randomUUID } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { createMessage } from "../../../contract/i18n/message";
import type { Cluster } from "../../../contract/model/inventory";
import type { PlatformDirection, PlatformPlan, PlatformRun } from "../../../contract/model/platform";
import type { PlanResponse } from "../../../contract/model/recovery";
import { addBackupsToPlan, type BackupServices } from "../../monitor/backups/handlers";
import type { PlannedStops } from "./stop-store";
import type { Ledger } from "../shared/ledger";
import { createRecord } from "../shared/record";
import type { SharedHandlerFunctions } from "../../fleet/inventory/request-helpers";
import { refuse, type OperationController } from "../shared/controller";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import { getOperatorName } from "../../base/ipc/caller";
import { findPlatformGraph } from "../../fleet/inventory/platform-graph";
import { listUnderlyingFindings } from "../../monitor/problems/service-fault";
import { planPlatform, type PlatformDeps } from "./plan";
import { findLastPlatformRun, toPlatformRun, type PlatformRecord } from "./operation";
import { listStages, runPlatformPlan, type PlatformExecution } from "./run";
import type { Services } from "../../services";

type RequestName = Extract<keyof IpcRequestHandlers, `platform:${string}`>;

interface PlatformServices extends BackupServices {
  readonly plannedStops: PlannedStops;
  readonly platforms: Ledger<PlatformRecord>;
  readonly operations: OperationController;
}

export function createPlatformHandlers(
  deps: PlatformServices,
  { getCluster, note }: SharedHandlerFunctions,
): Pick<IpcRequestHandlers, RequestName> {
  const { clock, runner, platforms, monitor, operations } = deps;
  const plans = new Map<string, PlatformPlan>();
  const platformDeps: PlatformDeps = {
    nowMs: () => clock.nowMs(),
    newId: randomUUID,
    pause,
    runner,
    plannedStops: deps.plannedStops,
    poll: async (clusterId) => {
      const { name, nodes } = getCluster(clusterId);
      deps.access.retryNow(nodes.map(({ node }) => node));
      await monitor.refresh(clusterId);
      return monitor.latest(clusterId) ?? refuse(createMessage("request/nothing-read-yet", { cluster: name }));
    },
    plan: async (clusterId, action, options) =>
      addBackupsToPlan(deps, await runner.plan(getCluster(clusterId), action, "all", options)),
  };
  /** A start ends an outage, so no other kind of operation holds it back. */
  const refuseWhileBusy = (
    clusters: readonly Pick<Cluster, "clusterId" | "name">[],
    direction: PlatformDirection,
  ): void => operations.refuseWhileBusy(clusters, direction === "start" ? "platform" : undefined);

  async function launch(plan: PlatformPlan, reason: string): Promise<PlatformRun> {
    const approval = {
      operationId: plan.planId,
      clusterIds: plan.stages.map(({ clusterId }) => clusterId),
      operator: getOperatorName(deps.operator),
      reason,
      approvedAt: clock.nowMs(),
    };
    const record = { ...createRecord(approval), direction: plan.direction, stages: listStages(plan) };
    const started = toPlatformRun(record);
    const execution: PlatformExecution = {
      ...platforms.createExecution(record),
      record,
      platform: platformDeps,
      stopsRunOnPause: true,
    };
    await operations.launch(execution, async () => {
      await runPlatformPlan(execution, plan);
      if (deps.core.watch) for (const clusterId of record.clusterIds) monitor.refreshSoon(clusterId);
    });
    await platforms.replaceEarlier(record);
    return started;
  }

  return {
    "platform:plan": async ({ clusterId, direction }) => {
      refuseWhileBusy([getCluster(clusterId)], direction);
      deps.fleet.syncInventory();
      const plan = await planPlatform(platformDeps, findPlatformGraph(deps.inventory.read(), clusterId), direction);
      for (const { planId, expiresAt } of plans.values()) if (expiresAt < clock.nowMs()) plans.delete(planId);
      plans.set(plan.planId, plan);
      return plan;
    },
    "platform:approve": ({ planId, fingerprint, typed, reason }) => {
      const plan = plans.get(planId) ?? refuse(createMessage("recovery/plan-gone"));
      // A cluster that has become read-only since the review would end the plan halfway.
      const [readOnly] = plan.stages.flatMap(
        (one) => (one.plans.length > 0 && runner.explainReadOnly(one.clusterId)) || [],
      );
      const objection = plan.objections[0] ?? runner.barred() ?? readOnly ?? null;
      if (objection !== null) refuse(objection);
      if (fingerprint !== plan.fingerprint) refuse(createMessage("recovery/not-this-plan"));
      if (clock.nowMs() > plan.expiresAt) refuse(createMessage("recovery/plan-expired"));
      if (typed !== plan.confirmation.text) refuse(createMessage("recovery/not-confirmed"));
      refuseWhileBusy(plan.stages, plan.direction);
      for (const { name } of plan.stages)
        note(name, name, [{ name: `platform ${plan.direction}`, before: null, after: fingerprint }]);
      plans.delete(planId);
      return launch(plan, reason);
    },
    "platform:read": ({ clusterId }) => Promise.resolve(findLastPlatformRun(platforms, clusterId)),
  };
}

/** Warns that a server may not come up, because a cluster that it relies on is down. */
export function addDependencyWarning({ monitor }: Pick<Services, "monitor">, response: PlanResponse): PlanResponse {
  if (response.state !== "planned") return response;
  const { plan } = response;
  const assessment = monitor.latest(plan.clusterId);
  const cause = (assessment === null ? [] : listUnderlyingFindings(assessment)).find(
    ({ code }) => code === "platform/DependencyDown" || code === "platform/DependencyStopped",
  );
  return cause === undefined
    ? response
    : {
        ...response,
        plan: { ...plan, warnings: [createMessage("platform/warning.dependency", cause.facts), ...plan.warnings] },
      };
}
