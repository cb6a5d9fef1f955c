import { createMessage } from "../../../../contract/i18n/message";
import { canaryName } from "../../api/clients";
import { type ServerActivity, convertReading } from "../../api/activity";
import {
  type Counts,
  type OperationWork,
  type WorkIncrease,
  compareReadings,
  describeIncrease,
  listNewFailures,
  sumGrowthByOwner,
  sumOver,
} from "../../shared/load/increases";
import { memoizeByObject } from "../../shared/memoize";
import type { KafkaServer, KafkaSnapshot } from "../snapshot";
import type { TrafficCounters } from "../reading/traffic";

/** These send the client to another broker, or tell it to wait a moment. */
const redirects = [
  "NOT_LEADER_OR_FOLLOWER",
  "NOT_LEADER_FOR_PARTITION",
  "NOT_COORDINATOR",
  "COORDINATOR_LOAD_IN_PROGRESS",
  "CONCURRENT_TRANSACTIONS",
];
/** Every deployment of consumers causes these. */
const routineErrors = [
  "REBALANCE_IN_PROGRESS",
  "ILLEGAL_GENERATION",
  "STALE_MEMBER_EPOCH",
  "DUPLICATE_SEQUENCE_NUMBER",
];

export function listKafkaActivity({ servers }: KafkaSnapshot): readonly ServerActivity[] {
  return servers
    .filter(({ memberConfig }) => memberConfig.settings.isBroker)
    .map((server) => ({ member: server.member, unit: "request", programs: ["java"], ...describeBroker(server) }));
}

/** Kafka's protocol reports no requests. Without a source of metrics, the written messages stand in for them. */
function describeBroker({ memberConfig, traffic, ends, previous }: KafkaServer) {
  const topics = compareReadings(previous?.ends, ends, (before, now) => compareEnds(before)(now));
  const countMessages = (gap: "no-source" | "not-exported") => ({
    ...describeIncrease(convertReading(topics, (rows) => ({ rows, failures: null, isTimed: false }))),
    notes: [createMessage(`kafka/activity.${gap}`)],
    blindSpot: createMessage(`kafka/blind.${gap}`),
  });
  if (memberConfig.settings.metricsSource === "") return countMessages("no-source");
  if (traffic.kind === "value" && traffic.value.requests === null) return countMessages("not-exported");
  const work = compareReadings(previous?.traffic, traffic, compareRequests);
  const isUntimed = work.kind === "value" && !work.value.isTimed;
  return {
    ...describeIncrease(work, topics),
    notes: [createMessage("kafka/activity.note"), ...(isUntimed ? [createMessage("kafka/activity.untimed")] : [])],
  };
}

/** Many polls share the same two readings, which can have tens of thousands of partitions. */
const compareEnds = memoizeByObject((before: Counts) =>
  memoizeByObject((now: Counts) =>
    sumGrowthByOwner("topic", before, now, (name) => name.slice(0, name.lastIndexOf("-"))).filter(
      ({ name }) => name !== canaryName,
    ),
  ),
);

function compareRequests(
  { requests: before }: TrafficCounters,
  { requests: now }: TrafficCounters,
): WorkIncrease | null {
  if (before === null || now === null) return null;
  const kinds = [...now].map(([name, to]) => {
    const from = before.get(name) ?? to;
    const requests = to.count - from.count;
    const errors = listNewFailures(from.errors, to.errors, routineErrors).filter(
      ({ kind }) => !redirects.includes(kind),
    );
    const errorCount = sumOver(errors, ({ count }) => count);
    const failed = Math.min(requests, errorCount);
    const busyMs = to.busyMs === null || from.busyMs === null ? null : Math.max(0, to.busyMs - from.busyMs);
    const row: OperationWork = { kind: "command", name, requests, busyMs, failed };
    return {
      row,
      failures: errors.map((one) => ({
        ...one,
        kind: `${name} ${one.kind}`,
        count: (one.count * failed) / errorCount,
      })),
    };
  });
  const rows = kinds.map(({ row }) => row);
  if (rows.some(({ requests }) => requests < 0)) return null;
  return {
    rows,
    failures: kinds.flatMap(({ failures }) => failures),
    isTimed: rows.every(({ busyMs }) => busyMs !== null),
  };
}
