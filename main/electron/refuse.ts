import { requests, type Failure, type RequestName } from "../../contract/ipc/channels";
import { sentence, type Code } from "../../contract/i18n/message";

/** Who puts a request, as Electron tells it. */
export interface Sender {
  /** Whether it is the main frame of the one window. */
  readonly isWindow: boolean;
  readonly url: string;
}

/**
 * Scheme and host of an address, such as `app://evenkeel`; null for what has none. `URL.origin` is "null" for every scheme that browsers do
 * not define, so two of those are always equal.
 */
export function originOf(address: string): string | null {
  try {
    const { protocol, host } = new URL(address);
    return host === "" ? null : `${protocol}//${host}`;
  } catch {
    return null;
  }
}

/** Pure. Only the window at the app's own origin may ask, a known request with a fitting argument; null where that is so. */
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
