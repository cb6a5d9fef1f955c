// Reads the engines' predictions. Whatever speaks of losing a host rates them with these functions.
import { createMessage } from "../i18n/message";
import type { Assessment } from "../model/assessment";
import type { HealthLevel, MemberHealthAndMetrics } from "../model/health";
import type { HostShutdownImpact, LossEffect } from "../model/readiness";
import type { FailureImpact } from "../model/tolerance";
import { getMostSevereLevel } from "./level";
import { levelByLossEffect } from "./readiness";
import { hasRoleTrait } from "./traits";

/**
 * Whether a host can be stopped safely. The value "after" means safe only after its leader roles have been moved to
 * other hosts. The value "watch" means that an operator would have to act as soon as the host stops.
 */
export type HostShutdownSafety = "ok" | "after" | "watch" | "unknown" | "critical";

/** Decides whether a host can be stopped, based on the worst impact on any of its clusters. */
export function decideIfHostCanStop(stops: readonly HostShutdownImpact[]): HostShutdownSafety {
  const level = rateLosses(stops);
  if (level === "critical" || level === "unknown") return level;
  if (stops.some(({ isClearedByHandover }) => !isClearedByHandover)) return "watch";
  return stops.some(({ first }) => first.length > 0) ? "after" : "ok";
}

/** Rates losses that are about to happen. A manual failover is no weakness of a cluster, but someone has to run it. */
export function rateLosses(losses: readonly { readonly effect: LossEffect }[]): HealthLevel {
  return getMostSevereLevel(
    losses.map(({ effect }) => ({ level: effect === "failover" ? "watch" : levelByLossEffect[effect] })),
  );
}

export function classifyImpact({ level, isManualFailover }: FailureImpact): LossEffect {
  if (level === "ok") return "none";
  if (level === "unknown") return "unknown";
  if (level !== "watch") return "stops";
  return isManualFailover ? "failover" : "needs-operator";
}

/** Returns the predictions that hold if all of the cluster's servers on this host fail together. */
export function listHostImpacts(
  { members, ifGone, ifHostGone }: Pick<Assessment, "members" | "ifGone" | "ifHostGone">,
  node: string,
): readonly FailureImpact[] {
  return members.filter((one) => one.node === node).length > 1 ? ifHostGone : ifGone;
}

/** An engine predicts nothing for a server that is stopped already, or whose state it does not know. */
export function findMemberImpact(own: MemberHealthAndMetrics, impacts: readonly FailureImpact[]): FailureImpact {
  const { member } = own;
  const predicted = impacts.find((one) => one.member === member);
  if (predicted !== undefined) return predicted;
  return hasRoleTrait(own, "stopped")
    ? { member, level: "ok", outcome: createMessage("assess/stop.stopped") }
    : { member, level: "unknown", outcome: createMessage("assess/stop.unknown") };
}
