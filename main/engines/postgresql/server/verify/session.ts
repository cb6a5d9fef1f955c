import { readFacts, type ErrorFacts } from "../../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { parseSqlRows, type SqlRow } from "../../../../remote/probe/parse/rows";
import { ParseError, type PostgresLogin } from "../../../../remote/probe/probe";
import { CopyError, LeaderChangedError, type DataIo, type ReplicationFence } from "../../../shared/verify/api";
import { getFailureReason, getMember } from "../../../shared/verify/units";

export interface ComparedServer {
  readonly member: string;
  readonly node: string;
  readonly login: PostgresLogin;
  readonly port: number;
  readonly dataDirectory: string;
  readonly control: string;
  /** Set if Patroni writes the server's configuration. */
  readonly isManaged: boolean;
  /** Set if Patroni has no restart pending, although the file that it wrote may still have a value that was taken back. */
  readonly isFileOutdated?: boolean;
  readonly isPrimary: boolean;
  readonly skipped: Message | undefined;
}

/** Runs a query that returns one row. */
export type RowQuery = (member: string, statement: string) => Promise<SqlRow>;

const sessionName = "evenkeel verify";
const sessionSettings = {
  application_name: sessionName,
  search_path: "pg_catalog",
  default_transaction_read_only: "on",
  default_transaction_isolation: "read committed",
  row_security: "off",
  // A statement on a standby can hold up replay, and with it a promotion.
  statement_timeout: "5s",
  lock_timeout: "1s",
  client_connection_check_interval: "100ms",
  max_parallel_workers_per_gather: "0",
  jit: "off",
  enable_seqscan: "off",
  enable_tidscan: "on",
  // These decide how a row is written as text.
  TimeZone: "UTC",
  DateStyle: "ISO, YMD",
  IntervalStyle: "postgres",
  extra_float_digits: "3",
  bytea_output: "hex",
  lc_monetary: "C",
  quote_all_identifiers: "off",
};
/** The join leaves out the settings that an older version lacks. */
const setupStatement = `SELECT pg_catalog.set_config(key, value, false)
FROM pg_catalog.json_each_text('${JSON.stringify(sessionSettings)}') JOIN pg_catalog.pg_settings ON name = key`;

/** Corrupt data, a corrupt index, and a missing file. */
const damageCodes: readonly unknown[] = ["XX001", "XX002", "58P01"];

/** Returns a query function per database. Only one database's sessions are open at a time. */
export function createDatabaseQueries(io: DataIo, servers: readonly ComparedServer[]): (database: string) => RowQuery {
  let openDatabase = "";
  const prepared = new Set<string>();
  return (database) => async (member, query) => {
    if (database !== openDatabase) {
      io.closeSessions();
      prepared.clear();
      openDatabase = database;
    }
    const { node, login } = getMember(servers, member);
    const send = async (statement: string) =>
      parseSqlRows("a hash query", await io.send(node, { kind: "postgres", login: { ...login, database }, statement }));
    // A lost session is replaced without notice, and the new one would print values in the server's default formats.
    const guarded = `SELECT * FROM (${query} OFFSET 0) q WHERE pg_catalog.current_setting('application_name') = '${sessionName}'`;
    try {
      const [first] = prepared.has(member) ? await send(guarded) : [];
      const [row] = first === undefined ? await send(setupStatement).then(() => send(guarded)) : [first];
      if (row === undefined) throw new ParseError("the session lost its settings", "");
      prepared.add(member);
      return row;
    } catch (error) {
      prepared.clear();
      const reason = getFailureReason(error);
      const { code = "" } = readFacts<ErrorFacts>(reason.facts);
      // The server's text can quote the damaged entry.
      throw damageCodes.includes(code)
        ? new CopyError("damaged", member, createMessage("verify/postgresql.damaged", { code }))
        : new CopyError("unread", member, reason);
    }
  };
}

const walPageBytes = 8192n;
const maxWalPageHeaderBytes = 40n;

export function createWalFence(query: RowQuery, primary: string): ReplicationFence {
  return {
    // An idle primary can take 15 seconds to flush its last record. The guard holds no lock meanwhile.
    guardedWaitMs: 20_000,
    mark: async (isExact) => {
      // With `synchronous_commit = off`, a commit is visible before it is flushed.
      const position = isExact ? "pg_current_wal_insert_lsn()" : "pg_current_wal_flush_lsn()";
      const written = (
        await query(primary, `SELECT CASE WHEN NOT pg_is_in_recovery() THEN ${position} - '0/0' END AS bytes`)
      ).textOrNull("bytes");
      if (written === null) throw new LeaderChangedError();
      // The insert position skips the header of a page that is still empty, and replay does not.
      const offset = BigInt(written) % walPageBytes;
      const wanted = BigInt(written) - (offset <= maxWalPageHeaderBytes ? offset : 0n);
      return async (member) => {
        const replayed = (
          await query(member, "SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() - '0/0' END AS bytes")
        ).textOrNull("bytes");
        if (replayed === null) throw new LeaderChangedError();
        return BigInt(replayed) >= wanted;
      };
    },
  };
}
