// Detects WAL archiving that fails, falls behind or has ended.
import type { Evidence } from "../../../../../contract/model/metric";
import type { PostgresqlEngineId } from "../messages";
import { isSetUpToArchive } from "../reading/parameters";
import type { ArchivingStatus, UnarchivedFile } from "../reading/probes";
import type { PostgresqlServer, PartialDetection } from "./common";

const mebibyte = 1 << 20;
const archiverIdleMs = 60_000;
const archivingDegradedMs = 5 * 60_000;
const unarchivedWatchBytes = 1024 * mebibyte;
const unarchivedDegradedBytes = 10 * 1024 * mebibyte;

/**
 * Returns whether the server archives WAL. A standby archives only with archive_mode = always. On any other standby,
 * the archiver statistics are left over from when it was the primary.
 */
function isArchivingEnabled({ mode }: ArchivingStatus, role: PostgresqlServer["role"]): boolean {
  return mode === "always" || (mode === "on" && role === "primary");
}

/** Returns the file that waits for an archiver which has completed nothing for a while. A slow one still completes files. */
function findStuckFile({ archiving, unarchived }: PostgresqlServer): UnarchivedFile | null {
  if (archiving.kind !== "value" || unarchived.kind !== "value" || unarchived.value === null) return null;
  const { hasCommand, sinceArchivedMs } = archiving.value;
  const idleMs = Math.min(unarchived.value.waitedMs, sinceArchivedMs ?? Infinity);
  return hasCommand && idleMs >= archiverIdleMs ? unarchived.value : null;
}

export function detectArchivingFailure(
  engine: PostgresqlEngineId,
  server: PostgresqlServer,
): (PartialDetection & { readonly by: Evidence }) | null {
  const { archiving, archiver, role } = server;
  if (archiving.kind !== "value")
    return archiver === null
      ? null
      : {
          facts: {
            file: archiver.failedFile,
            last: `${engine}/archiving.untold`,
            waiting: `${engine}/archiving.unmeasured`,
          },
          level: "degraded",
          by: archiver.evidence,
        };
  const { isFailing, lastFailedFile, sinceArchivedMs, waitingBytes } = archiving.value;
  const stuck = findStuckFile(server);
  if ((!isFailing && stuck === null) || !isArchivingEnabled(archiving.value, role)) return null;
  return {
    facts: {
      file: (isFailing ? lastFailedFile : stuck?.name) ?? "?",
      ...(sinceArchivedMs === null
        ? { last: `${engine}/archiving.never` }
        : { last: `${engine}/archiving.last`, sinceMs: sinceArchivedMs }),
      ...(waitingBytes === null
        ? { waiting: `${engine}/archiving.unmeasured` }
        : { waiting: `${engine}/archiving.waiting`, waitingBytes }),
    },
    // Use a lower severity if archiving succeeded in the last five minutes, because PostgreSQL retries a failed file
    // within a minute.
    level: (sinceArchivedMs ?? Infinity) >= archivingDegradedMs ? "degraded" : "watch",
    by: archiving.evidence,
  };
}

/**
 * Detects a WAL backlog without archive errors: archiving is slower than WAL generation, or no archive command is set.
 */
export function detectArchivingBacklog(
  engine: PostgresqlEngineId,
  server: PostgresqlServer,
): (PartialDetection & { readonly by: Evidence }) | null {
  const { archiving, role } = server;
  if (findStuckFile(server) !== null) return null;
  if (archiving.kind !== "value" || archiving.value.isFailing || !isArchivingEnabled(archiving.value, role))
    return null;
  const { hasCommand, waitingBytes } = archiving.value;
  const by = archiving.evidence;
  if (!hasCommand) return { facts: { why: `${engine}/archiving.no-command` }, by };
  if (waitingBytes === null || waitingBytes < unarchivedWatchBytes) return null;
  const level = waitingBytes >= unarchivedDegradedBytes ? "degraded" : "watch";
  return { facts: { why: `${engine}/archiving.slow`, waitingBytes }, level, by };
}

/** A standby with `archive_mode = always` archives in the primary's place. */
export function detectEndedArchiving(
  { role, parameters }: PostgresqlServer,
  all: readonly PostgresqlServer[],
): (PartialDetection & { readonly by: Evidence }) | null {
  if (role !== "primary" || parameters.kind !== "value" || isSetUpToArchive(parameters.value)) return null;
  const others = all.filter(({ setup }) => setup.parameters !== null && isSetUpToArchive(setup.parameters));
  const isCovered = others.some((one) => one.role === "standby" && one.setup.parameters?.["archive_mode"] === "always");
  return others.length === 0 || isCovered
    ? null
    : { facts: { members: others.map(({ member }) => member).join(", ") }, by: parameters.evidence };
}
