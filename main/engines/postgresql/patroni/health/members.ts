import type { FindingGroup } from "../../../api/findings";
import { checkLogs } from "../../../shared/investigate/check-logs";
import { checkDirectories } from "../../../shared/investigate/check-paths";
import { describeStandbyFindings } from "../../server/health/findings";
import { listStreamingChecks, listSlowLinkChecks } from "../../server/health/diagnostics/checks";
import { checkHolder } from "../../server/health/diagnostics/sessions";
import { checkStartAttempts, checkServerPort, checkServerExit, topology } from "./diagnostics";
import { isOrderly, type MemberStatus } from "../reading/parsers";
import type { EvidenceId } from "../../../../../contract/model/metric";
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { SuspectedProblem } from "../../../api/rules";
import { detectDuplicateAddresses } from "../../../shared/health/duplicate-addresses";
import { hasReadingFailed } from "../../../shared/health/failed-readings";
import { isLocalOnlyAddress } from "../../../shared/network/loopback";
import { isMemberStateUnknown } from "../../../shared/process/member-process";
import { explainJustStarted } from "../../../shared/process/process-liveness";
import { createMemberRule } from "./rule";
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
  type PatroniSnapshot,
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
export const memberFindings = {
  "patroni/PatroniStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: [],
    find: createMemberRule(({ memberState }) => (memberState.kind === "stopped" ? { of: "liveness" } : null)),
  },
  "patroni/PatroniHung": {
    level: "degraded",
    kind: "unresponsive",
    consequences: [],
    find: createMemberRule(({ memberState }) =>
      memberState.kind === "hung" ? { facts: { pid: memberState.pid }, of: "liveness" } : null,
    ),
  },
  "patroni/MemberNotRead": {
    level: "unknown",
    consequences: [],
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
  "patroni/MemberPartlyRead": {
    level: "unknown",
    consequences: [],
    find: (snapshot) => listRespondingMembers(snapshot).flatMap(listUnreadValues),
  },
  "patroni/ServerNotRunning": {
    level: "degraded",
    kind: "start-failure",
    traits: ["handover", "run-effect"],
    consequences: ["replication-stops now"],
    checks: [checkDirectories(), checkStartAttempts, checkServerPort, checkServerExit],
    find: createMemberRule((member) =>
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
  },
  "patroni/AdvertisesLoopback": {
    level: "degraded",
    consequences: ["replication-stops on-leader-change"],
    checks: "states-its-cause",
    find: createMemberRule(({ listed, node }, { members }) => {
      const apiHost = /^https?:\/\/(.*):\d+\//.exec(listed?.apiUrl ?? "")?.[1] ?? "";
      const address = [listed?.host ?? "", apiHost].find(isLocalOnlyAddress);
      return address !== undefined && members.some((other) => other.node !== node)
        ? { facts: { address }, of: "cluster" }
        : null;
    }),
  },
  "patroni/MembersShareAddress": {
    level: "degraded",
    consequences: ["replication-stops on-leader-change"],
    checks: "states-its-cause",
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
  "patroni/ReplicaBeingCreated": {
    level: "watch",
    consequences: [],
    checks: [checkLogs({ failure: /pg_basebackup: (?:error|could not)/ })],
    find: createMemberRule((member) => (isReplicaBeingCreated(member) ? {} : null)),
  },
  "patroni/TimelineBehind": {
    level: "degraded",
    kind: "data",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    explains: ["patroni/NotStreaming", "patroni/ReplicaLagging"],
    checks: listStreamingChecks(topology),
    find: createMemberRule((member, snapshot) => {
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
  },
  "patroni/NotStreaming": {
    level: "degraded",
    kind: "data",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    explains: ["patroni/ReplicaLagging"],
    checks: listStreamingChecks(topology),
    find: createMemberRule((member, snapshot) => {
      const leader = findSoleLeader(snapshot) ?? findStandbyLeader(snapshot);
      const isFaulty = isCutOff(snapshot, member) && !connectsAfterDelay(snapshot, member);
      return leader !== null && isFaulty ? { facts: { leader: leader.member } } : null;
    }),
  },
  "patroni/DelayedStandbyWaits": {
    level: "watch",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    explains: ["patroni/ReplicaLagging"],
    find: createMemberRule((member, snapshot) => (connectsAfterDelay(snapshot, member) ? {} : null)),
  },
  "patroni/ReplicaLagging": {
    level: "watch",
    kind: "data",
    traits: ["backup-effect", "run-effect"],
    thresholds: ["wal-lag"],
    consequences: ["data-lost on-failure"],
    checks: listSlowLinkChecks(topology),
    find: createMemberRule((member, snapshot) => {
      const bytes = getLagBytes(snapshot, member);
      const allowedBytes = snapshot.settings?.allowedLagBytes;
      if (bytes === null || allowedBytes === undefined || bytes <= allowedBytes) return null;
      return { facts: { lagBytes: bytes, allowedBytes }, level: "watch", measured: { "wal-lag": bytes } };
    }),
  },
  "patroni/ReplayPaused": {
    ...describeStandbyFindings(topology).ReplayPaused,
    find: createMemberRule(({ memberState }) =>
      isReplayingWal(memberState) && memberState.status.isReplayPaused
        ? { facts: { bytes: getReplayLagBytes(memberState.status) ?? 0, next: "patroni/replay.resume" } }
        : null,
    ),
  },
  "patroni/ReplayBehind": {
    level: "watch",
    kind: "data",
    traits: ["backup-effect", "run-effect"],
    thresholds: ["replay-lag", "wal-lag"],
    consequences: [],
    checks: [checkHolder(topology, "replay-conflict")],
    find: createMemberRule((member, { settings }) => {
      const { memberState, overdueReplayMs } = member;
      const bytes = isReplayingWal(memberState) ? getReplayLagBytes(memberState.status) : null;
      if (bytes === null) return null;
      const late = { facts: { notReplayedBytes: bytes }, measured: { "replay-lag": overdueReplayMs } };
      // A delayed standby always has a replay backlog, so it is reported only if it lags beyond its configured delay.
      if (isDelayed(member) === true || settings === null || bytes <= settings.allowedLagBytes) return late;
      return { ...late, level: "watch", measured: { ...late.measured, "wal-lag": bytes } };
    }),
  },
} satisfies FindingGroup<"patroni", PatroniSnapshot>;
