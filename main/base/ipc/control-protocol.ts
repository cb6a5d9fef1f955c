import type { Duplex } from "node:stream";
import { createInterface } from "node:readline";
import { z } from "zod";
import type { Message } from "../../../contract/i18n/message";
import type { RequestFailure } from "../../../contract/ipc/channels";
import { teamRoleSchema } from "../../../contract/model/ssh/server";

export const buildSchema = z.object({
  version: z.string(),
  commit: z.string().optional(),
  committedAtMs: z.number().optional(),
});

/**
 * The name of the file that holds the control socket's address and access token, readable only by its owner. The CLI
 * uses the socket to run recoveries through the process that holds the journal lock. Each socket message is one line of
 * JSON.
 */
export const controlSocketInfoFile = "control.json";
export const controlSocketInfoSchema = z.object({
  address: z.string(),
  token: z.string(),
  isService: z.boolean().optional(),
  build: buildSchema,
  program: z.object({ path: z.string(), stamp: z.string().nullable() }),
});

/** Leaves a connection only a viewer's rights, for good. */
export const becomeViewerRequest = "become-viewer";

/** The reply to `hello`, which also subscribes a client to all events. */
export const helloSchema = buildSchema.extend({
  /** Whether other code has been installed since the server started. */
  isReplaced: z.boolean(),
  person: z.string(),
  role: teamRoleSchema,
  nowMs: z.number(),
});
export type ServerHello = z.infer<typeof helloSchema>;
export type ClientIdentity = Pick<ServerHello, "person" | "role">;

/** A file that the user chose to import, or that a request produced. A server sends a PDF as the page to print. */
const transferredFileSchema = z.object({ name: z.string(), base64: z.string(), needsPrinting: z.boolean().optional() });
export type TransferredFile = z.infer<typeof transferredFileSchema>;

export interface ControlAnswer {
  readonly reply: { readonly ok: true; readonly value: unknown } | RequestFailure;
  readonly file?: TransferredFile | undefined;
}

export function createFailure(kind: RequestFailure["kind"], sentence: Message): RequestFailure {
  return { ok: false, kind, sentence };
}

export const controlRequestSchema = z.object({
  token: z.string(),
  id: z.number(),
  name: z.string(),
  argument: z.unknown().optional(),
  file: transferredFileSchema.optional(),
});
export type ControlRequest = z.infer<typeof controlRequestSchema>;

export const controlMessageSchema = z.union([
  z.object({ id: z.number(), reply: z.unknown(), file: transferredFileSchema.optional() }),
  z.object({ event: z.string(), payload: z.unknown() }),
]);

export function sendJsonLine(socket: Duplex, message: object): void {
  if (socket.writable) socket.write(`${JSON.stringify(message)}\n`);
}

/**
 * Reads newline-delimited JSON from a socket and calls `receive` for each message. An invalid message or a socket error
 * closes the connection.
 */
export function receiveJsonLines<T>(socket: Duplex, schema: z.ZodType<T>, receive: (message: T) => void): void {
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
