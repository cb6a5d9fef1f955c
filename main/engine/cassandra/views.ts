import type { Reading } from "../../probe/probe";
import type { Gossip, Link } from "./answers";

/** Whether one node hears another; `unknown` until two looks can be compared. */
export type View = "up" | "down" | "unknown";

interface Look {
  readonly gossip: Reading<readonly Gossip[]>;
  readonly outbound: Reading<readonly Link[]>;
}

/** Said by a node that has stopped its gossip, and by one that gets its rows back in its old place. It is asked for no rows, whatever is open to it. */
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
 * A heartbeat that stands still in two looks, with no connection open in either: the other is down, or the way to it is. Connections to one that
 * hangs are closed when it is taken for dead.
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
