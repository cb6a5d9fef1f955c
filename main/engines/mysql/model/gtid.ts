import { ParseError } from "../../../remote/probe/probe";

/**
 * GTIDs in the server's own notation, so that they can go into a statement or a stored condition unchanged. The empty
 * string means none.
 *
 * MySQL lists every transaction, with optional tags since 8.3: `3e11fa47-71ca-11e1-9e33-c80aa9429562:1-5:9:batch:1-3`.
 * MariaDB lists only the latest transactions, each as domain, server ID and sequence number: `0-1-57,1-2-3`.
 */
export type Gtids = string;

/** Both ends are inclusive. The numbers have 64 bits, which a JavaScript number cannot hold. */
type Range = readonly [first: bigint, last: bigint];

/**
 * Sorted, disjoint ranges by origin. An origin is `uuid` or `uuid:tag` in MySQL, and `domain-server` in MariaDB, where
 * the one range runs from 1 to the latest sequence number.
 */
type RangesByOrigin = ReadonlyMap<string, readonly Range[]>;

const mariadbOriginPattern = /^\d+-\d+$/;
const uuidPattern = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;
const tagPattern = /^[a-z_][a-z0-9_]{0,31}$/;

/** An assessment compares the same few sets hundreds of times. */
const parsedSets = new Map<Gtids, RangesByOrigin>();
const maxParsedSets = 64;

function parseGtids(text: Gtids): RangesByOrigin {
  const known = parsedSets.get(text);
  if (known !== undefined) return known;
  if (parsedSets.size >= maxParsedSets) parsedSets.clear();
  const parsed = parseEntries(text);
  parsedSets.set(text, parsed);
  return parsed;
}

function parseEntries(text: Gtids): RangesByOrigin {
  const byOrigin = new Map<string, Range[]>();
  for (const entry of text.toLowerCase().replaceAll(/\s/g, "").split(","))
    for (const [origin, range] of entry === "" ? [] : parseEntry(entry)) {
      const ranges = byOrigin.get(origin) ?? [];
      byOrigin.set(origin, ranges);
      ranges.push(range);
    }
  return new Map([...byOrigin].map(([origin, ranges]) => [origin, joinRanges(ranges)]));
}

function parseEntry(entry: string): readonly (readonly [string, Range])[] {
  const [, origin, sequence] = /^(\d+-\d+)-(\d+)$/.exec(entry) ?? [];
  if (origin !== undefined && sequence !== undefined) return [[origin, [1n, BigInt(sequence)]]];
  const [uuid = "", ...parts] = entry.split(":");
  if (!uuidPattern.test(uuid) || !/\d$/.test(parts.at(-1) ?? "")) throw new ParseError("a GTID set", entry);
  let tagged = uuid;
  return parts.flatMap((part) => {
    if (tagPattern.test(part)) {
      tagged = `${uuid}:${part}`;
      return [];
    }
    const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(part) ?? [];
    if (first === undefined || last === undefined || BigInt(last) < BigInt(first))
      throw new ParseError("a GTID set", entry);
    return [[tagged, [BigInt(first), BigInt(last)]] as const];
  });
}

function joinRanges(ranges: readonly Range[]): readonly Range[] {
  const joined: Range[] = [];
  for (const [first, last] of ranges.toSorted(([one], [other]) => Number(one > other) - Number(one < other))) {
    const before = joined.at(-1);
    if (before === undefined || first > before[1] + 1n) joined.push([first, last]);
    else if (last > before[1]) joined[joined.length - 1] = [before[0], last];
  }
  return joined;
}

function subtractRanges(ranges: readonly Range[], removed: readonly Range[]): readonly Range[] {
  const left: Range[] = [];
  let at = 0;
  for (const [first, last] of ranges) {
    let next = first;
    for (let cut = removed[at]; cut !== undefined && cut[0] <= last; cut = removed[at]) {
      if (cut[0] > next) left.push([next, cut[0] - 1n]);
      if (cut[1] >= next) next = cut[1] + 1n;
      // A removed range that extends past this range may also cover the next one.
      if (cut[1] > last) break;
      at += 1;
    }
    if (next <= last) left.push([next, last]);
  }
  return left;
}

function formatGtids(byOrigin: Iterable<readonly [string, readonly Range[]]>): Gtids {
  const formatRange = ([first, last]: Range): string => (first === last ? `${first}` : `${first}-${last}`);
  return [...byOrigin]
    .filter(([, ranges]) => ranges.length > 0)
    .sort(([one], [other]) => Number(one > other) - Number(one < other))
    .map(([origin, ranges]) =>
      mariadbOriginPattern.test(origin)
        ? `${origin}-${getLastNumber(ranges)}`
        : `${origin}:${ranges.map(formatRange).join(":")}`,
    )
    .join(",");
}

function getLastNumber(ranges: readonly Range[]): bigint {
  return ranges.at(-1)?.[1] ?? 0n;
}

/** Keeps only the latest entry of each MariaDB domain, and all MySQL entries. */
function keepLatestOfEachDomain(byOrigin: RangesByOrigin): ReadonlyMap<string, readonly [string, readonly Range[]]> {
  const latest = new Map<string, readonly [string, readonly Range[]]>();
  for (const [origin, ranges] of byOrigin) {
    const stream = mariadbOriginPattern.test(origin) ? origin.replace(/-.*/, "") : origin;
    const known = latest.get(stream);
    if (known === undefined || getLastNumber(ranges) > getLastNumber(known[1])) latest.set(stream, [origin, ranges]);
  }
  return latest;
}

/** Returns the canonical spelling, in which equal sets are equal strings. Throws ParseError for anything else. */
export function normalizeGtids(text: string): Gtids {
  return formatGtids(parseGtids(text));
}

/** Returns the union. For MariaDB, that is the latest entry of each domain and server. */
export function uniteGtids(...sets: readonly Gtids[]): Gtids {
  return normalizeGtids([...new Set(sets)].join(","));
}

/**
 * Reduces MariaDB GTIDs to a position, which has one entry per domain, as `MASTER_GTID_WAIT` and `gtid_slave_pos`
 * require. A MySQL set is returned unchanged.
 */
export function toGtidPosition(gtids: Gtids): Gtids {
  return formatGtids(keepLatestOfEachDomain(parseGtids(gtids)).values());
}

/**
 * Returns the part of `gtids` that `removed` lacks. For MariaDB, an entry remains unless `removed` has the same or a
 * later one from the same server, so `removed` must be a history such as `gtid_binlog_state`, and not a position.
 */
export function subtractGtids(gtids: Gtids, removed: Gtids): Gtids {
  const others = parseGtids(removed);
  return formatGtids(
    [...parseGtids(gtids)].map(([origin, ranges]) => [origin, subtractRanges(ranges, others.get(origin) ?? [])]),
  );
}

/** Returns what both sets hold. For MariaDB, that is the earlier entry of each domain and server. */
export function intersectGtids(one: Gtids, other: Gtids): Gtids {
  const others = parseGtids(other);
  return formatGtids(
    [...parseGtids(one)].map(([origin, ranges]) => [
      origin,
      subtractRanges(ranges, subtractRanges(ranges, others.get(origin) ?? [])),
    ]),
  );
}

/**
 * Counts the transactions of `wanted` that `held` lacks. For MariaDB, this compares the sequence numbers of each domain,
 * so it measures lag but cannot show that two servers have diverged; `subtractGtids` does that.
 */
export function countMissingTransactions(held: Gtids, wanted: Gtids): bigint {
  const own = keepLatestOfEachDomain(parseGtids(held));
  return [...keepLatestOfEachDomain(parseGtids(wanted))]
    .flatMap(([stream, [, ranges]]) => subtractRanges(ranges, own.get(stream)?.[1] ?? []))
    .reduce((sum, [first, last]) => sum + last - first + 1n, 0n);
}

export function countTransactions(gtids: Gtids): bigint {
  return countMissingTransactions("", gtids);
}

/** Returns true if `held` lacks no transaction of `wanted`, in the sense of `countMissingTransactions`. */
export function hasReachedGtids(held: Gtids, wanted: Gtids): boolean {
  return countMissingTransactions(held, wanted) === 0n;
}

/** Compares the progress of two servers. The result is `diverged` if each has transactions that the other lacks. */
export function compareGtids(one: Gtids, other: Gtids): "equal" | "ahead" | "behind" | "diverged" {
  const [isComplete, isOtherComplete] = [hasReachedGtids(one, other), hasReachedGtids(other, one)];
  if (isComplete !== isOtherComplete) return isComplete ? "ahead" : "behind";
  // Two MariaDB servers can reach the same sequence number with different transactions.
  return isComplete && toGtidPosition(one) === toGtidPosition(other) ? "equal" : "diverged";
}

/** Keeps the entries that originated on certain servers. `keep` is given a server UUID, or a server ID for MariaDB. */
export function filterGtidsByServer(gtids: Gtids, keep: (server: string) => boolean): Gtids {
  const getServer = (origin: string): string =>
    mariadbOriginPattern.test(origin) ? origin.replace(/.*-/, "") : origin.replace(/:.*/, "");
  return formatGtids([...parseGtids(gtids)].filter(([origin]) => keep(getServer(origin))));
}

const maxShownLength = 200;

/** Shortens GTIDs for a message. A set with many gaps can be megabytes long. */
export function abbreviateGtids(gtids: Gtids): string {
  return gtids.length <= maxShownLength ? gtids : `${gtids.slice(0, maxShownLength).replace(/[:,][^:,]*$/, "")}…`;
}
