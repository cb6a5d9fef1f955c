import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../api/recovery";
import { emptyRecoveryPlan } from "../../shared/process/member-process";
import { listUnloggedTableWarnings } from "../../shared/postgresql-server/not-replicated";
import {
  findPausedReplayBlocker,
  isSynchronousStandby,
  listSynchronousStandbys,
  mayLoseQuorumAcknowledgedCommits,
} from "../candidates";
import {
  findMember,
  mapPatroniNameToMember,
  listPossiblyWritableMembers,
  type PatroniMember,
  type PatroniSnapshot,
} from "../snapshot";
import {
  listRestApiBlockers,
  conditions,
  listUnchangedTopologyPreconditions,
  checkMostAdvancedReplica,
  checkNoLeader,
  listPatroniPausedWarnings,
  listDcsOutageBlockers,
} from "./conditions";
import { buildFailoverStep } from "./steps";

/**
 * Promotes the chosen replica when the cluster has no leader. Without a leader, Patroni 3.0 does not check the
 * replica's lag, timeline or synchronous state.
 */
export const failoverAction: RecoveryAction<PatroniSnapshot> = {
  action: "patroni/failover",
  baseEffect: "possible-loss",
  answers: ["patroni/NoLeader"],
  verifyWithinMs: 120_000,

  blockers: (snapshot) => {
    const reason = checkNoLeader(snapshot);
    const unknownWriterBlockers = listPossiblyWritableMembers(snapshot).map(({ member }) =>
      createMessage("patroni/may-take-writes", { member }),
    );
    return [...(reason === null ? [] : [reason]), ...unknownWriterBlockers, ...listDcsOutageBlockers(snapshot)];
  },
  targets: (snapshot) =>
    snapshot.members
      .filter(({ memberState }) => memberState.kind === "replica")
      .map((target) => {
        const reason = checkMostAdvancedReplica(snapshot, target);
        const pauseBlocker = findPausedReplayBlocker(target);
        const isExcluded = target.listed?.isNoFailover === true;
        return {
          target: target.member,
          blockers: [
            ...listRestApiBlockers(target),
            ...(isExcluded ? [createMessage("patroni/tagged-nofailover", { member: target.member })] : []),
            ...(reason === null ? [] : [reason]),
            ...(pauseBlocker === null ? [] : [pauseBlocker]),
            ...listSynchronousBlockers(snapshot, target),
          ],
        };
      }),

  plan: (snapshot, targetName) => {
    const target = findMember(snapshot, targetName);
    if (target === null) return emptyRecoveryPlan;
    return {
      steps: [buildFailoverStep(target)],
      warnings: [
        createMessage("patroni/warning.unchecked", { member: target.member }),
        ...(snapshot.settings?.isSynchronous === true &&
        (!isSynchronousStandby(target) || mayLoseQuorumAcknowledgedCommits(snapshot))
          ? [createMessage("patroni/warning.commits-lost", { member: target.member })]
          : []),
        ...listPatroniPausedWarnings(snapshot, target.member),
        ...listUnloggedTableWarnings("patroni", target),
      ],
      assumptions: listUnchangedTopologyPreconditions(snapshot),
      goal: [
        conditions.leads(target.member),
        ...snapshot.members
          .filter(({ member }) => member !== target.member)
          .map(({ member }) => conditions.takesNoWrites(member)),
      ],
    };
  },
};

/**
 * Blocks promoting an asynchronous replica while a synchronous one may be available, because only a synchronous replica
 * is guaranteed to have every acknowledged commit.
 */
function listSynchronousBlockers(snapshot: PatroniSnapshot, target: PatroniMember): readonly Message[] {
  if (snapshot.settings?.isSynchronous !== true || isSynchronousStandby(target)) return [];
  const better = listSynchronousStandbys(snapshot).find(({ name }) => {
    const monitoredMember = snapshot.members.find((member) => member.name === name);
    return monitoredMember === undefined || monitoredMember.memberState.kind === "replica";
  });
  return better === undefined
    ? []
    : [
        createMessage("patroni/another-is-synchronous", {
          member: target.member,
          other: mapPatroniNameToMember(snapshot, better.name),
        }),
      ];
}
