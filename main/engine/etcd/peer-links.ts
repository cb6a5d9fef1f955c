import { tryParseUrl } from "../../probe/parse/url";
import type { ReplicationConnection } from "../api/member";
import { listLinksToLeader } from "../shared/network/peer-links";
import type { EtcdSnapshot } from "./snapshot";

export function listEtcdPeerLinks({ members, listed }: EtcdSnapshot): readonly ReplicationConnection[] {
  const followers = members.filter(({ memberState: { kind } }) => kind === "follower" || kind === "learner");
  return members.flatMap((leader) => {
    if (leader.memberState.kind !== "leader") return [];
    const url = tryParseUrl(listed?.find(({ id }) => id === leader.id)?.peerUrls[0] ?? "");
    if (url === null || !/^https?:$/.test(url.protocol)) return [];
    const port = Number(url.port || (url.protocol === "https:" ? 443 : 80));
    return listLinksToLeader(followers, leader, { host: url.hostname.replace(/^\[|\]$/g, ""), port });
  });
}
