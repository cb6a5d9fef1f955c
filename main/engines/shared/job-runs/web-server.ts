// Asks a web server about runs, from one host.
import { createMessage } from "../../../../contract/i18n/message";
import { parseHttpResponse } from "../../../remote/probe/parse/http-response";
import { parseJsonObject, type JsonFieldReader } from "../../../remote/probe/parse/json";
import { tryParseUrl } from "../../../remote/probe/parse/url";
import { ValueUnavailableError, type HttpLogin } from "../../../remote/probe/probe";
import type { AskHost } from "../../api/jobs";
import { parseAddress } from "../hadoop/configuration";
import { buildGetCall } from "../rest/details";
import { isLocalOnlyAddress } from "../network/loopback";
import { formatHostAndPort } from "../../../remote/probe/parse/connection-outcomes";

export interface WebServer {
  readonly node: string;
  readonly login: HttpLogin;
  /** Precedes every path. */
  readonly prefix?: string;
}

export const logTailBytes = 256 << 10;
const maxBytes = 32 << 20;
/** A history server that needs longer to replay an event log goes on, and has it ready for the next reading. */
const deadlineMs = 5_000;

/** Resolves to null if there is no usable response. These details are optional, and their absence is said where they are shown. */
export async function readText<T>(
  ask: AskHost,
  { node, login, prefix = "" }: WebServer,
  path: string,
  parse: (response: { readonly status: number; readonly body: string }) => T,
): Promise<T | null> {
  const reading = await ask(node, {
    ask: buildGetCall(login, prefix + path),
    parse: (text) => parse(parseHttpResponse("the run's details", text)),
    maxBytes,
    deadlineMs,
  });
  return reading.kind === "value" ? reading.value : null;
}

/** A list is passed as the field `items`. */
export function readJson<T>(
  ask: AskHost,
  server: WebServer,
  path: string,
  parse: (json: JsonFieldReader) => T,
): Promise<T | null> {
  return readText(ask, server, path, ({ status, body }) => {
    if (status !== 200) throw new ValueUnavailableError(createMessage("probe/answered-status", { status }));
    return parse(parseJsonObject("the run's details", body.trimStart().startsWith("[") ? `{"items":${body}}` : body));
  });
}

/** Returns the server at `url`, reached from the host of `from` and with its credentials. */
export function locateServer(from: WebServer, url: string): WebServer | null {
  const parsed = tryParseUrl(url);
  if (parsed === null || !/^https?:$/.test(parsed.protocol)) return null;
  const isSecure = parsed.protocol === "https:";
  const tls = isSecure ? { caFile: "", certFile: "", keyFile: "", ...from.login.tls, serverName: "" } : null;
  const target = { kind: "tcp", ...parseAddress(parsed.host, isSecure ? 443 : 80) } as const;
  return { node: from.node, login: { ...from.login, target, tls }, prefix: parsed.pathname.replace(/\/$/, "") };
}

/** Returns the address under which a person opens a page of the server. */
export function formatPageUrl({ node, login: { target, tls }, prefix = "" }: WebServer, path: string): string {
  const isNamed = target.kind === "tcp" && !isLocalOnlyAddress(target.host);
  const port = target.kind === "tcp" ? target.port : 80;
  const address = formatHostAndPort({ host: isNamed ? target.host : node, port });
  return `${tls === null ? "http" : "https"}://${address}${prefix}${path}`;
}
