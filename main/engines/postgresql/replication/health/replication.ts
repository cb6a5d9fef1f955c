import { createMessage } from "../../../../../contract/i18n/message";
import type { FindingGroup } from "../../../api/findings";
import type { DetectedProblem, ConfirmedOrSuspectedProblem } from "../../../api/rules";
import { checkDirectories } from "../../../shared/investigate/check-paths";
import { describeStandbyFindings } from "../../server/health/findings";
import { listSlowLinkChecks, selectStandbys } from "../../server/health/diagnostics/checks";
import { checkHolder } from "../../server/health/diagnostics/sessions";
import { checkUpstreamLink } from "../../server/health/diagnostics/streaming";
import { countSynchronousStandbys, getSyncStandbyCommitRequirement } from "../model/commits";
import { streamingChecks, topology } from "./diagnostics";
import { listStandbysOfClonedPrimary } from "../model/history/system-identifiers";
import { checkSynchronousStandbys } from "./diagnostics/commits";
import {
  isLogShippingStandby,
  isDelayedStandby,
  isReplayPaused,
  listPrimaries,
  getReceivedWalPosition,
  findSolePrimary,
  findUpstreamServer,
  listStandbys,
  formatUpstreamName,
  explainMissingWalReceiver,
  type PostgresServerSnapshot,
  type PostgresClusterSnapshot,
} from "../snapshot";
import { toAffectedMember } from "./subjects";
import { measureOverdueReplayMs } from "../../server/model/replay-lag";

/** Health rules that check whether the standbys are keeping up with the primary. */
export const replicationFindings = {
  "postgresql/StandbyNotStreaming": {
    level: "degraded",
    kind: "data",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    explains: ["postgresql/ReplicaLagging"],
    checks: streamingChecks,
    find: (snapshot) =>
      listStandbys(snapshot)
        .filter(
          ({ memberState }) =>
            memberState.state.receiver?.status !== "streaming" && !isLogShippingStandby(memberState.state),
        )
        .filter((server) => !connectsAfterDelay(snapshot, server))
        .map((server) => ({
          subject: toAffectedMember(server),
          facts: {
            member: server.member,
            upstream: formatUpstreamName(server.memberState.state, snapshot.servers),
          },
          evidence: [server.state.evidence.id],
          ...(server.memberState.state.activity === null && {
            unconfirmedReason: explainMissingWalReceiver(server.memberState.state),
          }),
        })),
  },
  "postgresql/DelayedStandbyWaits": {
    level: "watch",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    find: (snapshot) =>
      listStandbys(snapshot)
        .filter((server) => connectsAfterDelay(snapshot, server))
        .map((server) => ({
          subject: toAffectedMember(server),
          facts: { member: server.member },
          evidence: [server.replay.evidence.id, server.state.evidence.id],
        })),
  },
  "postgresql/FollowsAnother": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops now"],
    checks: "states-its-cause",
    find: (snapshot) =>
      listStandbysOfClonedPrimary(snapshot).map((server) => {
        const { state } = server;
        const upstream = state.kind === "value" ? formatUpstreamName(state.value, snapshot.servers) : "?";
        const primary = findSolePrimary(snapshot)?.member ?? "?";
        return {
          subject: toAffectedMember(server),
          facts: { member: server.member, upstream, primary },
          evidence: [state.evidence.id],
        };
      }),
  },
  "postgresql/TimelineDiffers": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops now"],
    explains: ["postgresql/StandbyNotStreaming"],
    checks: streamingChecks,
    find: (snapshot) => {
      const primary = findSolePrimary(snapshot);
      if (primary === null) return [];
      return listStandbys(snapshot).flatMap((server): readonly DetectedProblem[] => {
        const { timeline } = server.memberState.state;
        if (timeline === null || timeline === primary.memberState.state.timeline) return [];
        const params = {
          member: server.member,
          timeline,
          primary: primary.member,
          primaryTimeline: primary.memberState.state.timeline ?? 0,
        };
        return [
          {
            subject: toAffectedMember(server),
            facts: params,
            evidence: [server.state.evidence.id, primary.state.evidence.id],
          },
        ];
      });
    },
  },
  "postgresql/ReplicaLagging": {
    level: "watch",
    kind: "data",
    traits: ["backup-effect", "run-effect"],
    thresholds: ["wal-lag"],
    consequences: ["data-lost on-failure"],
    checks: listSlowLinkChecks(topology),
    find: (snapshot) => {
      const primary = findSolePrimary(snapshot);
      if (primary?.memberState.state.writeBytes == null) return [];
      const { writeBytes } = primary.memberState.state;
      return listStandbys(snapshot).flatMap((server): readonly DetectedProblem[] => {
        const received = getReceivedWalPosition(server);
        if (received === null) return [];
        const lagBytes = writeBytes - received;
        return [
          {
            subject: toAffectedMember(server),
            facts: { member: server.member, lagBytes },
            evidence: [server.state.evidence.id, primary.state.evidence.id],
            measured: { "wal-lag": lagBytes },
          },
        ];
      });
    },
  },
  "postgresql/ReplayPaused": {
    ...describeStandbyFindings(topology).ReplayPaused,
    find: (snapshot) =>
      listStandbys(snapshot)
        .filter(isReplayPaused)
        .map((server) => ({
          subject: toAffectedMember(server),
          facts: { member: server.member, bytes: getReplayLagBytes(server), ...getResumeAdvice(server) },
          evidence: [server.replay.evidence.id, server.state.evidence.id],
        })),
  },
  "postgresql/ReplayBehind": {
    level: "watch",
    kind: "data",
    traits: ["backup-effect", "run-effect"],
    thresholds: ["replay-lag", "wal-lag"],
    consequences: [],
    checks: [checkHolder(topology, "replay-conflict")],
    find: (snapshot) =>
      listStandbys(snapshot).flatMap((server): readonly DetectedProblem[] => {
        const bytes = getReplayLagBytes(server);
        const { replay, isReplayStalled } = server;
        const lateMs = replay.kind === "value" ? measureOverdueReplayMs(replay.value, isReplayStalled) : 0;
        // A delayed standby always has a replay backlog, so it is reported only if it lags beyond its configured delay.
        const measured = { "replay-lag": lateMs, ...(!isDelayedStandby(server) && { "wal-lag": bytes }) };
        return [
          {
            subject: toAffectedMember(server),
            facts: { member: server.member, bytes },
            evidence: [server.replay.evidence.id, server.state.evidence.id],
            measured,
          },
        ];
      }),
  },
  "postgresql/CommitsHang": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: [checkUpstreamLink(topology, selectStandbys), checkDirectories(selectStandbys)],
    find: (snapshot) =>
      listPrimaries(snapshot).flatMap((server): readonly DetectedProblem[] => {
        const { member, hungCommits } = server;
        if (hungCommits === null || hungCommits === 0 || lacksSynchronousStandbys(snapshot, server)) return [];
        const params = { member, waiting: hungCommits, wanted: server.memberState.state.synchronousStandbyNames };
        return [{ subject: toAffectedMember(server), facts: params, evidence: [server.state.evidence.id] }];
      }),
  },
  "postgresql/SynchronousStandbyMissing": {
    level: "critical",
    kind: "data",
    traits: ["interruption", "whole-cluster"],
    consequences: ["clients-refused now"],
    checks: [checkSynchronousStandbys],
    find: (snapshot) =>
      listPrimaries(snapshot).flatMap((server): readonly ConfirmedOrSuspectedProblem[] => {
        const syncRequirement = getSyncStandbyCommitRequirement(server.memberState.state);
        if (syncRequirement === null || server.replication.kind !== "value") return [];
        const has = countSynchronousStandbys(snapshot, server, server.replication.value);
        const { needs } = syncRequirement;
        const { activity } = server.memberState.state;
        const detection = {
          subject: toAffectedMember(server),
          evidence: [server.replication.evidence.id, server.state.evidence.id],
        };
        const params = { member: server.member, ...syncRequirement };
        if (activity === null) {
          const unconfirmedReason = createMessage("postgresql/sessions-not-seen");
          return [{ ...detection, facts: { ...params, has: "?", waiting: "?" }, unconfirmedReason }];
        }
        return has >= needs ? [] : [{ ...detection, facts: { ...params, has, waiting: activity.commitWaitCount } }];
      }),
  },
} satisfies FindingGroup<"postgresql", PostgresClusterSnapshot>;

/**
 * Returns true if fewer synchronous standbys are streaming from the primary than `synchronous_standby_names` requires.
 */
function lacksSynchronousStandbys(snapshot: PostgresClusterSnapshot, server: PostgresServerSnapshot): boolean {
  const { memberState, replication } = server;
  if (memberState.kind !== "primary" || replication.kind !== "value") return false;
  return (
    countSynchronousStandbys(snapshot, server, replication.value) <
    (getSyncStandbyCommitRequirement(memberState.state)?.needs ?? 0)
  );
}

/**
 * Chooses the remedy message for a standby whose WAL replay is paused. If a recovery target is set, the message warns
 * that resuming replay would promote the standby to a second primary.
 */
function getResumeAdvice({ replay }: PostgresServerSnapshot): Readonly<Record<string, string>> {
  const target = replay.kind === "value" ? replay.value.target : null;
  return target === null ? { next: "postgresql/replay.resume" } : { next: "postgresql/replay.at-target", target };
}

function getReplayLagBytes({ memberState }: PostgresServerSnapshot): number {
  if (memberState.kind !== "standby") return 0;
  const { receiveBytes, replayBytes } = memberState.state;
  return receiveBytes === null || replayBytes === null ? 0 : Math.max(0, receiveBytes - replayBytes);
}

/** A standby starts its WAL receiver only when it has replayed the WAL that it holds, which takes up to its apply delay. */
function connectsAfterDelay({ servers }: PostgresClusterSnapshot, server: PostgresServerSnapshot): boolean {
  const { memberState, replay } = server;
  if (memberState.kind !== "standby" || replay.kind !== "value" || !replay.value.awaitsDelay) return false;
  const upstream = findUpstreamServer(memberState.state, servers);
  return memberState.state.receiver === null && upstream?.state.kind === "value";
}
