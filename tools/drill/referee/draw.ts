import { createDice } from "../dice";
import { electsLeader } from "../drill-target";
import { eventNames, type EventName, type RefereeTarget } from "./target";

export interface RefereeRound {
  readonly weaknesses: readonly string[];
  readonly event: EventName;
  readonly hasStartCheck: boolean;
}

/** Draws up to three weaknesses, and an event that exposes the first. Most other events would leave it untested. */
export function drawRefereeRound(target: RefereeTarget, seed: number): RefereeRound {
  const { choose } = createDice(seed);
  const count = choose(`${target.engine} count`, [0, 1, 1, 2, 3]);
  const weaknesses: string[] = [];
  let events = listEvents(target);
  let candidates = Object.entries(target.weaknesses);
  while (weaknesses.length < count) {
    const [name, { group = name, exposedBy }] = choose(`${target.engine} weakness ${weaknesses.length}`, candidates);
    if (weaknesses.length === 0) events = events.filter((one) => exposedBy.includes(one));
    weaknesses.push(name);
    candidates = candidates.filter(([otherName, other]) => (other.group ?? otherName) !== group);
  }
  const hasStartCheck = !electsLeader(target) && choose(`${target.engine} start check`, [true, false]);
  return { weaknesses, hasStartCheck, event: choose(`${target.engine} event`, events) };
}

export function listEvents({ impossibleEvents = [] }: RefereeTarget): readonly EventName[] {
  return eventNames.filter((one) => !impossibleEvents.includes(one));
}
