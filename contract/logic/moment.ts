import type { Finding, Level } from "../model/health";
import type { Episode, Past } from "../model/past";

/** What this desktop knew of a cluster at one moment. */
export interface Moment {
  /** Null where nobody looked: nothing is known of it then. */
  readonly level: Level | null;
  /** With the facts each began with. */
  readonly findings: readonly Finding[];
  /** By member; who is not here had no role that could be read. */
  readonly roles: ReadonlyMap<string, string>;
}

/** Pure. Nothing that was learned later is in it. */
export function momentOf({ episodes, watched }: Pick<Past, "episodes" | "watched">, atMs: number): Moment {
  // Between two readings of a watch that goes on what was read last is what is known.
  const goesOn = episodes.some((one) => one.end === "lasts" && wasSo(one, atMs));
  const wasWatched = goesOn || watched.some(({ fromMs, untilMs }) => fromMs <= atMs && atMs <= untilMs);
  const told = wasWatched ? episodes.filter((one) => wasSo(one, atMs)).map((one) => one.told) : [];
  return {
    level: told.flatMap((one) => (one.kind === "level" ? [one.level] : [])).at(-1) ?? null,
    findings: told.flatMap((one) => (one.kind === "finding" ? [one.finding] : [])),
    roles: new Map(told.flatMap((one) => (one.kind === "role" ? [[one.member, one.role] as const] : []))),
  };
}

/** An end that was seen is the first reading without it; any other is the last one with it, and what lasts is so until it is read otherwise. */
function wasSo({ fromMs, untilMs, end }: Episode, atMs: number): boolean {
  return fromMs <= atMs && (end === "lasts" || (end === "over" ? atMs < untilMs : atMs <= untilMs));
}
