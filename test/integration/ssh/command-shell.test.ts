import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { createSshFixture, getErrorKind, isSshdMissing, type SshFixture } from "./real-node";

const limits = { deadlineMs: 8_000, maxBytes: 10_000 };
const repeated = { ...limits, isRepeated: true };
const countSessions = (log: string): number => log.match(/Starting session/g)?.length ?? 0;

describe.skipIf(isSshdMissing)("requests that share a shell", () => {
  let ssh: SshFixture;
  beforeAll(() => {
    ssh = createSshFixture();
  });
  afterAll(() => ssh.close());

  async function connect(...config: string[]) {
    const sshd = await ssh.sshd(["LogLevel VERBOSE", ...config]);
    const node = ssh.node(ssh.login(sshd.port));
    await node.ready();
    return { sshd, node };
  }

  it("gives each of many scripts its own output and exit code, also beyond the number that a shell keeps", async () => {
    const { node } = await connect();
    for (const first of [0, 40, 0]) {
      const numbers = Array.from({ length: first === 0 ? 50 : 150 }, (_, at) => first + at);
      const outputs = await Promise.all(numbers.map((one) => node.read(`printf ${one}; return ${one % 7}`, limits)));
      expect(outputs.map(({ stdout, ending }) => [stdout, ending.code])).toEqual(
        numbers.map((one) => [String(one), one % 7]),
      );
    }
  });

  it("loses only the script that hangs among those that were sent together", async () => {
    const { node } = await connect();
    const pipe = join(ssh.directory, "pipe");
    execFileSync("mkfifo", [pipe]);
    const [before, hung, after] = [
      node.read("echo before", limits),
      node.read(`read -r line <${pipe}`, { ...limits, deadlineMs: 1_000 }),
      node.read("echo after", limits),
    ];
    expect(await getErrorKind(hung)).toBe("deadline");
    expect([(await before).stdout, (await after).stdout]).toEqual(["before\n", "after\n"]);
  });

  it("replaces the shell if a script hangs after its request has timed out behind a slow one", async () => {
    const { node } = await connect();
    const pipe = join(ssh.directory, "late-pipe");
    execFileSync("mkfifo", [pipe]);
    const [slow, hung] = [
      node.read("sleep 1; echo slow", limits),
      node.read(`read -r line <${pipe}`, { ...limits, deadlineMs: 300 }),
    ];
    expect(await getErrorKind(hung)).toBe("deadline");
    expect((await slow).stdout).toBe("slow\n");
    expect((await node.read("echo next", limits)).stdout).toBe("next\n");
  });

  it("reads again after more scripts have hung in a row than it has sessions, while a stream stays open", async () => {
    const { node, sshd } = await connect();
    const pipe = join(ssh.directory, "stalled");
    execFileSync("mkfifo", [pipe]);
    const stream = await node.dial({ kind: "tcp", host: "127.0.0.1", port: sshd.port }, limits);
    const hang = () => getErrorKind(node.read(`read -r line <${pipe}`, { ...limits, deadlineMs: 1_500 }));
    for (let round = 0; round < 9; round += 1) expect(await hang()).toBe("deadline");
    expect((await node.read("echo next", limits)).stdout).toBe("next\n");
    expect(stream.destroyed).toBe(false);
    stream.destroy();
  });

  it("runs repeated commands in one session, and reports how each ended", async () => {
    const { node, sshd } = await connect();
    const run = (...argv: string[]) => node.run({ argv }, repeated);
    expect(await run("printf", "%s", "it's $HOME; `x`\n")).toMatchObject({ stdout: "it's $HOME; `x`\n" });
    const endings = [await run("sh", "-c", "exit 3"), await run("no-such-program"), await run("sh", "-c", "kill $$")];
    expect(endings.map(({ ending }) => ending.kind)).toEqual(["exited", "start-failed", "killed"]);
    expect((await run("pwd")).stdout).toBe("/\n");
    expect(countSessions(sshd.log())).toBe(2);
  });

  it("lets a command that hangs, as df on a dead mount, fail neither other commands nor scripts", async () => {
    const { node } = await connect();
    const pipe = join(ssh.directory, "mount");
    execFileSync("mkfifo", [pipe]);
    const hung = node.run({ argv: ["cat", pipe] }, { ...repeated, deadlineMs: 6_000 });
    const behind = node.run({ argv: ["echo", "behind"] }, repeated);
    expect((await node.read("echo script", { ...limits, deadlineMs: 3_000 })).stdout).toBe("script\n");
    expect((await behind).stdout).toBe("behind\n");
    expect(await getErrorKind(hung)).toBe("deadline");
    expect((await node.run({ argv: ["echo", "next"] }, repeated)).stdout).toBe("next\n");
    writeFileSync(pipe, "");
  });

  it.each([1, 2, 3])("leaves other commands a session at MaxSessions %i", async (maxSessions) => {
    const { node } = await connect(`MaxSessions ${maxSessions}`);
    for (const round of ["1", "2"]) {
      expect((await node.run({ argv: ["echo", round] }, repeated)).stdout).toBe(`${round}\n`);
      const others = await Promise.all(["a", "b", "c"].map((word) => node.run({ argv: ["echo", word] }, limits)));
      expect(others.map(({ stdout }) => stdout).join("")).toBe("a\nb\nc\n");
    }
  });
});
