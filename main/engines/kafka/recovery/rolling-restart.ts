import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { Condition, Step } from "../../api/recovery";
import {
  listMemberStopStartBlockers,
  isMemberStateUnknown,
  buildRolesUnchangedConditions,
} from "../../shared/process/member-process";
import { createRackRestartAction, formatRackMemberNames, groupMembersByRack } from "../../shared/plans/rack-restart";
import {
  createRollingRestartAction,
  planTurn,
  type RollingRestartDefinition,
} from "../../shared/plans/rolling-restart";
import {
  listControllers,
  findBrokerForAdminRequests,
  listUnmonitoredServerNames,
  type KafkaSnapshot,
  type KafkaServer,
  usesZooKeeper,
} from "../snapshot";
import { formatTruncatedList } from "../model/name-lists";
import { checks, conditions } from "./conditions";
import { buildPreferredElectionStep, rollingRestartStepBuilders } from "./steps";
import type { PartialRecoveryPlan } from "../../api/plan-parts";
import { leaderChangeLimits } from "./unawaited-writes";

const serial = {
  action: "kafka/rolling-restart",
  between: { holds: conditions.noneLacking },
  blockers: (snapshot) =>
    snapshot.layout === null
      ? [createMessage("kafka/partitions-untold")]
      : [checks.noneLacking(snapshot), ...snapshot.servers.flatMap((server) => listStopBlockers(snapshot, server))],
  turns: (snapshot) =>
    sortActiveControllerLast(snapshot).map((server) =>
      planTurn(server, [], () =>
        buildSteps(server, listStopConditions([server], server), [conditions.serves(server.member)]),
      ),
    ),
  describeWhole,
} satisfies RollingRestartDefinition<KafkaSnapshot>;

/**
 * Restarts the servers one at a time, with the active controller last. A server is stopped only if no partition is
 * under-replicated.
 */
export const rollingRestart = createRollingRestartAction<KafkaSnapshot>(serial);

/** Controllers are still restarted one at a time, to keep their majority. */
export const rollingRestartByRack = createRackRestartAction<KafkaSnapshot, KafkaServer>({
  engine: "kafka",
  serial,
  conditions,
  listRacks: groupServersByRack,
  checkRack: (snapshot, rack) => (rack.length > 1 ? checks.rackSpared(snapshot, formatRackMemberNames(rack)) : null),
  listStopConditions,
  buildSteps,
});

function describeWhole(snapshot: KafkaSnapshot): PartialRecoveryPlan {
  const adminBroker = findBrokerForAdminRequests(snapshot);
  if (adminBroker === null) return { blockers: [createMessage("kafka/partitions-untold")] };
  const unwatched = listUnmonitoredServerNames(snapshot);
  const leftOut =
    unwatched.length === 0
      ? []
      : [createWarning("kafka/warning.unwatched", [], { members: formatTruncatedList(unwatched) })];
  // End with a preferred leader election only in KRaft mode. In ZooKeeper mode the request must go to the controller,
  // which is unknown until the restarts finish.
  const elects = !usesZooKeeper(snapshot);
  return {
    steps: elects ? [buildPreferredElectionStep(adminBroker, null)] : [],
    effects: leaderChangeLimits,
    warnings: [
      ...leftOut,
      createWarning(elects ? "kafka/warning.each-moves" : "kafka/warning.elect-afterwards", [
        "some-clients-refused during-run",
      ]),
    ],
    assumptions: buildRolesUnchangedConditions("kafka", snapshot.servers),
    goal: [
      ...snapshot.servers.map(({ member }) => conditions.serves(member)),
      ...(elects ? [conditions.preferredLead()] : []),
    ],
  };
}

function listStopConditions(rack: readonly KafkaServer[], { member }: KafkaServer): readonly Condition[] {
  if (rack.length > 1) return [conditions.rackSpared(formatRackMemberNames(rack))];
  return [conditions.noneLacking(), conditions.majorityWithout(member), conditions.writesWithout(member)];
}

function buildSteps(
  server: KafkaServer,
  safeToStop: readonly Condition[],
  recovered: readonly Condition[],
): readonly Step[] {
  return [rollingRestartStepBuilders.stop(server, safeToStop), rollingRestartStepBuilders.start(server, recovered)];
}

function groupServersByRack(snapshot: KafkaSnapshot): readonly (readonly KafkaServer[])[] {
  const racks = new Map(snapshot.layout?.brokers.map(({ id, rack }) => [id, rack]));
  const controllers = listControllers(snapshot);
  return groupMembersByRack(sortActiveControllerLast(snapshot), (one) =>
    controllers.includes(one) ? null : (racks.get(one.nodeId) ?? null),
  );
}

function listStopBlockers(snapshot: KafkaSnapshot, server: KafkaServer): readonly (Message | null)[] {
  const { member, memberState } = server;
  return [
    ...listMemberStopStartBlockers("kafka", server),
    isMemberStateUnknown(memberState) ? createMessage("kafka/not-read", { member }) : null,
    checks.writesWithout(snapshot, { member }),
    checks.majorityWithout(snapshot, { member }),
  ];
}

/** Puts the active controller last, so that there is only one controller failover and its brief interruption. */
function sortActiveControllerLast(snapshot: KafkaSnapshot): readonly KafkaServer[] {
  const { servers, quorum } = snapshot;
  const controller = usesZooKeeper(snapshot) ? snapshot.layout?.from.nodeId : quorum?.leader;
  const leads = ({ nodeId }: KafkaServer): boolean => nodeId === controller;
  return [...servers.filter((one) => !leads(one)), ...servers.filter(leads)];
}
