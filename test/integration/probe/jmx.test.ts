import { spawn, spawnSync, type ChildProcess } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import type { JmxCall } from "../../../main/remote/probe/probe";
import { readJmxBeans } from "../../../main/remote/probe/wire/jmx/jmx";
import type { HostSshClient } from "../../../main/remote/ssh/access";
import { findFreePort } from "../../../tools/lab/free-port";
import { createFakePasswords } from "../../support/wire-helpers";
import { isSshdMissing, createSshFixture, type SshFixture } from "../ssh/real-node";

const hasJava = spawnSync("java", ["-version"]).status === 0;

/** Java serializes a string of more than 65,535 bytes differently. */
const longClassPath = "x".repeat(70_000);

describe.skipIf(isSshdMissing || !hasJava)("JMX of a real JVM, behind a real sshd (needs java)", () => {
  const started: ChildProcess[] = [];
  let directory: string;
  let ssh: SshFixture;
  let node: HostSshClient;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "evenkeel-jmx-"));
    ssh = createSshFixture();
    node = ssh.node(ssh.login((await ssh.sshd()).port));
    await node.ready();
  });
  afterAll(async () => {
    for (const jvm of started) jvm.kill("SIGKILL");
    await ssh.close();
    rmSync(directory, { recursive: true });
  });

  /**
   * Starts a JVM with a JMX port. The JVM runs keytool, which ships with every Java and waits for input, and it
   * advertises an unreachable host name.
   */
  async function startJvm(...settings: readonly string[]) {
    const target = { kind: "tcp", host: "127.0.0.1", port: await findFreePort(["127.0.0.1"]) } as const;
    const jmx = [`host=${target.host}`, `port=${target.port}`, "ssl=false", "authenticate=false", ...settings];
    const options = [
      "-Xmx64m",
      `-Djava.class.path=${longClassPath}`,
      "-XX:+UseG1GC",
      "-Djava.rmi.server.hostname=elsewhere.invalid",
      ...jmx.map((one) => `-Dcom.sun.management.jmxremote.${one}`),
    ];
    started.push(spawn("java", [...options, "-m", "java.base/sun.security.tools.keytool.Main", "-printcert"]));
    return target;
  }

  async function readJmxWith(...settings: readonly string[]): Promise<unknown> {
    return readWhenReady(await startJvm(...settings));
  }

  function readWhenReady(target: JmxCall["target"], call: Partial<JmxCall> = {}, password: string | null = null) {
    const beans = {
      "java.lang:type=Memory": ["HeapMemoryUsage"],
      "java.lang:name=G1 Old*,type=GarbageCollector": ["CollectionTime"],
    };
    const read = async (): Promise<unknown> => {
      const told = await readJmxBeans(
        node,
        { kind: "jmx", service: "JMX", target, beans, ...call },
        30_000,
        1 << 17,
        createFakePasswords(() => password),
      );
      // The JMX port opens shortly before the beans are registered.
      expect(told).not.toMatch(/NoSuchObjectException|NotBoundException/);
      return JSON.parse(told);
    };
    return vi.waitFor(read, { timeout: 90_000, interval: 200 });
  }

  it("reads numeric and composite attributes of beans, by name and by pattern", async () => {
    expect(await readJmxWith()).toMatchObject({
      beans: [
        { name: "java.lang:type=Memory", HeapMemoryUsage: { max: 64 << 20 } },
        {
          name: "java.lang:name=G1 Old Generation,type=GarbageCollector",
          CollectionTime: expect.any(Number) as number,
        },
      ],
    });
  });

  it("reads long strings, skips a missing bean, and falls back to an older attribute", async () => {
    const target = await startJvm();
    const beans = { "java.lang:type=Runtime": ["Missing|ClassPath"], "java.lang:type=Missing": ["Value"] };
    expect(await readWhenReady(target, { beans })).toEqual({
      beans: [{ name: "java.lang:type=Runtime", ClassPath: longClassPath }],
    });
  });

  it("logs in with a password, and reports a wrong or missing one", async () => {
    const [passwords, roles] = [join(directory, "logins"), join(directory, "roles")];
    writeFileSync(passwords, "operator päss密\n", { mode: 0o600 });
    writeFileSync(roles, "operator readonly\n");
    const target = await startJvm("authenticate=true", `password.file=${passwords}`, `access.file=${roles}`);
    expect(await readWhenReady(target, { user: "operator" }, "päss密")).toMatchObject({ beans: { length: 2 } });
    const logIn = (password: string | null) =>
      readJmxBeans(
        node,
        { kind: "jmx", service: "JMX", target, user: "operator", beans: {}, returnsPassword: true },
        30_000,
        1 << 17,
        createFakePasswords(() => password),
      );
    expect(JSON.parse(await logIn("päss密"))).toEqual([{ secret: "päss密" }]);
    await expect(logIn("wrong")).rejects.toMatchObject({ kind: "login-refused" });
    await expect(logIn(null)).rejects.toMatchObject({ kind: "password-missing" });
  });

  it("reports that the JVM requires a login or TLS", async () => {
    const file = join(directory, "passwords");
    writeFileSync(file, "monitorRole secret\n", { mode: 0o600 });
    expect(JSON.stringify(await readJmxWith("authenticate=true", `password.file=${file}`))).toMatch(
      /^\{"error":.*Credentials required/,
    );
    expect(await readJmxWith("ssl=true")).toEqual({ error: "javax.rmi.ssl.SslRMIClientSocketFactory" });
  });
});
