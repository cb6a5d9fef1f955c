import type { MessageCode, Message } from "../../../contract/i18n/message";

/** Builds simulated snapshots from the cluster's real readings. Nothing is sent to a host. */
export interface OutageSimulator<S> {
  readonly now: S;
  /**
   * Returns a snapshot in which these members' processes have exited while their hosts stay reachable. `liveness` adds
   * any engine-specific fields to their liveness readings.
   */
  kill(members: readonly string[], liveness?: object): S;
  /** Simulates these members' hosts being unreachable. */
  disconnect(members: readonly string[]): S;
}

export interface SimulatedOutage<S> {
  /** The description of the simulated outage. */
  readonly scenario: Message;
  readonly snapshot: S;
  /** The recoveries that must work during this outage, on `targets` or, by default, on every target that they offer. */
  readonly recoveries: readonly { readonly action: string; readonly targets?: readonly string[] }[];
}

/**
 * Tells the preflight check which of an engine's recoveries to test, and under which simulated outages. Recoveries that
 * automatically start a stopped member are always tested.
 */
export interface PreflightSupport<S> {
  /** Recoveries that must be possible on a healthy cluster, so any blocker indicates a setup problem. */
  readonly routine: readonly string[];
  /**
   * The codes of blocking reasons that the preflight check ignores, because they only mean that the leader role must be
   * moved first.
   */
  readonly roleBlockers?: readonly MessageCode[];
  /**
   * Returns the simulated outages for the engine's other recoveries, including what the surviving members would report.
   * `T` allows wrappers to extend the snapshot.
   */
  outages?<T extends S>(simulator: OutageSimulator<T>): readonly SimulatedOutage<T>[];
}

/** Returns a copy of a reading with `change` applied to its value. A failed reading is returned unchanged. */
export function mapReadingValue<R extends { readonly kind: string }>(
  reading: R,
  change: (value: Extract<R, { value: unknown }>["value"]) => Extract<R, { value: unknown }>["value"],
): R {
  return "value" in reading ? { ...reading, value: change(reading.value) } : reading;
}
