import {
  ipcRequests,
  type RequestOutput,
  type RequestReply,
  type RequestName,
  type RequestInput,
} from "../../../contract/ipc/channels";
import { describeInvalidArgument } from "../../../contract/ipc/invalid-argument";
import { createMessage } from "../../../contract/i18n/message";
import { getUserFacingMessage } from "./user-facing-error";
import { RequestError } from "./request-error";

/** Maps each request name to its handler. A missing handler is a compile error. */
export type IpcRequestHandlers = {
  readonly [N in RequestName]: (argument: RequestInput<N>) => Promise<RequestOutput<N>>;
};

/**
 * Validates a request's argument, calls its handler and converts any thrown error into an error reply. The Electron
 * main process also validates arguments, but CLI requests do not pass through it.
 */
export async function dispatchRequest<N extends RequestName>(
  handlers: IpcRequestHandlers,
  name: N,
  argument: RequestInput<N>,
): Promise<RequestReply<N>> {
  const checked = ipcRequests[name].takes.safeParse(argument);
  if (!checked.success)
    return { ok: false, kind: "argument-refused", sentence: describeInvalidArgument(name, checked.error) };
  try {
    const handler: (input: RequestInput<N>) => Promise<RequestOutput<N>> = handlers[name];
    return { ok: true, value: await handler(checked.data as RequestInput<N>) };
  } catch (error) {
    if (error instanceof RequestError) return { ok: false, kind: error.kind, sentence: error.sentence };
    const userMessage = getUserFacingMessage(error);
    if (userMessage !== null) return { ok: false, kind: "refused", sentence: userMessage };
    const problem = error instanceof Error ? error.message : String(error);
    return { ok: false, kind: "internal", sentence: createMessage("request/internal", { problem }) };
  }
}
