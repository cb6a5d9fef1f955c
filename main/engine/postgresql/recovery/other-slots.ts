import { sentence } from "../../../../contract/i18n/message";
import type { PlannedSteps } from "../../engine";
import { usedSlot, type Server, type ServersSnapshot } from "../snapshot";
import { slotNameOf } from "./steps";

/** A standby that is not kept here may have been promoted, or have more than those that are: a slot that it used is all that tells of it. */
export function slotsOfOthers({ servers }: ServersSnapshot, primary: Server): Pick<PlannedSteps, "warnings" | "risk"> {
  const known = new Set(servers.flatMap((server) => [usedSlot(server), slotNameOf(server)]));
  const slots = slotsOf(primary).filter((name) => !known.has(name));
  if (slots.length === 0) return { warnings: [] };
  const facts = { primary: primary.member, slots: slots.join(", ") };
  return { warnings: [sentence("postgresql/warning.slots-of-others", facts)], risk: "R3" };
}

/** By its directory where it does not run, and by its own word where a failover is only foretold. */
function slotsOf({ liveness, slots }: Server): readonly string[] {
  if (liveness.kind === "value" && liveness.value.kind === "not-running") return liveness.value.keptSlots;
  return slots.kind === "value" ? slots.value.map(({ name }) => name) : [];
}
