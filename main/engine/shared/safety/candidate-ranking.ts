/** What an engine knows about the replicas that could replace a failed leader. */
export interface CandidateCriteria<R> {
  /** False for a replica that must not be the first choice whatever it holds, such as a paused or delayed one. */
  isPromotable(replica: R): boolean;
  /** Returns a positive number if `one` holds newer data than `other`, and a negative number if it holds older data. */
  compareData(one: R, other: R): number;
  /** Breaks ties between replicas with the same data. The numbers are compared in order, and the lower one wins. */
  listPenalties?(replica: R): readonly number[];
}

/** Sorts failover candidates, best first: by whether they can be promoted, then by their data, then by penalties. */
export function rankPromotionCandidates<R>(replicas: readonly R[], criteria: CandidateCriteria<R>): readonly R[] {
  return replicas
    .map((replica) => ({
      replica,
      isPromotable: criteria.isPromotable(replica),
      penalties: criteria.listPenalties?.(replica) ?? [],
    }))
    .toSorted(
      (one, other) =>
        Number(other.isPromotable) - Number(one.isPromotable) ||
        criteria.compareData(other.replica, one.replica) ||
        (one.penalties.map((value, at) => value - (other.penalties[at] ?? 0)).find(Boolean) ?? 0),
    )
    .map(({ replica }) => replica);
}
