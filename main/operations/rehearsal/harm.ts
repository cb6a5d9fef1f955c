// Decides which plans a rehearsal may run, from what their warnings declare.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { doesHarm, leadsTo } from "../../../contract/logic/consequences";
import { assessPlanLoss } from "../../../contract/logic/data-loss";
import type { Plan } from "../../../contract/model/recovery";

/** A rehearsal is optional, so it accepts no harm that outlasts it, and no doubt about data. */
export function listHarmObjections(plan: Plan): readonly Message[] {
  if (plan.risk === "R3" || assessPlanLoss(plan).answer !== "none") return describeRiskToData(plan);
  const lasting = plan.warnings.filter((one) => doesHarm(one, "now"));
  return lasting.length === 0 ? [] : [createMessage("rehearsal/would-harm"), ...lasting];
}

export function describeRiskToData({ warnings, effects = [] }: Plan): readonly Message[] {
  const losses = effects.filter(({ kind }) => kind !== "change" && kind !== "interruption");
  const reasons = warnings.filter(
    (one) => doesHarm(one, "now") || losses.some(({ message }) => message.code === one.code),
  );
  return [createMessage("rehearsal/may-lose-data"), ...reasons];
}

/** Lists the backups and long transactions that the plan would end. The way back waits for those that began meanwhile. */
export function listEndedWork({ warnings }: Plan): readonly Message[] {
  return warnings.filter((one) => leadsTo(one, "work-ended now"));
}
