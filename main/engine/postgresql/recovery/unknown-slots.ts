import { createMessage } from "../../../../contract/i18n/message";
import type { PlannedSteps } from "../../api/recovery";
import type { PostgresServerSnapshot, PostgresClusterSnapshot } from "../snapshot";
import { getSlotName } from "./steps";
import { stateEffect } from "../../api/plan-parts";
import { getConfiguredSlot } from "../server-lookup";

/**
 * Warns about slots on the primary that no monitored server uses. Such a slot may belong to an unmonitored standby,
 * which could have been promoted or have more WAL.
 */
export function assessUnmonitoredSlotRisk(
  { servers }: PostgresClusterSnapshot,
  primary: PostgresServerSnapshot,
): Pick<PlannedSteps, "warnings" | "effects"> {
  const known = new Set(servers.flatMap((server) => [getConfiguredSlot(server), getSlotName(server)]));
  const slots = listSlotNames(primary).filter((name) => !known.has(name));
  if (slots.length === 0) return { warnings: [] };
  const params = { primary: primary.member, slots: slots.join(", ") };
  return stateEffect("possible-loss", createMessage("postgresql/warning.slots-of-others", params));
}

/** Lists a server's replication slot names, from its data directory if it is stopped and from SQL if it is running. */
function listSlotNames({ liveness, slots }: PostgresServerSnapshot): readonly string[] {
  if (liveness.kind === "value" && liveness.value.kind === "not-running") return liveness.value.storedSlots;
  return slots.kind === "value" ? slots.value.map(({ name }) => name) : [];
}
