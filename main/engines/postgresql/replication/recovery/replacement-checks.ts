import { createMessage, type Message } from "../../../../../contract/i18n/message";
import {
  isLogShippingStandby,
  getReceivedWalPosition,
  listStandbys,
  formatUpstreamName,
  findUpstreamServer,
  hasStandbySignalFile,
  type PostgresServerSnapshot,
  type PostgresClusterSnapshot,
} from "../snapshot";
import { compareTimelines } from "../model/history/timelines";
import { isMajorVersionBelow } from "../reading/versions";

/** A generous upper bound for the size of a checkpoint record, which is a few hundred bytes plus a page header. */
export const maxCheckpointRecordBytes = 1 << 20;

/**
 * Returns a message with evidence that another server was promoted after this primary stopped, or null if there is
 * none. If the timeline history files were read, the check also finds a promoted server that has since gone down.
 */
export function findEvidenceOfLaterPromotion(
  snapshot: PostgresClusterSnapshot,
  stoppedPrimary: PostgresServerSnapshot,
): Message | null {
  const others = snapshot.servers.filter((one) => one !== stoppedPrimary && !hasNoData(one));
  const reasons = [
    ...listStandbys(snapshot).map((one) => checkStandbyUpstream(one, stoppedPrimary, snapshot.servers)),
    ...others.map((one) => checkTimelineHistory(one, stoppedPrimary)),
  ];
  return reasons.find((one) => one !== null) ?? null;
}

/**
 * Passes if no other server has been promoted since this primary stopped. The check also fails if it lacks the data to
 * tell, namely the primary's control file or any server's timeline history. A single-server cluster always passes.
 */
export function checkPrimaryNotReplaced(
  snapshot: PostgresClusterSnapshot,
  stoppedPrimary: PostgresServerSnapshot,
): Message | null {
  if (snapshot.servers.length === 1) return null;
  const unreadable = [
    stoppedPrimary.controlFile,
    ...snapshot.servers.filter((one) => !hasNoData(one)).map(({ latestTimeline }) => latestTimeline),
  ].find(({ kind }) => kind !== "value");
  return (
    findEvidenceOfLaterPromotion(snapshot, stoppedPrimary) ??
    (unreadable !== undefined && unreadable.kind !== "value" ? unreadable.reason : null)
  );
}

/**
 * Returns a message if another server's timeline history shows that the stopped primary may have been replaced. History
 * files are reliable evidence, because only a promotion creates one and it is never removed.
 */
function checkTimelineHistory(other: PostgresServerSnapshot, stoppedPrimary: PostgresServerSnapshot): Message | null {
  if (other.latestTimeline.kind !== "value" || stoppedPrimary.latestTimeline.kind !== "value") return null;
  const [timeline, own] = [other.latestTimeline.value, stoppedPrimary.latestTimeline.value];
  const params = { member: other.member, primary: stoppedPrimary.member };
  if (timeline > own) return createMessage("postgresql/knows-later-timeline", { ...params, timeline });
  // Another stopped server without standby.signal may also have been the primary. If both servers are on the same
  // timeline, there is no way to tell which was the primary last.
  const mayHaveBeenPrimary = other.memberState.kind === "stopped" && !hasStandbySignalFile(other);
  return mayHaveBeenPrimary && timeline === own ? createMessage("postgresql/either-was-primary", params) : null;
}

export function hasNoData({ dataFiles }: PostgresServerSnapshot): boolean {
  return dataFiles.kind === "value" && dataFiles.value.kind === "empty";
}

function checkStandbyUpstream(
  standby: ReturnType<typeof listStandbys>[number],
  stoppedPrimary: PostgresServerSnapshot,
  servers: readonly PostgresServerSnapshot[],
): Message | null {
  const { member, memberState } = standby;
  const { state } = memberState;
  const params = { member, primary: stoppedPrimary.member };
  if (state.activity === null) return createMessage("postgresql/sessions-not-seen");
  // Before PostgreSQL 12, a standby that is not streaming does not show its upstream, so skip the upstream check and
  // only compare the standby with the primary's control file. A promotion is still detected from the timeline history
  // files.
  if (isMajorVersionBelow(standby, 12) && state.receiver === null)
    return stoppedPrimary.controlFile.kind === "value"
      ? checkStandbyData(standby, stoppedPrimary, stoppedPrimary.controlFile.value)
      : null;
  if (state.primaryConnection === null) return createMessage("postgresql/connection-not-readable", { member });
  const upstream = findUpstreamServer(state, servers);
  if (upstream === stoppedPrimary && state.receiver?.status === "streaming")
    return createMessage("postgresql/standby-still-receives", params);
  const hasNoUpstream = state.receiver === null && (isLogShippingStandby(state) || state.primaryConnection === "");
  // An upstream on an older timeline is an earlier primary and not a replacement for the stopped one. The standby
  // merely missed a previous failover.
  const isPredecessor = upstream !== null && compareTimelines(upstream, stoppedPrimary) < 0;
  if (upstream !== stoppedPrimary && upstream?.memberState.kind !== "standby" && !hasNoUpstream && !isPredecessor)
    return createMessage("postgresql/may-follow-another", { ...params, upstream: formatUpstreamName(state, servers) });
  return stoppedPrimary.controlFile.kind === "value"
    ? checkStandbyData(standby, stoppedPrimary, stoppedPrimary.controlFile.value)
    : null;
}

function checkStandbyData(
  standby: ReturnType<typeof listStandbys>[number],
  stoppedPrimary: PostgresServerSnapshot,
  {
    systemIdentifier,
    isShutDown,
    checkpointBytes,
  }: Extract<PostgresServerSnapshot["controlFile"], { kind: "value" }>["value"],
): Message | null {
  const { member, memberState } = standby;
  if (memberState.state.systemIdentifier !== systemIdentifier)
    return createMessage("postgresql/other-cluster", { member, primary: stoppedPrimary.member });
  // A standby with WAL far beyond the primary's last checkpoint must have received it from another primary. This holds
  // only after a clean shutdown, because after a crash pg_control does not show where the WAL ends.
  return isShutDown &&
    compareTimelines(standby, stoppedPrimary) >= 0 &&
    (getReceivedWalPosition(standby) ?? 0) - checkpointBytes > maxCheckpointRecordBytes
    ? createMessage("postgresql/has-other-wal", { member })
    : null;
}
