import type { Duplex } from "node:stream";
import { Client, DatabaseError, type QueryResult } from "pg";
import { getProblemText } from "../../../../contract/i18n/facts";
import { corkUntilNextTick } from "../../../base/cork";
import type { HostSshClient } from "../../ssh/access";
import { SshError } from "../../ssh/ssh-error";
import type { PostgresCall, PostgresLogin } from "../probe";
import { ServiceProtocolError } from "../wire-error";
import { catchStreamListenerErrors, type StreamSizeLimiter } from "./stream-guard";
import { withDeadline } from "./deadline";
import { createNoPasswordError, OutcomeUnknownError, type ServicePasswordProvider } from "./service-login";
import { createSqlSessionCache, type RawRow } from "./sql-sessions";

export interface PostgresClient {
  call(
    access: HostSshClient,
    call: PostgresCall,
    deadlineMs: number,
    maxBytes: number,
    beforeSend: () => void,
  ): Promise<string>;
  close(): void;
}

const service = "PostgreSQL";

/** The size limit for the server's messages during login. */
const maxLoginBytes = 64 << 10;

type SentStatement = Promise<QueryResult<Record<string, string | null>>>;

interface Session {
  readonly client: Client;
  readonly stream: Duplex;
  readonly contained: StreamSizeLimiter;
  /** The names of the prepared statements, by their text. */
  readonly preparedNames: Map<string, string>;
  /** The statement_timeout that Evenkeel has set, or null if the server's own applies. */
  statementTimeoutMs: number | null;
  isUsable: boolean;
}

/** Bounds the server's memory for plans. Further statements are sent as text. */
const maxPreparedStatements = 32;
/** Most routine statements share this value, so it is seldom set again. */
const minStatementTimeoutMs = 10_000;

/**
 * Creates a PostgreSQL client with one session per member. The session stays open unless a call ends it, because every
 * new connection starts a backend process on the host.
 */
export function createPostgresClient(passwords: ServicePasswordProvider): PostgresClient {
  const sessions = createSqlSessionCache(destroySession, passwords);
  return {
    call: (access, call, deadlineMs, maxBytes, beforeSend) =>
      sessions.run(
        call.endsSession === true
          ? null
          : { key: JSON.stringify([access.node, call.login]), isRoutine: call.isRoutine },
        { service, node: access.node, deadlineMs, open: (given) => openSession(access, call.login, deadlineMs, given) },
        (session, sentAhead: SentStatement | undefined) => {
          beforeSend();
          if (!session.isUsable) return Promise.resolve(null);
          const sent = sentAhead ?? sendStatement(session, call, deadlineMs);
          return awaitRows(session, access.node, sent, deadlineMs, maxBytes);
        },
        call.reads && ((session) => (session.isUsable ? sendStatement(session, call, deadlineMs) : undefined)),
      ),
    close: sessions.close,
  };
}

/** Thrown when the server requests a password and none was supplied. */
class PasswordRequiredError extends Error {}

/**
 * Opens a PostgreSQL session, first without a password. If the server requires a password, asks for it and then opens a
 * new connection, because the first connection would time out while the user types.
 */
async function openSession(
  access: HostSshClient,
  login: PostgresLogin,
  deadlineMs: number,
  passwords: ServicePasswordProvider,
): Promise<Session> {
  try {
    return await connectWith(access, login, deadlineMs, null);
  } catch (error) {
    if (!(error instanceof PasswordRequiredError)) throw error;
  }
  const tried = await passwords.take(access.node, { service, ...login });
  let isRight: boolean | null = null;
  try {
    if (tried.secret === null) throw createNoPasswordError(tried, { service, node: access.node, user: login.user });
    const session = await connectWith(access, login, deadlineMs, tried.secret);
    isRight = true;
    return session;
  } catch (error) {
    if (error instanceof ServiceProtocolError && error.kind === "login-refused") isRight = false;
    throw error;
  } finally {
    tried.settle(isRight);
  }
}

async function connectWith(
  access: HostSshClient,
  login: PostgresLogin,
  deadlineMs: number,
  password: string | null,
): Promise<Session> {
  const stream = await access.dial(login.target, { deadlineMs });
  const contained = catchStreamListenerErrors(stream, { service, node: access.node });
  contained.await(maxLoginBytes);
  let firstBytes = "";
  stream.on("data", (chunk: Buffer) => (firstBytes += chunk.toString("latin1", 0, 60 - firstBytes.length)));
  const client = new Client({
    user: login.user,
    database: login.database,
    application_name: "evenkeel",
    pipeline: true,
    stream: () => adaptConnectedStream(stream),
    password: () => {
      if (password === null) throw new PasswordRequiredError();
      return password;
    },
    types: { getTypeParser: () => (text: string) => text },
  });
  const session: Session = {
    client,
    stream,
    contained,
    preparedNames: new Map(),
    statementTimeoutMs: null,
    isUsable: true,
  };
  const lost = (): void => void (session.isUsable = false);
  client.on("error", lost);
  client.on("end", lost);
  stream.on("close", lost);
  await withDeadline(client.connect(), deadlineMs, { service, node: access.node }, () => destroySession(session)).catch(
    (error: unknown) => {
      destroySession(session);
      if (error instanceof PasswordRequiredError) throw error;
      const wireError = toProtocolError(error, access.node, login);
      throw (
        detectUnsupportedLogin(wireError, access.node, login.user) ??
        detectForeignProtocol(wireError, firstBytes, access.node)
      );
    },
  );
  return session;
}

/**
 * Matches the start of a PostgreSQL message: a letter and a four-byte length, whose first byte is zero because login
 * messages are under 16 MB.
 */
const postgresMessagePattern = /^[A-Za-z]\0/;

/**
 * Converts a login timeout to a protocol error if the received bytes are not PostgreSQL's protocol, which means that
 * another service uses the port. Other errors are returned unchanged, because PostgreSQL itself can also stall during
 * login.
 */
function detectForeignProtocol(
  problem: ServiceProtocolError | SshError,
  firstBytes: string,
  node: string,
): ServiceProtocolError | SshError {
  return problem.kind === "silent" && firstBytes !== "" && !postgresMessagePattern.test(firstBytes)
    ? new ServiceProtocolError("garbled", { service, node, problem: JSON.stringify(firstBytes) })
    : problem;
}

/**
 * Authentication request types, such as `AuthenticationGSS`, that the pg library does not support (see "Message
 * Formats" in the PostgreSQL manual).
 */
const unsupportedLogins: Readonly<Record<string, string>> = { "2": "Kerberos", "7": "GSSAPI", "9": "SSPI" };

function detectUnsupportedLogin(
  problem: ServiceProtocolError | SshError,
  node: string,
  user: string,
): ServiceProtocolError | null {
  const type = /^Unknown authenticationOk message type (\d+)/.exec(getProblemText(problem.facts))?.[1];
  if (type === undefined) return null;
  const method = unsupportedLogins[type] ?? `method ${type}`;
  return new ServiceProtocolError("login-unsupported", { service, node, user, method }, problem);
}

/**
 * Adds a no-op connect method. The pg library calls it and waits for the connect event, but a forwarded stream is
 * already connected.
 */
function adaptConnectedStream(stream: Duplex): Duplex {
  return Object.assign(stream, { connect: () => void process.nextTick(() => stream.emit("connect")) });
}

function sendStatement(session: Session, call: PostgresCall, deadlineMs: number): SentStatement {
  const { statement, isRoutine, serverTimeoutMs } = call;
  corkUntilNextTick(session.stream);
  if (call.readOnlyWithinMs !== undefined) return sendReadOnly(session, statement, call.readOnlyWithinMs);
  setStatementTimeout(session, serverTimeoutMs ?? (isRoutine ? Math.max(minStatementTimeoutMs, 2 * deadlineMs) : null));
  const name = isRoutine && nameStatement(session, statement);
  const sent = session.client.query<Record<string, string | null>>({ text: statement, ...(name && { name }) });
  // If the session ends before this statement's turn, the statement is repeated and nobody awaits this attempt.
  sent.catch(() => undefined);
  return sent;
}

/**
 * The extended protocol takes one statement, so the text cannot end the transaction. Nothing is set for the session, which
 * a connection pooler would pass on to the application.
 */
async function sendReadOnly({ client }: Session, statement: string, timeLimitMs: number): SentStatement {
  await client.query(`BEGIN READ ONLY; SET LOCAL statement_timeout TO ${Math.ceil(timeLimitMs)}`);
  const query = { text: statement, queryMode: "extended" };
  const [result] = await Promise.allSettled([
    client.query<Record<string, string | null>>(query),
    client.query("ROLLBACK"),
  ]);
  if (result.status === "rejected") throw result.reason;
  return result.value;
}

/**
 * A backend that waits for a lock does not notice that its client has left. Without a timeout of the server's own, every
 * poll would leave one more behind, until none could connect. A recovery's statement keeps the server's setting.
 */
function setStatementTimeout(session: Session, timeoutMs: number | null): void {
  if (session.statementTimeoutMs === timeoutMs) return;
  session.statementTimeoutMs = timeoutMs;
  const value = timeoutMs === null ? "DEFAULT" : Math.ceil(timeoutMs);
  // The statement that follows then fails as a lost connection.
  session.client.query(`SET statement_timeout TO ${value}`).catch(() => destroySession(session));
}

/** Parsing and planning a query on the statistics views costs the server more than running it. */
function nameStatement({ preparedNames }: Session, statement: string): string | undefined {
  if (!preparedNames.has(statement) && preparedNames.size < maxPreparedStatements)
    preparedNames.set(statement, `evenkeel_${preparedNames.size}`);
  return preparedNames.get(statement);
}

/** Applies the limits from the moment at which the statement is the session's oldest. */
async function awaitRows(
  session: Session,
  node: string,
  sent: SentStatement,
  deadlineMs: number,
  maxBytes: number,
): Promise<readonly RawRow[]> {
  session.contained.await(maxBytes);
  try {
    const result = await withDeadline(sent, deadlineMs, { service, node }, () => destroySession(session));
    return Array.isArray(result) ? [] : result.rows;
  } catch (error) {
    const problem = toProtocolError(error, node, null);
    // An error reported by the server means that the statement failed. After a shutdown (SQLSTATE 57P…) or a connection
    // error, it is unknown whether the statement ran.
    if (error instanceof DatabaseError && !error.code?.startsWith("57P")) throw problem;
    throw new OutcomeUnknownError(problem);
  }
}

function destroySession(session: Session): void {
  session.isUsable = false;
  // Destroy the stream directly, because `end` would wait for a server that may be unresponsive.
  session.stream.destroy();
}

/**
 * Returns the SQLSTATE that PostgreSQL itself would give an error during the login. PgBouncer gives all of its own the
 * code 08P01, and Pgpool-II a wrong password XX000. Such an error concerns this account, unless it says otherwise.
 */
export function findLoginErrorCode({ code, message }: Pick<DatabaseError, "code" | "message">): string | undefined {
  if (code === "XX000" && message.includes("authentication failed")) return "28000";
  if (code !== "08P01") return code;
  if (/connections (?:allowed|exceeded)/.test(message)) return "53300";
  if (/no such database/i.test(message)) return "3D000";
  const isServerAway = /timeout|cannot connect|connect failed|shutting down/.test(message);
  return isServerAway ? code : "28000";
}

/** Maps an error to a ServiceProtocolError by its SQLSTATE code (PostgreSQL manual, appendix A). */
function toProtocolError(error: unknown, node: string, login: PostgresLogin | null): ServiceProtocolError | SshError {
  if (error instanceof ServiceProtocolError || error instanceof SshError) return error;
  const problem = error instanceof Error ? error.message : String(error);
  const params = { service, node, problem, user: login?.user ?? "", database: login?.database ?? "" };
  if (!(error instanceof DatabaseError)) return new ServiceProtocolError("connection-lost", params, error);
  switch (login === null ? error.code : findLoginErrorCode(error)) {
    case "28000":
    case "28P01":
      return new ServiceProtocolError("login-refused", params, error);
    case "3D000":
      return new ServiceProtocolError("database-missing", params, error);
    case "53300":
      return new ServiceProtocolError("too-many-clients", params, error);
    case "57P03":
      return new ServiceProtocolError(/shutting down/.test(problem) ? "shutting-down" : "starting-up", params, error);
    case "57P01":
    case "57P02":
      return new ServiceProtocolError("shutting-down", params, error);
    case "42501":
      return new ServiceProtocolError("permission-denied", params, error);
    default:
      return new ServiceProtocolError("statement-failed", { ...params, code: error.code ?? "" }, error);
  }
}
