import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { RecoveryOptionValues } from "../../../../contract/model/recovery";
import type { PlannedSteps, RecoveryAction } from "../../api/recovery";
import { emptyRecoveryPlan } from "../../shared/process/member-process";
import { listPartitionPlacements, listBrokerCapacities } from "./placement/placement";
import { describeStockReassignmentCost } from "./placement/preview";
import {
  getPartitionCounts,
  findServer,
  findBrokerForAdminRequests,
  type KafkaSnapshot,
  type KafkaServer,
} from "../snapshot";
import { maxPartitionMovesPerRun, type BrokerCapacity, type PartitionPlacement } from "./placement/placement-model";
import {
  planBrokerDrain,
  planPartitionRebalance,
  isPartitionDistributionUneven,
  planMovesOffOverloadedBroker,
  type RebalanceResult,
} from "./placement/rebalance";
import { checkThrottlesVerifiable } from "./placement/throttle";
import { checks, conditions } from "./conditions";
import { buildReassignmentPlan, partitionReassignmentOptions } from "./moves";

/** The target name of the rebalance action, which always covers all partitions. */
export const allPartitionsTargetName = "all";

/**
 * Moves all replicas off a broker before a long or permanent shutdown. If the broker is already dead, its replicas are
 * recreated from the other brokers.
 */
export const drainBroker: RecoveryAction<KafkaSnapshot> = {
  action: "kafka/empty-broker",
  traits: ["moves-data"],
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: 60_000,
  options: partitionReassignmentOptions,

  blockers: listReassignmentBlockers,
  targets: (snapshot) => {
    const lacking = snapshot.partitions.filter((one) => one.lacking.length > 0).length;
    return snapshot.servers
      .filter(({ memberConfig }) => memberConfig.settings.isBroker)
      .map((server) => ({ target: server.member, blockers: listDrainBlockers(snapshot, server, lacking) }));
  },

  plan: (snapshot, target, options) => {
    const server = findServer(snapshot, target);
    if (server === null) return emptyRecoveryPlan;
    const spread: MovePlanner = (partitions, brokers) => planBrokerDrain(partitions, brokers, server.nodeId);
    const plan = buildPlan(snapshot, spread, options, server);
    return {
      ...plan,
      warnings: [...plan.warnings, createWarning("kafka/warning.may-get-new", [], { member: target })],
    };
  },
};

/** A broker is worth offloading if it holds more than this multiple of the mean data size. */
const overloadFactor = 1.2;

/** Moves data off a broker whose disk is filling up while other brokers have space. */
export const moveDataOffBroker: RecoveryAction<KafkaSnapshot> = {
  action: "kafka/relieve-broker",
  traits: ["moves-data"],
  baseEffect: "interruption",
  answers: ["kafka/LogDirectoryFull"],
  verifyWithinMs: 60_000,
  options: partitionReassignmentOptions,

  blockers: (snapshot) => {
    const lacking = snapshot.layout === null ? null : checks.noneLacking(snapshot);
    return [...listReassignmentBlockers(snapshot), ...(lacking === null ? [] : [lacking])];
  },
  targets: ({ servers }) => {
    const brokers = servers.filter(({ memberConfig }) => memberConfig.settings.isBroker);
    const getUsedBytes = ({ directories }: KafkaServer): number =>
      directories.kind === "value" ? directories.value.reduce((sum, { usedBytes }) => sum + usedBytes, 0) : 0;
    const mean = brokers.reduce((sum, server) => sum + getUsedBytes(server), 0) / brokers.length;
    return brokers.map((server) => ({
      target: server.member,
      blockers:
        getUsedBytes(server) > overloadFactor * mean
          ? []
          : [createMessage("kafka/not-heavier", { member: server.member, heavy: overloadFactor })],
    }));
  },
  plan: (snapshot, target, options) => {
    const server = findServer(snapshot, target);
    return server === null
      ? emptyRecoveryPlan
      : buildPlan(
          snapshot,
          (partitions, brokers) => planMovesOffOverloadedBroker(partitions, brokers, server.nodeId),
          options,
        );
  },
};

/**
 * Balances replicas and leaders across all brokers. Kafka does not move existing partitions to a new broker
 * automatically.
 */
export const rebalancePartitions: RecoveryAction<KafkaSnapshot> = {
  action: "kafka/spread-partitions",
  traits: ["moves-data", "acts-on-all-topics"],
  baseEffect: "interruption",
  answers: ["kafka/BrokerEmpty", "kafka/PartitionsShareRack"],
  verifyWithinMs: 60_000,
  options: partitionReassignmentOptions,

  blockers: (snapshot) => {
    const brokers = listBrokerCapacities(snapshot, "offer");
    const sharesRacks = (snapshot.racks?.crowded.length ?? 0) > 0;
    const isEven = !("code" in brokers) && !sharesRacks && !isPartitionDistributionUneven(snapshot.partitions, brokers);
    const lacking = snapshot.layout === null ? null : checks.noneLacking(snapshot);
    const even = isEven ? createMessage("kafka/even-already") : null;
    return [...listReassignmentBlockers(snapshot), ...[lacking, even].filter((one) => one !== null)];
  },
  targets: () => [{ target: allPartitionsTargetName, blockers: [] }],
  plan: (snapshot, _target, options) => buildPlan(snapshot, planPartitionRebalance, options),
};

/** Lists the reasons why no partition can be reassigned right now. */
function listReassignmentBlockers(snapshot: KafkaSnapshot): readonly Message[] {
  if (snapshot.layout === null) return [createMessage("kafka/partitions-untold")];
  const brokers = listBrokerCapacities(snapshot, "offer");
  return [
    checks.noneMoving(snapshot),
    checks.noThrottle(snapshot),
    "code" in brokers ? brokers : null,
    checkThrottlesVerifiable(snapshot),
  ].filter((one) => one !== null);
}

/**
 * Lists the reasons why a broker cannot be drained. The expensive rack and disk space checks run later, when the plan
 * is built.
 */
function listDrainBlockers(
  snapshot: KafkaSnapshot,
  { member, nodeId }: KafkaServer,
  lacking: number,
): readonly Message[] {
  const { replicas, everywhere, lackingAlone, leaderless } = getPartitionCounts(snapshot, nodeId);
  if (snapshot.layout !== null && replicas === 0) return [createMessage("kafka/empty-already", { member })];
  const lackingElse = lacking - lackingAlone;
  return [
    everywhere === 0 ? null : createMessage("kafka/on-all-others", { member, count: everywhere }),
    leaderless === 0 ? null : createMessage("kafka/nobody-sends", { count: leaderless }),
    lackingElse === 0 ? null : createMessage("kafka/some-lacking", { count: lackingElse }),
  ].filter((one) => one !== null);
}

type MovePlanner = (partitions: readonly PartitionPlacement[], brokers: readonly BrokerCapacity[]) => RebalanceResult;

function buildPlan(
  snapshot: KafkaSnapshot,
  spread: MovePlanner,
  options: RecoveryOptionValues | undefined,
  leaving: KafkaServer | null = null,
): PlannedSteps {
  const brokers = listBrokerCapacities(snapshot, "plan");
  const adminBroker = findBrokerForAdminRequests(snapshot);
  if (adminBroker === null) return emptyRecoveryPlan;
  if ("code" in brokers) return { ...emptyRecoveryPlan, blockers: [brokers] };
  const partitions = listPartitionPlacements(snapshot);
  const { moves, stuck } = spread(partitions, brokers);
  const [first] = stuck;
  if (first !== undefined) {
    const params = { count: stuck.length, partition: `${first.topic}-${first.index}` };
    return { ...emptyRecoveryPlan, blockers: [createMessage("kafka/no-place", params)] };
  }
  if (moves.length === 0) return emptyRecoveryPlan;
  const complete = leaving === null ? conditions.noneLacking() : conditions.noneLackingElsewhere(leaving.member);
  const remaining = brokers.map(({ id }) => id).filter((id) => id !== leaving?.nodeId);
  const plan = buildReassignmentPlan(snapshot, adminBroker, moves, partitions, brokers, complete, options);
  const more =
    moves.length < maxPartitionMovesPerRun
      ? []
      : [createWarning("kafka/warning.more-moves", [], { count: moves.length })];
  return { ...plan, warnings: [...plan.warnings, describeStockReassignmentCost(partitions, remaining), ...more] };
}
