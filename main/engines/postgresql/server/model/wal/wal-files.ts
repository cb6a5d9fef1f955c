/**
 * Shell functions for a range of WAL. They need `wal` (the directory), `timeline`, `size` (of a segment) and `to`.
 * `each_piece FROM COMMAND` runs the command for each segment, with `name`, `offset` and `length` set. `print_piece` is one.
 */
export const walRangeFunctions = `each_piece() { at=$1; while [ "$at" -lt "$to" ]; do
 name=$(printf %08X%08X%08X "$timeline" $((at >> 32)) $(((at & 4294967295) / size))); offset=$((at % size))
 length=$((size - offset)); [ $((at + length)) -le "$to" ] || length=$((to - at))
 "$2" || return; at=$((at + length)); done; }
print_piece() { [ -r "$wal/$name" ] && tail -c +$((offset + 1)) "$wal/$name" | head -c "$length"; }`;

export const walPageBytes = 8192;

/** Returns the position at which a segment such as `000000020000000000000004` begins. */
export function getSegmentStartBytes(name: string, segmentBytes: number): number {
  return Number.parseInt(name.slice(8, 16), 16) * 2 ** 32 + Number.parseInt(name.slice(16, 24), 16) * segmentBytes;
}

/** Returns the name of the segment that holds a position. */
export function getSegmentName(timeline: number, bytes: number, segmentBytes: number): string {
  const parts = [timeline, Math.floor(bytes / 2 ** 32), Math.floor((bytes % 2 ** 32) / segmentBytes)];
  return parts.map((part) => part.toString(16).toUpperCase().padStart(8, "0")).join("");
}
