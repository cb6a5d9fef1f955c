import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { setTimeout as pause } from "node:timers/promises";
import { getEventListeners } from "node:events";
import { readFileSync } from "node:fs";
import type { SshConnectionPool, Command, HostSshClient } from "../../../main/remote/ssh/access";
import { killIfRunning, listDescendantPids, type SshdProcess } from "../../../tools/lab/sshd";
import { buildLoopbackLogin, tryConnect } from "./fake-user";
import { isSshdMissing, getErrorKind, createSshFixture, type SshFixture } from "./real-node";
import { startRelay, type RelayFault } from "./relay";

const limits = { deadlineMs: 60_000, maxBytes: 100_000 };
/** Every request must complete or fail within this time, however the connection fails. */
const settledWithinMs = 25_000;
/**
 * Offsets in the server's byte stream that fall in its banner, algorithm list, key exchange, login and shell startup.
 */
const points = [0, 10, 300, 1_300, 1_900, 2_600] as const;
const faults: readonly RelayFault[] = ["freeze", "one-way", "cut", "reset", "dribble"];

describe.skipIf(isSshdMissing)("a failing connection", () => {
  let ssh: SshFixture;
  let sshd: SshdProcess;
  let bastion: SshdProcess;

  beforeAll(async () => {
    ssh = createSshFixture();
    // Logins that a fault interrupts count against MaxStartups for two minutes. The limit is raised because it is not
    // under test here.
    sshd = await ssh.sshd(["MaxStartups 500"]);
    bastion = await ssh.sshd(["MaxStartups 500"]);
    await ssh.node(ssh.login(sshd.port)).ready();
    await ssh.node(ssh.login(bastion.port)).ready();
  });
  afterAll(() => ssh.close());

  function accessTo(port: number, behindJump: boolean): SshConnectionPool {
    const known = { hostKeyAlias: "target" };
    const jumps = behindJump ? [ssh.login(bastion.port, { host: "bastion" })] : [];
    return ssh.access(ssh.login(port, { ...known, jumps })).access;
  }

  /** Makes every kind of request at once and returns the outcome of each. */
  const requestAll = (node: HostSshClient): Promise<readonly string[]> =>
    Promise.all([
      getErrorKind(node.read("echo x", limits)),
      node.run({ argv: ["sleep", "40"] }, limits).then(({ ending }) => ending.kind, kindOfError),
      node.runDurably(`test-never-${process.pid}`, { argv: ["true"] }, limits).then(({ kind }) => kind, kindOfError),
      getErrorKind(node.dial({ kind: "tcp", host: "127.0.0.1", port: sshd.port }, limits)),
      node
        .dial({ kind: "tcp", host: "127.0.0.1", port: sshd.port }, limits)
        .then(
          (stream) =>
            new Promise<string>((resolve) =>
              stream.on("error", () => undefined).once("close", () => resolve("closed")),
            ),
          kindOfError,
        ),
    ]);

  async function within<T>(work: () => Promise<T>): Promise<{ result: T; tookMs: number }> {
    const startedAt = performance.now();
    const result = await work();
    return { result, tookMs: performance.now() - startedAt };
  }

  it("fails within 25 seconds at any stage of the login, directly and behind a jump host", async () => {
    const cells = faults.flatMap((fault) =>
      points.flatMap((after) => [false, true].map((behindJump) => ({ fault, after, behindJump }))),
    );
    const outcomes = await Promise.all(
      cells.map(async (cell, index) => {
        // The cases start a few at a time and then all wait concurrently.
        await pause(index * 60);
        const relay = await startRelay(sshd.port, cell);
        const access = accessTo(relay.port, cell.behindJump);
        const { result, tookMs } = await within(() => getErrorKind(access.node("node").ready()));
        await access.close();
        relay.close();
        return { ...cell, result, tookMs };
      }),
    );
    const late = outcomes.filter(({ tookMs }) => tookMs > settledWithinMs);
    console.log(
      `login cells: ${cells.length}, slowest ${Math.max(...outcomes.map(({ tookMs }) => Math.round(tookMs)))} ms`,
    );
    expect(late).toEqual([]);
    expect(outcomes.filter(({ result, after }) => result === "no error" && after < 1_900)).toEqual([]);
    expect(outcomes.filter(({ result }) => /Error|undefined/.test(result))).toEqual([]);
  }, 120_000);

  it("completes or fails every request within 25 seconds once established, directly and behind a jump host", async () => {
    const cells = faults.flatMap((fault) => [false, true].map((behindJump) => ({ fault, behindJump })));
    const outcomes = await Promise.all(
      cells.map(async (cell) => {
        const relay = await startRelay(sshd.port);
        const access = accessTo(relay.port, cell.behindJump);
        const node = access.node("node");
        await node.ready();
        const running = node.run({ argv: ["sleep", "40"] }, limits).then(({ ending }) => ending.kind, kindOfError);
        const stream = await node.dial({ kind: "tcp", host: "127.0.0.1", port: sshd.port }, limits);
        stream.on("error", () => undefined).resume();
        const closed = new Promise<string>((resolve) => stream.once("close", () => resolve("closed")));
        await pause(300);
        relay.fail(cell.fault);
        const { result, tookMs } = await within(async () => [...(await requestAll(node)), await running, await closed]);
        const state = node.state().state;
        await access.close();
        relay.close();
        return { ...cell, result, tookMs, state };
      }),
    );
    console.log(
      `link cells: ${cells.length}, slowest ${Math.max(...outcomes.map(({ tookMs }) => Math.round(tookMs)))} ms`,
    );
    expect(outcomes.filter(({ tookMs }) => tookMs > settledWithinMs)).toEqual([]);
    for (const { result } of outcomes)
      expect(result.filter((kind) => ["exited", "done", "no error", "timed-out"].includes(kind))).toEqual([]);
    expect(outcomes.map(({ state }) => state).filter((state) => state !== "broken")).toEqual([]);
  }, 120_000);

  it("is not treated as broken if it is only slow", async () => {
    const relay = await startRelay(sshd.port);
    const node = accessTo(relay.port, false).node("node");
    await node.ready();
    relay.fail("slow");
    expect((await node.read("echo late", limits)).stdout).toBe("late\n");
    expect((await node.run({ argv: ["echo", "late"] }, limits)).stdout).toBe("late\n");
    relay.close();
  });

  it("leaks no socket, timer or process, however often it drops", async () => {
    const relay = await startRelay(sshd.port);
    const access = accessTo(relay.port, true);
    const node = access.node("node");
    const timers = (): number => process.getActiveResourcesInfo().filter((name) => name === "Timeout").length;
    const rounds = 12;
    let before = 0;
    for (let round = 0; round < rounds; round += 1) {
      access.retryNow(["node"]);
      await node.ready();
      const running = node.run({ argv: ["sleep", "30"] }, limits).then(({ ending }) => ending.kind, kindOfError);
      const stream = await node.dial({ kind: "tcp", host: "127.0.0.1", port: sshd.port }, limits);
      stream.on("error", () => undefined);
      relay.fail(round % 2 === 0 ? "cut" : "reset");
      relay.heal();
      // If the connection dropped before the session opened, the command was never sent.
      expect(["lost", "link-lost", "unreachable"]).toContain(await running);
      await pause(100);
      expect(relay.open()).toBe(0);
      if (round === 1) before = timers();
    }
    expect(timers()).toBeLessThanOrEqual(before + 1);
    await access.close();
    await expect.poll(() => countSessions(bastion), { timeout: 10_000 }).toBe(1);
    relay.close();
  }, 120_000);

  it("is retried with a growing, jittered backoff, and immediately on the user's request", async () => {
    const relay = await startRelay(sshd.port);
    relay.fail("cut");
    const { access } = ssh.access(ssh.login(relay.port, { hostKeyAlias: "target" }));
    const node = access.node("node");
    const first = await getErrorKind(node.ready());
    expect(first).not.toBe("no error");
    relay.heal();
    // During the backoff, the last error is returned immediately and no connection is attempted.
    expect(await getErrorKind(node.ready())).toBe(first);
    expect(relay.open()).toBe(0);
    access.retryNow(["node"]);
    await node.ready();
    expect(node.state().state).toBe("ready");
    relay.close();
  });

  it.each([
    [false, "connection-refused"],
    [true, "unreachable"],
  ])("to an awaited host succeeds, or names the closed port (through a bastion: %s)", async (viaBastion, kind) => {
    const connect = (port: number) => {
      const access = accessTo(port, viaBastion);
      access.awaitReturn("node");
      return access.node("node");
    };
    const relay = await startRelay(sshd.port);
    expect((await connect(relay.port).read("echo back", limits)).stdout).toBe("back\n");
    relay.close();
    expect(await getErrorKind(connect(relay.port).ready())).toBe(kind);
  });

  it("to an awaited host leaves no listener on the signal that all attempts share", async () => {
    const relay = await startRelay(sshd.port);
    relay.close();
    const { signal: unwanted } = new AbortController();
    expect(await tryConnect(buildLoopbackLogin(relay.port), { unwanted, isAwaited: true })).toBe("connection-refused");
    expect(getEventListeners(unwanted, "abort")).toEqual([]);
  });

  it("is trusted after a suspend only once it responds, and is closed promptly if it does not", async () => {
    const relay = await startRelay(sshd.port);
    const { access } = ssh.access(ssh.login(relay.port, { hostKeyAlias: "target" }), undefined, ["one", "other"]);
    const states: string[] = [];
    await Promise.all(["one", "other"].map((name) => access.node(name).ready()));
    access.onChange((name, { state }) => states.push(`${name} ${state}`));
    await access.revalidate();
    expect(states.slice(0, 2)).toEqual(["one connecting", "other connecting"]);
    expect(states.slice(2).sort()).toEqual(["one ready", "other ready"]);
    relay.fail("freeze");
    const { tookMs } = await within(() => access.revalidate());
    expect(tookMs).toBeLessThan(15_000);
    expect(["one", "other"].map((name) => access.node(name).state().state)).toEqual(["broken", "broken"]);
    relay.heal();
    await access.node("one").ready();
    relay.close();
  });

  it("distinguishes every way a command can end, and never reports an unknown outcome as an exit", async () => {
    const node = ssh.node(ssh.login(sshd.port));
    const end = async (argv: Command["argv"], change: Partial<typeof limits> = {}): Promise<unknown> =>
      (await node.run({ argv }, { ...limits, ...change })).ending;
    expect(await end(["true"])).toEqual({ kind: "exited", code: 0 });
    expect(await end(["sh", "-c", "exit 42"])).toEqual({ kind: "exited", code: 42 });
    expect(await end(["sh", "-c", "kill -9 $$"])).toEqual({ kind: "killed", signal: "KILL" });
    expect(await end(["sh", "-c", "kill -TERM $$"])).toEqual({ kind: "killed", signal: "TERM" });
    expect(await end(["/etc/passwd"])).toEqual({ kind: "start-failed", code: 126 });
    expect(await end(["no-such-program"])).toEqual({ kind: "start-failed", code: 127 });
    expect(await end(["sleep", "20"], { deadlineMs: 2_000 })).toEqual({ kind: "timed-out" });
    expect(await end(["cat", "/dev/zero"], { maxBytes: 1_000 })).toEqual({ kind: "truncated" });
    expect(await end(["sh", "-c", "kill -9 $(ps -o sid= -p $$)"])).toEqual({ kind: "no-frame" });
    const running = end(["sleep", "20"]);
    await pause(1_000);
    for (const pid of listDescendantPids(sshd.pid)) if (nameOf(pid) === "sshd") killIfRunning(pid);
    expect(await running).toEqual({ kind: "lost" });
  });
});

const kindOfError = (error: unknown): string =>
  error instanceof Error && "kind" in error ? String(error.kind) : String(error);

function nameOf(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/comm`, "utf8").trim();
  } catch {
    // The process has already exited.
    return "";
  }
}

/** Counts the connections that a server still has open. */
function countSessions(sshd: SshdProcess): number {
  return listDescendantPids(sshd.pid).filter((pid) => nameOf(pid) === "sshd").length;
}
