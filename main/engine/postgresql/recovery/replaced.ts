import { sentence, type Sentence } from "../../../../contract/i18n/message";
import {
  followsArchive,
  receivedBytes,
  standbysOf,
  upstreamName,
  upstreamOf,
  wasStandby,
  type Server,
  type ServersSnapshot,
} from "../snapshot";
import { compareTimelines } from "../timelines";
import { isOlderThan } from "../versions";

/** A generous upper bound for the size of a checkpoint record, which is a few hundred bytes plus a page header. */
export const longestRecordBytes = 1 << 20;

/**
 * Returns evidence that another server replaced the stopped primary, even if that server is now down too, or null if
 * there is none. Readings that are collected only during a recovery are used when available.
 */
export function whyReplaced(snapshot: ServersSnapshot, lost: Server): Sentence | null {
  const others = snapshot.servers.filter((one) => one !== lost);
  const told = [
    ...standbysOf(snapshot).map((one) => whyFollowsAnother(one, lost, snapshot.servers)),
    ...others.map((one) => whyLater(one, lost)),
  ];
  return told.find((one) => one !== null) ?? null;
}

/**
 * Like `whyReplaced`, but also returns a reason if a required reading is missing, because a replacement cannot be ruled
 * out then. A single server cannot have been replaced.
 */
export function whyPerhapsReplaced(snapshot: ServersSnapshot, lost: Server): Sentence | null {
  if (snapshot.servers.length === 1) return null;
  const unread = [lost.controlFile, ...snapshot.servers.map(({ latestTimeline }) => latestTimeline)].find(
    ({ kind }) => kind !== "value",
  );
  return whyReplaced(snapshot, lost) ?? (unread !== undefined && unread.kind !== "value" ? unread.reason : null);
}

/**
 * Checks the other server's timeline history. Only a promotion creates a timeline, and the promoted server and its
 * standbys keep the history file permanently.
 */
function whyLater(other: Server, lost: Server): Sentence | null {
  if (other.latestTimeline.kind !== "value" || lost.latestTimeline.kind !== "value") return null;
  const [timeline, own] = [other.latestTimeline.value, lost.latestTimeline.value];
  const facts = { member: other.member, primary: lost.member };
  if (timeline > own) return sentence("postgresql/knows-later-timeline", { ...facts, timeline });
  // A replaced primary has an older timeline than its successor. If the timelines are equal, either server could have
  // been the last primary.
  const mayHaveBeenPrimary = other.standing.kind === "stopped" && !wasStandby(other);
  return mayHaveBeenPrimary && timeline === own ? sentence("postgresql/either-was-primary", facts) : null;
}

function whyFollowsAnother(
  standby: ReturnType<typeof standbysOf>[number],
  lost: Server,
  servers: readonly Server[],
): Sentence | null {
  const { member, standing } = standby;
  const { state } = standing;
  const facts = { member, primary: lost.member };
  if (state.activity === null) return sentence("postgresql/sessions-not-seen");
  // Before 12 a standby without a receiver does not show its upstream. The history files of all members still show any promotion.
  if (isOlderThan(standby, 12) && state.receiver === null)
    return lost.controlFile.kind === "value" ? whyOtherData(standby, lost, lost.controlFile.value) : null;
  if (state.primaryConnection === null) return sentence("postgresql/connection-not-readable", { member });
  const upstream = upstreamOf(state, servers);
  if (upstream === lost && state.receiver?.status === "streaming")
    return sentence("postgresql/standby-still-receives", facts);
  const followsNobody = state.receiver === null && (followsArchive(state) || state.primaryConnection === "");
  // The standby missed the failover from that server.
  const isPredecessor = upstream !== null && compareTimelines(upstream, lost) < 0;
  if (upstream !== lost && upstream?.standing.kind !== "standby" && !followsNobody && !isPredecessor)
    return sentence("postgresql/may-follow-another", { ...facts, upstream: upstreamName(state, servers) });
  return lost.controlFile.kind === "value" ? whyOtherData(standby, lost, lost.controlFile.value) : null;
}

function whyOtherData(
  standby: ReturnType<typeof standbysOf>[number],
  lost: Server,
  { systemIdentifier, isShutDown, checkpointBytes }: Extract<Server["controlFile"], { kind: "value" }>["value"],
): Sentence | null {
  const { member, standing } = standby;
  if (standing.state.systemIdentifier !== systemIdentifier)
    return sentence("postgresql/other-cluster", { member, primary: lost.member });
  // This check needs a clean shutdown, because a crashed server's control file does not show where its WAL ends.
  return isShutDown &&
    compareTimelines(standby, lost) >= 0 &&
    (receivedBytes(standby) ?? 0) - checkpointBytes > longestRecordBytes
    ? sentence("postgresql/has-other-wal", { member })
    : null;
}
