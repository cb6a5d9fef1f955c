// Finds the binary log at which a restore from each backup source would continue.
import { createMessage } from "../../../../../contract/i18n/message";
import { listBackupNeeds } from "../../../api/known-backups";
import type { PlanLookup } from "../../../api/recovery";
import { hasReachedGtids, type Gtids } from "../gtid";
import type { MysqlSnapshot, RunningServer } from "../../snapshot";
import type { Need } from "./needs";
import { createPrecedingGtidsProbe, type StoredFile } from "./stored-files";

export interface RestoreNeed extends Need {
  readonly name: string;
  /** True if only the backup's time was known, which is too late for the backup of a replica that was behind. */
  readonly isEstimate: boolean;
}

export function listRestoreNeeds(
  snapshot: MysqlSnapshot,
  server: RunningServer,
  files: readonly StoredFile[],
  lookUp: PlanLookup,
): readonly RestoreNeed[] {
  const readPreceding = (file: string): Gtids | null => {
    const reading = lookUp(server.node, createPrecedingGtidsProbe(server, file));
    return reading?.kind === "value" ? reading.value : null;
  };
  return listBackupNeeds(snapshot).map(({ name, sinceMs, position }) => {
    const byPosition = position === undefined ? null : findFileAfter(position, files, readPreceding);
    const byTime = files.find(({ modifiedAtMs }) => modifiedAtMs >= (sinceMs ?? 0)) ?? files.at(-1);
    const code = sinceMs === null ? "mysql/purge.kept-for-unread-backup" : "mysql/purge.kept-for-backup";
    const file = (byPosition ?? byTime)?.file ?? "";
    return { name, file, reason: createMessage(code, { name }), isEstimate: byPosition === null };
  });
}

/**
 * Returns the newest file before which the backup lacks nothing, or else the oldest. Returns null if a header is unreadable.
 * It bisects, because a server can have thousands of files.
 */
function findFileAfter(
  position: Gtids,
  files: readonly StoredFile[],
  readPreceding: (file: string) => Gtids | null,
): StoredFile | null {
  const half = Math.floor(files.length / 2);
  const middle = files[half];
  if (middle === undefined || half === 0) return middle ?? null;
  const preceding = readPreceding(middle.file);
  if (preceding === null) return null;
  const rest = hasReachedGtids(position, preceding) ? files.slice(half) : files.slice(0, half);
  return findFileAfter(position, rest, readPreceding);
}
