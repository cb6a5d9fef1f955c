import { createServer, type AddressInfo, type Server, type Socket } from "node:net";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { systemClock } from "../../../main/base/clock";
import type { SshForwardedCall, Probe } from "../../../main/remote/probe/probe";
import { createProbeRunner } from "../../../main/remote/probe/run-probes";
import { OutcomeUnknownError } from "../../../main/remote/probe/wire/service-login";
import { createServiceClient, type ServiceClient } from "../../../main/remote/probe/wire/wire";
import type { HostSshClient } from "../../../main/remote/ssh/access";
import { isSshdMissing, createSshFixture, type SshFixture } from "../ssh/real-node";
import { trustAllCertificates, createFakePasswords } from "../../support/wire-helpers";

/** Builds a PostgreSQL server message: type, length and body. */
const message = (type: string, body: Buffer): Buffer => {
  const head = Buffer.alloc(5);
  head.write(type);
  head.writeInt32BE(body.length + 4, 1);
  return Buffer.concat([head, body]);
};
const wants = (method: number): Buffer => message("R", Buffer.from([0, 0, 0, method]));
const letIn = Buffer.concat([wants(0), message("Z", Buffer.from("I"))]);

const redis = (port: number): SshForwardedCall => ({
  kind: "redis",
  login: { target: { kind: "tcp", host: "127.0.0.1", port }, user: "" },
  command: ["INFO"],
});
const postgres = (port: number): SshForwardedCall => ({
  kind: "postgres",
  login: { target: { kind: "tcp", host: "127.0.0.1", port }, user: "monitor", database: "postgres" },
  statement: "SELECT 1",
});
const http = (port: number): SshForwardedCall => ({
  kind: "http",
  login: { service: "etcd", target: { kind: "tcp", host: "127.0.0.1", port }, tls: null },
  method: "GET",
  path: "/health",
});
const words = (port: number): SshForwardedCall => ({
  kind: "words",
  service: "ZooKeeper",
  target: { kind: "tcp", host: "127.0.0.1", port },
  word: "srvr",
});
const znode = (port: number): SshForwardedCall => ({
  kind: "znode",
  service: "ZooKeeper",
  target: { kind: "tcp", host: "127.0.0.1", port },
  path: "/lock",
});
const cql = (port: number): SshForwardedCall => ({
  kind: "cql",
  login: { target: { kind: "tcp", host: "127.0.0.1", port }, user: "" },
  statement: "SELECT JSON key FROM system.local",
});
const jmx = (port: number): SshForwardedCall => ({
  kind: "jmx",
  service: "JMX",
  target: { kind: "tcp", host: "127.0.0.1", port },
  beans: {},
});
const welcome = "N\0\0\0\0\0\0";
/** Builds the return message of a Java RMI call from a hex-encoded value. */
const buildRmiReturn = (value: string): Buffer => Buffer.from(`51aced0005770f01${"00".repeat(14)}${value}`, "hex");
/** Builds a response frame for the request with this ID. `length` is the length declared in the header. */
const frame = (id: number, opcode: number, body: Buffer, length = body.length): Buffer => {
  const head = Buffer.from([0x84, 0, 0, id, opcode, 0, 0, 0, 0]);
  head.writeInt32BE(length, 5);
  return Buffer.concat([head, body]);
};
const ready = frame(1, 2, Buffer.alloc(0));
const flood = Buffer.alloc(3 << 20, "A");

/** Each case has the call, the fake service's first and later responses, and the expected outcome. */
const malformedCases: readonly (readonly [
  string,
  (port: number) => SshForwardedCall,
  string | Buffer,
  string | Buffer,
  string,
])[] = [
  ["PostgreSQL that requires GSSAPI", postgres, wants(7), "", "login-unsupported"],
  ["PostgreSQL that requires SSPI", postgres, wants(9), "", "login-unsupported"],
  ["PostgreSQL with an empty row", postgres, letIn, message("D", Buffer.alloc(0)), "unknown: garbled"],
  [
    "PostgreSQL with a column count beyond its row",
    postgres,
    letIn,
    message("T", Buffer.from([127, 255])),
    "unknown: garbled",
  ],
  [
    "PostgreSQL with an oversized response",
    postgres,
    letIn,
    Buffer.concat([Buffer.from("D\x7f\xff\xff\xff", "latin1"), flood]),
    "unknown: too-large",
  ],
  ["Redis with a list of 2^32 entries", redis, "+PONG\r\n", "*4294967296\r\n", "unknown: silent"],
  ["Redis with lists that declare a huge size", redis, "+PONG\r\n", "*30000000\r\n".repeat(40), "unknown: garbled"],
  ["Redis with lists 60,000 deep", redis, "+PONG\r\n", "*1\r\n".repeat(60_000), "unknown: garbled"],
  ["Redis with an invalid length", redis, "+PONG\r\n", "$five\r\nhello\r\n", "unknown: garbled"],
  [
    "Redis with an oversized response",
    redis,
    "+PONG\r\n",
    Buffer.concat([Buffer.from("$2000000000\r\n"), flood]),
    "unknown: too-large",
  ],
  ["Cassandra with another protocol", cql, "SSH-2.0-OpenSSH_9.2\r\n", "", "garbled"],
  [
    "Cassandra with a frame that declares a huge size",
    cql,
    ready,
    frame(2, 8, Buffer.alloc(0), 2 ** 31 - 1),
    "garbled",
  ],
  [
    "Cassandra with a row beyond its frame",
    cql,
    ready,
    frame(2, 8, Buffer.from([0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0, 1, 127, 255])),
    "garbled",
  ],
  ["JMX with another protocol", jmx, "SSH-2.0-OpenSSH_9.2\r\n", "", "garbled"],
  ["JMX with objects 60,000 deep", jmx, welcome, buildRmiReturn("73".repeat(60_000)), "garbled"],
  ["JMX with a dangling reference", jmx, welcome, buildRmiReturn("71007e0009"), "garbled"],
  [
    "JMX with an array that declares a huge size",
    jmx,
    welcome,
    buildRmiReturn(`757200025b4a${"00".repeat(11)}78707fffffff`),
    "silent",
  ],
  ["HTTP with another protocol", http, "SSH-2.0-OpenSSH_9.2\r\n\r\n", "", "unknown: garbled"],
  ["HTTP with an invalid length", http, "HTTP/1.1 200 OK\r\ncontent-length: -5\r\n\r\n", "", "unknown: garbled"],
  [
    "HTTP with an oversized response",
    http,
    Buffer.concat([Buffer.from("HTTP/1.1 200 OK\r\n\r\n"), flood]),
    "",
    "unknown: too-large",
  ],
  ["a znode with an oversized response", znode, flood, "", "too-large"],
  ["a four-letter command with an oversized response", words, flood, "", "too-large"],
];

describe.skipIf(isSshdMissing)("services that send malformed responses, behind a real sshd", () => {
  const servers: Server[] = [];
  let ssh: SshFixture;
  let node: HostSshClient;
  let wire: ServiceClient;

  beforeAll(async () => {
    ssh = createSshFixture();
    node = ssh.node(ssh.login((await ssh.sshd()).port));
    await node.ready();
    wire = createServiceClient(createFakePasswords(), trustAllCertificates);
  });
  afterAll(async () => {
    wire.close();
    await ssh.close();
    for (const server of servers) server.close();
  });

  async function fake(first: string | Buffer, later: string | Buffer): Promise<number> {
    const server = createServer((socket) => {
      let received = 0;
      socket.on("error", () => undefined);
      socket.on("data", () => void socket.write((received += 1) === 1 ? first : later));
    });
    servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    return (server.address() as AddressInfo).port;
  }

  it.each(malformedCases)("%s affects only that call", async (_what, call, first, later, outcome) => {
    const before = node.state();
    // A second call shares the SSH connection and gets its response after the malformed call has finished.
    const asking: Socket[] = [];
    // If a service is slow to respond, the client opens a second connection to check whether it requires TLS.
    const patient = createServer((socket) => {
      socket.on("error", () => undefined);
      socket.once("data", () => void asking.push(socket));
    });
    servers.push(patient);
    await new Promise<void>((resolve) => patient.listen(0, "127.0.0.1", resolve));
    const concurrent = wire.call(node, words((patient.address() as AddressInfo).port), 20_000);

    const error: unknown = await wire.call(node, call(await fake(first, later)), 1_500, 1 << 20).then(
      (answer) => new Error(`it was answered: ${answer.slice(0, 80)}`),
      (reason: unknown) => reason,
    );
    const kind =
      error instanceof OutcomeUnknownError ? `unknown: ${error.problem.kind}` : (error as { kind?: string }).kind;
    expect(kind ?? String(error)).toBe(outcome);
    for (const socket of asking) socket.end("imok");
    expect(await concurrent).toBe("imok");
    expect(node.state()).toEqual(before);
  });

  it("does not affect the server's other probes that share the connection", async () => {
    const answers: Readonly<Record<string, string>> = {
      PING: "+PONG\r\n",
      INFO: "?\r\n",
      LASTSAVE: ":7\r\n",
      DBSIZE: "$x\r\n",
    };
    const server = createServer((socket) => {
      socket.on("error", () => undefined);
      socket.on("data", (asked) => {
        for (const [, word] of String(asked).matchAll(/\r\n([A-Z]+)/g)) socket.write(answers[word ?? ""] ?? "");
      });
    });
    servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const { port } = server.address() as AddressInfo;
    const login = { target: { kind: "tcp", host: "127.0.0.1", port }, user: "" } as const;
    const probe = (word: string): Probe<string> => ({
      ask: { kind: "redis", login, command: [word] },
      parse: (text) => text,
    });
    const take = createProbeRunner({ clock: systemClock, wire });
    const probes = { odd: probe("INFO"), saved: probe("LASTSAVE"), odder: probe("DBSIZE"), again: probe("LASTSAVE") };
    const taken = await take(node, "r1", probes, new Map());
    const reported = Object.values(taken).map(({ reading, raw }) =>
      reading.kind === "failed" ? reading.reason.code : raw,
    );
    expect(reported).toEqual(["wire/garbled", "7", "wire/garbled", "7"]);
  });
});
