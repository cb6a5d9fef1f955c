// An engine's restart is cut in two where it starts the server. This is the first half; the second is stored for later.
import { isDeepStrictEqual } from "node:util";
import { createMessage } from "../../../contract/i18n/message";
import { hasRecoveryTrait } from "../../../contract/logic/traits";
import { mergePartialRecoveryPlans, type PartialRecoveryPlan } from "../../engines/api/plan-parts";
import type { Condition, PlanLookup, PlannedSteps, Step } from "../../engines/api/recovery";
import { buildWaitStep } from "../../engines/shared/start/cold-start/steps";
import type { ComposedRecovery } from "../../recovery/runner/plan/composed";
import type { PatchedEngine } from "./deps";
import { listOffers } from "./servers";

/** What brings one server back. It is plain data. */
export interface SecondHalf {
  readonly member: string;
  readonly start: Step;
  readonly afterStart: readonly Step[];
}

/** The part of the steps that restore a setting of the whole cluster. They are sent even if the server stays away. */
export const restorationPart = "cluster settings";

interface Halves {
  readonly preparation: readonly Step[];
  readonly stop: readonly Step[];
  readonly second: SecondHalf | null;
  readonly rest: PartialRecoveryPlan;
}

export interface StopRequest {
  readonly members: readonly string[];
  readonly acceptsOutage?: boolean;
  /** For a trial: the members that hand over or drain first. What speaks against their stop today will not hold then. */
  readonly handingOver?: readonly string[];
  readonly draining?: readonly string[];
  /** Set for members that a drain has stopped. The recovery that ends the drain is cut in place of a restart. */
  readonly isDrained?: true;
}

const action = "patch/stop-servers";

/** `keep` receives the second halves of each plan that is made, in the order of the starts. */
export function composeStop(request: StopRequest, keep: (halves: readonly SecondHalf[]) => void): ComposedRecovery {
  return {
    action,
    baseEffect: "interruption",
    plan: (engine, snapshot, lookUp) => {
      const halves = cutRestarts(engine, snapshot, request, lookUp);
      keep(listSecondHalves(halves).map(toPlainHalf));
      const plan = joinFirstHalves(halves);
      // The runner would restore a temporary setting at the end of this run, while the server is still away.
      return { ...plan, steps: plan.steps.map((step) => (isRestoredLater(step, halves) ? makeLasting(step) : step)) };
    },
  };
}

/** Both halves in one plan, so that the hosts check every command before the first stop. It is never run. */
export function composeTrialRestart(request: StopRequest): ComposedRecovery {
  return {
    action,
    baseEffect: "interruption",
    plan: (engine, snapshot, lookUp) => {
      const halves = cutRestarts(engine, snapshot, request, lookUp);
      const second = listSecondHalves(halves);
      const steps = [...second.map(({ start }) => start), ...second.flatMap(({ afterStart }) => afterStart)];
      return mergePartialRecoveryPlans(joinFirstHalves(halves), { steps });
    },
  };
}

/** A member that no recovery restarts has no process of its own, as when it only observes an application on YARN. */
function cutRestarts<S>(
  engine: PatchedEngine<S>,
  snapshot: S,
  request: StopRequest,
  lookUp?: PlanLookup,
): readonly Halves[] {
  const offers = listOffers(engine, snapshot, request.isDrained ? "ends-drain" : "start");
  return sortForStop(engine, snapshot, request.members).flatMap((member) => {
    const offer = offers.get(member);
    if (offer === undefined) return [];
    const drains = request.draining?.includes(member) === true;
    const isPrepared = drains || request.handingOver?.includes(member) === true;
    const waived = request.acceptsOutage ? (offer.recovery.listServiceConditions?.(member) ?? []) : [];
    const blockers = omitConditions(
      offer.blockers,
      waived.flatMap((one) => engine.recovery.evaluateCondition(snapshot, one) ?? []),
    );
    if (blockers.length > 0 && !isPrepared) return refuse({ blockers });
    const plan = waive(offer.recovery.plan(snapshot, member, undefined, lookUp), waived);
    const halves = cutAtStart(member, isPrepared ? keepStopAndStart(plan) : plan);
    if (!drains) return halves;
    const title = createMessage("patch/step.drained", { member });
    return { ...halves, stop: halves.stop.map(({ node }) => buildWaitStep(title, node, [], 0)) };
  });
}

function waive(plan: PlannedSteps, waived: readonly Condition[]): PlannedSteps {
  return {
    ...plan,
    steps: plan.steps.map((step) => ({ ...step, preconditions: omitConditions(step.preconditions, waived) })),
  };
}

function refuse(rest: PartialRecoveryPlan): Halves {
  return { preparation: [], stop: [], second: null, rest };
}

function sortForStop<S>(engine: PatchedEngine<S>, snapshot: S, members: readonly string[]): readonly string[] {
  const clusterStop = engine.recovery.actions.find((one) => hasRecoveryTrait(one, "cluster-stop"));
  if (members.length < 2 || clusterStop === undefined) return members;
  const order = clusterStop.plan(snapshot, "all").steps.map(({ stops }) => stops);
  return members.toSorted((one, other) => order.indexOf(one) - order.indexOf(other));
}

/** The start loses its declaration, because the safety rules would judge it in the role that the server has today. */
function keepStopAndStart({ steps }: PlannedSteps): PlannedSteps {
  const kept = steps.filter((step) => step.stops !== undefined || isStart(step));
  return mergePartialRecoveryPlans({
    steps: kept.map((step) => ({ ...step, ...(isStart(step) && { starts: undefined }) })),
  });
}

function isStart(step: Step): boolean {
  return "starts" in step || (step.effect.kind === "run" && step.effect.controls?.act === "start");
}

function cutAtStart(member: string, { steps, goal: _goal, ...rest }: PlannedSteps): Halves {
  const startAt = steps.findIndex(isStart);
  const start = steps[startAt];
  if (start === undefined)
    return refuse({ blockers: rest.blockers?.length ? rest.blockers : [createMessage("patch/no-start", { member })] });
  const stop = steps.find(({ stops }) => stops === member);
  const stopAt = stop === undefined ? startAt : steps.indexOf(stop);
  const preparation = steps.slice(0, stopAt);
  const afterStart = omitDependentSteps(steps.slice(startAt + 1), steps).map((step) => ({
    ...step,
    independentPart: preparation.some((one) => restores(step, one)) ? restorationPart : member,
  }));
  const second = { member, start: adaptStart(member, start, stop, afterStart.length > 0), afterStart };
  return { preparation, stop: steps.slice(stopAt, startAt), second, rest };
}

/** A value that one step yields for another does not outlast its run. */
function omitDependentSteps(later: readonly Step[], all: readonly Step[]): readonly Step[] {
  const placeholders = all.flatMap(({ effect }) => effect.yields ?? []);
  return later.filter(({ effect }) => !placeholders.some((one) => JSON.stringify(effect).includes(one)));
}

/**
 * A package or the boot may start the server first. Catching up is awaited outside the run where possible, because no
 * failover can start while a run is open.
 */
function adaptStart(member: string, start: Step, stop: Step | undefined, hasLaterSteps: boolean): Step {
  const runs = stop?.undo.kind === "by" && !hasLaterSteps ? stop.undo.postconditions : start.postconditions;
  return {
    ...start,
    effect: { ...start.effect, isSkippedIfDone: true },
    preconditions: omitConditions(start.preconditions, stop?.postconditions ?? []),
    postconditions: runs,
    independentPart: member,
  };
}

function omitConditions(conditions: readonly Condition[], omitted: readonly Condition[]): readonly Condition[] {
  return conditions.filter((one) => !omitted.some((other) => isDeepStrictEqual(one, other)));
}

function restores(step: Step, { isTemporary, undo }: Step): boolean {
  return isTemporary === true && undo.kind === "by" && JSON.stringify(undo.effect) === JSON.stringify(step.effect);
}

function isRestoredLater(step: Step, halves: readonly Halves[]): boolean {
  return halves.some(({ second }) => second?.afterStart.some((later) => restores(later, step)));
}

function makeLasting({ isTemporary: _isTemporary, ...step }: Step): Step {
  return step;
}

function listSecondHalves(halves: readonly Halves[]): readonly SecondHalf[] {
  return halves.flatMap(({ second }) => second ?? []).toReversed();
}

/** The prerequisites describe the cluster before the stop. The safety rules add their own checks at the start. */
function toPlainHalf(half: SecondHalf): SecondHalf {
  return JSON.parse(
    JSON.stringify(half, (name, value: unknown) => (name === "prerequisites" ? undefined : value)),
  ) as SecondHalf;
}

/**
 * A condition that several stops share is checked before the first of them. It is about the whole cluster, such as that
 * no block lacks a replica, and the predictor has judged the servers' joint absence.
 */
function joinFirstHalves(halves: readonly Halves[]): PlannedSteps {
  const stops = halves.flatMap(({ stop }) => stop);
  const joined = stops.map((step, at) => {
    const checked = stops.slice(0, at).flatMap(({ preconditions }) => preconditions);
    return { ...step, preconditions: omitConditions(step.preconditions, checked) };
  });
  return mergePartialRecoveryPlans(...halves.map(({ rest }) => rest), {
    steps: [...halves.flatMap(({ preparation }) => preparation), ...joined],
    goal: stops.flatMap(({ postconditions }) => postconditions),
  });
}
