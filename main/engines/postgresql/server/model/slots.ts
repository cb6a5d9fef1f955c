import type { Message } from "../../../../../contract/i18n/message";
import type { Reading } from "../../../../remote/probe/probe";
import type { ReplicationSlot, WalDiskSpace } from "../reading/probes";

/** A server's replication slots, their growth, and the free space for WAL. */
export interface ReplicationSlotDiskUsage {
  readonly slots: Reading<readonly ReplicationSlot[]>;
  readonly walDisk: Reading<WalDiskSpace>;
  /**
   * How fast each replication slot's retained WAL has grown over the last minute or two, in bytes per second, by slot
   * name. A slot is omitted until it has been observed for long enough.
   */
  readonly slotGrowth: ReadonlyMap<string, number>;
}

/**
 * The minimum period for measuring slot growth. WAL comes in bursts, so over a shorter period a checkpoint or an import
 * would cause a false alarm.
 */
const minGrowthWindowMs = 30_000;

export function computeSlotGrowth(
  before: Reading<readonly ReplicationSlot[]>,
  now: Reading<readonly ReplicationSlot[]>,
): ReadonlyMap<string, number> {
  if (before.kind !== "value" || now.kind !== "value") return new Map();
  const spanMs = now.evidence.takenAt - before.evidence.takenAt;
  if (spanMs < minGrowthWindowMs) return new Map();
  const earlier = new Map(before.value.map((slot) => [slot.name, slot]));
  return new Map(
    now.value.flatMap((slot) => {
      const bytes = measureGrowthBytes(earlier.get(slot.name), slot);
      return bytes === null ? [] : [[slot.name, (bytes / spanMs) * 1000] as const];
    }),
  );
}

/**
 * A slot grows no faster than WAL is written. One that is created again under its name, as Patroni does when a member
 * restarts, begins at the last checkpoint and retains more at once.
 */
function measureGrowthBytes(before: ReplicationSlot | undefined, now: ReplicationSlot): number | null {
  if (before?.retainedBytes == null || now.retainedBytes === null) return null;
  const writtenBytes =
    before.walPosition === null || now.walPosition === null ? Infinity : now.walPosition - before.walPosition;
  return Math.min(now.retainedBytes - before.retainedBytes, writtenBytes);
}

/**
 * Estimates the time until an inactive slot is invalidated. Returns null if the slot is active, is not growing, or has
 * no known limit.
 */
export function estimateMsUntilSlotInvalidated(
  { slotGrowth: growth }: ReplicationSlotDiskUsage,
  { name, isActive, bytesUntilLost }: ReplicationSlot,
): number | null {
  const bytesPerSecond = growth.get(name) ?? 0;
  return isActive || bytesUntilLost === null || bytesPerSecond <= 0
    ? null
    : (Math.max(0, bytesUntilLost) / bytesPerSecond) * 1000;
}

/**
 * If a replication slot retains at least this much WAL, its consumer counts as far behind. The disk-full forecast then
 * includes the slot even though the consumer is connected.
 */
const laggingConsumerBytes = 1 << 30;

/**
 * Returns the growth in bytes per second of a slot whose consumer is disconnected or far behind. Returns null for other
 * slots, including invalidated ones, which retain no WAL.
 */
function getLaggingSlotGrowth({ slotGrowth: growth }: ReplicationSlotDiskUsage, slot: ReplicationSlot): number | null {
  const bytesPerSecond = growth.get(slot.name) ?? 0;
  const isLeftBehind = !slot.isActive || (slot.retainedBytes ?? 0) >= laggingConsumerBytes;
  return slot.walStatus === "lost" || !isLeftBehind || bytesPerSecond <= 0 ? null : bytesPerSecond;
}

/**
 * A prediction that the WAL retained by a growing replication slot will fill the disk before max_slot_wal_keep_size
 * invalidates the slot.
 */
export interface DiskFullForecast {
  readonly slot: ReplicationSlot;
  readonly bytesPerSecond: number;
  readonly availableBytes: number;
  readonly untilFullMs: number;
}

/**
 * Predicts when the WAL retained by a slot will fill the disk. Returns null if there is no such risk: the consumer is
 * keeping up, the slot is not growing, or the slot would be invalidated first. Also returns null if the growth or the
 * free space is unknown.
 */
export function forecastDiskFull(server: ReplicationSlotDiskUsage, slot: ReplicationSlot): DiskFullForecast | null {
  const bytesPerSecond = getLaggingSlotGrowth(server, slot);
  if (bytesPerSecond === null || server.walDisk.kind !== "value") return null;
  const { availableBytes } = server.walDisk.value;
  if (slot.bytesUntilLost !== null && slot.bytesUntilLost <= availableBytes) return null;
  return { slot, bytesPerSecond, availableBytes, untilFullMs: (availableBytes / bytesPerSecond) * 1000 };
}

/**
 * Detects a replication slot that might fill the disk: its retained WAL is growing, it has no size limit, and the free
 * disk space could not be read. Returns the growth rate and the reason why the free space is unknown. Returns null for
 * any other slot.
 */
export function detectUnboundedSlotGrowth(
  server: ReplicationSlotDiskUsage,
  slot: ReplicationSlot,
): { readonly bytesPerSecond: number; readonly reason: Message } | null {
  const bytesPerSecond = getLaggingSlotGrowth(server, slot);
  if (bytesPerSecond === null || slot.bytesUntilLost !== null || server.walDisk.kind === "value") return null;
  return { bytesPerSecond, reason: server.walDisk.reason };
}
