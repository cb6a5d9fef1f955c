import { connect } from "node:net";
import {
  createCqlFrameReader,
  cqlOpcodes,
  parseResultPage,
  parseCqlError,
  buildCqlQueryBody,
  buildCqlRequestFrame,
  buildCqlStartupBody,
  type CqlFrame,
} from "../../main/probe/wire/cql-frames";

/**
 * Runs CQL statements on a node in sequence, as an application would, and returns the rows of the `SELECT JSON`
 * statements. Rejects with the node's error message if a statement fails.
 */
export async function queryCassandra(host: string, ...statements: readonly string[]): Promise<readonly string[]> {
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
    const rows: string[] = [];
    for (const statement of statements) {
      const answer = await send(cqlOpcodes.query, buildCqlQueryBody(statement, null));
      if (statement.startsWith("SELECT JSON")) rows.push(...parseResultPage(answer).rows);
    }
    return rows;
  } finally {
    socket.destroy();
  }
}
