// Estimates what etcd's keys take, prefix by prefix, from some of their names and the sizes of a few values.
import { sumBy } from "../../../../../contract/logic/activity";
import { groupBy } from "../../../../../contract/logic/lists";

/** Keys are bytes, and are held as Latin-1 text. */
export interface Key {
  readonly name: string;
  /** Counts the key's writes. Each takes space until it is compacted. */
  readonly version: number;
}

export interface KeyPage {
  /** The number of keys from the first of this page to the end of the store. */
  readonly remainingCount: number;
  readonly keys: readonly Key[];
}

export interface Prefix {
  readonly prefix: string;
  readonly count: number;
  /** Those of its keys that were listed. */
  readonly keys: readonly Key[];
}

export interface PrefixUse {
  readonly prefix: string;
  readonly count: number;
  readonly writes: number;
  /** Without the old versions. */
  readonly bytes: number;
}

/** With one more key for each prefix, this stays within `--max-txn-ops`, which is 128 by default. */
const measuredKeyCount = 48;
export const maxPrefixes = 80;

/** Returns `/registry/events/` for `/registry/events/default/web.17a`, and `job-` for `job-1042`. */
export function getPrefix({ name }: Key): string {
  return /^\/?[^/]+\/(?:[^/\d][^/]*\/)?|^.\D{0,30}/s.exec(name)?.[0] ?? "";
}

/** Each page starts after the last prefix of the one before, so the keys in between have that prefix. */
export function listPrefixes(pages: readonly KeyPage[]): readonly Prefix[] {
  const all = pages.flatMap(({ keys, remainingCount }, at) => {
    const followingCount = pages[at + 1]?.remainingCount ?? remainingCount - keys.length;
    const skippedCount = Math.max(0, remainingCount - keys.length - followingCount);
    return keys.map((key) => ({ key, count: key === keys.at(-1) ? 1 + skippedCount : 1 }));
  });
  return groupBy(all, ({ key }) => getPrefix(key))
    .map((same) => ({
      prefix: getPrefix(same[0].key),
      count: sumBy(same, ({ count }) => count),
      keys: same.map(({ key }) => key),
    }))
    .toSorted((one, other) => other.count - one.count)
    .slice(0, maxPrefixes);
}

/** Spreads the sample evenly over each prefix, because keys of one kind are neighbours. */
export function chooseMeasuredKeys(prefixes: readonly Prefix[]): readonly Key[] {
  const totalCount = sumBy(prefixes, ({ count }) => count);
  return prefixes.flatMap(({ count, keys }) => {
    const wanted = Math.min(keys.length, 1 + Math.floor((measuredKeyCount * count) / totalCount));
    return Array.from(
      { length: wanted },
      (_, at) => keys[Math.floor(((at + 0.5) * keys.length) / wanted)] ?? [],
    ).flat();
  });
}

export function measurePrefix({ prefix, count, keys }: Prefix, bytesByName: ReadonlyMap<string, number>): PrefixUse {
  const sizes = keys.flatMap(({ name }) => bytesByName.get(name) ?? []);
  const extrapolate = (values: readonly number[]): number =>
    Math.round((count * sumBy(values, (value) => value)) / Math.max(1, values.length));
  return {
    prefix: Buffer.from(prefix, "latin1").toString(),
    count,
    writes: extrapolate(keys.map(({ version }) => version)),
    bytes: extrapolate(sizes),
  };
}
