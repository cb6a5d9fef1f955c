import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { PlannedSteps, RecoveryAction, Step } from "../../api/recovery";
import {
  listMemberStopStartBlockers,
  isMemberStateUnknown,
  buildRolesUnchangedConditions,
  emptyRecoveryPlan,
} from "../../shared/process/member-process";
import { groupMembersByRack, formatRackMemberNames, tagStepsWithMember } from "../../shared/plans/rolling-restart";
import {
  listControllers,
  findBrokerForAdminRequests,
  listUnmonitoredServerNames,
  type KafkaSnapshot,
  type KafkaServer,
  usesZooKeeper,
} from "../snapshot";
import { formatTruncatedList } from "../name-lists";
import { checks, conditions } from "./conditions";
import { buildPreferredElectionStep, rollingRestartStepBuilders } from "./steps";
import { mergePartialRecoveryPlans } from "../../api/plan-parts";

/** The target name of the rolling restart, which always covers all brokers and controllers. */
const allServersTarget = "all";

/**
 * Restarts the servers one at a time, with the active controller last. A server is stopped only if no partition is
 * under-replicated.
 */
export const rollingRestart: RecoveryAction<KafkaSnapshot> = {
  action: "kafka/rolling-restart",
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: 120_000,

  blockers: (snapshot) => {
    if (snapshot.layout === null) return [createMessage("kafka/partitions-untold")];
    const lacking = checks.noneLacking(snapshot);
    return [
      ...(lacking === null ? [] : [lacking]),
      ...snapshot.servers.flatMap((server) => [
        ...listMemberStopStartBlockers("kafka", server),
        ...(isMemberStateUnknown(server.memberState)
          ? [createMessage("kafka/not-read", { member: server.member })]
          : []),
        ...listStopBlockers(snapshot, server.member),
      ]),
    ];
  },
  targets: () => [{ target: allServersTarget, blockers: [] }],

  plan: (snapshot) =>
    buildPlan(
      snapshot,
      sortActiveControllerLast(snapshot).map((server) => [server]),
    ),
};

/**
 * A rolling restart that handles one rack at a time and lets that rack's brokers catch up concurrently. Controllers are
 * still restarted one at a time to keep their majority.
 */
export const rollingRestartByRack: RecoveryAction<KafkaSnapshot> = {
  ...rollingRestart,
  action: "kafka/rolling-restart-by-rack",
  blockers: (snapshot) =>
    groupServersByRack(snapshot).some(({ length }) => length > 1)
      ? rollingRestart.blockers(snapshot)
      : [createMessage("kafka/no-shared-rack")],
  plan: (snapshot) => {
    const racks = groupServersByRack(snapshot);
    // For each rack, check that all partitions would stay writable while that rack is down. The check scans every
    // partition once per rack, so it runs only when the plan is built.
    const blockers = racks.flatMap((rack) =>
      rack.length > 1 ? (checks.rackSpared(snapshot, formatRackMemberNames(rack)) ?? []) : [],
    );
    return mergePartialRecoveryPlans(
      { blockers, warnings: [createMessage("kafka/warning.whole-rack")] },
      buildPlan(snapshot, racks),
    );
  },
};

function buildPlan(snapshot: KafkaSnapshot, batches: readonly (readonly KafkaServer[])[]): PlannedSteps {
  const adminBroker = findBrokerForAdminRequests(snapshot);
  if (adminBroker === null) return emptyRecoveryPlan;
  const unwatched = listUnmonitoredServerNames(snapshot);
  const leftOut =
    unwatched.length === 0
      ? []
      : [createMessage("kafka/warning.unwatched", { members: formatTruncatedList(unwatched) })];
  // End with a preferred leader election only in KRaft mode. In ZooKeeper mode the request must go to the controller,
  // which is unknown until the restarts finish.
  const elects = !usesZooKeeper(snapshot);
  return {
    steps: [...batches.flatMap(buildBatchSteps), ...(elects ? [buildPreferredElectionStep(adminBroker, null)] : [])],
    warnings: [...leftOut, createMessage(elects ? "kafka/warning.each-moves" : "kafka/warning.elect-afterwards")],
    assumptions: buildRolesUnchangedConditions("kafka", snapshot.servers),
    goal: [
      conditions.noneLacking(),
      ...snapshot.servers.map(({ member }) => conditions.serves(member)),
      ...(elects ? [conditions.preferredLead()] : []),
    ],
  };
}

function buildBatchSteps(batch: readonly KafkaServer[], batchAt: number): readonly Step[] {
  const allBack = [...batch.map(({ member }) => conditions.serves(member)), conditions.noneLacking()];
  return batch.flatMap((server, at) => {
    const { member } = server;
    const isSafe =
      batch.length > 1
        ? [
            conditions.rackSpared(formatRackMemberNames(batch)),
            ...batch.slice(0, at).map((one) => conditions.runs(one.member)),
          ]
        : [conditions.noneLacking(), conditions.majorityWithout(member), conditions.writesWithout(member)];
    // After starting a server, normally wait only for its process to run. After the last server of a batch, wait for
    // full recovery (`allBack`). Do the same after the very first server, to catch startup problems early.
    const postconditions = server === batch.at(-1) || batchAt + at === 0 ? allBack : [conditions.runs(member)];
    return tagStepsWithMember(member, [
      rollingRestartStepBuilders.stop(server, isSafe),
      rollingRestartStepBuilders.start(server, postconditions),
    ]);
  });
}

function groupServersByRack(snapshot: KafkaSnapshot): readonly (readonly KafkaServer[])[] {
  const racks = new Map(snapshot.layout?.brokers.map(({ id, rack }) => [id, rack]));
  const controllers = listControllers(snapshot);
  return groupMembersByRack(sortActiveControllerLast(snapshot), (one) =>
    controllers.includes(one) ? null : (racks.get(one.nodeId) ?? null),
  );
}

function listStopBlockers(snapshot: KafkaSnapshot, member: string): readonly Message[] {
  return [checks.writesWithout(snapshot, { member }), checks.majorityWithout(snapshot, { member })].filter(
    (one) => one !== null,
  );
}

/** Puts the active controller last, so that there is only one controller failover and its brief interruption. */
function sortActiveControllerLast(snapshot: KafkaSnapshot): readonly KafkaServer[] {
  const { servers, quorum } = snapshot;
  const controller = usesZooKeeper(snapshot) ? snapshot.layout?.from.nodeId : quorum?.leader;
  const leads = ({ nodeId }: KafkaServer): boolean => nodeId === controller;
  return [...servers.filter((one) => !leads(one)), ...servers.filter(leads)];
}
