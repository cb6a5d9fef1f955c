import { createMessage } from "../../../../contract/i18n/message";
import type { DetectedProblem, HealthRule } from "../../api/rules";
import { isLoopback } from "../../shared/loopback";
import { listUnmonitoredBrokers, type KafkaSnapshot } from "../snapshot";
import { formatTruncatedList } from "../name-lists";

type Rule = HealthRule<KafkaSnapshot>;

const cluster = { kind: "cluster" } as const;
const offsetsTopic = "__consumer_offsets";
const internalTopics = [offsetsTopic, "__transaction_state"];

/**
 * A `__consumer_offsets` partition of this size is reported as not being compacted. A compacted partition holds only a
 * few 100 MB segments.
 */
const uncompactedWatchBytes = 5 * 2 ** 30;
const uncompactedDegradedBytes = 50 * 2 ** 30;

/** Health rules that check whether clients can reach the data and whether Kafka's internal topics are healthy. */
export const availabilityHealthRules: readonly Rule[] = [
  {
    code: "kafka/NoBroker",
    level: "critical",
    find: (snapshot) => {
      const brokers = snapshot.servers.filter(({ memberConfig }) => memberConfig.settings.isBroker);
      if (brokers.length === 0 || listUnmonitoredBrokers(snapshot).length > 0) return [];
      if (!brokers.every(({ nodeId }) => snapshot.gone.has(nodeId))) return [];
      const members = formatTruncatedList(brokers.map(({ member }) => member));
      return [{ subject: cluster, facts: { members }, evidence: brokers.map(({ liveness }) => liveness.evidence.id) }];
    },
  },
  {
    code: "kafka/NoZooKeeper",
    level: "critical",
    explains: ["kafka/ServerPartlyRead", "kafka/PartitionsNotTold"],
    find: ({ servers, zooKeeperOutage }) => {
      if (zooKeeperOutage === null) return [];
      const views = servers.flatMap(({ zooKeepers }) => zooKeepers).filter(({ state }) => state !== "unknown");
      const facts = { servers: [...new Set(views.map(({ name }) => name))].join(", ") };
      const seen = { subject: cluster, facts, evidence: views.map(({ answer }) => answer.evidence.id) };
      return [zooKeeperOutage === "lost" ? seen : { ...seen, cannotTell: createMessage("kafka/zookeeper-unreached") }];
    },
  },
  {
    code: "kafka/AdvertisesLoopback",
    level: "degraded",
    find: ({ servers, layout }) => {
      // A broker that advertises a loopback address is less serious in a single-host cluster, which may be meant for
      // local clients only.
      const isSingleHost = new Set(servers.map(({ node }) => node)).size === 1;
      return servers.flatMap(({ member, nodeId, misadvertised }): readonly DetectedProblem[] => {
        const subject = { kind: "member", member } as const;
        if (misadvertised.kind === "value" && misadvertised.value.length > 0) {
          const facts = { member, address: misadvertised.value.join(", ") };
          return [
            { subject, facts, evidence: [misadvertised.evidence.id], level: isSingleHost ? "watch" : "degraded" },
          ];
        }
        const address = layout?.brokers.find(({ id }) => id === nodeId)?.host ?? "";
        // Report a broker that advertises a loopback address only if other brokers advertise routable addresses. If
        // every broker advertises loopback, Evenkeel has simply connected to a listener meant for local use.
        if (layout === null || !isLoopback(address) || layout.brokers.every(({ host }) => isLoopback(host))) return [];
        return [{ subject, facts: { member, address }, evidence: [layout.from.layout.evidence.id] }];
      });
    },
  },
  {
    code: "kafka/ReassignmentRunning",
    level: "watch",
    find: ({ layout }) => {
      const moving = layout?.from.moving;
      if (moving?.kind !== "value" || moving.value.size === 0) return [];
      const facts = { count: moving.value.size, partitions: formatTruncatedList([...moving.value.keys()].sort()) };
      return [{ subject: cluster, facts, evidence: [moving.evidence.id] }];
    },
  },
  {
    code: "kafka/InternalTopicNotReplicated",
    level: "watch",
    find: ({ layout, partitions }) =>
      layout === null || layout.brokers.length < 2
        ? []
        : internalTopics.flatMap((topic) => {
            const count = partitions.filter((one) => one.topic === topic && one.replicas.length === 1).length;
            const subject = { kind: "object", object: topic, member: "" } as const;
            return count === 0
              ? []
              : [{ subject, facts: { topic, count }, evidence: [layout.from.layout.evidence.id] }];
          }),
  },
  {
    code: "kafka/OffsetsNotCompacted",
    level: "watch",
    find: (snapshot) =>
      snapshot.servers.flatMap(({ member, directories }): readonly DetectedProblem[] => {
        if (directories.kind !== "value") return [];
        const sizes = directories.value.flatMap((directory) => [...(directory.sizes.get(offsetsTopic) ?? [])]);
        const [index = 0, bytes = 0] = sizes.sort(([, one], [, other]) => other - one)[0] ?? [];
        if (bytes < uncompactedWatchBytes) return [];
        const facts = { member, partition: `${offsetsTopic}-${index}`, bytes };
        const level = bytes < uncompactedDegradedBytes ? "watch" : "degraded";
        return [{ subject: { kind: "member", member }, facts, level, evidence: [directories.evidence.id] }];
      }),
  },
];
