// Derives from what a plan declares which connections it would make.
import type { ConnectionOccasion } from "../../api/connections";
import { removeDuplicates, type PartialRecoveryPlan } from "../../api/plan-parts";
import type { PlanLookup, RoleChange, Step } from "../../api/recovery";
import type { EngineSafetyFacts, TakeoverGroup } from "../../api/safety";
import { listPromotionBlockers } from "../safety/takeover";
import { assessConnections } from "./rule";
import { tryOccasion } from "./try";

type DeclaredChange = RoleChange & Pick<Step, "stops" | "disconnects" | "rollingMember">;

export function assessPlannedConnections<S>(
  facts: EngineSafetyFacts<S>,
  snapshot: S,
  changes: readonly DeclaredChange[],
  lookUp: PlanLookup,
): PartialRecoveryPlan {
  if (facts.listConnections === undefined) return {};
  const groups = facts.listTakeoverGroups(snapshot);
  const successors = listPossibleSuccessors(groups, changes);
  const isOutage =
    changes.some(({ replaces, fences }) => (replaces ?? fences) !== undefined) ||
    groups.some(
      ({ leader, candidates }) => leader === null && candidates.some((one) => successors.includes(one.member)),
    );
  const changesLeader = isOutage || successors.length > 0;
  const occasions = [
    ...successors.map((member): ConnectionOccasion => ({ kind: "promotion", member })),
    // Whatever a change of leader restarts or attaches connects to the successor. Rolling work restarts others first.
    ...listMemberOccasions(changes.filter(({ rollingMember }) => !changesLeader || rollingMember !== undefined)),
  ];
  const needs = removeDuplicates(occasions).flatMap((occasion) => tryOccasion(facts, snapshot, occasion, lookUp));
  return assessConnections(needs, isOutage);
}

/** A cluster that elects knows nothing of these connections, and may choose any acceptable candidate. */
function listPossibleSuccessors(
  groups: readonly TakeoverGroup[],
  changes: readonly DeclaredChange[],
): readonly string[] {
  const promoted = changes.flatMap(({ promotes }) => promotes ?? []);
  if (promoted.length > 0) return promoted;
  const elects = ({ leader }: TakeoverGroup): boolean =>
    changes.some((one) => (leader === null ? one.replaces !== undefined : one.replacesByElection === leader));
  return groups
    .filter(elects)
    .flatMap((group) =>
      group.candidates
        .map(({ member }) => member)
        .filter((member) => listPromotionBlockers(group, member).length === 0),
    );
}

/** The start of a server that is down is no occasion: it loses nothing by trying. */
function listMemberOccasions(changes: readonly DeclaredChange[]): readonly ConnectionOccasion[] {
  const joinings = changes.flatMap(({ joins }) => joins ?? []);
  const started = new Set(changes.map(({ starts }) => starts));
  const restarted = changes
    .flatMap(({ stops, disconnects }) => disconnects ?? (stops !== undefined && started.has(stops) ? stops : []))
    .filter((member) => !joinings.some((one) => one.member === member));
  return [
    ...joinings.map((joining): ConnectionOccasion => ({ kind: "join", ...joining })),
    ...restarted.map((member): ConnectionOccasion => ({ kind: "restart", member })),
  ];
}
