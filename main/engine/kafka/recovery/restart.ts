import type { Message } from "../../../../contract/i18n/message";
import { createMessage } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../api/recovery";
import {
  listMemberStopStartBlockers,
  isMemberStateUnknown,
  buildRolesUnchangedConditions,
  emptyRecoveryPlan,
} from "../../shared/process/member-process";
import { findServer, type KafkaSnapshot, type KafkaServer, isControllerConfirmedByZooKeeper } from "../snapshot";
import { checks, conditions } from "./conditions";
import { kafkaStartStopStepBuilders } from "./steps";

/**
 * Restarts a running server if the cluster can tolerate it, starts a stopped server, or kills and restarts a hung
 * server.
 */
export const restartServer: RecoveryAction<KafkaSnapshot> = {
  action: "kafka/restart-server",
  baseEffect: "interruption",
  answers: ["kafka/ServerStopped", "kafka/ServerHung", "kafka/NoQuorum", "kafka/BrokerFenced", "kafka/HasLastCopies"],
  verifyWithinMs: 120_000,
  automatic: { kind: "start", answers: ["kafka/ServerStopped"] },

  blockers: () => [],
  targets: (snapshot) =>
    snapshot.servers
      .toSorted((one, other) => Number(isNeededForQuorum(snapshot, other)) - Number(isNeededForQuorum(snapshot, one)))
      .map((server) => ({ target: server.member, blockers: listBlockers(snapshot, server) })),

  plan: (snapshot, target) => {
    const server = findServer(snapshot, target);
    if (server === null) return emptyRecoveryPlan;
    // Without an active controller, a server cannot enter service. In that case the restart counts as successful as
    // soon as the process is running.
    const recoveredCondition =
      snapshot.quorum === null && !isControllerConfirmedByZooKeeper(snapshot)
        ? conditions.runs(target)
        : conditions.serves(target);
    const isDown = server.memberState.kind === "stopped" || server.memberState.kind === "hung";
    return {
      steps: kafkaStartStopStepBuilders.restart(
        server,
        isDown ? [] : [conditions.writesWithout(target), conditions.majorityWithout(target)],
        [recoveredCondition],
      ),
      warnings: isDown ? [] : [createMessage("kafka/warning.leaders-move", { member: target })],
      assumptions: buildRolesUnchangedConditions("kafka", snapshot.servers),
      goal: [recoveredCondition],
    };
  },
};

/**
 * Returns true if the server is a controller and the quorum is lost. Such servers are suggested for restart first,
 * because starting a broker would not restore the quorum.
 */
function isNeededForQuorum({ quorum }: KafkaSnapshot, { memberConfig }: KafkaServer): boolean {
  return quorum === null && memberConfig.settings.controllerPort !== 0;
}

function listBlockers(snapshot: KafkaSnapshot, server: KafkaServer): readonly Message[] {
  const { member, memberState } = server;
  const always = listMemberStopStartBlockers("kafka", server);
  if (isMemberStateUnknown(memberState)) return [...always, createMessage("kafka/not-read", { member })];
  if (memberState.kind === "stopped" || memberState.kind === "hung") return always;
  const risks = [checks.writesWithout(snapshot, { member }), checks.majorityWithout(snapshot, { member })];
  return [...always, ...risks.filter((one) => one !== null)];
}
