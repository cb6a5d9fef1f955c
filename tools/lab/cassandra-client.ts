import { connect } from "node:net";
import {
  createFrameReader,
  opcodes,
  pageOf,
  problemOf,
  queryBody,
  requestFrame,
  startupBody,
  type Frame,
} from "../../main/probe/wire/cql-frames";

/**
 * Runs CQL statements on a node in sequence, as an application would, and returns the rows of the `SELECT JSON`
 * statements. Rejects with the node's error message if a statement fails.
 */
export async function askCassandra(host: string, ...statements: readonly string[]): Promise<readonly string[]> {
  const socket = connect({ host, port: 9042 });
  let answer: (frame: Frame) => void = () => undefined;
  const lost = new Promise<never>((_, reject) => {
    socket.once("error", reject);
    socket.once("close", () => reject(new Error(`${host} closed the connection`)));
  });
  // Connection errors are reported by the pending request. Ignore any that occur after the last request.
  lost.catch(() => undefined);
  socket.on(
    "data",
    createFrameReader(1 << 20, (frame) => answer(frame)),
  );
  const send = async (opcode: number, body: Buffer): Promise<Buffer> => {
    const answered = new Promise<Frame>((resolve) => (answer = resolve));
    socket.write(requestFrame(1, opcode, body));
    const said = await Promise.race([answered, lost]);
    if (said.opcode === opcodes.error) throw new Error(problemOf(said.body).message);
    return said.body;
  };
  try {
    await send(opcodes.startup, startupBody());
    const rows: string[] = [];
    for (const statement of statements) {
      const answer = await send(opcodes.query, queryBody(statement, null));
      if (statement.startsWith("SELECT JSON")) rows.push(...pageOf(answer).rows);
    }
    return rows;
  } finally {
    socket.destroy();
  }
}
