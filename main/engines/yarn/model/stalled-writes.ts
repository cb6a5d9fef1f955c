import type { Reading } from "../../../remote/probe/probe";
import type { PendingApplication } from "../reading/resource-manager";

/** A ResourceManager retries a failed ZooKeeper operation for about one session timeout, and a save takes milliseconds. */
const minSavingMs = 60_000;

export interface StoreStall {
  readonly count: number;
  readonly forMs: number;
}

/**
 * Detects a state store that completes no writes; null if there is no sign of that. A new application stays in
 * NEW_SAVING until one thread has stored it, in order of arrival, so a store that is only slow releases the oldest.
 */
export function detectStalledStateStore(
  before: Reading<readonly PendingApplication[]> | undefined,
  now: Reading<readonly PendingApplication[]>,
): StoreStall | null {
  if (before?.kind !== "value" || now.kind !== "value") return null;
  const [earlier, saving] = [before.value.filter(isSaving), now.value.filter(isSaving)];
  const forMs = Math.max(0, ...saving.map(({ waitMs }) => waitMs));
  const hasSavedNone = earlier.length > 0 && earlier.every(({ id }) => saving.some((one) => one.id === id));
  return hasSavedNone && forMs >= minSavingMs ? { count: saving.length, forMs } : null;
}

const isSaving = ({ state }: PendingApplication): boolean => state === "NEW_SAVING";
