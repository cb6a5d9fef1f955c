// Arranges the predicted loss of a host for someone who wants to stop it. It adds the handovers and predicts nothing.
import { listHostImpacts, rateLosses } from "../../contract/logic/host-stop";
import { compareSeverity } from "../../contract/logic/level";
import type { HostShutdownImpact } from "../../contract/model/readiness";
import type { ObservedCluster } from "./facts";
import { predictLoss, type LossCause, type LossScene } from "./loss";

export function describeHostStop(scene: LossScene, seen: ObservedCluster, node: string): HostShutdownImpact {
  const { effect, causes, impacts } = predictLoss(scene, seen, new Set([node]));
  // A leader's helpers, such as its failover controller, share its outcome and need no handover of their own.
  const isHandedOver = ({ clusterId, members }: LossCause): boolean =>
    members.some((member) => listHandover(scene.observed.get(clusterId) ?? seen, node, member).length > 0);
  return {
    clusterId: seen.cluster.clusterId,
    name: seen.cluster.name,
    effect,
    members: impacts
      .map(({ member, level, outcome, notes }) => ({
        member,
        level,
        outcome,
        ...(level === "critical" && notes && { notes }),
      }))
      .sort((one, other) => compareSeverity(one.level, other.level)),
    reasons: causes
      .filter(({ isOwnImpact }) => !isOwnImpact)
      .flatMap((cause) => cause.reasons.map((reason) => ({ level: rateLosses([cause]), reason }))),
    first: impacts.flatMap(({ member }) => listHandover(seen, node, member)),
    isClearedByHandover: causes.every((cause) => cause.effect === "none" || isHandedOver(cause)),
  };
}

/** Lists the best recovery that moves a server's leader role to another host, if any does. Targets come best first. */
function listHandover(
  { assessment, isStale }: ObservedCluster,
  node: string,
  member: string,
): HostShutdownImpact["first"] {
  const impact = listHostImpacts(assessment, node).find((one) => one.member === member);
  if (isStale || impact?.outlastsHandover) return [];
  const neighbours = assessment.members.filter((one) => one.node === node && one.member !== member);
  const handovers = assessment.recoveries.flatMap(({ action, risk, targets, objections }) =>
    targets
      .filter(({ relieves, target }) => relieves === member && !neighbours.some((one) => one.member === target))
      .filter((one) => objections.length + one.objections.length === 0)
      .map(({ target }) => ({ action, risk, target })),
  );
  return handovers.slice(0, 1);
}
