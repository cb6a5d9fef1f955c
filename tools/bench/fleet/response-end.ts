// Tells the replaying proxy when a real server has answered a request.
import { once } from "node:events";
import type { Readable } from "node:stream";

const quietMs = 400;
const [startup, query, sync, readyForQuery] = ["", "Q", "S", "Z"];

export async function waitForQuiet(stream: Readable): Promise<void> {
  await once(stream, "data");
  await new Promise((resolve) => {
    const timer = setTimeout(resolve, quietMs);
    stream.on("data", () => timer.refresh());
  });
}

/**
 * Waits for the result of every statement in a request. A busy server pauses between pipelined statements, and a response
 * that was cut at a pause would give each later statement the rows of another.
 */
export function waitForPostgresResults(stream: Readable, request: Buffer): Promise<void> {
  const expectedCount = listMessageTypes(request).filter((type) => [startup, query, sync].includes(type)).length;
  if (expectedCount === 0) return Promise.resolve();
  return new Promise((resolve) => {
    let received = Buffer.alloc(0);
    const collect = (chunk: Buffer): void => {
      received = Buffer.concat([received, chunk]);
      if (listMessageTypes(received).filter((type) => type === readyForQuery).length < expectedCount) return;
      stream.off("data", collect);
      resolve();
    };
    stream.on("data", collect);
  });
}

/** Lists the complete messages. Each has a letter and a length, except the startup message, which has no letter. */
function listMessageTypes(bytes: Buffer): readonly string[] {
  const types: string[] = [];
  for (let at = 0; at + 5 <= bytes.length;) {
    const type = bytes[at] === 0 ? startup : bytes.toString("latin1", at, at + 1);
    at += type.length + Math.max(4, bytes.readUInt32BE(at + type.length));
    if (at <= bytes.length) types.push(type);
  }
  return types;
}
