// Measures the errors of clients that a server logs but does not count. They matter by their rate, not by being new.
import { sumBy } from "../../../contract/logic/activity";
import { minFailuresPerMinute, usualFailureFactor } from "../../../contract/logic/failure-rate";
import { groupBy } from "../../../contract/logic/lists";
import type { EntryGroup } from "../../../contract/logic/log-patterns";
import type { ActivitySpan } from "../../../contract/model/activity";
import type { ErrorSeries, KnownPattern, LogMemory } from "../../../contract/model/log-patterns";
import type { LogLine } from "../../../contract/model/logs";

const minuteMs = 60_000;
const maxCheckPerMinute = 180;
/** The pause between the reads of a log in which clients have just begun to fail, and how long that is kept up. */
export const followUpMs = 30_000;
const maxFollowUpAgeMs = 2 * minuteMs;

/** As in `from /10.0.0.3:4100`, `'app'@'10.0.0.3'`, `remoteAddress=/10.0.0.3`, `"remote-addr":"10.0.0.3` and `R:/10.0.0.3`. */
const clientAddressPattern =
  /(?:\b(?:from|with|client|remote[\w-]{0,10}|src|host|address|ip)\W{1,5}|\bR:|'@')(?:[\w.-]{0,200}\/)?(\d{1,3}(?:\.\d{1,3}){3})\b/i;

/** PostgreSQL counts a session's errors as rollbacks, but not one that refuses its login. */
export function isUncountedClientError({ kind, isOfSession, severity }: EntryGroup<LogLine>): boolean {
  return kind === "client-error" && (!isOfSession || severity === "fatal");
}

export function findPeakPerMinute(timesMs: readonly number[]): number {
  return Math.max(0, ...groupBy(timesMs, (atMs) => String(Math.floor(atMs / minuteMs))).map(({ length }) => length));
}

/**
 * Returns null for errors that are too few to follow, or not far above their usual rate. PostgreSQL 15 does not count the errors
 * of a session that has never used a table. So a session's error counts here too, if it is new and too frequent for health checks.
 */
export function measureClientErrors(
  group: EntryGroup<LogLine>,
  known: KnownPattern,
  timesMs: readonly number[],
  coveredMs: number,
): NonNullable<ErrorSeries["clients"]> | null {
  const { entries, kind } = group;
  if (kind !== "client-error") return null;
  const leastMs = Math.min(minuteMs, Math.max(followUpMs, coveredMs));
  const perMinute = (timesMs.length * minuteMs) / Math.max(leastMs, Math.max(...timesMs) - Math.min(...timesMs));
  if (!isUncountedClientError(group) && (known.isUsual === true || perMinute < maxCheckPerMinute)) return null;
  const usualPerMinute = known.isUsual ? (known.usualPerMinute ?? minFailuresPerMinute) : 0;
  if (perMinute < Math.max(minFailuresPerMinute, usualPerMinute * usualFailureFactor)) return null;
  return { perMinute, share: null, address: findMainAddress(entries.slice(-timesMs.length)) };
}

function findMainAddress(entries: readonly (readonly LogLine[])[]): string | null {
  const readAddress = ([head, next]: readonly LogLine[]): string | undefined =>
    clientAddressPattern.exec(`${head?.text} ${next?.text}`)?.[1];
  const groups = groupBy(
    entries.flatMap((entry) => readAddress(entry) ?? []),
    (address) => address,
  );
  return groups.find(({ length }) => length > entries.length / 2)?.[0] ?? null;
}

export function awaitsClientErrors({ errors, readAtMs }: LogMemory): boolean {
  return errors.some(
    ({ clients, raised, onsetAtMs }) =>
      clients !== undefined && raised === null && readAtMs - onsetAtMs < maxFollowUpAgeMs,
  );
}

export function hasClientErrors({ errors }: LogMemory): boolean {
  return errors.some(({ clients }) => clients !== undefined);
}

/** `minutes` are the server's last few. It may not count a request that it refuses, so no share exceeds one. */
export function addClientShares(memory: LogMemory, minutes: readonly ActivitySpan[]): LogMemory {
  const counted = minutes.filter(({ requests }) => requests !== null);
  const observedMs = sumBy(counted, (one) => one.observedMs);
  if (observedMs === 0) return memory;
  const requestsPerMinute = (sumBy(counted, ({ requests }) => requests ?? 0) * minuteMs) / observedMs;
  const errors = memory.errors.map(({ clients, ...series }) => ({
    ...series,
    ...(clients && {
      clients: { ...clients, share: clients.perMinute / Math.max(clients.perMinute, requestsPerMinute) },
    }),
  }));
  return { ...memory, errors };
}
