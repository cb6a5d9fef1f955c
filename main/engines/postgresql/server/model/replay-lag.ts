// How far a standby's replay is behind its schedule, with or without Patroni.

/**
 * SQL for the age of a standby's last replayed transaction in milliseconds, or 0 if all received WAL has been replayed. `r` is
 * pg_stat_wal_receiver, whose send and receipt times correct the age for clock skew.
 */
export const replayLagSql = `CASE WHEN pg_is_in_recovery() THEN CASE WHEN pg_last_wal_receive_lsn() = pg_last_wal_replay_lsn() THEN 0
  ELSE round(extract(epoch FROM clock_timestamp() - (r.last_msg_receipt_time - r.last_msg_send_time)
   - pg_last_xact_replay_timestamp()) * 1000) END END`;

export interface ReplayTiming {
  /**
   * The configured recovery_min_apply_delay. Before PostgreSQL 12 it is not visible through SQL and is treated as 0.
   */
  readonly delayMs: number;
  /** True while that delay holds a commit back. False also if the role may not see other sessions. */
  readonly awaitsDelay: boolean;
  /** The result of `replayLagSql`. Null if there is no WAL receiver or no transaction has been replayed yet. */
  readonly lagMs: number | null;
}

/** Returns true if WAL that had been received by the previous poll has still not been replayed. */
export function hasReplayStalled(receivedBeforeBytes: number | null, replayedBytes: number | null): boolean {
  return receivedBeforeBytes !== null && replayedBytes !== null && replayedBytes < receivedBeforeBytes;
}

/**
 * Returns the lag beyond the configured delay. After a time without commits, the last replayed transaction is old although
 * nothing is late. So the lag counts only if replay has stalled, and not because the next commit is waiting for its time.
 */
export function measureOverdueReplayMs({ lagMs, delayMs, awaitsDelay }: ReplayTiming, isStalled: boolean): number {
  if (!isStalled || awaitsDelay || lagMs === null) return 0;
  return Math.max(0, lagMs - delayMs);
}
