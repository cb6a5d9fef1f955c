import { listRepairableTables } from "./repair/repair-status";
import { isServingClients, findRingMember, type CassandraSnapshot, type CassandraNode } from "../snapshot";

/**
 * Returns true if most serving nodes do not list this node as a peer, which means it was removed or replaced while it
 * was down.
 */
export function isRemovedFromRing({ nodes }: CassandraSnapshot, node: CassandraNode): boolean {
  // Skip the check if the node is serving clients or its address is not an IP address. Peer lists contain only IP
  // addresses, and a node that was down during discovery may be known only by host name.
  if (isServingClients(node) || !/^(?:[\d.]+|[\da-f]*:[\da-f:]+):\d+$/.test(node.address)) return false;
  const peerLists = nodes.flatMap(({ memberState, readings: { peers } }) =>
    isServingClients({ memberState }) && peers.kind === "value" ? [peers.value] : [],
  );
  const listing = peerLists.filter((peers) => peers.some(({ address }) => address === node.address));
  return listing.length * 2 < peerLists.length;
}

/**
 * Returns the age of the oldest hint (undelivered write) that other nodes store for this node. Returns null if there
 * are no hints, although the node may still have missed writes.
 */
export function getOldestHintAgeMs(snapshot: CassandraSnapshot, node: CassandraNode): number | null {
  const hostId = findRingMember(snapshot, node.member)?.details.hostId;
  const agesMs = snapshot.nodes.flatMap(({ readings: { hints } }) =>
    hints.kind !== "value"
      ? []
      : hints.value.flatMap((hint) =>
          hint.oldest !== null && (hint.address === node.address || hint.hostId === hostId)
            ? [hints.evidence.takenAt - hint.oldest]
            : [],
        ),
  );
  return agesMs.length === 0 ? null : Math.max(...agesMs);
}

/**
 * Returns a lower bound for how long a node has been down: the age of the oldest hint (undelivered write) for it or the
 * time since its last disk write, whichever is longer. Neither is enough alone. There are no hints if nothing was
 * written during the hint window. The disk write time is read only during a recovery, and a failed start resets it.
 */
function estimateMinDowntimeMs(snapshot: CassandraSnapshot, node: CassandraNode): number {
  const { storage } = node.readings;
  const idleMs = storage.kind === "value" ? storage.value.idleMs : null;
  return Math.max(getOldestHintAgeMs(snapshot, node) ?? 0, idleMs ?? 0);
}

interface ExcessiveDowntime {
  readonly member: string;
  readonly awayMs: number;
  /** The table with the shortest `gc_grace_seconds`. */
  readonly table: string;
  readonly graceMs: number;
}

/**
 * Checks whether the node has been down longer than a replicated table's `gc_grace_seconds`, in which case starting it
 * could resurrect deleted rows. Returns the table and the downtime, or null.
 */
export function findDowntimeBeyondGcGrace(snapshot: CassandraSnapshot, node: CassandraNode): ExcessiveDowntime | null {
  const [first] = listRepairableTables(snapshot).toSorted((one, other) => one.graceMs - other.graceMs);
  const awayMs = estimateMinDowntimeMs(snapshot, node);
  if (first === undefined || awayMs < first.graceMs) return null;
  return { member: node.member, awayMs, table: `${first.keyspace}.${first.table}`, graceMs: first.graceMs };
}

/** Returns true if at least one serving node has been running for `spanMs` or longer. */
export function isAnyNodeUpFor({ nodes }: CassandraSnapshot, spanMs: number): boolean {
  return nodes
    .filter(isServingClients)
    .some(
      ({ liveness }) =>
        liveness.kind === "value" && liveness.value.kind === "running" && (liveness.value.ageMs ?? 0) >= spanMs,
    );
}
