// The activity and the limits of a PostgreSQL server, with or without Patroni.
import { createMessage } from "../../../../../contract/i18n/message";
import type { LimitReading } from "../../../../../contract/model/limits";
import type { PostgresLogin, Probe, Probes, Reading, Readings, ValueReading } from "../../../../remote/probe/probe";
import { condenseStatements } from "../../../../remote/probe/shapes/statement-shape";
import type { RequestCounters, ServerActivity } from "../../../api/activity";
import { hasReadingFailed } from "../../../shared/health/failed-readings";
import { hasStrayWriter, toSenders } from "../../../shared/load/offered-writes";
import { postgresAccess } from "../../../shared/network/postgresql-access";
import type { PostgresqlEngineId } from "../messages";
import type { ServerParameters } from "../reading/parameters";
import { createSqlProbeFactory } from "../reading/probes";
import { createCatalogueProbe, type PostgresCatalogue } from "./catalogue";
import { isOfOtherClient, parseLoggedError } from "./logged-errors";
import { buildSessionsSql, parseSessions, type PostgresSessions } from "./sessions";

export interface ActivityProbes {
  readonly sessions: Probe<PostgresSessions>;
  readonly catalogue: Probe<PostgresCatalogue>;
}

export interface ActivityReadings {
  readonly sessions: Reading<PostgresSessions>;
  readonly catalogue: Reading<PostgresCatalogue>;
}

interface State {
  readonly isInRecovery: boolean;
  readonly requestCounters?: RequestCounters;
  readonly sessionCount?: number;
  /** Null if the role sees only its own sessions. */
  readonly activity: { readonly connectionCount: number } | null;
}

type Server = ActivityReadings & { readonly member: string; readonly parameters: Reading<ServerParameters> };

const catalogueIntervalMs = { unsteady: 30_000, cheap: 60_000, costly: 300_000 };
const noClientsReuseMs = 60_000;

export function createActivityProbes(
  engine: PostgresqlEngineId,
  login: PostgresLogin,
  readsShapes = false,
): ActivityProbes {
  const findState = (readings: Readings<Probes>): ValueReading<State> | undefined => {
    const state = readings[engine === "patroni" ? "server" : "state"] as Reading<State> | undefined;
    return state?.kind === "value" ? state : undefined;
  };
  const countConnections = (readings: Readings<Probes>): number | undefined =>
    findState(readings)?.value.activity?.connectionCount;
  const isUnusedStandby = (readings: Readings<Probes>): boolean => {
    const sessions = readings["sessions"] as Reading<PostgresSessions> | undefined;
    const hasNoClients = sessions?.kind === "value" && sessions.value.clients.length === 0;
    return hasNoClients && findState(readings)?.value.isInRecovery === true;
  };
  return {
    sessions: {
      ...createSqlProbeFactory(login)(buildSessionsSql(readsShapes), parseSessions),
      condense: condenseStatements("postgresql", "query"),
      reuse: {
        forMs: noClientsReuseMs,
        isUnchanged: ({ value }, now, before) =>
          value.clients.length === 0 && countConnections(now) === countConnections(before),
      },
    },
    catalogue: {
      ...createCatalogueProbe(engine, login),
      asked: "in-cycles",
      everyMs: catalogueIntervalMs.unsteady,
      isNeeded: (others) => findState(others) !== undefined,
      reuse: {
        forMs: catalogueIntervalMs.costly,
        isUnchanged: ({ value, evidence }, now) => {
          if (value.isUnused && isUnusedStandby(now)) return true;
          const ageMs = (findState(now)?.evidence.takenAt ?? Infinity) - evidence.takenAt;
          return ageMs < catalogueIntervalMs.cheap || (!value.isCheap && value.interruption === null);
        },
      },
    },
  };
}

export function listActivity<M extends Server>(
  engine: PostgresqlEngineId,
  servers: readonly M[],
  getState: (server: M) => Reading<State>,
): readonly ServerActivity[] {
  const primaries = servers.filter((server) => isPrimary(getState(server)));
  return servers.map((server) => describeActivity(engine, server, getState(server), primaries));
}

function isPrimary(state: Reading<State>): boolean {
  return state.kind === "value" && !state.value.isInRecovery;
}

function describeActivity(
  engine: PostgresqlEngineId,
  { member, sessions, catalogue, parameters }: Server,
  state: Reading<State>,
  primaries: readonly Server[],
): ServerActivity {
  const counters = selectCounters(state);
  const seesSessions = state.kind !== "value" || state.value.activity !== null;
  const isUntimed = counters.kind === "value" && counters.value.busyMs === null;
  const interruption = catalogue.kind === "value" ? catalogue.value.interruption : null;
  return {
    member,
    unit: "transaction",
    deadlockKind: "deadlock detected",
    programs: ["postgres", "postmaster"],
    counters,
    countsOwnRequests: true,
    rateFigure: `${engine}/figure.transactions`,
    sessions: seesSessions
      ? sessions
      : { kind: "not-there", reason: createMessage(`${engine}/activity.needs-monitor`), evidence: sessions.evidence },
    catalogue:
      interruption === null ? catalogue : { kind: "failed", reason: interruption, evidence: catalogue.evidence },
    connectionCount: state.kind === "value" ? state.value.sessionCount : undefined,
    access: postgresAccess,
    notes: [createMessage(`${engine}/activity.${isUntimed ? "untimed" : "sampled"}`)],
    parseLoggedError: isPrimary(state) || hasStrayClient(sessions, primaries) ? parseLoggedError : parseUnlessReadOnly,
    isOfOtherClient,
    ...(parameters.kind === "value" && describeLogging(engine, parameters.value)),
  };
}

/** Without the collector, csvlog and jsonlog go to stderr in its format. For `log_min_messages`, LOG ranks above ERROR. */
function describeLogging(
  engine: PostgresqlEngineId,
  {
    log_destination: destination = "stderr",
    logging_collector: collector,
    log_min_messages: level = "",
  }: ServerParameters,
): Pick<ServerActivity, "blindSpot" | "logsToListedFile"> {
  if (["log", "fatal", "panic"].includes(level))
    return { blindSpot: createMessage(`${engine}/blind.log-level`, { level }) };
  if (!/stderr|csvlog|jsonlog/i.test(destination))
    return { blindSpot: createMessage(`${engine}/blind.log-destination`, { destination }) };
  return { logsToListedFile: collector === "on" };
}

function hasStrayClient(sessions: Reading<PostgresSessions>, primaries: readonly Server[]): boolean {
  const working = sessions.kind === "value" ? (sessions.value.latencies ?? []).map(({ client }) => client) : [];
  const served = primaries.flatMap((one) => (one.sessions.kind === "value" ? [one.sessions.value.clients] : []));
  return hasStrayWriter(toSenders(working), served.map(toSenders));
}

function parseUnlessReadOnly(line: string): string | null {
  const error = parseLoggedError(line);
  return error?.startsWith("cannot execute") === true ? null : error;
}

function selectCounters(state: Reading<State>): Reading<RequestCounters> {
  if (state.kind !== "value") return state;
  const value = state.value.requestCounters;
  return value === undefined
    ? { kind: "not-there", reason: createMessage("probe/not-told"), evidence: state.evidence }
    : { ...state, value };
}

/** Only a primary reports: a standby's sequences run ahead of their use. */
export function listKeyLimits(
  engine: PostgresqlEngineId,
  { member, catalogue }: Server,
  state: Reading<State>,
): readonly LimitReading[] {
  if (!isPrimary(state)) return [];
  const source = { kind: `${engine}/limit.key`, member, evidence: catalogue.evidence.id } as const;
  if (catalogue.kind !== "value") return hasReadingFailed(catalogue) ? [{ ...source, reason: catalogue.reason }] : [];
  return [...catalogue.value.keys, ...catalogue.value.unreadKeys].map((one) => ({ ...source, ...one }));
}
