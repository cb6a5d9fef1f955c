import type { EvidenceId } from "../../../../contract/model/figure";
import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { Doubt } from "../../engine";
import type { MemberStatus } from "../answers";
import { isUnknown } from "../../shared/member-process";
import { each, type Rule } from "./rule";
import {
  answering,
  isBeingCreated,
  lagBytes,
  mayStreamFromUnseen,
  notReplayedBytes,
  soleLeader,
  standbyLeader,
  streams,
  timelineOf,
  type Standing,
} from "../snapshot";

const lagDegradedBytes = 1 << 30;

function partlyRead(member: string, evidence: EvidenceId, reason: Sentence): Doubt {
  return {
    subject: { kind: "object", object: evidence, member },
    facts: { member },
    evidence: [evidence],
    cannotTell: reason,
  };
}

/** Returns whether the member replays WAL from another server, as replicas and standby leaders do. */
function replays(standing: Standing): standing is Extract<Standing, { readonly status: MemberStatus }> {
  return standing.kind === "replica" || standing.kind === "standby-leader";
}

/** Health rules for individual members: whether each is running, could be read, and is replicating from the leader. */
export const memberRules: readonly Rule[] = [
  each("patroni/PatroniStopped", "degraded", ({ standing }) =>
    standing.kind === "stopped" ? { of: "liveness" } : null,
  ),
  each("patroni/PatroniHung", "degraded", ({ standing }) =>
    standing.kind === "hung" ? { facts: { pid: standing.pid }, of: "liveness" } : null,
  ),
  {
    code: "patroni/MemberNotRead",
    level: "unknown",
    find: ({ members }) =>
      members.flatMap(({ member, standing, status }): readonly Doubt[] =>
        isUnknown(standing) && "reason" in standing
          ? [
              {
                subject: { kind: "member", member },
                facts: { member },
                evidence: [status.evidence.id],
                cannotTell: standing.reason,
              },
            ]
          : [],
      ),
  },
  {
    code: "patroni/MemberPartlyRead",
    level: "unknown",
    // A member with missing readings cannot be reported as healthy. The SQL reading is optional, because the login may
    // be refused.
    find: (snapshot) =>
      answering(snapshot).flatMap(({ member, cluster: view, settings, liveness, postmaster, server }) => [
        ...[view, settings, liveness, postmaster].flatMap((reading) =>
          reading.kind === "value" ? [] : [partlyRead(member, reading.evidence.id, reading.reason)],
        ),
        ...(server.kind === "value" && server.value.activity === null
          ? [partlyRead(member, server.evidence.id, sentence("patroni/sessions-not-seen"))]
          : []),
      ]),
  },
  each("patroni/ServerNotRunning", "degraded", (member) =>
    member.standing.kind === "serverless" && !isBeingCreated(member)
      ? { facts: { state: member.standing.status.state } }
      : null,
  ),
  each("patroni/ReplicaBeingCreated", "watch", (member) => (isBeingCreated(member) ? {} : null)),
  each(
    "patroni/TimelineBehind",
    "degraded",
    (member, snapshot) => {
      const leader = soleLeader(snapshot) ?? standbyLeader(snapshot);
      const [own, wanted] = [
        member.listed?.timeline ?? timelineOf(member),
        leader === null ? null : timelineOf(leader),
      ];
      if (leader === null || member.standing.kind !== "replica" || own === null || wanted === null || own === wanted)
        return null;
      const { state } = member.standing.status;
      return { facts: { timeline: own, leader: leader.member, leaderTimeline: wanted, state }, of: "cluster" };
    },
    ["patroni/NotStreaming", "patroni/ReplicaLagging"],
  ),
  each("patroni/NotStreaming", "degraded", (member, snapshot) => {
    const leader = soleLeader(snapshot) ?? standbyLeader(snapshot);
    if (leader === null || member.standing.kind !== "replica" || streams(snapshot, member)) return null;
    if (mayStreamFromUnseen(snapshot, member)) return null;
    // A member tagged nostream deliberately fetches WAL from the archive (Patroni 3.3 and newer).
    if (member.listed?.tags.includes("nostream") === true) return null;
    return { facts: { leader: leader.member } };
  }),
  each("patroni/ReplicaLagging", "watch", (member, snapshot) => {
    const bytes = lagBytes(snapshot, member);
    const allowedBytes = snapshot.settings?.allowedLagBytes;
    if (bytes === null || allowedBytes === undefined || bytes <= allowedBytes) return null;
    return { facts: { lagBytes: bytes, allowedBytes }, level: bytes >= lagDegradedBytes ? "degraded" : "watch" };
  }),
  each(
    "patroni/ReplayPaused",
    "degraded",
    ({ standing }) =>
      replays(standing) && standing.status.isReplayPaused
        ? { facts: { bytes: notReplayedBytes(standing.status) ?? 0, next: "patroni/replay.resume" } }
        : null,
    ["patroni/ReplayBehind"],
  ),
  each("patroni/ReplayBehind", "watch", ({ standing }, { settings }) => {
    const bytes = replays(standing) ? notReplayedBytes(standing.status) : null;
    if (bytes === null || settings === null || bytes <= settings.allowedLagBytes) return null;
    return { facts: { notReplayedBytes: bytes }, level: bytes >= lagDegradedBytes ? "degraded" : "watch" };
  }),
];
