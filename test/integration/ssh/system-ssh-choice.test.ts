import { execFileSync, spawn } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { formatMessage } from "../../../contract/i18n/format-message";
import { catalogues } from "../../../main/catalogue";
import { resolveLogin } from "../../../main/remote/ssh/config/resolve-login";
import { requireSystemSshForFido } from "../../../main/remote/ssh/keys/security-keys";
import { readSshConfig } from "../../../main/remote/ssh/config/ssh-config";
import { SshError } from "../../../main/remote/ssh/ssh-error";
import { findFreePort } from "../../../tools/lab/free-port";
import { startSshd, getSshdPath, type SshdProcess } from "../../../tools/lab/sshd";
import { startFakeDeviceAgent } from "./fake-device-agent";
import { buildSecurityKeyFile, buildSecurityPublicKey } from "./security-key";
import { buildHostConfig, getErrorKind, createTransportFixture, type TransportFixture } from "./transport-fixture";

const limits = { deadlineMs: 10_000, maxBytes: 1_000 };

describe("configs that require the system ssh", () => {
  let home: string;

  beforeAll(() => {
    home = mkdtempSync(join(tmpdir(), "evenkeel-choice-"));
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", join(home, "id_ed25519")]);
    writeFileSync(join(home, "private_sk"), buildSecurityKeyFile(), { mode: 0o600 });
    writeFileSync(join(home, "id_ed25519_sk"), "a private half that only ssh reads");
    writeFileSync(join(home, "id_ed25519_sk.pub"), `${buildSecurityPublicKey()}\n`);
    // No device is available to generate a key, so OpenSSH confirms that the fake file is a valid security key.
    expect(execFileSync("ssh-keygen", ["-l", "-f", join(home, "id_ed25519_sk.pub")], { encoding: "utf8" })).toContain(
      "(ED25519-SK)",
    );
  });
  afterAll(() => rmSync(home, { recursive: true, force: true }));

  const needs = async (text: string): Promise<string | null> => {
    const path = join(home, "config");
    writeFileSync(path, text);
    const desktop = { homeDirectory: home, user: "ops", environment: {} };
    const login = await requireSystemSshForFido(resolveLogin(await readSshConfig(path, desktop), { host: "db1" }));
    const need = login.needsSystemSsh;
    return need === null ? null : need.kind === "setting" ? need.keyword : need.kind;
  };

  it("uses the system ssh if the first configured key is a hardware security key", async () => {
    expect(await needs("IdentityFile ~/id_ed25519_sk\nIdentityFile ~/id_ed25519\n")).toBe("security-key");
    expect(await needs("IdentityFile ~/private_sk\n")).toBe("security-key");
    expect(await needs("IdentityFile ~/missing\nIdentityFile ~/id_ed25519_sk\n")).toBe("security-key");
    expect(await needs("IdentityFile ~/id_ed25519\nIdentityFile ~/id_ed25519_sk\n")).toBeNull();
    expect(await needs("IdentityFile ~/missing\n")).toBeNull();
    const behind =
      "Host bastion\n  IdentityFile ~/id_ed25519_sk\nHost db1\n  IdentityFile ~/id_ed25519\n  ProxyJump bastion\n";
    expect(await needs(behind)).toBe("security-key");
  });

  it("recognizes a hardware security key from its public key file when the agent holds the private key", async () => {
    writeFileSync(join(home, "in_agent.pub"), `${buildSecurityPublicKey()}\n`);
    expect(await needs("IdentityFile ~/in_agent.pub\n")).toBe("security-key");
    expect(await needs("IdentityFile ~/in_agent\n")).toBe("security-key");
    expect(await needs("IdentityFile ~/id_ed25519.pub\nIdentityFile ~/in_agent.pub\n")).toBeNull();
  });

  it("uses the built-in client if the default key files include both a security key and an ordinary key", async () => {
    const standard = join(home, ".ssh");
    mkdirSync(standard);
    const put = (from: string, to: string): void => copyFileSync(join(home, from), join(standard, to));
    expect(await needs("")).toBeNull();
    put("id_ed25519_sk", "id_ecdsa_sk");
    put("id_ed25519_sk.pub", "id_ecdsa_sk.pub");
    expect(await needs("")).toBe("security-key");
    // OpenSSH's list has id_ecdsa_sk before id_ed25519.
    put("id_ed25519", "id_ed25519");
    expect(await needs("")).toBeNull();
    rmSync(join(standard, "id_ed25519"));
    const held = await startFakeDeviceAgent(join(home, "device.sock"));
    expect(await needs(`IdentityAgent ${held.path}\n`)).toBe("security-key");
    rmSync(standard, { recursive: true });
    expect(await needs(`IdentityAgent ${held.path}\n`)).toBe("security-key");
    held.close();
    const agent = spawn("ssh-agent", ["-D", "-a", join(home, "agent.sock")], { stdio: "ignore" });
    while (!existsSync(join(home, "agent.sock"))) await pause(20);
    execFileSync("ssh-add", ["-q", join(home, "id_ed25519")], {
      env: { ...process.env, SSH_AUTH_SOCK: join(home, "agent.sock") },
    });
    mkdirSync(standard);
    put("id_ed25519_sk.pub", "id_ed25519_sk.pub");
    expect(await needs(`IdentityAgent ${join(home, "agent.sock")}\n`)).toBeNull();
    expect(await needs(`IdentityAgent ${join(home, "agent.sock")}\nIdentitiesOnly yes\n`)).toBe("security-key");
    agent.kill();
    rmSync(standard, { recursive: true });
  });

  it("uses the system ssh for a smart card key", async () => {
    expect(await needs("PKCS11Provider /usr/lib/opensc-pkcs11.so\n")).toBe("PKCS11Provider");
    expect(await needs("PKCS11Provider none\n")).toBeNull();
  });

  it("uses the system ssh if Kerberos is the preferred method, but not if it is merely enabled", async () => {
    const first = "PreferredAuthentications gssapi-with-mic,publickey\n";
    expect(await needs(`GSSAPIAuthentication yes\n${first}`)).toBe("PreferredAuthentications");
    expect(await needs(first)).toBeNull();
    expect(await needs("GSSAPIAuthentication yes\n")).toBeNull();
    expect(await needs("GSSAPIAuthentication yes\nPreferredAuthentications publickey,gssapi-with-mic\n")).toBeNull();
  });

  it("uses the built-in client if KexAlgorithms extends the defaults or is not exclusively post-quantum", async () => {
    expect(await needs("KexAlgorithms sntrup761x25519-sha512@openssh.com\n")).toBe("KexAlgorithms");
    expect(await needs("KexAlgorithms mlkem768x25519-sha256,sntrup761x25519-sha512\n")).toBe("KexAlgorithms");
    expect(await needs("KexAlgorithms sntrup761x25519-sha512@openssh.com,curve25519-sha256\n")).toBeNull();
    expect(await needs("KexAlgorithms ^sntrup761x25519-sha512@openssh.com\n")).toBeNull();
  });

  it("uses the system ssh if a jump host requires it", async () => {
    const text = "Host bastion\n  ProxyCommand nc %h %p\nHost db1\n  ProxyJump bastion\n";
    expect(await needs(text)).toBe("ProxyCommand");
    expect(await needs(`${text}Match exec "true"\n`)).toBe("Match exec");
  });

  const card = "PKCS11Provider /usr/lib/opensc-pkcs11.so";
  const kerberosFirst = "GSSAPIAuthentication yes\nPreferredAuthentications gssapi-with-mic,publickey";
  const strict = {
    KnownHostsCommand: "KnownHostsCommand /bin/cat /dev/null",
    KexAlgorithms: "KexAlgorithms sntrup761x25519-sha512@openssh.com",
    "Match exec": 'Match exec "true"',
    PreferredAuthentications: "GSSAPIAuthentication yes\nPreferredAuthentications gssapi-with-mic",
  };

  it("never lets an optional unsupported setting mask a mandatory one, on the host or on a hop", async () => {
    for (const [keyword, lines] of Object.entries(strict)) {
      expect([keyword, await needs(`${card}\n${lines}\n`)]).toEqual([keyword, keyword]);
      for (const mild of [card, kerberosFirst]) {
        const own = `Host db1\n${mild}\nProxyJump bastion\n`;
        expect([keyword, await needs(`Host bastion\n${lines}\n${own}`)]).toEqual([keyword, keyword]);
        const behind = `Host bastion\n${lines}\nHost a\n${mild}\nProxyJump bastion\nHost db1\nProxyJump a\n`;
        expect([keyword, await needs(behind)]).toEqual([keyword, keyword]);
      }
    }
  });
});

describe.skipIf(getSshdPath() === null && process.env.CI !== "true")("automatic transport selection", () => {
  let world: TransportFixture;
  const servers: SshdProcess[] = [];

  beforeAll(async () => {
    world = await createTransportFixture();
  });
  afterAll(async () => {
    await world.close();
    for (const server of servers) await server.stop();
  });

  const start = async (
    config: readonly string[],
    directory = world.scratch(),
    authorizedKeys = [readFileSync(`${world.key("id")}.pub`, "utf8").trim()],
  ): Promise<SshdProcess> => {
    const port = await findFreePort(["127.0.0.1"]);
    const sshd = await startSshd({ directory, address: "127.0.0.1", port, authorizedKeys, config });
    servers.push(sshd);
    return sshd;
  };
  const at = (sshd: SshdProcess, lines: readonly string[]): readonly string[] => [
    "Host node",
    "  HostName 127.0.0.1",
    `  Port ${sshd.port}`,
    ...lines.map((line) => `  ${line}`),
  ];
  const describeResult = (work: Promise<unknown>): Promise<string> =>
    work.then(
      () => "no error",
      (error: unknown) =>
        error instanceof SshError ? formatMessage(catalogues.en, "en", error.sentence) : String(error),
    );
  const readErrorText = async (config: readonly string[]): Promise<string> => {
    const { node } = world.reach("auto", config);
    return (await node.read("echo reached", limits)).stdout;
  };

  it("tries the built-in client first, then uses the system ssh for a host that accepts only a security key", async () => {
    const directory = world.scratch();
    const device = await startFakeDeviceAgent(join(directory, "device.sock"));
    writeFileSync(join(directory, "device.pub"), `${device.line}\n`);
    const sshd = await start([], join(directory, "server"), [device.line]);
    const keys = [`IdentityFile ${world.key("id")}`, `IdentityFile ${join(directory, "device.pub")}`];
    const lines = at(sshd, [...keys, `IdentityAgent ${device.path}`]);
    const { node, asked } = world.reach("auto", lines);
    expect((await node.read("echo reached", limits)).stdout).toBe("reached\n");
    expect(node.transport()?.how).toEqual({
      code: "ssh/transport.system",
      facts: { why: "ssh/transport.why-security-key", key: "a fake device" },
    });
    expect([device.signed(), asked]).toEqual([1, []]);
    const byHand = world.reach("built-in", lines).node;
    expect(await getErrorKind(byHand.ready())).toBe("key-needs-system-ssh");
    const bastion = ["Host bastion", ...lines.slice(1)];
    const behind = world.reach("built-in", [
      ...buildHostConfig(world, "plain", ["ProxyJump bastion"]),
      ...bastion,
    ]).node;
    expect(await describeResult(behind.ready())).toMatch(
      /^Authentication failed .*on bastion\..* Use Change login next to node to select the system ssh client/,
    );
    // If a host accepts an ordinary key, the built-in client uses that key even when a security key is present.
    const ordinary = world.reach(
      "auto",
      buildHostConfig(world, "plain", [...keys, `IdentityAgent ${device.path}`]),
    ).node;
    await ordinary.ready();
    expect([ordinary.transport()?.how.code, device.signed()]).toEqual(["ssh/transport.built-in", 1]);
    device.close();
  });

  it("falls back to the built-in client if ssh is missing and other authentication methods exist", async () => {
    const environment = { PATH: "/nowhere" };
    const reached = async (lines: readonly string[]): Promise<readonly unknown[]> => {
      const { node } = world.reach("auto", buildHostConfig(world, "plain", lines), { environment });
      const kind = await getErrorKind(node.ready());
      const { code, facts } = node.transport()?.how ?? { code: "none", facts: {} };
      return [kind, code, facts.why, facts.problem];
    };
    const instead = ["no error", "ssh/transport.built-in-instead"];
    const [setting, missing] = ["ssh/transport.why-setting", "ssh/system-ssh.missing"];
    const kerberos = ["GSSAPIAuthentication yes", "PreferredAuthentications gssapi-with-mic,publickey"];
    expect(await reached(kerberos)).toEqual([...instead, setting, missing]);
    expect(await reached(["PKCS11Provider /usr/lib/none.so"])).toEqual([...instead, setting, missing]);
    const device = join(world.scratch(), "device");
    writeFileSync(device, buildSecurityKeyFile(), { mode: 0o600 });
    const keys = [`IdentityFile ${device}`, `IdentityFile ${world.key("id")}`];
    expect(await reached(keys)).toEqual([...instead, "ssh/transport.why-security-key", missing]);
    const refused = ["system-ssh-unavailable", "ssh/transport.system", setting, undefined];
    expect(await reached(["ProxyCommand nc -F %h %p", "ProxyUseFdpass yes"])).toEqual(refused);
    expect(await reached(["KexAlgorithms sntrup761x25519-sha512@openssh.com"])).toEqual(refused);
    expect(await reached(["KnownHostsCommand /bin/cat /dev/null"])).toEqual(refused);
    const card = "PKCS11Provider /usr/lib/none.so";
    expect(await reached([card, "KexAlgorithms sntrup761x25519-sha512@openssh.com"])).toEqual(refused);
    expect(await reached([card, "KnownHostsCommand /bin/cat /dev/null"])).toEqual(refused);
    expect(await reached(["GSSAPIAuthentication yes", "PreferredAuthentications gssapi-with-mic"])).toEqual(refused);
  });

  it("skips an unsupported authentication method if the built-in client was chosen manually, and reports this, also on failure", async () => {
    const card = "PKCS11Provider /usr/lib/none.so";
    const { node } = world.reach("built-in", buildHostConfig(world, "plain", [card]));
    await node.ready();
    const { code, facts } = node.transport()?.how ?? { code: "none", facts: {} };
    expect([code, facts.keyword, facts.line]).toEqual(["ssh/transport.built-in-although", "PKCS11Provider", 4]);
    const login = { identityFile: world.key("stranger") };
    const stranger = world.reach("built-in", buildHostConfig(world, "plain", [card]), { login }).node;
    expect(await describeResult(stranger.ready())).toMatch(
      /^Authentication failed for \S+ on node\. Allowed methods: publickey\. .* configured by PKCS11Provider \(/,
    );
    const bastion = buildHostConfig(world, "other", ["User nobody-here", card], "bastion");
    const behind = [...buildHostConfig(world, "plain", ["ProxyJump bastion"]), ...bastion];
    expect(await describeResult(world.reach("built-in", behind).node.ready())).toMatch(
      /^Authentication failed for nobody-here on bastion.* The method configured by PKCS11Provider \(.* Use Change login next to node /,
    );
    const kerberosAlone = ["GSSAPIAuthentication yes", "PreferredAuthentications gssapi-with-mic"];
    const alone = world.reach("built-in", buildHostConfig(world, "plain", kerberosAlone)).node;
    expect(await getErrorKind(alone.ready())).toBe("system-ssh-unavailable");
  });

  it("does not report a config error for a setting that ssh recognizes but was built without", async () => {
    const { node } = world.reach("system", buildHostConfig(world, "plain", ["AFSTokenPassing no"]), {
      login: { identityFile: world.key("stranger") },
    });
    expect(await getErrorKind(node.ready())).toBe("login-refused");
  });

  it("reports that a security key was not tried if the system ssh is missing", async () => {
    const directory = world.scratch();
    writeFileSync(join(directory, "device"), buildSecurityKeyFile(), { mode: 0o600 });
    const { node } = world.reach("auto", buildHostConfig(world, "plain"), {
      environment: { PATH: "/nowhere" },
      login: { identityFile: join(directory, "device") },
    });
    expect(await getErrorKind(node.ready())).toBe("key-needs-system-ssh");
    expect(node.transport()?.how.code).toBe("ssh/transport.built-in-instead");
  });

  it("uses the system ssh if the config allows only post-quantum key exchange", async () => {
    const exchange = "KexAlgorithms sntrup761x25519-sha512@openssh.com";
    const sshd = await start([exchange]);
    expect(await readErrorText(at(sshd, [exchange]))).toBe("reached\n");
  });

  it("uses the system ssh if the host key comes from KnownHostsCommand", async () => {
    const [key = ""] = world.servers.plain.hostKeys;
    const reported = join(world.scratch(), "told");
    writeFileSync(reported, `[127.0.0.1]:${world.servers.plain.port} ${key}\n`);
    const lines = [`KnownHostsCommand /bin/cat ${reported}`, "StrictHostKeyChecking yes", "UserKnownHostsFile none"];
    expect(await readErrorText(buildHostConfig(world, "plain", lines))).toBe("reached\n");
  });

  it("uses the system ssh for a host that presents only certificates from a trusted authority", async () => {
    const home = world.scratch();
    mkdirSync(join(home, "server"), { mode: 0o700 });
    const [authority, key] = [join(home, "authority"), join(home, "server", "certified")];
    for (const file of [authority, key]) execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", file]);
    execFileSync("ssh-keygen", ["-q", "-s", authority, "-I", "x", "-h", "-n", "127.0.0.1,node", `${key}.pub`]);
    const sshd = await start(
      ["HostKeyAlgorithms ssh-ed25519-cert-v01@openssh.com", `HostKey ${key}`, `HostCertificate ${key}-cert.pub`],
      join(home, "server"),
    );
    const known = join(home, "known");
    writeFileSync(known, `@cert-authority * ${readFileSync(`${authority}.pub`, "utf8")}`);
    const lines = [`UserKnownHostsFile ${known}`, "StrictHostKeyChecking yes"];
    expect(await readErrorText(at(sshd, lines))).toBe("reached\n");
  });
});
