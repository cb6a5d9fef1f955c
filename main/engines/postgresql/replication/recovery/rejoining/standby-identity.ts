import { findRepmgrRecord } from "../repmgr/records";
import type { PostgresClusterSnapshot, PostgresServerSnapshot } from "../../snapshot";
import { findSlot, getConfiguredSlot } from "../../model/server-lookup";
import { chooseStandbyApplicationName } from "../../model/standby-names";
import { getSlotName } from "../steps";

/**
 * Chooses the slot and the application name with which a server becomes a standby. An empty slot means none. Under
 * repmgr both are as registered: it finds a standby by that name, and its own failover moves no slot but its own.
 */
export function chooseStandbyIdentity(
  snapshot: PostgresClusterSnapshot,
  server: PostgresServerSnapshot,
  primary: PostgresServerSnapshot,
): { readonly slot: string; readonly applicationName: ReturnType<typeof chooseStandbyApplicationName> } {
  const record = findRepmgrRecord(snapshot, server.member);
  if (record !== undefined) return { slot: record.slotName ?? "", applicationName: record.name };
  return {
    slot: usesSlots(snapshot, server) ? getSlotName(server) : "",
    applicationName: chooseStandbyApplicationName(server, primary, snapshot.servers),
  };
}

/**
 * A slot that nobody expects can fill the primary's disk, so a server gets one only where the cluster uses them. A
 * promoted server keeps its primary_slot_name, which shows the practice even if no standby is left.
 */
function usesSlots({ servers }: PostgresClusterSnapshot, server: PostgresServerSnapshot): boolean {
  return servers.some((one) => {
    const configured = one.state.kind === "value" ? one.state.value.primarySlotName : getConfiguredSlot(one);
    return (configured ?? "") !== "" || findSlot(one, getSlotName(server)) !== null;
  });
}
