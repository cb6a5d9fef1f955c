import type { Balance, BalancePlan } from "../../../contract/model/balance";
import type { EvidenceId } from "../../../contract/model/figure";
import { sentence } from "../../../contract/i18n/message";
import { known, missing } from "../shared/figure-of";
import { shareOut } from "../shared/shares";
import {
  allowedPoints,
  fullness,
  movesAmong,
  pointsOff,
  storesOf,
  together,
  volumesOf,
  type Move,
  type Store,
} from "./fullness";
import { gentlest, startBalancer } from "./recovery/balancer";
import { startDiskBalancer } from "./recovery/disk-balancer";
import { activeOf, type HdfsSnapshot } from "./snapshot";

type Way = Pick<BalancePlan, "action" | "target">;

export function hdfsBalance(snapshot: HdfsSnapshot): readonly Balance[] {
  return [...ofDataNodes(snapshot), ...ofVolumes(snapshot)];
}

function ofDataNodes(snapshot: HdfsSnapshot): readonly Balance[] {
  const answer = activeOf(snapshot)?.answer;
  if (answer?.kind !== "value") {
    const unread = missing(sentence("hdfs/no-one-active"), answer?.evidence.id ?? null);
    return [shareOut("hdfs/balance.used", "ratio", [{ member: "HDFS" }], () => unread)];
  }
  const { id } = answer.evidence;
  const stores = storesOf(snapshot);
  const names = [...new Set(stores.map(({ rack }) => rack))].sort();
  const racks = names.map((name) =>
    together(
      name,
      stores.filter(({ rack }) => rack === name),
    ),
  );
  return [
    judged("hdfs/balance.used", stores, id, { action: startBalancer.action, target: gentlest }),
    // Racks have no balance target: a small rack is expected to be fuller, because every block needs a replica in a
    // second rack.
    ...(racks.length > 1
      ? [shareOut("hdfs/balance.racks", "ratio", racks, (one) => known(fullness(one), "ratio", id))]
      : []),
  ];
}

/**
 * Assesses only the volumes of the most unbalanced DataNode, because a large cluster has tens of thousands of volumes.
 * Every DataNode also has its own imbalance metric.
 */
function ofVolumes({ dataNodes }: HdfsSnapshot): readonly Balance[] {
  const uneven = dataNodes
    .flatMap((dataNode) => {
      const volumes = volumesOf(dataNode);
      return volumes.length > 1 ? [{ dataNode, volumes, points: pointsOff(volumes) }] : [];
    })
    .sort((one, other) => other.points - one.points);
  const [worst] = uneven;
  if (worst === undefined) return [];
  const { member, answer } = worst.dataNode;
  const balance = judged("hdfs/balance.volumes", worst.volumes, answer.evidence.id, {
    action: startDiskBalancer.action,
    target: member,
  });
  // A DataNode that could not be read may be more unbalanced than this one.
  const isOpen = balance.verdict === "balanced" && dataNodes.some((one) => one.answer.kind !== "value");
  const disks = uneven.slice(0, maxDiskRows).map(({ dataNode, volumes }) => {
    const mean = fullness(together("", volumes));
    return {
      member: dataNode.member,
      disks: volumes.map((volume) => ({
        path: volume.member.slice(dataNode.member.length + 1),
        used: fullness(volume),
        isOutside: Math.abs(fullness(volume) - mean) > allowedPoints / 100,
      })),
    };
  });
  return [{ ...balance, disks, ...(isOpen && { verdict: "unknown" }) }];
}

const maxDiskRows = 24;

function judged(
  measure: string,
  stores: readonly (Store & { readonly rack?: string })[],
  id: EvidenceId,
  way: Way,
): Balance {
  const moves = movesAmong(stores, allowedPoints);
  const most = 1 + allowedPoints / 100 / fullness(together("", stores));
  // With very little data, even a store that holds all of it stays within the threshold, so no tolerance applies.
  const tolerance = moves.length > 0 || most < stores.length ? most : null;
  const shared = shareOut(measure, "ratio", stores, (one) => known(fullness(one), "ratio", id), { tolerance });
  const mean = fullness(together("", stores));
  const margin = allowedPoints / 100;
  const predict = predictFullness(moves);
  const balance: Balance = {
    ...shared,
    shares: stores.map((store) => ({
      member: store.member,
      amount: known(fullness(store), "ratio", id),
      ...(store.rack !== undefined && { group: store.rack }),
      ...(moves.length > 0 && { after: predict(store) }),
    })),
    ...(stores.length > 0 && { limits: { mean, low: Math.max(0, mean - margin), high: Math.min(1, mean + margin) } }),
  };
  // Uses the rule of Hadoop's balancer, which also flags under-utilized stores such as a newly added DataNode.
  if (moves.length > 0) return { ...balance, verdict: "skewed", plan: { ...previewOf(stores, moves, id), ...way } };
  return tolerance === null ? balance : { ...balance, verdict: "balanced" };
}

function predictFullness(moves: readonly Move[]): (store: Store) => number {
  const gained = new Map<Store, number>();
  for (const { from, to, bytes } of moves)
    gained.set(from, (gained.get(from) ?? 0) - bytes).set(to, (gained.get(to) ?? 0) + bytes);
  return (store) => (store.usedBytes + (gained.get(store) ?? 0)) / store.capacityBytes;
}

function previewOf(stores: readonly Store[], moves: readonly Move[], id: EvidenceId): Omit<BalancePlan, keyof Way> {
  const skew = (all: readonly number[]): number =>
    (Math.max(...all) * all.length) / all.reduce((one, other) => one + other);
  return {
    moves: moves.map(({ from, to, bytes }) => ({
      from: from.member,
      to: to.member,
      what: "hdfs/balance.blocks",
      count: Math.ceil((from.blocks * bytes) / from.usedBytes),
      bytes: known(bytes, "bytes", id),
    })),
    skewBefore: skew(stores.map(fullness)),
    skewAfter: skew(stores.map(predictFullness(moves))),
  };
}
