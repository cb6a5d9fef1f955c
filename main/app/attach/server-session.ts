import { type Message, createMessage } from "../../../contract/i18n/message";
import { type RequestName, eventNames } from "../../../contract/ipc/channel-names";
import type { RequestInput, RequestReply } from "../../../contract/ipc/channels";
import { checkBuild } from "../../base/ipc/build";
import { createControlClient } from "../../base/ipc/control-client";
import {
  type ControlAnswer,
  type ServerHello,
  becomeViewerRequest,
  buildSchema,
  createFailure,
  helloSchema,
} from "../../base/ipc/control-protocol";
import { RequestError } from "../../base/ipc/request-error";
import { getUserFacingMessage } from "../../base/ipc/user-facing-error";
import type { BackendApi, CoreDeps, CoreListener } from "../../base/ipc/port";
import type { ServerStream } from "./open-stream";
import { sendWithFiles } from "./transfer-files";

/** One connection to a `watch`. It emits `core:state` when it ends. */
export interface ServerSession extends Pick<BackendApi, "handle" | "close"> {
  readonly hello: ServerHello;
}

const pingEveryMs = 5_000;
const maxSilentPings = 4;
/** A smaller difference between the clocks cannot be told from the network's delay. */
const minClockOffsetMs = 1_000;

export async function startServerSession(
  { shell, attachesAsViewer }: Pick<CoreDeps, "shell" | "attachesAsViewer">,
  server: string,
  { stream, token }: ServerStream,
  emit: CoreListener,
): Promise<ServerSession> {
  const client = createControlClient(stream, token, createMessage("attach/link-lost", { server }));
  let [silentPings, clockOffsetMs] = [0, 0];
  async function sendTimed(name: "hello" | "ping"): Promise<ControlAnswer["reply"]> {
    const sentAt = Date.now();
    const { reply } = await client.send(name);
    const serverMs = reply.ok && (helloSchema.safeParse(reply.value).data?.nowMs ?? reply.value);
    if (typeof serverMs === "number") {
      const offsetMs = Math.min(Math.max(serverMs, sentAt), Date.now()) - serverMs;
      clockOffsetMs = Math.abs(offsetMs) < minClockOffsetMs ? 0 : offsetMs;
    }
    return reply;
  }
  stream.on("data", () => (silentPings = 0));
  const timer = setInterval(
    () => void ((silentPings += 1) > maxSilentPings ? client.close() : sendTimed("ping")),
    pingEveryMs,
  );
  client.onEvent((name, payload) => {
    if (name === "core:state") clearInterval(timer);
    if (eventNames.includes(name)) emit(name, shiftDeadlines(payload, clockOffsetMs));
  });
  const lowered = attachesAsViewer === true ? (await client.send(becomeViewerRequest)).reply : null;
  const hello = checkHello(server, lowered?.ok === false ? lowered : await sendTimed("hello"));
  if ("code" in hello) {
    await client.close();
    throw new RequestError("refused", hello);
  }

  async function exchange(name: RequestName, argument: unknown): Promise<ControlAnswer["reply"]> {
    const reply = await sendWithFiles(client, shell, name, argument);
    if (!reply.ok) return reply;
    return { ok: true, value: shiftDeadlines(reply.value, name.endsWith(":then") ? 0 : clockOffsetMs) };
  }

  return {
    hello,
    close: () => client.close(),
    handle: async <N extends RequestName>(name: N, argument: RequestInput<N>) =>
      (await exchange(name, argument).catch((error: unknown) =>
        createFailure("refused", describeAttachError(error)),
      )) as RequestReply<N>,
  };
}

export function describeAttachError(error: unknown): Message {
  return (
    getUserFacingMessage(error) ??
    createMessage("attach/failed", { problem: error instanceof Error ? error.message : String(error) })
  );
}

function checkHello(server: string, reply: ControlAnswer["reply"]): ServerHello | Message {
  if (!reply.ok) return reply.sentence;
  return checkBuild(server, buildSchema.parse(reply.value)) ?? helloSchema.parse(reply.value);
}

/** Converts to this computer's clock the times that decide whether data is stale and when a countdown ends. */
export function shiftDeadlines<T>(value: T, offsetMs: number): T {
  if (offsetMs === 0 || value === undefined) return value;
  const shift = (key: string, part: unknown): unknown =>
    typeof part === "number" && ["takenAt", "startsAt", "expiresAt"].includes(key) ? part + offsetMs : part;
  return JSON.parse(JSON.stringify(value), shift) as T;
}
