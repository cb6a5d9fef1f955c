import { randomUUID } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { createMessage, type Message } from "../../contract/i18n/message";
import type { PlatformPlan } from "../../contract/model/platform";
import type { PlanResponse } from "../../contract/model/recovery";
import { addBackupsToPlan, type BackupServices } from "../backups/handlers";
import type { PlatformStore } from "./store";
import type { SharedHandlerFunctions } from "../inventory/request-helpers";
import { RequestError, type IpcRequestHandlers } from "../ipc/dispatch";
import { findCaller, getOperatorName, runAsCaller } from "../ipc/caller";
import { findPlatformGraph } from "./graph";
import { listUnderlyingFindings } from "../problems/service-fault";
import { planPlatform, type PlatformDeps } from "./plan";
import { runPlatformPlan, type PlatformExecution } from "./run";
import type { Services } from "../services";

type RequestName = Extract<keyof IpcRequestHandlers, `platform:${string}`>;

export function createPlatformHandlers(
  deps: BackupServices & { readonly platforms: PlatformStore },
  { getCluster, note }: SharedHandlerFunctions,
): Pick<IpcRequestHandlers, RequestName> {
  const { clock, runner, platforms, monitor } = deps;
  const plans = new Map<string, PlatformPlan>();
  const executions = new Map<string, PlatformExecution>();
  const platformDeps: PlatformDeps = {
    nowMs: () => clock.nowMs(),
    newId: randomUUID,
    pause,
    runner,
    platforms,
    poll: async (clusterId) => {
      const { name, nodes } = getCluster(clusterId);
      deps.access.retryNow(nodes.map(({ node }) => node));
      await monitor.refresh(clusterId);
      return monitor.latest(clusterId) ?? refuse(createMessage("request/nothing-read-yet", { cluster: name }));
    },
    plan: async (clusterId, action, options) =>
      addBackupsToPlan(deps, await runner.plan(getCluster(clusterId), action, "all", "", options)),
  };
  const refuseWhileRunning = (clusterId: string): void => {
    if (platforms.findRun(clusterId)?.state === "running") refuse(createMessage("platform/busy"));
  };
  return {
    "platform:plan": async ({ clusterId, direction }) => {
      refuseWhileRunning(getCluster(clusterId).clusterId);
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
      for (const { clusterId } of plan.stages) refuseWhileRunning(clusterId);
      for (const { name } of plan.stages)
        note(name, name, [{ name: `platform ${plan.direction}`, before: null, after: fingerprint }]);
      plans.delete(planId);
      // The runs outlast this request, and the journal must name the same person for each of them.
      return new Promise((resolve, reject) => {
        runAsCaller(findCaller(), async () => {
          const execution = runPlatformPlan(platformDeps, plan, { operator: getOperatorName(deps.operator), reason });
          executions.set(planId, execution);
          resolve(execution.started);
          await execution.ended;
          executions.delete(planId);
          if (deps.core.watch) for (const { clusterId } of plan.stages) monitor.refreshSoon(clusterId);
        }).catch(reject);
      });
    },
    "platform:read": ({ clusterId }) => Promise.resolve(platforms.findRun(clusterId)),
    "platform:halt": ({ platformRunId }) => Promise.resolve(executions.get(platformRunId)?.halt()),
  };
}

function refuse(reason: Message): never {
  throw new RequestError("refused", reason);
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
