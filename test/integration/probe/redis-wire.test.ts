import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { connect, createServer, type Server, type Socket } from "node:net";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { systemClock } from "../../../main/base/clock";
import { redisClusterEngine } from "../../../main/engines/redis/cluster";
import { createRedisClusterProbes } from "../../../main/engines/redis/cluster/reading/probes";
import { buildMemberConfig } from "../../../main/fleet/inventory/gather";
import { parseRedisInfo } from "../../../main/remote/probe/parse/redis-info";
import type { RedisCall } from "../../../main/remote/probe/probe";
import { OutcomeUnknownError } from "../../../main/remote/probe/wire/service-login";
import { createServiceClient, type ServiceClient } from "../../../main/remote/probe/wire/wire";
import type { SshConnectionPool, HostSshClient } from "../../../main/remote/ssh/access";
import { hostKeyCheck } from "../../../main/remote/ssh/host-keys/host-keys";
import { createSshConnectionPool } from "../../../main/remote/ssh/pool";
import { findFreePort } from "../../../tools/lab/free-port";
import { startRedis, getRedisServerPath, type RedisProcess } from "../../../tools/lab/redis-process";
import { startSshd, getSshdPath, type SshdProcess } from "../../../tools/lab/sshd";
import { trustAllCertificates, createFakePasswords } from "../../support/wire-helpers";

const missing = process.env.CI === "true" ? null : getRedisServerPath() === null || getSshdPath() === null;

describe.skipIf(missing === true)("calls to a real redis-server behind a real sshd", () => {
  let directory: string;
  let sshd: SshdProcess;
  let access: SshConnectionPool;
  let node: HostSshClient;
  let open: RedisProcess;
  let locked: RedisProcess;
  let wire: ServiceClient;
  const accepted: string[] = [];
  const refused: string[] = [];
  const passwords = new Map([["default", "rightpw"]]);

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "evenkeel-redis-"));
    const key = join(directory, "id");
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", key]);
    sshd = await startSshd({
      directory: join(directory, "sshd"),
      address: "127.0.0.1",
      port: await findFreePort(["127.0.0.1"]),
      authorizedKeys: [readFileSync(`${key}.pub`, "utf8").trim()],
    });
    open = await startRedis(join(directory, "open"), await findFreePort(["127.0.0.1"]));
    locked = await startRedis(join(directory, "locked"), await findFreePort(["127.0.0.1"]), [
      "--requirepass",
      "rightpw",
    ]);
    locked.cli("-a", "rightpw", "ACL", "SETUSER", "reader", "on", ">readerpw", "+info", "+ping", "~*");
    access = createSshConnectionPool({
      clock: systemClock,
      random: Math.random,
      newNonce: () => "0123456789abcdef0123456789abcdef",
      prompter: { ask: () => Promise.resolve({ kind: "refuse" }) },
      hostKeys: hostKeyCheck,
      resolve: () =>
        Promise.resolve({
          host: "node",
          hostName: "127.0.0.1",
          port: sshd.port,
          user: userInfo().username,
          identityFiles: [key],
          areIdentitiesNamed: true,
          certificateFiles: [],
          identitiesOnly: true,
          identityAgent: null,
          userKnownHostsFiles: [join(directory, "known_hosts")],
          globalKnownHostsFiles: [],
          revokedHostKeysFiles: [],
          hostKeyAlias: null,
          strictHostKeyChecking: "accept-new",
          hashKnownHosts: true,
          mayUseTicket: false,
          connectTimeoutMs: 5_000,
          jumps: [],
          needsSystemSsh: null,
        }),
    });
    access.know("node", { host: "node" });
    node = access.node("node");
    await node.ready();
    wire = createServiceClient(
      createFakePasswords(
        ({ user }) => passwords.get(user) ?? null,
        (user, isRight) => {
          if (isRight !== null) (isRight ? accepted : refused).push(user);
        },
      ),
      trustAllCertificates,
    );
  });

  afterAll(async () => {
    wire.close();
    await access.close();
    await open.stop();
    await locked.stop();
    await sshd.stop();
    rmSync(directory, { recursive: true, force: true });
  });

  function call(port: number, command: RedisCall["command"], user = "", deadlineMs = 3_000): Promise<string> {
    const login = { target: { kind: "tcp", host: "127.0.0.1", port }, user } as const;
    return wire.call(node, { kind: "redis", login, command }, deadlineMs);
  }

  it("returns every reply type as JSON: strings, numbers, null, nested arrays and errors", async () => {
    expect(await call(open.port, ["SET", "key", "Größe\r\n\u0000 *1"])).toBe('"OK"');
    expect(JSON.parse(await call(open.port, ["GET", "key"]))).toBe("Größe\r\n\u0000 *1");
    expect(await call(open.port, ["GET", "none"])).toBe("null");
    expect(await call(open.port, ["DBSIZE"])).toBe("1");
    expect(JSON.parse(await call(open.port, ["ROLE"]))).toEqual(["master", 0, []]);
    expect(JSON.parse(await call(open.port, ["CLUSTER", "NODES"]))).toEqual({
      error: "ERR This instance has cluster support disabled",
    });
  });

  it("returns the refusal of an anonymous call, and uses no password for it", async () => {
    const ping = (port: number) => {
      const login = { target: { kind: "tcp", host: "127.0.0.1", port }, user: "" } as const;
      return wire.call(node, { kind: "redis", login, command: ["PING"], isAnonymous: true }, 3_000);
    };
    const { parse } = createRedisClusterProbes(
      buildMemberConfig(redisClusterEngine, { member: "r", node: "node", settings: { port: locked.port } }),
    ).requiresLogin;
    expect([parse(await ping(open.port)), parse(await ping(locked.port))]).toEqual([false, true]);
    expect([accepted, refused]).toEqual([[], []]);
  });

  it("matches each reply to its call when twenty calls share one connection", async () => {
    const numbers = Array.from({ length: 20 }, (_, at) => String(at));
    expect(await Promise.all(numbers.map((number) => call(open.port, ["ECHO", number])))).toEqual(
      numbers.map((number) => JSON.stringify(number)),
    );
    const clients = await call(open.port, ["CLIENT", "LIST"]);
    expect((JSON.parse(clients) as string).trim().split("\n")).toHaveLength(1);
  });

  it("detects that a server died without sending a command", async () => {
    const doomed = await startRedis(join(directory, "doomed"), await findFreePort(["127.0.0.1"]));
    const hungUp: string[] = [];
    const own = createServiceClient(createFakePasswords(), trustAllCertificates, (name) => hungUp.push(name));
    try {
      const login = { target: { kind: "tcp", host: "127.0.0.1", port: doomed.port }, user: "" } as const;
      await own.call(node, { kind: "redis", login, command: ["PING"] }, 30_000);
      expect(hungUp).toEqual([]);
      process.kill(doomed.pid, "SIGKILL");
      await expect.poll(() => hungUp, { timeout: 30_000 }).toEqual(["node"]);
    } finally {
      own.close();
      await doomed.stop();
    }
  });

  it("reads INFO of this version", async () => {
    const info = parseRedisInfo(await call(open.port, ["INFO"]));
    expect(info).toMatchObject({ mode: "standalone", port: open.port, processId: open.pid, keyCount: 1 });
    expect(info.replication).toMatchObject({ role: "master", replicas: [] });
  });

  it("logs in with a password, and as a restricted ACL user", async () => {
    expect(await call(locked.port, ["PING"])).toBe('"PONG"');
    expect([accepted, refused]).toEqual([["default"], []]);
    passwords.set("reader", "readerpw");
    expect(parseRedisInfo(await call(locked.port, ["INFO"], "reader")).port).toBe(locked.port);
    await expect(call(locked.port, ["DBSIZE"], "reader")).rejects.toMatchObject({ kind: "permission-denied" });
  });

  it("logs in as an ACL user even if the default user needs no password", async () => {
    open.cli("ACL", "SETUSER", "guest", "on", ">guestpw", "+ping", "+acl|whoami");
    passwords.set("guest", "guestpw");
    expect(await call(open.port, ["ACL", "WHOAMI"], "guest")).toBe('"guest"');
  });

  it("does not prompt for a password if a server without authentication does not know the user", async () => {
    expect(await call(open.port, ["ACL", "WHOAMI"], "unheard-of")).toBe('"default"');
  });

  it("reports a missing password and a rejected password, and does not retry", async () => {
    await expect(call(locked.port, ["PING"], "nobody")).rejects.toMatchObject({ kind: "password-missing" });
    passwords.set("stranger", "wrong");
    await expect(call(locked.port, ["PING"], "stranger")).rejects.toMatchObject({ kind: "login-refused" });
    expect(refused).toEqual(["stranger"]);
  });

  it("reports that a server has reached its connection limit", async () => {
    const small = await startRedis(join(directory, "small"), await findFreePort(["127.0.0.1"]), ["--maxclients", "1"]);
    const holder = connect(small.port, "127.0.0.1");
    await new Promise((resolve) => holder.once("connect", resolve));
    await expect(call(small.port, ["PING"])).rejects.toMatchObject({ kind: "too-many-clients" });
    holder.destroy();
    await small.stop();
  });

  it("reports a hung server as unresponsive, not disconnected, for every pending call, and recovers when it resumes", async () => {
    await call(open.port, ["PING"]);
    process.kill(open.pid, "SIGSTOP");
    try {
      const waiting = ["one", "two"].map((word) => call(open.port, ["ECHO", word], "", 700));
      for (const one of waiting) {
        const error: unknown = await one.catch((problem: unknown) => problem);
        expect(error).toBeInstanceOf(OutcomeUnknownError);
        expect((error as OutcomeUnknownError).problem).toMatchObject({ kind: "silent" });
      }
      await expect(call(open.port, ["PING"], "", 700)).rejects.toMatchObject({ kind: "silent" });
    } finally {
      process.kill(open.pid, "SIGCONT");
    }
    expect(await call(open.port, ["PING"])).toBe('"PONG"');
  });

  it("reports an unknown outcome if the connection drops before the reply", async () => {
    const { relay, port, cut } = await startCuttableRelay(open.port);
    await call(port, ["PING"]);
    const sent = call(port, ["BLPOP", "nothing", "1"]).catch((problem: unknown) => problem);
    await new Promise((resolve) => setTimeout(resolve, 100));
    cut();
    const error = await sent;
    expect(error).toBeInstanceOf(OutcomeUnknownError);
    expect((error as OutcomeUnknownError).problem).toMatchObject({ kind: "connection-lost" });
    relay.close();
  });

  it("reports an unknown outcome for a command with a non-RESP reply, and for the command after it", async () => {
    const taken: string[] = [];
    // A fake server is needed because Redis never replies like this.
    const server = createServer((socket) => {
      socket.on("error", () => undefined);
      socket.on("data", (asked) => {
        taken.push(String(asked));
        socket.write(taken.length === 1 ? "+PONG\r\n" : "OK\r\n");
      });
    });
    const port = await listening(server);
    const sent = (["ECHO", "FAILOVER"] as const).map((word) => call(port, [word]).catch((problem: unknown) => problem));
    const errors = await Promise.all(sent);
    for (const error of errors) expect(error).toBeInstanceOf(OutcomeUnknownError);
    expect(errors.map((error) => (error as OutcomeUnknownError).problem.kind)).toEqual(["garbled", "interrupted"]);
    expect(taken.join("")).toContain("FAILOVER");
    server.close();
  });

  it("rejects a service that does not speak RESP", async () => {
    const { server, port } = await startNonRedisServer("SSH-2.0-OpenSSH_9.2\r\n");
    await expect(call(port, ["PING"])).rejects.toMatchObject({ kind: "garbled" });
    server.close();
  });
});

/** Starts a relay whose connections can be dropped, to simulate a network failure between the node and the server. */
async function startCuttableRelay(to: number): Promise<{ relay: Server; port: number; cut: () => void }> {
  const sockets: Socket[] = [];
  const relay = createServer((socket) => {
    const onward = connect(to, "127.0.0.1");
    sockets.push(socket, onward);
    socket.pipe(onward).pipe(socket);
    for (const one of [socket, onward]) one.on("error", () => undefined);
  });
  const port = await listening(relay);
  return { relay, port, cut: () => sockets.forEach((socket) => socket.destroy()) };
}

/** Starts a fake service that is not Redis. Any other protocol would do. */
async function startNonRedisServer(value: string): Promise<{ server: Server; port: number }> {
  const server = createServer((socket) => {
    socket.on("error", () => undefined);
    socket.write(value);
  });
  return { server, port: await listening(server) };
}

async function listening(server: Server): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const bound = server.address();
  if (bound === null || typeof bound !== "object") throw new Error("it does not listen");
  return bound.port;
}
