import { identifyMessage } from "../i18n/message";
import type { PlanEffect, PlanEffectKind } from "../model/plan-effects";
import type { RecoveryRiskLevel } from "../model/recovery";
import type { Warning } from "../model/warning";
import { leadsTo } from "./consequences";

const riskByEffect: Readonly<Record<PlanEffectKind | "none", RecoveryRiskLevel>> = {
  none: "R0",
  change: "R1",
  interruption: "R2",
  "unreplicated-writes": "R2",
  "possible-loss": "R3",
  "known-loss": "R3",
  "missing-data": "R3",
  "second-leader": "R3",
};

/** Returns the effects that the warnings declare and the plan has not stated, so that no warning is graver than the plan's risk. */
export function deriveEffects(warnings: readonly Warning[], stated: readonly PlanEffect[]): PlanEffect[] {
  const known = new Set(stated.map(({ message }) => identifyMessage(message)));
  return warnings
    .filter((warning) => !known.has(identifyMessage(warning)))
    .flatMap(({ consequences, ...message }) => {
      const kind = classifyEffect({ consequences });
      return kind === null ? [] : { kind, message };
    });
}

function classifyEffect(warning: Pick<Warning, "consequences">): PlanEffectKind | null {
  if (leadsTo(warning, "data-lost now")) return "possible-loss";
  if (leadsTo(warning, "data-lost unchecked")) return "unreplicated-writes";
  if (leadsTo(warning, "clients-refused now", "some-clients-refused now", "work-ended now")) return "interruption";
  return leadsTo(warning, "clients-refused during-run", "some-clients-refused during-run") ? "interruption" : null;
}

/** Derives the risk level from what every plan of a recovery does, and from what this plan does besides. */
export function deriveRiskLevel(
  baseEffect: PlanEffectKind | "none",
  effects: readonly PlanEffect[] = [],
): RecoveryRiskLevel {
  return effects
    .map(({ kind }) => riskByEffect[kind])
    .reduce((worst, one) => (one > worst ? one : worst), riskByEffect[baseEffect]);
}

/** Returns true if these effects make a plan "May lose data". */
export function mayLoseData({ effects }: { readonly effects?: readonly PlanEffect[] | undefined }): boolean {
  return deriveRiskLevel("none", effects) === "R3";
}

/** Returns true for an effect that no power-off removes, and that an approval must cover exactly. */
export function isLastingLoss({ kind }: PlanEffect): boolean {
  return kind === "known-loss" || kind === "missing-data";
}
