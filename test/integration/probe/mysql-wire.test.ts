// Faults that a real MySQL server does not show on demand. The scenarios in test/live cover real logins and TLS.
import { once } from "node:events";
import { createServer, type AddressInfo, type Socket } from "node:net";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { OutcomeUnknownError } from "../../../main/remote/probe/wire/service-login";
import { createServiceClient } from "../../../main/remote/probe/wire/wire";
import type { HostSshClient } from "../../../main/remote/ssh/access";
import { createFakePasswords, trustAllCertificates } from "../../support/wire-helpers";
import { createSshFixture, isSshdMissing, type SshFixture } from "../ssh/real-node";

function buildPacket(sequence: number, body: string): Buffer {
  const head = Buffer.from([0, 0, 0, sequence]);
  head.writeUIntLE(body.length, 0, 3);
  return Buffer.concat([head, Buffer.from(body, "latin1")]);
}

/** Offers every capability except TLS, compression and query attributes. */
const greeting = buildPacket(
  0,
  `\x0a8.4.2\0\x01\0\0\0abcdefgh\0\xdf\xf7\x2d\x02\0\x3f\0\x15${"\0".repeat(10)}ijklmnopqrst\0mysql_native_password\0`,
);
const buildOk = (sequence: number) => buildPacket(sequence, "\0\0\0\x02\0\0\0");
const buildError = (sequence: number, number: number) =>
  buildPacket(sequence, `\xff${String.fromCharCode(number & 0xff, number >> 8)}#HY000problem`);

describe.skipIf(isSshdMissing)("a faulty MySQL server behind a real sshd", () => {
  let ssh: SshFixture;
  let node: HostSshClient;

  beforeAll(async () => {
    ssh = createSshFixture();
    node = ssh.node(ssh.login((await ssh.sshd()).port));
    await node.ready();
  });
  afterAll(() => ssh.close());

  /** Starts a server that accepts any login, and passes each statement other than the session's setup to `answer`. */
  async function startServer(
    answer: (socket: Socket, statement: string) => void,
    first = greeting,
    login = buildOk(2),
  ) {
    const received: string[] = [];
    const statements: string[] = [];
    const server = createServer((socket) => {
      socket.on("error", () => undefined).write(first);
      socket.on("data", (data) => {
        received.push(data.toString("latin1"));
        if (data[3] === 1) return void socket.write(login);
        if (data[3] !== 0 || data[4] !== 3) return;
        const statement = data.toString("utf8", 5);
        if (statement.startsWith("SET SESSION autocommit")) return void socket.write(buildOk(1));
        statements.push(statement);
        answer(socket, statement);
      });
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const wire = createServiceClient(createFakePasswords(), trustAllCertificates);
    onTestFinished(() => {
      wire.close();
      server.close();
    });
    const target = { kind: "tcp", host: "127.0.0.1", port: (server.address() as AddressInfo).port } as const;
    /** Returns the response, or the kind of the error. */
    const call = (statement: string, more = {}, deadlineMs = 20_000) =>
      wire
        .call(node, { kind: "mysql", login: { target, user: "monitor" }, statement, ...more }, deadlineMs, 1 << 20)
        .catch((error: unknown) =>
          error instanceof OutcomeUnknownError ? `unknown: ${error.problem.kind}` : (error as { kind: string }).kind,
        );
    return { call, received, statements };
  }

  it.each([
    ["another protocol", Buffer.from("SSH-2.0-OpenSSH_9.2\r\n"), buildOk(2), "garbled"],
    ["a blocked host", buildError(0, 1129), buildOk(2), "host-blocked"],
    ["no free connection", buildError(0, 1040), buildOk(2), "too-many-clients"],
    ["require_secure_transport", greeting, buildError(2, 3159), "takes-tls"],
    ["a password that nobody entered", greeting, buildError(2, 1045), "password-missing"],
    ["ed25519", greeting, buildPacket(2, `\xfeclient_ed25519\0${"x".repeat(32)}`), "login-unsupported"],
    ["a plain-text password without TLS", greeting, buildPacket(2, "\xfemysql_clear_password\0"), "login-unsupported"],
  ])("names %s as the reason why a login failed", async (_what, first, login, kind) => {
    const { call, statements } = await startServer(() => undefined, first, login);
    expect([await call("SELECT 1"), statements]).toEqual([kind, []]);
  });

  it("does not offer LOAD DATA LOCAL, and sends no file when the server asks for one", async () => {
    const { call, received } = await startServer((socket) =>
      socket.write(buildPacket(1, `\xfb${import.meta.filename}`)),
    );
    expect(await call("SELECT 1")).toMatch(/^unknown: /);
    expect(received[0]!.charCodeAt(4) & 0x80).toBe(0);
    expect(received.join()).not.toContain("vitest");
  });

  it.each([
    ["closes the connection", (socket: Socket) => socket.end(), "unknown: connection-lost"],
    ["kills the session", (socket: Socket) => socket.write(buildError(1, 1927)), "unknown: connection-lost"],
    ["sends too much", (socket: Socket) => socket.write(buildPacket(1, "x".repeat(3 << 20))), "unknown: too-large"],
    ["rejects the statement", (socket: Socket) => socket.write(buildError(1, 1201)), "statement-failed"],
  ])("sends a statement once if the server %s", async (_what, answer, kind) => {
    const { call, statements } = await startServer(answer);
    expect([await call("STOP REPLICA"), statements]).toEqual([kind, ["STOP REPLICA"]]);
    expect(node.state().state).toBe("ready");
  });

  it("gives up on a statement without an answer, and uses a new session for the next", async () => {
    const { call } = await startServer((socket, statement) => statement === "DO 2" || socket.write(buildOk(1)));
    expect([await call("DO 1"), await call("DO 2", {}, 200), await call("DO 3")]).toEqual([
      "[]",
      "unknown: silent",
      "[]",
    ]);
  });

  it("tries another version's statement once per session, and stops at a failed prelude", async () => {
    const { call, statements } = await startServer((socket, statement) =>
      socket.write(statement === "NEW" ? buildOk(1) : buildError(1, 1064)),
    );
    for (const _ of [1, 2]) expect(await call("OLD", { fallbackStatements: ["NEW"] })).toBe("[]");
    expect(await call("NEW", { prelude: ["FIRST"], endsSession: true })).toBe("statement-failed");
    expect(statements).toEqual(["OLD", "NEW", "NEW", "FIRST"]);
  });
});
