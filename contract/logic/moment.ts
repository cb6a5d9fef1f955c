import type { Finding, Level } from "../model/health";
import type { Episode, Past } from "../model/past";

/** What Evenkeel knew about a cluster at a point in time. */
export interface Moment {
  /** Null if the cluster was not monitored at that time. */
  readonly level: Level | null;
  /** The active findings, each with the parameters that it had when it was first raised. */
  readonly findings: readonly Finding[];
  /** Roles by member. A member is absent if its role could not be read. */
  readonly roles: ReadonlyMap<string, string>;
}

/** Returns the state of a cluster at `atMs`, without any information that was learned later. */
export function momentOf({ episodes, watched }: Pick<Past, "episodes" | "watched">, atMs: number): Moment {
  // While monitoring continues, the last reading remains valid until the next one.
  const goesOn = episodes.some((one) => one.end === "lasts" && wasSo(one, atMs));
  const wasWatched = goesOn || watched.some(({ fromMs, untilMs }) => fromMs <= atMs && atMs <= untilMs);
  const told = wasWatched ? episodes.filter((one) => wasSo(one, atMs)).map((one) => one.told) : [];
  return {
    level: told.flatMap((one) => (one.kind === "level" ? [one.level] : [])).at(-1) ?? null,
    findings: told.flatMap((one) => (one.kind === "finding" ? [one.finding] : [])),
    roles: new Map(told.flatMap((one) => (one.kind === "role" ? [[one.member, one.role] as const] : []))),
  };
}

/**
 * If the end was observed, `untilMs` is the first poll without the event and is excluded. Otherwise it is the last poll
 * with the event and is included. An ongoing episode has no end.
 */
function wasSo({ fromMs, untilMs, end }: Episode, atMs: number): boolean {
  return fromMs <= atMs && (end === "lasts" || (end === "over" ? atMs < untilMs : atMs <= untilMs));
}
