import { createMessage } from "../../../../../contract/i18n/message";
import type { PlanLookup } from "../../../api/recovery";
import type { MemberData, StartFacts } from "../../../api/safety";
import { hasEntry, listDirectory } from "../../../shared/start/server-files/read";
import type { CassandraNode, CassandraSnapshot } from "../../snapshot";
import { listIdentityProperties, readLaunchSettings } from "./launch-settings";

/** Even a failed start creates the `system` keyspace, but a node gets this one only when it joins a ring. */
export const joinedRingMarker = /^system_auth$/;

export function readNodeData(node: CassandraNode, lookUp: PlanLookup): MemberData {
  const listings = readLaunchSettings(node, lookUp).dataDirectories.map((path) => listDirectory(node, lookUp, path));
  for (const listing of listings)
    if (listing.kind === "listed" && listing.unmounted !== null && hasEntry(listing, joinedRingMarker) === false)
      return listing.unmounted;
  if (listings.some((listing) => hasEntry(listing, joinedRingMarker))) return { kind: "present" };
  return listings.find((listing) => listing.kind === "unread") ?? { kind: "empty" };
}

/** An empty seed skips the bootstrap and answers reads without its rows, and any other empty node is turned away. */
export function describeCassandraStart(
  { nodes, ringMembers }: CassandraSnapshot,
  node: CassandraNode,
  lookUp: PlanLookup,
): StartFacts | null {
  const { member } = node;
  const data = readNodeData(node, lookUp);
  if (data.kind === "present" || (data.kind === "unread" && node.memberState.kind !== "stopped")) return null;
  if (
    data.kind === "empty" &&
    listIdentityProperties(node, lookUp)?.some((name) => name.startsWith("replace_address")) === true
  )
    return null;
  const mayOthersHaveData = (): boolean =>
    ringMembers.some((one) => one.node !== node) ||
    nodes.some((peer) => peer !== node && readNodeData(peer, lookUp).kind !== "empty");
  return {
    member,
    data,
    // Every node serves its own copy without consulting a leader.
    role: { kind: "leader" },
    peers: [],
    emptyBlocker:
      data.kind === "empty" && mayOthersHaveData()
        ? createMessage("cassandra/empty-needs-replacement", { member })
        : undefined,
  };
}
