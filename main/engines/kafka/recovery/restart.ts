import { createWarning } from "../../../../contract/model/warning";
import { buildRolesUnchangedConditions } from "../../shared/process/member-process";
import { listControllers, type KafkaSnapshot, type KafkaServer, isControllerConfirmedByZooKeeper } from "../snapshot";
import { checks, conditions } from "./conditions";
import { kafkaStartStopStepBuilders } from "./steps";
import { createRestartAction } from "../../shared/plans/restart-action";
import { mergePartialRecoveryPlans } from "../../api/plan-parts";
import { willWaitForQuorum } from "../../shared/quorum/voter-start";
import { assessEmptiedBroker } from "./safety/broker-start";
import { leaderChangeLimits } from "./unawaited-writes";

/**
 * Restarts a running server if the cluster can tolerate it, starts a stopped server, or kills and restarts a hung
 * server.
 */
export const restartServer = createRestartAction<KafkaSnapshot, KafkaServer>({
  action: "kafka/restart-server",
  engine: "kafka",
  steps: kafkaStartStopStepBuilders,
  answers: ["kafka/ServerStopped", "kafka/ServerHung", "kafka/NoQuorum", "kafka/BrokerFenced", "kafka/HasLastCopies"],
  verifyWithinMs: 120_000,
  automatic: { kind: "start", answers: ["kafka/ServerStopped"] },

  listMembers: (snapshot) =>
    snapshot.servers.toSorted(
      (one, other) => Number(isNeededForQuorum(snapshot, other)) - Number(isNeededForQuorum(snapshot, one)),
    ),
  listMemberBlockers: (snapshot, { member, memberState }) =>
    isDown(memberState)
      ? []
      : [checks.writesWithout(snapshot, { member }), checks.majorityWithout(snapshot, { member })],

  listServiceConditions: (member) => [conditions.writesWithout(member), conditions.majorityWithout(member)],
  describeRestart: (snapshot, server, lookUp) => {
    const { member, memberConfig, memberState } = server;
    const { isBroker, usesZooKeeper } = memberConfig.settings;
    // Without an active controller, no server can enter service, and a KRaft broker does not even open its port.
    const hasController = snapshot.quorum !== null || isControllerConfirmedByZooKeeper(snapshot);
    const controllers = listControllers(snapshot);
    const waits =
      !hasController && isBroker && !usesZooKeeper && controllers.length > 0 && willWaitForQuorum(controllers, member);
    return {
      ...mergePartialRecoveryPlans(lookUp === undefined ? {} : assessEmptiedBroker(snapshot, server, lookUp), {
        effects: isBroker && !isDown(memberState) ? leaderChangeLimits : [],
        warnings: [
          ...(isDown(memberState)
            ? []
            : [createWarning("kafka/warning.leaders-move", ["some-clients-refused during-run"], { member })]),
          ...(waits ? [createWarning("safety/start.waits-for-quorum", [], { member })] : []),
        ],
        assumptions: buildRolesUnchangedConditions("kafka", snapshot.servers),
      }),
      safeToStop: [conditions.writesWithout(member), conditions.majorityWithout(member)],
      recovered: [conditions[hasController ? "serves" : waits ? "processRuns" : "runs"](member)],
    };
  },
});

/**
 * Returns true if the server is a controller and the quorum is lost. Such servers are suggested for restart first,
 * because starting a broker would not restore the quorum.
 */
function isNeededForQuorum({ quorum }: KafkaSnapshot, { memberConfig }: KafkaServer): boolean {
  return quorum === null && memberConfig.settings.controllerPort !== 0;
}

function isDown({ kind }: KafkaServer["memberState"]): boolean {
  return kind === "stopped" || kind === "hung";
}
