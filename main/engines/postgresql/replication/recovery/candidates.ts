import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { isLoopback } from "../../../shared/network/loopback";
import {
  hasStandbySignalFile,
  isDelayedStandby,
  isReplayPaused,
  getReceivedWalPosition,
  listStandbys,
  type PostgresServerSnapshot,
  type PostgresClusterSnapshot,
} from "../snapshot";
import { compareTimelines } from "../model/history/timelines";

/**
 * Returns true if the standby's WAL replay is paused or has an apply delay. Such a standby is never promoted
 * automatically, because an operator deliberately keeps it behind.
 */
export function isPausedOrDelayed(server: PostgresServerSnapshot): boolean {
  return isReplayPaused(server) || isDelayedStandby(server);
}

/** The standbys are read one after another, so under load a difference of up to one WAL segment means nothing. */
const readingSkewBytes = 16 << 20;

/** Returns how much less WAL a streaming standby has received than the most advanced one, if the reading's timing explains it. */
export function findApparentDeficitBytes(
  snapshot: PostgresClusterSnapshot,
  standby: PostgresServerSnapshot,
): number | null {
  const { memberState } = standby;
  if (memberState.kind !== "standby" || memberState.state.receiver?.status !== "streaming") return null;
  const latest = Math.max(...snapshot.servers.map((server) => getReceivedWalPosition(server) ?? 0));
  const deficitBytes = latest - (getReceivedWalPosition(standby) ?? 0);
  return deficitBytes <= readingSkewBytes ? deficitBytes : null;
}

/**
 * Returns an error message if a setting such as max_connections is lower on the standby than on the primary. Such a
 * standby cannot replay all WAL, and shuts down if it is promoted. If the primary's settings are unknown, a paused
 * standby is compared with the other standbys.
 */
export function findSettingLowerThanPrimary(
  { servers }: PostgresClusterSnapshot,
  server: PostgresServerSnapshot,
): Message | null {
  if (server.memberState.kind !== "standby") return null;
  const { limits, receiveBytes, replayBytes } = server.memberState.state;
  const isPaused = isReplayPaused(server);
  if (!isPaused && (receiveBytes ?? 0) <= (replayBytes ?? 0)) return null;
  const [primary] = servers
    .filter(({ lastState }) => lastState?.isInRecovery === false)
    .sort((one, other) => compareTimelines(other, one));
  for (const other of primary === undefined ? (isPaused ? servers : []) : [primary])
    for (const [setting, value] of Object.entries(limits)) {
      const needed = other.lastState?.limits[setting] ?? value;
      if (needed > value)
        return createMessage("postgresql/limit-too-low", {
          member: server.member,
          setting,
          value,
          needed,
          other: other.member,
        });
    }
  return null;
}

/**
 * Lists the standbys that have more WAL or a newer timeline than the promotion target. They would need pg_rewind before
 * they could replicate from it.
 */
export function listStandbysAheadOfTarget(
  snapshot: PostgresClusterSnapshot,
  target: PostgresServerSnapshot,
): readonly PostgresServerSnapshot[] {
  return listStandbys(snapshot).filter(
    (other) =>
      (getReceivedWalPosition(other) ?? 0) > (getReceivedWalPosition(target) ?? 0) ||
      compareTimelines(other, target) > 0,
  );
}

/**
 * Returns a blocker if the candidate listens only on loopback, because the other servers would then be configured to
 * connect to themselves.
 */
export function checkListensBeyondLoopback(
  { servers }: PostgresClusterSnapshot,
  { memberConfig, member }: PostgresServerSnapshot,
): Message | null {
  const { host } = memberConfig.settings;
  return isLoopback(host) && servers.some((other) => !isLoopback(other.memberConfig.settings.host))
    ? createMessage("postgresql/listens-locally", { member, host, setting: "listen_addresses" })
    : null;
}

/** A promotion removes standby.signal, or renames recovery.conf before PostgreSQL 12. The server exits if it cannot. */
export function checkSignalFile(server: PostgresServerSnapshot): Message | null {
  const { member, memberState, liveness } = server;
  if (memberState.kind !== "standby" || liveness.kind !== "value" || liveness.value.isDirectoryClosed) return null;
  return hasStandbySignalFile(server) ? null : createMessage("postgresql/signal-missing", { member });
}
