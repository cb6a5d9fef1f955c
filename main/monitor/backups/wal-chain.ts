// Follows archived WAL from a backup along the cluster's timelines. The tools' own status does not: pgBackRest and Barman
// both call a backup good after a segment that it needs has been deleted.
import { ParseError } from "../../remote/probe/probe";
import { parseTimeMs, type ListedBackup, type Listing } from "./listing";

/** Defines `wal_runs`, which condenses lines of `NAME TIME` into one record for each run of consecutive segments. */
export const walRunsFunction = String.raw`wal_runs() { sort | awk '
function hex(text,  at, n) { for (at = 1; at <= 8; at++) n = n * 16 + index("0123456789ABCDEF", substr(text, at, 1)) - 1; return n }
function flush() { if (first != "") print "wal\t" first "\t" last "\t" time }
$1 ~ /^[0-9A-F]+\.history/ { print "history\t" substr($1, 1, 8); next }
$1 ~ /^[0-9A-F]+(\.[a-z0-9]+)?\.partial$/ { at = $0; sub(/^[^ ]+ /, "", at); print "partial\t" substr($1, 1, 24) "\t" at; next }
$1 ~ /partial|backup|tmp|json/ || !match($1, /^[0-9A-F]+/) || RLENGTH != 24 { next }
{ name = substr($1, 1, 24); n = hex(substr(name, 17))
  if (substr(name, 1, 16) != substr(last, 1, 16) || n > before + 1) { flush(); first = name }
  last = name; before = n; time = $0; sub(/^[^ ]+ /, "", time) }
END { flush() }'; }`;

export interface WalPosition {
  readonly systemId: string;
  /** The major version. */
  readonly version?: number;
  readonly timeline: number;
  readonly segmentBytes: number;
  /** Null on a standby, whose timeline may be out of date. */
  readonly writeBytes: number | null;
  readonly lastArchived: string | null;
  /** Where each earlier timeline ended. Null if the history file could not be read. */
  readonly switches: readonly TimelineEnd[] | null;
}

export interface TimelineEnd {
  readonly timeline: number;
  readonly endBytes: number;
}

interface WalChain {
  /** The timeline at which a restore ends. */
  readonly lastTimeline: number;
  readonly strayTimeline: number | null;
  judge(wal: NonNullable<ListedBackup["wal"]>): {
    readonly state: "usable" | "broken" | "diverged";
    readonly missing: string | null;
    /** When the last segment that a restore would reach was archived. */
    readonly reachedAt: number | null;
    /** Where that segment ends. Only for a usable backup. */
    readonly reachedBytes?: number;
  };
}

export const defaultSegmentBytes = 16 * 2 ** 20;
/** After this long without a new segment in the archive, the segments that the primary has finished count as missing. */
const maxArchiveDelayMs = 15 * 60_000;

const parseHex = (text: string): number => Number.parseInt(text, 16);
const formatHex = (value: number): string => value.toString(16).toUpperCase().padStart(8, "0");

/** Parses a WAL position such as `0/401BEB8`. */
export function parseLsn(text: string | undefined = ""): number {
  const [, high, low] = /^([0-9A-F]+)\/([0-9A-F]+)$/.exec(text) ?? [];
  if (high === undefined || low === undefined) throw new ParseError("a WAL position", text);
  return parseHex(high) * 2 ** 32 + parseHex(low);
}

export function getSegmentTimeline(name: string): number {
  return parseHex(name.slice(0, 8));
}

export function getSegmentStartBytes(name: string, segmentBytes = defaultSegmentBytes): number {
  return parseHex(name.slice(8, 16)) * 2 ** 32 + parseHex(name.slice(16, 24)) * segmentBytes;
}

/** Without a server, the chain ends at the archive's newest timeline, unless that was `knownStray` while one ran. */
export function buildWalChain(
  listing: Listing,
  server: WalPosition | null,
  knownStray: number | null = null,
): WalChain {
  const segmentBytes = server?.segmentBytes ?? defaultSegmentBytes;
  const roundDown = (bytes: number): number => Math.floor(bytes / segmentBytes) * segmentBytes;
  const runs = listing.all("wal").map(([first = "", last = "", time]) => ({
    timeline: getSegmentTimeline(first),
    startBytes: getSegmentStartBytes(first, segmentBytes),
    endBytes: getSegmentStartBytes(last, segmentBytes) + segmentBytes,
    at: parseTimeMs(time),
  }));
  const histories = listing.all("history").map(([name = ""]) => parseHex(name));
  const partials = new Map(listing.all("partial").map(([name, time]) => [name, parseTimeMs(time)]));
  const isOwn = (timeline: number): boolean => server !== null || timeline !== knownStray;
  const archived = [...new Set(runs.map(({ timeline }) => timeline))].filter(isOwn);
  const primary = server?.writeBytes == null ? null : { ...server, writeBytes: server.writeBytes };
  const current = server?.timeline ?? Math.max(1, ...archived, ...histories.filter(isOwn));
  // Without the history file, assume that each timeline ended somewhere in the first segment of the next.
  const switches =
    server?.switches ??
    archived
      .filter((timeline) => timeline < current)
      .map((timeline) => ({
        timeline,
        endBytes: (runs.find((run) => run.timeline > timeline)?.startBytes ?? Infinity) + segmentBytes - 1,
      }));
  const path = [...switches, { timeline: current, endBytes: Infinity }];
  const latest = Math.max(0, ...histories);

  function isLaterWalDue(bytes: number, reachedAt: number | null): boolean {
    const isOnPath = (run: (typeof runs)[number]): boolean =>
      path.some(({ timeline, endBytes }) => timeline === run.timeline && run.startBytes < endBytes);
    if (runs.some((run) => run.startBytes > bytes && isOnPath(run))) return true;
    if (primary === null) return false;
    // An archive_command such as /bin/true counts as a success in pg_stat_archiver.
    if (primary.lastArchived !== null && getSegmentStartBytes(primary.lastArchived, segmentBytes) >= bytes) return true;
    return primary.writeBytes > bytes + 2 * segmentBytes && listing.nowMs - (reachedAt ?? 0) > maxArchiveDelayMs;
  }

  function follow(legs: readonly TimelineEnd[], fromBytes: number) {
    let [bytes, reachedAt]: [number, number | null] = [fromBytes, null];
    for (const [index, { timeline, endBytes }] of legs.entries()) {
      if (index > 0 && !histories.includes(timeline))
        return { bytes, reachedAt, next: `${formatHex(timeline)}.history`, isDue: true };
      // The segment in which a timeline ends is read from the next timeline.
      const limitBytes = roundDown(endBytes);
      for (const run of runs) {
        if (run.timeline !== timeline || run.startBytes > bytes || run.endBytes <= bytes || bytes >= limitBytes)
          continue;
        bytes = Math.min(run.endBytes, limitBytes);
        if (bytes === run.endBytes) reachedAt = run.at;
      }
      if (bytes >= limitBytes) continue;
      const next = [timeline, Math.floor(bytes / 2 ** 32), (bytes % 2 ** 32) / segmentBytes].map(formatHex).join("");
      return { bytes, reachedAt: partials.get(next) ?? reachedAt, next, isDue: isLaterWalDue(bytes, reachedAt) };
    }
    throw new RangeError("the last timeline has no end");
  }

  return {
    lastTimeline: current,
    strayTimeline: latest > current && (primary !== null || latest === knownStray) ? latest : null,
    judge: ({ timeline, startBytes, endBytes, isIncluded = false }) => {
      const index = path.findIndex((leg) => leg.timeline === timeline);
      const isUnplaced = index < 0 && (timeline > current ? primary === null : server?.switches == null);
      if (!isUnplaced && endBytes > (path[index]?.endBytes ?? -1))
        return { state: "diverged", missing: null, reachedAt: null };
      const legs = isUnplaced ? [{ timeline, endBytes: Infinity }] : path.slice(index);
      const { bytes, reachedAt, next, isDue } = follow(legs, roundDown(isIncluded ? endBytes : startBytes));
      return bytes < endBytes && !isIncluded
        ? { state: "broken", missing: next, reachedAt: null }
        : { state: "usable", missing: isDue ? next : null, reachedAt, reachedBytes: bytes };
    },
  };
}
