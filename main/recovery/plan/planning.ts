import { createHash } from "node:crypto";
import type { Cluster } from "../../../contract/model/inventory";
import { redact } from "../../../contract/logic/redact";
import type { Confirmation, Plan, PlanStep, PlanUndo, Risk, RunRecord } from "../../../contract/model/recovery";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import { turnsLeftBy } from "../../../contract/logic/turns";
import type { Condition, Operation, Effect, PlannedSteps, RecoveryAction, Step } from "../../engine/engine";
import { lookAt, lookFrom, observeFresh, type LookParts } from "../execute/look";
import type { Performer } from "../ports";
import { commandWarnings, isOwnCommand, rebootObjections, takesCommand, withCommand } from "./own-command";
import { atOnceOf, fencedAt, recentOn, stepsToUndo, undoObstacle } from "./guards";
import { wasSent } from "../journal/run-state";

/** A plan together with the effects that it would send. It stays in the core; the UI receives only the plan. */
export interface Draft {
  readonly plan: Plan;
  readonly cluster: Cluster;
  readonly effects: readonly Effect[];
  readonly verifyWithinMs: number;
}

export type Drafted = { readonly draft: Draft } | { readonly objections: readonly Sentence[] };

/** A plan expires after this long, because the cluster state that it was based on is out of date. */
const planLivesMs = 15 * 60_000;
/** An undo needs little time for verification, because its steps have already been verified individually. */
const undoVerifyMs = 60_000;
/** After this many runs of one action on one target within a day, the confirmation text includes the run count. */
export const runsADay = 2;

export interface PlanningParts extends LookParts {
  readonly performer: Performer;
  readonly newId: () => string;
  /** Lists the servers on a host across all clusters, each labelled with its cluster name. */
  readonly serversOn: (node: string) => readonly string[];
  /** Returns the SSH route to a node, and whether it was taken from an open connection. */
  readonly reachedAs: (cluster: Cluster, node: string) => Promise<{ readonly way: string; readonly isOpen: boolean }>;
}

/** The parameters of a request to plan a recovery. */
export interface Wish {
  readonly action: string;
  readonly target: string;
  /** The user's custom command to run while each server is stopped, or an empty string. */
  readonly command: string;
  /** Members to skip, because an earlier run has already processed them. */
  readonly leftOut: readonly string[];
  /** Warnings about the earlier run that this plan continues. */
  readonly told?: readonly Sentence[];
}

/**
 * Polls the cluster and builds a plan from its current state, or returns the blockers. An unmet condition in `restsOn`
 * is reported before any other blocker.
 */
export function draftPlan(
  parts: PlanningParts,
  cluster: Cluster,
  { action, target, command, leftOut, told = [] }: Wish,
  runs: readonly RunRecord[],
  restsOn: readonly Condition[],
): Promise<Drafted> {
  return parts.engineOf(cluster).open(async (engine): Promise<Drafted> => {
    const recovery = engine.recoveries.find((one) => one.action === action);
    if (recovery === undefined) return { objections: [sentence("recovery/action-unknown", { action })] };
    const snapshot = await observeFresh(parts, engine, cluster);
    const changed = lookFrom(engine, snapshot).missing(restsOn);
    if (changed !== null) return { objections: [changed] };
    const objections = objectionsTo(recovery, snapshot, target);
    if (objections.length > 0) return { objections };
    const made = afterFence(recovery.plan(snapshot, target), recovery, engine.recoveries, runs, target);
    const { warnings, assumptions, goal, watchMs = 0, risk = recovery.risk } = made;
    const left = made.steps.filter(({ turnOf }) => turnOf === undefined || !leftOut.includes(turnOf));
    const steps = command === "" ? left : withCommand(left, command);
    if (steps.length === 0 && left.length > 0) return { objections: [sentence("recovery/no-place-for-command")] };
    const late = [...(made.objections ?? []), ...rebootObjections(steps, command, parts.serversOn)];
    if (late.length > 0) return { objections: late };
    if (steps.length === 0) return { objections: [sentence("recovery/nothing-to-do")] };
    const unfounded = lookFrom(engine, snapshot).missing(assumptions);
    if (unfounded !== null) return { objections: [unfounded] };
    const often = recentOn(runs, action, target, parts.clock.nowMs()).length;
    return planned(parts, cluster, steps, recovery.verifyWithinMs, {
      action,
      target,
      risk,
      undoes: null,
      warnings: [
        ...(often >= runsADay ? [sentence("recovery/often", { count: often, target })] : []),
        ...(command === "" ? [] : commandWarnings(steps)),
        ...told,
        ...warnings,
      ],
      // A resumed rolling operation must use the same command as before, so the command cannot be edited.
      command: takesCommand(left) && leftOut.length === 0 ? command : null,
      ...(steps.some(({ turnOf }) => turnOf !== undefined) && { rolling: { leftOut: [...leftOut], command } }),
      assumptions: [...assumptions],
      goal: [...goal],
      watchMs,
      confirmation: confirmationOf(risk, often, cluster, action, target),
    });
  });
}

/**
 * Raises the risk of starting a fenced member, because that discards the writes that only this member has. Only the
 * journal shows that it was fenced; the readings do not.
 */
function afterFence<S>(
  made: PlannedSteps,
  recovery: RecoveryAction<S>,
  all: readonly RecoveryAction<S>[],
  runs: readonly RunRecord[],
  member: string,
): PlannedSteps {
  const fences = all.filter(({ byItself }) => byItself?.kind === "fence").map(({ action }) => action);
  const at = recovery.byItself?.kind === "start" ? fencedAt(runs, fences, member) : null;
  return at === null
    ? made
    : { ...made, risk: "R3", warnings: [sentence("recovery/warning.fenced", { member, at }), ...made.warnings] };
}

/**
 * Builds the request that resumes a rolling operation, or returns the reason that it cannot be resumed. Other
 * recoveries may have run in between, to fix the problem that stopped it.
 */
export function restOf(run: RunRecord, runs: readonly RunRecord[]): Wish | Sentence {
  const { action, target, rolling } = run;
  const turns = turnsLeftBy(run);
  if (turns === null || rolling === undefined) return sentence("recovery/no-rest");
  const later = runs.slice(runs.findIndex(({ runId }) => runId === run.runId) + 1);
  if (later.some((one) => one.action === action && one.steps.some(wasSent))) return sentence("recovery/rest-overtaken");
  const again = run.steps
    .filter((one) => isOwnCommand(one.step) && wasSent(one) && turns.left.includes(one.step.turnOf ?? ""))
    .slice(0, 1)
    .map(({ step: { node } }) => sentence("recovery/warning.command-again", { node }));
  const told = [...again, sentence("recovery/warning.left-out", { members: turns.done.join(", ") })];
  return { action, target, command: rolling.command, leftOut: turns.done, told };
}

/** Plans the undo of a run from the run's record and fresh readings. */
export async function draftUndo(
  parts: PlanningParts,
  cluster: Cluster,
  run: RunRecord,
  runs: readonly RunRecord[],
  restsOn: readonly Condition[] = [],
): Promise<Drafted> {
  const obstacle = undoObstacle(run, runs, parts.clock.nowMs());
  if (obstacle !== null) return { objections: [obstacle] };
  const undos = stepsToUndo(run).map(({ undo }) => undo);
  const look = await lookAt(parts, cluster);
  const changed = look.missing(restsOn);
  if (changed !== null) return { objections: [changed] };
  const left = undos.filter(({ postconditions }) => look.missing(postconditions) !== null);
  const first = left[0];
  if (first === undefined) return { objections: [sentence("recovery/undo-already")] };
  const unread = look.missing([...first.preconditions, ...first.awaited]);
  // If the full preconditions cannot be confirmed, use the weaker set and require the operator to attest to the rest.
  const needed = [...(unread === null ? first.preconditions : atOnceOf(first)), ...first.awaited];
  const unsafe = look.missing(needed);
  if (unsafe !== null) return { objections: [unread ?? unsafe] };
  const reason = sentence("recovery/undo-of-undo");
  const steps = undos.map((undo): Step => ({
    ...undo,
    preconditions: unread === null ? undo.preconditions : atOnceOf(undo),
    effect: undo.effect as Effect,
    changes: true,
    undo: { kind: "none", reason },
  }));
  const { action, target } = run;
  const risk = unread === null ? run.risk : "R3";
  return planned(parts, cluster, steps, undoVerifyMs, {
    action,
    target,
    risk,
    undoes: run.runId,
    command: null,
    warnings: unread === null ? [] : [unread, sentence("recovery/undo-attested")],
    assumptions: needed,
    goal: run.origin,
    watchMs: 0,
    confirmation: confirmationOf(risk, 0, cluster, "undo", target),
  });
}

type Framed = Omit<Plan, "planId" | "clusterId" | "steps" | "fingerprint" | "madeAt" | "expiresAt">;

async function planned(
  parts: PlanningParts,
  cluster: Cluster,
  steps: readonly Step[],
  verifyWithinMs: number,
  framed: Framed,
): Promise<Drafted> {
  const unverified = await verifySteps(parts, steps);
  if (unverified.length > 0) return { objections: unverified };
  const takingBack = whichTakeBack(steps);
  const shown = await Promise.all(
    steps.map(async (step, at) => ({ ...(await showStep(parts, cluster, step)), takesBack: takingBack[at] === true })),
  );
  const secret = shown.find((step) => redact(step.shown) !== step.shown);
  if (secret !== undefined) return { objections: [sentence("recovery/shows-secret", { node: secret.node })] };
  const madeAt = parts.clock.nowMs();
  const plan: Plan = {
    ...framed,
    planId: parts.newId(),
    clusterId: cluster.clusterId,
    steps: shown,
    fingerprint: fingerprintOf(cluster, framed, shown),
    madeAt,
    expiresAt: madeAt + planLivesMs,
  };
  return { draft: { plan, cluster, effects: steps.map(({ effect }) => effect), verifyWithinMs } };
}

/** Every plan passes here, so no engine can offer a stop or a start that was not checked on its host. Rollbacks are checked too. */
async function verifySteps({ performer }: PlanningParts, steps: readonly Step[]): Promise<readonly Sentence[]> {
  const commands = steps
    .flatMap((step): readonly Operation[] => (step.undo.kind === "by" ? [step, step.undo] : [step]))
    .filter(({ effect }) => effect.kind === "run");
  const checks = [...new Set(commands.map(({ node }) => node))].map((node) =>
    performer.verify(
      node,
      commands.filter((one) => one.node === node).map(({ effect }) => effect),
    ),
  );
  return (await Promise.all(checks)).flat();
}

/**
 * Flags the steps whose failure triggers a rollback: from a step that the run must not end on, through the next
 * irreversible step.
 */
function whichTakeBack(steps: readonly Step[]): readonly boolean[] {
  let isOpen = false;
  return steps.map(({ takesBack, undo }) => {
    const does = isOpen || takesBack === true;
    isOpen = does && undo.kind !== "none";
    return does;
  });
}

function objectionsTo<S>(recovery: RecoveryAction<S>, snapshot: S, target: string): readonly Sentence[] {
  const general = recovery.objections(snapshot);
  const own = recovery.targets(snapshot).find((one) => one.target === target);
  return own === undefined
    ? [...general, sentence("recovery/target-unknown", { target })]
    : [...general, ...own.objections];
}

async function showStep(parts: PlanningParts, cluster: Cluster, step: Step): Promise<Omit<PlanStep, "takesBack">> {
  return {
    ...(await showOperation(parts, cluster, step)),
    changes: step.changes,
    undo: await showUndo(parts, cluster, step),
    withinMs: step.withinMs ?? null,
    ...(step.turnOf !== undefined && { turnOf: step.turnOf }),
    ...(step.reboots && { reboots: true }),
  };
}

async function showUndo(parts: PlanningParts, cluster: Cluster, { undo }: Step): Promise<PlanUndo> {
  if (undo.kind === "needless") return undo;
  if (undo.kind === "none") return { ...undo, unlessSaid: undo.unlessSaid ?? null };
  const { effect, atOnce, endedBy = [] } = undo;
  const shown = await showOperation(parts, cluster, undo);
  return { kind: "by", ...shown, effect, atOnce: atOnce === undefined ? null : [...atOnce], endedBy: [...endedBy] };
}

async function showOperation(
  { performer, reachedAs }: PlanningParts,
  cluster: Cluster,
  { title, node, effect, deadlineMs, preconditions, awaited = [], postconditions }: Operation,
): Promise<Omit<PlanStep, "changes" | "undo" | "takesBack" | "withinMs">> {
  const { way, isOpen } = await reachedAs(cluster, node);
  return {
    title,
    node,
    reachedAs: way,
    isConnected: isOpen,
    runsAs: performer.account(node, effect),
    shown: performer.show(node, effect),
    isRemembered: effect.kind === "run",
    deadlineMs,
    preconditions: [...preconditions],
    awaited: [...awaited],
    postconditions: [...postconditions],
  };
}

function confirmationOf(risk: Risk, often: number, { name }: Cluster, action: string, target: string): Confirmation {
  // The confirmation text is a whole line so that it cannot be typed out of habit. The plan's warnings explain the
  // risk.
  const line = `${name}: ${action.split("/")[1] ?? action} ${target}`;
  if (often >= runsADay)
    return {
      kind: "type",
      text: risk === "R3" ? `${line}, run ${often + 1}` : `${name}: run ${often + 1} on ${target}`,
    };
  if (risk === "R0" || risk === "R1") return { kind: "click" };
  return { kind: "type", text: risk === "R2" ? name : line };
}

/**
 * Hashes every byte that the plan would send, with the target nodes, accounts, postconditions, risk and goal.
 * Timestamps are excluded.
 */
export function fingerprintOf(
  cluster: Cluster,
  { action, target, risk, undoes, goal }: Pick<Plan, "action" | "target" | "risk" | "undoes" | "goal">,
  steps: readonly PlanStep[],
): string {
  const sent = steps.map(
    ({ node, reachedAs, runsAs, shown, deadlineMs, postconditions, undo, takesBack, withinMs }) => [
      node,
      reachedAs,
      runsAs,
      shown,
      deadlineMs,
      postconditions,
      undo.kind === "by" ? [undo.node, undo.runsAs, undo.shown, undo.deadlineMs, undo.postconditions] : undo.kind,
      takesBack,
      withinMs,
    ],
  );
  return createHash("sha256")
    .update(JSON.stringify([cluster.clusterId, action, target, risk, undoes, goal, sent]))
    .digest("hex");
}

/** Describes how the reviewed plan differs from the plan that would run now, or returns null if they match. */
export function differenceOf(seen: Plan, now: Plan): Sentence | null {
  if (seen.fingerprint === now.fingerprint) return null;
  if (seen.risk !== now.risk) return sentence("recovery/plan-risk-changed", { before: seen.risk, after: now.risk });
  const at = seen.steps.findIndex((step, index) => asSent(step) !== asSent(now.steps[index]));
  const before = seen.steps[at];
  const after = now.steps[at];
  if (before === undefined)
    return sentence("recovery/plan-changed", { before: seen.steps.length, after: now.steps.length });
  return sentence("recovery/plan-step-changed", {
    step: at + 1,
    before: asSent(before),
    after: asSent(after),
  });
}

function asSent(step: PlanStep | undefined): string {
  return step === undefined ? "—" : `${step.node} (${step.reachedAs}): ${step.shown}`;
}
