// Asks the predictor what the absence of some hosts would do, and judges what a plan declares.
import { readSubject } from "../../../contract/i18n/facts";
import { getMessageTemplate } from "../../../contract/i18n/format-message";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { doesHarm } from "../../../contract/logic/consequences";
import { getFindingMessage } from "../../../contract/logic/findings";
import { mayLoseData } from "../../../contract/logic/plan-risk";
import type { Assessment } from "../../../contract/model/assessment";
import type { Finding } from "../../../contract/model/health";
import type { Plan } from "../../../contract/model/recovery";
import { catalogues } from "../../catalogue";
import type { ObservedCluster } from "../readiness/facts";
import { predictLoss, type LossCause, type LossScene } from "../readiness/loss";

/** Lists what a cluster would notice of these hosts' absence, once the leaders for which `isMoved` holds have handed over. */
export function listHarms(
  scene: LossScene,
  seen: ObservedCluster,
  nodes: readonly string[],
  isMoved: (clusterId: string, member: string) => boolean = () => false,
): readonly LossCause[] {
  return predictLoss(scene, seen, new Set(nodes)).causes.filter(
    ({ effect, clusterId, members }) => effect !== "none" && !members.some((member) => isMoved(clusterId, member)),
  );
}

/** A cluster that only lacks a reserve for a while still serves. What cannot be predicted counts as an outage. */
export function isOutage({ effect }: LossCause): boolean {
  return effect !== "needs-operator";
}

export function describeFinding(finding: Finding): Message {
  return getFindingMessage(finding, (code) => getMessageTemplate(catalogues.en, code) !== undefined);
}

/** A cluster that is harmed already, or would be by a restart, is repaired first. A threat such as a late backup may stay. */
export function findGraveFault({ findings }: Assessment): Message | null {
  const grave = findings.find(
    (one) => one.level === "critical" && (doesHarm(one, "now") || doesHarm(one, "on-restart")),
  );
  return grave === undefined ? null : describeFinding(grave);
}

export function listDataRisks({ risk, effects = [] }: Plan): readonly Message[] {
  if (risk !== "R3") return [];
  const losses = effects.filter((one) => mayLoseData({ effects: [one] }));
  return [createMessage("patch/may-lose-data"), ...losses.map(({ message }) => message)];
}

/** Lists the warnings of harm that outlasts a plan, such as an ended backup, each with the key by which it is approved. */
export function listLastingHarms({
  clusterId,
  warnings,
}: Plan): readonly { readonly key: string; readonly message: Message }[] {
  return warnings
    .filter((one) => doesHarm(one, "now"))
    .map((message) => ({
      message,
      key: JSON.stringify([clusterId, message.code, readSubject(message.facts).name ?? null]),
    }));
}
