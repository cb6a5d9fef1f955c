import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Cluster } from "../../../contract/model/inventory";
import { formatMessage } from "../../../contract/i18n/format-message";
import { catalogues } from "../../../main/catalogue";
import { runCommand } from "../../../main/app/cli/command";
import type { ReasonToUseSystemSsh } from "../../../main/remote/ssh/config/resolved-login";
import { describeSshClientChoice } from "../../../main/remote/ssh/transport";
import { getSshdPath } from "../../../tools/lab/sshd";
import { buildHostConfig, getErrorKind, createTransportFixture, type TransportFixture } from "./transport-fixture";
import { readRecord, writeRecord } from "../../../tools/lab/saved-state";

describe.skipIf(getSshdPath() === null && process.env.CI !== "true")("the transport of a login", () => {
  let world: TransportFixture;
  beforeAll(async () => {
    world = await createTransportFixture();
  });
  afterAll(() => world.close());

  it("is chosen manually or by the config, and each node reports which client it uses and why", async () => {
    const plain = buildHostConfig(world, "plain");
    const command = buildHostConfig(world, "plain", ["ProxyCommand nc %h %p"]);
    const auto = { login: { transport: "auto" as const } };
    const byHand = world.reach("system", plain).node;
    expect(byHand.transport()).toBeNull();
    await byHand.ready();
    expect(byHand.transport()?.how.code).toBe("ssh/transport.system-by-hand");
    const builtIn = world.reach("built-in", plain).node;
    await builtIn.ready();
    expect(builtIn.transport()?.how.code).toBe("ssh/transport.built-in-by-hand");
    const automatic = world.reach("built-in", plain, auto).node;
    await automatic.ready();
    expect(automatic.transport()?.how.code).toBe("ssh/transport.built-in");
    // The chosen client and the reason are reported whether or not nc is installed.
    const needed = world.reach("built-in", command, auto).node;
    await getErrorKind(needed.ready());
    const { code, facts } = needed.transport()?.how ?? { code: "none", facts: {} };
    expect([code, facts.why, facts.keyword, facts.line]).toEqual([
      "ssh/transport.system",
      "ssh/transport.why-setting",
      "ProxyCommand",
      1 + command.findIndex((line) => line.includes("ProxyCommand")),
    ]);
    expect(readFileSync(String(facts.file), "utf8")).toContain("ProxyCommand nc");
    const passing = [...command, "  ProxyUseFdpass yes"];
    expect(await getErrorKind(world.reach("built-in", passing).node.ready())).toBe("system-ssh-unavailable");
  });

  it("is described in a single clause for every reason to use the system ssh", () => {
    const problem = { problem: "ssh/system-ssh.missing" };
    const needs: readonly ReasonToUseSystemSsh[] = [
      { kind: "ticket" },
      { kind: "certificates" },
      { kind: "security-key", key: "~/.ssh/id_sk" },
      { kind: "setting", keyword: "PKCS11Provider", file: "~/.ssh/config", line: 2, hasOtherAuthMethods: true },
    ];
    const output = needs.map((need) => {
      const one = describeSshClientChoice({ kind: "built-in", isByHand: false, fallback: { need, problem } });
      return [formatMessage(catalogues.en, "en", one), formatMessage(catalogues["zh-CN"], "zh-CN", one)];
    });
    const missing = "ssh is not installed on this computer (package openssh-client)";
    const english = (why: string): string =>
      `Uses the built-in SSH client, although ${why} requires the system ssh client. The system client cannot be used: ${missing}`;
    const chinese = (why: string): string =>
      `使用内置 SSH 客户端连接。${why} 需要系统 ssh 客户端，但该客户端不可用：本机未安装 ssh（软件包 openssh-client）`;
    expect(output).toEqual([
      [english("Kerberos authentication"), chinese("Kerberos 认证")],
      [english("a certificate-only entry in known_hosts"), chinese("known_hosts 中仅有的证书记录")],
      [english("the hardware security key ~/.ssh/id_sk"), chinese("硬件安全密钥 ~/.ssh/id_sk")],
      [english("PKCS11Provider (~/.ssh/config line 2)"), chinese("PKCS11Provider（~/.ssh/config 第 2 行）")],
    ]);
  });
});

describe("evenkeel", () => {
  let directory: string;
  let lines: string[];
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), "evenkeel-transport-"));
  });
  afterAll(() => rmSync(directory, { recursive: true }));
  const evenkeel = (...argv: readonly string[]): Promise<number> => {
    lines = [];
    const print = (line: string): void => void lines.push(line);
    const parts = { version: "0", defaultDirectory: directory, out: print, err: print };
    return runCommand([...argv, "--data", directory, "--ssh-config", join(directory, "config")], parts);
  };

  it("rejects an unknown transport and lists the valid ones", async () => {
    expect(await evenkeel("add", "db1", "--transport", "telnet")).toBe(3);
    expect(lines).toEqual(["Unknown transport telnet. Use auto (the default), builtin or system."]);
  });

  it("uses the manually chosen client, and reports if that client does not support the config", async () => {
    writeFileSync(join(directory, "config"), "Host db1\n  KnownHostsCommand /bin/true\n");
    expect(await evenkeel("add", "db1", "--transport", "builtin")).toBe(3);
    expect(lines[0]).toContain(`because of KnownHostsCommand (${join(directory, "config")} line 2)`);
    expect(lines[0]).toContain("the built-in client was selected manually for this host");
  });

  it("defaults to automatic for clusters saved without a transport, and saves an explicit choice", async () => {
    const cluster = (name: string, transport?: "system"): Cluster => ({
      clusterId: name,
      name,
      engine: "postgresql",
      nodes: [{ node: name, login: { host: name, ...(transport && { transport }) } }],
      members: [{ member: name, node: name, settings: {} }],
      addedAt: 0,
    });
    const written = [cluster("older"), cluster("chosen", "system")];
    writeRecord(directory, "inventory", written);
    expect(await evenkeel("list")).toBe(0);
    expect(lines).toEqual(["older\tpostgresql\t1", "chosen\tpostgresql\t1"]);
    expect(readRecord(directory, "inventory")).toEqual(written);
  });
});
