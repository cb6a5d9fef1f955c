import { createMessage } from "../../../../../contract/i18n/message";
import {
  type PartialRecoveryPlan,
  mergePartialRecoveryPlans,
  stateEffect,
  stateEffectUnlessAllOff,
} from "../../../api/plan-parts";
import { assessElection } from "../../../shared/safety/takeover";
import { assessMissingWrites } from "../../../shared/safety/leader-replacement";
import { buildRolesUnchangedConditions } from "../../../shared/process/member-process";
import { compareWithFailedMaster } from "../../server/recovery/takeover/demotion";
import { defineMemberAction } from "../../../shared/plans/member-action";
import { getServerInfo, isServerDown, isServerStateUnknown, joinMemberNames } from "../../server/model/server";
import { planMemberFencing } from "../../../shared/safety/fencing";
import { warnAboutUnreachableReplicas } from "../../../shared/safety/unreadable-replicas";
import {
  type RedisDataServer,
  type SentinelSnapshot,
  findDataServerByAddress,
  listMasters,
  listReplicas,
  listSentinelsMonitoringMaster,
} from "../snapshot";
import { isSelectableReplica } from "./safety/selection";
import { sentinelSafety } from "./safety/facts";
import { warnOfUncheckedSentinels } from "./safety/commands";
import { buildFailoverStep, findSentinelOnOtherHost } from "./failover";
import {
  checkNoSentinelQuorum,
  checkNoSentinelReachesMaster,
  checkSentinelsReadyForFailover,
  conditions,
  getReplicationOffsetBytes,
  listSentinelPromotionCandidates,
} from "./conditions";

/**
 * Forces one sentinel to promote a replica without a vote, for when the master is confirmed down and the sentinels have
 * no quorum. The operator must confirm that the unreachable sentinels are powered off, because they could otherwise
 * promote a second replica across a network partition.
 */
export const emergencyFailoverAction = defineMemberAction<SentinelSnapshot, RedisDataServer>({
  action: "redis-sentinel/failover-after-loss",
  traits: ["failover"],
  baseEffect: "possible-loss",
  answers: ["redis-sentinel/NoMaster", "redis-sentinel/NoQuorum"],
  verifyWithinMs: 60_000,
  blockers: (snapshot) => {
    if (listMasters(snapshot).length > 0) return [createMessage("redis-sentinel/a-master-is-there")];
    if (listSentinelsMonitoringMaster(snapshot).length === 0) return [createMessage("redis-sentinel/nobody-watches")];
    if (listReplicas(snapshot).length === 0) return [createMessage("redis-sentinel/no-good-replica")];
    const hostReachableMembers = snapshot.members.filter(
      (one) => isServerStateUnknown(one) && one.reachability.state === "reachable",
    );
    return [
      hostReachableMembers.length === 0
        ? null
        : createMessage("redis-sentinel/host-answers", { members: joinMemberNames(hostReachableMembers) }),
      checkNoSentinelQuorum(snapshot),
      checkSentinelsReadyForFailover(snapshot),
    ].filter((reason) => reason !== null);
  },
  listMembers: (snapshot) => [findAdvertisedMaster(snapshot)].filter((lost) => lost !== null),
  listMemberBlockers: (snapshot, lost) =>
    isServerDown(lost) ? [checkNoSentinelReachesMaster(snapshot, lost.member)] : [],
  describeTarget: (_snapshot, { member }) => ({ replaces: { member, isAttested: false } }),
  plan: (snapshot, lost, _options, lookUp) => {
    const target = lost.member;
    const coordinator = findSentinelOnOtherHost(snapshot, lost.node);
    if (coordinator === null || snapshot.advertisedMaster === null) return {};
    const moved = conditions.movedOn({ member: target, configEpoch: snapshot.advertisedMaster.configEpoch });
    // Fence the old master (keep it from restarting), because after a restart it would accept writes for about ten
    // seconds until a sentinel demotes it.
    const down = planMemberFencing("redis-sentinel", lost);
    const unseen = snapshot.members.filter(isServerStateUnknown);
    const unresponsive = snapshot.data
      .filter((one) => one !== lost && getServerInfo(one) === null)
      .map(({ member }) => member);
    return mergePartialRecoveryPlans(
      stateEffect("unreplicated-writes", createMessage("redis-sentinel/warning.unsent-gone", { master: target })),
      warnAboutUnreachableReplicas("redis-sentinel", joinMemberNames(listReplicas(snapshot)), unresponsive),
      stateEffectUnlessAllOff(
        "second-leader",
        createMessage("redis-sentinel/warning.no-vote", {
          member: coordinator.member,
          unseen: joinMemberNames(unseen),
        }),
        unseen,
      ),
      ...assessReplicasAhead(snapshot),
      ...sentinelSafety.listTakeoverGroups(snapshot).map(assessElection),
      ...listSentinelPromotionCandidates(snapshot)
        .slice(0, 1)
        .map((one) => compareWithFailedMaster("redis-sentinel", one, lost, lookUp)),
      down,
      {
        steps: [
          {
            ...buildFailoverStep(coordinator),
            preconditions: [
              conditions.stopped(target),
              conditions.unheard(target),
              conditions.noMaster(),
              conditions.noVotes(),
              conditions.calm(),
            ],
            // Wait until the sentinel considers a replica promotable, which can take a few seconds after a hung master is
            // killed.
            awaited: [conditions.promotable(coordinator.member), conditions.replicaRolesKnown()],
            postconditions: [moved],
          },
        ],
        warnings: warnOfUncheckedSentinels(snapshot),
        assumptions: buildRolesUnchangedConditions("redis-sentinel", [lost]),
        goal: [moved],
      },
    );
  },
});

/**
 * Warns if Sentinel may promote a replica that has less data than another replica. This can happen because Sentinel
 * compares priority before offset.
 */
function assessReplicasAhead(snapshot: SentinelSnapshot): readonly PartialRecoveryPlan[] {
  const candidates = listSentinelPromotionCandidates(snapshot);
  // Collect the replicas that Sentinel might promote: its first choice by rank, and the highest-ranked replica that is
  // still eligible. These are two different replicas if the first choice has been disconnected for too long.
  const choices = new Set([candidates[0], candidates.find((one) => isSelectableReplica(snapshot, one))]);
  return candidates
    .filter((one) => choices.has(one))
    .flatMap((chosen) =>
      listReplicas(snapshot).flatMap((other) => {
        const params = {
          member: chosen.member,
          other: other.member,
          bytes: getReplicationOffsetBytes(other) - getReplicationOffsetBytes(chosen),
        };
        return params.bytes > 0
          ? [
              assessMissingWrites({
                message: createMessage("redis-sentinel/warning.passes-over", params),
                bytes: params.bytes,
              }),
            ]
          : [];
      }),
    );
}

function findAdvertisedMaster(snapshot: SentinelSnapshot): RedisDataServer | null {
  return snapshot.advertisedMaster === null
    ? null
    : findDataServerByAddress(snapshot, snapshot.advertisedMaster.address);
}
