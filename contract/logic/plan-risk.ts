import type { PlanEffect, PlanEffectKind } from "../model/plan-effects";
import type { RecoveryRiskLevel } from "../model/recovery";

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
