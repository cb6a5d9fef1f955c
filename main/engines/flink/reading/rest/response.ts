import { createMessage } from "../../../../../contract/i18n/message";
import { parseHttpResponse } from "../../../../remote/probe/parse/http-response";
import { parseJsonObject, type JsonFieldReader } from "../../../../remote/probe/parse/json";
import { ValueUnavailableError } from "../../../../remote/probe/probe";
import { summarizeStackTrace } from "../../../shared/logs/stack-trace";

/** Returns true if the JobManager answered that it knows no leader, as it then does for every request. */
export function isElectionResponse(text: string): boolean {
  return /^HTTP\S+ 503 /.test(text) && text.includes("leader election");
}

/** With TLS turned on, Flink redirects a plain request to its https address. */
export function isTlsRedirect(text: string): boolean {
  return /^HTTP\S+ 301 /.test(text);
}

/**
 * Parses a REST response. A list is returned as the field `items`. An error looks like this:
 * `{"errors":["org.apache.flink.runtime.rest.NotFoundException: Job 5f… not found\n\tat …"]}`.
 */
export function parseRestResponse(what: string, text: string): JsonFieldReader {
  const { status, body } = parseHttpResponse(what, text);
  if (status === 200) return parseJsonObject(what, body.startsWith("[") ? `{"items":${body}}` : body);
  if (isTlsRedirect(text)) throw new ValueUnavailableError(createMessage("flink/takes-tls"));
  if (isElectionResponse(text)) throw new ValueUnavailableError(createMessage("flink/knows-no-leader"));
  if (!body.startsWith('{"errors":'))
    throw new ValueUnavailableError(createMessage("probe/answered-status", { status }));
  const problem = summarizeStackTrace(parseJsonObject(what, body).texts("errors").join("\n"));
  throw new ValueUnavailableError(createMessage("probe/service-refuses", { problem }));
}

/** Creates a function that replaces the body of a successful response with the part that `select` returns. */
export function createCondenser(select: (body: JsonFieldReader) => unknown): (text: string) => string {
  return (text) =>
    /^HTTP\S+ 200 /.test(text)
      ? `HTTP/1.1 200 OK\n\n${JSON.stringify(select(parseRestResponse("the response", text)))}`
      : text;
}
