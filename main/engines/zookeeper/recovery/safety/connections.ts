import type { ConnectionNeed, ConnectionOccasion, PeerConnection } from "../../../api/connections";
import { listQuorumNeeds } from "../../../shared/connections/quorum";
import { hasOwnNetwork } from "../../../shared/control/container";
import { parseServiceControl } from "../../../shared/control/service-control";
import { findPeerLink } from "../../health/diagnostics/links";
import { findLeader, getQuorumSize, type EnsembleSnapshot, type ZookeeperServer } from "../../snapshot";

export function listZookeeperConnections(
  snapshot: EnsembleSnapshot,
  occasion: ConnectionOccasion,
): readonly ConnectionNeed[] {
  const select = (...kinds: readonly string[]) =>
    snapshot.servers.filter((one) => kinds.includes(one.memberState.kind));
  const [leader, voters, quorumSize] = [findLeader(snapshot), select("leader", "follower"), getQuorumSize(snapshot)];
  // Only a leader listens on the quorum port.
  const follow = (from: ZookeeperServer, to: ZookeeperServer) =>
    connect(from, to, "quorumPort").map((one) => ({ ...one, mayBeClosed: to !== leader }));
  const needs = listQuorumNeeds(occasion, { leader, voters, observers: select("observer"), quorumSize, follow, vote });
  const own = select("follower").find(({ member }) => member === occasion.member);
  if (occasion.kind !== "restart" || own === undefined || leader === null) return needs;
  // A server joins a leader only after a quorum of the others has named it.
  const peers = voters.filter((one) => one !== own);
  const neededPeerCount = Math.min(quorumSize ?? Infinity, peers.length);
  return [...needs, { connections: peers.flatMap((peer) => vote(own, peer)), neededPeerCount }];
}

/** The server with the higher ID closes a connection from the other, and connects back. */
function vote(from: ZookeeperServer, to: ZookeeperServer): readonly PeerConnection[] {
  return [
    ...connect(from, to, "electionPort"),
    ...(to.serverId > from.serverId ? connect(to, from, "electionPort") : []),
  ];
}

function connect(
  from: ZookeeperServer,
  to: ZookeeperServer,
  port: "quorumPort" | "electionPort",
): readonly PeerConnection[] {
  const link = findPeerLink(from, to, port);
  const isIndirect = hasOwnNetwork(parseServiceControl(from.memberConfig.settings.control));
  return link === null ? [] : [{ from, to: to.member, address: link, isIndirect }];
}
