import type { Reading } from "../../../remote/probe/probe";
import type { GossipState, OutboundConnection } from "../reading/parsers";

/** Whether one node sees another as up or down. May be `unknown` until two polls can be compared. */
export type PeerStatus = "up" | "down" | "unknown";

interface GossipObservation {
  readonly gossip: Reading<readonly GossipState[]>;
  readonly outbound: Reading<readonly OutboundConnection[]>;
}

/**
 * The gossip statuses of a node that has stopped gossip or is being replaced at the same address. Such a node gets no
 * read requests, even if connections to it are open.
 */
const inactiveStatuses = ["shutdown", "hibernate"];

export function findGossipState(
  address: string,
  gossip: Reading<readonly GossipState[]> | undefined,
): GossipState | null {
  return (gossip?.kind === "value" && gossip.value.find((one) => one.address === address)) || null;
}

export function hasHeartbeatAdvanced(earlier: GossipState, now: GossipState): boolean {
  return (
    now.generation > earlier.generation || (now.generation === earlier.generation && now.heartbeat > earlier.heartbeat)
  );
}

/** Returns true if the readings show which peers the node sees as up: by its failure detector or by its connections. */
export function isPeerStatusKnown({ gossip, outbound }: GossipObservation): boolean {
  return (
    gossip.kind === "value" && (outbound.kind === "value" || gossip.value.some(({ isAlive }) => isAlive !== undefined))
  );
}

export function hasOpenConnection(address: string, links: Reading<readonly OutboundConnection[]>): boolean {
  return links.kind === "value" && links.value.some((one) => one.address === address && one.connections > 0);
}

/**
 * Computes whether one node sees each of its peers as up or down. If the failure detector was read, its verdict counts.
 * Otherwise a peer is down if, across two polls, its heartbeat
 * did not advance and the node had no connection to it. A hung peer also meets this test, because Cassandra closes the
 * connections to a peer that it marks as down.
 */
export function computePeerStatuses(
  own: string,
  { gossip, outbound }: GossipObservation,
  previous: GossipObservation | undefined,
): ReadonlyMap<string, PeerStatus> {
  if (gossip.kind !== "value" || !isPeerStatusKnown({ gossip, outbound })) return new Map();
  return new Map(
    gossip.value
      .filter(({ address }) => address !== own)
      .map((now): readonly [string, PeerStatus] => {
        if (inactiveStatuses.includes(now.status)) return [now.address, "down"];
        if (now.isAlive !== undefined) return [now.address, now.isAlive ? "up" : "down"];
        const earlier = findGossipState(now.address, previous?.gossip);
        if (hasOpenConnection(now.address, outbound) || (earlier !== null && hasHeartbeatAdvanced(earlier, now)))
          return [now.address, "up"];
        const isSeenTwice = earlier !== null && previous?.outbound.kind === "value";
        return [now.address, isSeenTwice && !hasOpenConnection(now.address, previous.outbound) ? "down" : "unknown"];
      }),
  );
}
