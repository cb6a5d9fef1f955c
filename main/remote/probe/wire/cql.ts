import type { Duplex } from "node:stream";
import { getProblemCode } from "../../../../contract/i18n/facts";
import type { HostSshClient } from "../../ssh/access";
import type { CqlCall, CqlLogin } from "../probe";
import { ServiceProtocolError } from "../wire-error";
import { startDeadlineCountdown } from "./call-timer";
import { catchStreamListenerErrors, attachStreamListeners } from "./stream-guard";
import {
  createCqlFrameReader,
  cqlOpcodes,
  parseResultPage,
  buildSaslPlainBody,
  parseCqlError,
  buildCqlQueryBody,
  buildCqlRequestFrame,
  buildCqlStartupBody,
  type CqlServerError,
  type CqlFrame,
  type CqlResultPage,
} from "./cql-frames";
import { withDeadline } from "./deadline";
import { createNoPasswordError, OutcomeUnknownError, type ServicePasswordProvider } from "./service-login";
import { createSessionCache } from "./session-cache";

export interface CqlClient {
  call(
    access: HostSshClient,
    call: CqlCall,
    deadlineMs: number,
    maxBytes: number,
    beforeSend?: () => void,
  ): Promise<string>;
  close(): void;
}

const service = "Cassandra";
/** The size limit for a CQL response frame. It is far larger than any result page that Evenkeel requests. */
const maxFrameBytes = 16 << 20;
/** The default role of a new Cassandra cluster. */
const defaultRole = "cassandra";
/** The error code for a statement that names an unknown keyspace, table or column. */
const invalidQueryCode = "0x2200";

interface Session {
  /**
   * Sends a request and resolves with the response frame, which may be a server error. Rejects with
   * ServiceProtocolError if the connection fails or times out.
   */
  send(opcode: number, body: Buffer, deadlineMs: number): Promise<CqlFrame>;
  readonly isUsable: () => boolean;
  /** The statements that this server's version does not understand. An upgrade ends the session. */
  readonly invalidStatements: Set<string>;
  drop(): void;
}

interface ErrorContext {
  readonly service: string;
  readonly node: string;
  readonly user: string;
}

/**
 * Creates a CQL client with one persistent connection per host and login. Responses may arrive in any order. A
 * statement that changes something is sent once.
 */
export function createCqlClient(passwords: ServicePasswordProvider): CqlClient {
  const sessions = createSessionCache<Session>((session) => session.drop());

  function getOrOpenSession(access: HostSshClient, login: CqlLogin, deadlineMs: number): Promise<Session> {
    const key = JSON.stringify([access.node, login]);
    return sessions.getOrOpen(key, (forget) => openSession(access, login, deadlineMs, passwords, forget));
  }

  return {
    call: async (access, call, deadlineMs, maxBytes, beforeSend) => {
      const { login, statement, fallbackStatement } = call;
      const remainingMs = startDeadlineCountdown(deadlineMs, passwords, access.node);
      const about = buildErrorContext(access, login);
      const session = await getOrOpenSession(access, login, deadlineMs);
      if (!session.isUsable())
        throw new ServiceProtocolError("connection-lost", { ...about, problem: "the connection had just closed" });
      beforeSend?.();
      if (call.changes) return sendChange(session, call, about, remainingMs());
      const query = (text: string): Promise<string> =>
        fetchAllPages(session, { ...call, statement: text }, about, remainingMs, maxBytes);
      if (fallbackStatement === undefined) return query(statement);
      if (!session.invalidStatements.has(statement)) {
        try {
          return await query(statement);
        } catch (error) {
          if (!(error instanceof ServiceProtocolError) || getProblemCode(error.facts) !== invalidQueryCode) throw error;
          session.invalidStatements.add(statement);
        }
      }
      return query(fallbackStatement);
    },
    close: sessions.close,
  };
}

async function sendChange(session: Session, call: CqlCall, about: ErrorContext, deadlineMs: number): Promise<string> {
  const body = buildCqlQueryBody(call.statement, null, call.consistency);
  const response = await session.send(cqlOpcodes.query, body, deadlineMs).catch((error: unknown) => {
    throw error instanceof ServiceProtocolError ? new OutcomeUnknownError(error) : error;
  });
  unwrapResponse(response, about);
  return "[]";
}

async function fetchAllPages(
  session: Session,
  { statement, consistency }: CqlCall,
  about: ErrorContext,
  remainingMs: () => number,
  maxBytes: number,
): Promise<string> {
  const rows: string[] = [];
  let readBytes = 0;
  let page: Buffer | null = null;
  do {
    const response = unwrapResponse(
      await session.send(cqlOpcodes.query, buildCqlQueryBody(statement, page, consistency), remainingMs()),
      about,
    );
    readBytes += response.length;
    if (readBytes > maxBytes) throw new ServiceProtocolError("too-large", { ...about, maxBytes });
    const { rows: more, next }: CqlResultPage = parseOrThrow(about, () => parseResultPage(response));
    rows.push(...more);
    page = next;
  } while (page !== null);
  return `[${rows.join(",")}]`;
}

function buildErrorContext(access: HostSshClient, { user }: CqlLogin): ErrorContext {
  return { service, node: access.node, user: user === "" ? defaultRole : user };
}

async function openSession(
  access: HostSshClient,
  login: CqlLogin,
  deadlineMs: number,
  passwords: ServicePasswordProvider,
  onClosed: () => void,
): Promise<Session> {
  const about = buildErrorContext(access, login);
  const session = createSession(await access.dial(login.target, { deadlineMs }), about, onClosed);
  try {
    const hello = await session.send(cqlOpcodes.startup, buildCqlStartupBody(), deadlineMs);
    unwrapResponse(hello, about);
    if (hello.opcode === cqlOpcodes.authenticate) await logIn(session, access, login, deadlineMs, passwords);
    return session;
  } catch (error) {
    session.drop();
    throw error;
  }
}

async function logIn(
  session: Session,
  access: HostSshClient,
  login: CqlLogin,
  deadlineMs: number,
  passwords: ServicePasswordProvider,
): Promise<void> {
  const about = buildErrorContext(access, login);
  const tried = await passwords.take(access.node, { service, user: about.user, target: login.target });
  let isRight: boolean | null = null;
  try {
    if (tried.secret === null) throw createNoPasswordError(tried, { ...about });
    const response = await session.send(
      cqlOpcodes.authResponse,
      buildSaslPlainBody(about.user, tried.secret),
      deadlineMs,
    );
    if (
      response.opcode === cqlOpcodes.error &&
      isPasswordRejected(parseOrThrow(about, () => parseCqlError(response.body)))
    )
      isRight = false;
    unwrapResponse(response, about);
    if (response.opcode !== cqlOpcodes.authSuccess)
      throw new ServiceProtocolError("login-refused", {
        ...about,
        problem: "the server requires more than a password",
      });
    isRight = true;
  } finally {
    tried.settle(isRight);
  }
}

const badCredentials = 0x0100;

/**
 * Returns true if the password was rejected. `Unable to perform authentication: Cannot achieve consistency level …` is
 * not a rejection, because the server could not check the password.
 */
function isPasswordRejected({ code, message }: CqlServerError): boolean {
  return code === badCredentials && !message.startsWith("Unable to perform authentication");
}

/**
 * Returns the body of a response, or throws a ServiceProtocolError for an error frame. The codes are listed in section
 * 9 of the native protocol v4 specification.
 */
function unwrapResponse({ opcode, body }: CqlFrame, about: ErrorContext): Buffer {
  if (opcode !== cqlOpcodes.error) return body;
  const problem = parseOrThrow(about, () => parseCqlError(body));
  const params = { ...about, problem: problem.message, code: `0x${problem.code.toString(16).padStart(4, "0")}` };
  if (isPasswordRejected(problem)) throw new ServiceProtocolError("login-refused", params);
  if (problem.code === 0x1002) throw new ServiceProtocolError("starting-up", params);
  if (problem.code === 0x2100) throw new ServiceProtocolError("permission-denied", params);
  throw new ServiceProtocolError("statement-failed", params);
}

function parseOrThrow<T>(about: ErrorContext, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new ServiceProtocolError("garbled", { ...about, problem: (error as Error).message }, error);
  }
}

interface PendingRequest {
  readonly answer: (frame: CqlFrame) => void;
  readonly lost: (error: ServiceProtocolError) => void;
}

const maxUnanswered = 100;

/**
 * Stands in for a request that timed out. It keeps the request's CQL stream ID reserved, so that a late response is not
 * matched to a newer request.
 */
const abandonedRequest: PendingRequest = { answer: () => undefined, lost: () => undefined };

function createSession(stream: Duplex, about: ErrorContext, onClosed: () => void): Session {
  const waiting = new Map<number, PendingRequest>();
  let usable = true;
  let last = 0;
  let receivedCount = 0;
  const end = (error: ServiceProtocolError): void => {
    if (!usable) return;
    usable = false;
    onClosed();
    stream.destroy();
    for (const one of waiting.values()) one.lost(error);
    waiting.clear();
  };
  catchStreamListenerErrors(stream, about);
  const read = createCqlFrameReader(maxFrameBytes, (frame) => {
    receivedCount += 1;
    const one = waiting.get(frame.id);
    waiting.delete(frame.id);
    one?.answer(frame);
  });
  const lose = attachStreamListeners(stream, about, read, end);
  return {
    send: (opcode, body, deadlineMs) => {
      do last = (last + 1) % 32_768;
      while (waiting.has(last));
      const id = last;
      const receivedBefore = receivedCount;
      const response = new Promise<CqlFrame>((resolve, lost) => {
        if (!usable)
          return lost(
            new ServiceProtocolError("connection-lost", { ...about, problem: "the connection had just closed" }),
          );
        waiting.set(id, { answer: resolve, lost });
        stream.write(buildCqlRequestFrame(id, opcode, body));
      });
      return withDeadline(response, deadlineMs, about, () => {
        if (waiting.has(id)) waiting.set(id, abandonedRequest);
        const unanswered = [...waiting.values()].filter((one) => one === abandonedRequest).length;
        // A request has timed out. Close the connection if the server has sent nothing at all since that request, or if
        // too many requests have timed out. Otherwise keep it open, so that one slow statement does not fail the
        // others.
        if (receivedCount === receivedBefore || unanswered > maxUnanswered)
          end(new ServiceProtocolError("silent", { ...about, deadlineMs: Math.round(deadlineMs) }));
      });
    },
    isUsable: () => usable,
    invalidStatements: new Set(),
    drop: () => lose("given up"),
  };
}
