// Rules about each node's disk, heap and work.
import { computeMinFreeBytes, findExceededWatermark, getSetting, watermarks } from "../readings/cluster-settings";
import { getValue } from "../readings/response";
import { recentEventMs, type RecentEvents } from "../recent-events";
import { listShardsOn } from "../shards";
import { type SearchNode, type SearchSnapshot, getTier } from "../snapshot";
import { listComparablePeers } from "../views/balance";
import { measureGrowthPerSecond } from "../views/metrics";
import { type SearchRule, createNodeRule } from "./common";

const watermarkLevels = { flood_stage: "critical", high: "degraded", low: "watch" } as const;

/** Returns the worst watermark that one of a node's disks is past. A frozen node fills its disk with a cache on purpose. */
export function findFullDisk({ settings }: SearchSnapshot, node: SearchNode) {
  if (settings === null || ["", "data_frozen"].includes(getTier(node))) return null;
  const disks = (getValue(node.stats)?.dataPaths ?? []).flatMap((disk) => {
    const watermark = findExceededWatermark(settings, disk);
    if (watermark === null) return [];
    return { ...disk, watermark, wantedBytes: Math.ceil(computeMinFreeBytes(settings, "low", disk.totalBytes) ?? 0) };
  });
  return disks.sort((one, other) => watermarks.indexOf(one.watermark) - watermarks.indexOf(other.watermark))[0] ?? null;
}

const diskWatermark = createNodeRule("elasticsearch/DiskWatermark", (node, snapshot) => {
  const facts = findFullDisk(snapshot, node);
  return facts && { facts, level: watermarkLevels[facts.watermark] };
});

/** One sample may catch the old generation just before its collection. */
const heapPressure = createNodeRule("elasticsearch/HeapPressure", (node) => {
  const [now, before] = [getValue(node.stats), getValue(node.previous?.stats)];
  if (now === null || before === null) return null;
  const ratio = Math.min(now.heapPressure, before.heapPressure);
  if (ratio < 0.85) return null;
  const collectingMsPerSecond = measureGrowthPerSecond(node, ({ collectionMs }) => collectionMs);
  const isStruggling = ratio >= 0.95 || (typeof collectingMsPerSecond === "number" && collectingMsPerSecond > 300);
  return { facts: { ratio, maxBytes: now.heapMaxBytes }, level: isStruggling ? "degraded" : "watch" };
});

function describeEvents({ count, names }: RecentEvents) {
  return count === 0
    ? null
    : { facts: { count, names: names.join(", "), name: names[0] ?? "", withinMs: recentEventMs } };
}

const filesNearLimit = createNodeRule("elasticsearch/FilesNearLimit", ({ stats }) => {
  const { openFiles = 0, maxFiles = 0 } = getValue(stats) ?? {};
  return maxFiles > 0 && openFiles > 0.9 * maxFiles ? { facts: { openFiles, maxFiles } } : null;
});

const scrollsNearLimit = createNodeRule("elasticsearch/ScrollsNearLimit", ({ stats }, { settings }) => {
  const count = getValue(stats)?.scrollCount ?? 0;
  const limit = settings === null ? 0 : Number(getSetting(settings, "search.max_open_scroll_context"));
  return limit > 0 && count >= 0.9 * limit
    ? { facts: { count, limit }, level: count < limit ? "watch" : "degraded" }
    : null;
});

function computeMean(numbers: readonly number[]): number {
  return numbers.reduce((sum, one) => sum + one, 0) / numbers.length;
}

const hotNode = createNodeRule("elasticsearch/HotNode", (node, snapshot) => {
  const ratio = Math.min(getValue(node.stats)?.cpuRatio ?? 0, getValue(node.previous?.stats)?.cpuRatio ?? 0);
  if (ratio < 0.75) return null;
  const peerRatio = computeMean(
    listComparablePeers(snapshot, node).flatMap(({ stats }) => getValue(stats)?.cpuRatio ?? []),
  );
  return peerRatio < ratio / 2 ? { facts: { ratio, peerRatio } } : null;
});

/** The server itself tolerates a difference of a few shards, and since version 8.6 also weighs their size and load. */
const shardsUneven = createNodeRule("elasticsearch/ShardsUneven", (node, snapshot) => {
  const { layout, master } = snapshot;
  if (layout === null || getValue(master?.readings.health)?.movingCount !== 0) return null;
  const count = listShardsOn(layout, node.id).length;
  const peerCounts = listComparablePeers(snapshot, node).map(({ id }) => listShardsOn(layout, id).length);
  const peerCount = Math.round(computeMean(peerCounts));
  return Math.abs(count - peerCount) >= 10 && (count > 1.5 * peerCount || count < peerCount / 3)
    ? { facts: { count, peerCount } }
    : null;
});

export const loadRules: readonly SearchRule[] = [
  diskWatermark,
  heapPressure,
  createNodeRule("elasticsearch/BreakerTripped", ({ breakerTrips }) => describeEvents(breakerTrips)),
  createNodeRule("elasticsearch/WorkRejected", ({ rejections }) => describeEvents(rejections)),
  filesNearLimit,
  scrollsNearLimit,
  hotNode,
  shardsUneven,
];
