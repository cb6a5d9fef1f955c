import type { FindingGroup } from "../../api/findings";
import { createMemberHealthRuleFactory } from "../../shared/health/member-rule";
import { compactionsBehindChecks, memoryCheck } from "./diagnostics";
import { checkLinksToPeers } from "./diagnostics/gossip";
import { computeGcPauseShare } from "../reading/jvm";
import type { CassandraSnapshot, CassandraNode } from "../snapshot";

/** The number of pending tasks per thread above which a thread pool is reported as backlogged. */
const maxPendingTasksPerThread = 15;
const maxPendingCompactions = 100;
const degradedPendingCompactions = 1_000;
/**
 * The heap is reported as full above this usage after garbage collection. With Cassandra's settings, CMS and G1 collect
 * continuously at this level.
 */
const fullHeapShare = 0.85;
const gcPauseThresholds = { watch: 0.1, degraded: 0.3 };

type EvidenceReading = "inbound" | "jvm";
const defineNodeRule = createMemberHealthRuleFactory<
  EvidenceReading,
  CassandraNode & Pick<CassandraNode["readings"], EvidenceReading>,
  CassandraSnapshot
>(
  // Skip stopped nodes, because JVM readings stay cached for a while after the process exits.
  ({ nodes }) =>
    nodes
      .filter(({ memberState }) => memberState.kind !== "stopped")
      .map((node) => ({ ...node, inbound: node.readings.inbound, jvm: node.readings.jvm })),
  "jvm",
);

/** Health rules that detect an overloaded node. */
export const overloadFindings = {
  "cassandra/MessagesDropped": {
    level: "watch",
    consequences: [],
    checks: [checkLinksToPeers],
    find: defineNodeRule((node, { ringMembers }) => {
      const { inbound, outbound } = node.readings;
      const before = node.previous;
      if (inbound.kind !== "value" || before?.inbound.kind !== "value") return null;
      // Dropped messages are counted only for peers that are up. Messages to a down peer are stored as hints and do not
      // mean that the sender is overloaded.
      const isUp = (address: string): boolean =>
        ringMembers.find(({ details }) => details.address === address)?.state === "up";
      const sumIncrease = (
        now: readonly { address: string; count: number }[],
        previousCounts: readonly { address: string; count: number }[],
      ): number =>
        now.reduce((sum, { address, count }) => {
          const earlier = previousCounts.find((one) => one.address === address)?.count ?? count;
          return isUp(address) ? sum + Math.max(0, count - earlier) : sum;
        }, 0);
      const toInboundDrops = ({ address, dropped: count }: { address: string; dropped: number }) => ({
        address,
        count,
      });
      const toOutboundDrops = ({ address, droppedOut: count }: { address: string; droppedOut: number }) => ({
        address,
        count,
      });
      const count =
        sumIncrease(inbound.value.map(toInboundDrops), before.inbound.value.map(toInboundDrops)) +
        (outbound.kind === "value" && before.outbound.kind === "value"
          ? sumIncrease(outbound.value.map(toOutboundDrops), before.outbound.value.map(toOutboundDrops))
          : 0);
      const seconds = Math.round((inbound.evidence.takenAt - before.inbound.evidence.takenAt) / 1000);
      return count === 0 ? null : { facts: { count, seconds }, of: "inbound" };
    }),
  },
  "cassandra/TasksWaiting": {
    level: "watch",
    consequences: [],
    find: ({ nodes }) =>
      nodes.flatMap(({ member, readings: { pools } }) =>
        pools.kind !== "value"
          ? []
          : pools.value
              .filter(({ waiting, limit }) => waiting > maxPendingTasksPerThread * Math.max(1, limit))
              .map(({ name, waiting, limit }) => ({
                subject: { kind: "object", object: name, member },
                facts: { member, pool: name, waiting, limit },
                evidence: [pools.evidence.id],
              })),
      ),
  },
  "cassandra/CompactionsBehind": {
    level: "watch",
    consequences: [],
    checks: compactionsBehindChecks,
    find: defineNodeRule(({ jvm }) =>
      jvm.kind === "value" && jvm.value.pendingCompactions > maxPendingCompactions
        ? {
            facts: { count: jvm.value.pendingCompactions },
            level: jvm.value.pendingCompactions < degradedPendingCompactions ? "watch" : "degraded",
          }
        : null,
    ),
  },
  "cassandra/HeapFull": {
    level: "watch",
    consequences: ["some-clients-refused eventually"],
    checks: [memoryCheck],
    find: defineNodeRule(({ jvm }) => {
      const share = jvm.kind === "value" ? jvm.value.retainedRatio : null;
      return share !== null && share > fullHeapShare ? { facts: { share } } : null;
    }),
  },
  "cassandra/PausesLong": {
    level: "watch",
    consequences: [],
    checks: [memoryCheck],
    find: defineNodeRule((node) => {
      const share = computeGcPauseShare(node.previous?.jvm, node.jvm);
      if (share === null || share < gcPauseThresholds.watch) return null;
      return { facts: { share }, level: share < gcPauseThresholds.degraded ? "watch" : "degraded" };
    }),
  },
} satisfies FindingGroup<"cassandra", CassandraSnapshot>;
