import type { WatermarkFacts } from "../health/facts";
import { findExceededWatermark, computeMinFreeBytes, watermarks } from "../reading/cluster-settings";
import { getValue } from "../reading/response";
import { type SearchSnapshot, type SearchNode, getTier } from "../snapshot";

/** Returns the worst watermark that one of a node's disks is past. A frozen node fills its disk with a cache on purpose. */
export function findFullDisk({ settings }: SearchSnapshot, node: SearchNode) {
  if (settings === null || ["", "data_frozen"].includes(getTier(node))) return null;
  const disks = (getValue(node.stats)?.dataPaths ?? []).flatMap((disk) => {
    const watermark = findExceededWatermark(settings, disk);
    if (watermark === null) return [];
    return {
      ...disk,
      watermark,
      wantedBytes: Math.ceil(computeMinFreeBytes(settings, "low", disk.totalBytes) ?? 0),
    } satisfies WatermarkFacts;
  });
  return disks.sort((one, other) => watermarks.indexOf(one.watermark) - watermarks.indexOf(other.watermark))[0] ?? null;
}
