import { spawn, spawnSync, type ChildProcess } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { readJmxBeans } from "../../../main/probe/wire/jmx";
import type { HostSshClient } from "../../../main/ssh/access";
import { findFreePort } from "../../../tools/lab/free-port";
import { isSshdMissing, createSshFixture, type SshFixture } from "../ssh/real-node";

const hasJava = spawnSync("java", ["-version"]).status === 0;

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
   * Starts a JVM and reads it over JMX. The JVM runs keytool, which ships with every Java and waits for input, and it
   * advertises an unreachable host name.
   */
  async function readJmxWith(...settings: readonly string[]): Promise<unknown> {
    const target = { kind: "tcp", host: "127.0.0.1", port: await findFreePort(["127.0.0.1"]) } as const;
    const jmx = [`host=${target.host}`, `port=${target.port}`, "ssl=false", "authenticate=false", ...settings];
    const options = [
      "-Xmx64m",
      "-XX:+UseG1GC",
      "-Djava.rmi.server.hostname=elsewhere.invalid",
      ...jmx.map((one) => `-Dcom.sun.management.jmxremote.${one}`),
    ];
    started.push(spawn("java", [...options, "-m", "java.base/sun.security.tools.keytool.Main", "-printcert"]));
    const beans = {
      "java.lang:type=Memory": ["HeapMemoryUsage"],
      "java.lang:name=G1 Old*,type=GarbageCollector": ["CollectionTime"],
    };
    const read = async (): Promise<unknown> => {
      const told = await readJmxBeans(node, { kind: "jmx", service: "JMX", target, beans }, 30_000, 1 << 17);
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

  it("reports that the JVM requires a login or TLS", async () => {
    const file = join(directory, "passwords");
    writeFileSync(file, "monitorRole secret\n", { mode: 0o600 });
    expect(JSON.stringify(await readJmxWith("authenticate=true", `password.file=${file}`))).toMatch(
      /^\{"error":.*Credentials required/,
    );
    expect(await readJmxWith("ssl=true")).toEqual({ error: "javax.rmi.ssl.SslRMIClientSocketFactory" });
  });
});
