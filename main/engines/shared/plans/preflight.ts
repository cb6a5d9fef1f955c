import type { MessageCode, Message } from "../../../../contract/i18n/message";

/**
 * Simulates outages by altering a copy of the cluster's real probe results, so that recoveries can be planned as a
 * test. Nothing is sent to a host.
 */
export interface OutageSimulator<S> {
  readonly now: S;
  /**
   * Returns a snapshot in which these members' processes have exited while their hosts stay reachable. `liveness` holds
   * engine-specific fields to add to each simulated "process not running" result.
   */
  kill(members: readonly string[], liveness?: object): S;
  /** Simulates these members' hosts being unreachable. */
  disconnect(members: readonly string[]): S;
}

export interface SimulatedOutage<S> {
  /** The description of the simulated outage. */
  readonly scenario: Message;
  readonly snapshot: S;
  /**
   * The recovery actions that must be possible during this simulated outage. Each is tested on its `targets`, or on all
   * targets that it offers if `targets` is omitted.
   */
  readonly recoveries: readonly { readonly action: string; readonly targets?: readonly string[] }[];
}

/**
 * Tells the preflight check which of an engine's recoveries to test, and under which simulated outages. Recoveries that
 * automatically start a stopped member are always tested.
 */
export interface EnginePreflightConfig<S> {
  /**
   * The IDs of the recovery actions that must be possible on a healthy cluster. If one of them is blocked, the
   * preflight check reports a setup problem.
   */
  readonly routine: readonly string[];
  /**
   * The codes of messages that block an action only because its target is currently the leader. The preflight check
   * ignores them, because they do not indicate a setup problem.
   */
  readonly roleBlockers?: readonly MessageCode[];
  /** The IDs of the recovery actions that cannot be planned without options from the operator, and so are not tested. */
  readonly needOptions?: readonly string[];
  /**
   * Returns the outages to simulate, so that recoveries that are possible only after a failure can be tested. Each
   * outage includes what the surviving servers would report. The snapshot type `T` is generic because wrappers around
   * an engine add fields to its snapshot.
   */
  outages?<T extends S>(simulator: OutageSimulator<T>): readonly SimulatedOutage<T>[];
}

/**
 * Returns a copy of a probe result with `change` applied to its value. A failed result has no value and is returned
 * unchanged.
 */
export function mapProbeResultValue<R extends { readonly kind: string }>(
  reading: R,
  change: (value: Extract<R, { value: unknown }>["value"]) => Extract<R, { value: unknown }>["value"],
): R {
  return "value" in reading ? { ...reading, value: change(reading.value) } : reading;
}
