import { createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { RecoveryAction } from "../../api/recovery";
import { emptyRecoveryPlan } from "../../shared/process/member-process";
import { listPartitionPlacements, formatReplicaPlacement } from "./placement/placement";
import { listLiveInSyncReplicas } from "../model/partitions";
import { getPartitionCounts, findServer, findBrokerForAdminRequests, type KafkaSnapshot } from "../snapshot";
import { planBrokerDemotion } from "./placement/rebalance";
import { summarizePartitionCountAndNames } from "../model/name-lists";
import { checks, conditions } from "./conditions";
import { buildReassignmentPlan } from "./moves";
import { buildPreferredElectionStep } from "./steps";
import { leaderChangeLimits } from "./unawaited-writes";

/**
 * Moves partition leadership off a broker, for example while it is slow. The broker keeps its replicas and no data is
 * moved.
 */
export const demoteBroker: RecoveryAction<KafkaSnapshot> = {
  action: "kafka/demote-broker",
  traits: ["demotion"],
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: 60_000,

  blockers: (snapshot) => [checks.noneMoving(snapshot) ?? checks.noThrottle(snapshot)].filter((one) => one !== null),
  targets: (snapshot) =>
    snapshot.servers
      .filter(({ memberConfig }) => memberConfig.settings.isBroker)
      .map(({ member, nodeId }) => {
        const isIdle = snapshot.layout !== null && getPartitionCounts(snapshot, nodeId).leaders === 0;
        return { target: member, blockers: isIdle ? [createMessage("kafka/leads-nothing", { member })] : [] };
      }),

  plan: (snapshot, member) => {
    const [server, adminBroker] = [findServer(snapshot, member), findBrokerForAdminRequests(snapshot)];
    if (server === null || adminBroker === null || snapshot.layout === null) return emptyRecoveryPlan;
    const alone = snapshot.partitions.filter(
      (one) => one.leader === server.nodeId && listLiveInSyncReplicas(one, snapshot.gone).length <= 1,
    );
    const stays =
      alone.length === 0
        ? []
        : [
            createWarning("kafka/warning.leads-alone", ["some-clients-refused on-failure"], {
              member,
              ...summarizePartitionCountAndNames(alone),
            }),
          ];
    const all = planBrokerDemotion(snapshot.partitions, server.nodeId);
    if (all.length === 0) return { ...emptyRecoveryPlan, blockers: stays };
    const moves = all.filter(({ replicas, to }) => replicas[0] !== to[0]);
    const brokers = snapshot.layout.brokers.map(({ id, rack }) => ({ id, rack, roomBytes: 0 }));
    // If no replica list has to change, a preferred leader election is enough: every partition that this broker leads
    // already prefers another broker.
    const plan =
      moves.length === 0
        ? { ...emptyRecoveryPlan, steps: [buildPreferredElectionStep(adminBroker, null)] }
        : buildReassignmentPlan(
            snapshot,
            adminBroker,
            moves,
            listPartitionPlacements(snapshot),
            brokers,
            conditions.noneLackingElsewhere(member),
          );
    return {
      ...plan,
      effects: [...(plan.effects ?? []), ...leaderChangeLimits],
      warnings: [...plan.warnings, ...stays, createWarning("kafka/warning.demoted", [], { member })],
      goal: [
        ...plan.goal,
        conditions.handedOver({ member, count: all.length, placement: formatReplicaPlacement(all) }),
      ],
    };
  },
};
