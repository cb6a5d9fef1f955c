import type { ReplicationConnection } from "../../../api/member";
import { listLinksToLeader } from "../../../shared/network/peer-links";
import { parseAddress } from "../../server/model/address";
import { findDataServerByAddress, type SentinelSnapshot } from "../snapshot";

/** Lists the links from the sentinels to the master that each of them monitors. */
export function listSentinelPeerLinks(snapshot: SentinelSnapshot): readonly ReplicationConnection[] {
  return snapshot.sentinels.flatMap((sentinel) => {
    if (sentinel.master.kind !== "value") return [];
    const { address } = sentinel.master.value;
    const master = findDataServerByAddress(snapshot, address);
    return master === null ? [] : listLinksToLeader([sentinel], master, parseAddress(address));
  });
}
