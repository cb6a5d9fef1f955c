import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { RecoveryAction, Step } from "../../api/recovery";
import { emptyRecoveryPlan } from "../../shared/process/member-process";
import type { ReplicationThrottleSetting } from "../reading/parsers";
import { findBrokerForAdminRequests, type KafkaSnapshot, type KafkaServer } from "../snapshot";
import { groupThrottlesByBroker, listThrottles } from "./placement/throttle";
import { checks, conditions } from "./conditions";
import { buildRemoveThrottlesRequest, buildSetThrottlesRequest } from "./throttles";

/** The target name of the throttle removal, which always covers all brokers and topics. */
const allResourcesTarget = "all";
const requestTimeoutMs = 60_000;

/**
 * Removes a replication throttle left behind by a reassignment. Kafka's own tool leaves one behind unless it is run
 * again with --verify.
 */
export const removeThrottle: RecoveryAction<KafkaSnapshot> = {
  action: "kafka/remove-throttle",
  traits: ["removes-throttle"],
  baseEffect: "change",
  answers: ["kafka/ThrottleLeft"],
  verifyWithinMs: 30_000,

  blockers: (snapshot) => {
    const throttles = listThrottles(snapshot);
    const reason: Message | null =
      "code" in throttles
        ? throttles
        : throttles.length === 0
          ? createMessage("kafka/not-throttled")
          : checks.noneMoving(snapshot);
    return reason === null ? [] : [reason];
  },
  targets: () => [{ target: allResourcesTarget, blockers: [] }],

  plan: (snapshot) => {
    const throttles = listThrottles(snapshot);
    const adminBroker = findBrokerForAdminRequests(snapshot);
    if (adminBroker === null || "code" in throttles) return emptyRecoveryPlan;
    return {
      steps: groupThrottlesByBroker(snapshot, throttles, adminBroker).map(([by, own]) => buildRemoveStep(by, own)),
      warnings: [],
      assumptions: [conditions.throttleSet({ settings: JSON.stringify(throttles) })],
      goal: [conditions.noThrottle()],
    };
  },
};

function buildRemoveStep(by: KafkaServer, throttles: readonly ReplicationThrottleSetting[]): Step {
  const settings = JSON.stringify(throttles);
  const [set, throttleRemoved] = [conditions.throttleSet({ settings }), conditions.throttleGone({ settings })];
  const { node, member } = by;
  return {
    title: createMessage("kafka/step.remove-throttle", { member }),
    node,
    effect: buildRemoveThrottlesRequest(by, throttles),
    changes: true,
    deadlineMs: requestTimeoutMs,
    preconditions: [set],
    postconditions: [throttleRemoved],
    undo: {
      kind: "by",
      title: createMessage("kafka/step.throttle-again", { member }),
      node,
      effect: buildSetThrottlesRequest(by, throttles),
      deadlineMs: requestTimeoutMs,
      preconditions: [throttleRemoved],
      postconditions: [set],
    },
  };
}
