// Arranges the predicted loss of a host for someone who wants to stop it. It adds the handovers and the return.
import { listHostImpacts, rateLosses } from "../../contract/logic/host-stop";
import { compareSeverity } from "../../contract/logic/level";
import { removeDuplicates } from "../../contract/logic/lists";
import { compareLossEffects } from "../../contract/logic/readiness";
import type { HostShutdownImpact } from "../../contract/model/readiness";
import { predictReturn, wouldRefuseHandover } from "./connections";
import type { ObservedCluster } from "./facts";
import { predictLoss, type LossCause, type LossScene, type PredictedLoss } from "./loss";

export function describeHostStop(scene: LossScene, seen: ObservedCluster, node: string): HostShutdownImpact {
  const { effect, causes, impacts } = addReturn(scene, seen, predictLoss(scene, seen, new Set([node])));
  // A leader's helpers, such as its failover controller, share its outcome and need no handover of their own.
  const isHandedOver = ({ clusterId, members }: LossCause): boolean =>
    members.some((member) => listHandover(scene, scene.observed.get(clusterId) ?? seen, node, member).length > 0);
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
    reasons: [
      ...removeDuplicates(
        causes
          .filter(({ isOwnImpact }) => !isOwnImpact)
          .flatMap((cause) => cause.reasons.map((reason) => ({ level: rateLosses([cause]), reason }))),
      ),
    ],
    first: impacts.flatMap(({ member }) => listHandover(scene, seen, node, member)),
    isClearedByHandover: causes.every((cause) => cause.effect === "none" || isHandedOver(cause)),
  };
}

/** If the loss itself stops the cluster, how its servers would return is beside the point. */
function addReturn(scene: LossScene, { cluster: { clusterId } }: ObservedCluster, loss: PredictedLoss): PredictedLoss {
  const members = loss.impacts.map(({ member }) => member);
  const cause = loss.effect === "stops" ? null : predictReturn(scene.connections?.get(clusterId), members);
  if (cause === null) return loss;
  const effect = compareLossEffects(cause.effect, loss.effect) < 0 ? cause.effect : loss.effect;
  return { ...loss, effect, causes: [...loss.causes, { ...cause, clusterId }] };
}

/** Lists the best recovery that moves a server's leader role to another host, if any does. Targets come best first. */
function listHandover(
  { connections }: LossScene,
  { cluster, assessment, isStale }: ObservedCluster,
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
      .filter(({ target }) => !wouldRefuseHandover(connections?.get(cluster.clusterId), member, target))
      .map(({ target }) => ({ action, risk, target })),
  );
  return handovers.slice(0, 1);
}
