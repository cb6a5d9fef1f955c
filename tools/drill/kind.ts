import type { Lab } from "../lab/start-lab";
import type { KindFlag, RoundOptions } from "./options";
import type { Stage } from "./stage";

/** A kind of drill supplies only its rounds. The tool starts their lab, and keeps their results. */
export interface DrillKind {
  readonly clusters: readonly string[];
  /** The flags that it takes besides those of every drill. */
  readonly flags: readonly KindFlag[];
  /** Returns the lab's recipe, if its name is not that of the cluster. */
  findRecipe?(cluster: string): string;
  /** Says what a seed draws. Throws if the options name something that the cluster does not have. */
  describeRound(cluster: string, seed: number, options: RoundOptions): string;
  /** Prepares a new lab, and returns the function that plays one round on it. */
  prepare(site: Site): Promise<(stage: Stage, seed: number) => Promise<RoundOutcome>>;
}

export interface Site {
  readonly lab: Lab;
  readonly cluster: string;
  readonly options: RoundOptions;
  /** Registers a cleanup that runs before the lab stops. */
  defer(cleanUp: () => Promise<unknown>): void;
}

export interface RoundOutcome {
  /** What went wrong. The round has passed if there is nothing. */
  readonly failures: readonly string[];
  /** The summary adds these up by name. */
  readonly counts: Readonly<Record<string, number>>;
  /** The summary gives the median of each. */
  readonly timesMs?: Readonly<Record<string, number>>;
  /** Printed below the round's verdict. */
  readonly remarks?: readonly string[];
  /** Kept in the results file only. */
  readonly details?: unknown;
  /** True if the next round needs a new lab. */
  readonly isClusterBroken?: boolean;
}

/** Counts how often each name occurs. */
export function countNames(names: readonly string[]): Readonly<Record<string, number>> {
  const counts: Record<string, number> = {};
  for (const name of names) counts[name] = (counts[name] ?? 0) + 1;
  return counts;
}

/** Returns the name of each failure that has happened. */
export function listFailures(hasHappened: Readonly<Record<string, boolean>>): readonly string[] {
  return Object.keys(hasHappened).filter((name) => hasHappened[name]);
}
