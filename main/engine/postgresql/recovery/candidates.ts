import { createMessage, type Message } from "../../../../contract/i18n/message";
import { rankPromotionCandidates } from "../../shared/safety/candidate-ranking";
import { isLoopback } from "../../shared/network/loopback";
import {
  isDelayedStandby,
  isReplayPaused,
  getReceivedWalPosition,
  listStandbys,
  type PostgresServerSnapshot,
  type PostgresClusterSnapshot,
} from "../snapshot";
import { compareTimelines } from "../history/timelines";

/**
 * Returns true if the standby's WAL replay is paused or has an apply delay. Such a standby is never promoted
 * automatically, because an operator deliberately keeps it behind.
 */
export function isPausedOrDelayed(server: PostgresServerSnapshot): boolean {
  return isReplayPaused(server) || isDelayedStandby(server);
}

/**
 * Sorts the standbys by preference: those that are not paused, delayed or short of a setting first, then by latest
 * timeline, then by most WAL received.
 */
export function rankStandbys(
  snapshot: PostgresClusterSnapshot,
  listPenalties: (standby: PostgresServerSnapshot) => readonly number[] = () => [],
): ReturnType<typeof listStandbys> {
  return rankPromotionCandidates<ReturnType<typeof listStandbys>[number]>(listStandbys(snapshot), {
    isPromotable: (standby) => !isPausedOrDelayed(standby) && findSettingLowerThanPrimary(snapshot, standby) === null,
    listPenalties,
    compareData: (one, other) =>
      compareTimelines(one, other) || (getReceivedWalPosition(one) ?? 0) - (getReceivedWalPosition(other) ?? 0),
  });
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
