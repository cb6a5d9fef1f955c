import type { ReplicationSlot } from "../../server/reading/probes";
import {
  type PostgresServerSnapshot,
  type PostgresClusterSnapshot,
  type PostgresqlMemberState,
  findUpstreamServer,
} from "../snapshot";
import { parseConninfo } from "../reading/conninfo";

export function findServer(snapshot: PostgresClusterSnapshot, member: string): PostgresServerSnapshot | null {
  return snapshot.servers.find((server) => server.member === member) ?? null;
}

export function getServerState(
  snapshot: PostgresClusterSnapshot,
  member: string,
): (PostgresqlMemberState & { kind: "primary" | "standby" })["state"] | null {
  const memberState = findServer(snapshot, member)?.memberState;
  return memberState?.kind === "primary" || memberState?.kind === "standby" ? memberState.state : null;
}

/** Returns the named slot, or null if it does not exist or the slots could not be read. */
export function findSlot(server: PostgresServerSnapshot | null, slot: string): ReplicationSlot | null {
  return (server?.slots.kind === "value" ? server.slots.value.find(({ name }) => name === slot) : null) ?? null;
}

/** Returns whether the server has a readable `primary_conninfo` that another standby can copy. */
export function hasReadableConninfo({ state }: PostgresServerSnapshot): boolean {
  return state.kind === "value" && parseConninfo(state.value.primaryConnection).size > 0;
}

/**
 * Returns the server's `primary_slot_name`. Returns an empty string if the server uses no slot, and null if the setting
 * is unknown.
 */
export function getConfiguredSlot({ memberState, liveness }: PostgresServerSnapshot): string | null {
  if (memberState.kind === "primary") return "";
  if (memberState.kind === "standby") return memberState.state.primarySlotName;
  return liveness.kind === "value" && liveness.value.kind === "not-running" ? liveness.value.slotName : null;
}

/**
 * Returns true if a slot on a standby is left over from when that server was the primary. A slot counts as left over if
 * it is inactive and no other standby is configured to use it. Synchronized failover slots (PostgreSQL 17 and newer)
 * never count.
 */
export function isSlotFromFormerPrimary(
  { servers }: PostgresClusterSnapshot,
  standby: PostgresServerSnapshot,
  slot: ReplicationSlot,
): boolean {
  if (slot.isActive || slot.isSynced || slot.walStatus === null || slot.walStatus === "lost") return false;
  return !servers.some(
    (other) =>
      other.memberState.kind === "standby" &&
      other.memberState.state.primarySlotName === slot.name &&
      findUpstreamServer(other.memberState.state, servers) === standby,
  );
}
