import { createMessage, type MessageCode } from "../../../../../contract/i18n/message";
import { parseHttpResponse } from "../../../../remote/probe/parse/http-response";
import { ValueUnavailableError, ParseError, type ProbeQuery, type Probe } from "../../../../remote/probe/probe";
import { createActivityProbe, type ProcessActivityStats } from "../../../shared/process/process-activity";
import { mapPathToHost } from "../../../shared/control/container";
import { parseServiceControl } from "../../../shared/control/service-control";
import {
  createSqlProbeFactory,
  createSharedPostgresProbes,
  type SharedPostgresProbes,
} from "../../server/reading/probes";
import { buildLivenessScript, parseLiveness, type ProcessRunningState } from "../../../shared/process/process-liveness";
import {
  parseClusterResponse,
  parseTimelineHistory,
  parseClusterSettings,
  parseMemberStatus,
  type ClusterSettings,
  type PatroniClusterView,
  type MemberStatus,
  type LeaderChangeRecord,
} from "./parsers";
import {
  parsePostmasterState,
  parseServerState,
  buildFindPostmasterScript,
  serverStateSql,
  type PostmasterState,
  type ServerState,
} from "./server";
import { buildRestRequest, buildPostgresLogin, type PatroniMemberConfig } from "../settings";
import { createActivityProbes, type ActivityProbes } from "../../server/activity/record";

/**
 * Whether the DCS (Patroni's configuration store, such as etcd) has quorum, according to the endpoint that this host
 * queries.
 */
export type DcsHealth = "majority" | "no-majority";

/**
 * Parses a DCS health response. etcd returns `{"health":"true"}`, or 503 with `{"health":"false"}`. Consul returns its
 * leader's address in quotes, or empty quotes if it has no leader.
 */
function parseDcsHealth(text: string): DcsHealth {
  const what = "the health of the store";
  const { status, body } = parseHttpResponse(what, text);
  if (/^\s*"[^"]*"\s*$/.test(body)) return /^\s*""\s*$/.test(body) ? "no-majority" : "majority";
  const [, healthy] = /"health":\s*"?(true|false)/.exec(body) ?? [];
  if (healthy !== undefined) return healthy === "true" ? "majority" : "no-majority";
  if (status >= 500) return "no-majority";
  throw new ParseError(what, body);
}

function buildDcsQuery({ settings }: PatroniMemberConfig): ProbeQuery {
  const { storeKind, storeHost, storePort } = settings;
  if (storeHost === "") return { kind: "read", script: "echo unasked" };
  const login = { service: storeKind, target: { kind: "tcp", host: storeHost, port: storePort }, tls: null } as const;
  return { kind: "http", login, method: "GET", path: storeKind === "consul" ? "/v1/status/leader" : "/health" };
}

function createSkippedParser(code: MessageCode, params: Readonly<Record<string, string>> = {}): () => never {
  return () => {
    throw new ValueUnavailableError(createMessage(code, params));
  };
}

export interface PatroniProbes extends SharedPostgresProbes, ActivityProbes, Readonly<Record<string, Probe<unknown>>> {
  readonly status: Probe<MemberStatus>;
  readonly cluster: Probe<PatroniClusterView>;
  readonly settings: Probe<ClusterSettings>;
  readonly history: Probe<readonly LeaderChangeRecord[]>;
  readonly server: Probe<ServerState>;
  readonly postmaster: Probe<PostmasterState>;
  readonly liveness: Probe<ProcessRunningState>;
  /**
   * Measures the resource usage of the Patroni process. PostgreSQL is not included, because it is not a child process
   * of Patroni.
   */
  readonly activity: Probe<ProcessActivityStats>;
  readonly store: Probe<DcsHealth>;
}

export function createPatroniProbes(memberConfig: PatroniMemberConfig): PatroniProbes {
  const { settings } = memberConfig;
  const login = buildPostgresLogin(memberConfig);
  const process = { name: settings.processName, words: ["patroni"], control: settings.control };
  const asAccount = settings.fileAccount === "" ? {} : { runAs: settings.fileAccount };
  const get = <T>(path: string, parse: (text: string) => T, everyMs = 0): Probe<T> => ({
    ask: buildRestRequest(memberConfig, "GET", path),
    parse,
    everyMs,
    deadlineMs: 3_000,
  });
  return {
    status: get("/patroni", parseMemberStatus),
    cluster: get("/cluster", parseClusterResponse),
    settings: get("/config", parseClusterSettings),
    history: get("/history", parseTimelineHistory, 30_000),
    server: createSqlProbeFactory(login)(serverStateSql, parseServerState),
    ...createActivityProbes("patroni", login, memberConfig.readsShapes),
    ...createSharedPostgresProbes(
      "patroni",
      login,
      mapPathToHost(parseServiceControl(settings.control), settings.dataDirectory) ?? "",
      settings.fileAccount,
      settings.configFile,
    ),
    postmaster: {
      ask: {
        kind: "read",
        script: settings.dataDirectory === "" ? "echo unasked" : buildFindPostmasterScript(settings.dataDirectory),
        ...asAccount,
      },
      parse:
        settings.dataDirectory === "" ? createSkippedParser("patroni/data-directory-unknown") : parsePostmasterState,
    },
    liveness: {
      ask: { kind: "read", script: buildLivenessScript(process), ...asAccount },
      parse: parseLiveness,
    },
    activity: createActivityProbe(process, settings.port),
    store: {
      ask: buildDcsQuery(memberConfig),
      parse:
        settings.storeHost === ""
          ? createSkippedParser("patroni/store-not-asked", { kind: settings.storeKind })
          : parseDcsHealth,
      deadlineMs: 3_000,
    },
  };
}
