// The connections of a cluster whose voters elect their leader.
import type { ConnectionNeed, ConnectionOccasion, PeerConnection } from "../../api/connections";

interface QuorumLinks<M> {
  readonly leader: M | null;
  /** The running voters, including the leader. */
  readonly voters: readonly M[];
  /** The running members that follow the leader without a vote. */
  readonly observers: readonly M[];
  readonly quorumSize: number | null;
  /** Lists what `from` needs to follow `to`. */
  readonly follow: (from: M, to: M) => readonly PeerConnection[];
  /** Lists what `from` needs to ask `to` for its vote. */
  readonly vote: (from: M, to: M) => readonly PeerConnection[];
}

/** Without a leader nothing is listed: the cluster is down, and a restart may be what brings it back. */
export function listQuorumNeeds<M extends { readonly member: string }>(
  occasion: ConnectionOccasion,
  { leader, voters, observers, quorumSize, follow, vote }: QuorumLinks<M>,
): readonly ConnectionNeed[] {
  const own = [...voters, ...observers].find(({ member }) => member === occasion.member);
  if (leader === null || own === undefined) return [];
  const listElection = (successor: M): readonly PeerConnection[] =>
    voters.filter((one) => one !== successor).flatMap((one) => [...follow(one, successor), ...vote(successor, one)]);
  if (occasion.kind === "promotion")
    return [
      { connections: listElection(own), ...(quorumSize !== null && { neededPeerCount: quorumSize - 1 }) },
      { connections: observers.flatMap((one) => follow(one, own)) },
    ];
  return [
    { connections: own === leader ? voters.filter((one) => one !== own).flatMap(listElection) : follow(own, leader) },
  ];
}
