import { createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { planMemberFencing } from "../../shared/safety/fencing";
import { getHungPid, buildRolesUnchangedConditions } from "../../shared/process/member-process";
import { getPartitionCounts, type KafkaServer, type KafkaSnapshot } from "../snapshot";
import { checks } from "./conditions";
import { defineMemberAction } from "../../shared/plans/member-action";
import { mergePartialRecoveryPlans } from "../../api/plan-parts";

/**
 * Kills a hung server and leaves it stopped, for example if its disk is failing. Clients stop waiting for it
 * immediately.
 */
export const killHungServer = defineMemberAction<KafkaSnapshot, KafkaServer>({
  action: "kafka/end-hung-server",
  baseEffect: "interruption",
  answers: ["kafka/ServerHung"],
  verifyWithinMs: 60_000,

  blockers: ({ servers }) =>
    servers.some((one) => getHungPid(one) !== null) ? [] : [createMessage("kafka/none-hangs")],
  listMembers: ({ servers }) => servers.filter((one) => getHungPid(one) !== null),

  plan: (snapshot, server) => {
    const target = server.member;
    const isNeeded =
      getPartitionCounts(snapshot, server.nodeId).dependent > 0 ||
      checks.majorityWithout(snapshot, { member: target }) !== null;
    const needed = isNeeded
      ? [createWarning("kafka/warning.is-needed", ["some-clients-refused now"], { member: target })]
      : [];
    return mergePartialRecoveryPlans(
      { warnings: needed, assumptions: buildRolesUnchangedConditions("kafka", [server]) },
      planMemberFencing("kafka", server),
    );
  },
});
