import type { ClientQuery } from "../../../../contract/model/client-check";
import { parseSqlRows } from "../../../remote/probe/parse/rows";
import { ParseError, type PostgresCall, type Probe, type Reading } from "../../../remote/probe/probe";
import type { MemberClientRoutingStatus, ServerInstanceIdAndRole } from "./routing";
import type { RoutingSettings } from "./settings";

/**
 * Identifies a PostgreSQL server by its start time, because a physical replica shares its primary's system identifier.
 * The query needs no special privileges.
 */
const identityStatement = `SELECT round(extract(epoch FROM pg_postmaster_start_time()) * 1000) AS started_at,
 current_setting('transaction_read_only') = 'off' AS accepts_writes`;

function parseIdentity(text: string): ServerInstanceIdAndRole {
  const [row] = parseSqlRows("the server at the client address", text);
  if (row === undefined) throw new ParseError("the server at the client address returned no row", text);
  return { instanceId: String(row.number("started_at")), acceptsWrites: row.flag("accepts_writes") };
}

export function createPostgresqlIdentityProbe(
  settings: RoutingSettings & { readonly user: string; readonly database: string },
  target: { readonly host: string; readonly port: number },
): Probe<ServerInstanceIdAndRole> {
  const login = {
    target: { kind: "tcp", ...target },
    user: settings.clientUser || settings.user,
    database: settings.clientDatabase || settings.database,
    ...(settings.clientTls && { tls: { serverName: "", caFile: "", certFile: "", keyFile: "" } }),
  } as const;
  return { ask: { kind: "postgres", login, statement: identityStatement, endsSession: true }, parse: parseIdentity };
}

/** Counting whole rows makes the server compute every column, and lets none of them leave it. */
export function buildPostgresqlQueryCall(
  settings: RoutingSettings & { readonly database: string },
  { host, port }: { readonly host: string; readonly port: number },
  { statement, user, database, timeLimitMs }: ClientQuery,
): PostgresCall {
  return {
    kind: "postgres",
    login: {
      target: { kind: "tcp", host, port },
      user,
      database: database || settings.clientDatabase || settings.database,
      ...(settings.clientTls && { tls: { serverName: "", caFile: "", certFile: "", keyFile: "" } }),
    },
    statement: `SELECT count(evenkeel_query.*) FROM (\n${statement}\n) evenkeel_query`,
    readOnlyWithinMs: timeLimitMs,
    endsSession: true,
  };
}

export function getPostgresqlServerIdentity(
  state: Reading<{ readonly startedAt: number; readonly isInRecovery: boolean }>,
): MemberClientRoutingStatus["server"] {
  if (state.kind !== "value") return null;
  return { instanceId: String(state.value.startedAt), isLeader: !state.value.isInRecovery };
}
