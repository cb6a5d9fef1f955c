import { ParseError } from "../../../../remote/probe/probe";
import type { Ring } from "../ring";

/**
 * The tokens from `from` (exclusive) to `to` (inclusive). The span wraps around the ring if `to` is not greater than
 * `from`.
 */
export interface TokenSpan {
  readonly from: bigint;
  readonly to: bigint;
}

/** Parses a token range such as `(-1537228672809129308,-768614336404564658]`. */
export function parseTokenSpan(text: string): TokenSpan {
  const found = /^\((-?\d+),(-?\d+)\]$/.exec(text);
  if (found === null) throw new ParseError("a repaired range", text);
  return { from: BigInt(found[1] ?? 0), to: BigInt(found[2] ?? 0) };
}

export const formatTokenSpan = ({ from, to }: TokenSpan): string => `(${from},${to}]`;

/** Returns the number of tokens in a span. A span that ends where it starts covers the whole ring. */
const getSpanWidth = ({ from, to }: TokenSpan): bigint => BigInt.asUintN(64, to - from - 1n) + 1n;

export function isTokenSpanWithin(inner: TokenSpan, outer: TokenSpan): boolean {
  return (
    outer.from === outer.to || BigInt.asUintN(64, inner.from - outer.from) + getSpanWidth(inner) <= getSpanWidth(outer)
  );
}

/**
 * Splits each token range into equal subranges, about `count` in total. No subrange crosses a token, because Cassandra
 * can repair a range only if it has a single set of replicas.
 */
export function splitIntoSubranges({ ranges }: Ring, count: number): readonly (readonly TokenSpan[])[] {
  return ranges.map(({ token: to, share }, at) => {
    const from = ranges.at(at - 1)?.token ?? to;
    const pieces = Math.max(1, Math.round(share * count));
    const bound = (piece: number): bigint =>
      BigInt.asIntN(64, from + (getSpanWidth({ from, to }) * BigInt(piece)) / BigInt(pieces));
    return Array.from({ length: pieces }, (_, piece) => ({ from: bound(piece), to: bound(piece + 1) }));
  });
}
