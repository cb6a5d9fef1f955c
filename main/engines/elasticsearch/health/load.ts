// Rules about each node's disk, heap and work.
import type { OpenFileFacts } from "../../../../contract/model/finding-facts";
import type { FindingGroup } from "../../api/findings";
import { checkFileHolder } from "../../shared/investigate/check-clients";
import { checkDisk } from "./diagnostics";
import { checkScrollHolders } from "./diagnostics/holders";
import { checkHeapUse, checkBusyIndices, checkRebalancing } from "./diagnostics/load";
import { findFullDisk } from "../model/full-disk";
import { getSetting } from "../reading/cluster-settings";
import { getValue } from "../reading/response";
import { recentEventMs, type RecentEvents } from "../model/recent-events";
import { listShardsOn } from "../model/shards";
import type { SearchSnapshot } from "../snapshot";
import { listComparablePeers } from "../views/balance";
import { measureGrowthPerSecond } from "../views/metrics";
import { createNodeRule } from "./common";

const watermarkLevels = { flood_stage: "critical", high: "degraded", low: "watch" } as const;

function describeEvents({ count, names }: RecentEvents) {
  return count === 0
    ? null
    : { facts: { count, names: names.join(", "), name: names[0] ?? "", withinMs: recentEventMs } };
}

function computeMean(numbers: readonly number[]): number {
  return numbers.reduce((sum, one) => sum + one, 0) / numbers.length;
}

export const loadFindings = {
  "elasticsearch/DiskWatermark": {
    level: "watch",
    consequences: ["some-clients-refused eventually"],
    checks: [checkDisk],
    find: createNodeRule((node, snapshot) => {
      const facts = findFullDisk(snapshot, node);
      return facts && { facts, level: watermarkLevels[facts.watermark] };
    }),
  },
  // One sample may catch the old generation just before its collection.
  "elasticsearch/HeapPressure": {
    level: "watch",
    consequences: ["some-clients-refused eventually"],
    checks: [checkHeapUse],
    find: createNodeRule((node) => {
      const [now, before] = [getValue(node.stats), getValue(node.previous?.stats)];
      if (now === null || before === null) return null;
      const ratio = Math.min(now.heapPressure, before.heapPressure);
      if (ratio < 0.85) return null;
      const collectingMsPerSecond = measureGrowthPerSecond(node, ({ collectionMs }) => collectionMs);
      const isStruggling = ratio >= 0.95 || (typeof collectingMsPerSecond === "number" && collectingMsPerSecond > 300);
      return { facts: { ratio, maxBytes: now.heapMaxBytes }, level: isStruggling ? "degraded" : "watch" };
    }),
  },
  "elasticsearch/BreakerTripped": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: [checkHeapUse],
    find: createNodeRule(({ breakerTrips }) => describeEvents(breakerTrips)),
  },
  "elasticsearch/WorkRejected": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: [checkBusyIndices],
    find: createNodeRule(({ rejections }) => describeEvents(rejections)),
  },
  "elasticsearch/FilesNearLimit": {
    level: "degraded",
    consequences: ["some-clients-refused eventually"],
    checks: [checkFileHolder],
    find: createNodeRule(({ stats }) => {
      const { openFiles = 0, maxFiles = 0 } = getValue(stats) ?? {};
      return maxFiles > 0 && openFiles > 0.9 * maxFiles
        ? { facts: { openFiles, maxFiles } satisfies OpenFileFacts }
        : null;
    }),
  },
  "elasticsearch/ScrollsNearLimit": {
    level: "watch",
    consequences: ["some-clients-refused eventually"],
    checks: [checkScrollHolders],
    find: createNodeRule(({ stats }, { settings }) => {
      const count = getValue(stats)?.scrollCount ?? 0;
      const limit = settings === null ? 0 : Number(getSetting(settings, "search.max_open_scroll_context"));
      return limit > 0 && count >= 0.9 * limit
        ? { facts: { count, limit }, level: count < limit ? "watch" : "degraded" }
        : null;
    }),
  },
  "elasticsearch/HotNode": {
    level: "watch",
    kind: "placement",
    consequences: [],
    checks: [checkBusyIndices],
    find: createNodeRule((node, snapshot) => {
      const ratio = Math.min(getValue(node.stats)?.cpuRatio ?? 0, getValue(node.previous?.stats)?.cpuRatio ?? 0);
      if (ratio < 0.75) return null;
      const peerRatio = computeMean(
        listComparablePeers(snapshot, node).flatMap(({ stats }) => getValue(stats)?.cpuRatio ?? []),
      );
      return peerRatio < ratio / 2 ? { facts: { ratio, peerRatio } } : null;
    }),
  },
  // The server itself tolerates a difference of a few shards, and since version 8.6 also weighs their size and load.
  "elasticsearch/ShardsUneven": {
    level: "watch",
    kind: "placement",
    consequences: [],
    checks: [checkRebalancing],
    find: createNodeRule((node, snapshot) => {
      const { layout, master } = snapshot;
      if (layout === null || getValue(master?.readings.health)?.movingCount !== 0) return null;
      const count = listShardsOn(layout, node.id).length;
      const peerCounts = listComparablePeers(snapshot, node).map(({ id }) => listShardsOn(layout, id).length);
      const peerCount = Math.round(computeMean(peerCounts));
      return Math.abs(count - peerCount) >= 10 && (count > 1.5 * peerCount || count < peerCount / 3)
        ? { facts: { count, peerCount } }
        : null;
    }),
  },
} satisfies FindingGroup<"elasticsearch", SearchSnapshot>;
