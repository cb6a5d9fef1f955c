// A backup counts only for the databases, indices or shards that it holds.
import { isSuccessfulBackup, overdueIntervals } from "../../../contract/logic/backups";
import type { BackupReading, BackupSourceSettings } from "../../../contract/model/backups";
import type { BackupPart } from "../../engines/api/backups";
import { maxListedBackups, type ListedBackup } from "./listing";

export interface BackupContents {
  readonly source: Pick<BackupSourceSettings, "everyMs">;
  /** Every listed backup, with times by the clock that `nowMs` is from. */
  readonly listed: readonly ListedBackup[];
  readonly nowMs: number;
  /** Null if the cluster could not be asked. */
  readonly parts: readonly BackupPart[] | null;
}

/** Adds what the recent backups lack, and moves the recovery point back to that of the part that was saved longest ago. */
export function addCoverage(reading: BackupReading, contents: BackupContents): BackupReading {
  const { parts, source } = contents;
  const recent = listRecent(reading, contents);
  if (recent.length === 0 || recent.some(({ holds }) => holds === undefined)) return reading;
  if (parts === null) return { ...reading, coverage: null };

  const savedAt = new Map<string, number>();
  for (const { holds, at, dataAt = at } of recent.toReversed())
    for (const name of typeof holds === "object" ? holds : []) savedAt.set(name, dataAt);
  const filled = parts.filter(({ isEmpty }) => isEmpty !== true);
  const times = filled.flatMap(({ name }) => savedAt.get(name) ?? []);
  // A part that was created after the last backup of any other, such as today's index, is not due yet.
  const lastSavedAt = times.length === 0 ? Infinity : Math.max(...times);
  const missing = filled.filter(({ name, createdAt = 0 }) => !savedAt.has(name) && createdAt < lastSavedAt);
  // A listing that ends within the recent backups may have left out the one that is sought.
  const isCut = recent.length === maxListedBackups;
  if (missing.length > 0 && (isCut || recent.some(({ holds }) => holds === "unknown")))
    return { ...reading, coverage: null };

  const unnamedCount = countLargestRun(
    recent.filter(({ holds }) => holds === "one"),
    source.everyMs,
  );
  const holdsNothing = missing.length > 0 && times.length + unnamedCount === 0;
  const { recoveryPointAt } = reading;
  return {
    ...reading,
    recoveryPointAt: recoveryPointAt === null || holdsNothing ? null : Math.min(recoveryPointAt, ...times),
    coverage: { missing: missing.map(({ name }) => name), unnamedCount },
  };
}

/** Lists the successful backups that are not overdue, and in any case those of the last run. The newest comes first. */
function listRecent(
  { backups }: BackupReading,
  { listed, nowMs, source: { everyMs } }: BackupContents,
): readonly ListedBackup[] {
  const successful = listed
    .filter((one) => isSuccessfulBackup(backups.find(({ label }) => label === one.label) ?? one))
    .sort((one, other) => other.at - one.at);
  const sinceMs = Math.min(nowMs - everyMs * overdueIntervals, (successful[0]?.at ?? 0) - everyMs / 2);
  return successful.filter(({ at }) => at >= sinceMs);
}

/** The last run may still be writing its files, so the one before it counts too. */
function countLargestRun(backups: readonly ListedBackup[], everyMs: number): number {
  const countFrom = (first: ListedBackup): number =>
    backups.filter(({ at }) => at >= first.at && at - first.at < everyMs / 2).length;
  return Math.max(0, ...backups.map(countFrom));
}
