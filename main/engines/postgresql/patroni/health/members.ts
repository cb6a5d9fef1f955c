import { isOrderly } from "../parsers";
import type { EvidenceId } from "../../../../../contract/model/metric";
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { SuspectedProblem } from "../../../api/rules";
import type { MemberStatus } from "../parsers";
import { detectDuplicateAddresses } from "../../../shared/health/duplicate-addresses";
import { hasReadingFailed } from "../../../shared/health/failed-readings";
import { isLocalOnlyAddress } from "../../../shared/network/loopback";
import { isMemberStateUnknown } from "../../../shared/process/member-process";
import { explainJustStarted } from "../../../shared/process/process-liveness";
import { createMemberRule, type PatroniHealthRule } from "./rule";
import {
  listRespondingMembers,
  isReplicaBeingCreated,
  getLagBytes,
  getReplayLagBytes,
  findSoleLeader,
  findStandbyLeader,
  connectsAfterDelay,
  isCutOff,
  isDelayed,
  getTimeline,
  type PatroniMember,
  type PatroniMemberState,
} from "../snapshot";

function buildPartialReadFinding(member: string, evidence: EvidenceId, reason: Message): SuspectedProblem {
  return {
    subject: { kind: "object", object: evidence, member },
    facts: { member },
    evidence: [evidence],
    unconfirmedReason: reason,
  };
}

/**
 * Reports each failed query of a responding member, so that it is not wrongly shown as healthy. A PostgreSQL login is
 * optional, so SQL queries count only if the login works.
 */
function listUnreadValues(one: PatroniMember): readonly SuspectedProblem[] {
  const { member, cluster, settings, liveness, postmaster, server } = one;
  const sqlReadings = server.kind === "value" ? [one.slots, one.prepared, one.archiving, one.configurationErrors] : [];
  const unread = [cluster, settings, liveness, postmaster, ...sqlReadings.filter(hasReadingFailed)].flatMap((reading) =>
    reading.kind === "value" ? [] : [buildPartialReadFinding(member, reading.evidence.id, reading.reason)],
  );
  return server.kind === "value" && server.value.activity === null
    ? [...unread, buildPartialReadFinding(member, server.evidence.id, createMessage("patroni/sessions-not-seen"))]
    : unread;
}

/** Returns whether the member replays WAL from another server, as replicas and standby leaders do. */
function isReplayingWal(
  memberState: PatroniMemberState,
): memberState is Extract<PatroniMemberState, { readonly status: MemberStatus }> {
  return memberState.kind === "replica" || memberState.kind === "standby-leader";
}

/** Health rules for individual members: whether each is running, could be read, and is replicating from the leader. */
export const memberHealthRules: readonly PatroniHealthRule[] = [
  createMemberRule("patroni/PatroniStopped", ({ memberState }) =>
    memberState.kind === "stopped" ? { of: "liveness" } : null,
  ),
  createMemberRule("patroni/PatroniHung", ({ memberState }) =>
    memberState.kind === "hung" ? { facts: { pid: memberState.pid }, of: "liveness" } : null,
  ),
  {
    code: "patroni/MemberNotRead",
    find: ({ members }) =>
      members.flatMap(({ member, memberState, status, liveness }): readonly SuspectedProblem[] =>
        isMemberStateUnknown(memberState) && "reason" in memberState
          ? [
              {
                subject: { kind: "member", member },
                facts: { member },
                evidence: [status.evidence.id],
                unconfirmedReason: explainJustStarted(member, liveness, memberState.reason),
              },
            ]
          : [],
      ),
  },
  {
    code: "patroni/MemberPartlyRead",
    find: (snapshot) => listRespondingMembers(snapshot).flatMap(listUnreadValues),
  },
  createMemberRule("patroni/ServerNotRunning", (member) =>
    member.memberState.kind === "serverless" && !isReplicaBeingCreated(member)
      ? {
          facts: {
            state: member.memberState.status.state,
            hasError: isOrderly(member.memberState.status) ? "no" : "yes",
          },
          traits: [isOrderly(member.memberState.status) ? "in-transition" : "server-error"],
        }
      : null,
  ),
  createMemberRule("patroni/AdvertisesLoopback", ({ listed, node }, { members }) => {
    const apiHost = /^https?:\/\/(.*):\d+\//.exec(listed?.apiUrl ?? "")?.[1] ?? "";
    const address = [listed?.host ?? "", apiHost].find(isLocalOnlyAddress);
    return address !== undefined && members.some((other) => other.node !== node)
      ? { facts: { address }, of: "cluster" }
      : null;
  }),
  {
    code: "patroni/MembersShareAddress",
    find: ({ members }) =>
      detectDuplicateAddresses(
        // Members with the same name share one entry in the DCS, which says nothing about their addresses.
        [...new Map(members.map((one) => [one.listed?.name, one])).values()].flatMap(({ member, listed, cluster }) =>
          listed === null || listed.host === null || listed.port === null || isLocalOnlyAddress(listed.host)
            ? []
            : [{ member, address: `${listed.host}:${listed.port}`, evidence: cluster.evidence.id }],
        ),
      ),
  },
  createMemberRule("patroni/ReplicaBeingCreated", (member) => (isReplicaBeingCreated(member) ? {} : null)),
  createMemberRule("patroni/TimelineBehind", (member, snapshot) => {
    const leader = findSoleLeader(snapshot) ?? findStandbyLeader(snapshot);
    const [own, expectedTimeline] = [
      member.listed?.timeline ?? getTimeline(member),
      leader === null ? null : getTimeline(leader),
    ];
    if (
      leader === null ||
      member.memberState.kind !== "replica" ||
      own === null ||
      expectedTimeline === null ||
      own === expectedTimeline ||
      connectsAfterDelay(snapshot, member)
    )
      return null;
    const { state } = member.memberState.status;
    return {
      facts: { timeline: own, leader: leader.member, leaderTimeline: expectedTimeline, state },
      of: "cluster",
    };
  }),
  createMemberRule("patroni/NotStreaming", (member, snapshot) => {
    const leader = findSoleLeader(snapshot) ?? findStandbyLeader(snapshot);
    const isFaulty = isCutOff(snapshot, member) && !connectsAfterDelay(snapshot, member);
    return leader !== null && isFaulty ? { facts: { leader: leader.member } } : null;
  }),
  createMemberRule("patroni/DelayedStandbyWaits", (member, snapshot) =>
    connectsAfterDelay(snapshot, member) ? {} : null,
  ),
  createMemberRule("patroni/ReplicaLagging", (member, snapshot) => {
    const bytes = getLagBytes(snapshot, member);
    const allowedBytes = snapshot.settings?.allowedLagBytes;
    if (bytes === null || allowedBytes === undefined || bytes <= allowedBytes) return null;
    return { facts: { lagBytes: bytes, allowedBytes }, level: "watch", measured: { "wal-lag": bytes } };
  }),
  createMemberRule("patroni/ReplayPaused", ({ memberState }) =>
    isReplayingWal(memberState) && memberState.status.isReplayPaused
      ? { facts: { bytes: getReplayLagBytes(memberState.status) ?? 0, next: "patroni/replay.resume" } }
      : null,
  ),
  createMemberRule("patroni/ReplayBehind", (member, { settings }) => {
    const { memberState } = member;
    const bytes =
      isReplayingWal(memberState) && isDelayed(member) !== true ? getReplayLagBytes(memberState.status) : null;
    if (bytes === null || settings === null || bytes <= settings.allowedLagBytes) return null;
    return { facts: { notReplayedBytes: bytes }, level: "watch", measured: { "wal-lag": bytes } };
  }),
];
