// Connects patching to the core, and answers its requests.
import { randomUUID } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { createMessage } from "../../contract/i18n/message";
import { findCommandPassword } from "../../contract/logic/command-passwords";
import { canContinuePatch, findTakeOut, isPatchActive } from "../../contract/logic/patch";
import { defaultRebootTimeoutMs, type PatchPlan, type PatchWork } from "../../contract/model/patch";
import { createSharedHandlerFunctions } from "../inventory/request-helpers";
import { getOperatorName } from "../ipc/caller";
import { RequestError, type IpcRequestHandlers } from "../ipc/dispatch";
import type { LossScene } from "../readiness/loss";
import { hasMisplacedReboot, splitOffReboot } from "../recovery/plan/custom-command";
import { takeReadings, tryHosts, type PatchFacts } from "./collect";
import { createPatchController, refuse, toPatchRun, type PatchController } from "./controller";
import type { PatchDeps } from "./deps";
import { digestSetup, listFaults } from "./gates";
import type { ApprovedLimits, PatchChoices } from "./plan";
import { listAffectedClusters, listClustersOn, readScene } from "./read";
import { draftWithRetries } from "./retry-hosts";
import type { StoredPatch } from "./store";

export interface Patching extends Pick<PatchController, "resumeInterrupted"> {
  readonly requests: Pick<IpcRequestHandlers, Extract<keyof IpcRequestHandlers, `patch:${string}`>>;
  close(): void;
}

const planTtlMs = 15 * 60_000;

export function startPatching(services: Omit<PatchDeps, "pause" | "closing" | "getCluster">): Patching {
  const closing = new AbortController();
  const { getCluster } = createSharedHandlerFunctions(services);
  const deps: PatchDeps = { ...services, pause, closing: closing.signal, getCluster };
  const controller = createPatchController(deps);
  return {
    requests: { ...createPlanHandlers(deps, controller), ...createRunHandlers(deps, controller) },
    resumeInterrupted: () => controller.resumeInterrupted(),
    close: () => closing.abort(),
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
    const { facts, draft } = await draftWithRetries(collect, nodes, choices);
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
      const run = await controller.start({
        ...patch,
        reason,
        operator: getOperatorName(deps.operator),
        approvedAt: deps.clock.nowMs(),
      });
      await controller.replaceEarlier(patch);
      return run;
    },
  };
}

function createRunHandlers(deps: PatchDeps, controller: PatchController): Omit<Patching["requests"], PlanRequestName> {
  const readAffected = (nodes: readonly string[]): Promise<LossScene> =>
    readScene(deps, listAffectedClusters(deps.inventory.read(), nodes));
  const find = (patchId: string): StoredPatch =>
    controller.list().find((one) => one.patchId === patchId) ?? refuse(createMessage("patch/unknown", { id: patchId }));
  return {
    "patch:list": ({ patchId }) =>
      Promise.resolve(
        controller
          .list()
          .filter((one) => one.patchId.startsWith(patchId ?? ""))
          .map(toPatchRun),
      ),
    "patch:pause": async ({ patchId }) => controller.pause(find(patchId).patchId),
    "patch:continue": async ({ patchId, lastStartAt }) => {
      const scene = await readAffected(find(patchId).hosts.map(({ node }) => node));
      const patch = find(patchId);
      if (patch.isReturning) refuse(createMessage("patch/returning"));
      if (isPatchActive(patch)) return toPatchRun(patch);
      if (!canContinuePatch(patch)) refuse(createMessage("patch/ended"));
      const approved = (patch.work.lastStartAt ?? 0) > deps.clock.nowMs() ? patch.work.lastStartAt : null;
      audit(deps, patch, "continued");
      return controller.start({
        ...reopen(deps, patch, scene),
        work: { ...patch.work, lastStartAt: lastStartAt ?? approved },
      });
    },
    "patch:return": async ({ node, returnsRoles }) => {
      requireServersOn(deps, [node]);
      const scene = await readAffected([node]);
      const earlier = findTakeOut(controller.list(), node);
      if (earlier?.isReturning === true && isPatchActive(earlier)) return toPatchRun(earlier);
      const patch = earlier ?? buildWait(deps, node, scene);
      audit(deps, patch, "returned");
      return controller.start({
        ...reopen(deps, patch, scene),
        isReturning: true,
        hosts: patch.hosts.map((host) => ({ ...host, state: "out" })),
        work: { ...patch.work, returnsRoles },
      });
    },
  };
}

function requireServersOn({ inventory }: PatchDeps, nodes: readonly string[]): void {
  const known = new Set(inventory.read().flatMap(({ members }) => members.map(({ node }) => node)));
  const node = nodes.find((one) => !known.has(one));
  if (node !== undefined) throw new RequestError("not-found", createMessage("request/node-unknown", { node }));
}

/** A reboot on the command's last line is the same as asking for one. */
function checkWork(asked: PatchWork): PatchWork {
  const command = asked.command.replaceAll("\r\n", "\n").trim();
  const password = findCommandPassword(command);
  if (password !== null) refuse(password);
  if (hasMisplacedReboot(command)) refuse(createMessage("recovery/reboot-not-last"));
  if (command === "" && !asked.reboots) refuse(createMessage("patch/no-work"));
  const { before, reboot } = splitOffReboot(command);
  return { ...asked, command: before, reboots: asked.reboots || reboot !== "" };
}

function buildTakeOut(outForMs: number): PatchWork {
  return {
    command: "",
    reboots: false,
    rebootTimeoutMs: defaultRebootTimeoutMs,
    returnsRoles: true,
    lastStartAt: null,
    outForMs,
  };
}

function buildPatch(
  deps: PatchDeps,
  { work, waves, leftOut }: Pick<PatchPlan, "work" | "waves" | "leftOut">,
  limits: ApprovedLimits,
  scene: LossScene,
): StoredPatch {
  const nodes = waves.flatMap(({ hosts }) => hosts.map(({ node }) => node));
  const known = listFaults(scene).filter(({ downOn = "" }) => !nodes.includes(downOn));
  return {
    patchId: randomUUID(),
    state: "running",
    work,
    operator: getOperatorName(deps.operator),
    reason: "",
    approvedAt: deps.clock.nowMs(),
    updatedAt: deps.clock.nowMs(),
    waves,
    hosts: nodes.map((node) => ({ node, state: "waiting", before: null, after: null })),
    leftOut,
    interruptions: [],
    waitsFor: [],
    problems: [],
    remains: [],
    limits,
    knownFaults: known.map(({ key }) => key),
    setup: digestSetup(listClustersOn(deps.inventory.read(), nodes)),
    stopped: [],
    draining: [],
    formerLeaders: [],
    windows: [],
    isReturning: false,
  };
}

/** The return of a host that was not taken out has nothing to start. */
function buildWait(deps: PatchDeps, node: string, scene: LossScene): StoredPatch {
  const clusters = listClustersOn(deps.inventory.read(), [node]).map(({ name }) => name);
  const plan = { work: buildTakeOut(0), waves: [{ hosts: [{ node, clusters }], moves: [] }], leftOut: [] };
  return buildPatch(deps, plan, { harms: [], outages: [], stayingLeaders: [] }, scene);
}

/** Whoever continues has seen the findings that stopped it, and may have corrected a setting. */
function reopen({ inventory }: PatchDeps, patch: StoredPatch, scene: LossScene): StoredPatch {
  const seen = listFaults(scene).filter(
    ({ name, message, downOn }) =>
      downOn === undefined && patch.problems.some((one) => one.name === name && one.message.code === message.code),
  );
  const knownFaults = [...patch.knownFaults, ...seen.map(({ key }) => key)];
  const setup = digestSetup(
    listClustersOn(
      inventory.read(),
      patch.hosts.map(({ node }) => node),
    ),
  );
  return { ...patch, state: "running", problems: [], knownFaults, setup };
}

function audit(deps: PatchDeps, { patchId, hosts }: StoredPatch, after: string): void {
  const { note } = createSharedHandlerFunctions(deps);
  for (const { name } of listClustersOn(
    deps.inventory.read(),
    hosts.map(({ node }) => node),
  ))
    note(name, name, [{ name: `patch ${patchId.slice(0, 8)}`, before: null, after }]);
}
