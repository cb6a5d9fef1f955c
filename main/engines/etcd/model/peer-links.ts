import { tryParseUrl } from "../../../remote/probe/parse/url";
import type { ReplicationConnection } from "../../api/member";
import { listLinksToLeader, listPossibleLeaders } from "../../shared/network/peer-links";
import { listRespondingMembers, type EtcdMember, type EtcdSnapshot } from "../snapshot";

/** Returns the address at which the other members look for this one. */
export function findPeerAddress(
  { listed }: EtcdSnapshot,
  { id, memberConfig }: EtcdMember,
): { readonly host: string; readonly port: number } | null {
  const url = tryParseUrl(listed?.find((one) => one.id === id)?.peerUrls[0] ?? memberConfig.settings.peerUrl);
  if (url === null || !/^https?:$/.test(url.protocol)) return null;
  return {
    host: url.hostname.replace(/^\[|\]$/g, ""),
    port: Number(url.port || (url.protocol === "https:" ? 443 : 80)),
  };
}

export function listEtcdPeerLinks(snapshot: EtcdSnapshot): readonly ReplicationConnection[] {
  const { members } = snapshot;
  const others = listRespondingMembers(snapshot).filter(({ memberState }) => memberState.kind !== "leader");
  return listPossibleLeaders(members, ({ memberState }) => memberState.kind === "leader").flatMap((leader) => {
    const address = findPeerAddress(snapshot, leader);
    return address === null ? [] : listLinksToLeader(others, leader, address);
  });
}
