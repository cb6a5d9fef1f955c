import type { ClusterSummary } from "../../contract/model/assessment";

/** The rows of the fleet page by cluster id, in the order in which clusters were added. */
export type Fleet = ReadonlyMap<string, ClusterSummary>;

/** Pure. The new rows, but each that says what its earlier one said is that earlier one; the whole fleet too where nothing changed. */
export function withUnchanged(before: Fleet | null, told: readonly ClusterSummary[]): Fleet {
  const rows = told.map((one) => {
    const earlier = before?.get(one.clusterId);
    return earlier !== undefined && isSame(earlier, one) ? earlier : one;
  });
  const known = [...(before?.values() ?? [])];
  return before !== null && rows.length === known.length && rows.every((one, at) => one === known[at])
    ? before
    : new Map(rows.map((one) => [one.clusterId, one]));
}

/** What is read tells when; the rest can change without a reading. */
function isSame(one: ClusterSummary, other: ClusterSummary): boolean {
  return (
    one.takenAt === other.takenAt &&
    one.staleAfterMs === other.staleAfterMs &&
    one.openRunId === other.openRunId &&
    one.mute?.untilMs === other.mute?.untilMs &&
    one.name === other.name &&
    JSON.stringify(one.automatic) === JSON.stringify(other.automatic) &&
    one.environment === other.environment &&
    one.nodes.length === other.nodes.length &&
    one.memberCount === other.memberCount
  );
}

/**
 * Pure. What is said now, with each part of it that says what it said before being that earlier part: what shows it alone is not drawn again.
 * For plain data, as the core sends it.
 */
export function sharedWith<T>(before: unknown, now: T): T {
  // A host may tell what is not a number, which is not equal to itself.
  if (
    Object.is(before, now) ||
    typeof before !== "object" ||
    typeof now !== "object" ||
    before === null ||
    now === null
  )
    return now;
  if (Array.isArray(before) !== Array.isArray(now)) return now;
  const earlier = before as Readonly<Record<string, unknown>>;
  const shared = (Array.isArray(now) ? [...(now as readonly unknown[])] : { ...now }) as Record<string, unknown>;
  const names = Object.keys(shared);
  let isSame = names.length === Object.keys(earlier).length;
  for (const name of names) {
    shared[name] = sharedWith(earlier[name], shared[name]);
    isSame &&= Object.is(shared[name], earlier[name]) && name in earlier;
  }
  return (isSame ? before : shared) as T;
}
