import { requests, type Gives, type Reply, type RequestName, type Takes } from "../../../contract/ipc/channels";
import { sentence, type Sentence } from "../../../contract/i18n/message";

export type RequestErrorKind = "not-found" | "refused" | "unavailable";

/** Thrown for a valid request that cannot be fulfilled. */
export class RequestError extends Error {
  readonly kind: RequestErrorKind;
  readonly sentence: Sentence;
  constructor(kind: RequestErrorKind, reason: Sentence) {
    super(`${kind}: ${reason.code} ${JSON.stringify(reason.facts)}`);
    this.name = "RequestError";
    this.kind = kind;
    this.sentence = reason;
  }
}

/** Maps each request name to its handler. A missing handler is a compile error. */
export type Handlers = { readonly [N in RequestName]: (argument: Takes<N>) => Promise<Gives<N>> };

/** An error, from any layer, that carries a user-facing message. */
interface Spoken {
  readonly sentence: Sentence;
}

/**
 * Validates the argument, calls the handler and converts any thrown error into a reply. No other code converts errors
 * into replies. The argument is validated here as well as in the Electron main process, because CLI requests do not
 * pass through that process.
 */
export async function answer<N extends RequestName>(
  handlers: Handlers,
  name: N,
  argument: Takes<N>,
): Promise<Reply<N>> {
  const checked = requests[name].takes.safeParse(argument);
  if (!checked.success) {
    const problem = checked.error.issues.map((issue) => `${issue.path.join(".")}: ${issue.message}`).join("; ");
    return {
      ok: false,
      kind: "argument-refused",
      sentence: sentence("request/argument-refused", { request: name, problem }),
    };
  }
  try {
    const handler: (taken: Takes<N>) => Promise<Gives<N>> = handlers[name];
    return { ok: true, value: await handler(checked.data as Takes<N>) };
  } catch (error) {
    if (error instanceof RequestError) return { ok: false, kind: error.kind, sentence: error.sentence };
    const spoken = spokenBy(error);
    if (spoken !== null) return { ok: false, kind: "refused", sentence: spoken };
    const problem = error instanceof Error ? error.message : String(error);
    return { ok: false, kind: "internal", sentence: sentence("request/internal", { request: name, problem }) };
  }
}

/** Returns the user-facing message attached to an error, or null if the error has none. */
export function spokenBy(error: unknown): Sentence | null {
  return isSpoken(error) ? error.sentence : null;
}

function isSpoken(error: unknown): error is Error & Spoken {
  if (!(error instanceof Error) || !("sentence" in error)) return false;
  const spoken = error.sentence;
  return typeof spoken === "object" && spoken !== null && "code" in spoken && "facts" in spoken;
}
