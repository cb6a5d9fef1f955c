import type { Reading } from "../../probe/probe";
import type { Gossip, Link } from "./answers";

/** Whether one node sees another as up or down. May be `unknown` until two polls can be compared. */
export type View = "up" | "down" | "unknown";

interface Look {
  readonly gossip: Reading<readonly Gossip[]>;
  readonly outbound: Reading<readonly Link[]>;
}

/**
 * The gossip statuses of a node that has stopped gossip or is being replaced at the same address. Such a node gets no
 * read requests, even if connections to it are open.
 */
const takesNoPart = ["shutdown", "hibernate"];

export function heardOf(address: string, gossip: Reading<readonly Gossip[]> | undefined): Gossip | null {
  return (gossip?.kind === "value" && gossip.value.find((one) => one.address === address)) || null;
}

export function hasBeaten(then: Gossip, now: Gossip): boolean {
  return now.generation > then.generation || (now.generation === then.generation && now.heartbeat > then.heartbeat);
}

export function isOpen(address: string, links: Reading<readonly Link[]>): boolean {
  return links.kind === "value" && links.value.some((one) => one.address === address && one.connections > 0);
}

/**
 * Computes how one node sees each peer. A peer is down or unreachable if, over two polls, its heartbeat did not advance
 * and no connection to it was open. This also covers a hung peer, because Cassandra closes its connections after
 * marking it down.
 */
export function viewsOf(
  own: string,
  { gossip, outbound }: Look,
  previous: Look | undefined,
): ReadonlyMap<string, View> {
  if (gossip.kind !== "value" || outbound.kind !== "value") return new Map();
  return new Map(
    gossip.value
      .filter(({ address }) => address !== own)
      .map((now): readonly [string, View] => {
        if (takesNoPart.includes(now.status)) return [now.address, "down"];
        const then = heardOf(now.address, previous?.gossip);
        if (isOpen(now.address, outbound) || (then !== null && hasBeaten(then, now))) return [now.address, "up"];
        const isSeenTwice = then !== null && previous?.outbound.kind === "value";
        return [now.address, isSeenTwice && !isOpen(now.address, previous.outbound) ? "down" : "unknown"];
      }),
  );
}
