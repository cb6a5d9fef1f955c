import { connect } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import {
  createCqlFrameReader,
  cqlOpcodes,
  parseResultPage,
  parseCqlError,
  buildCqlQueryBody,
  buildCqlRequestFrame,
  buildCqlStartupBody,
  buildSaslPlainBody,
  type CqlFrame,
} from "../../main/remote/probe/wire/cql-frames";

/** As in cqlsh, this is not sent to the server. It raises the other statements' consistency level from ONE. */
export const useQuorum = "CONSISTENCY QUORUM";
const quorumLevel = 4;

/**
 * Runs CQL statements on a node in sequence, as an application would, and returns the rows of the `SELECT JSON`
 * statements. Rejects with the node's error message if a statement fails.
 */
export async function queryCassandra(
  node: string | { readonly host: string; readonly user: string; readonly password: string },
  ...statements: readonly string[]
): Promise<readonly string[]> {
  const host = typeof node === "string" ? node : node.host;
  const socket = connect({ host, port: 9042 });
  let answer: (frame: CqlFrame) => void = () => undefined;
  const lost = new Promise<never>((_, reject) => {
    socket.once("error", reject);
    socket.once("close", () => reject(new Error(`${host} closed the connection`)));
  });
  // Connection errors are reported by the pending request. Ignore any that occur after the last request.
  lost.catch(() => undefined);
  socket.on(
    "data",
    createCqlFrameReader(1 << 20, (frame) => answer(frame)),
  );
  const send = async (opcode: number, body: Buffer): Promise<Buffer> => {
    const pendingResponse = new Promise<CqlFrame>((resolve) => (answer = resolve));
    socket.write(buildCqlRequestFrame(1, opcode, body));
    const responseFrame = await Promise.race([pendingResponse, lost]);
    if (responseFrame.opcode === cqlOpcodes.error) throw new Error(parseCqlError(responseFrame.body).message);
    return responseFrame.body;
  };
  try {
    await send(cqlOpcodes.startup, buildCqlStartupBody());
    if (typeof node !== "string") await send(cqlOpcodes.authResponse, buildSaslPlainBody(node.user, node.password));
    const rows: string[] = [];
    for (const statement of statements.filter((one) => one !== useQuorum)) {
      const body = buildCqlQueryBody(statement, null);
      // The consistency level follows the statement and its four bytes of length.
      if (statements.includes(useQuorum)) body.writeUInt16BE(quorumLevel, 4 + Buffer.byteLength(statement));
      const answer = await send(cqlOpcodes.query, body);
      if (statement.startsWith("SELECT JSON")) rows.push(...parseResultPage(answer).rows);
    }
    return rows;
  } finally {
    socket.destroy();
  }
}

/** The default superuser of a node that requires a login. */
export const asSuperuser = (host: string) => ({ host, user: "cassandra", password: "cassandra" });

/** The timeout is long because the nodes may still be starting, which can take minutes on a busy machine. */
const agreementTimeoutMs = 600_000;

/** Waits until every node lists all the other nodes, and all have the same schema version. */
export async function waitForSchemaAgreement(
  all: readonly { readonly address: string }[],
  hasPasswords = false,
  withinMs = agreementTimeoutMs,
): Promise<void> {
  const statements = ["local", "peers"].map((table) => `SELECT JSON schema_version FROM system.${table}`);
  let last: unknown = "";
  for (const end = Date.now() + withinMs; Date.now() < end; await pause(500)) {
    try {
      const versions: string[] = [];
      for (const { address } of all)
        versions.push(...(await queryCassandra(hasPasswords ? asSuperuser(address) : address, ...statements)));
      if (versions.length === all.length ** 2 && new Set(versions).size === 1) return;
      last = versions.join();
    } catch (error) {
      last = error;
    }
  }
  throw new Error(`the nodes do not agree on a schema after ${withinMs / 1_000} s: ${String(last)}`);
}
