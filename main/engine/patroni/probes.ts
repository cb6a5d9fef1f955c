import { sentence, type Code } from "../../../contract/i18n/message";
import { parseHttpAnswer } from "../../probe/parse/http-answer";
import { NotThere, ParseError, type Ask, type Probe } from "../../probe/probe";
import { activityProbe, type Activity } from "../shared/process-activity";
import { hostPath } from "../shared/control/container";
import { controlOf } from "../shared/service-control";
import { askedBy, serverProbes, type ServerProbes } from "../shared/postgresql-server/probes";
import { livenessScript, parseLiveness, type Liveness } from "../shared/process-liveness";
import {
  parseCluster,
  parseHistory,
  parseSettings,
  parseStatus,
  type ClusterSettings,
  type ClusterView,
  type MemberStatus,
  type PastChange,
} from "./answers";
import {
  parsePostmaster,
  parseServer,
  postmasterScript,
  serverStatement,
  type Postmaster,
  type ServerState,
} from "./server";
import { rest, serverLoginOf, type PatroniSite } from "./settings";

/** Whether the DCS has quorum, according to the DCS endpoint that this host queries. */
export type StoreHealth = "majority" | "no-majority";

/**
 * Parses a DCS health response. etcd returns `{"health":"true"}`, or 503 with `{"health":"false"}`. Consul returns its
 * leader's address in quotes, or empty quotes if it has no leader.
 */
export function parseStore(text: string): StoreHealth {
  const what = "the health of the store";
  const { status, body } = parseHttpAnswer(what, text);
  if (/^\s*"[^"]*"\s*$/.test(body)) return /^\s*""\s*$/.test(body) ? "no-majority" : "majority";
  const [, healthy] = /"health":\s*"?(true|false)/.exec(body) ?? [];
  if (healthy !== undefined) return healthy === "true" ? "majority" : "no-majority";
  if (status >= 500) return "no-majority";
  throw new ParseError(what, body);
}

function storeAsk({ settings }: PatroniSite): Ask {
  const { storeKind, storeHost, storePort } = settings;
  if (storeHost === "") return { kind: "read", script: "echo unasked" };
  const login = { service: storeKind, target: { kind: "tcp", host: storeHost, port: storePort }, tls: null } as const;
  return { kind: "http", login, method: "GET", path: storeKind === "consul" ? "/v1/status/leader" : "/health" };
}

function unasked(code: Code, facts: Readonly<Record<string, string>> = {}): () => never {
  return () => {
    throw new NotThere(sentence(code, facts));
  };
}

export interface PatroniProbes extends ServerProbes, Readonly<Record<string, Probe<unknown>>> {
  readonly status: Probe<MemberStatus>;
  readonly cluster: Probe<ClusterView>;
  readonly settings: Probe<ClusterSettings>;
  readonly history: Probe<readonly PastChange[]>;
  readonly server: Probe<ServerState>;
  readonly postmaster: Probe<Postmaster>;
  readonly liveness: Probe<Liveness>;
  /**
   * The activity of the Patroni process only. PostgreSQL is not included, because it is not a child process of Patroni.
   */
  readonly activity: Probe<Activity>;
  readonly store: Probe<StoreHealth>;
}

export function patroniProbes(site: PatroniSite): PatroniProbes {
  const { settings } = site;
  const login = serverLoginOf(site);
  const process = { name: settings.processName, words: ["patroni"], control: settings.control };
  const asAccount = settings.fileAccount === "" ? {} : { runAs: settings.fileAccount };
  const get = <T>(path: string, parse: (text: string) => T, everyMs = 0): Probe<T> => ({
    ask: rest(site, "GET", path),
    parse,
    everyMs,
    deadlineMs: 3_000,
  });
  return {
    status: get("/patroni", parseStatus),
    cluster: get("/cluster", parseCluster),
    settings: get("/config", parseSettings),
    history: get("/history", parseHistory, 30_000),
    server: askedBy(login)(serverStatement, parseServer),
    ...serverProbes(
      "patroni",
      login,
      hostPath(controlOf(settings.control), settings.dataDirectory) ?? "",
      settings.fileAccount,
    ),
    postmaster: {
      ask: {
        kind: "read",
        script: settings.dataDirectory === "" ? "echo unasked" : postmasterScript(settings.dataDirectory),
        ...asAccount,
      },
      parse: settings.dataDirectory === "" ? unasked("patroni/data-directory-unknown") : parsePostmaster,
    },
    liveness: {
      ask: { kind: "read", script: livenessScript(process), ...asAccount },
      parse: parseLiveness,
    },
    activity: activityProbe(process, settings.port),
    store: {
      ask: storeAsk(site),
      parse: settings.storeHost === "" ? unasked("patroni/store-not-asked", { kind: settings.storeKind }) : parseStore,
      deadlineMs: 3_000,
    },
  };
}
