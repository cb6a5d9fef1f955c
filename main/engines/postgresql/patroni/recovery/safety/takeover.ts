// Patroni 3.0 accepts a request first and checks the candidate only as the leader steps down, against a position that is up to
// `loop_wait` seconds old. Without a leader it checks almost nothing. Evenkeel therefore checks in advance.
import { type Message, type MessageCode, createMessage } from "../../../../../../contract/i18n/message";
import type { Warning } from "../../../../../../contract/model/warning";
import type { FindingCode } from "../../../../../../contract/model/health";
import type { Shortfall, ShortfallKind, TakeoverGroup } from "../../../../api/safety";
import { type ServerSetup, compareSuccessor, listComparisonWarnings } from "../../../server/model/successor";
import { isMemberStateUnknown } from "../../../../shared/process/member-process";
import { toShortfalls } from "../../../../shared/safety/takeover";
import {
  checkMostAdvancedReplica,
  findPausedReplayBlocker,
  haveDifferentIdentifiers,
  isSynchronousStandby,
  listCloneSourceBlockers,
  listSynchronousStandbys,
} from "../../model/candidates";
import { findReplicaSilence } from "../../model/silent-replica";
import {
  type PatroniMember,
  type PatroniSnapshot,
  findSoleLeader,
  getLagBytes,
  getTimeline,
  isCutOff,
  isDelayed,
  mapPatroniNameToMember,
} from "../../snapshot";

export function describeTakeoverGroup(snapshot: PatroniSnapshot): TakeoverGroup {
  const leader = findSoleLeader(snapshot);
  return {
    leader: leader?.member ?? null,
    candidates: snapshot.members
      .filter((target) => target !== leader)
      .map((target) => ({ member: target.member, shortfalls: listMemberShortfalls(snapshot, leader, target) })),
    evidence: snapshot.members.flatMap(({ status, parameters, hbaRules }) =>
      [status, parameters, hbaRules].map(({ evidence }) => evidence.id),
    ),
  };
}

/** Returns the set-up of the leader or, in an outage, of the member that was last seen accepting writes. */
function findLeaderSetup(snapshot: PatroniSnapshot): ServerSetup | undefined {
  return (
    findSoleLeader(snapshot) ?? snapshot.members.find(({ previousServer }) => previousServer?.isInRecovery === false)
  )?.setup;
}

function listMemberShortfalls(
  snapshot: PatroniSnapshot,
  leader: PatroniMember | null,
  target: PatroniMember,
): readonly Shortfall[] {
  const { member, memberState, listed } = target;
  const describeIf = (holds: boolean, code: MessageCode): Message | null =>
    holds ? createMessage(code, { member }) : null;
  const report = (reportedAs: FindingCode, kind: ShortfallKind, ...messages: readonly (Message | null)[]) =>
    toShortfalls(kind, ...messages).map((shortfall) => ({ ...shortfall, reportedAs }));
  if (memberState.kind !== "replica")
    return toShortfalls(
      isMemberStateUnknown(memberState) ? "unread" : "down",
      createMessage("patroni/is-not-replica", { member }),
    );
  const foreign =
    leader === null
      ? listCloneSourceBlockers(snapshot, member)
      : [describeIf(haveDifferentIdentifiers(target, leader), "patroni/other-cluster")];
  // Patroni does not choose a replica that is unlisted, behind or asynchronous, but an operator may in an outage.
  const standing =
    leader === null
      ? toShortfalls(
          "behind-peer",
          checkMostAdvancedReplica(snapshot, target),
          ...listSynchronousBlockers(snapshot, target),
        )
      : toShortfalls(
          "not-replicating",
          describeIf(listed === null, "patroni/not-listed"),
          findLagBlocker(snapshot, target),
          findTimelineBlocker(snapshot, target),
          isCutOff(snapshot, target)
            ? createMessage("patroni/does-not-stream", { member, leader: leader.member })
            : null,
          describeIf(findReplicaSilence(snapshot, target) !== null, "patroni/replication-stalled"),
          describeIf(
            snapshot.settings?.isSynchronous === true && !isSynchronousStandby(target),
            "patroni/is-not-synchronous",
          ),
        );
  return [
    ...report(
      "patroni/NoCandidate",
      "excluded",
      describeIf(listed?.isNoFailover === true, "patroni/tagged-nofailover"),
    ),
    ...report(
      "patroni/WatchdogFailed",
      "cannot-lead",
      describeIf(memberState.status.hasWatchdogFailed, "patroni/watchdog-failed"),
    ),
    ...toShortfalls("delayed", describeIf(isDelayed(target) === true, "patroni/is-delayed")),
    ...report("patroni/ReplayPaused", "cannot-lead", findPausedReplayBlocker(target)),
    ...report("patroni/SystemIdentifierDiffers", "other-cluster", ...foreign),
    ...standing,
    ...compareSuccessor(
      "patroni",
      findLeaderSetup(snapshot),
      target.setup,
      snapshot.members.map(({ setup }) => setup),
    ),
  ];
}

export function listSuccessorWarnings(snapshot: PatroniSnapshot, target: PatroniMember): readonly Warning[] {
  return listComparisonWarnings(
    "patroni",
    findLeaderSetup(snapshot),
    target.setup,
    snapshot.members.map(({ setup }) => setup),
  );
}

function findLagBlocker(snapshot: PatroniSnapshot, target: PatroniMember): Message | null {
  const { member } = target;
  const allowedBytes = snapshot.settings?.allowedLagBytes;
  const bytes = getLagBytes(snapshot, target);
  if (bytes === null || allowedBytes === undefined) return createMessage("patroni/lag-unknown", { member });
  return bytes > allowedBytes ? createMessage("patroni/too-far-behind", { member, bytes, allowedBytes }) : null;
}

function findTimelineBlocker(snapshot: PatroniSnapshot, target: PatroniMember): Message | null {
  const leader = findSoleLeader(snapshot);
  const expectedTimeline = leader === null ? null : getTimeline(leader);
  const timeline = getTimeline(target);
  if (expectedTimeline === null || timeline === null)
    return createMessage("patroni/timeline-unknown", { member: target.member });
  return timeline === expectedTimeline
    ? null
    : createMessage("patroni/other-timeline", { member: target.member, timeline, leaderTimeline: expectedTimeline });
}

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
