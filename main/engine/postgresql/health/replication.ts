import { sentence } from "../../../../contract/i18n/message";
import type { Detection, DoubtfulDetection, HealthRule } from "../../engine";
import { countSynchronous, waitedFor } from "../commits";
import { followersOfClones } from "../strangers";
import {
  followsArchive,
  isDelayed,
  isReplayPaused,
  primariesOf,
  receivedBytes,
  solePrimary,
  standbysOf,
  upstreamName,
  whyNoReceiver,
  type Server,
  type ServersSnapshot,
} from "../snapshot";
import { memberSubject } from "./subjects";

const mebibyte = 1 << 20;
const lagWatchBytes = 64 * mebibyte;
const lagDegradedBytes = 1024 * mebibyte;
const lateWatchMs = 60_000;
const lateDegradedMs = 10 * 60_000;

/** Health rules that check whether the standbys are keeping up with the primary. */
export const replicationRules: readonly HealthRule<ServersSnapshot>[] = [
  {
    code: "postgresql/StandbyNotStreaming",
    level: "degraded",
    find: (snapshot) =>
      standbysOf(snapshot)
        .filter(({ standing }) => standing.state.receiver?.status !== "streaming" && !followsArchive(standing.state))
        .map((server) => ({
          subject: memberSubject(server),
          facts: {
            member: server.member,
            upstream: upstreamName(server.standing.state, snapshot.servers),
          },
          evidence: [server.state.evidence.id],
          ...(server.standing.state.activity === null && { cannotTell: whyNoReceiver(server.standing.state) }),
        })),
  },
  {
    code: "postgresql/FollowsAnother",
    level: "degraded",
    find: (snapshot) =>
      followersOfClones(snapshot).map((server) => {
        const { state } = server;
        const upstream = state.kind === "value" ? upstreamName(state.value, snapshot.servers) : "?";
        const primary = solePrimary(snapshot)?.member ?? "?";
        return {
          subject: memberSubject(server),
          facts: { member: server.member, upstream, primary },
          evidence: [state.evidence.id],
        };
      }),
  },
  {
    code: "postgresql/TimelineDiffers",
    level: "degraded",
    explains: ["postgresql/StandbyNotStreaming"],
    find: (snapshot) => {
      const primary = solePrimary(snapshot);
      if (primary === null) return [];
      return standbysOf(snapshot).flatMap((server): readonly Detection[] => {
        const { timeline } = server.standing.state;
        if (timeline === null || timeline === primary.standing.state.timeline) return [];
        const facts = {
          member: server.member,
          timeline,
          primary: primary.member,
          primaryTimeline: primary.standing.state.timeline ?? 0,
        };
        return [
          { subject: memberSubject(server), facts, evidence: [server.state.evidence.id, primary.state.evidence.id] },
        ];
      });
    },
  },
  {
    code: "postgresql/ReplicaLagging",
    level: "watch",
    find: (snapshot) => {
      const primary = solePrimary(snapshot);
      if (primary?.standing.state.writeBytes == null) return [];
      const { writeBytes } = primary.standing.state;
      return standbysOf(snapshot).flatMap((server): readonly Detection[] => {
        const received = receivedBytes(server);
        if (received === null || writeBytes - received < lagWatchBytes) return [];
        const lagBytes = writeBytes - received;
        return [
          {
            subject: memberSubject(server),
            facts: { member: server.member, lagBytes },
            evidence: [server.state.evidence.id, primary.state.evidence.id],
            level: lagBytes >= lagDegradedBytes ? "degraded" : "watch",
          },
        ];
      });
    },
  },
  {
    code: "postgresql/ReplayPaused",
    level: "degraded",
    explains: ["postgresql/ReplayBehind"],
    find: (snapshot) =>
      standbysOf(snapshot)
        .filter(isReplayPaused)
        .map((server) => ({
          subject: memberSubject(server),
          facts: { member: server.member, bytes: notReplayedBytes(server), ...wayOn(server) },
          evidence: [server.replay.evidence.id, server.state.evidence.id],
        })),
  },
  {
    code: "postgresql/ReplayBehind",
    level: "watch",
    find: (snapshot) =>
      standbysOf(snapshot).flatMap((server): readonly Detection[] => {
        const bytes = notReplayedBytes(server);
        const lateMs = lateBy(server);
        // A delayed standby always has a replay backlog, so it is reported only if it lags beyond its configured delay.
        if (isDelayed(server) && lateMs < lateWatchMs) return [];
        if (bytes < lagWatchBytes && lateMs < lateWatchMs) return [];
        return [
          {
            subject: memberSubject(server),
            facts: { member: server.member, bytes },
            evidence: [server.replay.evidence.id, server.state.evidence.id],
            level: bytes >= lagDegradedBytes || lateMs >= lateDegradedMs ? "degraded" : "watch",
          },
        ];
      }),
  },
  {
    code: "postgresql/CommitsHang",
    level: "critical",
    find: (snapshot) =>
      primariesOf(snapshot).flatMap((server): readonly Detection[] => {
        const { member, hungCommits } = server;
        if (hungCommits === null || hungCommits === 0 || lacksSynchronous(server)) return [];
        const facts = { member, waiting: hungCommits, wanted: server.standing.state.synchronousStandbyNames };
        return [{ subject: memberSubject(server), facts, evidence: [server.state.evidence.id] }];
      }),
  },
  {
    code: "postgresql/SynchronousStandbyMissing",
    level: "critical",
    find: (snapshot) =>
      primariesOf(snapshot).flatMap((server): readonly DoubtfulDetection[] => {
        const awaited = waitedFor(server.standing.state);
        if (awaited === null || server.replication.kind !== "value") return [];
        const has = countSynchronous(server.replication.value);
        const { needs } = awaited;
        const { activity } = server.standing.state;
        const sighting = {
          subject: memberSubject(server),
          evidence: [server.replication.evidence.id, server.state.evidence.id],
        };
        const told = { member: server.member, ...awaited };
        if (activity === null) {
          const cannotTell = sentence("postgresql/sessions-not-seen");
          return [{ ...sighting, facts: { ...told, has: "?", waiting: "?" }, cannotTell }];
        }
        return has >= needs ? [] : [{ ...sighting, facts: { ...told, has, waiting: activity.commitWaitCount } }];
      }),
  },
];

/**
 * Returns true if the primary has too few synchronous standbys. That case has its own finding, which includes the
 * number of waiting commits.
 */
function lacksSynchronous({ standing, replication }: Server): boolean {
  if (standing.kind !== "primary" || replication.kind !== "value") return false;
  return countSynchronous(replication.value) < (waitedFor(standing.state)?.needs ?? 0);
}

/**
 * Chooses the advice for paused replay. If the standby has reached a recovery target, resuming replay would promote it
 * to a second primary.
 */
function wayOn({ replay }: Server): Readonly<Record<string, string>> {
  const target = replay.kind === "value" ? replay.value.target : null;
  return target === null ? { next: "postgresql/replay.resume" } : { next: "postgresql/replay.at-target", target };
}

function notReplayedBytes({ standing }: Server): number {
  if (standing.kind !== "standby") return 0;
  const { receiveBytes, replayBytes } = standing.state;
  return receiveBytes === null || replayBytes === null ? 0 : Math.max(0, receiveBytes - replayBytes);
}

/**
 * Returns the replay lag beyond the configured apply delay. On an idle server the last transaction is old although
 * there is no lag, so lag counts only if WAL received by the previous poll is still not replayed.
 */
function lateBy({ replay, replayStoodStill }: Server): number {
  return replay.kind !== "value" || !replayStoodStill ? 0 : (replay.value.lagMs ?? 0) - replay.value.delayMs;
}
