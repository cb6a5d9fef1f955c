import type { ReplicationConnection } from "../../../api/member";
import { isLoopback } from "../../../shared/network/loopback";
import { listLinksToLeader, listPossibleLeaders } from "../../../shared/network/peer-links";
import type { PatroniSnapshot } from "../snapshot";

export function listPatroniPeerLinks({ members }: PatroniSnapshot): readonly ReplicationConnection[] {
  const replicas = members.filter(({ memberState }) => memberState.kind === "replica");
  const leaders = listPossibleLeaders(members, ({ memberState: { kind } }) =>
    ["leader", "standby-leader"].includes(kind),
  );
  return leaders.flatMap((leader) => {
    // A lost member's entry in the DCS expires together with its leader key.
    const { postgresHost, postgresPort } = leader.memberConfig.settings;
    const [host, port] = [leader.listed?.host ?? postgresHost, leader.listed?.port ?? postgresPort];
    return isLoopback(host) ? [] : listLinksToLeader(replicas, leader, { host, port });
  });
}
