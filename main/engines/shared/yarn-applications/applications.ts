import { createMessage } from "../../../../contract/i18n/message";
import { parseHttpResponse } from "../../../remote/probe/parse/http-response";
import { type JsonFieldReader, parseJsonObject } from "../../../remote/probe/parse/json";
import { type HttpLogin, ParseError, ValueUnavailableError } from "../../../remote/probe/probe";
import { buildSpnegoOption } from "../hadoop/account";
import { type HadoopAddress, parseAddress } from "../hadoop/configuration";
import { summarizeStackTrace } from "../logs/stack-trace";

export interface YarnApplication {
  readonly id: string;
  readonly name: string;
  readonly user: string;
  readonly queue: string;
  /** YARN's state, such as `ACCEPTED`, `RUNNING` or `KILLED`. */
  readonly state: string;
  /** The result that the application reported to YARN: `SUCCEEDED`, `FAILED`, `KILLED` or `UNDEFINED`. */
  readonly finalStatus: string;
  readonly hasEnded: boolean;
  /** By the ResourceManager's clock. */
  readonly startedTime: number;
  readonly elapsedMs: number;
  readonly diagnostics: string;
  /** The application master's address; null unless the application is running. */
  readonly address: HadoopAddress | null;
  readonly containers: number | null;
  readonly cores: number | null;
  readonly trackingUrl: string | null;
}

export interface ResourceManagerAccess extends HadoopAddress {
  readonly yarnTls: boolean;
  readonly kerberos: boolean;
  readonly keytab: string;
  readonly account: string;
}

export function buildResourceManagerLogin({ settings }: { readonly settings: ResourceManagerAccess }): HttpLogin {
  return {
    service: "ResourceManager",
    target: { kind: "tcp", host: settings.host, port: settings.port },
    tls: settings.yarnTls ? { serverName: "", caFile: "", certFile: "", keyFile: "" } : null,
    ...buildSpnegoOption(settings),
  };
}

export const applicationsPath = "/ws/v1/cluster/apps";

const endStates: readonly string[] = ["FINISHED", "FAILED", "KILLED"];

/**
 * Parses an engine's applications in a ResourceManager's list, newest first. A standby redirects the request.
 * ```
 * {"apps":{"app":[{"id":"application_1797526639198_0001","user":"flink","name":"orders","state":"RUNNING",
 *   "finalStatus":"UNDEFINED","applicationType":"Apache Flink","amRPCAddress":"y2:38211",…}]}}
 * ```
 */
export function parseYarnApplications(engine: "flink" | "spark", text: string): readonly YarnApplication[] {
  const what = "the list of YARN applications";
  const { status, body } = parseHttpResponse(what, text);
  if (status === 401) throw new ValueUnavailableError(createMessage("probe/wants-kerberos"));
  if (status === 307 || status === 302)
    throw new ValueUnavailableError(createMessage(`${engine}/resourcemanager-standby`));
  if (status !== 200) throw new ValueUnavailableError(createMessage("probe/answered-status", { status }));
  const list = parseJsonObject(what, body);
  if (!list.has("apps")) throw new ParseError(what, body);
  return (list.objectOrNull("apps")?.objects("app") ?? [])
    .filter((entry) => entry.text("applicationType").toLowerCase().includes(engine))
    .map(readApplication)
    .sort((one, other) => other.startedTime - one.startedTime);
}

/** Parses `{"state":"KILLED"}`, the response of `apps/ID/state`. Returns null for any other response. */
export function parseHasApplicationEnded(text: string): boolean | null {
  const state = /"state"\s*:\s*"(\w+)"/.exec(text)?.[1];
  return state === undefined ? null : endStates.includes(state);
}

function readApplication(entry: JsonFieldReader): YarnApplication {
  const state = entry.text("state");
  const address = parseAddress(entry.textOrNull("amRPCAddress") ?? "", 0);
  const containers = entry.has("runningContainers") ? entry.number("runningContainers") : -1;
  return {
    id: entry.text("id"),
    name: entry.text("name"),
    user: entry.text("user"),
    queue: entry.text("queue"),
    state,
    finalStatus: entry.text("finalStatus"),
    hasEnded: endStates.includes(state),
    startedTime: entry.number("startedTime"),
    elapsedMs: entry.number("elapsedTime"),
    diagnostics: summarizeStackTrace(entry.textOrNull("diagnostics") ?? ""),
    address: state === "RUNNING" && address.port > 0 ? address : null,
    containers: containers < 0 ? null : containers,
    cores: entry.has("allocatedVCores") ? Math.max(0, entry.number("allocatedVCores")) : null,
    trackingUrl: entry.textOrNull("trackingUrl"),
  };
}
