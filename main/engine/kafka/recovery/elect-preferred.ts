import { sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { nothingToDo } from "../../shared/member-process";
import { notPreferred, speakerIn, type KafkaSnapshot } from "../snapshot";
import { holds } from "./judges";
import { electStep } from "./steps";

/** The only target: all partitions that are not led by their preferred replica. */
const everyone = "all";

/**
 * Returns each partition's leadership to its first replica, which restores the intended distribution of leaders. No
 * data is moved.
 */
export const electPreferred: RecoveryAction<KafkaSnapshot> = {
  action: "kafka/elect-preferred",
  risk: "R2",
  answers: ["kafka/LeadersNotPreferred"],
  verifyWithinMs: 30_000,

  objections: (snapshot) => {
    if (snapshot.layout === null) return [sentence("kafka/partitions-untold")];
    return notPreferred(snapshot).length === 0 ? [sentence("kafka/all-preferred")] : [];
  },
  targets: () => [{ target: everyone, objections: [] }],

  plan: (snapshot) => {
    const speaker = speakerIn(snapshot);
    if (speaker === null) return nothingToDo;
    return {
      steps: [electStep(speaker, notPreferred(snapshot))],
      warnings: [sentence("kafka/warning.leaders-change")],
      assumptions: [holds.serves(speaker.member)],
      goal: [holds.preferredLead()],
    };
  },
};
