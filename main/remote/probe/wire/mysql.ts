import type { Duplex } from "node:stream";
import { getProblemCode } from "../../../../contract/i18n/facts";
import type { Certificate } from "../../../../contract/model/certificates";
import type { HostSshClient } from "../../ssh/access";
import type { MysqlCall } from "../probe";
import { ServiceProtocolError } from "../wire-error";
import {
  getServerErrorNumber,
  mysqlServiceName as service,
  openMysqlConnection,
  toMysqlProtocolError,
  type MysqlConnection,
} from "./mysql-connection";
import { createNoPasswordError, OutcomeUnknownError, type ServicePasswordProvider } from "./service-login";
import { createSqlSessionCache, type RawRow } from "./sql-sessions";
import { upgradeToTls, type PinnedCertificateStore } from "./tls";

export interface MysqlClient {
  call(
    access: HostSshClient,
    call: MysqlCall,
    deadlineMs: number,
    maxBytes: number,
    beforeSend: () => void,
  ): Promise<string>;
  /** Returns the certificate that the server presents, whether or not it is trusted. */
  fetchCertificate(access: HostSshClient, call: MysqlCall, deadlineMs: number): Promise<Certificate>;
  close(): void;
}

interface Session {
  readonly connection: MysqlConnection;
  /** The statements that this server's version does not understand, so that each is sent only once. */
  readonly rejectedStatements: Set<string>;
  readonly openedAt: number;
}

interface LoginAttempt {
  readonly access: HostSshClient;
  readonly call: MysqlCall;
  readonly deadlineMs: number;
  /** Null to accept any certificate. */
  readonly known: PinnedCertificateStore | null;
  readonly onCertificate?: (shown: Certificate) => void;
  readonly onPasswordAccepted?: (password: string) => void;
}

/** The server's defaults could otherwise leave a transaction open, change how text is quoted, or cut off a result. */
const sessionSetupStatement = "SET SESSION autocommit = 1, sql_mode = '', sql_select_limit = 1000000";
const maxSetupBytes = 64 << 10;
const deniedSessionMaxAgeMs = 30_000;

/** A syntax error, an unknown table, or a subquery with several rows, by which a statement can decline a server. */
const otherVersionErrorNumbers: readonly unknown[] = [1064, 1109, 1146, 1242];
/** Access denied, with and without a password, and for a user whose plugin takes none. */
const accessDeniedCodes: readonly unknown[] = ["1045", "1698"];

/** Creates a client for MySQL and MariaDB with one session per member. A statement is never sent a second time. */
export function createMysqlClient(passwords: ServicePasswordProvider, known: PinnedCertificateStore): MysqlClient {
  const sessions = createSqlSessionCache<Session>(({ connection }) => connection.close(), passwords);
  return {
    call: (access, call, deadlineMs, maxBytes, beforeSend) =>
      call.returnsPassword === true
        ? fetchPassword({ access, call, deadlineMs, known }, passwords)
        : sessions.run(
            call.endsSession === true
              ? null
              : { key: JSON.stringify([access.node, call.login]), isRoutine: call.isRoutine },
            {
              service,
              node: access.node,
              deadlineMs,
              open: (given) => openSession({ access, call, deadlineMs, known }, given),
            },
            (session) => {
              beforeSend();
              return runCall(session, access.node, call, deadlineMs, maxBytes);
            },
          ),
    // Log in after the handshake, because the server counts a connection without a login towards blocking the host.
    fetchCertificate: async (access, call, deadlineMs) => {
      const shown: Certificate[] = [];
      // Without a password to protect, the certificate need not be verified, which would pin it.
      const pins = call.login.password === "never" ? null : known;
      const attempt = { access, call, deadlineMs, known: pins, onCertificate: (one: Certificate) => shown.push(one) };
      const failure = await logIn(attempt, passwords).then(
        (connection) => connection.close(),
        (error: unknown) => error,
      );
      if (shown[0] !== undefined) return shown[0];
      throw failure instanceof Error
        ? failure
        : new ServiceProtocolError("tls-missing", { service, node: access.node });
    },
    close: sessions.close,
  };
}

async function openSession(attempt: LoginAttempt, passwords: ServicePasswordProvider): Promise<Session> {
  const connection = await logIn(attempt, passwords);
  await connection.query(sessionSetupStatement, attempt.deadlineMs, maxSetupBytes).catch((error: unknown) => {
    connection.close();
    throw toMysqlProtocolError(error, attempt.access.node, attempt.call.login.user, "login");
  });
  return { connection, rejectedStatements: new Set(), openedAt: performance.now() };
}

async function fetchPassword(attempt: LoginAttempt, passwords: ServicePasswordProvider): Promise<string> {
  let secret = "";
  const connection = await logIn({ ...attempt, onPasswordAccepted: (password) => (secret = password) }, passwords);
  connection.close();
  return JSON.stringify([{ secret }]);
}

function isAccessDenied(error: unknown): boolean {
  return error instanceof ServiceProtocolError && accessDeniedCodes.includes(getProblemCode(error.facts));
}

/** A MySQL server does not say whether an account has a password, so the only way to find out is to try without one. */
async function logIn(attempt: LoginAttempt, passwords: ServicePasswordProvider): Promise<MysqlConnection> {
  const { node } = attempt.access;
  const { user, target, password } = attempt.call.login;
  if (password === undefined || password === "never")
    try {
      return await connectWith(attempt, "");
    } catch (error) {
      if (password === "never" || !isAccessDenied(error)) throw error;
    }
  const tried = await passwords.take(node, { service, user, target });
  let isRight: boolean | null = null;
  try {
    if (tried.secret === null) throw createNoPasswordError(tried, { service, node, user });
    const connection = await connectWith(attempt, tried.secret);
    isRight = true;
    attempt.onPasswordAccepted?.(tried.secret);
    return connection;
  } catch (error) {
    if (tried.secret === null || !isAccessDenied(error)) throw error;
    const needsTls = await isAcceptedOverTls(attempt, tried.secret);
    if (needsTls || password !== "tentative") isRight = needsTls;
    throw needsTls ? new ServiceProtocolError("takes-tls", { service, node }) : error;
  } finally {
    tried.settle(isRight);
  }
}

/** An account with `REQUIRE SSL` is refused in the same words as a wrong password. */
async function isAcceptedOverTls(attempt: LoginAttempt, password: string): Promise<boolean> {
  const { login } = attempt.call;
  if (login.tls != null || login.target.kind === "socket") return false;
  const tls = { serverName: "", caFile: "", certFile: "", keyFile: "" };
  return connectWith({ ...attempt, call: { ...attempt.call, login: { ...login, tls } }, known: null }, password).then(
    (connection) => (connection.close(), true),
    () => false,
  );
}

async function connectWith(attempt: LoginAttempt, password: string): Promise<MysqlConnection> {
  const { access, call, deadlineMs, known, onCertificate = () => undefined } = attempt;
  const { target, user, tls } = call.login;
  const startTls = (plain: Duplex): Promise<Duplex> =>
    upgradeToTls(access, plain, call, deadlineMs, known, onCertificate);
  const transport = target.kind === "socket" ? { socketPath: target.path } : tls == null ? {} : { startTls };
  const { createConnection } = await import("mysql2");
  const stream = await access.dial(target, { deadlineMs });
  return openMysqlConnection(stream, { node: access.node, user, password, ...transport }, deadlineMs, createConnection);
}

function ignoreEndedSession(error: unknown): void {
  const unknownThread = 1094;
  if (getServerErrorNumber(error) !== unknownThread) throw error;
}

/** Returns null without sending anything if the session has already ended. */
async function runCall(
  { connection, rejectedStatements, openedAt }: Session,
  node: string,
  { login, prelude = [], statement, fallbackStatements = [], killsSelected, failsAfterMs = Infinity }: MysqlCall,
  deadlineMs: number,
  maxBytes: number,
): Promise<readonly RawRow[] | null> {
  if (!connection.isUsable()) return null;
  const endsAt = performance.now() + deadlineMs;
  const send = (text: string, limitMs: number): Promise<readonly RawRow[]> => connection.query(text, limitMs, maxBytes);
  const alternatives = [statement, ...fallbackStatements];
  let isLate: boolean;
  try {
    for (const text of prelude) await send(text, endsAt - performance.now());
    const limitMs = prelude.length === 0 ? deadlineMs : endsAt - performance.now();
    for (const text of alternatives.slice(0, -1).filter((one) => !rejectedStatements.has(one)))
      try {
        return await send(text, limitMs);
      } catch (error) {
        if (!otherVersionErrorNumbers.includes(getServerErrorNumber(error))) throw error;
        rejectedStatements.add(text);
      }
    const sentAt = performance.now();
    const rows = await send(alternatives.at(-1) ?? statement, limitMs);
    isLate = performance.now() - sentAt >= failsAfterMs;
    if (killsSelected)
      for (const { ID: id } of rows)
        await send(`KILL ${killsSelected} ${Number(id)}`, endsAt - performance.now()).catch(ignoreEndedSession);
    if (!isLate) return rows;
  } catch (error) {
    const problem = toMysqlProtocolError(error, node, login.user, "statement");
    // A global privilege that has been granted since applies only to new sessions.
    if (problem.kind === "permission-denied" && performance.now() - openedAt > deniedSessionMaxAgeMs)
      connection.close();
    // An error from the server means that the statement failed, unless the server broke it off.
    const isBrokenOff = problem.kind === "shutting-down" || problem.kind === "connection-lost";
    throw getServerErrorNumber(error) === null || isBrokenOff ? new OutcomeUnknownError(problem) : problem;
  }
  throw new ServiceProtocolError("statement-failed", { service, node, problem: "statement execution time exceeded" });
}
