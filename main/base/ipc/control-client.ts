import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Duplex } from "node:stream";
import type { Message } from "../../../contract/i18n/message";
import type { EventName, RequestName } from "../../../contract/ipc/channel-names";
import type { RequestInput, RequestReply } from "../../../contract/ipc/channels";
import { isLockHeld } from "../store/lock";
import {
  type ControlAnswer,
  type TransferredFile,
  controlMessageSchema,
  controlSocketInfoFile,
  controlSocketInfoSchema,
  createFailure,
  parseJson,
  receiveJsonLines,
  sendJsonLine,
} from "./control-protocol";
import type { BackendApi, CoreListener } from "./port";

export interface ControlClient extends BackendApi {
  /** Never rejects. Nothing is queued or sent again after the stream has closed. */
  send(name: string, argument?: unknown, file?: TransferredFile): Promise<ControlAnswer>;
}

/** Returns true if the app, `watch` or another command holds the journal lock of this data directory. */
export function isJournalInUse(directory: string): boolean {
  return isLockHeld(join(directory, "journal.lock"));
}

export function readControlInfo(directory: string): ReturnType<typeof controlSocketInfoSchema.parse> | null {
  return parseJson(readFileSync(join(directory, controlSocketInfoFile), "utf8"), controlSocketInfoSchema);
}

/** Talks to a core in another process. `lostMessage` answers the requests that the stream's end cuts off. */
export function createControlClient(stream: Duplex, token: string, lostMessage: Message): ControlClient {
  const lost = { reply: createFailure("unavailable", lostMessage) };
  const waiting = new Map<number, (answer: ControlAnswer) => void>();
  const listeners = new Set<CoreListener>();
  let lastId = 0;
  let isClosed = false;
  receiveJsonLines(stream, controlMessageSchema, (message) => {
    if (isClosed) return;
    if ("event" in message)
      return listeners.forEach((listener) => listener(message.event as EventName, message.payload as never));
    waiting.get(message.id)?.(message as ControlAnswer);
    waiting.delete(message.id);
  });
  // An SSH channel reports its closing only when the other side confirms it.
  function close(): void {
    if (isClosed) return;
    isClosed = true;
    stream.destroy();
    for (const settle of waiting.values()) settle(lost);
    for (const listener of listeners) listener("core:state", { state: "stopped" });
  }
  stream.once("close", close).once("end", close);
  const send: ControlClient["send"] = (name, argument, file) =>
    new Promise((resolve) => {
      if (isClosed) return resolve(lost);
      lastId += 1;
      waiting.set(lastId, resolve);
      sendJsonLine(stream, { token, id: lastId, name, argument, file });
    });
  return {
    send,
    handle: async <N extends RequestName>(name: N, argument: RequestInput<N>) =>
      (await send(name, argument)).reply as RequestReply<N>,
    // The process at the other end detects system sleep itself.
    power: () => undefined,
    onEvent: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    close: () => Promise.resolve(close()),
  };
}
