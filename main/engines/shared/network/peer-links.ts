import type { Reachability } from "../../../../contract/model/health";
import type { ReplicationConnection } from "../../api/member";

/** Lists a link from each follower's host to the address at which the followers reach their leader. */
export function listLinksToLeader(
  followers: readonly { readonly node: string }[],
  leader: { readonly node: string },
  { host, port }: { readonly host: string; readonly port: number },
): readonly ReplicationConnection[] {
  return followers.map(({ node }) => ({ from: node, to: leader.node, target: { kind: "tcp", host, port } }));
}

/** Lists the leaders or, if none is seen, the unreachable members, because any of them may lead. */
export function listPossibleLeaders<M extends { readonly reachability: Reachability }>(
  members: readonly M[],
  isLeader: (member: M) => boolean,
): readonly M[] {
  const leaders = members.filter(isLeader);
  return leaders.length > 0 ? leaders : members.filter(({ reachability }) => reachability.state !== "reachable");
}

/** Returns true if neither this computer nor the cluster's other hosts can connect to the host. */
export function isLostToPeers(reachability: Reachability): boolean {
  return reachability.state === "unreachable" && reachability.reason.code === "ssh/lost-to-peers";
}
