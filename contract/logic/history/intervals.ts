import { type EventActivePeriod, type TimeInterval, intervalsOverlap } from "../../model/history/event-history";

export type EndedInterval = Omit<EventActivePeriod, "told">;

/** Joins the intervals that overlap or are at most `gapMs` apart. */
export function uniteIntervals(intervals: readonly EndedInterval[], gapMs = 0): readonly EndedInterval[] {
  const united: EndedInterval[] = [];
  for (const { fromMs, untilMs, end } of intervals.toSorted(compareByStart)) {
    const last = united.at(-1);
    if (last === undefined || fromMs > last.untilMs + gapMs) united.push({ fromMs, untilMs, end });
    else if (untilMs > last.untilMs || end === "lasts")
      united[united.length - 1] = { ...last, untilMs: Math.max(untilMs, last.untilMs), end };
  }
  return united;
}

export function compareByStart(one: TimeInterval, other: TimeInterval): number {
  return one.fromMs - other.fromMs;
}

export function sumLengthsMs(intervals: readonly TimeInterval[]): number {
  return intervals.reduce((sum, { fromMs, untilMs }) => sum + untilMs - fromMs, 0);
}

/** Sums the parts of intervals that lie within a window. */
export function sumOverlapMs(intervals: readonly TimeInterval[], window: TimeInterval): number {
  return intervals.reduce(
    (sum, one) => sum + Math.max(0, Math.min(one.untilMs, window.untilMs) - Math.max(one.fromMs, window.fromMs)),
    0,
  );
}

/**
 * Returns true if `part` shares some time with `whole`, and does not merely touch it. A state that one poll saw has no
 * length. At the end of `whole`, it belongs to it unless that poll ended it.
 */
export function sharesTime(part: TimeInterval, whole: EndedInterval): boolean {
  if (part.fromMs < part.untilMs && whole.fromMs < whole.untilMs) return intervalsOverlap(part, whole, -1);
  const follows = whole.end === "over" && whole.fromMs < whole.untilMs && part.fromMs >= whole.untilMs;
  const precedes = part.fromMs < part.untilMs && part.untilMs <= whole.fromMs;
  return intervalsOverlap(part, whole) && !follows && !precedes;
}

/** Cuts the pieces at the edges of the layers, and changes each part that a layer covers. Null removes the part. */
export function overlay<Piece extends EndedInterval, Layer extends EndedInterval>(
  pieces: readonly Piece[],
  layers: readonly Layer[],
  change: (part: Piece, layer: Layer) => Piece | null,
): readonly Piece[] {
  if (layers.length === 0) return pieces;
  return pieces.flatMap((piece) => {
    const near = layers.filter((layer) => intervalsOverlap(layer, piece));
    if (near.length === 0) return piece;
    return split(piece, near).flatMap((part) => {
      const covering = near.filter((layer) => isCovered(part, layer));
      return covering.reduce<Piece | null>((changed, layer) => changed && change(changed, layer), part) ?? [];
    });
  });
}

function isCovered(part: TimeInterval, layer: EndedInterval): boolean {
  return part.fromMs >= layer.fromMs && part.untilMs <= layer.untilMs && sharesTime(part, layer);
}

function split<Piece extends EndedInterval>(piece: Piece, layers: readonly TimeInterval[]): readonly Piece[] {
  const edgesMs = new Set(layers.flatMap(({ fromMs, untilMs }) => [fromMs, untilMs]));
  const innerMs = [...edgesMs]
    .filter((atMs) => atMs > piece.fromMs && atMs < piece.untilMs)
    .sort((one, other) => one - other);
  return [piece.fromMs, ...innerMs].map((fromMs, at) => {
    const untilMs = innerMs[at];
    return untilMs === undefined ? { ...piece, fromMs } : { ...piece, fromMs, untilMs, end: "over" };
  });
}

/** Polls measure no finer, and each page would round in its own way. */
export function toWholeSeconds(ms: number): number {
  return ms === 0 ? 0 : Math.max(1_000, Math.round(ms / 1_000) * 1_000);
}
