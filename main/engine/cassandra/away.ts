import { judgedTables } from "./repaired";
import { isServing, placeIn, type CassandraSnapshot, type Node } from "./snapshot";

/** Of the nodes that serve, most do not list it: somebody removed or replaced it while it was away. */
export function isRemoved({ nodes }: CassandraSnapshot, node: Node): boolean {
  // One that did not answer when it was found may be known by the name in its configuration alone.
  if (isServing(node) || !/^(?:[\d.]+|[\da-f]*:[\da-f:]+):\d+$/.test(node.address)) return false;
  const told = nodes.flatMap(({ standing, readings: { peers } }) =>
    isServing({ standing }) && peers.kind === "value" ? [peers.value] : [],
  );
  const listing = told.filter((peers) => peers.some(({ address }) => address === node.address));
  return listing.length * 2 < told.length;
}

/** How long the others have kept writes for a node that it did not take; null where they keep none, which tells nothing. */
export function missesWritesMs(snapshot: CassandraSnapshot, node: Node): number | null {
  const hostId = placeIn(snapshot, node.member)?.told.hostId;
  const agesMs = snapshot.nodes.flatMap(({ readings: { hints } }) =>
    hints.kind !== "value"
      ? []
      : hints.value.flatMap((kept) =>
          kept.oldest !== null && (kept.address === node.address || kept.hostId === hostId)
            ? [hints.evidence.takenAt - kept.oldest]
            : [],
        ),
  );
  return agesMs.length === 0 ? null : Math.max(...agesMs);
}

/**
 * Also by what its own disk tells, which only a recovery asks: where nobody wrote in the first hours, the others keep nothing for it. A start that
 * failed since makes it seem shorter.
 */
function awayAtLeastMs(snapshot: CassandraSnapshot, node: Node): number {
  const { storage } = node.readings;
  const idleMs = storage.kind === "value" ? storage.value.idleMs : null;
  return Math.max(missesWritesMs(snapshot, node) ?? 0, idleMs ?? 0);
}

interface TooLong {
  readonly member: string;
  readonly awayMs: number;
  /** The one that forgets its deletions first. */
  readonly table: string;
  readonly graceMs: number;
}

/** Null where no table with copies has forgotten a deletion that the node may have missed. */
export function awayTooLong(snapshot: CassandraSnapshot, node: Node): TooLong | null {
  const [first] = judgedTables(snapshot).toSorted((one, other) => one.graceMs - other.graceMs);
  const awayMs = awayAtLeastMs(snapshot, node);
  if (first === undefined || awayMs < first.graceMs) return null;
  return { member: node.member, awayMs, table: `${first.keyspace}.${first.table}`, graceMs: first.graceMs };
}

/** Some node that serves has run for so long. */
export function hasServedFor({ nodes }: CassandraSnapshot, spanMs: number): boolean {
  return nodes
    .filter(isServing)
    .some(
      ({ liveness }) =>
        liveness.kind === "value" && liveness.value.kind === "running" && (liveness.value.ageMs ?? 0) >= spanMs,
    );
}
