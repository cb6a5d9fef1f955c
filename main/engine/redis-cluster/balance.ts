import type { Balance, BalancePlan } from "../../../contract/model/balance";
import type { Figure, Unit } from "../../../contract/model/figure";
import { sentence } from "../../../contract/i18n/message";
import { known, missing, numberOf } from "../shared/figure-of";
import { rate, told } from "../shared/redis-server/figures";
import { shareOut } from "../shared/shares";
import { nameOf, nodeById, type ClusterNode, type ClusterSnapshot } from "./snapshot";
import { countSlots, type KnownNode } from "./topology";
import type { RedisInfo } from "../../probe/parse/redis-info";

/** The same threshold as redis-cli uses: a master may own 2% more slots than an even share. */
const slotTolerance = 1.02;
const loadTolerance = 1.3;
const workTolerance = 1.5;

/** Slots moved from one master to another. */
export interface SlotMove {
  readonly from: string;
  readonly to: string;
  readonly count: number;
  /** Estimated from the mean slot size on the source master. An individual slot can be much larger. */
  readonly bytes: number | null;
}

/** Whether a rebalance equalizes the number of slots or the size of the data. */
export type Evened = "slots" | "bytes";

export function redisClusterBalance(snapshot: ClusterSnapshot): readonly Balance[] {
  const masters = mastersOf(snapshot);
  const share = (
    measure: string,
    unit: Unit,
    amountOf: (master: Master) => Figure,
    tolerance: number | null,
    plan: BalancePlan | null = null,
  ): Balance => shareOut(`redis-cluster/balance.${measure}`, unit, masters, amountOf, { tolerance, plan });
  const info = (unit: Unit, pick: (info: RedisInfo) => number | null) => (master: Master) =>
    master.node === null ? unwatched : told(master.node, unit, sentence("probe/not-told"), pick);
  const keys = info("count", ({ keyCount }) => keyCount);
  const clients = info("count", ({ clients: { connected } }) => connected);
  return [
    share("slots", "count", slotsOf, slotTolerance, planFor(snapshot, "slots")),
    share("bytes", "bytes", bytesOf, loadTolerance, planFor(snapshot, "bytes")),
    share("keys", "count", keys, loadTolerance),
    share("commandRate", "per-second", commandRate, null),
    share("clients", "count", clients, workTolerance),
    votesByHost(masters),
  ];
}

const unwatched = missing(sentence("redis-cluster/not-in-inventory"), null);

interface Master {
  readonly member: string;
  readonly known: KnownNode;
  readonly node: ClusterNode | null;
}

/** Lists the masters that have not failed, including those without slots, because they can receive slots. */
function mastersOf(snapshot: ClusterSnapshot): readonly Master[] {
  return (snapshot.leading?.known ?? [])
    .filter(({ role, failure, flags }) => role === "master" && failure !== "agreed" && !flags.includes("handshake"))
    .map((known) => ({ member: nameOf(snapshot, known), known, node: nodeById(snapshot, known.id) }))
    .sort((one, other) => one.member.localeCompare(other.member));
}

function slotsOf({ known: { ranges }, node }: Master): Figure {
  return node === null ? unwatched : known(countSlots(ranges), "count", node.nodes.evidence.id);
}

function bytesOf({ node }: Master): Figure {
  return node === null
    ? unwatched
    : told(node, "bytes", sentence("probe/not-told"), ({ memory }) => memory?.datasetBytes ?? null);
}

function commandRate({ node }: Master): Figure {
  return node === null ? unwatched : rate(node, "per-second", ({ statistics }) => statistics.commands);
}

/** Counts the slot-owning masters on each host. If a host with half of the votes fails, the whole cluster goes down. */
function votesByHost(masters: readonly Master[]): Balance {
  const hosts = new Map<string, { count: number; evidence: string }>();
  for (const {
    node,
    known: { ranges },
  } of masters) {
    if (node === null || ranges.length === 0) continue;
    const { count } = hosts.get(node.node) ?? { count: 0 };
    hosts.set(node.node, { count: count + 1, evidence: node.nodes.evidence.id });
  }
  const votes = [...hosts].map(([member, host]) => ({ member, ...host }));
  const amountOf = ({ count, evidence }: (typeof votes)[number]): Figure => known(count, "count", evidence);
  return shareOut("redis-cluster/balance.votesByHost", "count", votes, amountOf, { tolerance: loadTolerance });
}

/**
 * Returns the slot moves that balance the masters. Returns null if there are fewer than two masters or a required size
 * is unknown.
 */
export function movesFor(snapshot: ClusterSnapshot, evened: Evened): readonly SlotMove[] | null {
  const masters = mastersOf(snapshot);
  const measured = masters.map((master) => ({
    member: master.member,
    slots: countSlots(master.known.ranges),
    bytes: numberOf(bytesOf(master)),
  }));
  if (measured.length < 2) return null;
  const bytesPerSlot = (one: (typeof measured)[number]): number | null =>
    one.bytes === null || one.slots === 0 ? null : one.bytes / one.slots;
  if (evened === "bytes" && measured.some(({ bytes }) => bytes === null)) return null;
  const load = (one: (typeof measured)[number]): number => (evened === "slots" ? one.slots : (one.bytes ?? 0));
  const mean = measured.reduce((sum, one) => sum + load(one), 0) / measured.length;
  const tolerance = evened === "slots" ? slotTolerance : loadTolerance;
  if (mean === 0 || Math.max(...measured.map(load)) / mean <= tolerance) return [];
  const givers = measured.map((one) => ({ ...one, over: load(one) - mean })).filter(({ over }) => over > 0);
  const takers = measured.map((one) => ({ ...one, under: mean - load(one) })).filter(({ under }) => under > 0);
  const moves: SlotMove[] = [];
  for (const giver of givers) {
    const size = bytesPerSlot(giver);
    for (const taker of takers) {
      const amount = Math.min(giver.over, taker.under);
      const count = evened === "slots" ? Math.floor(amount) : steady(amount / (size ?? Infinity));
      if (count < 1) continue;
      moves.push({
        from: giver.member,
        to: taker.member,
        count,
        bytes: size === null ? null : Math.round(size * count),
      });
      const moved = evened === "slots" ? count : count * (size ?? 0);
      giver.over -= moved;
      taker.under -= moved;
    }
  }
  return moves;
}

/**
 * Rounds down to three significant bits. Data sizes change slightly between polls, and consecutive polls should produce
 * the same plan.
 */
export function steady(amount: number): number {
  const step = 2 ** Math.max(0, Math.floor(Math.log2(amount)) - 2);
  return Math.floor(amount / step) * step;
}

function planFor(snapshot: ClusterSnapshot, evened: Evened): BalancePlan | null {
  const moves = movesFor(snapshot, evened);
  if (moves === null || moves.length === 0) return null;
  const masters = mastersOf(snapshot);
  const loads = new Map(
    masters.map((master) => [
      master.member,
      evened === "slots" ? countSlots(master.known.ranges) : (numberOf(bytesOf(master)) ?? 0),
    ]),
  );
  const skew = (): number => {
    const all = [...loads.values()];
    return (Math.max(...all) * all.length) / all.reduce((sum, one) => sum + one, 0);
  };
  const skewBefore = skew();
  for (const { from, to, count, bytes } of moves) {
    const moved = evened === "slots" ? count : (bytes ?? 0);
    loads.set(from, (loads.get(from) ?? 0) - moved);
    loads.set(to, (loads.get(to) ?? 0) + moved);
  }
  const evidence = snapshot.leading?.node.nodes.evidence.id ?? null;
  return {
    moves: moves.map(({ from, to, count, bytes }) => ({
      from,
      to,
      what: "redis-cluster/slots",
      count,
      bytes:
        bytes === null || evidence === null
          ? missing(sentence("probe/not-told"), evidence)
          : known(bytes, "bytes", evidence),
    })),
    skewBefore,
    skewAfter: skew(),
    action: `redis-cluster/rebalance-by-${evened}`,
    target: wholeCluster,
  };
}

/** The target of a rebalance action, which applies to all masters and not to one member. */
export const wholeCluster = "all masters";
