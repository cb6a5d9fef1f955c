import type { HealthRule } from "../../engine";
import { ofEachMember } from "../../shared/member-rule";
import { pausedShare } from "../jvm";
import type { CassandraSnapshot, Node } from "../snapshot";

/** The number of pending tasks per thread above which a thread pool is reported as backlogged. */
const waitingPerThread = 15;
const mostPendingCompactions = 100;
/**
 * This heap usage is above the point at which CMS and G1 start collecting with Cassandra's settings, so garbage
 * collection would run continuously.
 */
const fullHeapShare = 0.85;
const pausedShares = { watch: 0.1, degraded: 0.3 };

type Evident = "inbound" | "jvm";
const each = ofEachMember<Evident, Node & Pick<Node["readings"], Evident>, CassandraSnapshot>(
  // Skip stopped nodes, because JVM readings stay cached for a while after the process exits.
  ({ nodes }) =>
    nodes
      .filter(({ standing }) => standing.kind !== "stopped")
      .map((node) => ({ ...node, inbound: node.readings.inbound, jvm: node.readings.jvm })),
  "jvm",
);

/** Health rules that detect an overloaded node. */
export const loadRules: readonly HealthRule<CassandraSnapshot>[] = [
  each("cassandra/MessagesDropped", "watch", (node, { places }) => {
    const { inbound, outbound } = node.readings;
    const before = node.previous;
    if (inbound.kind !== "value" || outbound.kind !== "value") return null;
    if (before?.inbound.kind !== "value" || before.outbound.kind !== "value") return null;
    // Messages to a down node are stored as hints and do not indicate a problem on the sender.
    const isUp = (address: string): boolean => places.find(({ told }) => told.address === address)?.state === "up";
    const grown = (
      now: readonly { address: string; count: number }[],
      then: readonly { address: string; count: number }[],
    ): number =>
      now.reduce((sum, { address, count }) => {
        const earlier = then.find((one) => one.address === address)?.count ?? count;
        return isUp(address) ? sum + Math.max(0, count - earlier) : sum;
      }, 0);
    const late = ({ address, dropped: count }: { address: string; dropped: number }) => ({ address, count });
    const unsent = ({ address, droppedOut: count }: { address: string; droppedOut: number }) => ({ address, count });
    const count =
      grown(inbound.value.map(late), before.inbound.value.map(late)) +
      grown(outbound.value.map(unsent), before.outbound.value.map(unsent));
    const seconds = Math.round((inbound.evidence.takenAt - before.inbound.evidence.takenAt) / 1000);
    return count === 0 ? null : { facts: { count, seconds }, of: "inbound" };
  }),
  {
    code: "cassandra/TasksWaiting",
    level: "watch",
    find: ({ nodes }) =>
      nodes.flatMap(({ member, readings: { pools } }) =>
        pools.kind !== "value"
          ? []
          : pools.value
              .filter(({ waiting, limit }) => waiting > waitingPerThread * Math.max(1, limit))
              .map(({ name, waiting, limit }) => ({
                subject: { kind: "object", object: name, member },
                facts: { member, pool: name, waiting, limit },
                evidence: [pools.evidence.id],
              })),
      ),
  },
  each("cassandra/CompactionsBehind", "watch", ({ jvm }) =>
    jvm.kind === "value" && jvm.value.pendingCompactions > mostPendingCompactions
      ? { facts: { count: jvm.value.pendingCompactions } }
      : null,
  ),
  each("cassandra/HeapFull", "watch", ({ jvm }) => {
    const share = jvm.kind === "value" ? jvm.value.keptShare : null;
    return share !== null && share > fullHeapShare ? { facts: { share } } : null;
  }),
  each("cassandra/PausesLong", "watch", (node) => {
    const share = pausedShare(node.previous?.jvm, node.jvm);
    if (share === null || share < pausedShares.watch) return null;
    return { facts: { share }, level: share < pausedShares.degraded ? "watch" : "degraded" };
  }),
];
