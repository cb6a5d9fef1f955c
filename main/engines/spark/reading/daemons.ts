import { createMessage } from "../../../../contract/i18n/message";
import { parseHttpResponse } from "../../../remote/probe/parse/http-response";
import { type JsonFieldReader, parseJsonObject } from "../../../remote/probe/parse/json";
import { tryParseUrl } from "../../../remote/probe/parse/url";
import {
  type HttpCall,
  type HttpLogin,
  ParseError,
  ValueUnavailableError,
  type ZnodeCall,
} from "../../../remote/probe/probe";
import { buildZnodeCall } from "../../shared/quorum/read-election";
import { buildGetCall } from "../../shared/rest/details";

const mebibyte = 1 << 20;

export interface ListedWorker {
  readonly id: string;
  readonly host: string;
  readonly webPort: number;
  /** `ALIVE`, `DEAD`, `DECOMMISSIONED` or, during a master's recovery, `UNKNOWN`. */
  readonly state: string;
  readonly cores: number;
  readonly usedCores: number;
  readonly memoryBytes: number;
  readonly usedBytes: number;
  readonly heartbeatAtMs: number;
}

/** An application, or a driver that was submitted to a standalone master in cluster mode. */
export interface ListedApplication {
  readonly id: string;
  readonly name: string;
  readonly user: string;
  readonly state: string;
  readonly startedAtMs: number;
  readonly elapsedMs: number;
  readonly cores: number | null;
  /** The memory that one executor, or the driver, needs on a standalone worker. */
  readonly neededBytes?: number;
  /** For a driver, the cores that it needs and the worker that runs it. */
  readonly neededCores?: number;
  readonly workerId?: string;
  readonly trackingUrl?: string | null;
  readonly diagnostics?: string;
}

export interface MasterStatus {
  /** `active`, `standby`, or Spark's name for a phase of recovery. */
  readonly state: string;
  readonly address: string;
  /** The latest time that the response shows on the master's clock. */
  readonly clockMs: number;
  readonly workers: readonly ListedWorker[];
  readonly applications: readonly ListedApplication[];
  readonly drivers: readonly ListedApplication[];
  /** The applications and drivers that the master still remembers. It does not say when a driver ended. */
  readonly ended: {
    readonly applications: readonly ListedApplication[];
    readonly drivers: readonly ListedApplication[];
  };
  /** When each of the applications that the master still remembers ended. */
  readonly endedAtMs: ReadonlyMap<string, number>;
}

export interface WorkerStatus {
  readonly id: string;
  /** The master that it last registered with, even if that one has died since. */
  readonly master: string;
  readonly version: string;
}

export function readBody(what: string, text: string): string {
  const { status, body } = parseHttpResponse(what, text);
  if (status !== 200) throw new ValueUnavailableError(createMessage("probe/answered-status", { status }));
  return body;
}

/** Returns a list as the field `items`. Spark answers a path that it does not know with its home page and status 200. */
export function parseSparkJson(what: string, text: string): JsonFieldReader {
  const body = readBody(what, text).trimStart();
  if (body.startsWith("<")) throw new ValueUnavailableError(createMessage("probe/answered-page"));
  return parseJsonObject(what, body.startsWith("[") ? `{"items":${body}}` : body);
}

/** Parses `{"url":"spark://sp1:7077","workers":[…],"activeapps":[…],"activedrivers":[…],"status":"ALIVE"}`. */
export function parseMasterStatus(text: string): MasterStatus {
  const what = "the master's status";
  const json = parseSparkJson(what, text);
  if (!["workers", "activeapps", "activedrivers"].every((name) => json.has(name))) throw new ParseError(what, text);
  const workers = json
    .objects("workers")
    .map(readWorker)
    .sort((one, other) => one.id.localeCompare(other.id));
  const applications = json.objects("activeapps").map(readApplication);
  const clockMs = Math.max(
    0,
    ...workers.map((one) => one.heartbeatAtMs),
    ...applications.map((one) => one.startedAtMs + one.elapsedMs),
  );
  const status = json.text("status");
  return {
    state: status === "ALIVE" ? "active" : status === "STANDBY" ? "standby" : status,
    address: json.text("url").replace("spark://", ""),
    clockMs,
    workers,
    applications,
    drivers: json.objects("activedrivers").map((one) => readDriver(one, clockMs)),
    endedAtMs: new Map(
      json.objects("completedapps").map((one) => [one.text("id"), one.number("starttime") + one.number("duration")]),
    ),
    ended: {
      applications: json.objects("completedapps").map(readApplication),
      drivers: json.objects("completeddrivers").map((one) => readDriver(one, 0)),
    },
  };
}

function readWorker(json: JsonFieldReader): ListedWorker {
  return {
    id: json.text("id"),
    host: json.text("host"),
    webPort: Number(tryParseUrl(json.text("webuiaddress"))?.port),
    state: json.text("state"),
    cores: json.number("cores"),
    usedCores: json.number("coresused"),
    memoryBytes: json.number("memory") * mebibyte,
    usedBytes: json.number("memoryused") * mebibyte,
    heartbeatAtMs: json.number("lastheartbeat"),
  };
}

function readApplication(json: JsonFieldReader): ListedApplication {
  return {
    id: json.text("id"),
    name: json.text("name"),
    user: json.text("user"),
    state: json.text("state"),
    startedAtMs: json.number("starttime"),
    elapsedMs: json.number("duration"),
    cores: json.number("cores"),
    neededBytes: (json.countOrNull("memoryperexecutor") ?? json.count("memoryperslave")) * mebibyte,
  };
}

function readDriver(json: JsonFieldReader, clockMs: number): ListedApplication {
  const [startedAtMs, state] = [json.count("starttime"), json.text("state")];
  return {
    id: json.text("id"),
    name: json.text("mainclass"),
    user: "",
    state,
    startedAtMs,
    elapsedMs: Math.max(0, clockMs - startedAtMs),
    cores: state === "SUBMITTED" ? 0 : json.number("cores"),
    neededBytes: json.number("memory") * mebibyte,
    neededCores: json.number("cores"),
    workerId: json.text("worker"),
  };
}

/** Only the pages show a daemon's version. A worker's `/json/` is never requested, since it has each application's environment. */
export function buildPageCall(login: HttpLogin): HttpCall {
  return { ...buildGetCall(login, "/"), firstBytes: 32 << 10 };
}

const removeLinks = (page: string): string => page.replaceAll(/<a [^<>]*>/g, "");

/** Keeps the lines that the parsers below read. */
export function condensePage(text: string): string {
  const lines = removeLinks(text).match(/<span class="version[^<]*<|<strong>\s*(?:ID|Master URL):\s*<\/strong>[^<]*</g);
  return lines === null
    ? text.slice(0, 500)
    : `${text.slice(0, text.indexOf("\n"))}\n\n${lines.slice(0, 3).join("\n")}`;
}

function findInPage(text: string, pattern: RegExp): string {
  const found = pattern.exec(removeLinks(readBody("the daemon's page", text)))?.[1];
  if (found === undefined) throw new ParseError("the daemon's page", text);
  return found;
}

export function parsePageVersion(text: string): string {
  return findInPage(text, /class="version[^>]*>\s*([^\s<]+)\s*</);
}

export function parseWorkerPage(text: string): WorkerStatus {
  return {
    master: findInPage(text, /Master URL:\s*<\/strong>\s*(?:spark:\/\/)?([^\s<]*)\s*</),
    id: findInPage(text, /ID:\s*<\/strong>\s*([^\s<]+)\s*</),
    version: parsePageVersion(text),
  };
}

/** Parses `{"spark":"4.3.0"}`. */
export function parseHistoryVersion(text: string): string {
  return parseSparkJson("the history server's version", text).text("spark");
}

export interface StoredState {
  /** The number of masters in the election, including one whose session has yet to expire. */
  readonly candidateCount: number;
  /** Such as `worker_ID` and `app_ID`. Their content is never read. */
  readonly names: readonly string[];
}

export function buildStoreCall(server: string, directory: string): ZnodeCall {
  return {
    ...buildZnodeCall(server, "/"),
    hashedPaths: [`${directory}/leader_election`, `${directory}/master_status`],
  };
}

export function parseStoredState(text: string): StoredState {
  const noSuchZnode = -101;
  const [candidates, names] = parseJsonObject("the recovery store", text)
    .objects("znodes")
    .map((znode) => {
      const error = znode.numbers("errors")[2];
      if (error === undefined || !znode.has("children")) throw new ParseError("the recovery store", text);
      if (error !== 0 && error !== noSuchZnode)
        throw new ValueUnavailableError(createMessage("spark/znode-closed", { error }));
      return znode.texts("children");
    });
  if (candidates === undefined || names === undefined) throw new ParseError("the recovery store", text);
  return { candidateCount: candidates.length, names };
}

/** After a reboot, a worker can take the port of the master on its host. Its answer to `/json/` must not be kept. */
export function withholdWorkerState(text: string): string {
  if (text.includes('"masterwebuiurl"')) throw new ValueUnavailableError(createMessage("spark/worker-on-port"));
  return text;
}
