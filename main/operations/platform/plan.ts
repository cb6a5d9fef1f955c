import { createHash } from "node:crypto";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { Assessment } from "../../../contract/model/assessment";
import type { Cluster } from "../../../contract/model/inventory";
import type { PlatformDirection, PlatformPlan, PlatformStage } from "../../../contract/model/platform";
import type { Plan, PlanResponse, PlanStep, RecoveryOptionValues, RunRecord } from "../../../contract/model/recovery";
import { hasRecoveryTrait, findOffer } from "../../../contract/logic/traits";
import { savedDependentsCode } from "./dependents";
import { findServiceFault, listStoppedMembers, measureAbsence } from "../../monitor/problems/service-fault";
import { findNewRunBlocker } from "../../recovery/runner/plan/guards";
import type { RecoveryRunner } from "../../recovery/runner/runner";
import type { PlatformGraph } from "../../fleet/inventory/platform-graph";
import { buildResumeOptions, isStartOrStop } from "./planned-stops";
import type { PlannedStops } from "./stop-store";

export interface PlatformDeps {
  readonly nowMs: () => number;
  readonly newId: () => string;
  readonly pause: (ms: number) => Promise<void>;
  readonly runner: Pick<RecoveryRunner, "runs">;
  readonly plannedStops: Pick<PlannedStops, "find">;
  readonly poll: (clusterId: string) => Promise<Assessment>;
  readonly plan: (clusterId: string, action: string, options?: RecoveryOptionValues) => Promise<PlanResponse>;
}

const planTtlMs = 15 * 60_000;
const repollPausesMs = [1_000, 4_000];

/** Plans from fresh readings, so the plan after an interruption covers exactly what is left. */
export async function planPlatform(
  deps: PlatformDeps,
  graph: PlatformGraph,
  direction: PlatformDirection,
): Promise<PlatformPlan> {
  const ordered = direction === "start" ? graph.clusters : graph.clusters.toReversed();
  const drafts = await Promise.all(
    ordered.map((cluster) => planStage(deps, cluster, direction, graph.listRequired(cluster.clusterId).length > 0)),
  );
  const stages: PlatformStage[] = [];
  for (const draft of drafts) {
    // Hosts are switched off after a stop, so it ends at its first failure. A start goes on with whatever can run.
    const after = (direction === "start" ? graph.listRequired(draft.clusterId) : stages).map(
      ({ clusterId }) => clusterId,
    );
    const missing = stages.find(
      ({ clusterId, isLeftOut }) => direction === "start" && isLeftOut && after.includes(clusterId),
    );
    stages.push({
      ...draft,
      after,
      ...(missing && {
        plans: [],
        isLeftOut: true,
        notes: [createMessage("platform/waits-for", { name: missing.name })],
      }),
    });
  }
  const plans = stages.flatMap((one) => one.plans);
  const risk = plans.some((one) => one.risk === "R3") ? "R3" : "R2";
  const names = stages
    .filter(({ isLeftOut }) => isLeftOut)
    .map(({ name }) => name)
    .join(", ");
  const isRefused = names !== "" && (direction === "stop" || plans.length === 0);
  const risky = stages.filter((one) => one.plans.some((plan) => plan.risk === "R3")).map(({ name }) => name);
  return {
    planId: deps.newId(),
    direction,
    stages,
    risk,
    fingerprint: createHash("sha256")
      .update(JSON.stringify([direction, plans.map(({ fingerprint }) => fingerprint)]))
      .digest("hex"),
    confirmation: {
      kind: "type",
      text: `${direction} platform${risky.length === 0 ? "" : `, risk data of ${risky.join(", ")}`}`,
    },
    warnings: [
      ...(names === "" || isRefused ? [] : [createMessage("platform/left-out", { names })]),
      ...plans.flatMap(({ warnings }) => warnings.filter(({ code }) => code === "recovery/often")).slice(0, 1),
    ],
    objections: isRefused ? [createMessage(`platform/refused.${direction}`, { names })] : [],
    expiresAt: deps.nowMs() + planTtlMs,
  };
}

/** One failed poll leaves no cluster out, because a host that has just booted may refuse or delay the first login. */
async function pollUntilRead(deps: PlatformDeps, clusterId: string): Promise<Assessment> {
  let assessment = await deps.poll(clusterId);
  for (const pauseMs of repollPausesMs) {
    if (assessment.members.every(({ role }) => role.state === "known")) break;
    await deps.pause(pauseMs);
    assessment = await deps.poll(clusterId);
  }
  return assessment;
}

async function planStage(
  deps: PlatformDeps,
  { clusterId, name }: Cluster,
  direction: PlatformDirection,
  hasDependencies: boolean,
): Promise<Omit<PlatformStage, "after">> {
  const assessment = await pollUntilRead(deps, clusterId);
  const stage = { clusterId, name, plans: [], isLeftOut: false, acknowledges: [] };
  const offer = findOffer(assessment, `cluster-${direction}`);
  // What a cluster relies on must not be stopped while that cluster keeps running.
  const blocksStop = direction === "stop" && hasDependencies && measureAbsence(assessment) < 1;
  if (offer === undefined)
    return { ...stage, isLeftOut: blocksStop, notes: [createMessage(`platform/unsupported.${direction}`)] };
  const savepoints = direction === "start" ? buildResumeOptions(deps.plannedStops.find(clusterId)) : undefined;
  const resume = findOffer(assessment, "resumes-jobs")?.action;
  const responses = [
    ...(offer.targets.length > 0 ? [await deps.plan(clusterId, offer.action)] : []),
    ...(savepoints === undefined || resume === undefined ? [] : [await deps.plan(clusterId, resume, savepoints)]),
  ].filter((one) => !isNeedless(one));
  const isResumed = responses.some((one) => one.state === "refused" || one.plan.action === resume);
  const unresumed =
    savepoints === undefined || isResumed ? [] : [createMessage("platform/jobs-not-resumed", savepoints)];
  if (responses.length === 0) {
    const isUnreachable = measureAbsence(assessment) === 1 && listStoppedMembers(assessment).length === 0;
    return {
      ...stage,
      isLeftOut: isUnreachable,
      notes: [createMessage(isUnreachable ? "platform/unreachable" : `platform/needless.${direction}`), ...unresumed],
    };
  }
  const runs = deps.runner.runs(clusterId);
  const earlier = runs.filter(isAcknowledgedByApproval);
  const blocker = findNewRunBlocker(
    runs.filter((one) => !earlier.includes(one)),
    deps.nowMs(),
  );
  const objections = [
    ...responses.flatMap((one) => (one.state === "refused" ? one.objections : [])),
    ...(blocker === null ? [] : [blocker]),
  ];
  // A cluster that serves without a member that cannot start does not hold up the others.
  if (objections.length > 0)
    return {
      ...stage,
      notes: objections,
      isLeftOut: direction === "stop" || savepoints !== undefined || findServiceFault(assessment) !== undefined,
    };
  return {
    ...stage,
    plans: responses.flatMap((one) => (one.state === "planned" ? [omitSavedDependents(one.plan)] : [])),
    acknowledges: earlier.map(({ runId }) => runId),
    notes: earlier
      .filter(({ state }) => state !== "done")
      .map(({ action: own, approvedAt }) => createMessage("platform/continues", { action: own, at: approvedAt }))
      .concat(unresumed),
  };
}

/** The platform's plan stops the saved dependents first. */
function omitSavedDependents(plan: Plan): Plan {
  return { ...plan, warnings: plan.warnings.filter(({ code }) => code !== savedDependentsCode) };
}

/** Starting or stopping a server twice does no harm. A job that may have been submitted or ended needs an operator's look. */
function isAcknowledgedByApproval(run: RunRecord): boolean {
  const isJobInDoubt =
    run.state === "in-doubt" &&
    (hasRecoveryTrait(run, "resumes-jobs") ||
      run.steps.some(({ step, state }) => step.task?.kind === "save-job" && state === "unknown"));
  return (
    isStartOrStop(run) &&
    run.endedAt !== null &&
    run.acknowledgement === null &&
    run.state !== "refused" &&
    !isJobInDoubt
  );
}

export function isNeedless(response: PlanResponse): boolean {
  return (
    response.state === "refused" &&
    response.objections.every(({ code }) => code === "recovery/target-unknown" || code === "recovery/nothing-to-do")
  );
}

/**
 * A cluster is planned again at its turn, when the clusters before it have changed. Returns null if the approval covers
 * the new plan: it may leave out commands, such as the start of a server that came up by itself, but it may not add or
 * reorder any, or have an effect that was not shown.
 */
export function findUnapprovedChange(approved: Plan, fresh: Plan): Message | null {
  if (approved.fingerprint === fresh.fingerprint) return null;
  // An age, such as that of a running backup, grows without changing the effect.
  const summarizeEffect = ({ kind, message, lostBytes }: NonNullable<Plan["effects"]>[number]): string =>
    JSON.stringify([kind, message.code, { ...message.facts, ageMs: null }, lostBytes]);
  const shown = new Set(approved.effects?.map(summarizeEffect));
  const effect = fresh.effects?.find((one) => !shown.has(summarizeEffect(one)));
  if (effect !== undefined) return effect.message;
  const summarize = ({ node, reachedAs, runsAs, shown: command, undo, wrongRole }: PlanStep): string =>
    JSON.stringify([node, reachedAs, runsAs, command, undo.kind === "by" && undo.shown, wrongRole?.stop.shown]);
  const commands = approved.steps.map(summarize);
  let next = 0;
  for (const step of fresh.steps.filter(({ changes }) => changes)) {
    next = commands.indexOf(summarize(step), next) + 1;
    if (next === 0) return step.title;
  }
  return null;
}
