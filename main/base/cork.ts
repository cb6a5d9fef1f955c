import type { Writable } from "node:stream";

/** Holds back a stream's writes until the current callback and its promise reactions have run, so that they leave together. */
export function corkUntilNextTick(stream: Writable): void {
  if (stream.writableCorked > 0) return;
  stream.cork();
  process.nextTick(() => stream.uncork());
}
