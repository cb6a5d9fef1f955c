import type { Code, Sentence } from "../../../contract/i18n/message";

/** Builds snapshots from the cluster's real readings. Nothing is sent to a host. */
export interface Simulator<S> {
  readonly now: S;
  /**
   * These members' processes are gone and their hosts still answer. The other members' readings are unchanged. `liveness` holds the fields
   * that the engine's liveness probe reports only for a stopped server.
   */
  kill(members: readonly string[], liveness?: object): S;
  /** These members' hosts do not answer. */
  disconnect(members: readonly string[]): S;
}

export interface Outage<S> {
  /** Completes "simulated: ...". */
  readonly scenario: Sentence;
  readonly snapshot: S;
  /** The recoveries that must work in it: on `targets`, or else on every target that they offer. */
  readonly recoveries: readonly { readonly action: string; readonly targets?: readonly string[] }[];
}

/** What the preflight check plans for an engine. Recoveries of the automatic kind `start` are checked for each member without any entry. */
export interface PreflightSupport<S> {
  /** Recoveries that must be possible on a healthy cluster, so that any objection is something missing. */
  readonly routine: readonly string[];
  /** Objections that only say "hand over the leading role first". Such a target is not counted as blocked. */
  readonly roleObjections?: readonly Code[];
  /** Pure. The outages that its other recoveries are for, including what the surviving members would then report. `T` is for wrappers that add to the snapshot. */
  outages?<T extends S>(simulator: Simulator<T>): readonly Outage<T>[];
}

/** Changes the value of a reading, if it has one. */
export function alterReading<R extends { readonly kind: string }>(
  reading: R,
  change: (value: Extract<R, { value: unknown }>["value"]) => Extract<R, { value: unknown }>["value"],
): R {
  return "value" in reading ? { ...reading, value: change(reading.value) } : reading;
}
