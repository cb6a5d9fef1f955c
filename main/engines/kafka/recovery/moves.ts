import { createMessage } from "../../../../contract/i18n/message";
import { getOptionValue } from "../../../../contract/logic/recovery-options";
import type { RecoveryOptionValues, RecoveryOption } from "../../../../contract/model/recovery";
import type { KafkaCall } from "../../../remote/probe/probe";
import type { Condition, CommandWithConditions, PlannedSteps, Step } from "../../api/recovery";
import type { ReplicationThrottleSetting } from "../reading/parsers";
import { formatReplicaPlacement } from "./placement/placement";
import { listAddedReplicas, sumBytesToCopy, describePartitionMoves } from "./placement/preview";
import { buildKafkaRequest } from "../settings";
import type { KafkaServer, KafkaSnapshot } from "../snapshot";
import { groupThrottlesByBroker } from "./placement/throttle";
import type { PartitionMove, BrokerCapacity, PartitionPlacement } from "./placement/placement-model";
import { conditions } from "./conditions";
import { buildElectLeadersRequest, buildPreferredElectionStep } from "./steps";
import { buildRemoveThrottlesRequest, buildSetThrottlesRequest, buildReplicationThrottleSettings } from "./throttles";

/** The replication throttle per broker and direction. The default is less than half of a 1 Gbit/s link. */
const throttleOption: RecoveryOption = { name: "throttleMiBPerSecond", default: 50, min: 1, max: 10_240 };
/**
 * The option that sets how many partitions are reassigned at once. Kafka cannot pause a reassignment, so a run can
 * pause only between batches.
 */
const batchOption: RecoveryOption = { name: "partitionsPerBatch", default: 50, min: 1, max: 50 };
export const partitionReassignmentOptions = [throttleOption, batchOption];
const requestTimeoutMs = 60_000;
/** The timeout for copying one batch of partitions. A large partition may take a day at the throttled rate. */
const copyTimeoutMs = 24 * 3_600_000;

type Placement = Pick<PartitionPlacement, "topic" | "index" | "replicas">;

const toTargetPlacements = (moves: readonly PartitionMove[]): readonly Placement[] =>
  moves.map(({ topic, index, to }) => ({ topic, index, replicas: to }));

const toPlacementParams = (
  partitions: readonly Placement[],
): { readonly count: number; readonly placement: string } => ({
  count: partitions.length,
  placement: formatReplicaPlacement(partitions),
});

/**
 * Builds a plan that copies replicas in throttled batches, then removes the throttle and elects the preferred leaders.
 * The whole plan can be rolled back. Before each batch, the plan waits for the `complete` condition, which checks that
 * replicas are in sync.
 */
export function buildReassignmentPlan(
  snapshot: KafkaSnapshot,
  by: KafkaServer,
  moves: readonly PartitionMove[],
  partitions: readonly PartitionPlacement[],
  brokers: readonly BrokerCapacity[],
  complete: Condition,
  options?: RecoveryOptionValues,
): PlannedSteps {
  const copyBytesPerSecond = getOptionValue(throttleOption, options) * 2 ** 20;
  const movesPerBatch = getOptionValue(batchOption, options);
  const batches = Array.from({ length: Math.ceil(moves.length / movesPerBatch) }, (_, at) =>
    moves.slice(at * movesPerBatch, (at + 1) * movesPerBatch),
  );
  const copied = moves.filter((move) => listAddedReplicas(move).length > 0);
  const throttles = buildReplicationThrottleSettings(
    copied,
    copyBytesPerSecond,
    listBrokersToThrottle(snapshot, copied),
  );
  const throttleSteps = groupThrottlesByBroker(snapshot, throttles, by).map(([broker, own]) =>
    buildThrottleSteps(broker, broker === by, own, copyBytesPerSecond),
  );
  const [setThrottles, end] = [throttleSteps.map(([set]) => set), throttleSteps.map(([, remove]) => remove)];
  return {
    steps: [
      ...(copied.length === 0 ? batches.map((batch) => buildReorderStep(by, batch)) : []),
      ...(copied.length === 0
        ? []
        : [...setThrottles, ...batches.flatMap((batch) => buildCopySteps(by, batch, complete)), ...end.toReversed()]),
      {
        ...buildPreferredElectionStep(by, null),
        undo: { kind: "needless", reason: createMessage("kafka/no-undo.elected-anew") },
      },
    ],
    warnings: describePartitionMoves(moves, partitions, brokers, copyBytesPerSecond),
    assumptions: [conditions.placed(toPlacementParams(moves)), conditions.noThrottle()],
    goal: [
      conditions.placed(toPlacementParams(toTargetPlacements(moves))),
      conditions.noThrottle(),
      conditions.preferredLead(),
    ],
  };
}

/**
 * Lists the active brokers that send or receive data. Returns null if one default rate is enough for all brokers: Kafka
 * before 3.9 accepts such a default but ignores it.
 */
function listBrokersToThrottle(
  { quorum, layout }: KafkaSnapshot,
  copied: readonly PartitionMove[],
): readonly number[] | null {
  if (quorum?.isBefore39 === false) return null;
  const involved = new Set(copied.flatMap(({ replicas, to }) => [...replicas, ...to]));
  return (layout?.brokers ?? []).map(({ id }) => id).filter((id) => involved.has(id));
}

/** The new replica list to request for a partition. A null list cancels the partition's running reassignment. */
type Assignment = Omit<Placement, "replicas"> & { readonly replicas: readonly number[] | null };

function buildReassignCall(by: KafkaServer, partitions: readonly Assignment[]): KafkaCall {
  const topics = new Map<string, { partitionIndex: number; replicas: Assignment["replicas"] }[]>();
  for (const { topic, index, replicas } of partitions)
    topics.set(topic, [...(topics.get(topic) ?? []), { partitionIndex: index, replicas }]);
  return buildKafkaRequest(by.memberConfig, {
    request: "AlterPartitionReassignments",
    body: {
      timeoutMs: requestTimeoutMs,
      allowReplicationFactorChange: false,
      topics: [...topics].map(([name, own]) => ({ name, partitions: own })),
    },
  });
}

/**
 * Builds the step that submits a batch of partition moves. Its rollback cancels the moves and then requests the
 * original replica lists. Both are needed: cancelling alone may change the preferred leader, and on Kafka 4.4 the
 * request never finishes unless the moves are cancelled first.
 */
function buildMoveStep(
  by: KafkaServer,
  batch: readonly PartitionMove[],
): Step & { readonly undo: { readonly kind: "by" } } {
  const count = batch.length;
  const cancelled = batch.map(({ topic, index }) => ({ topic, index, replicas: null }));
  return {
    title: createMessage("kafka/step.move", { count, bytes: sumBytesToCopy(batch) }),
    node: by.node,
    effect: buildReassignCall(by, toTargetPlacements(batch)),
    changes: true,
    deadlineMs: requestTimeoutMs,
    preconditions: [conditions.placed(toPlacementParams(batch))],
    postconditions: [conditions.assigned(toPlacementParams(toTargetPlacements(batch)))],
    undo: {
      kind: "by",
      title: createMessage("kafka/step.move-back", { count }),
      node: by.node,
      effect: { kind: "calls", calls: [buildReassignCall(by, cancelled), buildReassignCall(by, batch)] },
      deadlineMs: copyTimeoutMs,
      // Before rolling back, check that the original brokers are active and have disk space. Otherwise the rollback
      // would hang until it times out.
      preconditions: [conditions.room(toPlacementParams(batch))],
      postconditions: [conditions.placed(toPlacementParams(batch))],
    },
  };
}

/**
 * Builds a step that only reorders replicas. No data is copied, so the change and its rollback take effect immediately.
 */
function buildReorderStep(by: KafkaServer, batch: readonly PartitionMove[]): Step {
  const { undo, ...step } = buildMoveStep(by, batch);
  const calls = [buildReassignCall(by, batch), buildElectLeadersRequest(by, null)] as const;
  const postconditions = [...undo.postconditions, conditions.preferredLead()];
  const title = createMessage("kafka/step.order", { count: batch.length });
  return { ...step, title, undo: { ...undo, effect: { kind: "calls", calls }, postconditions } };
}

/**
 * Builds two steps for a batch of partition moves: one submits the batch, and one waits for the copy and can be stopped
 * at any time. Leaders and disk space are rechecked for each batch, because earlier batches may have taken days.
 */
function buildCopySteps(by: KafkaServer, batch: readonly PartitionMove[], complete: Condition): readonly Step[] {
  const { preconditions, ...move } = buildMoveStep(by, batch);
  return [
    {
      ...move,
      preconditions: [
        ...preconditions,
        conditions.led(toPlacementParams(batch)),
        conditions.room(toPlacementParams(toTargetPlacements(batch))),
      ],
      // The step waits for the replicas to be in sync instead of failing at once, so that a briefly lagging replica
      // does not abort the reassignment.
      awaited: [complete],
    },
    {
      title: createMessage("kafka/step.await-copies", { count: batch.length }),
      node: by.node,
      effect: buildKafkaRequest(by.memberConfig, { request: "ListPartitionReassignments", body: { topics: null } }),
      changes: false,
      deadlineMs: copyTimeoutMs,
      preconditions: [],
      postconditions: [conditions.placed(toPlacementParams(toTargetPlacements(batch)))],
      undo: { kind: "needless", reason: createMessage("kafka/no-undo.awaited") },
    },
  ];
}

/**
 * Builds two steps: one sets the replication throttle before a reassignment, and the other removes it afterwards. A
 * rollback is throttled too. It sets the throttle again, moves the replicas back, and finally removes the throttle and
 * elects the original leaders. A broker accepts only its own rate, so other brokers than the one that gets the admin
 * requests (`isAdminBroker`) may need steps of their own.
 */
function buildThrottleSteps(
  by: KafkaServer,
  isAdminBroker: boolean,
  throttles: readonly ReplicationThrottleSetting[],
  bytesPerSecond: number,
): readonly [begin: Step, end: Step] {
  const { member } = by;
  const settings = JSON.stringify(throttles);
  const throttleRemoved = conditions.throttleGone({ settings });
  const startStep = {
    title: isAdminBroker
      ? createMessage("kafka/step.throttle", { bytesPerSecond })
      : createMessage("kafka/step.throttle-broker", { member, bytesPerSecond }),
    node: by.node,
    effect: buildSetThrottlesRequest(by, throttles),
    deadlineMs: requestTimeoutMs,
    preconditions: [isAdminBroker ? conditions.noThrottle() : throttleRemoved],
    postconditions: [conditions.throttleSet({ settings })],
  };
  const lift = buildRemoveThrottlesRequest(by, throttles);
  const end = {
    title: isAdminBroker
      ? createMessage("kafka/step.unthrottle")
      : createMessage("kafka/step.unthrottle-broker", { member }),
    node: by.node,
    effect: lift,
    deadlineMs: requestTimeoutMs,
    preconditions: [],
    postconditions: [throttleRemoved],
  };
  const liftAndElect: CommandWithConditions = {
    ...end,
    title: createMessage("kafka/step.unthrottle-and-elect"),
    effect: { kind: "calls", calls: [lift, buildElectLeadersRequest(by, null)] },
    postconditions: [throttleRemoved, conditions.preferredLead()],
  };
  return [
    { ...startStep, changes: true, undo: { kind: "by", ...(isAdminBroker ? liftAndElect : end) } },
    { ...end, changes: true, undo: { kind: "by", ...startStep } },
  ];
}
