import { once } from "node:events";
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import type { DrillClient, DrillTarget } from "../drill-target";
import { responseTimeoutMs } from "../writes";

const port = 2181;
const operations = { create: 1, getChildren: 8, sync: 9 };

function encodeInts(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(4 * values.length);
  for (const [at, value] of values.entries()) bytes.writeInt32BE(value, 4 * at);
  return bytes;
}

const addLength = (...parts: Buffer[]): Buffer => Buffer.concat([encodeInts(Buffer.concat(parts).length), ...parts]);
const encodeText = (value: string): Buffer => addLength(Buffer.from(value));
const openToAll = [encodeInts(1, 31), encodeText("world"), encodeText("anyone")];

/** Each row is a node `/drill-ID`. The session has one request in flight at a time. */
async function connectToZooKeeper(host: string): Promise<DrillClient> {
  const socket = connect({ host, port, noDelay: true }).on("error", () => socket.destroy());

  async function exchange(...parts: Buffer[]): Promise<Buffer> {
    const signal = AbortSignal.timeout(responseTimeoutMs);
    let response = Buffer.alloc(0);
    socket.write(addLength(...parts));
    while (response.length < 4 || response.length < 4 + response.readInt32BE()) {
      await once(socket, "readable", { signal });
      response = Buffer.concat([response, socket.read() ?? Buffer.alloc(0)]);
    }
    return response;
  }

  /** A request is its ID, its operation and that operation's fields. The error code of a response is at byte 16. */
  async function ask(operation: number, ...fields: Buffer[]): Promise<Buffer> {
    const response = await exchange(encodeInts(1, operation), ...fields);
    if (response.readInt32BE(16) !== 0) throw new Error(`ZooKeeper's error ${response.readInt32BE(16)}`);
    return response;
  }

  await exchange(encodeInts(0, 0, 0, 20_000, 0, 0), addLength(Buffer.alloc(16))).catch((error: unknown) => {
    socket.destroy();
    throw error;
  });
  return {
    close: () => void socket.destroy(),
    write: async (id) => {
      await ask(operations.create, encodeText(`/drill-${id}`), encodeText(""), ...openToAll, encodeInts(0));
      return true;
    },
    read: async () => {
      await ask(operations.sync, encodeText("/"));
      const children = await ask(operations.getChildren, encodeText("/"), Buffer.of(0));
      const ids = children.toString("latin1").match(/(?<=drill-)\d+/g) ?? [];
      return { ids: new Set(ids.map(Number)), isLeader: (await readStatus(host)).includes("Mode: leader") };
    },
  };
}

function readStatus(host: string): Promise<string> {
  const socket = connect({ host, port, signal: AbortSignal.timeout(responseTimeoutMs) });
  socket.write("srvr");
  return text(socket);
}

export const zookeeper: DrillTarget = {
  engine: "zookeeper",
  hosts: ["z1", "z2", "z3"],
  unit: "zookeeper",
  forwardsWrites: true,
  prepare: () => Promise.resolve(),
  connect: connectToZooKeeper,
};
