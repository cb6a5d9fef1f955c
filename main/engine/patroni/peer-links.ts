import type { ReplicationConnection } from "../api/member";
import { listLinksToLeader } from "../shared/network/peer-links";
import type { PatroniSnapshot } from "./snapshot";

export function listPatroniPeerLinks({ members }: PatroniSnapshot): readonly ReplicationConnection[] {
  const replicas = members.filter(({ memberState }) => memberState.kind === "replica");
  return members.flatMap((leader) => {
    const { host = null, port = null } = leader.listed ?? {};
    const isLeader = leader.memberState.kind === "leader" || leader.memberState.kind === "standby-leader";
    return isLeader && host !== null && port !== null ? listLinksToLeader(replicas, leader, { host, port }) : [];
  });
}
