import { type Message, createMessage } from "../../../../contract/i18n/message";
import {
  type HttpCall,
  type HttpLogin,
  ParseError,
  type SeriesResponse,
  ValueUnavailableError,
} from "../../../remote/probe/probe";
import type { ServerEngineId } from "../messages";

/** The result of one of the many requests that make up a reading. `isPending` means that no request has failed. */
export type Detail<T> =
  | { readonly kind: "value"; readonly value: T; readonly takenAtMs: number }
  | { readonly kind: "missing"; readonly reason: Message; readonly isPending?: true };

export function buildGetCall(login: HttpLogin, path: string): HttpCall {
  return { kind: "http", login, method: "GET", path };
}

/**
 * Creates a function that parses one response of a series. A response is reused by many polls, so it is parsed only
 * once. A response that cannot be parsed does not affect the others.
 */
export function createDetailReader<T>(
  engine: ServerEngineId,
  parse: (text: string) => T,
): (response: SeriesResponse | undefined) => Detail<T> {
  const parsed = new WeakMap<SeriesResponse, Detail<T>>();
  return (response) => {
    if (response === undefined)
      return { kind: "missing", reason: createMessage(`${engine}/not-read-yet`), isPending: true };
    const detail = parsed.get(response) ?? parseDetail(response, parse);
    parsed.set(response, detail);
    return detail;
  };
}

function parseDetail<T>({ outcome, takenAtMs, address }: SeriesResponse, parse: (text: string) => T): Detail<T> {
  if (typeof outcome !== "string") return { kind: "missing", reason: outcome };
  try {
    return { kind: "value", value: parse(outcome), takenAtMs };
  } catch (error) {
    if (error instanceof ValueUnavailableError) return { kind: "missing", reason: error.sentence };
    if (!(error instanceof ParseError)) throw error;
    const facts = { node: address, what: error.what, line: error.line.slice(0, 200) };
    return { kind: "missing", reason: createMessage("probe/unreadable", facts) };
  }
}

export function getDetailValue<T>(detail: Detail<T>): T | null {
  return detail.kind === "value" ? detail.value : null;
}

export function mapDetail<T, U>(detail: Detail<T>, change: (value: T) => U): Detail<U> {
  return detail.kind === "value" ? { ...detail, value: change(detail.value) } : detail;
}
