import { isLastingLoss, mayLoseData } from "../../../../contract/logic/plan-risk";
import type { Plan } from "../../../../contract/model/recovery";

/** What the operator accepted in advance by turning on an automatic failover. */
export interface AcceptedRisk {
  readonly maxLagBytes?: number | undefined;
  /** The unreachable leader's host, which the plan must power off first. */
  readonly powersOff?: string | undefined;
}

/** Returns true if everything that makes a plan "May lose data" was accepted in advance. */
export function isRiskAccepted({ risk, effects = [], powersOff }: Plan, accepted: AcceptedRisk): boolean {
  if (risk !== "R3") return true;
  const { maxLagBytes = -1 } = accepted;
  const others = effects.filter(({ kind, lostBytes = Infinity }) => kind !== "known-loss" || lostBytes > maxLagBytes);
  if (accepted.powersOff === undefined) return others.length < effects.length && !mayLoseData({ effects: others });
  // A plan has `powersOff` only if its doubts are all about that host. What is known to be lost stays lost.
  return powersOff === accepted.powersOff && !others.some(isLastingLoss);
}
