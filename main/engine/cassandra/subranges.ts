import { ParseError } from "../../probe/probe";
import type { Ring } from "./ring";

/** After `from`, up to `to`; goes over the end of the ring where `to` is not greater. */
export interface TokenSpan {
  readonly from: bigint;
  readonly to: bigint;
}

/** `(-1537228672809129308,-768614336404564658]` */
export function spanOf(text: string): TokenSpan {
  const found = /^\((-?\d+),(-?\d+)\]$/.exec(text);
  if (found === null) throw new ParseError("a repaired range", text);
  return { from: BigInt(found[1] ?? 0), to: BigInt(found[2] ?? 0) };
}

export const spanText = ({ from, to }: TokenSpan): string => `(${from},${to}]`;

/** One that ends where it begins is the whole ring. */
const widthOf = ({ from, to }: TokenSpan): bigint => BigInt.asUintN(64, to - from - 1n) + 1n;

export function isWithin(inner: TokenSpan, outer: TokenSpan): boolean {
  return outer.from === outer.to || BigInt.asUintN(64, inner.from - outer.from) + widthOf(inner) <= widthOf(outer);
}

/** Each range of the ring in even pieces, about `count` in all. None goes over a token: Cassandra repairs together only what has the same owners. */
export function subrangesOf({ ranges }: Ring, count: number): readonly (readonly TokenSpan[])[] {
  return ranges.map(({ token: to, share }, at) => {
    const from = ranges.at(at - 1)?.token ?? to;
    const pieces = Math.max(1, Math.round(share * count));
    const bound = (piece: number): bigint =>
      BigInt.asIntN(64, from + (widthOf({ from, to }) * BigInt(piece)) / BigInt(pieces));
    return Array.from({ length: pieces }, (_, piece) => ({ from: bound(piece), to: bound(piece + 1) }));
  });
}
