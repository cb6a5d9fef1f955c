// Tells a recovery that deletes logs which of them the cluster's backups still need.
import type { BackupStatus } from "../../../contract/model/backups";

export interface BackupNeed {
  readonly name: string;
  /** A restore replays the log from this time on, by this computer's clock. Null if the source has not been read. */
  readonly sinceMs: number | null;
  /** Where the backup is in the log, if it says so. Its time can mislead: a backup of a replica is as old as that replica's data. */
  readonly position?: string | undefined;
}

/** A physical copy has the data of shortly before its end. The margin also covers a difference between the clocks. */
const copyEndMarginMs = 10 * 60_000;

export function attachBackups<S>(snapshot: S, backups: readonly BackupStatus[]): S {
  return Object.assign(snapshot as S & object, { backups });
}

/** Leaves out the sources without a backup, which need no log. */
export function listBackupNeeds(snapshot: object): readonly BackupNeed[] {
  const { backups = [] } = snapshot as { readonly backups?: readonly BackupStatus[] };
  return backups.flatMap(({ source: { name, tool, everyMs }, reading }): readonly BackupNeed[] => {
    if (reading === null) return [{ name, sinceMs: null }];
    const last =
      reading.backups.find(({ state }) => state === "usable") ??
      reading.backups.find(({ state }) => state === "unverified");
    // A dump has the data of its start, and only its end is known. It takes less than its interval.
    return last === undefined
      ? []
      : [{ name, position: last.position, sinceMs: last.at - (tool === "dump" ? everyMs : copyEndMarginMs) }];
  });
}
