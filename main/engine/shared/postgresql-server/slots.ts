import type { Sentence } from "../../../../contract/i18n/message";
import type { Reading } from "../../../probe/probe";
import type { Slot, WalDisk } from "./probes";

/** A server with what it keeps for those who receive from it. */
export interface SlotKeeper {
  readonly slots: Reading<readonly Slot[]>;
  readonly walDisk: Reading<WalDisk>;
  /** By how much more WAL each slot keeps per second, over the last minute or two; slots without a reading old enough are not in it. */
  readonly slotGrowth: ReadonlyMap<string, number>;
}

/** WAL comes in bursts: over less than this a checkpoint or one import would look like a slot that is lost within the hour, and go again. */
const shortestGrowthMs = 30_000;

export function growthOfSlots(
  before: Reading<readonly Slot[]>,
  now: Reading<readonly Slot[]>,
): ReadonlyMap<string, number> {
  if (before.kind !== "value" || now.kind !== "value") return new Map();
  const spanMs = now.evidence.takenAt - before.evidence.takenAt;
  if (spanMs < shortestGrowthMs) return new Map();
  const had = new Map(before.value.map(({ name, retainedBytes }) => [name, retainedBytes]));
  return new Map(
    now.value.flatMap(({ name, retainedBytes }) => {
      const from = had.get(name) ?? null;
      return from === null || retainedBytes === null ? [] : [[name, ((retainedBytes - from) / spanMs) * 1000] as const];
    }),
  );
}

/** How long a slot nobody reads lasts at its growth; null where that or its limit is not known, or it does not grow. */
export function msUntilLost(
  { slotGrowth: growth }: SlotKeeper,
  { name, isActive, bytesUntilLost }: Slot,
): number | null {
  const bytesPerSecond = growth.get(name) ?? 0;
  return isActive || bytesUntilLost === null || bytesPerSecond <= 0
    ? null
    : (Math.max(0, bytesUntilLost) / bytesPerSecond) * 1000;
}

/** A reader that is this far behind keeps WAL as surely as one that is gone. */
const readerLeftBehindBytes = 1 << 30;

/** By how much per second a slot grows that nobody reads, or not nearly as fast; null for others. A lost slot keeps nothing. */
function growthLeftBehind({ slotGrowth: growth }: SlotKeeper, slot: Slot): number | null {
  const bytesPerSecond = growth.get(slot.name) ?? 0;
  const isLeftBehind = !slot.isActive || (slot.retainedBytes ?? 0) >= readerLeftBehindBytes;
  return slot.walStatus === "lost" || !isLeftBehind || bytesPerSecond <= 0 ? null : bytesPerSecond;
}

/** A slot whose WAL nothing removes before the disk is full, and that grows. */
export interface DiskFiller {
  readonly slot: Slot;
  readonly bytesPerSecond: number;
  readonly availableBytes: number;
  readonly untilFullMs: number;
}

/** Null where the slot is read, is lost already or first, or does not grow, and where its growth or the free space of its disk is not known. */
export function diskFillerOf(server: SlotKeeper, slot: Slot): DiskFiller | null {
  const bytesPerSecond = growthLeftBehind(server, slot);
  if (bytesPerSecond === null || server.walDisk.kind !== "value") return null;
  const { availableBytes } = server.walDisk.value;
  if (slot.bytesUntilLost !== null && slot.bytesUntilLost <= availableBytes) return null;
  return { slot, bytesPerSecond, availableBytes, untilFullMs: (availableBytes / bytesPerSecond) * 1000 };
}

/** A slot that nothing limits and that grows, where it was not read how much room its disk has; null for every other. */
export function undeterminedFillerOf(
  server: SlotKeeper,
  slot: Slot,
): { readonly bytesPerSecond: number; readonly reason: Sentence } | null {
  const bytesPerSecond = growthLeftBehind(server, slot);
  if (bytesPerSecond === null || slot.bytesUntilLost !== null || server.walDisk.kind === "value") return null;
  return { bytesPerSecond, reason: server.walDisk.reason };
}
