// Connects patching to the core, and answers its requests.
import { randomUUID } from "node:crypto";
import { createMessage } from "../../../contract/i18n/message";
import { computeApprovalMs } from "../../../contract/logic/patch";
import type { PatchPlan } from "../../../contract/model/patch";
import { createSharedHandlerFunctions } from "../../fleet/inventory/request-helpers";
import { getOperatorName } from "../../base/ipc/caller";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import { refuse } from "../shared/controller";
import { audit, buildPatch, buildTakeOut, checkWork, requireServersOn } from "./build";
import { takeReadings, tryHosts, type PatchFacts } from "./collect";
import { createPatchController, type PatchController } from "./controller";
import { inheritDebts } from "./debts";
import type { PatchDeps } from "./deps";
import { listNodes } from "./execution";
import type { PatchChoices } from "./plan";
import { listClustersOn } from "./read";
import { draftWithRetries } from "./retry-hosts";
import type { StoredPatch } from "./record";

export interface Patching extends Pick<PatchController, "resumeInterrupted"> {
  readonly requests: Pick<IpcRequestHandlers, Extract<keyof IpcRequestHandlers, `patch:${string}`>>;
}

const planTtlMs = 15 * 60_000;

export function startPatching(services: Omit<PatchDeps, "getCluster">): Patching {
  const { getCluster } = createSharedHandlerFunctions(services);
  const deps: PatchDeps = { ...services, getCluster };
  const controller = createPatchController(deps);
  return {
    requests: { ...createPlanHandlers(deps, controller), ...createRunHandlers(controller) },
    resumeInterrupted: () => controller.resumeInterrupted(),
  };
}

type PlanRequestName = "patch:plan" | "patch:plan-take-out" | "patch:approve";

function createPlanHandlers(deps: PatchDeps, controller: PatchController): Pick<IpcRequestHandlers, PlanRequestName> {
  const drafts = new Map<string, { readonly plan: PatchPlan; readonly patch: StoredPatch }>();

  async function makePlan(nodes: readonly string[], choices: PatchChoices): Promise<PatchPlan> {
    deps.fleet.syncInventory();
    requireServersOn(deps, nodes);
    controller.refuseWhileBusy(nodes);
    const collect = async (tried: readonly string[]): Promise<PatchFacts> =>
      tryHosts(deps, await takeReadings(deps, tried, choices.work), tried, choices.work);
    const clusterIds = listClustersOn(deps.inventory.read(), nodes).map(({ clusterId }) => clusterId);
    const listOwedRoles = (): StoredPatch["formerLeaders"] => inheritDebts(controller.list(), clusterIds).formerLeaders;
    // The readings of the plan may show that somebody has returned a role.
    const { facts, draft } = await draftWithRetries(collect, nodes, { ...choices, listOwedRoles });
    const plan = { ...draft.plan, planId: randomUUID(), expiresAt: deps.clock.nowMs() + planTtlMs };
    for (const [planId, one] of drafts) if (one.plan.expiresAt < deps.clock.nowMs()) drafts.delete(planId);
    drafts.set(plan.planId, { plan, patch: buildPatch(deps, plan, draft.limits, facts.scene) });
    return plan;
  }

  return {
    "patch:plan": async ({ nodes, includes, maxParallel, ...asked }) => {
      const stray = includes.find((one) => !nodes.includes(one));
      if (stray !== undefined) refuse(createMessage("patch/not-selected", { node: stray }));
      return makePlan([...new Set(nodes)], { work: checkWork({ ...asked, outForMs: null }), includes, maxParallel });
    },
    "patch:plan-take-out": ({ node, forMs, acceptsOutage }) =>
      makePlan([node], { work: buildTakeOut(forMs), includes: acceptsOutage ? [node] : [], maxParallel: 1 }),
    "patch:approve": async ({ planId, fingerprint, typed, reason }) => {
      const { plan, patch } = drafts.get(planId) ?? refuse(createMessage("recovery/plan-gone"));
      if (plan.waves.length === 0) refuse(createMessage("patch/plan.empty"));
      if (fingerprint !== plan.fingerprint) refuse(createMessage("recovery/not-this-plan"));
      if (deps.clock.nowMs() > plan.expiresAt) refuse(createMessage("recovery/plan-expired"));
      if (typed !== plan.confirmation.text) refuse(createMessage("recovery/not-confirmed"));
      drafts.delete(planId);
      audit(deps, patch, fingerprint);
      const approvedAt = deps.clock.nowMs();
      const clusterIds = listClustersOn(deps.inventory.read(), listNodes(patch)).map(({ clusterId }) => clusterId);
      const run = await controller.start({
        ...patch,
        ...inheritDebts(controller.list(), clusterIds),
        reason,
        operator: getOperatorName(deps.operator),
        approvedAt,
        expiresAt: approvedAt + computeApprovalMs(patch.work, approvedAt),
      });
      await controller.replaceEarlier({ ...patch, clusterIds });
      return run;
    },
  };
}

function createRunHandlers(controller: PatchController): Omit<Patching["requests"], PlanRequestName> {
  const { reopening } = controller;
  return {
    "patch:list": ({ patchId }) =>
      Promise.resolve(
        controller
          .list()
          .filter((one) => one.operationId.startsWith(patchId ?? ""))
          .map((one) => controller.toRun(one)),
      ),
    "patch:continue": ({ patchId, ...change }) => reopening.resume(patchId, change),
    "patch:return": ({ node, returnsRoles }) => reopening.returnHost(node, returnsRoles),
  };
}
