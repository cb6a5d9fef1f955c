import type { ReplicationConnection } from "../../api/member";
import { listLinksToLeader, listPossibleLeaders } from "../../shared/network/peer-links";
import type { EnsembleSnapshot } from "../snapshot";

/** Lists the links to the leader's quorum port. A firewall may close its client port to the other servers. */
export function listZookeeperPeerLinks({ servers, listed }: EnsembleSnapshot): readonly ReplicationConnection[] {
  const followers = servers.filter(({ memberState: { kind } }) => kind === "follower" || kind === "observer");
  const waiting = servers.filter(({ memberState: { kind } }) => kind === "waiting");
  return listPossibleLeaders(servers, ({ memberState }) => memberState.kind === "leader").flatMap((leader) => {
    const isSeen = leader.memberState.kind === "leader";
    return (isSeen ? followers : waiting).flatMap((follower) => {
      // Prefer the follower's list, because the leader may list itself under a wildcard address.
      const list = follower.list.kind === "value" ? follower.list.value : listed;
      const entry = list?.servers.find(({ id }) => id === leader.serverId);
      const links =
        entry === undefined ? [] : listLinksToLeader([follower], leader, { ...entry, port: entry.quorumPort });
      // A server stops being a follower as soon as it loses this connection.
      return isSeen ? links.map((link) => ({ ...link, isWorking: true })) : links;
    });
  });
}
