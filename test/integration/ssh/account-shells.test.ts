import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, existsSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import type { PrompterResult } from "../../../main/remote/ssh/prompter";
import type { SshdProcess } from "../../../tools/lab/sshd";
import { canMakeAccounts, makeAccount, type TestAccount } from "./accounts";
import { isSshdMissing, createSshFixture, type SshFixture } from "./real-node";

const hasSudo = existsSync("/usr/bin/sudo") && canMakeAccounts;
const password = "correct horse";
const asRoot = { deadlineMs: 30_000, maxBytes: 4_096, runAs: "root" };
const identify = `[ -w /etc/passwd ] && echo "root $$"`;

describe.skipIf((isSshdMissing || !hasSudo) && process.env.CI !== "true")("reading as another account", () => {
  let ssh: SshFixture;
  let sshd: SshdProcess;
  let account: TestAccount;
  const findRules = (): string => `/etc/sudoers.d/evenkeel-test-${account.name}`;

  beforeAll(async () => {
    ssh = createSshFixture();
    chmodSync(ssh.directory, 0o755);
    sshd = await ssh.sshd();
    chmodSync(sshd.directory, 0o755);
    account = await makeAccount("/bin/bash", password);
  });
  afterEach(() => rmSync(findRules(), { force: true }));
  afterAll(async () => {
    await ssh.close();
    await account.remove();
  });

  function allow(rule: string): void {
    execFileSync("/bin/sh", ["-c", 'printf "%s\\n" "$1" | install -m 440 /dev/stdin "$2"', "sh", rule, findRules()]);
  }

  function logIn(answer?: PrompterResult) {
    const { access, asked } = ssh.access(ssh.login(sshd.port, { user: account.name }), answer);
    return { access, asked, node: access.node("node") };
  }

  it("asks for the sudo password once, keeps one shell, and opens a socket that is closed to the login", async () => {
    allow(`${account.name} ALL=(ALL) ALL`);
    const { node, asked } = logIn({ kind: "secret", secret: password, keep: false });
    const { stdout } = await node.read(identify, asRoot);
    expect(stdout).toMatch(/^root \d+\n$/);
    expect((await node.read(identify, asRoot)).stdout).toBe(stdout);

    const path = join(ssh.directory, "socket");
    const server = createServer((client) => client.pipe(client)).listen(path);
    onTestFinished(() => void server.close());
    await once(server, "listening");
    chmodSync(path, 0o600);
    await expect(node.dial({ kind: "socket", path }, asRoot)).rejects.toMatchObject({ kind: "dial-refused" });
    const stream = await node.dial({ kind: "socket", path, relay: { runAs: "root", locate: "echo /" } }, asRoot);
    stream.write("ping");
    expect(String((await once(stream, "data"))[0])).toBe("ping");
    stream.destroy();
    expect(asked).toEqual(["sudo-password"]);
  });

  it("gives the sudoers line, does not repeat a refused request, and works with that line after a refresh", async () => {
    allow(`${account.name} ALL=(root) NOPASSWD: /usr/bin/id`);
    const { access, node } = logIn();
    const sudoers = `${account.name} ALL=(root) NOPASSWD: /bin/sh -s`;
    await expect(node.read(identify, asRoot)).rejects.toMatchObject({ facts: { sudoers } });
    allow(sudoers);
    await expect(node.read(identify, asRoot)).rejects.toMatchObject({ facts: { sudoers } });
    access.retryNow(["node"]);
    expect((await node.read(identify, asRoot)).stdout).toMatch(/^root /);
  });
});
