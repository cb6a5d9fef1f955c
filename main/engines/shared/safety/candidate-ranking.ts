// The one ranking of successors. Offers, the topology, the impact of a failure and automatic failover all follow it.
import { mayLoseData } from "../../../../contract/logic/plan-risk";
import type { TakeoverCandidate, TakeoverGroup } from "../../api/safety";
import { memoizeByObject } from "../memoize";
import { addDataShortfalls } from "../verify/known-differences";
import { assessPromotion, isDisqualifying } from "./takeover";

type GroupLister<S> = (snapshot: S) => readonly TakeoverGroup[];

/**
 * Adds the results of verifications to an engine's groups and sorts their candidates, best first. It does so once per
 * snapshot, because each rule and each target of a poll asks. Applying it twice changes nothing.
 */
export function rankTakeoverGroups<S>(listGroups: GroupLister<S>): GroupLister<S> {
  const rank = memoizeByObject((snapshot: S & object) =>
    listGroups(snapshot).map((group) => (group.isRanked ? group : rankCandidates(addDataShortfalls(snapshot, group)))),
  );
  return rank as GroupLister<S>;
}

function rankCandidates(group: TakeoverGroup): TakeoverGroup {
  const candidates = group.candidates
    .map((candidate) => ({ candidate, penalties: listPenalties(group, candidate) }))
    .toSorted((one, other) => one.penalties.map((value, at) => value - (other.penalties[at] ?? 0)).find(Boolean) ?? 0)
    .map(({ candidate }) => candidate);
  return { ...group, candidates, isRanked: true };
}

/** The numbers are compared in order, and the lower one wins. */
function listPenalties(group: TakeoverGroup, candidate: TakeoverCandidate): readonly number[] {
  const { member, shortfalls, penalties = [] } = candidate;
  // What the whole group lacks would hide the differences between its candidates.
  const promotion = assessPromotion({ ...group, shortfalls: [], candidates: [candidate] }, member);
  return [
    Number((promotion.blockers ?? []).length > 0),
    Number(mayLoseData(promotion)),
    Number(shortfalls.some(isDisqualifying)),
    ...penalties,
    shortfalls.length,
  ];
}
