import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { createLoginLimiter } from "../../../main/ssh/login-limiter";
import { createChannelLimiter } from "../../../main/ssh/shell/channel-limiter";
import { isSshdMissing, getErrorKind, createSshFixture, type SshFixture } from "./real-node";

const limits = { deadlineMs: 40_000, maxBytes: 10_000 };
const storm = Number(process.env.EVENKEEL_STORM ?? 200);

describe.skipIf(isSshdMissing)("session and login limits", () => {
  let ssh: SshFixture;
  beforeAll(() => {
    ssh = createSshFixture();
  });
  afterAll(() => ssh.close());

  async function runManyRequests(mostSessions: number): Promise<string> {
    const sshd = await ssh.sshd([`MaxSessions ${mostSessions}`]);
    const node = ssh.node(ssh.login(sshd.port));
    const asked = Array.from({ length: 24 }, (_, index) =>
      index % 3 === 0
        ? node.read(`echo ${index}`, limits).then(({ stdout }) => stdout.trim())
        : node.run({ argv: ["sh", "-c", `sleep 0.1; echo ${index}`] }, limits).then(({ stdout }) => stdout.trim()),
    );
    expect(await Promise.all(asked)).toEqual(Array.from({ length: 24 }, (_, index) => String(index)));
    return sshd.log();
  }

  it("works at MaxSessions 1", async () => void (await runManyRequests(1)));
  it("works at MaxSessions 2", async () => void (await runManyRequests(2)));
  it("works at MaxSessions 10 without any refused session", async () => {
    expect(await runManyRequests(10)).not.toMatch(/no more sessions/);
  });

  it("streams do not count against the session limit", async () => {
    const sshd = await ssh.sshd(["MaxSessions 1"]);
    const node = ssh.node(ssh.login(sshd.port));
    const streams = await Promise.all(
      Array.from({ length: 20 }, () => node.dial({ kind: "tcp", host: "127.0.0.1", port: sshd.port }, limits)),
    );
    expect((await node.read("echo still", limits)).stdout).toBe("still\n");
    for (const stream of streams) stream.destroy();
  });

  it("200 concurrent logins to a default sshd all succeed", async () => {
    const sshd = await ssh.sshd(["MaxStartups 10:30:100", "LogLevel VERBOSE"]);
    const names = Array.from({ length: storm }, (_, index) => `node-${index}`);
    const { access } = ssh.access(ssh.login(sshd.port, { strictHostKeyChecking: "accept-new" }), undefined, names);
    const startedAt = performance.now();
    const outcomes = await Promise.all(names.map((name) => getErrorKind(access.node(name).ready())));
    console.log(
      `storm of ${storm} direct: ${Math.round(performance.now() - startedAt)} ms, dropped ${countDroppedLogins(sshd.log())}`,
    );
    expect(outcomes.filter((kind) => kind !== "no error")).toEqual([]);
    expect(countDroppedLogins(sshd.log())).toBe(0);
    await access.close();
  }, 180_000);

  it("200 concurrent logins through a default bastion all succeed", async () => {
    const sshd = await ssh.sshd(["MaxStartups 10:30:100"]);
    const bastion = await ssh.sshd(["MaxStartups 10:30:100"]);
    const names = Array.from({ length: storm }, (_, index) => `node-${index}`);
    const jumps = [ssh.login(bastion.port, { host: "bastion" })];
    const { access } = ssh.access(ssh.login(sshd.port, { jumps }), undefined, names);
    const startedAt = performance.now();
    const outcomes = await Promise.all(names.map((name) => getErrorKind(access.node(name).ready())));
    const dropped = countDroppedLogins(sshd.log()) + countDroppedLogins(bastion.log());
    console.log(
      `storm of ${storm} through a bastion: ${Math.round(performance.now() - startedAt)} ms, dropped ${dropped}`,
    );
    expect(outcomes.filter((kind) => kind !== "no error")).toEqual([]);
    expect(dropped).toBe(0);
    await access.close();
  }, 180_000);

  it("adapts to a server that allows two concurrent logins per address", async () => {
    const sshd = await ssh.sshd(["PerSourceMaxStartups 2"]);
    const names = Array.from({ length: 30 }, (_, index) => `node-${index}`);
    const { access } = ssh.access(ssh.login(sshd.port), undefined, names);
    const outcomes = await Promise.all(names.map((name) => getErrorKind(access.node(name).ready())));
    console.log(`PerSourceMaxStartups 2: dropped ${countDroppedLogins(sshd.log())} before the pace was found`);
    expect(outcomes.filter((kind) => kind !== "no error")).toEqual([]);
    await access.close();
  }, 120_000);

  it("the channel limiter admits waiters in order up to its limit, and drops cancelled waiters", async () => {
    const channelLimiter = createChannelLimiter(2);
    const never = new AbortController().signal;
    const [one, two] = [await channelLimiter.enter(never), await channelLimiter.enter(never)];
    const gone = new AbortController();
    const order: string[] = [];
    const left = channelLimiter.enter(gone.signal).then(
      () => order.push("left"),
      () => order.push("gave up"),
    );
    const third = channelLimiter.enter(never).then((leave) => (order.push("third"), leave));
    gone.abort(new Error("no longer"));
    await left;
    one();
    one();
    const leaveThird = await third;
    expect([order, channelLimiter.taken, channelLimiter.waiting]).toEqual([["gave up", "third"], 2, 0]);
    channelLimiter.shrink();
    two();
    expect([channelLimiter.places, channelLimiter.taken]).toEqual([1, 1]);
    leaveThird();
    expect(channelLimiter.taken).toBe(0);
  });

  it("the login limiter enforces its limit, also after the limit is lowered", async () => {
    const loginLimiter = createLoginLimiter(4);
    let inside = 0;
    let most = 0;
    const work = async (): Promise<void> => {
      inside += 1;
      most = Math.max(most, inside);
      await pause(5);
      inside -= 1;
    };
    await Promise.all(Array.from({ length: 20 }, () => loginLimiter.through(work)));
    expect(most).toBe(4);
    loginLimiter.narrow();
    loginLimiter.narrow();
    most = 0;
    await Promise.all(Array.from({ length: 10 }, () => loginLimiter.through(work)));
    expect([most, loginLimiter.places]).toEqual([1, 1]);
  });
});

/**
 * Counts the logins that sshd dropped for exceeding its limits. sshd logs:
 * ```
 * drop connection #10 from [127.0.0.1]:40852 on [127.0.0.1]:40001 past MaxStartups
 * beginning MaxStartups throttling
 * ```
 */
function countDroppedLogins(log: string): number {
  return log.match(/^(?:error: )?(?:drop connection|.*Not allowed at this time)/gm)?.length ?? 0;
}
