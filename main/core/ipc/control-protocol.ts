import type { Socket } from "node:net";
import { createInterface } from "node:readline";
import { z } from "zod";

/**
 * The name of the file that holds the control socket's address and access token, readable only by its owner. The CLI
 * uses the socket to run recoveries through the process that holds the journal lock. Each socket message is one line of
 * JSON.
 */
export const controlSocketInfoFile = "control.json";
export const controlSocketInfoSchema = z.object({ address: z.string(), token: z.string() });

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

export function sendJsonLine(socket: Socket, message: object): void {
  if (socket.writable) socket.write(`${JSON.stringify(message)}\n`);
}

/**
 * Reads newline-delimited JSON from a socket and calls `receive` for each message. An invalid message or a socket error
 * closes the connection.
 */
export function receiveJsonLines<T>(socket: Socket, schema: z.ZodType<T>, receive: (message: T) => void): void {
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
