import { type FindingGroup, prefixFindings } from "../../../api/findings";
import { createReplicationSlotProblemDetector, declareSlotFindings } from "../../server/health/slots";
import { topology } from "./diagnostics";
import { listStandbys, type PostgresClusterSnapshot } from "../snapshot";
import { listServersForHealthRules } from "./subjects";
import { isSlotFromFormerPrimary } from "../model/server-lookup";

/** Health rules for the WAL that replication slots retain and the disk space that remains. */
export const replicationSlotFindings = {
  ...prefixFindings("postgresql", declareSlotFindings(topology, listServersForHealthRules)),
  "postgresql/SlotInactive": {
    level: "watch",
    traits: ["absence-effect", "run-effect"],
    consequences: ["clients-refused eventually"],
    find: createReplicationSlotProblemDetector(listServersForHealthRules, ({ role }, { isActive, walStatus }) =>
      role === "primary" && !isActive && walStatus !== null && walStatus !== "lost" ? { facts: {} } : null,
    ),
  },
  "postgresql/SlotLeftOver": {
    level: "watch",
    traits: ["run-effect"],
    consequences: ["replication-stops eventually"],
    find: createReplicationSlotProblemDetector(listServersForHealthRules, ({ member }, slot, snapshot) => {
      const standby = listStandbys(snapshot).find((one) => one.member === member);
      return standby !== undefined && isSlotFromFormerPrimary(snapshot, standby, slot) ? { facts: {} } : null;
    }),
  },
} satisfies FindingGroup<"postgresql", PostgresClusterSnapshot>;
