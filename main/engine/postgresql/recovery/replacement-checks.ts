import { createMessage, type Message } from "../../../../contract/i18n/message";
import {
  isLogShippingStandby,
  getReceivedWalPosition,
  listStandbys,
  formatUpstreamName,
  findUpstreamServer,
  wasStandby,
  type Server,
  type ServersSnapshot,
} from "../snapshot";
import { compareTimelines } from "../timelines";
import { isOlderThan } from "../versions";

/** A generous upper bound for the size of a checkpoint record, which is a few hundred bytes plus a page header. */
export const maxCheckpointRecordBytes = 1 << 20;

/**
 * Returns evidence that another server replaced the stopped primary, even if that server is now down too, or null if
 * there is none. Readings that are collected only during a recovery are used when available.
 */
export function findReplacementEvidence(snapshot: ServersSnapshot, lost: Server): Message | null {
  const others = snapshot.servers.filter((one) => one !== lost);
  const reasons = [
    ...listStandbys(snapshot).map((one) => checkStandbyUpstream(one, lost, snapshot.servers)),
    ...others.map((one) => checkTimelineHistory(one, lost)),
  ];
  return reasons.find((one) => one !== null) ?? null;
}

/**
 * Like `findReplacementEvidence`, but also returns a reason if a required reading is missing, because a replacement cannot be ruled
 * out then. A single server cannot have been replaced.
 */
export function checkNotReplaced(snapshot: ServersSnapshot, lost: Server): Message | null {
  if (snapshot.servers.length === 1) return null;
  const unread = [lost.controlFile, ...snapshot.servers.map(({ latestTimeline }) => latestTimeline)].find(
    ({ kind }) => kind !== "value",
  );
  return (
    findReplacementEvidence(snapshot, lost) ?? (unread !== undefined && unread.kind !== "value" ? unread.reason : null)
  );
}

/**
 * Checks the other server's timeline history. Only a promotion creates a timeline, and the promoted server and its
 * standbys keep the history file permanently.
 */
function checkTimelineHistory(other: Server, lost: Server): Message | null {
  if (other.latestTimeline.kind !== "value" || lost.latestTimeline.kind !== "value") return null;
  const [timeline, own] = [other.latestTimeline.value, lost.latestTimeline.value];
  const facts = { member: other.member, primary: lost.member };
  if (timeline > own) return createMessage("postgresql/knows-later-timeline", { ...facts, timeline });
  // A replaced primary has an older timeline than its successor. If the timelines are equal, either server could have
  // been the last primary.
  const mayHaveBeenPrimary = other.memberState.kind === "stopped" && !wasStandby(other);
  return mayHaveBeenPrimary && timeline === own ? createMessage("postgresql/either-was-primary", facts) : null;
}

function checkStandbyUpstream(
  standby: ReturnType<typeof listStandbys>[number],
  lost: Server,
  servers: readonly Server[],
): Message | null {
  const { member, memberState } = standby;
  const { state } = memberState;
  const facts = { member, primary: lost.member };
  if (state.activity === null) return createMessage("postgresql/sessions-not-seen");
  // Before 12 a standby without a receiver does not show its upstream. The history files of all members still show any promotion.
  if (isOlderThan(standby, 12) && state.receiver === null)
    return lost.controlFile.kind === "value" ? checkStandbyData(standby, lost, lost.controlFile.value) : null;
  if (state.primaryConnection === null) return createMessage("postgresql/connection-not-readable", { member });
  const upstream = findUpstreamServer(state, servers);
  if (upstream === lost && state.receiver?.status === "streaming")
    return createMessage("postgresql/standby-still-receives", facts);
  const hasNoUpstream = state.receiver === null && (isLogShippingStandby(state) || state.primaryConnection === "");
  // The standby missed the failover from that server.
  const isPredecessor = upstream !== null && compareTimelines(upstream, lost) < 0;
  if (upstream !== lost && upstream?.memberState.kind !== "standby" && !hasNoUpstream && !isPredecessor)
    return createMessage("postgresql/may-follow-another", { ...facts, upstream: formatUpstreamName(state, servers) });
  return lost.controlFile.kind === "value" ? checkStandbyData(standby, lost, lost.controlFile.value) : null;
}

function checkStandbyData(
  standby: ReturnType<typeof listStandbys>[number],
  lost: Server,
  { systemIdentifier, isShutDown, checkpointBytes }: Extract<Server["controlFile"], { kind: "value" }>["value"],
): Message | null {
  const { member, memberState } = standby;
  if (memberState.state.systemIdentifier !== systemIdentifier)
    return createMessage("postgresql/other-cluster", { member, primary: lost.member });
  // This check needs a clean shutdown, because a crashed server's control file does not show where its WAL ends.
  return isShutDown &&
    compareTimelines(standby, lost) >= 0 &&
    (getReceivedWalPosition(standby) ?? 0) - checkpointBytes > maxCheckpointRecordBytes
    ? createMessage("postgresql/has-other-wal", { member })
    : null;
}
