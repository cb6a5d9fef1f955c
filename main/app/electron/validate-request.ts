import { ipcRequests, type RequestFailure, type RequestName } from "../../../contract/ipc/channels";
import { describeInvalidArgument } from "../../../contract/ipc/invalid-argument";
import { createMessage, type MessageCode } from "../../../contract/i18n/message";

/** The sender of an IPC request, as reported by Electron. */
export interface IpcSender {
  /** Whether the sender is the main frame of the app's window. */
  readonly isWindow: boolean;
  readonly url: string;
}

/**
 * Returns the scheme and host of a URL, such as `app://evenkeel`, or null if it has no host. `URL.origin` cannot be
 * used because it is "null" for every custom scheme.
 */
export function parseOrigin(address: string): string | null {
  try {
    const { protocol, host } = new URL(address);
    return host === "" ? null : `${protocol}//${host}`;
  } catch {
    return null;
  }
}

/**
 * Validates an IPC request, and returns a failure or null if the request is valid. A valid request comes from the app's
 * own window and origin, has a known name, and has a valid argument.
 */
export function validateIpcRequest(
  origin: string,
  sender: IpcSender,
  name: unknown,
  argument: unknown,
): RequestFailure | null {
  if (!sender.isWindow || parseOrigin(sender.url) !== origin)
    return createRejection("", "the sender is not the window");
  if (typeof name !== "string" || !Object.hasOwn(ipcRequests, name))
    return createRejection(typeof name === "string" ? name : typeof name, "no such request");
  const checked = ipcRequests[name as RequestName].takes.safeParse(argument);
  if (checked.success) return null;
  return { ok: false, kind: "argument-refused", sentence: describeInvalidArgument(name, checked.error) };
}

function createRejection(request: string, problem: string): RequestFailure {
  const params = { request: request.slice(0, 80), problem: problem.slice(0, 500) };
  return createIpcFailure("argument-refused", "request/argument-refused", params);
}

export function createIpcFailure(
  kind: RequestFailure["kind"],
  code: MessageCode,
  params: Record<string, string>,
): RequestFailure {
  return { ok: false, kind, sentence: createMessage(code, params) };
}
