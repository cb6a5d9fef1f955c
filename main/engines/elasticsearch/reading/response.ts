import { createMessage } from "../../../../contract/i18n/message";
import { parseHttpResponse } from "../../../remote/probe/parse/http-response";
import { type JsonFieldReader, parseJsonObject } from "../../../remote/probe/parse/json";
import { type Reading, ValueUnavailableError } from "../../../remote/probe/probe";

export const maxResponseBytes = 32 << 20;

/**
 * Returns the body of a successful response. A refusal is a value with its reason:
 * `{"error":{"root_cause":[{"type":"security_exception","reason":"action [cluster:monitor/state] is unauthorized…"}]},"status":403}`
 */
function readBody(what: string, text: string): string {
  const { status, body } = parseHttpResponse(what, text);
  if (status === 200) return body;
  const [, type, reason] = /"type": ?"([^"]+)",\s*"reason": ?(?:"((?:[^"\\]|\\.)*)"|null)/.exec(body) ?? [];
  const said = (reason ?? type ?? body.trim()).slice(0, 300);
  const code = status === 401 ? "login-required" : status === 403 ? "forbidden" : "answered-error";
  throw new ValueUnavailableError(createMessage(`elasticsearch/${code}`, { status, said }));
}

export function parseBody(what: string, text: string): JsonFieldReader {
  return parseJsonObject(what, readBody(what, text));
}

/** Parses the response of a `_cat` call in JSON format. */
export function parseRows(what: string, text: string): readonly JsonFieldReader[] {
  return parseJsonObject(what, `{"rows":${readBody(what, text)}}`).objects("rows");
}

/** Lists the fields of an object whose values are objects. `filter_path` leaves out an object that would be empty. */
export function listEntries(
  parent: JsonFieldReader | null | undefined,
): readonly (readonly [string, JsonFieldReader])[] {
  return parent?.names().map((name) => [name, parent.object(name)] as const) ?? [];
}

/** Reads settings in flat form. A list becomes its items, separated by commas. */
export function readFlatSettings(settings: JsonFieldReader | null): ReadonlyMap<string, string> {
  return new Map(
    settings?.names().map((name) => {
      const isList = Array.isArray(settings.untyped(name));
      return [name, isList ? settings.texts(name).join(",") : (settings.textOrNull(name) ?? "")];
    }),
  );
}

export function getValue<T>(reading: Reading<T> | null | undefined): T | null {
  return reading?.kind === "value" ? reading.value : null;
}

export function splitList(text: string): readonly string[] {
  return text.split(",").flatMap((item) => item.trim() || []);
}

/** A failure to index can quote the document. */
export function withholdContent(failure: string): string {
  return failure.replace(/(Preview of field's value|source\[|For input string|failed to parse)[^]*/i, "$1 …");
}
