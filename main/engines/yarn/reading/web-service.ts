import { createMessage } from "../../../../contract/i18n/message";
import { parseHttpResponse } from "../../../remote/probe/parse/http-response";
import { parseJsonObject, type JsonFieldReader } from "../../../remote/probe/parse/json";
import { ValueUnavailableError } from "../../../remote/probe/probe";

/**
 * Parses a response from the `/ws/v1` REST API. A standby redirects every request to another ResourceManager, except
 * the request for its own info.
 */
export function parseYarnRestResponse(what: string, text: string): JsonFieldReader {
  const { status, body } = parseHttpResponse(what, text);
  if (status === 401) throw new ValueUnavailableError(createMessage("probe/wants-kerberos"));
  if (status === 307 || status === 302) throw new ValueUnavailableError(createMessage("yarn/only-active-tells"));
  if (status !== 200) throw new ValueUnavailableError(createMessage("probe/answered-status", { status }));
  return parseJsonObject(what, body);
}
