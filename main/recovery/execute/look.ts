import type { Cluster } from "../../../contract/model/inventory";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { Clock } from "../../clock";
import type { AnyEngine, Condition, Engine, SettingFields } from "../../engine/engine";
import type { Probes } from "../../probe/probe";
import type { Observer } from "../ports";
import { RecoveryError } from "../recovery-error";
import type { Trust } from "./trust";

export interface LookParts {
  readonly observer: Observer;
  readonly engineOf: (cluster: Cluster) => AnyEngine;
  readonly clock: Clock;
  readonly trust: Trust;
}

/** A fresh observation of a cluster, against which conditions can be checked. */
export interface Look {
  /** Returns a message that describes the first unmet condition, or null if all conditions are met. */
  missing(claims: readonly Condition[]): Sentence | null;
}

/** Readings older than this are not used for recovery decisions. A poll takes a few seconds at most. */
export const readingsLiveMs = 30_000;
const retakes = 3;

/**
 * Polls the cluster, and retries if the computer was suspended or its clock jumped during the poll. Throws
 * RecoveryError if no fresh readings can be obtained.
 */
export async function observeFresh<F extends SettingFields, P extends Probes, S>(
  { observer, clock, trust }: LookParts,
  engine: Engine<F, P, S>,
  cluster: Cluster,
): Promise<S> {
  for (let take = 0; take < retakes; take += 1) {
    const count = trust.count();
    const seen = await observer.observe(engine, cluster);
    const ageMs = clock.nowMs() - seen.takenAt;
    if (ageMs >= 0 && ageMs <= readingsLiveMs && trust.count() === count) return seen.snapshot;
  }
  throw new RecoveryError("refused", sentence("recovery/readings-old"));
}

export function lookAt(parts: LookParts, cluster: Cluster): Promise<Look> {
  return parts.engineOf(cluster).open(async (engine) => lookFrom(engine, await observeFresh(parts, engine, cluster)));
}

/** Creates an observation that checks conditions against the given snapshot. */
export function lookFrom<F extends SettingFields, P extends Probes, S>(engine: Engine<F, P, S>, snapshot: S): Look {
  return {
    missing: (claims) => claims.map((claim) => engine.judge(snapshot, claim)).find((reason) => reason !== null) ?? null,
  };
}
