import type { HealthRule } from "../../api/rules";
import { createPerSlotDetector, createSlotHealthRules as sharedRules } from "../../shared/postgresql-server/health";
import { isLeftoverSlot, listStandbys, type PostgresClusterSnapshot } from "../snapshot";
import { toPostgresqlServers } from "./subjects";

/** Health rules for the WAL that replication slots retain and the disk space that remains. */
export const replicationSlotHealthRules: readonly HealthRule<PostgresClusterSnapshot>[] = [
  ...sharedRules("postgresql", toPostgresqlServers),
  {
    code: "postgresql/SlotInactive",
    level: "watch",
    find: createPerSlotDetector(toPostgresqlServers, ({ role }, { isActive, walStatus }) =>
      role === "primary" && !isActive && walStatus !== null && walStatus !== "lost" ? { facts: {} } : null,
    ),
  },
  {
    code: "postgresql/SlotLeftOver",
    level: "watch",
    find: createPerSlotDetector(toPostgresqlServers, ({ member }, slot, snapshot) => {
      const standby = listStandbys(snapshot).find((one) => one.member === member);
      return standby !== undefined && isLeftoverSlot(snapshot, standby, slot) ? { facts: {} } : null;
    }),
  },
];
