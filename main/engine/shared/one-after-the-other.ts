import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { Condition, PlannedSteps, RecoveryAction, Step } from "../engine";
import { nothingToDo } from "./member-process";

/** The only target there is: the whole cluster. */
const everyone = "all";

/** What is done to one member. It is planned only where nothing speaks against any turn. */
export interface Turn {
  readonly member: string;
  readonly objections: readonly Sentence[];
  plan(): PlannedSteps;
}

interface InTurn<S> {
  readonly action: string;
  /** Of all members, who leads last. */
  readonly turns: (snapshot: S) => readonly Turn[];
  /** What is so between any two turns, whoever leads by then. Left out where roles stay: then it is the goals of all turns. */
  readonly between?: { readonly holds: () => Condition; readonly check: (snapshot: S) => Sentence | null };
}

/** Marks steps as one member's turn: a run is stopped between two turns only, and can go on with those that are left. */
export function turnOf(member: string, steps: readonly Step[]): readonly Step[] {
  return steps.map((step) => ({ ...step, turnOf: member }));
}

/** Turns that are what a recovery does to each of these targets, with its objections. */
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

/** The turn of a leader: the first possible of the `ways` to hand its role over, then its restart. */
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

/** Gives every member its turn. The next is begun only while all is well again, so it stops at the first that does not come back. */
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

/** Servers by their rack, each rack where its last server stands in the list; one without a rack is one of its own. */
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

/** As the fact of a condition. */
export function namesIn(rack: readonly { readonly member: string }[]): { readonly members: string } {
  return { members: rack.map(({ member }) => member).join(", ") };
}

function distinct(sentences: readonly Sentence[]): readonly Sentence[] {
  return [...new Map(sentences.map((one) => [JSON.stringify(one), one])).values()];
}
