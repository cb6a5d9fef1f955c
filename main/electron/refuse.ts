import { requests, type Failure, type RequestName } from "../../contract/ipc/channels";
import { sentence, type Code } from "../../contract/i18n/message";

/** The sender of an IPC request, as reported by Electron. */
export interface Sender {
  /** Whether the sender is the main frame of the app's window. */
  readonly isWindow: boolean;
  readonly url: string;
}

/**
 * Returns the scheme and host of a URL, such as `app://evenkeel`, or null if it has no host. `URL.origin` cannot be
 * used because it is "null" for every custom scheme.
 */
export function originOf(address: string): string | null {
  try {
    const { protocol, host } = new URL(address);
    return host === "" ? null : `${protocol}//${host}`;
  } catch {
    return null;
  }
}

/**
 * Validates an IPC request. Returns null if it comes from the app's window and origin and has a known name and a valid
 * argument; otherwise returns a failure.
 */
export function refuse(origin: string, sender: Sender, name: unknown, argument: unknown): Failure | null {
  if (!sender.isWindow || originOf(sender.url) !== origin) return refused("", "the sender is not the window");
  if (typeof name !== "string" || !Object.hasOwn(requests, name))
    return refused(typeof name === "string" ? name : typeof name, "no such request");
  const checked = requests[name as RequestName].takes.safeParse(argument);
  if (checked.success) return null;
  return refused(name, checked.error.issues.map((issue) => `${issue.path.join(".")}: ${issue.message}`).join("; "));
}

function refused(request: string, problem: string): Failure {
  const facts = { request: request.slice(0, 80), problem: problem.slice(0, 500) };
  return failure("argument-refused", "request/argument-refused", facts);
}

export function failure(kind: Failure["kind"], code: Code, facts: Record<string, string>): Failure {
  return { ok: false, kind, sentence: sentence(code, facts) };
}
