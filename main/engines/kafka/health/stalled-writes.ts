import type { FindingGroup } from "../../api/findings";
import type { DetectedProblem } from "../../api/rules";
import { findDiskStall } from "../../shared/process/blocked-threads";
import type { KafkaSnapshot } from "../snapshot";

/**
 * Reports a broker whose disk hangs. Its heartbeats need no disk, so it keeps its partitions, and its followers stay in
 * sync because nothing is appended. No request of Kafka's protocol shows the writes that wait.
 */
export const stalledWritesFindings = {
  "kafka/WritesStalled": {
    level: "critical",
    consequences: { usually: ["replication-stops now"], ifCritical: ["some-clients-refused now"] },
    explains: ["kafka/ServerNotRead", "kafka/ServerPartlyRead"],
    checks: "states-its-cause",
    find: ({ servers, layout, partitions }) =>
      servers.flatMap(({ member, nodeId, memberState, blockedThreads, previous }): readonly DetectedProblem[] => {
        const stall = findDiskStall(previous?.blockedThreads, blockedThreads);
        // The samples stay cached for a while after the process exits.
        if (stall === null || memberState.kind === "stopped") return [];
        const { evidence, ...facts } = stall;
        const mayLead = layout === null || partitions.some(({ leader }) => leader === nodeId);
        const level = mayLead ? "critical" : "degraded";
        return [{ subject: { kind: "member", member }, facts: { member, ...facts }, level, evidence: [evidence] }];
      }),
  },
} satisfies FindingGroup<"kafka", KafkaSnapshot>;
