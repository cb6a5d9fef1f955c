import type { Socket } from "node:net";
import { createInterface } from "node:readline";
import { z } from "zod";

/**
 * The file in the data directory that holds the control socket's address and token. Only its owner can read it. Only
 * the process that holds the journal lock may run recoveries, so it serves this socket to let the CLI use its runner.
 * Each message is one line of JSON.
 */
export const controlFile = "control.json";
export const controlFileSchema = z.object({ address: z.string(), token: z.string() });

export const controlRequestSchema = z.object({
  token: z.string(),
  id: z.number(),
  name: z.string(),
  argument: z.unknown().optional(),
});

export const controlMessageSchema = z.union([
  z.object({ id: z.number(), reply: z.unknown() }),
  z.object({ event: z.string(), payload: z.unknown() }),
]);

export function sendLine(socket: Socket, message: object): void {
  if (socket.writable) socket.write(`${JSON.stringify(message)}\n`);
}

/** Calls `receive` for each message. An invalid message or a socket error closes the connection. */
export function receiveLines<T>(socket: Socket, schema: z.ZodType<T>, receive: (message: T) => void): void {
  const lines = createInterface({ input: socket });
  lines.on("error", () => socket.destroy());
  socket.on("error", () => socket.destroy());
  lines.on("line", (line) => {
    const message = parseJson(line, schema);
    if (message === null) socket.destroy();
    else if (!socket.destroyed) receive(message);
  });
}

export function parseJson<T>(text: string, schema: z.ZodType<T>): T | null {
  try {
    return schema.safeParse(JSON.parse(text)).data ?? null;
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}
