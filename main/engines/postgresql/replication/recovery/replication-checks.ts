import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { doesPromotionResumeReplay } from "../../server/reading/probes";
import {
  isReplayPaused,
  isStreamingFrom,
  getReceivedWalPosition,
  findSolePrimary,
  listStandbys,
  type PostgresServerSnapshot,
  type PostgresClusterSnapshot,
} from "../snapshot";
import { checkSameSystemId } from "../model/history/system-identifiers";
import { compareTimelines } from "../model/history/timelines";
import { isPausedOrDelayed } from "./candidates";
import { maxCheckpointRecordBytes } from "./replacement-checks";
import { findServer } from "../model/server-lookup";

export function checkStreamsFrom(now: PostgresClusterSnapshot, member: string, primaryMember: string): Message | null {
  const primary = findServer(now, primaryMember)?.memberState;
  const standby = findServer(now, member)?.memberState;
  if (primary?.kind !== "primary") return createMessage("postgresql/is-not-primary", { member: primaryMember });
  if (standby?.kind !== "standby") return createMessage("postgresql/is-not-standby", { member });
  return isStreamingFrom(standby.state, primary.state)
    ? null
    : createMessage("postgresql/does-not-stream", { member, primary: primaryMember });
}

export function checkReplayLag(
  snapshot: PostgresClusterSnapshot,
  member: string,
  allowedBytes: number,
): Message | null {
  const written = findSolePrimary(snapshot)?.memberState.state.writeBytes ?? null;
  const memberState = findServer(snapshot, member)?.memberState;
  if (written === null || memberState?.kind !== "standby" || memberState.state.replayBytes === null)
    return createMessage("postgresql/lag-unknown", { member });
  const bytes = written - memberState.state.replayBytes;
  return bytes > allowedBytes ? createMessage("postgresql/too-far-behind", { member, bytes, allowedBytes }) : null;
}

/**
 * Returns a blocker if a streaming standby's receive lag is too high. A standby that is not streaming passes, because
 * the primary's shutdown does not wait for it.
 */
export function checkReceiveLag(
  snapshot: PostgresClusterSnapshot,
  member: string,
  allowedBytes: number,
): Message | null {
  const primary = findSolePrimary(snapshot);
  const server = findServer(snapshot, member);
  const written = primary?.memberState.state.writeBytes ?? null;
  if (primary === null || written === null || server?.memberState.kind !== "standby")
    return createMessage("postgresql/lag-unknown", { member });
  if (!isStreamingFrom(server.memberState.state, primary.memberState.state)) return null;
  const received = getReceivedWalPosition(server);
  if (received === null) return createMessage("postgresql/lag-unknown", { member });
  const bytes = written - received;
  return bytes > allowedBytes ? createMessage("postgresql/too-far-behind", { member, bytes, allowedBytes }) : null;
}

/** Returns a blocker unless the standby has received all WAL of the cleanly stopped old primary. */
export function checkReceivedAllWal(
  now: PostgresClusterSnapshot,
  member: string,
  old: PostgresServerSnapshot | null,
): Message | null {
  const target = findServer(now, member);
  const received = target === null ? null : getReceivedWalPosition(target);
  if (received === null) return createMessage("postgresql/lag-unknown", { member });
  if (old?.controlFile.kind !== "value")
    return old?.controlFile.reason ?? createMessage("postgresql/lag-unknown", { member });
  const { isShutDown, checkpointBytes } = old.controlFile.value;
  if (!isShutDown) return createMessage("postgresql/not-shut-down", { member: old.member });
  // Fail if the standby has WAL far beyond the old primary's shutdown checkpoint. The old primary wrote nothing after
  // that checkpoint, so the extra WAL must have come from a clone of it.
  if (received - checkpointBytes > maxCheckpointRecordBytes)
    return createMessage("postgresql/has-other-wal", { member });
  // The standby has all WAL only if it has received the old primary's last record, the shutdown checkpoint. That record
  // starts at `checkpointBytes`, so the received position must be greater.
  return received > checkpointBytes
    ? null
    : createMessage("postgresql/not-received-all", { member, bytes: checkpointBytes - received + 1 });
}

/** Returns a blocker if a responding standby has received more WAL than the target, because that WAL would be lost. */
export function checkMostAdvancedStandby(
  snapshot: PostgresClusterSnapshot,
  target: PostgresServerSnapshot,
): Message | null {
  const own = getReceivedWalPosition(target);
  if (own === null) return createMessage("postgresql/lag-unknown", { member: target.member });
  for (const other of listStandbys(snapshot)) {
    // Skip a standby with a different system identifier, because its WAL positions are not comparable.
    if (checkSameSystemId(target, other).length > 0) continue;
    // Do not let a paused or delayed standby block the promotion of a normal standby (`target`). If the skipped standby
    // has more WAL than the target, the failover plan warns about data loss instead.
    if (isPausedOrDelayed(other) && !isPausedOrDelayed(target)) continue;
    const later = compareTimelines(other, target);
    if (later > 0)
      return createMessage("postgresql/another-on-later-timeline", { member: target.member, other: other.member });
    if (later < 0) continue;
    const received = getReceivedWalPosition(other);
    if (received === null) return createMessage("postgresql/lag-unknown", { member: other.member });
    if (received > own)
      return createMessage("postgresql/another-has-more", {
        member: target.member,
        other: other.member,
        bytes: received - own,
      });
  }
  return null;
}

/**
 * Returns an error message if WAL replay is paused and the server runs PostgreSQL 12 or older, where a pause prevents
 * promotion. Newer versions resume replay when promoted.
 */
export function findPausedReplayBlocker(server: PostgresServerSnapshot): Message | null {
  const { state, member } = server;
  return isReplayPaused(server) && state.kind === "value" && !doesPromotionResumeReplay(state.value.versionNumber)
    ? createMessage("postgresql/replay-paused-holds", { member })
    : null;
}
