// Keeps the SQL of investigations off the connections that the polls use.
import { createConcurrencyLimiter, type ConcurrencyLimiter } from "../../base/limiter";
import type { MysqlCall, PostgresCall } from "../../remote/probe/probe";
import { isLockTableFull, ServiceProtocolError } from "../../remote/probe/wire-error";
import type { ServiceClient } from "../../remote/probe/wire/wire";
import type { HostSshClient } from "../../remote/ssh/access";

type SqlCall = PostgresCall | MysqlCall;

/** The server ends a statement on the poll's connection after this long. A timeout of Evenkeel's would close the connection. */
const sharedTimeoutMs = 1_000;

/**
 * Sends each statement on a connection of its own, one at a time on each host. Only if the server admits no further
 * connection is the poll's used, which it already has.
 */
export function withSeparateSql(wire: ServiceClient): ServiceClient {
  const turns = new Map<string, ConcurrencyLimiter>();
  /** A session outlives a change of its password. Such a login is not tried again, which might lock the account. */
  const refusedLogins = new Set<string>();

  async function send(access: HostSshClient, call: SqlCall, deadlineMs: number, maxBytes?: number): Promise<string> {
    const login = JSON.stringify([access.node, call.login]);
    try {
      if (!refusedLogins.has(login))
        return await wire.call(access, { ...call, endsSession: true }, deadlineMs, maxBytes);
    } catch (error) {
      const kind = error instanceof ServiceProtocolError ? error.kind : null;
      const isFull =
        kind === "too-many-clients" || (error instanceof ServiceProtocolError && isLockTableFull(error.facts));
      if (kind !== "login-refused" && !isFull) throw error;
      if (kind === "login-refused") refusedLogins.add(login);
    }
    return wire.call(access, limitOnServer(call), deadlineMs, maxBytes);
  }

  return {
    ...wire,
    call: (access, call, deadlineMs, maxBytes, beforeSend) => {
      if (call.kind !== "postgres" && call.kind !== "mysql")
        return wire.call(access, call, deadlineMs, maxBytes, beforeSend);
      const turn = turns.get(access.node) ?? createConcurrencyLimiter(1);
      turns.set(access.node, turn);
      return turn.run(() => send(access, call, deadlineMs, maxBytes));
    },
  };
}

/** MariaDB runs the first comment and MySQL the second. Each ignores the other's. */
export function limitOnServer(call: SqlCall): SqlCall {
  if (call.kind === "postgres") return { ...call, serverTimeoutMs: sharedTimeoutMs };
  const forMariadb = `/*M! SET STATEMENT max_statement_time = ${sharedTimeoutMs / 1000} FOR */`;
  const hinted = call.statement.replace(/^SELECT\b/, `SELECT /*+ MAX_EXECUTION_TIME(${sharedTimeoutMs}) */`);
  return { ...call, statement: `${forMariadb} ${hinted}` };
}
