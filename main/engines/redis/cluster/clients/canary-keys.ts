// A shard's canary has the first key `evenkeel_canary:{N}` whose slot the shard owns, which a failover does not change.
import { canaryName } from "../../../api/clients";
import { slotCount, type ClusterNodesEntry } from "../model/topology";

type Owner = Pick<ClusterNodesEntry, "ranges" | "openSlots">;

/** The tags up to this one reach every slot. */
const lastTag = 109_757;
const listedTagCount = 256;

/** CRC-16/XMODEM, as in the cluster specification. */
export function computeSlot(tag: string): number {
  let crc = 0;
  for (let at = 0; at < tag.length; at += 1) {
    crc ^= tag.charCodeAt(at) << 8;
    for (let bit = 0; bit < 8; bit += 1) crc = ((crc << 1) ^ (crc & 0x8000 ? 0x1021 : 0)) & 0xffff;
  }
  return crc % slotCount;
}

/** A slot that is being moved would answer with a redirection. */
function ownsTag({ ranges, openSlots }: Owner, tag: number): boolean {
  const slot = computeSlot(String(tag));
  return ranges.some(({ from, to }) => from <= slot && slot <= to) && !openSlots.some((open) => open.slot === slot);
}

function formatKey(tag: number): string {
  return `${canaryName}:{${tag}}`;
}

export function findCanaryKey(owner: Owner): string | null {
  for (let tag = 0; owner.ranges.length > 0 && tag <= lastTag; tag += 1) if (ownsTag(owner, tag)) return formatKey(tag);
  return null;
}

/** Lists the keys that a resharding may have brought to this shard. */
export function listEarlyKeys(owner: Owner): readonly string[] {
  return Array.from({ length: listedTagCount }, (_, tag) => tag)
    .filter((tag) => ownsTag(owner, tag))
    .map(formatKey);
}
