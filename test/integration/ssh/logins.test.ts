import { execFileSync, spawn, type ChildProcess } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import ssh2 from "ssh2";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { PromptResponse } from "../../../contract/model/inventory";
import { systemClock } from "../../../main/base/clock";
import type { ConfirmedOrSuspectedProblem } from "../../../main/engines/api/rules";
import { hostMonitoringEngine } from "../../../main/engines/registry";
import { pollClusterMembers } from "../../../main/fleet/inventory/gather";
import { createProbeRunner } from "../../../main/remote/probe/run-probes";
import { hostKeyCheck } from "../../../main/remote/ssh/host-keys/host-keys";
import { createSshConnectionPool } from "../../../main/remote/ssh/pool";
import type { ResolvedLogin } from "../../../main/remote/ssh/config/resolved-login";
import { findFreePort } from "../../../tools/lab/free-port";
import { startSshd, getSshdPath, type SshdProcess, type SshdOptions } from "../../../tools/lab/sshd";
import { createFakeUser, buildLoopbackLogin, tryConnect, getConnectError } from "./fake-user";

const inCi = process.env.CI === "true";
const isRoot = process.getuid?.() === 0;
const address = "127.0.0.1";

describe.skipIf(getSshdPath() === null && !inCi)("key-based logins to a real sshd", () => {
  let directory: string;
  let sshd: SshdProcess;
  let agent: { process: ChildProcess; socket: string };

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "evenkeel-logins-"));
    for (const name of ["authority", "stranger", "id"]) makeKey(name, "ed25519");
    for (const type of ["ed25519", "ecdsa", "rsa"]) makeKey(`certified_${type}`, type);
    sshd = await start("sshd", [
      `TrustedUserCAKeys ${join(directory, "authority.pub")}`,
      "MaxAuthTries 4",
      "PubkeyAcceptedAlgorithms -ssh-rsa,ssh-rsa-cert-v01@openssh.com",
    ]);
    agent = await startAgent(join(directory, "agent.sock"));
  });
  afterAll(async () => {
    agent.process.kill();
    await sshd.stop();
    rmSync(directory, { recursive: true, force: true });
  });

  async function start(name: string, config: readonly string[], more: Partial<SshdOptions> = {}): Promise<SshdProcess> {
    const authorizedKeys = [readFileSync(join(directory, "id.pub"), "utf8").trim()];
    const port = await findFreePort([address]);
    const shared = ["MaxStartups 100"];
    return startSshd({
      directory: join(directory, name),
      address,
      port,
      authorizedKeys,
      ...more,
      config: [...config, ...shared],
    });
  }
  function makeKey(name: string, type: string): string {
    const path = join(directory, name);
    execFileSync("ssh-keygen", ["-q", "-t", type, "-N", "", "-C", name, "-f", path]);
    return path;
  }
  const add = (...words: readonly string[]): unknown =>
    execFileSync("ssh-add", ["-q", ...words], { env: { ...process.env, SSH_AUTH_SOCK: agent.socket }, stdio: "pipe" });
  const file = (name: string): string => join(directory, name);
  const login = (output: Partial<ResolvedLogin>, to = sshd): ResolvedLogin =>
    buildLoopbackLogin(to.port, { userKnownHostsFiles: [file("known_hosts")], ...output });

  describe("with an agent", () => {
    it("offers every type of key that the agent can sign with", async () => {
      add("-D");
      add(file("id"));
      const byAgent = login({ identityAgent: agent.socket, identitiesOnly: false });
      expect(await tryConnect(byAgent)).toBe("connected");
    });

    it("offers only the configured keys with IdentitiesOnly, even if only their public key files exist", async () => {
      add("-D");
      for (const name of ["certified_rsa", "certified_ecdsa", "certified_ed25519", "stranger", "id"]) add(file(name));
      writeFileSync(file("half.pub"), readFileSync(file("id.pub")));
      const all = login({ identityAgent: agent.socket, identitiesOnly: false });
      expect((await getConnectError(all)).kind).toMatch(/login-(ended|refused)/);
      const chosen = { identityAgent: agent.socket, identitiesOnly: true } as const;
      expect(await tryConnect(login({ ...chosen, identityFiles: [file("half")] }))).toBe("connected");
      expect(await tryConnect(login({ ...chosen, identityFiles: [file("half.pub")] }))).toBe("connected");
    });

    it("logs in with a certificate that the agent holds", async () => {
      for (const type of ["ed25519", "ecdsa", "rsa"]) {
        add("-D");
        const key = makeKey(`agent_${type}`, type);
        certify(key, "-n", user);
        add(key);
        rmSync(`${key}-cert.pub`);
        expect([type, await tryConnect(login({ identityAgent: agent.socket, identitiesOnly: false }))]).toEqual([
          type,
          "connected",
        ]);
      }
    });

    it("falls back to key files if the agent is missing, locked or refuses", async () => {
      const withKey = { identityFiles: [file("id")], identitiesOnly: false } as const;
      expect(await tryConnect(login({ ...withKey, identityAgent: file("nowhere.sock") }))).toBe("connected");
      const mute = createServer((socket) => socket.end()).listen(file("mute.sock"));
      expect(await tryConnect(login({ ...withKey, identityAgent: file("mute.sock") }))).toBe("connected");
      mute.close();
    });
  });

  const user = execFileSync("id", ["-un"], { encoding: "utf8" }).trim();

  function certify(key: string, ...words: readonly string[]): void {
    execFileSync("ssh-keygen", ["-q", "-s", file("authority"), "-I", "somebody", ...words, `${key}.pub`]);
  }

  describe("with a certificate", () => {
    it("logs in with a user certificate stored next to its key: ed25519, ecdsa, rsa", async () => {
      for (const type of ["ed25519", "ecdsa", "rsa"]) {
        const key = file(`certified_${type}`);
        certify(key, "-n", user, "-V", "+1h");
        expect([type, await tryConnect(login({ identityFiles: [key] }))]).toEqual([type, "connected"]);
      }
    });

    it("logs in with the certificate in CertificateFile, and reports a missing file", async () => {
      const key = file("certified_ecdsa");
      certify(key, "-n", user, "-V", "+1h");
      const elsewhere = file("named-cert");
      renameSync(`${key}-cert.pub`, elsewhere);
      const named = (...certificateFiles: readonly string[]): ResolvedLogin =>
        login({ identityFiles: [file("stranger"), key], certificateFiles });
      expect(await tryConnect(named(elsewhere))).toBe("connected");
      const problems = { nowhere: "ssh/key.certificate-missing", "id.pub": "ssh/key.no-certificate" };
      for (const [name, problem] of Object.entries(problems))
        expect(await getConnectError(named(file(name)))).toMatchObject({ kind: "key-unreadable", facts: { problem } });
      expect(
        await getConnectError(login({ identityFiles: [file("stranger")], certificateFiles: [elsewhere] })),
      ).toMatchObject({ kind: "key-unreadable", facts: { problem: "ssh/key.certificate-alone" } });
    });

    const problems = [
      {
        title: "reports an expired certificate",
        kind: "certificate-expired",
        words: ["-n", user, "-V", "-2h:-1h"],
      },
      {
        title: "reports a certificate that is not valid yet",
        kind: "certificate-not-yet-valid",
        words: ["-n", user, "-V", "+1h:+2h"],
      },
      {
        title: "reports the principals of a certificate for another account",
        kind: "certificate-other-accounts",
        words: ["-n", "somebody-else"],
      },
      {
        title: "reports a host certificate used as a user certificate",
        kind: "certificate-not-for-users",
        words: ["-h", "-n", user],
      },
    ];
    for (const { title, kind, words } of problems)
      it(title, async () => {
        const key = file("certified_ed25519");
        certify(key, ...words);
        const error = await getConnectError(login({ identityFiles: [key] }));
        expect([error.kind, error.facts.keyId]).toEqual([kind, "somebody"]);
      });

    it("reports the login certificate's expiry time, starting an hour before it expires", async () => {
      const key = file("certified_ed25519");
      const lastsMinutes = { "+30m": 30, "+3h": 180 };
      for (const [validity, minutes] of Object.entries(lastsMinutes)) {
        certify(key, "-n", user, "-V", validity);
        const findings = await readCertificateFindings(login({ identityFiles: [key] }));
        const wanted = minutes < 60 ? [expect.closeTo(Date.now() + minutes * 60_000, -6) as number] : [];
        expect(findings.map(({ facts }) => facts.until)).toEqual(wanted);
      }
      expect(await readCertificateFindings(login({ identityFiles: [file("id")] }))).toEqual([]);
    });

    it("falls back to the plain key if the certificate is rejected", async () => {
      certify(file("id"), "-n", "somebody-else");
      expect(await tryConnect(login({ identityFiles: [file("id")] }))).toBe("connected");
      rmSync(file("id-cert.pub"));
    });
  });

  it.skipIf(!isRoot && !inCi)("reports a refused root login if PermitRootLogin is no", async () => {
    const rootless = await start("rootless-sshd", ["PermitRootLogin no"]);
    const { kind } = await getConnectError(login({ identityFiles: [file("id")] }, rootless));
    await rootless.stop();
    expect(kind).toBe("login-refused");
  });

  it("lists the server's authentication methods when every key is rejected", async () => {
    const { kind, facts } = await getConnectError(login({ identityFiles: [file("stranger")] }));
    expect([kind, facts.methods]).toEqual(["login-refused", "publickey"]);
  });

  it("shows the server's login banner once, sanitized and limited in length", async () => {
    writeFileSync(file("banner"), `Authorised use only\u001b[2J\u202e\npassword: \n${"x".repeat(30_000)}\n`);
    const strict = await start("banner-sshd", [`Banner ${file("banner")}`]);
    const { facts } = await getConnectError(login({ identityFiles: [file("stranger")] }, strict));
    await strict.stop();
    const output = String(facts.said);
    expect(output).toMatch(/^Authorised use only\\u\{1b\}\[2J\\u\{202e\}\npassword: \nx+$/);
    expect(output.length).toBeLessThanOrEqual(16_384);
  });

  it("survives a greeting of 8 MiB before the handshake", async () => {
    // A fake server is needed because no real server sends such a greeting.
    const flood = createServer((socket) => {
      socket.on("error", () => socket.destroy());
      socket.write(`${"noise ".repeat(20)}\r\n`.repeat(70_000));
    });
    await new Promise<void>((resolve) => flood.listen(0, address, resolve));
    const bound = flood.address();
    const port = bound !== null && typeof bound === "object" ? bound.port : 0;
    expect(await tryConnect(buildLoopbackLogin(port, { userKnownHostsFiles: [file("known_hosts")] }))).toBe("not-ssh");
    flood.close();
  });

  it("shows each round of a fake server's prompts unchanged, and answers none automatically", async () => {
    const rounds = [
      [{ prompt: "Password for the vault:", echo: false }],
      [],
      [
        { prompt: "Token \u001b[31m", echo: true },
        { prompt: "x".repeat(20_000), echo: false },
      ],
    ];
    const server = await fakeServer(rounds, (replies) => replies.join("|") === "one||two|three");
    const replies: PromptResponse[] = [
      { kind: "replies", replies: ["one"] },
      { kind: "replies", replies: ["two", "three"] },
    ];
    const fakeUser = createFakeUser(() => replies.shift() ?? { kind: "refuse" });
    const asked = buildLoopbackLogin(server.port, { userKnownHostsFiles: [file("fake_known_hosts")] });
    expect(await tryConnect(asked, { prompter: fakeUser })).toBe("connected");
    const shown = fakeUser.asked.flatMap((question) => (question.kind === "prompts" ? question.prompts : []));
    expect(shown.map(({ text, echo }) => [text.length, echo])).toEqual([
      [23, false],
      [11, true],
      [1_000, false],
    ]);
    server.close();
  });

  it("aborts a login that prompts endlessly", async () => {
    const server = await fakeServer(
      Array.from({ length: 40 }, () => [{ prompt: "More:", echo: true }]),
      () => false,
    );
    const fakeUser = createFakeUser(() => ({ kind: "replies", replies: ["again"] }));
    const asked = buildLoopbackLogin(server.port, { userKnownHostsFiles: [file("fake_known_hosts_2")] });
    expect(await tryConnect(asked, { prompter: fakeUser })).toBe("login-ended");
    expect(fakeUser.asked.length).toBeLessThanOrEqual(12);
    server.close();
  });

  /** Starts ssh2's server as a fake that can send any prompts a test needs. */
  async function fakeServer(
    rounds: readonly { prompt: string; echo: boolean }[][],
    isRight: (replies: readonly string[]) => boolean,
  ): Promise<{ port: number; close: () => void }> {
    const server = new ssh2.Server({ hostKeys: [readFileSync(join(sshd.directory, "host_ed25519"))] }, (client) => {
      client.on("error", () => undefined);
      client.on("authentication", (context) => {
        if (context.method !== "keyboard-interactive") return context.reject(["keyboard-interactive"]);
        const given: string[] = [];
        const next = (at: number): void => {
          const prompts = rounds[at];
          if (prompts === undefined) return isRight(given) ? context.accept() : context.reject();
          context.prompt(prompts, (answers) => {
            given.push(...(prompts.length === 0 ? [""] : answers));
            next(at + 1);
          });
        };
        next(0);
      });
    });
    await new Promise<void>((resolve) => server.listen(0, address, resolve));
    const bound = server.address() as { port: number };
    return { port: bound.port, close: () => void server.close() };
  }
});

async function startAgent(socket: string): Promise<{ process: ChildProcess; socket: string }> {
  const process = spawn("ssh-agent", ["-D", "-a", socket], { stdio: ["ignore", "pipe", "inherit"] });
  await new Promise((resolve) => process.stdout.once("data", resolve));
  return { process, socket };
}

/** Returns the findings about a login's certificate, by reading the host through that login as a poll does. */
async function readCertificateFindings(resolved: ResolvedLogin): Promise<readonly ConfirmedOrSuspectedProblem[]> {
  const access = createSshConnectionPool({
    clock: systemClock,
    random: Math.random,
    newNonce: randomUUID,
    prompter: createFakeUser(),
    hostKeys: hostKeyCheck,
    resolve: () => Promise.resolve(resolved),
  });
  access.know("node", { host: "node" });
  try {
    await access.node("node").ready();
    const take = createProbeRunner({ clock: systemClock, wire: {} as never });
    return await hostMonitoringEngine.open(async (engine) => {
      const { members } = await pollClusterMembers(
        { access, take },
        engine,
        [{ member: "node", node: "node", settings: {} }],
        null,
      );
      const rule = engine.health.rules.find(({ code }) => code === "linux/LoginCertificateEnds");
      return rule?.find(engine.reading.snapshot(members)) ?? [];
    });
  } finally {
    await access.close();
  }
}
