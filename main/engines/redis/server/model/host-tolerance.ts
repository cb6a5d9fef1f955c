import { computeTolerableHostFailures } from "../../../shared/quorum/quorum";

/** The hosts on which the automatic failover of one master depends. A host is listed once for each of its servers. */
export interface FailoverHosts {
  readonly master: string;
  readonly successors: readonly string[];
  readonly voters: readonly string[];
  readonly votesNeeded: number;
}

/**
 * Counts how many hosts may fail. A master keeps serving until its own host fails. The service then stops if that host
 * has failed together with those of all successors, or with those of too many voters.
 */
export function countToleratedHostFailures({ master, successors, voters, votesNeeded }: FailoverHosts): number {
  const isElsewhere = (host: string): boolean => host !== master;
  const successorHostCount = new Set(successors.filter(isElsewhere)).size;
  const spareVoterHostCount = computeTolerableHostFailures(voters.filter(isElsewhere), votesNeeded).tolerates;
  return Math.min(successorHostCount, 1 + spareVoterHostCount);
}
