import { parseSqlRows, type SqlRow } from "../../../remote/probe/parse/rows";
import { ParseError } from "../../../remote/probe/probe";
import type { DataIo } from "../../shared/verify/api";
import { getMember } from "../../shared/verify/units";
import { buildMysqlLogin } from "../settings";
import type { RunningServer } from "../snapshot";

export interface Sessions {
  /** Sends the first of the statements that the server's version understands. */
  readonly send: (member: string, statement: string, ...fallbackStatements: readonly string[]) => Promise<string>;
  readonly query: (member: string, statement: string) => Promise<readonly SqlRow[]>;
  readonly queryValue: (member: string, statement: string) => Promise<string | null>;
  /** Sets the session up, which may be a new one after an error. */
  readonly prepare: (member: string) => Promise<unknown>;
}

const idleTimeoutSeconds = 600;

export function createSessions(io: DataIo, servers: readonly RunningServer[]): Sessions {
  const send: Sessions["send"] = (member, statement, ...fallbackStatements) => {
    const { node, memberConfig } = getMember(servers, member);
    return io.send(node, {
      kind: "mysql",
      login: buildMysqlLogin(memberConfig.settings),
      statement,
      fallbackStatements,
    });
  };
  const query: Sessions["query"] = async (member, statement) =>
    parseSqlRows("a hash query", await send(member, statement));
  return {
    send,
    query,
    queryValue: async (member, statement) => {
      const [row] = await query(member, statement);
      if (row === undefined) throw new ParseError("a hash query returned no row", "");
      return row.textOrNull("Value");
    },
    prepare: (member) => {
      const { memberState, clustering } = getMember(servers, member);
      const isMariadb = memberState.state.flavor === "mariadb";
      // Only REPEATABLE READ locks the place of a missing row.
      const build = (
        isolation: string,
      ): string => `SET SESSION time_zone = '+00:00', ${isolation} = 'REPEATABLE-READ', innodb_lock_wait_timeout = 1,
        lock_wait_timeout = 1, wait_timeout = ${idleTimeoutSeconds}, ${isMariadb ? "max_statement_time = 5" : "max_execution_time = 5000"}${clustering === "galera" ? ", wsrep_sync_wait = 1" : ""}`;
      return send(
        member,
        build(/^(5|10|11\.0)\./.test(memberState.state.version) ? "tx_isolation" : "transaction_isolation"),
      );
    },
  };
}
