import type { Duplex } from "node:stream";
import { Client, DatabaseError } from "pg";
import type { NodeAccess } from "../../ssh/access";
import { SshError } from "../../ssh/ssh-error";
import type { PostgresCall, PostgresLogin } from "../probe";
import { WireError } from "../wire-error";
import { contain, type Contained } from "./contain";
import { withDeadline } from "./deadline";
import { OutcomeUnknown, type PasswordSource } from "./service-login";

/** Every value as PostgreSQL's own text, so that a recording replays exactly what the server sent. */
type PostgresRow = Readonly<Record<string, string | null>>;

export interface PostgresWire {
  call(
    access: NodeAccess,
    call: PostgresCall,
    deadlineMs: number,
    maxBytes: number,
    mayLeave: () => void,
  ): Promise<string>;
  close(): void;
}

const service = "PostgreSQL";

/** Of what is said to a login. */
const mostLoginBytes = 64 << 10;

interface Session {
  readonly client: Client;
  readonly contained: Contained;
  /** Statements of one session run one after another. */
  last: Promise<unknown>;
  isUsable: boolean;
}

/** One session a member, kept open unless a call ends it: a new one would start a process on the node at every read. */
export function createPostgresWire(passwords: PasswordSource): PostgresWire {
  const sessions = new Map<string, Promise<Session>>();

  /** Forgets this one alone: another may be kept in its place by now, and would stay open with nobody to use it. */
  function forget(key: string, session: Promise<Session>): void {
    if (sessions.get(key) === session) sessions.delete(key);
  }

  function sessionOf(key: string, access: NodeAccess, login: PostgresLogin, deadlineMs: number): Promise<Session> {
    const existing = sessions.get(key);
    if (existing !== undefined) return existing;
    const made = openSession(access, login, deadlineMs, passwords);
    sessions.set(key, made);
    made.catch(() => forget(key, made));
    return made;
  }

  return {
    call: async (access, { login, statement, endsSession }, deadlineMs, maxBytes, mayLeave) => {
      const key = JSON.stringify([access.node, login]);
      for (;;) {
        const opened =
          endsSession === true
            ? openSession(access, login, deadlineMs, passwords)
            : sessionOf(key, access, login, deadlineMs);
        const session = await opened;
        // Connecting has its own deadline, and may have waited for the operator to type a password.
        const answer = session.last.then(() => {
          mayLeave();
          return ask(session, access.node, statement, deadlineMs, maxBytes);
        });
        session.last = answer.catch(() => undefined);
        try {
          const rows = await answer;
          if (rows !== null) return JSON.stringify(rows);
          forget(key, opened);
        } finally {
          if (endsSession === true) drop(session);
        }
      }
    },
    close: () => {
      for (const session of sessions.values()) session.then(drop, () => undefined);
      sessions.clear();
    },
  };
}

/** The server asks for a password, and none was brought. */
class PasswordWanted extends Error {}

/** A password is fetched between two connections: a person takes their time over it, and the server does not wait. */
async function openSession(
  access: NodeAccess,
  login: PostgresLogin,
  deadlineMs: number,
  passwords: PasswordSource,
): Promise<Session> {
  try {
    return await connectWith(access, login, deadlineMs, null);
  } catch (error) {
    if (!(error instanceof PasswordWanted)) throw error;
  }
  const tried = await passwords.take(access.node, { service, ...login });
  let isRight: boolean | null = null;
  try {
    if (tried.secret === null)
      throw new WireError("password-missing", { service, node: access.node, user: login.user });
    const session = await connectWith(access, login, deadlineMs, tried.secret);
    isRight = true;
    return session;
  } catch (error) {
    if (error instanceof WireError && error.kind === "login-refused") isRight = false;
    throw error;
  } finally {
    tried.settle(isRight);
  }
}

async function connectWith(
  access: NodeAccess,
  login: PostgresLogin,
  deadlineMs: number,
  password: string | null,
): Promise<Session> {
  const stream = await access.dial(login.target, { deadlineMs });
  const contained = contain(stream, { service, node: access.node });
  contained.await(mostLoginBytes);
  let firstBytes = "";
  stream.on("data", (chunk: Buffer) => (firstBytes = (firstBytes + chunk.toString("latin1")).slice(0, 60)));
  const client = new Client({
    user: login.user,
    database: login.database,
    application_name: "evenkeel",
    stream: () => connected(stream),
    password: () => {
      if (password === null) throw new PasswordWanted();
      return password;
    },
    types: { getTypeParser: () => (text: string) => text },
  });
  const session: Session = { client, contained, last: Promise.resolve(), isUsable: true };
  const lost = (): void => void (session.isUsable = false);
  client.on("error", lost);
  client.on("end", lost);
  stream.on("close", lost);
  await withDeadline(client.connect(), deadlineMs, { service, node: access.node }, () => drop(session)).catch(
    (error: unknown) => {
      drop(session);
      if (error instanceof PasswordWanted) throw error;
      const told = toWireError(error, access.node, login);
      throw unsupportedLogin(told, access.node, login.user) ?? notSilent(told, firstBytes, access.node);
    },
  );
  return session;
}

/** A letter and four bytes of length begin each message, and none at login is longer than 16 MB. */
const ownLanguage = /^[A-Za-z]\0/;

/**
 * Something that speaks, and not PostgreSQL's language, is not silent: the port is another service's. PostgreSQL itself may ask who is there and
 * then let nobody in, as where its list of databases is locked.
 */
function notSilent(problem: WireError | SshError, firstBytes: string, node: string): WireError | SshError {
  return problem.kind === "silent" && firstBytes !== "" && !ownLanguage.test(firstBytes)
    ? new WireError("garbled", { service, node, problem: JSON.stringify(firstBytes) })
    : problem;
}

/** `AuthenticationGSS` and its kin, which pg has no answer to (protocol, "Message Formats"). */
const unsupportedLogins: Readonly<Record<string, string>> = { "2": "Kerberos", "7": "GSSAPI", "9": "SSPI" };

function unsupportedLogin(problem: WireError | SshError, node: string, user: string): WireError | null {
  const type = /^Unknown authenticationOk message type (\d+)/.exec(String(problem.facts["problem"]))?.[1];
  if (type === undefined) return null;
  const method = unsupportedLogins[type] ?? `method ${type}`;
  return new WireError("login-unsupported", { service, node, user, method }, problem);
}

/** pg asks its stream to connect and waits for the event; a dialled stream is connected already. */
function connected(stream: Duplex): Duplex {
  return Object.assign(stream, { connect: () => void process.nextTick(() => stream.emit("connect")) });
}

/** Null where a statement before it has ended the session: it was not sent, and goes over a new one. */
async function ask(
  session: Session,
  node: string,
  statement: string,
  deadlineMs: number,
  maxBytes: number,
): Promise<readonly PostgresRow[] | null> {
  if (!session.isUsable) return null;
  session.contained.await(maxBytes);
  const sent = session.client.query<Record<string, string | null>>(statement);
  try {
    const result = await withDeadline(sent, deadlineMs, { service, node }, () => drop(session));
    return Array.isArray(result) ? [] : result.rows;
  } catch (error) {
    const problem = toWireError(error, node, null);
    // An answer of the server settles the statement; anything else leaves it open whether it ran.
    if (error instanceof DatabaseError && !error.code?.startsWith("57P")) throw problem;
    throw new OutcomeUnknown(problem);
  }
}

function drop(session: Session): void {
  session.isUsable = false;
  // `end` would wait for a server that may be silent.
  (session.client as unknown as { connection: { stream: Duplex } }).connection.stream.destroy();
}

/** SQLSTATE codes of PostgreSQL, appendix A. */
function toWireError(error: unknown, node: string, login: PostgresLogin | null): WireError | SshError {
  if (error instanceof WireError || error instanceof SshError) return error;
  const problem = error instanceof Error ? error.message : String(error);
  const facts = { service, node, problem, user: login?.user ?? "", database: login?.database ?? "" };
  if (!(error instanceof DatabaseError)) return new WireError("connection-lost", facts, error);
  switch (error.code) {
    case "28000":
    case "28P01":
      return new WireError("login-refused", facts, error);
    case "3D000":
      return new WireError("database-missing", facts, error);
    case "53300":
      return new WireError("too-many-clients", facts, error);
    case "57P03":
      return new WireError(/shutting down/.test(problem) ? "shutting-down" : "starting-up", facts, error);
    case "57P01":
    case "57P02":
      return new WireError("shutting-down", facts, error);
    case "42501":
      return new WireError("permission-denied", facts, error);
    default:
      return new WireError("statement-failed", { ...facts, code: error.code ?? "" }, error);
  }
}
