import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import type { RecoveryAction } from "../../../api/recovery";
import { emptyRecoveryPlan } from "../../../shared/process/member-process";
import { listRespondingMembers, findSoleLeader, type RespondingMember, type PatroniSnapshot } from "../snapshot";
import { listCloneSourceBlockers } from "../model/candidates";
import {
  listRestApiBlockers,
  listReplicaCreationBlockers,
  conditions,
  listUnchangedTopologyPreconditions,
  listDcsOutageBlockers,
  listUnreadServerBlockers,
  listLastSyncStandbyWarnings,
} from "./conditions";
import { listJustStartedBlockers } from "./just-started";
import { listCopyBlockers } from "./refill";
import { buildReinitializeStep } from "./steps";
import { listFailoverCandidates } from "./safety";
import { mergePartialRecoveryPlans, stateEffect } from "../../../api/plan-parts";

/**
 * Deletes a replica's data and rebuilds it from the leader. For a replica that does not stream or start, it is suggested
 * only by the causes that it cures.
 */
export const reinitializeReplica: RecoveryAction<PatroniSnapshot> = {
  action: "patroni/reinitialize",
  traits: ["rebuild"],
  baseEffect: "possible-loss",
  answers: ["patroni/TimelineBehind", "verify/DataDiffers"],
  verifyWithinMs: 120_000,

  blockers: (snapshot) => {
    const leader = findSoleLeader(snapshot);
    return leader === null
      ? [createMessage("patroni/no-sole-leader")]
      : [
          ...listDcsOutageBlockers(snapshot),
          ...listCloneSourceBlockers(snapshot, leader.member),
          ...listUnreadServerBlockers(snapshot),
        ];
  },
  targets: (snapshot) =>
    listRespondingMembers(snapshot)
      .filter(({ memberState }) => memberState.kind === "replica" || memberState.kind === "serverless")
      .map((target) => ({
        target: target.member,
        blockers: [...listTargetBlockers(target), ...listJustStartedBlockers(snapshot, target)],
      })),

  plan: (snapshot, targetName, _options, lookUp = () => null) => {
    const leader = findSoleLeader(snapshot);
    const target = listRespondingMembers(snapshot).find(({ member }) => member === targetName);
    if (leader === null || target === undefined) return emptyRecoveryPlan;
    const isLastCandidate = listFailoverCandidates(snapshot).filter(({ member }) => member !== targetName).length === 0;
    const loss = createMessage("patroni/warning.data-thrown-away", { member: targetName, leader: leader.member });
    return mergePartialRecoveryPlans(stateEffect("possible-loss", loss), {
      blockers: listCopyBlockers(snapshot, target, leader, lookUp),
      steps: [buildReinitializeStep(target, leader)],
      warnings: [
        ...listLastSyncStandbyWarnings(snapshot, target),
        ...(isLastCandidate
          ? [
              createWarning("patroni/warning.no-candidate-meanwhile", ["clients-refused on-failure"], {
                leader: leader.member,
              }),
            ]
          : []),
      ],
      assumptions: listUnchangedTopologyPreconditions(snapshot),
      goal: [conditions.leads(leader.member), conditions.follows(targetName)],
    });
  },
};

function listTargetBlockers(target: RespondingMember): readonly Message[] {
  const { member, takesWrites, listed, store, postmaster } = target;
  const isBeingRewound =
    postmaster.kind === "value" && postmaster.value.kind === "not-running" && postmaster.value.isBeingRewound;
  // Check whether the member is cut off from the DCS (such as etcd). If so, reinitializing would delete its data and
  // then fail to find the leader to copy from.
  const isCutOff = store.kind === "failed" || (store.kind === "value" && store.value === "no-majority");
  return [
    ...listRestApiBlockers(target),
    ...listReplicaCreationBlockers(target),
    ...(isBeingRewound ? [createMessage("patroni/being-rewound", { member })] : []),
    ...(listed === null ? [createMessage("patroni/not-listed", { member })] : []),
    ...(isCutOff ? [createMessage("patroni/store-not-reached", { member })] : []),
    ...(takesWrites === false ? [] : [createMessage("patroni/may-take-writes", { member })]),
  ];
}
