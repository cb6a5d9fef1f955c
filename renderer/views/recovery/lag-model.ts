import type { NamedFigure } from "../../../contract/model/health";
import type { History } from "../../../contract/model/history";

export interface Lag {
  readonly bytes: number;
  /** Null where the engine does not tell it. */
  readonly ms: number | null;
}

/**
 * Pure. How far a member is behind in bytes, and then in time; none without the first. A time that is not charted is no lag: Redis tells when it
 * last heard its master, which grows while nothing is written.
 */
export function lagFigures(figures: readonly NamedFigure[]): readonly NamedFigure[] {
  const bytes = figures.find(
    ({ name, charted }) => name.endsWith(".lagBytes") || (name.endsWith(".lag") && charted === "bytes"),
  );
  const times = figures.filter(({ name, charted }) => name.endsWith(".lagTime") && charted === "duration");
  return bytes === undefined ? [] : [bytes, ...times];
}

/** Pure. Of `lagFigures`; null where it cannot be told now. */
export function lagNow(figures: readonly NamedFigure[]): Lag | null {
  const [bytes, ms] = figures.map(({ figure }) => (figure.state === "known" ? Number(figure.value) : undefined));
  return bytes === undefined ? null : lagOf(bytes, ms);
}

/** Pure. Of the series of `lagFigures`, both of the last step in which there was a leader to compare with. */
export function lagLast([bytes, time]: History["series"], untilMs: number): (Lag & { readonly atMs: number }) | null {
  const last = bytes?.points.findLast(({ atMs }) => atMs <= untilMs);
  if (last === undefined) return null;
  const step = time?.points.find(({ atMs }) => atMs === last.atMs);
  // The mean of its minute would make light of a lag that grew. One 0 s in it may be of the moment with the most bytes.
  return { ...lagOf(last.high, step?.low === 0 ? 0 : step?.high), atMs: last.atMs };
}

/** A standby that has replayed all it received says 0 s, however much never reached it. */
function lagOf(bytes: number, ms: number | undefined): Lag {
  return { bytes, ms: ms === undefined || (ms === 0 && bytes > 0) ? null : ms };
}
