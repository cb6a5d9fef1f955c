import { readFacts, type ErrorFacts } from "../../../../contract/i18n/facts";
import { createMessage } from "../../../../contract/i18n/message";
import type { FindingGroup } from "../../api/findings";
import type { DetectedProblem } from "../../api/rules";
import { selectBrokers, coordinatorStuckLoadingChecks, checkCleanerLog } from "./diagnostics";
import { createExitChecks } from "./diagnostics/exit";
import { listUnmonitoredBrokers, type KafkaSnapshot } from "../snapshot";
import { formatTruncatedList } from "../model/name-lists";
import { offsetsTopic } from "./common";

const cluster = { kind: "cluster" } as const;
const internalTopics = [offsetsTopic, "__transaction_state"];

/**
 * A `__consumer_offsets` partition of this size is reported as not being compacted. A compacted partition holds only a
 * few 100 MB segments.
 */
const uncompactedWatchBytes = 5 * 2 ** 30;
const uncompactedDegradedBytes = 50 * 2 ** 30;

/** Kafka's `COORDINATOR_LOAD_IN_PROGRESS` error code. */
const coordinatorLoadingErrorCode = 14;
/** A new coordinator normally loads its offsets within seconds. The groups are listed only once a minute. */
const maxLoadingMs = 3 * 60_000;

/** Health rules that check whether clients can reach the data and whether Kafka's internal topics are healthy. */
export const availabilityFindings = {
  "kafka/NoBroker": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: createExitChecks(selectBrokers),
    find: (snapshot) => {
      const brokers = snapshot.servers.filter(({ memberConfig }) => memberConfig.settings.isBroker);
      if (brokers.length === 0 || listUnmonitoredBrokers(snapshot).length > 0) return [];
      if (!brokers.every(({ nodeId }) => snapshot.gone.has(nodeId))) return [];
      const members = formatTruncatedList(brokers.map(({ member }) => member));
      return [{ subject: cluster, facts: { members }, evidence: brokers.map(({ liveness }) => liveness.evidence.id) }];
    },
  },
  "kafka/NoZooKeeper": {
    level: "critical",
    consequences: ["some-clients-refused now", "some-clients-refused on-failure", "start-fails on-restart"],
    explains: ["kafka/ServerPartlyRead", "kafka/PartitionsNotTold"],
    checks: "states-its-cause",
    find: ({ servers, zooKeeperOutage }) => {
      if (zooKeeperOutage === null) return [];
      const views = servers.flatMap(({ zooKeepers }) => zooKeepers).filter(({ state }) => state !== "unknown");
      const params = { servers: [...new Set(views.map(({ name }) => name))].join(", ") };
      const seen = { subject: cluster, facts: params, evidence: views.map(({ answer }) => answer.evidence.id) };
      return [
        zooKeeperOutage === "lost" ? seen : { ...seen, unconfirmedReason: createMessage("kafka/zookeeper-unreached") },
      ];
    },
  },
  "kafka/OffsetsTopicCannotBeCreated": {
    level: "critical",
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
    find: ({ servers, layout, partitions, groups }) => {
      // The topic is also missing from the metadata if the user may not describe it, but then groups exist.
      if (layout === null || groups.length > 0 || partitions.some(({ topic }) => topic === offsetsTopic)) return [];
      const brokers = servers.filter(({ memberConfig }) => memberConfig.settings.isBroker);
      const { size } = new Set([
        ...brokers.map(({ nodeId }) => nodeId),
        ...layout.brokers.map(({ id }) => id),
        ...partitions.flatMap(({ replicas }) => replicas),
      ]);
      const factors = brokers.flatMap(({ misadvertised: settings }) =>
        settings.kind === "value" ? (settings.value.offsetsReplicas ?? []) : [],
      );
      if (factors.length === 0 || Math.min(...factors) <= size) return [];
      const evidence = brokers.map(({ misadvertised }) => misadvertised.evidence.id);
      return [{ subject: cluster, facts: { needs: Math.min(...factors), brokers: size }, evidence }];
    },
  },
  "kafka/CoordinatorStuckLoading": {
    level: "critical",
    consequences: ["some-clients-refused now"],
    checks: coordinatorStuckLoadingChecks,
    find: ({ servers }) =>
      servers.flatMap(({ member, liveness, groupLists: { now, before } }): readonly DetectedProblem[] => {
        if (now.kind === "value" || readFacts<ErrorFacts>(now.reason.facts).error !== coordinatorLoadingErrorCode)
          return [];
        const upMs = liveness.kind === "value" && liveness.value.kind === "running" ? liveness.value.ageMs : null;
        const forMs = Math.min(upMs ?? 0, now.evidence.takenAt - (before ?? now).evidence.takenAt);
        const subject = { kind: "member", member } as const;
        return forMs < maxLoadingMs ? [] : [{ subject, facts: { member, forMs }, evidence: [now.evidence.id] }];
      }),
  },
  "kafka/ReassignmentRunning": {
    level: "watch",
    consequences: [],
    find: ({ layout }) => {
      const moving = layout?.from.moving;
      if (moving?.kind !== "value" || moving.value.size === 0) return [];
      const params = { count: moving.value.size, partitions: formatTruncatedList([...moving.value.keys()].sort()) };
      return [{ subject: cluster, facts: params, evidence: [moving.evidence.id] }];
    },
  },
  "kafka/InternalTopicNotReplicated": {
    level: "watch",
    kind: "data",
    consequences: ["some-clients-refused on-failure"],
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
  "kafka/OffsetsNotCompacted": {
    level: "watch",
    consequences: ["some-clients-refused on-leader-change"],
    checks: [checkCleanerLog],
    find: (snapshot) =>
      snapshot.servers.flatMap(({ member, directories }): readonly DetectedProblem[] => {
        if (directories.kind !== "value") return [];
        const sizes = directories.value.flatMap((directory) => [...(directory.sizes.get(offsetsTopic) ?? [])]);
        const [index = 0, bytes = 0] = sizes.sort(([, one], [, other]) => other - one)[0] ?? [];
        if (bytes < uncompactedWatchBytes) return [];
        const params = { member, partition: `${offsetsTopic}-${index}`, bytes };
        const level = bytes < uncompactedDegradedBytes ? "watch" : "degraded";
        return [{ subject: { kind: "member", member }, facts: params, level, evidence: [directories.evidence.id] }];
      }),
  },
} satisfies FindingGroup<"kafka", KafkaSnapshot>;
