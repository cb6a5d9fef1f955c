import { unsettledHash, type ItemHashes } from "../../shared/verify/api";

export interface RecordBatch {
  readonly baseOffset: number;
  readonly nextOffset: number;
  readonly checksum: number;
  /** True if a log cleaner has removed some of its records. */
  readonly isCleaned: boolean;
  /** The checksum and the bytes that it covers. A disk can change the bytes and leave the checksum. */
  readonly content: string;
}

/** The byte offsets in a batch's header. Before format 2, the checksum is in the place of the leader epoch. */
const header = {
  length: 8,
  leaderEpoch: 12,
  format: 16,
  checksum: 17,
  lastOffsetDelta: 23,
  recordCount: 57,
  end: 61,
} as const;

/** Splits a fetch response into batches. Its last batch may be cut off, and is then left out. */
export function splitBatches(records: Buffer): readonly RecordBatch[] {
  const batches: RecordBatch[] = [];
  for (let rest = records; rest.length > header.format;) {
    const sizeBytes = header.leaderEpoch + rest.readInt32BE(header.length);
    const isLegacy = rest.readInt8(header.format) < 2;
    if (sizeBytes > rest.length || sizeBytes < (isLegacy ? header.checksum : header.end)) break;
    const baseOffset = Number(rest.readBigInt64BE());
    const offsetCount = isLegacy ? 1 : rest.readUInt32BE(header.lastOffsetDelta) + 1;
    const checksumAt = isLegacy ? header.leaderEpoch : header.checksum;
    batches.push({
      baseOffset,
      nextOffset: baseOffset + offsetCount,
      checksum: rest.readUInt32BE(checksumAt),
      isCleaned: !isLegacy && rest.readInt32BE(header.recordCount) !== offsetCount,
      content: rest.toString("latin1", checksumAt, sizeBytes),
    });
    rest = rest.subarray(sizeBytes);
  }
  return batches;
}

/** Each broker compacts its log in its own time, so a batch that a cleaner may have rewritten or removed proves nothing. */
export function listComparableBatches(
  batchesByMember: ReadonlyMap<string, readonly RecordBatch[]>,
  untilOffset: number,
  isCompacted: boolean,
): ReadonlyMap<string, ItemHashes> {
  const all = [...batchesByMember.values()];
  const mayBeCleaned = isCompacted || all.some((batches) => batches.some(({ isCleaned }) => isCleaned));
  const checksums = all.map((batches) => new Map(batches.map(({ baseOffset, checksum }) => [baseOffset, checksum])));
  const describe = ({ baseOffset, checksum, content }: RecordBatch) =>
    [
      String(baseOffset),
      mayBeCleaned && checksums.some((other) => other.get(baseOffset) !== checksum) ? unsettledHash : content,
    ] as const;
  return new Map(
    [...batchesByMember].map(([member, batches]) => [
      member,
      new Map(batches.filter(({ baseOffset }) => baseOffset < untilOffset).map(describe)),
    ]),
  );
}
