import { sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { nothingToDo } from "../../shared/member-process";
import { notPreferred, speakerIn, type KafkaSnapshot } from "../snapshot";
import { holds } from "./judges";
import { electStep } from "./steps";

/** The only target there is: all partitions that another than their preferred leader leads. */
const everyone = "all";

/** Gives partitions back to the first of their replicas, which is how leaders are meant to be spread; no data are moved. */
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
