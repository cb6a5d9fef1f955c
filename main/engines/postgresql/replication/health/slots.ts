import type { FindingRule } from "../../../api/rules";
import { createReplicationSlotProblemDetector, createSlotHealthRules as sharedRules } from "../../server/health";
import { listStandbys, type PostgresClusterSnapshot } from "../snapshot";
import { listServersForHealthRules } from "./subjects";
import { isSlotFromFormerPrimary } from "../server-lookup";

/** Health rules for the WAL that replication slots retain and the disk space that remains. */
export const replicationSlotHealthRules: readonly FindingRule<PostgresClusterSnapshot>[] = [
  ...sharedRules("postgresql", listServersForHealthRules),
  {
    code: "postgresql/SlotInactive",
    find: createReplicationSlotProblemDetector(listServersForHealthRules, ({ role }, { isActive, walStatus }) =>
      role === "primary" && !isActive && walStatus !== null && walStatus !== "lost" ? { facts: {} } : null,
    ),
  },
  {
    code: "postgresql/SlotLeftOver",
    find: createReplicationSlotProblemDetector(listServersForHealthRules, ({ member }, slot, snapshot) => {
      const standby = listStandbys(snapshot).find((one) => one.member === member);
      return standby !== undefined && isSlotFromFormerPrimary(snapshot, standby, slot) ? { facts: {} } : null;
    }),
  },
];
