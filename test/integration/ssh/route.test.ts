import { randomUUID } from "node:crypto";
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { createMessage } from "../../../contract/i18n/message";
import { systemClock } from "../../../main/base/clock";
import type { RecoveryStepCommand } from "../../../main/engines/api/recovery";
import { createRecoveryStepExecutor } from "../../../main/recovery/runner/execute/perform";
import { buildLeaseRequest } from "../../../main/recovery/runner/execute/perform-lease";
import type { ServiceClient } from "../../../main/remote/probe/wire/wire";
import type { RecoveryStepExecutor } from "../../../main/recovery/runner/ports";
import type { SshConnectionPool } from "../../../main/remote/ssh/access";
import { hostKeyCheck } from "../../../main/remote/ssh/host-keys/host-keys";
import { createSshConnectionPool } from "../../../main/remote/ssh/pool";
import type { ResolvedLogin } from "../../../main/remote/ssh/config/resolved-login";
import { getNodeRoute, formatSshRoute } from "../../../main/remote/ssh/config/route";
import { getCommandRecordDirectory } from "../../../main/remote/ssh/shell/durable-run";
import type { SshdProcess } from "../../../tools/lab/sshd";
import { isSshdMissing, getErrorKind, createSshFixture, type SshFixture } from "./real-node";
import { createFakeUser } from "./fake-user";

describe.skipIf(isSshdMissing)("the route to a node", () => {
  let ssh: SshFixture;
  beforeAll(() => void (ssh = createSshFixture()));
  afterAll(() => ssh.close());

  it("is that of the open connection even if the config has changed, and otherwise the configured route", async () => {
    const [first, second] = [await ssh.sshd(), await ssh.sshd()];
    const at = (port: number): ResolvedLogin => ssh.login(port, { jumps: [ssh.login(second.port, { user: "root" })] });
    let configured = at(first.port);
    const resolve = (): Promise<ResolvedLogin> => Promise.resolve(configured);
    const access = createSshConnectionPool({
      clock: systemClock,
      random: Math.random,
      newNonce: () => "0123456789abcdef0123456789abcdef",
      prompter: createFakeUser(),
      hostKeys: hostKeyCheck,
      resolve,
    });
    access.know("node", { host: "node", transport: "built-in" });
    const node = access.node("node");
    const getRoute = (): ReturnType<typeof getNodeRoute> => getNodeRoute(node, resolve);
    const before = `root@127.0.0.1:${second.port} > ${configured.user}@127.0.0.1:${first.port}`;
    try {
      expect([await getRoute(), node.transport()]).toEqual([{ way: before, isOpen: false }, null]);
      await node.ready();
      configured = at(1);
      expect(await getRoute()).toEqual({ way: before, isOpen: true });
      expect(node.transport()).toMatchObject({ how: { code: "ssh/transport.built-in-by-hand" }, isOpen: true });
      await first.stop();
      await expect.poll(() => node.state().state).toBe("broken");
      expect(await getRoute()).toEqual({ way: before.replace(/\d+$/, "1"), isOpen: false });
      expect(node.transport()).toMatchObject({ how: { code: "ssh/transport.built-in-by-hand" }, isOpen: false });
    } finally {
      await access.close();
    }
  });

  describe("changed in the config while a step is running", () => {
    let first: SshdProcess;
    let second: SshdProcess;
    let access: SshConnectionPool;
    let configured: ResolvedLogin;
    let lease: string;
    let routes: readonly [string, string];
    const ids: string[] = [];

    beforeEach(async () => {
      [first, second] = [await ssh.sshd(), await ssh.sshd()];
      configured = ssh.login(first.port);
      routes = [formatSshRoute(configured), formatSshRoute(ssh.login(second.port))];
      access = createSshConnectionPool({
        clock: systemClock,
        random: Math.random,
        newNonce: randomUUID,
        prompter: createFakeUser(),
        hostKeys: hostKeyCheck,
        resolve: () => Promise.resolve(configured),
      });
      access.know("node", { host: "node", transport: "built-in" });
      await access.node("node").ready();
      // Another test run on this machine may hold the lease briefly.
      const taken = async (): Promise<string> =>
        (await access.node("node").lease(buildLeaseRequest("take", (lease = randomUUID())))).kind;
      await expect.poll(taken, { timeout: 60_000 }).toBe("held");
    });
    afterEach(async () => {
      access.retryNow(["node"]);
      await access.node("node").lease(buildLeaseRequest("end", lease));
      await access.close();
    });
    afterAll(() => ids.forEach((id) => rmSync(recordOf(id), { recursive: true, force: true })));

    const recordOf = (id: string): string =>
      join(
        getCommandRecordDirectory(process.getuid?.() === 0)
          .replace(/"/g, "")
          .replace("$HOME", process.env.HOME ?? "/"),
        id,
      );
    const newId = (): string => {
      const id = `test-${randomUUID()}`;
      ids.push(id);
      return id;
    };
    /** Drops the connection, so that the next connection goes to the other server. */
    const move = async (): Promise<void> => {
      configured = ssh.login(second.port);
      await first.stop();
      await expect.poll(() => access.node("node").state().state).toBe("broken");
      access.retryNow(["node"]);
    };
    const performer = (
      wire: ServiceClient["call"] = () => Promise.reject(new Error("nothing is called")),
    ): RecoveryStepExecutor =>
      createRecoveryStepExecutor({ access, clock: systemClock, wire: { call: wire, close: () => undefined } });
    const send = (
      by: RecoveryStepExecutor,
      id: string,
      effect: RecoveryStepCommand,
    ): ReturnType<RecoveryStepExecutor["perform"]> =>
      by.perform(
        id,
        { node: "node", reachedAs: routes[0], shown: by.show("node", effect), deadlineMs: 20_000 },
        effect,
        lease,
        Infinity,
      );

    it("leaves a sent command unknown, and neither queries nor withdraws it on the other host", async () => {
      const id = newId();
      const started = join(ssh.directory, id);
      const argv = ["/bin/sh", "-c", 'echo ran > "$1"; sleep 2', "sh", started] as const;
      const working = send(performer(), id, { kind: "run", command: { argv } });
      await expect.poll(() => existsSync(started), { timeout: 20_000 }).toBe(true);
      await move();
      const [before, after] = routes;
      const elsewhere = {
        kind: "unknown",
        reason: createMessage("probe/end-elsewhere", { node: "node", before, after }),
      };
      expect(await working).toEqual(elsewhere);
      expect(await performer().recall(id, { node: "node", reachedAs: before }, 20_000)).toEqual(elsewhere);
      const never = newId();
      expect(await getErrorKind(access.node("node").by(before).withdraw(never))).toBe("way-changed");
      expect(existsSync(recordOf(never))).toBe(false);
      expect(await access.node("node").by(after).reattach(never)).toEqual({ kind: "none" });
    });

    it("sends no command or call over the new route, and reports both routes", async () => {
      await move();
      const [before, after] = routes;
      const notSent = { kind: "not-sent", reason: createMessage("ssh/way-changed", { node: "node", before, after }) };
      const never = newId();
      await access.node("node").ready();
      expect(
        await getErrorKind(
          access
            .node("node")
            .by(before)
            .runDurably(never, { argv: ["true"] }, limits),
        ),
      ).toBe("way-changed");
      expect(await send(performer(), never, { kind: "run", command: { argv: ["true"] } })).toEqual(notSent);
      expect(await send(performer(), never, ping)).toEqual(notSent);
      expect(await getErrorKind(access.node("node").by(before).dial(target, limits))).toBe("way-changed");
      expect(existsSync(recordOf(never))).toBe(false);
    });

    it("sends a command without its secret only if the secret is optional", async () => {
      const command = {
        argv: ["/bin/sh", "-c", 'read -r first; read -r second; echo "[$first][$second]"'],
        stdin: "role",
      } as const;
      const call = {
        kind: "jmx",
        service: "JMX",
        target: { kind: "tcp", host: "127.0.0.1", port: 1 },
        beans: {},
      } as const;
      const secretInput = { node: "node", call };
      expect(await send(performer(), newId(), { kind: "run", command, secretInput })).toMatchObject({
        kind: "not-sent",
      });
      expect(
        await send(performer(), newId(), { kind: "run", command, secretInput: { ...secretInput, isOptional: true } }),
      ).toMatchObject({ output: expect.stringContaining("[][role]") as string });
    });

    it("sends nothing after its deadline, even if the deadline passes while connecting", async () => {
      let calls = 0;
      const slow = performer(async (_access, _call, _deadlineMs, _maxBytes, mayLeave) => {
        await pause(500);
        mayLeave?.();
        calls += 1;
        return '"OK"';
      });
      await access.node("node").ready();
      const step = { node: "node", reachedAs: routes[0], shown: slow.show("node", ping), deadlineMs: 20_000 };
      const late = { kind: "not-sent", reason: createMessage("ssh/too-late", { node: "node" }) };
      for (const inMs of [-1, 400])
        expect(await slow.perform(newId(), step, ping, lease, Date.now() + inMs)).toEqual(late);
      expect(calls).toBe(0);
    });

    it("aborts a sequence of calls between two calls, with an unknown outcome", async () => {
      let calls = 0;
      const moving = performer(async () => {
        calls += 1;
        await move();
        return '"OK"';
      });
      const [before, after] = routes;
      expect(await send(moving, newId(), { kind: "calls", calls: [ping, ping] })).toEqual({
        kind: "unknown",
        reason: createMessage("ssh/way-changed", { node: "node", before, after }),
      });
      expect(calls).toBe(1);
    });
  });
});

const limits = { deadlineMs: 20_000, maxBytes: 1_000 };
const target = { kind: "tcp", host: "127.0.0.1", port: 1 } as const;
const ping = { kind: "redis", login: { target, user: "" }, command: ["PING"] } as const;
