import type { FailureImpact } from "../../../../contract/model/tolerance";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { assessQuorumFailureImpact } from "../../shared/quorum/voting";
import { formatPartitionName } from "../reading/parsers";
import type { ConsumerGroup } from "./groups";
import type { PartitionWithIsrStatus } from "./partitions";
import { kafkaQuorumAdapter } from "./quorum";
import { findServer, listUnmonitoredBrokers, type KafkaSnapshot, type KafkaServer } from "../snapshot";
import { formatTruncatedList, putInternalTopicsLast, isCanaryPartition } from "./name-lists";

/**
 * Predicts what would happen if each server failed. For a server that is both broker and controller, the worse of the
 * two outcomes counts. If one outcome is harmless and the other unknown, the server is left out.
 */
export function assessKafkaFailureImpact(
  snapshot: KafkaSnapshot,
  alsoDown: ReadonlySet<string>,
): readonly FailureImpact[] {
  const downBrokers = new Set([
    ...snapshot.gone,
    ...snapshot.servers.flatMap((one) => (alsoDown.has(one.member) ? [one.nodeId] : [])),
  ]);
  const partitions = snapshot.partitions.filter((one) => !isCanaryPartition(one));
  const lost =
    snapshot.layout === null
      ? null
      : computeAffectedPartitionsPerBroker(partitions, new Set(listBrokerIds(snapshot)), downBrokers);
  const unsure = findBrokersWithUnknownImpact(partitions);
  const describeImpact = createImpactDescriber(snapshot);
  const brokerImpacts =
    lost === null
      ? []
      : snapshot.servers.flatMap((one) =>
          assessBrokerLoss(one, lost.get(one.nodeId), unsure.has(one.nodeId), describeImpact),
        );
  const spared = new Set(brokerImpacts.filter(({ level }) => level === "ok").map(({ member }) => member));
  const isSpared = (name: string): boolean =>
    spared.has(name) || findServer(snapshot, name)?.memberConfig.settings.isBroker !== true;
  const controllers = assessQuorumFailureImpact("kafka", kafkaQuorumAdapter, snapshot, alsoDown).filter(
    ({ member, level }) => level === "critical" || isSpared(member),
  );
  const reportedMembers = new Set(controllers.map(({ member }) => member));
  const voters = new Set(kafkaQuorumAdapter.inSync(snapshot).map(({ member }) => member));
  const brokers = brokerImpacts.filter(({ member }) => !reportedMembers.has(member));
  return [...controllers, ...brokers.filter(({ member, level }) => level !== "ok" || !voters.has(member))];
}

const listBrokerIds = ({ layout }: KafkaSnapshot): readonly number[] => (layout?.brokers ?? []).map(({ id }) => id);

/**
 * Finds the in-sync brokers of partitions whose `min.insync.replicas` is unknown. Losing such a broker may make those
 * partitions reject writes.
 */
function findBrokersWithUnknownImpact(partitions: readonly PartitionWithIsrStatus[]): ReadonlySet<number> {
  return new Set(partitions.flatMap(({ least, inSync }) => (least === null ? inSync : [])));
}

/** The partitions that are affected when one broker stops. */
export interface PartitionsAffectedByBrokerStop<P> {
  /** The partitions that would have no in-sync replica left to become leader. */
  readonly offline: readonly P[];
  /** The partitions that accept `acks=all` writes but would start rejecting them. */
  readonly readOnly: readonly P[];
  /** The partitions that would have no replica on any active broker, not even an out-of-sync replica. */
  readonly withoutCopy: readonly P[];
}

/**
 * Computes the affected partitions for each active broker in a single pass, because a large cluster has tens of
 * thousands of partitions.
 */
export function computeAffectedPartitionsPerBroker<
  P extends Pick<PartitionWithIsrStatus, "leader" | "replicas" | "inSync" | "least">,
>(
  partitions: readonly P[],
  inService: ReadonlySet<number>,
  alsoDown: ReadonlySet<number>,
): ReadonlyMap<number, PartitionsAffectedByBrokerStop<P>> {
  const lost = new Map(
    [...inService].map((id) => [id, { offline: [] as P[], readOnly: [] as P[], withoutCopy: [] as P[] }]),
  );
  for (const partition of partitions) {
    const { leader, replicas, inSync, least } = partition;
    const running = replicas.filter((id) => inService.has(id));
    for (const id of running)
      if (countRemaining(running, id, alsoDown) === 0) lost.get(id)?.withoutCopy.push(partition);
    if (leader < 0) continue;
    for (const id of inSync) {
      const left = countRemaining(inSync, id, alsoDown);
      if (left === 0) lost.get(id)?.offline.push(partition);
      else if (least !== null && left < least && inSync.length >= least) lost.get(id)?.readOnly.push(partition);
    }
  }
  return lost;
}

function countRemaining(ids: readonly number[], downId: number, alsoDown: ReadonlySet<number>): number {
  let left = 0;
  for (const id of ids) if (id !== downId && !alsoDown.has(id)) left += 1;
  return left;
}

function assessBrokerLoss(
  { member, memberState }: KafkaServer,
  lost: PartitionsAffectedByBrokerStop<PartitionWithIsrStatus> | undefined,
  isUnsure: boolean,
  describeImpact: ImpactDescriber,
): readonly FailureImpact[] {
  if (lost === undefined || (memberState.kind !== "broker" && memberState.kind !== "combined")) return [];
  const { offline, readOnly, withoutCopy } = lost;
  const hit = [...offline, ...readOnly, ...withoutCopy];
  if (hit.length === 0) return isUnsure ? [] : [{ member, level: "ok", outcome: createMessage("kafka/gone.others") }];
  const impact = describeImpact(hit);
  const critical = (outcome: Message): readonly FailureImpact[] => [
    { member, level: "critical", outcome, fixedAs: "kafka/gone.offline" },
  ];
  if (withoutCopy.length > 0 || (offline.length > 0 && readOnly.length > 0)) {
    const counts = { offline: offline.length, readOnly: readOnly.length, withoutCopy: withoutCopy.length };
    return critical(createMessage("kafka/gone.several", { ...counts, ...impact }));
  }
  return critical(
    createMessage(offline.length > 0 ? "kafka/gone.offline" : "kafka/gone.read-only", { count: hit.length, ...impact }),
  );
}

type ImpactDescriber = (partitions: readonly PartitionWithIsrStatus[]) => {
  readonly topics: string;
  readonly groups: string;
};

/**
 * Returns a function that names the topics of the given partitions and the consumer groups that read them. The group
 * index is built once, on first use.
 */
function createImpactDescriber(snapshot: KafkaSnapshot): ImpactDescriber {
  const { groups, servers } = snapshot;
  const isRead =
    listUnmonitoredBrokers(snapshot).length === 0 &&
    servers
      .filter(({ memberConfig, memberState }) => memberConfig.settings.isBroker && memberState.kind !== "stopped")
      .every(({ groupReadings }) => groupReadings.every(({ kind }) => kind === "value"));
  let readers: ReadonlyMap<string, readonly string[]> | undefined;
  return (partitions) => {
    readers ??= mapGroupsByPartition(groups);
    const names = new Set(partitions.flatMap((one) => readers?.get(formatPartitionName(one)) ?? []));
    return {
      topics: formatTruncatedList([...new Set(putInternalTopicsLast(partitions).map(({ topic }) => topic))]),
      groups: names.size === 0 && !isRead ? "kafka/groups-unread" : formatTruncatedList([...names].sort()),
    };
  };
}

function mapGroupsByPartition(groups: readonly ConsumerGroup[]): ReadonlyMap<string, readonly string[]> {
  const readers = new Map<string, string[]>();
  for (const { name, committed } of groups)
    for (const partition of committed?.keys() ?? []) {
      const names = readers.get(partition) ?? [];
      names.push(name);
      readers.set(partition, names);
    }
  return readers;
}
