// The signs by which a routine poll knows that other statements would return what they returned before.
import type { SqlRow } from "../../../../remote/probe/parse/rows";
import type { ProbeReuse, Probes, Reading, Readings, ValueReading } from "../../../../remote/probe/probe";
import type { PostgresqlEngineId } from "../messages";

export interface ChangeSigns {
  /** The time since the server reloaded its configuration, or the session began with the settings of its role and database. */
  readonly configurationAgeMs: number;
  readonly hasSenders: boolean;
  readonly hasSlots: boolean;
  readonly hasPreparedTransactions: boolean;
}

export const changeSignsSelectSql = `round(extract(epoch FROM clock_timestamp() -
  (SELECT greatest(pg_conf_load_time(), min(backend_start)) FROM pg_stat_get_activity(pg_backend_pid()))) * 1000) AS configuration_age_ms,
 EXISTS (SELECT FROM pg_stat_get_wal_senders()) AS has_senders, EXISTS (SELECT FROM pg_replication_slots) AS has_slots,
 EXISTS (SELECT FROM pg_prepared_xact()) AS has_prepared`;

/** Older recordings have none of these columns. */
export function readChangeSigns(row: SqlRow): { readonly signs?: ChangeSigns } {
  if (!row.has("configuration_age_ms")) return {};
  return {
    signs: {
      configurationAgeMs: row.number("configuration_age_ms"),
      hasSenders: row.flag("has_senders"),
      hasSlots: row.flag("has_slots"),
      hasPreparedTransactions: row.flag("has_prepared"),
    },
  };
}

interface StateWithSigns {
  readonly isInRecovery: boolean;
  readonly signs?: ChangeSigns;
}

/** For what is read from the host's files, which can change without any sign in the server. */
export const fileReuseMs = 30_000;
export const settingsReuseMs = 300_000;

/**
 * Reuses a value while the server keeps its role and has neither restarted nor reloaded. `isStillTrue` adds what the
 * value itself must satisfy.
 */
export function reuseUntilReload<T>(
  engine: PostgresqlEngineId,
  forMs: number,
  isStillTrue: (value: T, state: Required<StateWithSigns>) => boolean = () => true,
): ProbeReuse<T> {
  return {
    forMs,
    isUnchanged: ({ value, evidence }, others, othersBefore) => {
      const [now, before] = [findState(engine, others), findState(engine, othersBefore)];
      if (now?.value.signs === undefined || now.value.isInRecovery !== before?.value.isInRecovery) return false;
      const { isInRecovery, signs } = now.value;
      const loadedAtMs = now.evidence.takenAt - signs.configurationAgeMs;
      return loadedAtMs < evidence.takenAt - evidence.tookMs && isStillTrue(value, { isInRecovery, signs });
    },
  };
}

/** Reuses an empty list while the server says that it is empty. */
export function reuseWhileEmpty<T>(
  engine: PostgresqlEngineId,
  sign: Exclude<keyof ChangeSigns, "configurationAgeMs">,
): ProbeReuse<readonly T[]> {
  return reuseUntilReload(engine, settingsReuseMs, (rows, { signs }) => rows.length === 0 && !signs[sign]);
}

function findState(engine: PostgresqlEngineId, readings: Readings<Probes>): ValueReading<StateWithSigns> | null {
  const state = readings[engine === "patroni" ? "server" : "state"] as Reading<StateWithSigns> | undefined;
  return state?.kind === "value" ? state : null;
}
