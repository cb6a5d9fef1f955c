import { createMessage } from "../../../../../contract/i18n/message";
import type { Reading } from "../../../../remote/probe/probe";
import { notApplicable, type Selected } from "../../../shared/views/metric-values";

/**
 * Block counters from pg_stat_database, summed over all databases since the last statistics reset, with the server's
 * start time.
 */
export interface BufferCacheCounters {
  readonly startedAt: number;
  /** The number of blocks found in shared buffers. */
  readonly hitBlocks: number | null;
  /** The number of blocks requested from the operating system. */
  readonly readBlocks: number | null;
}

/**
 * The number of blocks that PostgreSQL requested between two polls (`asked`), and how many of them were found in shared
 * buffers (`hit`).
 */
export interface BufferCacheAccessDelta {
  readonly asked: number;
  readonly hit: number;
}

/**
 * Returns the buffer cache accesses between two readings. Returns null if a reading is missing, the server restarted,
 * or the counters were reset.
 */
export function computeBufferCacheDelta(
  before: Reading<BufferCacheCounters>,
  now: Reading<BufferCacheCounters>,
): BufferCacheAccessDelta | null {
  if (before.kind !== "value" || now.kind !== "value") return null;
  if (before.value.startedAt !== now.value.startedAt) return null;
  const getIncrease = (of: "hitBlocks" | "readBlocks"): number | null => {
    const [from, to] = [before.value[of], now.value[of]];
    return from === null || to === null || to < from ? null : to - from;
  };
  const [hit, read] = [getIncrease("hitBlocks"), getIncrease("readBlocks")];
  return hit === null || read === null ? null : { asked: hit + read, hit };
}

/** Returns the cache hit ratio since the previous reading. The cumulative ratio would hide recent changes. */
export function computeCacheHitRatio(blocks: BufferCacheAccessDelta | null): Selected {
  if (blocks === null) return createMessage("probe/needs-two-readings");
  return blocks.asked === 0 ? notApplicable("probe/nothing-read") : blocks.hit / blocks.asked;
}
