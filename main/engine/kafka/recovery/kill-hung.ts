import { createMessage } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../api/recovery";
import { planMemberFencing } from "../../shared/safety/fencing";
import { getHungPid, buildRolesUnchangedConditions, emptyRecoveryPlan } from "../../shared/process/member-process";
import { getPartitionCounts, findServer, type KafkaSnapshot } from "../snapshot";
import { checks } from "./conditions";

/**
 * Kills a hung server and leaves it stopped, for example if its disk is failing. Clients stop waiting for it
 * immediately.
 */
export const killHungServer: RecoveryAction<KafkaSnapshot> = {
  action: "kafka/end-hung-server",
  baseEffect: "interruption",
  answers: ["kafka/ServerHung"],
  verifyWithinMs: 60_000,

  blockers: ({ servers }) =>
    servers.some((one) => getHungPid(one) !== null) ? [] : [createMessage("kafka/none-hangs")],
  targets: ({ servers }) =>
    servers.filter((one) => getHungPid(one) !== null).map(({ member }) => ({ target: member, blockers: [] })),

  plan: (snapshot, target) => {
    const server = findServer(snapshot, target);
    if (server === null) return emptyRecoveryPlan;
    const { warnings, ...fencePlan } = planMemberFencing("kafka", server);
    const isNeeded =
      getPartitionCounts(snapshot, server.nodeId).dependent > 0 ||
      checks.majorityWithout(snapshot, { member: target }) !== null;
    const needed = isNeeded ? [createMessage("kafka/warning.is-needed", { member: target })] : [];
    return {
      ...fencePlan,
      warnings: [...needed, ...warnings],
      assumptions: buildRolesUnchangedConditions("kafka", [server]),
    };
  },
};
