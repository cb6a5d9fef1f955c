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

/** A checkpoint's record takes some hundred bytes, and the header of a page. */
export const longestRecordBytes = 1 << 20;

/**
 * What speaks for it that another server took the place of a stopped primary, be it one that is gone again; null where nothing does. What only
 * the looks of a recovery read counts as soon as it is there.
 */
export function whyReplaced(snapshot: ServersSnapshot, lost: Server): Sentence | null {
  const others = snapshot.servers.filter((one) => one !== lost);
  const told = [
    ...standbysOf(snapshot).map((one) => whyFollowsAnother(one, lost, snapshot.servers)),
    ...others.map((one) => whyLater(one, lost)),
  ];
  return told.find((one) => one !== null) ?? null;
}

/** The same where it must be shown that nobody did: what was not read shows nothing. A server that is alone has nobody to be replaced by. */
export function whyPerhapsReplaced(snapshot: ServersSnapshot, lost: Server): Sentence | null {
  if (snapshot.servers.length === 1) return null;
  const unread = [lost.controlFile, ...snapshot.servers.map(({ latestTimeline }) => latestTimeline)].find(
    ({ kind }) => kind !== "value",
  );
  return whyReplaced(snapshot, lost) ?? (unread !== undefined && unread.kind !== "value" ? unread.reason : null);
}

/** Only a promotion begins a timeline, and whoever was promoted or followed that one knows of it for good. */
function whyLater(other: Server, lost: Server): Sentence | null {
  if (other.latestTimeline.kind !== "value" || lost.latestTimeline.kind !== "value") return null;
  const [timeline, own] = [other.latestTimeline.value, lost.latestTimeline.value];
  const facts = { member: other.member, primary: lost.member };
  if (timeline > own) return sentence("postgresql/knows-later-timeline", { ...facts, timeline });
  // An old primary that was left lying knows less than the one that replaced it.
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
  // Of one that crashed its files do not tell where it ended.
  return isShutDown &&
    compareTimelines(standby, lost) >= 0 &&
    (receivedBytes(standby) ?? 0) - checkpointBytes > longestRecordBytes
    ? sentence("postgresql/has-other-wal", { member })
    : null;
}
