/** How many whole hosts can fail before the quorum is lost. */
export interface HostFaultTolerance {
  /** The number of hosts that have at least one voter. */
  readonly has: number;
  readonly needs: number;
  /** How many hosts can fail, assuming that those with the most voters fail first. */
  readonly tolerates: number;
  /** The host with the most voters; null if there is a tie. */
  readonly greatest: string | null;
}

/**
 * Computes how many hosts can fail before the quorum is lost. `voters` lists the host of each active voter, and `needs`
 * is the quorum size.
 */
export function computeTolerableHostFailures(voters: readonly string[], needs: number): HostFaultTolerance {
  const counts = new Map<string, number>();
  for (const host of voters) counts.set(host, (counts.get(host) ?? 0) + 1);
  const hosts = [...counts.entries()].sort(([, one], [, other]) => other - one);
  let left = voters.length;
  let tolerates = left < needs ? -1 : 0;
  for (const [, count] of hosts) {
    left -= count;
    if (left < needs) break;
    tolerates += 1;
  }
  const [first, second] = hosts;
  const greatest = first !== undefined && first[1] > (second?.[1] ?? 0) ? first[0] : null;
  return { has: hosts.length, needs: hosts.length - tolerates, tolerates, greatest };
}
