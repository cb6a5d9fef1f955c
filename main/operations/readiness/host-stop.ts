// Arranges the predicted loss of a host for someone who wants to stop it. It adds the handovers and the return.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { listHostImpacts, rateLosses } from "../../../contract/logic/host-stop";
import { compareSeverity } from "../../../contract/logic/level";
import { removeDuplicates } from "../../../contract/logic/lists";
import { compareLossEffects } from "../../../contract/logic/readiness";
import type { HostShutdownImpact } from "../../../contract/model/readiness";
import { predictReturn, wouldRefuseHandover } from "./connections";
import type { ObservedCluster } from "./facts";
import { listOtherDuties, predictLoss, type LossCause, type LossScene, type PredictedLoss } from "./loss";

/** `bootObstacles` says why the cluster's servers on the host would not come back. */
export function describeHostStop(
  scene: LossScene,
  seen: ObservedCluster,
  node: string,
  bootObstacles: readonly Message[] = [],
): HostShutdownImpact {
  const { effect, causes, impacts } = addReturn(scene, seen, predictLoss(scene, seen, new Set([node])), bootObstacles);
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
function addReturn(
  scene: LossScene,
  { cluster: { clusterId } }: ObservedCluster,
  loss: PredictedLoss,
  bootObstacles: readonly Message[],
): PredictedLoss {
  if (loss.effect === "stops") return loss;
  const members = loss.impacts.map(({ member }) => member);
  const unconnected = predictReturn(scene.connections?.get(clusterId), members);
  const causes: LossCause[] = unconnected === null ? [] : [{ ...unconnected, clusterId }];
  const outcome = createMessage("readiness/loss.no-return");
  if (bootObstacles.length > 0)
    causes.push({ effect: "needs-operator", outcome, reasons: bootObstacles, clusterId, members: [] });
  const [effect = loss.effect] = [loss.effect, ...causes.map((one) => one.effect)].sort(compareLossEffects);
  return { ...loss, effect, causes: [...loss.causes, ...causes] };
}

/** What belongs to no cluster is said once, with the first. */
export function addOtherDuties(
  scene: LossScene,
  node: string,
  stops: readonly HostShutdownImpact[],
): HostShutdownImpact[] {
  const [first, ...others] = stops;
  if (first === undefined) return [];
  const duties = listOtherDuties(scene, node);
  const [effect = first.effect] = [first.effect, ...duties.map((one) => one.effect)].sort(compareLossEffects);
  const reasons = duties.map((duty) => ({ level: rateLosses([duty]), reason: duty.message }));
  return [{ ...first, effect, reasons: [...first.reasons, ...reasons] }, ...others];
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
