import type { ConnectionNeed, ConnectionOccasion, PeerConnection } from "../../../api/connections";
import { hasOwnNetwork } from "../../../shared/control/container";
import { parseServiceControl } from "../../../shared/control/service-control";
import { findPeerAddress } from "../../model/peer-links";
import { findEtcdLeader, listRespondingMembers, type EtcdSnapshot } from "../../snapshot";

/** All members are connected at all times, so an election makes no new connection. A restart does. */
export function listEtcdConnections(snapshot: EtcdSnapshot, occasion: ConnectionOccasion): readonly ConnectionNeed[] {
  const [leader, running] = [findEtcdLeader(snapshot), listRespondingMembers(snapshot)];
  const own = running.find(({ member }) => member === occasion.member);
  if (occasion.kind !== "restart" || leader === null || own === undefined) return [];
  const isIndirect = hasOwnNetwork(parseServiceControl(own.memberConfig.settings.control));
  // Any other member may lead by the time that the leader is back.
  const peers = own === leader ? running.filter((one) => one !== own) : [leader];
  const connections = peers.flatMap((peer): readonly PeerConnection[] => {
    const address = findPeerAddress(snapshot, peer);
    return address === null ? [] : [{ from: own, to: peer.member, address, isIndirect }];
  });
  return [{ connections }];
}
