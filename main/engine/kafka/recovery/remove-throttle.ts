import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction, Step } from "../../engine";
import { nothingToDo } from "../../shared/member-process";
import type { Throttle } from "../answers";
import { speakerIn, type KafkaSnapshot, type Server } from "../snapshot";
import { byBroker, throttlesIn } from "../throttle";
import { checks, holds } from "./judges";
import { removeThrottles, setThrottles } from "./throttles";

/** The only target: all brokers and topics. */
const everywhere = "all";
const tellMs = 60_000;

/**
 * Removes a replication throttle left behind by a reassignment. Kafka's own tool leaves one behind unless it is run
 * again with --verify.
 */
export const removeThrottle: RecoveryAction<KafkaSnapshot> = {
  action: "kafka/remove-throttle",
  risk: "R1",
  answers: ["kafka/ThrottleLeft"],
  verifyWithinMs: 30_000,

  objections: (snapshot) => {
    const throttles = throttlesIn(snapshot);
    const reason: Sentence | null =
      "code" in throttles
        ? throttles
        : throttles.length === 0
          ? sentence("kafka/not-throttled")
          : checks.noneMoving(snapshot);
    return reason === null ? [] : [reason];
  },
  targets: () => [{ target: everywhere, objections: [] }],

  plan: (snapshot) => {
    const throttles = throttlesIn(snapshot);
    const speaker = speakerIn(snapshot);
    if (speaker === null || "code" in throttles) return nothingToDo;
    return {
      steps: byBroker(snapshot, throttles, speaker).map(([by, own]) => removeStep(by, own)),
      warnings: [],
      assumptions: [holds.throttleSet({ settings: JSON.stringify(throttles) })],
      goal: [holds.noThrottle()],
    };
  },
};

function removeStep(by: Server, throttles: readonly Throttle[]): Step {
  const settings = JSON.stringify(throttles);
  const [set, gone] = [holds.throttleSet({ settings }), holds.throttleGone({ settings })];
  const { node, member } = by;
  return {
    title: sentence("kafka/step.remove-throttle", { member }),
    node,
    effect: removeThrottles(by, throttles),
    changes: true,
    deadlineMs: tellMs,
    preconditions: [set],
    postconditions: [gone],
    undo: {
      kind: "by",
      title: sentence("kafka/step.throttle-again", { member }),
      node,
      effect: setThrottles(by, throttles),
      deadlineMs: tellMs,
      preconditions: [gone],
      postconditions: [set],
    },
  };
}
