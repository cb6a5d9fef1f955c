import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { Condition, PlannedSteps, RecoveryAction, Step } from "../engine";
import { nothingToDo } from "./member-process";

/** A rolling recovery has a single target: the whole cluster. */
const everyone = "all";

/** One member's part of a rolling operation. It is planned only if no member has a blocker. */
export interface Turn {
  readonly member: string;
  readonly objections: readonly Sentence[];
  plan(): PlannedSteps;
}

interface InTurn<S> {
  readonly action: string;
  /** Returns the turns of all members, with the leader last. */
  readonly turns: (snapshot: S) => readonly Turn[];
  /**
   * The condition that must hold between turns, regardless of which member leads. If omitted, the goals of all turns
   * are used, which requires roles to stay the same.
   */
  readonly between?: { readonly holds: () => Condition; readonly check: (snapshot: S) => Sentence | null };
}

/**
 * Marks steps as belonging to one member. A run can be stopped only between members and can later resume with the
 * remaining ones.
 */
export function turnOf(member: string, steps: readonly Step[]): readonly Step[] {
  return steps.map((step) => ({ ...step, turnOf: member }));
}

/** Builds one turn per target from a single-member recovery, including its blockers. */
export function turnsBy<S>(
  one: RecoveryAction<S>,
  snapshot: S,
  targets: readonly { readonly member: string }[],
): readonly Turn[] {
  const general = one.objections(snapshot);
  const own = new Map(one.targets(snapshot).map(({ target, objections }) => [target, objections]));
  return targets.map(({ member }) => ({
    member,
    objections: [...general, ...(own.get(member) ?? [sentence("recovery/target-unknown", { target: member })])],
    plan: () => one.plan(snapshot, member),
  }));
}

/** Builds the leader's turn: the first unblocked handover in `ways`, followed by its restart. */
export function leadersTurn(
  member: string,
  ways: readonly Turn[],
  objections: readonly Sentence[],
  stepsOf: (handOver: PlannedSteps) => readonly Step[],
): Turn {
  const way = ways.find((one) => one.objections.length === 0) ?? ways[0];
  return {
    member,
    objections: [...(way?.objections ?? [sentence("recovery/nobody-takes-over", { member })]), ...objections],
    plan: () => {
      const handOver = way?.plan() ?? nothingToDo;
      return { ...handOver, steps: stepsOf(handOver) };
    },
  };
}

/**
 * Creates a recovery that processes the members one at a time. Each turn starts only when the cluster is healthy, so
 * the run stops at the first member that does not recover.
 */
export function oneAfterTheOther<S>({ action, turns, between }: InTurn<S>): RecoveryAction<S> {
  return {
    action,
    risk: "R2",
    answers: [],
    verifyWithinMs: 120_000,
    objections: (snapshot) => {
      const unwell = between?.check(snapshot) ?? null;
      return unwell === null ? distinct(turns(snapshot).flatMap(({ objections }) => objections)) : [unwell];
    },
    targets: () => [{ target: everyone, objections: [] }],
    plan: (snapshot) => {
      const plans = turns(snapshot).map(({ member, plan }) => ({ member, ...plan() }));
      const goal = between === undefined ? distinct(plans.flatMap((plan) => plan.goal)) : [between.holds()];
      return {
        steps: plans.flatMap(({ member, steps }) => turnOf(member, gated(steps, goal))),
        warnings: distinct(plans.flatMap(({ warnings }) => warnings)),
        assumptions: distinct([...plans.flatMap(({ assumptions }) => assumptions), ...goal]),
        goal,
        ...(plans.some(({ risk }) => risk === "R3") && { risk: "R3" }),
      };
    },
  };
}

function gated(steps: readonly Step[], well: readonly Condition[]): readonly Step[] {
  return steps.map((step, at) => ({
    ...step,
    ...(at === 0 && { preconditions: distinct([...well, ...step.preconditions]) }),
    ...(at === steps.length - 1 && { postconditions: distinct([...step.postconditions, ...well]) }),
  }));
}

/**
 * Groups servers by rack, ordering the racks by the position of their last server. A server without a rack forms its
 * own group.
 */
export function byRack<M>(members: readonly M[], rackOf: (one: M) => string | null): readonly (readonly M[])[] {
  const racks = new Map<string | M, readonly M[]>();
  for (const one of members) {
    const rack = rackOf(one) ?? one;
    const own = [...(racks.get(rack) ?? []), one];
    racks.delete(rack);
    racks.set(rack, own);
  }
  return [...racks.values()];
}

/** Formats the member names as the parameter of a condition. */
export function namesIn(rack: readonly { readonly member: string }[]): { readonly members: string } {
  return { members: rack.map(({ member }) => member).join(", ") };
}

function distinct(sentences: readonly Sentence[]): readonly Sentence[] {
  return [...new Map(sentences.map((one) => [JSON.stringify(one), one])).values()];
}
