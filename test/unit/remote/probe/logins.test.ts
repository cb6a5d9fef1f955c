import { Duplex } from "node:stream";
import { expect, it } from "vitest";
import { withHttpAuthentication } from "../../../../main/remote/probe/wire/http-auth";
import { createRedisClient } from "../../../../main/remote/probe/wire/redis";
import { createFakePasswords } from "../../../support/wire-helpers";

const target = { kind: "tcp", host: "127.0.0.1", port: 1 };

function recordVerdicts() {
  const verdicts = [];
  const passwords = createFakePasswords(
    () => "secret",
    (_user, isRight) => verdicts.push(isRight),
  );
  return { verdicts, passwords };
}

/** A node whose streams exist only in memory. `reply` returns the RESP reply to a command. */
function createRedisNode(reply) {
  const streams = [];
  const dial = () => {
    const stream = new Duplex({
      read: () => undefined,
      write(chunk, _encoding, done) {
        setImmediate(() => this.push(`${reply(String(chunk))}\r\n`));
        done();
      },
    });
    streams.push(stream);
    return Promise.resolve(stream);
  };
  return { node: "n1", dial, streams };
}

const ping = (client, node) =>
  client.call(node, { kind: "redis", login: { target, user: "" }, command: ["PING"] }, 60_000, 1024, () => undefined);

const answerEtcd = (status, error, withoutToken) => ({
  call: (_access, { path }) =>
    Promise.resolve(
      path.endsWith("authenticate")
        ? `HTTP/1.1 ${status} Error\n\n${JSON.stringify({ error })}`
        : `HTTP/1.1 200 OK\n\n${withoutToken}`,
    ),
});

it("reads an etcd without a leader without a login, but sends it no change", async () => {
  const client = withHttpAuthentication(answerEtcd(503, "etcdserver: no leader", "status"), recordVerdicts().passwords);
  const login = { service: "etcd", target, tls: null, account: { by: "etcd-token", user: "root" } };
  const call = { kind: "http", login, method: "POST", path: "/v3/maintenance/status" };
  expect(await client.call({ node: "n1" }, { ...call, reads: true })).toMatch(/status$/);
  await expect(client.call({ node: "n1" }, call)).rejects.toMatchObject({ kind: "statement-failed" });
});

it.each([
  [400, "etcdserver: authentication failed, invalid user ID or password", "login-refused", false],
  [503, "etcdserver: no leader", "statement-failed", null],
  [503, "etcdserver: request timed out", "statement-failed", null],
])("etcd's %i %j to a login is reported as %s", async (status, error, kind, verdict) => {
  const { verdicts, passwords } = recordVerdicts();
  const wire = answerEtcd(status, error, "etcdserver: user name is empty");
  const login = { service: "etcd", target, tls: null, account: { by: "etcd-token", user: "root" } };
  const call = { kind: "http", login, method: "GET", path: "/version" };
  await expect(withHttpAuthentication(wire, passwords).call({ node: "n1" }, call)).rejects.toMatchObject({ kind });
  expect(verdicts).toEqual([verdict]);
});

it.each([
  ["WRONGPASS invalid username-password pair or user is disabled.", "login-refused", false],
  ["ERR invalid password", "login-refused", false],
  ["BUSY Redis is busy running a script.", "statement-failed", null],
])("Redis's %j to a login is reported as %s", async (error, kind, verdict) => {
  const { verdicts, passwords } = recordVerdicts();
  const node = createRedisNode((command) => (command.includes("AUTH") ? `-${error}` : "-NOAUTH required"));
  await expect(ping(createRedisClient(passwords), node)).rejects.toMatchObject({ kind });
  expect(verdicts).toEqual([verdict]);
});

it("keeps a new Redis session when the one that it replaced ends late", async () => {
  const node = createRedisNode(() => "+PONG");
  const client = createRedisClient(createFakePasswords());
  await ping(client, node);
  client.close();
  await ping(client, node);
  await ping(client, node);
  client.close();
  await new Promise(setImmediate);
  expect(node.streams.map(({ destroyed }) => destroyed)).toEqual([true, true]);
});
