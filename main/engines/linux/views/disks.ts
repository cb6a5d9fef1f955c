import type { DiskSpace } from "../../../../contract/model/disk";
import { isBootPartition } from "../health/findings";
import type { FileSystem } from "../reading/probes";

/** Boot partitions are excluded, because a nearly full `/boot` that never grows would hide the disks that are filling up. */
export function listDataDisks(systems: readonly FileSystem[]): readonly DiskSpace[] {
  return systems
    .filter(({ mountedOn }) => !isBootPartition(mountedOn))
    .map(({ mountedOn, usedBytes, availableBytes }) => {
      const sizeBytes = usedBytes + availableBytes;
      return { mountedOn, sizeBytes, usedRatio: usedBytes / Math.max(1, sizeBytes) };
    });
}

/** Each has a history, and a host with containers can have hundreds of file systems. */
const maxDisks = 24;

export function listLargestDisks(systems: readonly FileSystem[]): readonly DiskSpace[] {
  return listDataDisks(systems)
    .toSorted((one, other) => other.sizeBytes - one.sizeBytes)
    .slice(0, maxDisks);
}
