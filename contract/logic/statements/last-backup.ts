import type { Assessment } from "../../model/assessment";
import type { LastBackup } from "../../model/backups";
import { findLastSuccess } from "../backups";
import { hasTrait } from "../traits";

/** Sums up a cluster's backup sources as the newest successful backup of any of them. */
export function summarizeBackups({
  backups,
  engine,
  traits,
}: Pick<Assessment, "backups" | "engine" | "traits">): LastBackup {
  const isNeeded =
    !hasTrait(traits, `${engine}/title`, "no-data") || hasTrait(traits, `${engine}/title`, "needs-backup");
  if (backups === undefined) return { state: isNeeded ? "not-tracked" : "not-needed" };
  if (backups.sources.length === 0) return { state: "no-source" };
  const [newest] = backups.sources
    .flatMap(({ reading, problem }) => {
      const backup = findLastSuccess(reading);
      if (backup === undefined) return [];
      const state = problem !== null ? "out-of-reach" : backup.state === "usable" ? "usable" : "unverified";
      return [{ state, atMs: backup.at } as const];
    })
    .toSorted((one, other) => other.atMs - one.atMs);
  return newest ?? { state: backups.sources.some(({ reading }) => reading === null) ? "unread" : "none" };
}
