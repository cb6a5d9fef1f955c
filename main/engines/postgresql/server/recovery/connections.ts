// What PostgreSQL and Patroni know of a replication connection besides trying it.
import { createMessage } from "../../../../../contract/i18n/message";
import type { PostgresCall, Reading } from "../../../../remote/probe/probe";
import type { ConnectionResult, PeerConnection } from "../../../api/connections";
import type { PostgresqlEngineId } from "../messages";
import type { ServerParameters } from "../reading/parameters";
import type { StaleLoginFacts } from "../model/stale-logins";

/** The server gives the same error for a wrong password and an expired one. The poll knows which it is, and needs no sudo. */
export function heedStaleLogin(
  engine: PostgresqlEngineId,
  member: string,
  stale: StaleLoginFacts | null,
  result: ConnectionResult | null,
): ConnectionResult | null {
  if (stale === null || result === null || result.kind === "connected") return result;
  if (result.kind === "failed" && result.cause.code !== "connections/cause.password") return result;
  return { kind: "failed", cause: createMessage(`${engine}/connection.stale-login`, { ...stale, member }) };
}

interface Senders {
  readonly parameters: Reading<ServerParameters>;
  /** Those that would stay in use beside the new connections. Null if they could not be read. */
  readonly usedCount: number | null;
}

/** A try holds a WAL sender only for a moment, so all may succeed although they would not fit together. */
export function requireSenders(
  engine: PostgresqlEngineId,
  { parameters, usedCount }: Senders,
  connections: readonly PeerConnection[],
): readonly PeerConnection[] {
  const limit = parameters.kind === "value" ? Number(parameters.value["max_wal_senders"] ?? Infinity) : Infinity;
  const needed = (usedCount ?? 0) + connections.length;
  if (needed <= limit) return connections;
  const cause = createMessage(`${engine}/connection.no-senders`, { limit, needed });
  return connections.map((one) => ({ ...one, tryLogin: () => ({ kind: "failed", cause }) }));
}

export function buildTlsCall({ host, port }: PeerConnection["address"]): PostgresCall {
  const tls = { serverName: "", caFile: "", certFile: "", keyFile: "" };
  return {
    kind: "postgres",
    login: { target: { kind: "tcp", host, port }, user: "", database: "", tls },
    statement: "",
  };
}
