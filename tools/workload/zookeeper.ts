// A case from a public report, which README.md lists, and a control. A statement is `create PATH`, `get PATH`, `ls PATH` or `ping`.
import { once } from "node:events";
import { connect as dial } from "node:net";
import { createFirewallScenario, type Connection, type Scenario, type Target } from "./scenario";

const port = 2181;
const tasks = 20_000;
const nodeExistsError = -110;

function encodeInts(...values: number[]): Buffer {
  const bytes = Buffer.alloc(4 * values.length);
  for (const [at, value] of values.entries()) bytes.writeInt32BE(value, 4 * at);
  return bytes;
}

const addLength = (...parts: Buffer[]): Buffer => Buffer.concat([encodeInts(Buffer.concat(parts).length), ...parts]);
const encodeText = (text: string): Buffer => addLength(Buffer.from(text));

/** A request is its ID, its type and the type's fields. */
function encodeRequest(statement: string): Buffer {
  const [verb, path = ""] = statement.split(" ");
  if (verb === "ping") return addLength(encodeInts(-2, 11));
  if (verb !== "create") return addLength(encodeInts(1, verb === "ls" ? 8 : 4), encodeText(path), Buffer.of(0));
  const openToAll = [encodeInts(1, 31), encodeText("world"), encodeText("anyone")];
  return addLength(encodeInts(1, 1), encodeText(path), encodeText(""), ...openToAll, encodeInts(0));
}

/** The server answers a session's requests in their order. */
export async function connect(host: string): Promise<Connection> {
  const socket = dial({ host, port, noDelay: true });
  await once(socket, "connect");
  const waiting: ((response: Buffer | Error) => void)[] = [];
  let received = Buffer.alloc(0);
  socket.on("data", (chunk) => {
    received = Buffer.concat([received, chunk]);
    while (received.length >= 4 && received.length >= 4 + received.readInt32BE()) {
      waiting.shift()?.(received);
      received = received.subarray(4 + received.readInt32BE());
    }
  });
  const failAll = (error: Error) => waiting.splice(0).forEach((settle) => settle(error));
  socket.on("error", failAll).on("close", () => failAll(new Error("the connection was closed")));
  const send = async (request: Buffer): Promise<Buffer> => {
    if (socket.destroyed) throw new Error("the connection was closed");
    socket.write(request);
    const response = await new Promise<Buffer | Error>((resolve) => waiting.push(resolve));
    if (response instanceof Error) throw response;
    return response;
  };
  await send(addLength(encodeInts(0, 0, 0, 20_000, 0, 0), addLength(Buffer.alloc(16))));
  return {
    query: async (statement) => {
      const code = (await send(encodeRequest(statement))).readInt32BE(16);
      if (code !== 0 && code !== nodeExistsError) throw new Error(`error ${code}`);
    },
    end: () => Promise.resolve(socket.destroy()),
  };
}

async function runAll(address: string, statements: readonly string[]): Promise<void> {
  const admin = await connect(address);
  await Promise.all(statements.map((statement) => admin.query(statement)));
  await admin.end();
}

const scenarios: Scenario[] = [
  {
    name: "workers-list-all-tasks",
    setUp: ["create /tasks", ...Array.from({ length: tasks }, (_, at) => `create /tasks/${at}`)].join("\n"),
    application: { account: "shop", connections: 4, perSecond: 20, request: () => "get /settings" },
    change: ({ start }) => start({ account: "batch", connections: 30, request: () => "ls /tasks" }),
    cause: /ause: [^.]*tasks/,
  },
  {
    name: "idle-sessions-on-a-busy-host",
    application: { account: "shop", connections: 8, perSecond: 3, request: () => "ping" },
    change: ({ spawn }) => spawn("perl -e 'fork; fork; fork; 1 while 1'"),
  },
  createFirewallScenario({ account: "shop", connections: 4, perSecond: 20, request: () => "get /settings" }, port),
];

export const target: Target = {
  recipe: "zookeeper",
  hosts: ["z1"],
  port,
  cpuPercent: 20,
  reset: (lab, host) => runAll(lab.host(host).address, ["create /settings"]),
  administer: (lab, host, statements) => runAll(lab.host(host).address, statements.split("\n")),
  connect,
  scenarios,
};
