import type { HealthRule } from "../../engine";
import { eachSlot, slotRules as sharedRules } from "../../shared/postgresql-server/health";
import { isLeftOver, standbysOf, type ServersSnapshot } from "../snapshot";
import { asJudged } from "./subjects";

/** Health rules for the WAL that replication slots retain and the disk space that remains. */
export const slotRules: readonly HealthRule<ServersSnapshot>[] = [
  ...sharedRules("postgresql", asJudged),
  {
    code: "postgresql/SlotInactive",
    level: "watch",
    find: eachSlot(asJudged, ({ role }, { isActive, walStatus }) =>
      role === "primary" && !isActive && walStatus !== null && walStatus !== "lost" ? { facts: {} } : null,
    ),
  },
  {
    code: "postgresql/SlotLeftOver",
    level: "watch",
    find: eachSlot(asJudged, ({ member }, slot, snapshot) => {
      const standby = standbysOf(snapshot).find((one) => one.member === member);
      return standby !== undefined && isLeftOver(snapshot, standby, slot) ? { facts: {} } : null;
    }),
  },
];
