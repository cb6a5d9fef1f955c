import type { Duplex } from "node:stream";
import type { Connection, ConnectionOptions } from "mysql2";
import { SshError } from "../../ssh/ssh-error";
import { testLoginUser } from "../probe";
import { ServiceProtocolError, type WireProtocolErrorKind } from "../wire-error";
import { withDeadline } from "./deadline";
import type { RawRow } from "./sql-sessions";
import { catchStreamListenerErrors } from "./stream-guard";

export const mysqlServiceName = "MySQL";

/** The size limit for the server's messages during login. */
const maxLoginBytes = 64 << 10;
const quitPacket = Buffer.from([1, 0, 0, 0, 1]);

export interface MysqlConnection {
  isUsable(): boolean;
  /** Rejects with the library's error; see `toMysqlProtocolError`. */
  query(statement: string, deadlineMs: number, maxBytes: number): Promise<readonly RawRow[]>;
  /** Takes leave of the server, which would otherwise log an aborted connection. Does not wait for a reply. */
  close(): void;
}

export interface MysqlConnectionOptions {
  readonly node: string;
  readonly user: string;
  readonly password: string;
  /** The server expects a password in plain text on its Unix socket, and encrypted on TCP without TLS. */
  readonly socketPath?: string;
  /** Starts TLS on the stream and verifies the certificate. Omit it to stay in plaintext. */
  readonly startTls?: (plain: Duplex) => Promise<Duplex>;
}

/** The parts of a mysql2 connection that its own `startTLS` uses. It has no hook for verifying a pinned certificate. */
interface ConnectionInternals {
  stream: Duplex;
  readonly packetParser: { execute(data: Buffer): void };
  startTLS(onSecure: (error?: unknown) => void): void;
}

/** Logs in over an open stream. Rejects with ServiceProtocolError or SshError, and then destroys the stream. */
export async function openMysqlConnection(
  plain: Duplex,
  { node, user, password, socketPath, startTls }: MysqlConnectionOptions,
  deadlineMs: number,
  createConnection: (options: ConnectionOptions) => Connection,
): Promise<MysqlConnection> {
  const about = { service: mysqlServiceName, node };
  const link = { stream: plain, limiter: catchStreamListenerErrors(plain, about), isUsable: true };
  link.limiter.await(maxLoginBytes);
  const destroy = (): void => {
    link.isUsable = false;
    link.stream.destroy();
    plain.destroy();
  };
  if (plain.destroyed) throw new ServiceProtocolError("connection-lost", { ...about, problem: "it closed" });
  plain.once("data", (greeting: Buffer) => rejectForeignGreeting(greeting));
  const connection = createConnection({
    stream: plain,
    user,
    password,
    ...(socketPath !== undefined && { socketPath }),
    ...(startTls !== undefined && { ssl: {} }),
    charset: "UTF8MB4_GENERAL_CI",
    connectAttributes: { program_name: "evenkeel" },
    connectTimeout: 0,
    // The server must not be able to ask for a file from this computer.
    flags: ["-LOCAL_FILES"],
    // The SSH tunnel ends on the server's host, whose key has been verified.
    allowPublicKeyRetrieval: true,
    enableCleartextPlugin: socketPath !== undefined || startTls !== undefined,
    // By default, mysql2 compiles JavaScript that contains the column names that the server sends.
    disableEval: true,
    // For a function here, the library would decode a description of the column for every value.
    typeCast: false,
  });
  // An SSH channel stays half open after the server closes its side.
  connection.on("end", destroy).on("error", destroy);
  plain.on("close", destroy);
  if (startTls !== undefined)
    replaceTlsUpgrade(connection, async () => {
      link.limiter.await(Infinity);
      link.stream = (await startTls(plain)).on("end", destroy);
      link.limiter = catchStreamListenerErrors(link.stream, about);
      link.limiter.await(maxLoginBytes);
      return link.stream;
    });
  const loggedIn = new Promise((resolve, reject) => {
    connection.once("connect", resolve).prependOnceListener("error", reject);
  });
  await withDeadline(loggedIn, deadlineMs, about, destroy).catch((error: unknown) => {
    destroy();
    throw toMysqlProtocolError(error, node, user, "login");
  });
  return {
    isUsable: () => link.isUsable,
    query: (statement, queryDeadlineMs, maxBytes) => {
      link.limiter.await(maxBytes);
      const sent = new Promise<readonly RawRow[]>((resolve, reject) => {
        connection.query(statement, (error, rows) => {
          if (error === null) resolve(listRows(rows).map(decodeRow));
          else reject(error);
        });
      });
      return withDeadline(sent, queryDeadlineMs, about, destroy);
    },
    close: () => {
      if (link.isUsable) link.stream.write(quitPacket, destroy);
      link.isUsable = false;
    },
  };
}

/**
 * Throws unless the first packet has the sequence number 0 and is a greeting of protocol 10 or an error. Otherwise the
 * library would take another service's text for the length of a packet, and wait for it.
 */
function rejectForeignGreeting(bytes: Buffer): void {
  if (bytes.length > 4 && (bytes[3] !== 0 || (bytes[4] !== 10 && bytes[4] !== 0xff)))
    throw new Error(JSON.stringify(bytes.toString("latin1", 0, 60)));
}

function replaceTlsUpgrade(connection: Connection, startTls: () => Promise<Duplex>): void {
  const internals = connection as unknown as ConnectionInternals;
  internals.startTLS = (onSecure) => {
    internals.stream.pause().removeAllListeners("data");
    const reportError = (error: unknown): void => void connection.emit("error", error);
    // The TLS layer closes the plain stream when it fails, which must not be reported in place of the cause.
    const closeListeners = internals.stream.listeners("close") as (() => void)[];
    const errorListeners = internals.stream.listeners("error") as ((error: Error) => void)[];
    const plain = internals.stream.removeAllListeners("close");
    startTls().then((secured) => {
      for (const listener of closeListeners) plain.on("close", listener);
      secured.on("data", (data: Buffer) => internals.packetParser.execute(data));
      for (const listener of errorListeners) secured.on("error", listener);
      internals.stream = secured;
      onSecure();
    }, reportError);
  };
}

const greetingDeadlineMs = 5_000;

/**
 * Ends a test connection with a login that the server will refuse. After `max_connect_errors` connections that end
 * without any login, the server would block the host, and with it the replica there. Refused logins do not count.
 */
export async function finishMysqlGreeting(stream: Duplex, node: string): Promise<void> {
  const options = { node, user: testLoginUser, password: "" };
  // The stream may fail while the library loads.
  stream.once("error", () => stream.destroy());
  await import("mysql2")
    .then(({ createConnection }) => openMysqlConnection(stream, options, greetingDeadlineMs, createConnection))
    .then(
      (connection) => connection.close(),
      // The test only asked whether the port can be reached.
      () => stream.destroy(),
    );
}

/** Returns the number of an error that the server sent, or null for any other error. */
export function getServerErrorNumber(error: unknown): number | null {
  const { errno, sqlMessage } = (error ?? {}) as { readonly errno?: unknown; readonly sqlMessage?: unknown };
  return typeof errno === "number" && typeof sqlMessage === "string" ? errno : null;
}

/** The server's error numbers by meaning. They are the same in MySQL and MariaDB, or are used by only one of them. */
const errorNumbers: readonly (readonly [WireProtocolErrorKind, readonly number[]])[] = [
  ["too-many-clients", [1040, 1203, 1226]],
  ["host-blocked", [1129]],
  ["shutting-down", [1053]],
  ["takes-tls", [3159]],
  ["permission-denied", [1044, 1045, 1142, 1143, 1227]],
  // The statement or the session was killed, or the session was idle for too long.
  ["connection-lost", [1317, 1927, 3169, 4031]],
];

export function toMysqlProtocolError(
  error: unknown,
  node: string,
  user: string,
  stage: "login" | "statement",
): ServiceProtocolError | SshError {
  if (error instanceof ServiceProtocolError || error instanceof SshError) return error;
  const problem = (error instanceof Error ? error.message : String(error)).replace(/\.$/, "");
  const params = { service: mysqlServiceName, node, user, problem };
  const number = getServerErrorNumber(error);
  if (number === null) {
    const method = /unknown plugin (\w+)|(mysql_clear_password)/.exec(problem)?.slice(1).join("");
    if (method !== undefined) return new ServiceProtocolError("login-unsupported", { ...params, method }, error);
    const lacksTls = (error as { readonly code?: unknown }).code === "HANDSHAKE_NO_SSL_SUPPORT";
    return new ServiceProtocolError(lacksTls ? "tls-missing" : "connection-lost", params, error);
  }
  const kind = errorNumbers.find(([, numbers]) => numbers.includes(number))?.[0] ?? "statement-failed";
  const isRefusal = stage === "login" && (kind === "statement-failed" || kind === "permission-denied");
  return new ServiceProtocolError(isRefusal ? "login-refused" : kind, { ...params, code: String(number) }, error);
}

/** A procedure returns a list of results, the last of which is only a status. Their rows follow each other. */
function listRows(result: unknown): readonly Record<string, Buffer | null>[] {
  if (!Array.isArray(result)) return [];
  return (Array.isArray(result[0]) ? result.filter(Array.isArray).flat() : result) as Record<string, Buffer | null>[];
}

function decodeRow(row: Readonly<Record<string, Buffer | null>>): RawRow {
  const decoded: Record<string, string | null> = {};
  for (const column of Object.keys(row)) decoded[column] = row[column]?.toString() ?? null;
  return decoded;
}
