import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { isSshdMissing, getErrorKind, createSshFixture, type SshFixture } from "./real-node";

const limits = { deadlineMs: 40_000, maxBytes: 10_000 };
const storm = Number(process.env.EVENKEEL_STORM ?? 200);

describe.skipIf(isSshdMissing)("session and login limits", () => {
  let ssh: SshFixture;
  beforeAll(() => {
    ssh = createSshFixture();
  });
  afterAll(() => ssh.close());

  // The account's own start-up files are not under test, and a version manager in them makes concurrent shells wait for its lock.
  const startSshd = (config: readonly string[]) => ssh.sshd([...config, `SetEnv HOME=${ssh.directory}`]);

  async function runManyRequests(mostSessions: number): Promise<string> {
    const sshd = await startSshd([`MaxSessions ${mostSessions}`]);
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
    const sshd = await startSshd(["MaxSessions 1"]);
    const node = ssh.node(ssh.login(sshd.port));
    const streams = await Promise.all(
      Array.from({ length: 20 }, () => node.dial({ kind: "tcp", host: "127.0.0.1", port: sshd.port }, limits)),
    );
    expect((await node.read("echo still", limits)).stdout).toBe("still\n");
    for (const stream of streams) stream.destroy();
  });

  it("200 concurrent logins to a default sshd all succeed", async () => {
    const sshd = await startSshd(["MaxStartups 10:30:100", "LogLevel VERBOSE"]);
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
    const sshd = await startSshd(["MaxStartups 10:30:100"]);
    const bastion = await startSshd(["MaxStartups 10:30:100"]);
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
    const sshd = await startSshd(["PerSourceMaxStartups 2"]);
    const names = Array.from({ length: 30 }, (_, index) => `node-${index}`);
    const { access } = ssh.access(ssh.login(sshd.port), undefined, names);
    const outcomes = await Promise.all(names.map((name) => getErrorKind(access.node(name).ready())));
    console.log(`PerSourceMaxStartups 2: dropped ${countDroppedLogins(sshd.log())} before the pace was found`);
    expect(outcomes.filter((kind) => kind !== "no error")).toEqual([]);
    await access.close();
  }, 120_000);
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
