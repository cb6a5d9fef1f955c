import type { Cluster } from "../../../../contract/model/inventory";
import { redactNamedSecrets } from "../../../../contract/logic/redact";
import { listRecoveryOptionErrors } from "../../../../contract/logic/recovery-options";
import type { RepeatedRunFacts } from "../../../../contract/model/message-facts";
import type {
  PlanConfirmationMethod,
  RecoveryOptionValues,
  Plan,
  RecoveryRiskLevel,
  RunRecord,
  RunStep,
} from "../../../../contract/model/recovery";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { addDeferredFenceWarnings } from "./deferred-fence-warnings";
import { createWarning, type Warning } from "../../../../contract/model/warning";
import { getRollingProgress } from "../../../../contract/logic/rolling-progress";
import {
  type Condition,
  type CommandWithConditions,
  type RecoveryStepCommand,
  type PlannedSteps,
  type RecoveryAction,
  type Step,
  preferredSuccessorOption,
} from "../../../engines/api/recovery";
import type { Engine } from "../../../engines/api/engine";
import type { SettingFields } from "../../../engines/api/member";
import type { Probes } from "../../../remote/probe/probe";
import type { HostCheckResult } from "../../../engines/api/start-checks";
import {
  observeCluster,
  listStepConditions,
  observeSnapshot,
  takeFreshSnapshot,
  type ObservationDeps,
} from "../execute/observe";
import {
  getRollbackPreconditions,
  findMemberFencingTime,
  listRecentRuns,
  listStepsToUndo,
  findUndoBlocker,
} from "./guards";
import { interruptsService, listStepConsequences } from "./interruption";
import { planWithLookups } from "./lookups";
import { wasStepSent } from "../journal/run-state";
import type { LossComparison } from "../../../../contract/model/plan-effects";
import { mergeComparisons } from "../../../../contract/logic/data-loss";
import { deriveEffects, deriveRiskLevel } from "../../../../contract/logic/plan-risk";
import { mergePartialRecoveryPlans, mergeWarnings, stateEffect, warnOfEffects } from "../../../engines/api/plan-parts";
import { listContradictionBlockers } from "../../../engines/api/contradicted-settings";
import { computePlanFingerprint } from "./fingerprint";
import { showSteps, type StepDisplayDeps } from "./show-steps";
import { confirmSalvage } from "./salvage";
import { isSalvageStep } from "../../../../contract/logic/salvage";
import { listResumeData } from "./resume-data";
import { describeHandover } from "./handover";
import { describeOffClaim } from "./attested-hosts";
import type { OffClaim } from "../../../fleet/inventory/signs-of-life";
import { bindToEngine, type ComposedRecovery } from "./composed";
import type { SharedReads } from "../../../remote/ssh/shared-reads";

/**
 * A recovery plan together with the commands and API calls that it would send. The draft stays in the core process; the
 * UI receives only the plan.
 */
export interface PlanDraft {
  readonly plan: Plan;
  readonly cluster: Cluster;
  readonly effects: readonly RecoveryStepCommand[];
  readonly verifyWithinMs: number;
  /** For the journal. A plan does not carry them, because an older window refuses a plan with a key that it does not know. */
  readonly traits?: RunRecord["traits"];
  /** For each step, what the journal keeps so that the run can be resumed. */
  readonly resumeData?: readonly Pick<RunStep, "promotes" | "effect" | "pausesWrites">[];
  readonly handover?: RunRecord["handover"];
  /** For the rest of a rolling restart: the operation that it continues. */
  readonly operationId?: string | undefined;
}

export type PlanDraftResult = { readonly draft: PlanDraft } | { readonly objections: readonly Message[] };

/**
 * How long a recovery plan can be approved after it is created. After that, the cluster state that it was based on is
 * considered out of date.
 */
const planTtlMs = 15 * 60_000;
/** The timeout for the final verification of an undo. It is short because each undo step has already been verified. */
const undoVerifyMs = 60_000;
/**
 * Once an action has run this many times on the same target in 24 hours, another run needs a typed confirmation that
 * includes the run count.
 */
export const dailyRunCountWarningThreshold = 2;

export interface PlanningDeps extends ObservationDeps, StepDisplayDeps {
  readonly performer: StepDisplayDeps["performer"];
  readonly newId: () => string;
  /** Names what relies on a cluster, for a plan during which it does not serve. */
  readonly listDependentWarnings?: (cluster: Cluster) => Promise<readonly Warning[]>;
  /** Returns a refusal for each of these hosts that its peers still reach. */
  readonly listSignsOfLife?: ((cluster: Cluster, claim: OffClaim) => Promise<readonly Message[]>) | undefined;
  /** Warns of what could keep these members from starting on their hosts, such as a disk that is still full. */
  readonly listStartObstacles?: <F extends SettingFields, P extends Probes, S>(
    seen: { engine: Engine<F, P, S>; cluster: Cluster; snapshot: S },
    members: readonly string[],
  ) => Promise<readonly Warning[]>;
  /** Returns readers for a trial, which take what other trials of the same check have already asked from `reads`. */
  readonly shareHostReads?: (reads: SharedReads) => HostReaders;
}

/** All through which planning reads the hosts. */
export type HostReaders = Pick<PlanningDeps, "performer" | "listDependentWarnings" | "listStartObstacles">;

/** The parameters of a request to plan a recovery. */
export interface RecoveryPlanRequest {
  readonly action: string;
  /** Set if the action is not one of the engine's. */
  readonly composed?: ComposedRecovery;
  readonly target: string;
  readonly options?: RecoveryOptionValues;
  /** The servers to skip when resuming a rolling operation, because the earlier run already handled them. */
  readonly leftOut: readonly string[];
  /** What only the target holds, if it is a replaced leader that the plan brings back. */
  readonly comparison?: LossComparison | null;
  /** The operation of the earlier run. */
  readonly operationId?: string | undefined;
  /** Warnings about the earlier run that this plan continues. */
  readonly earlierRunWarnings?: readonly Warning[];
  /**
   * Set only for a plan that fences (shuts out) an old leader that was unreachable during a failover. Holds the ID of
   * that failover run.
   */
  readonly fencesFor?: string;
  /** The member that this failover promoted. */
  readonly promoted?: string;
  /** For the way back of a rehearsal: the member that an election should choose. */
  readonly preferredSuccessor?: string;
}

/**
 * Polls the cluster and builds a recovery plan from its current state, or returns the reasons that the recovery is
 * blocked. When replanning, `restsOn` holds the earlier plan's assumptions, which are checked first.
 */
export function draftRecoveryPlan(
  deps: PlanningDeps,
  cluster: Cluster,
  {
    action,
    composed,
    target,
    options = {},
    leftOut,
    operationId,
    earlierRunWarnings = [],
    fencesFor,
    promoted,
    comparison,
    preferredSuccessor,
  }: RecoveryPlanRequest,
  runs: readonly RunRecord[],
  requiredAssumptions: readonly Condition[],
): Promise<PlanDraftResult> {
  return deps.getEngineForCluster(cluster).open(async (engine): Promise<PlanDraftResult> => {
    const recovery = composed
      ? bindToEngine(composed, engine, target)
      : engine.recovery.actions.find((one) => one.action === action);
    if (recovery === undefined) return { objections: [createMessage("recovery/action-unknown", { action })] };
    const invalid = listRecoveryOptionErrors(recovery.options ?? [], options, recovery.textOptions);
    if (invalid.length > 0) return { objections: invalid };
    const contradictions = listContradictionBlockers(cluster);
    if (contradictions.length > 0) return { objections: contradictions };
    const snapshot = await takeFreshSnapshot(deps, engine, cluster);
    const findUnmet = async (conditions: readonly Condition[]): Promise<Message | null> =>
      (await observeSnapshot(deps, engine, snapshot, conditions)).missing(conditions);
    const changed = await findUnmet(requiredAssumptions);
    if (changed !== null) return { objections: [changed] };
    const planFence = fencesFor === undefined ? undefined : recovery.planDeferredFence?.bind(recovery);
    const deferred =
      planFence && (await planWithLookups(deps.performer, (lookUp) => planFence(snapshot, target, promoted, lookUp)));
    // The action of a deferred fence may come from a host, and nobody approves its plan.
    if (fencesFor !== undefined && deferred === undefined)
      return { objections: [createMessage("recovery/action-unknown", { action })] };
    const blockers = deferred === undefined ? listTargetBlockers(recovery, snapshot, target, options) : [];
    if (blockers.length > 0) return { objections: blockers };
    const chosen = preferredSuccessor ? { ...options, [preferredSuccessorOption]: preferredSuccessor } : options;
    const proposed =
      deferred ??
      addFenceWarning(
        await planWithLookups(deps.performer, (lookUp) => recovery.plan(snapshot, target, chosen, lookUp)),
        recovery,
        engine.recovery.actions,
        runs,
        target,
      );
    const plannedSteps = await confirmSalvage(deps.performer, proposed, runs, deps.clock.nowMs());
    const { effects: stated = [], assumptions, goal, watchMs = 0, deferredFences = [] } = plannedSteps;
    const warnings = mergeWarnings([...plannedSteps.warnings, ...warnOfEffects(stated)]);
    const effects = [...stated, ...deriveEffects(warnings, stated)];
    const risk = deriveRiskLevel(recovery.baseEffect, effects);
    const steps = plannedSteps.steps.filter(
      ({ rollingMember }) => rollingMember === undefined || !leftOut.includes(rollingMember),
    );
    const late = plannedSteps.blockers ?? [];
    if (late.length > 0) return { objections: late };
    if (steps.length === 0) return { objections: [createMessage("recovery/nothing-to-do")] };
    const unmetAssumption = await findUnmet(assumptions);
    if (unmetAssumption !== null) return { objections: [unmetAssumption] };
    const offClaim = describeOffClaim({ action, traits: [...(recovery.traits ?? [])] }, plannedSteps);
    const signs = await deps.listSignsOfLife?.(cluster, {
      ...offClaim,
      links: engine.model.peerLinks?.(snapshot) ?? [],
    });
    if (signs !== undefined && signs.length > 0) return { objections: signs };
    // A repeated recovery is a sign of trouble, whereas a task is made to be repeated.
    const isTask = recovery.traits?.includes("task") === true;
    const recentRunCount = isTask ? 0 : listRecentRuns(runs, action, target, deps.clock.nowMs()).length;
    // A plan that replaces a member's data has its own check of the space.
    const started = recovery.preparesMembers ? [] : steps.flatMap(({ starts }) => starts ?? []);
    const startObstacles = (await deps.listStartObstacles?.({ engine, cluster, snapshot }, started)) ?? [];
    const compared = (plannedSteps.comparisons ?? []).map((one) => ({ ...one, measuredMs: deps.clock.nowMs() }));
    const comparisons = [...mergeComparisons([...(comparison ? [comparison] : []), ...compared])];
    const traits = [...(recovery.traits ?? []), ...(plannedSteps.traits ?? [])];
    // The servers show what is left of a change of a setting, so it is planned again and not resumed.
    const isResumable = !traits.includes("changes-setting") && steps.some((one) => one.rollingMember !== undefined);
    const listImpacts = () => engine.model.failureImpact(snapshot, new Set());
    const isOutage = interruptsService(recovery, steps, listImpacts);
    const dependents = deps.listDependentWarnings && isOutage ? await deps.listDependentWarnings(cluster) : [];
    return buildPlanDraft(deps, cluster, steps, recovery.verifyWithinMs, {
      action,
      traits,
      operationId,
      handover: describeHandover(recovery, snapshot, target, plannedSteps),
      target,
      risk,
      effects,
      consequences: listStepConsequences(steps, isOutage),
      ...(comparisons.length > 0 && { comparisons }),
      undoes: null,
      warnings: [
        ...(recentRunCount >= dailyRunCountWarningThreshold
          ? [createWarning("recovery/often", [], { count: recentRunCount, target } satisfies RepeatedRunFacts)]
          : []),
        ...(steps.some(({ isTemporary }) => isTemporary) ? [createWarning("recovery/warning.restores", [])] : []),
        ...earlierRunWarnings,
        ...dependents,
        ...startObstacles,
        ...addDeferredFenceWarnings(warnings, deferredFences, runs, target),
      ],
      ...(deferredFences.length > 0 && { deferredFences: [...deferredFences] }),
      ...(plannedSteps.powersOff !== undefined && { powersOff: plannedSteps.powersOff }),
      ...(fencesFor !== undefined && { fencesFor }),
      ...(isResumable && { rolling: { leftOut: [...leftOut], command: "" } }),
      ...((recovery.options ?? recovery.textOptions) !== undefined && { options }),
      assumptions: [...assumptions],
      goal: [...goal],
      watchMs,
      confirmation: buildConfirmation(risk, recentRunCount, cluster, action, target),
    });
  });
}

/**
 * Adds a data loss warning and raises the risk level if the plan starts a server that was fenced (shut out as a former
 * leader), according to the journal. A plan that has compared the server says more exactly what it holds.
 */
function addFenceWarning<S>(
  plannedSteps: PlannedSteps,
  recovery: RecoveryAction<S>,
  all: readonly RecoveryAction<S>[],
  runs: readonly RunRecord[],
  member: string,
): PlannedSteps {
  if (plannedSteps.comparisons?.some((one) => one.member === member)) return plannedSteps;
  const fences = all.filter(({ automatic }) => automatic?.kind === "fence").map(({ action }) => action);
  const at = recovery.automatic?.kind === "start" ? findMemberFencingTime(runs, fences, member) : null;
  return at === null
    ? plannedSteps
    : mergePartialRecoveryPlans(
        stateEffect("possible-loss", createMessage("recovery/warning.fenced", { member, at })),
        plannedSteps,
      );
}

/**
 * Builds the request that resumes an interrupted rolling operation, or returns the reason that it cannot be resumed.
 * Other recoveries may have run since the interruption, for example to fix its cause.
 */
export function buildResumeRequest(run: RunRecord, runs: readonly RunRecord[]): RecoveryPlanRequest | Message {
  const { action, target, rolling, operationId } = run;
  const progress = getRollingProgress(run);
  if (progress === null || rolling === undefined) return createMessage("recovery/no-rest");
  const later = runs.slice(runs.findIndex(({ runId }) => runId === run.runId) + 1);
  if (later.some((one) => one.action === action && one.steps.some(wasStepSent)))
    return createMessage("recovery/rest-overtaken");
  if (rolling.command !== "") return createMessage("recovery/rest-has-command", { members: progress.left.join(", ") });
  const earlierRunWarnings = [createWarning("recovery/warning.left-out", [], { members: progress.done.join(", ") })];
  return { action, target, leftOut: progress.done, operationId, earlierRunWarnings };
}

/** Plans how to undo a recovery run, using the run's journal record and a fresh poll of the cluster. */
export async function draftUndoPlan(
  deps: PlanningDeps,
  cluster: Cluster,
  run: RunRecord,
  runs: readonly RunRecord[],
  assumptions: readonly Condition[] = [],
): Promise<PlanDraftResult> {
  const obstacle = findUndoBlocker(run, runs, deps.clock.nowMs());
  if (obstacle !== null) return { objections: [obstacle] };
  const undos = listStepsToUndo(run).map(({ undo }) => undo);
  const observation = await observeCluster(deps, cluster, [...assumptions, ...listStepConditions(undos)]);
  const changed = observation.missing(assumptions);
  if (changed !== null) return { objections: [changed] };
  const left = undos.filter(({ postconditions }) => observation.missing(postconditions) !== null);
  const first = left[0];
  if (first === undefined) return { objections: [createMessage("recovery/undo-already")] };
  const unmetPrecondition = observation.missing([...first.preconditions, ...first.awaited]);
  // If the undo's normal preconditions cannot be confirmed, use the smaller set of the automatic rollback. The operator
  // must then confirm that the undo is safe.
  const needed = [
    ...(unmetPrecondition === null ? first.preconditions : getRollbackPreconditions(first)),
    ...first.awaited,
  ];
  const unsafe = observation.missing(needed);
  if (unsafe !== null) return { objections: [unmetPrecondition ?? unsafe] };
  const reason = createMessage("recovery/undo-of-undo");
  const steps = undos.map((undo): Step => ({
    ...undo,
    preconditions: unmetPrecondition === null ? undo.preconditions : getRollbackPreconditions(undo),
    effect: undo.effect as RecoveryStepCommand,
    changes: true,
    undo: { kind: "none", reason, isReversible: true },
  }));
  const { action, target } = run;
  const { effects, warnings } = stateEffect(
    "second-leader",
    unmetPrecondition && createMessage("recovery/undo-attested"),
  );
  // An undo is never rated below the run that it reverses.
  const derived = deriveRiskLevel("none", effects);
  const risk = derived > run.risk ? derived : run.risk;
  return buildPlanDraft(deps, cluster, steps, undoVerifyMs, {
    action,
    target,
    risk,
    undoes: run.runId,
    warnings: unmetPrecondition === null ? [] : [unmetPrecondition, ...warnings],
    effects: [...effects],
    assumptions: needed,
    goal: run.origin,
    watchMs: 0,
    confirmation: buildConfirmation(risk, 0, cluster, "undo", target),
  });
}

type PlanMetadata = Omit<Plan, "planId" | "clusterId" | "steps" | "fingerprint" | "madeAt" | "expiresAt">;

export async function buildPlanDraft(
  deps: PlanningDeps,
  cluster: Cluster,
  steps: readonly Step[],
  verifyWithinMs: number,
  { traits, handover, operationId, ...metadata }: PlanMetadata & Pick<PlanDraft, "traits" | "handover" | "operationId">,
): Promise<PlanDraftResult> {
  const checked = await verifySteps(deps, steps);
  const unverified = checked.filter(({ isWarning }) => isWarning !== true);
  if (unverified.length > 0) return { objections: unverified };
  const shown = await showSteps(deps, cluster, steps);
  const secret = shown
    .flatMap((step) => (step.wrongRole === undefined ? [step] : [step, step.wrongRole.stop]))
    .find((step) => redactNamedSecrets(step.shown) !== step.shown);
  if (secret !== undefined) return { objections: [createMessage("recovery/shows-secret", { node: secret.node })] };
  const createdAt = deps.clock.nowMs();
  const promotes = steps.findLast((step) => step.promotes !== undefined)?.promotes;
  const plan: Plan = {
    ...metadata,
    traits: traits ?? [],
    ...(promotes !== undefined && { promotes }),
    warnings: [...metadata.warnings, ...checked.map(({ isWarning: _isWarning, ...warning }) => warning)],
    planId: deps.newId(),
    clusterId: cluster.clusterId,
    steps: shown,
    fingerprint: computePlanFingerprint(cluster, metadata, shown),
    madeAt: createdAt,
    expiresAt: createdAt + planTtlMs,
  };
  return {
    draft: {
      plan,
      cluster,
      effects: steps.map(({ effect }) => effect),
      verifyWithinMs,
      traits,
      handover,
      operationId,
      resumeData: listResumeData(steps),
    },
  };
}

/**
 * Checks on each host, without changing anything, that a plan's shell commands and their rollback commands can run
 * there. Returns the problems found.
 */
async function verifySteps({ performer }: PlanningDeps, steps: readonly Step[]): Promise<readonly HostCheckResult[]> {
  const commands = steps
    // `confirmSalvage` checks a salvage, which must never get a failover refused.
    .filter((step) => !isSalvageStep(step) && step.followsSalvage !== true)
    .flatMap((step): readonly CommandWithConditions[] => [
      step,
      ...(step.undo.kind === "by" ? [markContingent(step.undo)] : []),
      ...(step.wrongRole === undefined ? [] : [markContingent(step.wrongRole.stop)]),
    ])
    .filter(({ effect }) => effect.kind === "run" || effect.prerequisites !== undefined);
  const checks = [...new Set(commands.map(({ node }) => node))].map((node) =>
    performer.verify(
      node,
      commands.filter((one) => one.node === node).map(({ effect }) => effect),
    ),
  );
  return (await Promise.all(checks)).flat();
}

function markContingent(command: CommandWithConditions): CommandWithConditions {
  return { ...command, effect: { ...command.effect, isContingent: true } };
}

function listTargetBlockers<S>(
  recovery: RecoveryAction<S>,
  snapshot: S,
  target: string,
  options: RecoveryOptionValues,
): readonly Message[] {
  const general = recovery.blockers(snapshot, options);
  const own = recovery.targets(snapshot).find((one) => one.target === target);
  return own === undefined
    ? [...general, createMessage("recovery/target-unknown", { target })]
    : [...general, ...own.blockers];
}

export function buildConfirmation(
  risk: RecoveryRiskLevel,
  recentRunCount: number,
  { name }: Cluster,
  action: string,
  target: string,
): PlanConfirmationMethod {
  // For the riskiest plans, the operator must type the cluster name, action and target, so that the confirmation cannot
  // become a habit.
  const line = `${name}: ${action.split("/")[1] ?? action} ${target}`;
  if (recentRunCount >= dailyRunCountWarningThreshold)
    return {
      kind: "type",
      text: risk === "R3" ? `${line}, run ${recentRunCount + 1}` : `${name}: run ${recentRunCount + 1} on ${target}`,
    };
  if (risk === "R0" || risk === "R1") return { kind: "click" };
  return { kind: "type", text: risk === "R2" ? name : line };
}
