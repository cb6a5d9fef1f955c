import type { MessageCode, Message } from "../../../contract/i18n/message";

/** Builds simulated snapshots from the cluster's real readings. Nothing is sent to a host. */
export interface OutageSimulator<S> {
  readonly now: S;
  /**
   * Simulates these members' processes having exited while their hosts stay reachable. Other members' readings are
   * unchanged. `liveness` contains the fields that the engine's liveness probe reports only for a stopped server.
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
 * Describes what the preflight check plans for an engine. Recoveries of the automatic kind `start` are always checked
 * for each member and need not be listed.
 */
export interface PreflightSupport<S> {
  /** Recoveries that must be possible on a healthy cluster, so any blocker indicates a setup problem. */
  readonly routine: readonly string[];
  /**
   * Blockers that only require moving the leader role first. A target with such a blocker does not count as blocked.
   */
  readonly roleBlockers?: readonly MessageCode[];
  /**
   * Returns the simulated outages for the engine's other recoveries, including what the surviving members would report.
   * `T` allows wrappers to extend the snapshot.
   */
  outages?<T extends S>(simulator: OutageSimulator<T>): readonly SimulatedOutage<T>[];
}

/** Changes the value of a reading, if it has one. */
export function alterReading<R extends { readonly kind: string }>(
  reading: R,
  change: (value: Extract<R, { value: unknown }>["value"]) => Extract<R, { value: unknown }>["value"],
): R {
  return "value" in reading ? { ...reading, value: change(reading.value) } : reading;
}
