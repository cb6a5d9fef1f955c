import { createMessage, type Message } from "../../../../contract/i18n/message";
import { defineRecoveryConditions, type MemberConditionParams } from "../../shared/plans/conditions";
import { createProcessStateConditionChecks } from "../../shared/process/member-process";
import { createQuorumChecks } from "../../shared/quorum/voting";
import { formatPartitionName, type ReplicationThrottleSetting } from "../reading/parsers";
import { listFailedLogDirectories } from "../model/directories";
import type { LogDirectoryDiskState } from "../reading/on-disk";
import { computeReplicaCopyProgress, listMisplacedPartitions, checkDiskSpaceForPlacement } from "./placement/placement";
import { checkThrottlesRemoved, checkThrottlesSet } from "./placement/throttle";
import type { OpenTransaction } from "../model/transactions";
import { kafkaQuorumAdapter, isMetadataCaughtUp } from "../model/quorum";
import {
  listControllers,
  getPartitionCounts,
  listNonPreferredLeaders,
  findServer,
  type KafkaSnapshot,
} from "../snapshot";
import { checkZooKeeperConfirmsController } from "./zookeeper-mode";
import { hasProcess } from "../../shared/quorum/voter-start";

/** Condition parameters that give the expected replica brokers of a set of partitions, such as `orders-0:2,3`. */
interface PlacementParams {
  readonly count: number;
  readonly placement: string;
}

/** The replication throttle settings, as JSON. */
interface ThrottleParams {
  readonly settings: string;
}

interface TransactionParams {
  readonly partition: string;
  readonly producerId: number;
  readonly startOffset: number;
}

interface DirectoryParams extends MemberConditionParams {
  readonly path: string;
}

const voting = createQuorumChecks("kafka", kafkaQuorumAdapter);
const servingStates = ["broker", "controller", "combined"];

/** The preconditions and postconditions used by Kafka's recovery actions. */
export const {
  conditions,
  checks,
  evaluators: kafkaEvaluators,
} = defineRecoveryConditions<KafkaSnapshot>("kafka")({
  ...createProcessStateConditionChecks("kafka", findServer),
  ledByOneOf: voting.ledByOneOf,
  majorityWithout: (now, { member }: MemberConditionParams): Message | null =>
    listControllers(now).some((one) => one.member === member) ? voting.majorityWithout(now, { member }) : null,
  runs: (now, { member }: MemberConditionParams) =>
    [...servingStates, "fenced"].includes(findServer(now, member)?.memberState.kind ?? "")
      ? null
      : createMessage("kafka/does-not-run", { member }),
  canRegister: (now, { member }: MemberConditionParams) => {
    if (now.zooKeeperOutage === "lost") return createMessage("kafka/zookeeper-first");
    const isTaken = findServer(now, member)?.zooKeepers.some((one) => one.hasStaleRegistration) === true;
    return isTaken ? createMessage("kafka/still-registered", { member }) : null;
  },
  processRuns: (now, { member }: MemberConditionParams) => {
    const found = findServer(now, member);
    return found !== null && hasProcess(found) ? null : createMessage("kafka/no-process", { member });
  },
  /**
   * Passes if the server is in service. A broker must appear in the cluster metadata. A controller must have caught up
   * with the metadata log, because a controller answers requests long before it has joined the quorum.
   */
  serves: (now, { member }: MemberConditionParams) => {
    const server = findServer(now, member);
    if (server === null || !servingStates.includes(server.memberState.kind))
      return createMessage("kafka/does-not-serve", { member });
    if (server.memberConfig.settings.isBroker)
      return now.layout === null ? createMessage("kafka/partitions-untold") : null;
    return isMetadataCaughtUp(now, server.nodeId) ? null : createMessage("kafka/does-not-serve", { member });
  },
  /** Passes if no partition would reject writes or go offline while this server is down. */
  writesWithout: (now, { member }: MemberConditionParams) => {
    const server = findServer(now, member);
    if (server === null || !server.memberConfig.settings.isBroker) return null;
    if (now.layout === null) return createMessage("kafka/partitions-untold");
    const unconfirmed = checkZooKeeperConfirmsController(now);
    if (unconfirmed !== null) return unconfirmed;
    if (now.partitions.some(({ least, replicas }) => least === null && replicas.includes(server.nodeId)))
      return createMessage("kafka/min-isr-unread", { member });
    const count = getPartitionCounts(now, server.nodeId).dependent;
    return count === 0 ? null : createMessage("kafka/partitions-depend", { member, count });
  },
  /**
   * Passes if the brokers of one rack (`members`) can be stopped together. All replicas outside that rack must be in
   * sync, and there must be enough of them for every partition to keep accepting writes.
   */
  rackSpared: (now, { members }: { readonly members: string }): Message | null => {
    if (now.layout === null) return createMessage("kafka/partitions-untold");
    const own = new Set(members.split(", ").map((member) => findServer(now, member)?.nodeId));
    const isOutside = (id: number): boolean => !own.has(id);
    const stays = (id: number): boolean => isOutside(id) && !now.gone.has(id);
    let [short, count] = [0, 0];
    for (const { replicas, inSync, lacking, least } of now.partitions) {
      short += Number(lacking.some(isOutside));
      count += Number(!replicas.every(isOutside) && inSync.filter(stays).length < (least ?? Infinity));
    }
    if (short > 0) return createMessage("kafka/some-lacking", { count: short });
    return count === 0
      ? checkZooKeeperConfirmsController(now)
      : createMessage("kafka/partitions-depend", { member: members, count });
  },
  noneLacking: (now) => {
    if (now.layout === null) return createMessage("kafka/partitions-untold");
    const count = now.partitions.filter(({ lacking }) => lacking.length > 0).length;
    return count === 0 ? checkZooKeeperConfirmsController(now) : createMessage("kafka/some-lacking", { count });
  },
  /**
   * Passes if all replicas are in sync, apart from those on the given broker. Used when draining a broker, which may
   * already be dead.
   */
  noneLackingElsewhere: (now, { member }: MemberConditionParams) => {
    if (now.layout === null) return createMessage("kafka/partitions-untold");
    const nodeId = findServer(now, member)?.nodeId;
    const count = now.partitions.filter(({ lacking }) => lacking.some((id) => id !== nodeId)).length;
    return count === 0 ? null : createMessage("kafka/some-lacking", { count });
  },
  preferredLead: (now) => {
    if (now.layout === null) return createMessage("kafka/partitions-untold");
    const count = listNonPreferredLeaders(now).length;
    return count === 0 ? null : createMessage("kafka/others-lead", { count });
  },
  handedOver: (now, { member, placement }: MemberConditionParams & PlacementParams) => {
    if (now.layout === null) return createMessage("kafka/partitions-untold");
    const nodeId = findServer(now, member)?.nodeId;
    const count = listMisplacedPartitions(now, placement, ({ leader }) => leader >= 0 && leader !== nodeId).length;
    return count === 0 ? null : createMessage("kafka/still-leads", { member, count });
  },
  /**
   * Passes if each partition is still offline and an unclean election would still choose the replica that the plan
   * expects.
   */
  wouldLead: (now, { placement }: PlacementParams) => {
    if (now.layout === null) return createMessage("kafka/partitions-untold");
    const candidates = new Set(now.offline.map((one) => `${formatPartitionName(one)}:${one.copies[0]?.id}`));
    return placement.split(" ").every((one) => candidates.has(one)) ? null : createMessage("kafka/election-changed");
  },
  online: (now, { placement }: PlacementParams) => {
    if (now.layout === null) return createMessage("kafka/partitions-untold");
    const count = listMisplacedPartitions(now, placement, ({ leader }) => leader >= 0).length;
    return count === 0 ? null : createMessage("kafka/still-offline", { count });
  },
  /**
   * Fails if the server is running but is fenced, refusing requests or not responding. Such a server may soon return to
   * service with its data.
   */
  notComingBack: (now, { member }: MemberConditionParams) =>
    ["fenced", "refusing", "silent"].includes(findServer(now, member)?.memberState.kind ?? "")
      ? createMessage("kafka/may-come-back", { member })
      : null,
  noneMoving: ({ layout }) => {
    if (layout === null) return createMessage("kafka/partitions-untold");
    const { moving } = layout.from;
    if (moving.kind !== "value") return moving.reason;
    return moving.value.size === 0 ? null : createMessage("kafka/moving-already", { count: moving.value.size });
  },
  /**
   * Passes once the controllers have accepted the reassignment: each partition's replica list starts with the target
   * brokers. The old replicas remain at the end until copying finishes.
   */
  assigned: (now, { placement, count }: PlacementParams) =>
    checkPlacement(now, placement, count, ({ replicas }, expected) =>
      `${replicas.join(",")},`.startsWith(`${expected},`),
    ),
  /** Passes when the reassignment is complete: each partition's replica list equals the target list. */
  placed: (now, { placement, count }: PlacementParams) =>
    checkPlacement(now, placement, count, ({ replicas }, expected) => replicas.join(",") === expected),
  /** Passes if every partition has a leader, because replicas are copied only from the leader. */
  led: (now, { placement }: PlacementParams) => {
    if (now.layout === null) return createMessage("kafka/partitions-untold");
    const count = listMisplacedPartitions(now, placement, ({ leader }) => leader >= 0).length;
    return count === 0 ? null : createMessage("kafka/nobody-sends", { count });
  },
  room: (now, { placement }: PlacementParams) => checkDiskSpaceForPlacement(now, placement),
  throttleSet: (now, { settings }: ThrottleParams) =>
    checkThrottlesSet(now, JSON.parse(settings) as readonly ReplicationThrottleSetting[]),
  throttleGone: (now, { settings }: ThrottleParams) =>
    checkThrottlesRemoved(now, JSON.parse(settings) as readonly ReplicationThrottleSetting[]),
  transactionHangs: (now, expected: TransactionParams) => {
    const found = findTransaction(now, expected);
    if (found?.memberState.kind === "hanging") return null;
    if (found?.memberState.kind === "unsettled") return found.memberState.reason;
    return createMessage("kafka/transaction-not-hanging", { partition: expected.partition });
  },
  /** Passes when the partition's leader no longer lists the transaction as open. */
  transactionEnded: (now, expected: TransactionParams) => {
    const { partition } = expected;
    if (now.layout === null) return createMessage("kafka/partitions-untold");
    const leader = now.partitions.find((one) => formatPartitionName(one) === partition)?.leader;
    const reading = now.servers.find(({ nodeId }) => nodeId === leader)?.openWrites;
    if (reading?.kind !== "value") return reading?.reason ?? createMessage("kafka/partitions-untold");
    return findTransaction(now, expected) === undefined
      ? null
      : createMessage("kafka/transaction-still-open", { partition });
  },
  directoriesWork: (now, { member }: MemberConditionParams) => {
    const server = findServer(now, member);
    if (server?.directories.kind !== "value")
      return server?.directories.reason ?? createMessage("kafka/does-not-run", { member });
    const failed = listFailedLogDirectories(server).map(({ path }) => path);
    return failed.length === 0 ? null : createMessage("kafka/still-failed", { member, directories: failed.join(", ") });
  },
  emptyDirectory: (now, { member, path }: DirectoryParams) => {
    const found = findDirectoryOnDisk(now, member, path);
    if ("code" in found) return found;
    return found.holds === "nothing" && found.missingMount === null
      ? null
      : createMessage("kafka/not-empty", { member, path });
  },
  formatted: (now, { member, path, clusterId }: DirectoryParams & { readonly clusterId: string }) => {
    const found = findDirectoryOnDisk(now, member, path);
    if ("code" in found) return found;
    const isItsOwn = found.clusterId === clusterId && Number(found.nodeId) === findServer(now, member)?.nodeId;
    return found.holds === "formatted" && isItsOwn ? null : createMessage("kafka/not-formatted", { member, path });
  },
  /** Passes if no replication throttle is set, by Evenkeel or any other tool. */
  noThrottle: (now) => checkThrottlesRemoved(now, "any"),
});

function findDirectoryOnDisk(now: KafkaSnapshot, member: string, path: string): LogDirectoryDiskState | Message {
  const reading = findServer(now, member)?.onDisk;
  if (reading?.kind !== "value") return reading?.reason ?? createMessage("kafka/does-not-run", { member });
  return reading.value.find((one) => one.path === path) ?? createMessage("kafka/directory-unknown", { member, path });
}

function findTransaction({ transactions }: KafkaSnapshot, expected: TransactionParams): OpenTransaction | undefined {
  return transactions.find(
    ({ partition, producerId, startOffset }) =>
      partition === expected.partition && producerId === expected.producerId && startOffset === expected.startOffset,
  );
}

function checkPlacement(
  now: KafkaSnapshot,
  placement: string,
  count: number,
  isPlaced: Parameters<typeof listMisplacedPartitions>[2],
): Message | null {
  if (now.layout === null) return createMessage("kafka/partitions-untold");
  const missing = listMisplacedPartitions(now, placement, isPlaced);
  if (missing.length === 0) return null;
  return createMessage("kafka/not-placed", {
    missing: missing.length,
    count,
    ...computeReplicaCopyProgress(now, missing),
  });
}
