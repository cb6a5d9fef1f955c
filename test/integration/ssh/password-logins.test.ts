import { execFileSync } from "node:child_process";
import { createHmac, randomUUID } from "node:crypto";
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { systemClock } from "../../../main/base/clock";
import type { ResolvedLogin } from "../../../main/remote/ssh/config/resolved-login";
import { createSessionSecrets } from "../../../main/remote/ssh/session-secrets";
import { createPersistentRemoteShell } from "../../../main/remote/ssh/shell/shell-worker";
import { SshError } from "../../../main/remote/ssh/ssh-error";
import { findFreePort } from "../../../tools/lab/free-port";
import { startSshd, getSshdPath, type SshdProcess } from "../../../tools/lab/sshd";
import {
  connectWithLogin,
  createFakeUser,
  listPromptKinds,
  buildLoopbackLogin,
  tryConnect,
  getConnectError,
  createSecretAnswer,
} from "./fake-user";

/** These tests need root to create real accounts and PAM rules, which are removed at the end. */
const isRoot = process.getuid?.() === 0;
const address = "127.0.0.1";

describe.skipIf(!isRoot && process.env.CI !== "true")("password logins to a real sshd with PAM", () => {
  const accounts = ["evk-plain", "evk-otp", "evk-expired", "evk-gone", "evk-nologin", "evk-locked"] as const;
  const password = "correct horse";
  const otpSecret = "3132333435363738393031323334353637383930";
  let directory: string;
  let pam: SshdProcess;
  let otherPam: SshdProcess;
  let twoFactor: SshdProcess;
  let keyAndCode: SshdProcess;
  const servers: SshdProcess[] = [];
  const services: string[] = [];

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "evenkeel-pam-"));
    chmodSync(directory, 0o755);
    // Removes accounts left behind by a test run that was killed.
    removeAccounts();
    for (const account of accounts) {
      execFileSync("useradd", ["--no-create-home", "--home-dir", "/", "--shell", "/bin/sh", account]);
      execFileSync("chpasswd", [], { input: `${account}:${password}\n` });
    }
    execFileSync("chage", ["-d", "0", "evk-expired"]);
    execFileSync("chage", ["-E", "1", "evk-gone"]);
    execFileSync("usermod", ["-s", "/usr/sbin/nologin", "evk-nologin"]);
    execFileSync("usermod", ["-L", "evk-locked"]);
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", join(directory, "id")]);
    writeFileSync(join(directory, "users.oath"), `HOTP evk-otp - ${otpSecret}\n`, { mode: 0o600 });
    const others = Array.from({ length: 12 }, (_, index) => `ListenAddress 127.0.0.${index + 2}`);
    const plain = ["auth required pam_unix.so"];
    const oath = [...plain, `auth required pam_oath.so usersfile=${join(directory, "users.oath")} window=20 digits=6`];
    pam = await start("plain", plain, ["PasswordAuthentication yes", "KbdInteractiveAuthentication yes", ...others]);
    otherPam = await start("other", plain, ["KbdInteractiveAuthentication yes", ...others]);
    twoFactor = await start("code", oath, ["KbdInteractiveAuthentication yes"]);
    keyAndCode = await start("both", oath, [
      "KbdInteractiveAuthentication yes",
      "AuthenticationMethods publickey,keyboard-interactive",
    ]);
  });

  afterAll(async () => {
    for (const server of servers) await server.stop();
    for (const service of services) rmSync(service, { force: true });
    removeAccounts();
    rmSync(directory, { recursive: true, force: true });
  });

  /** PAM selects its rules by program name, so each server runs under its own name with its own rules. */
  async function start(name: string, auth: readonly string[], config: readonly string[]): Promise<SshdProcess> {
    const program = join(directory, `evk-sshd-${process.pid}-${name}`);
    symlinkSync(getSshdPath() ?? "", program);
    const service = `/etc/pam.d/evk-sshd-${process.pid}-${name}`;
    const rest = ["account required pam_unix.so", "password required pam_unix.so", "session required pam_permit.so"];
    writeFileSync(service, [...auth, ...rest, ""].join("\n"));
    services.push(service);
    const home = join(directory, name);
    mkdirSync(home, { mode: 0o755 });
    const server = await startSshd({
      directory: home,
      address,
      port: await findFreePort([address]),
      authorizedKeys: [readFileSync(join(directory, "id.pub"), "utf8").trim()],
      program,
      config: ["UsePAM yes", "MaxStartups 200", "MaxAuthTries 6", ...config],
    });
    servers.push(server);
    return server;
  }

  function removeAccounts(): void {
    const passwd = readFileSync("/etc/passwd", "utf8");
    for (const account of accounts)
      if (passwd.includes(`\n${account}:`)) execFileSync("userdel", [account], { stdio: "ignore" });
  }

  const login = (server: SshdProcess, user: string, output: Partial<ResolvedLogin> = {}): ResolvedLogin =>
    buildLoopbackLogin(server.port, { user, userKnownHostsFiles: [join(directory, "known_hosts")], ...output });
  const withKey = (): Partial<ResolvedLogin> => ({ identityFiles: [join(directory, "id")] });

  it("logs in with a password, and prompts once per session for each host", async () => {
    const fakeUser = createFakeUser(() => createSecretAnswer(password));
    const secrets = createSessionSecrets();
    for (let round = 0; round < 2; round += 1)
      expect(await tryConnect(login(pam, "evk-plain"), { prompter: fakeUser, secrets })).toBe("connected");
    expect(listPromptKinds(fakeUser)).toEqual(["password"]);
  });

  it("sends a password to another host only if the user allowed it", async () => {
    for (const keep of [false, true]) {
      const fakeUser = createFakeUser(() => createSecretAnswer(password, keep));
      const secrets = createSessionSecrets();
      for (const hostName of ["127.0.0.2", "127.0.0.3", "127.0.0.4"])
        await tryConnect(login(pam, "evk-plain", { hostName }), { prompter: fakeUser, secrets });
      expect(listPromptKinds(fakeUser)).toEqual(keep ? ["password"] : ["password", "password", "password"]);
    }
  });

  it("tries a wrong password only twice across all hosts, then waits for the user", async () => {
    const failed = (): number =>
      `${pam.log()}${otherPam.log()}`.split(/Failed (?:password|keyboard-interactive\/pam) for/).length - 1;
    const before = failed();
    const fakeUser = createFakeUser(() => createSecretAnswer("wrong", true));
    const secrets = createSessionSecrets();
    const hosts = [pam, otherPam].flatMap((server) =>
      Array.from({ length: 12 }, (_, index) => login(server, "evk-plain", { hostName: `127.0.0.${index + 2}` })),
    );
    const fleet = (): Promise<readonly string[]> =>
      Promise.all(hosts.map((host) => tryConnect(host, { prompter: fakeUser, secrets })));
    const first = await fleet();
    const second = await fleet();
    expect([failed() - before, listPromptKinds(fakeUser).length]).toEqual([2, 2]);
    expect(new Set([...first, ...second])).toEqual(new Set(["password-stopped"]));
    expect(secrets.stopped()).toEqual([{ user: "evk-plain", refusals: 2 }]);
    secrets.askAgain();
    const right = createFakeUser(() => createSecretAnswer(password, true));
    expect(await tryConnect(login(pam, "evk-plain"), { prompter: right, secrets })).toBe("connected");
  });

  it("does not prompt for other hosts after the user declines to enter a password", async () => {
    const fakeUser = createFakeUser(() => ({ kind: "refuse" }));
    const secrets = createSessionSecrets();
    const hosts = ["127.0.0.2", "127.0.0.3"].map((hostName) => login(pam, "evk-plain", { hostName }));
    const outcomes = await Promise.all(hosts.map((host) => tryConnect(host, { prompter: fakeUser, secrets })));
    expect(outcomes).toEqual(["password-stopped", "password-stopped"]);
    expect(listPromptKinds(fakeUser)).toEqual(["password"]);
  });

  it("prompts for a password and then a one-time code, using the server's wording", async () => {
    const fakeUser = createFakeUser((question) =>
      question.kind === "password" ? createSecretAnswer(password) : { kind: "replies", replies: [code(0)] },
    );
    expect(await tryConnect(login(twoFactor, "evk-otp"), { prompter: fakeUser })).toBe("connected");
    expect(fakeUser.asked.map((question) => (question.kind === "prompts" ? question.prompts : question.kind))).toEqual([
      "password",
      [{ text: "One-time password (OATH) for `evk-otp': ", echo: false }],
    ]);
  });

  it("continues after key authentication with the server's prompts for a password and a one-time code", async () => {
    const fakeUser = createFakeUser((question) =>
      question.kind === "password" ? createSecretAnswer(password) : { kind: "replies", replies: [code(1)] },
    );
    expect(await tryConnect(login(keyAndCode, "evk-otp", withKey()), { prompter: fakeUser })).toBe("connected");
    expect(listPromptKinds(fakeUser)).toEqual(["password", "prompts"]);
  });

  it("reports an expired account with the server's message", async () => {
    const error = await getConnectError(login(pam, "evk-gone", withKey()));
    expect(error.kind).toBe("login-ended");
    expect(error.facts.said).toMatch(/account has expired/);
  });

  it("reports an expired password, regardless of the authentication method", async () => {
    const expired = login(pam, "evk-expired", withKey());
    expect(await shellOutcome(expired)).toBe("password-expired");
  });

  it("reports that an account has no shell", async () => {
    expect(await shellOutcome(login(pam, "evk-nologin", withKey()))).toBe("account-unusable");
  });

  async function shellOutcome(asked: ResolvedLogin): Promise<string> {
    const connection = await connectWithLogin(asked);
    const parts = {
      node: "node",
      clock: systemClock,
      newNonce: randomUUID,
      onIdle: () => undefined,
      onAbandoned: () => undefined,
    };
    const worker = createPersistentRemoteShell(await connection.openShell(), parts);
    const error: unknown = await worker.read(":", { deadlineMs: 5_000, maxBytes: 1_000 }).catch((one: unknown) => one);
    connection.close();
    return error instanceof SshError ? error.kind : "it answered";
  }

  it("refuses the login of a locked account", async () => {
    const fakeUser = createFakeUser(() => createSecretAnswer(password));
    const error = await getConnectError(login(pam, "evk-locked"), { prompter: fakeUser });
    expect(["login-refused", "password-stopped"]).toContain(error.kind);
  });

  it("includes no secret in an error", async () => {
    const fakeUser = createFakeUser(() => createSecretAnswer("my secret passphrase"));
    const error = await getConnectError(login(pam, "evk-plain"), { prompter: fakeUser });
    expect(JSON.stringify([error.message, error.stack, error.facts, error.cause])).not.toContain(
      "my secret passphrase",
    );
  });

  it("overwrites its secrets in memory when it is closed", async () => {
    const secrets = createSessionSecrets();
    const held = Buffer.from(password);
    secrets.given("evk-plain", "host", { bytes: held, reportResult: undefined }, true);
    secrets.wipe();
    expect(held.every((byte) => byte === 0)).toBe(true);
    expect((await secrets.turn("evk-plain", "host")).read().known).toBeNull();
  });

  /** Computes a counter-based one-time code (RFC 4226). */
  function code(counter: number): string {
    const bytes = Buffer.alloc(8);
    bytes.writeBigUInt64BE(BigInt(counter));
    const digest = createHmac("sha1", Buffer.from(otpSecret, "hex")).update(bytes).digest();
    const at = (digest[digest.length - 1] ?? 0) & 15;
    return String((digest.readUInt32BE(at) & 0x7fff_ffff) % 1_000_000).padStart(6, "0");
  }
});
