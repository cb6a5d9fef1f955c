import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { hostKeyAuditEntrySchema, type HostKeyAuditEntry } from "../../../contract/model/ssh/host-keys";
import { systemClock } from "../../../main/base/clock";
import { RequestError } from "../../../main/base/ipc/request-error";
import {
  createHostKeyService,
  type HostKeyService,
  type HostKeyReplacement,
} from "../../../main/fleet/credentials/host-keys";
import type { ResolvedLogin } from "../../../main/remote/ssh/config/resolved-login";
import { createSessionSecrets } from "../../../main/remote/ssh/session-secrets";
import { openAuditLog, type AuditLog } from "../../../main/base/store/audit-log";
import { StoreError } from "../../../main/base/store/store-error";
import { findFreePort } from "../../../tools/lab/free-port";
import { startSshd, getSshdPath, type SshdProcess } from "../../../tools/lab/sshd";
import { createFakeUser, listPromptKinds, buildLoopbackLogin, tryConnect, type FakeUser } from "./fake-user";

describe.skipIf(getSshdPath() === null && process.env.CI !== "true")("replacing a changed host key", () => {
  let directory: string;
  let sshd: SshdProcess;
  let known: string;
  let stranger: string;
  let login: ResolvedLogin;
  let handlers: HostKeyService;
  let log: AuditLog<HostKeyAuditEntry>;
  let fakeUser: FakeUser;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "evenkeel-replace-"));
    for (const name of ["id", "stranger"])
      execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", "", "-f", join(directory, name)]);
    stranger = readFileSync(join(directory, "stranger.pub"), "utf8").trim();
    sshd = await startSshd({
      directory: join(directory, "sshd"),
      address: "127.0.0.1",
      port: await findFreePort(["127.0.0.1"]),
      authorizedKeys: [readFileSync(join(directory, "id.pub"), "utf8").trim()],
      hostKeyTypes: ["ed25519", "rsa"],
    });
  });
  afterAll(async () => {
    await sshd.stop();
    rmSync(directory, { recursive: true, force: true });
  });

  beforeEach(() => {
    const home = mkdtempSync(join(directory, "case-"));
    known = join(home, "known_hosts");
    writeFileSync(
      known,
      `# mine\nother ${stranger}\n[127.0.0.1]:${sshd.port} ${stranger} old\n@revoked x ${stranger}\n`,
    );
    login = buildLoopbackLogin(sshd.port, {
      identityFiles: [join(directory, "id")],
      userKnownHostsFiles: [known],
      strictHostKeyChecking: "yes",
    });
    log = openAuditLog(join(home, "host-keys.log"), hostKeyAuditEntrySchema);
    fakeUser = createFakeUser();
    const parts = { clock: systemClock, prompter: fakeUser, secrets: createSessionSecrets(), operator: "admin" };
    handlers = createHostKeyService({ ...parts, log, resolve: () => Promise.resolve(login) });
  });

  const printOf = (line: string): string =>
    execFileSync("ssh-keygen", ["-l", "-f", "-"], { input: `${line}\n`, encoding: "utf8" }).split(" ")[1] ?? "";
  const asked = (output: Partial<HostKeyReplacement> = {}): HostKeyReplacement => ({
    login: { host: "node" },
    typed: `[127.0.0.1]:${sshd.port}`,
    oldFingerprint: printOf(stranger),
    newFingerprint: printOf(sshd.hostKeys[0] ?? ""),
    reason: "reinstalled",
    ...output,
  });
  const refusal = async (output: Partial<HostKeyReplacement>): Promise<string> => {
    const error: unknown = await handlers.replace(asked(output)).catch((one: unknown) => one);
    return error instanceof RequestError ? error.sentence.code : String(error);
  };

  it("shows the saved key and the presented key without logging in or prompting", async () => {
    const found = await handlers.read({ host: "node" });
    expect(found.known).toEqual([{ keyType: "ssh-ed25519", fingerprint: printOf(stranger), where: `${known}:3` }]);
    expect(found.presented.map(({ fingerprint }) => fingerprint).sort()).toEqual(sshd.hostKeys.map(printOf).sort());
    expect([listPromptKinds(fakeUser), sshd.log().includes("Accepted")]).toEqual([[], false]);
  });

  it("replaces the key given the typed host name and both fingerprints, logs the change, and touches no other line", async () => {
    expect(await tryConnect(login)).toBe("host-key-changed");
    const before = readFileSync(known, "utf8");
    await handlers.replace(asked());
    const [key] = sshd.hostKeys;
    expect(readFileSync(known, "utf8")).toBe(
      `# mine\nother ${stranger}\n@revoked x ${stranger}\n[127.0.0.1]:${sshd.port} ${key}\n`,
    );
    expect(readFileSync(`${known}.old`, "utf8")).toBe(before);
    expect(await tryConnect(login)).toBe("connected");
    expect(log.records().map(({ state, operator, reason }) => [state, operator, reason])).toEqual([
      ["begun", "admin", "reinstalled"],
      ["done", "admin", "reinstalled"],
    ]);
  });

  it("replaces nothing if the host name or a fingerprint does not match", async () => {
    const before = readFileSync(known, "utf8");
    expect(await refusal({ typed: "127.0.0.1" })).toBe("request/host-key-name");
    expect(await refusal({ oldFingerprint: printOf(sshd.hostKeys[0] ?? "") })).toBe("request/host-key-not-known");
    expect(await refusal({ newFingerprint: printOf(stranger) })).toBe("request/host-key-not-shown");
    login = { ...login, globalKnownHostsFiles: [known], userKnownHostsFiles: [join(directory, "none")] };
    expect(await refusal({})).toBe("request/host-key-elsewhere");
    expect([readFileSync(known, "utf8"), existsSync(`${known}.old`), log.records()]).toEqual([before, false, []]);
  });

  it("refuses a revoked key as the replacement", async () => {
    writeFileSync(known, `${readFileSync(known, "utf8")}@revoked * ${sshd.hostKeys[0]}\n`);
    expect(await refusal({})).toBe("request/host-key-revoked");
  });

  it("changes nothing if the audit log cannot be written or was tampered with", async () => {
    await handlers.replace(asked());
    const path = join(known, "..", "host-keys.log");
    writeFileSync(path, readFileSync(path, "utf8").replace("reinstalled", "nothing"));
    const before = readFileSync(known, "utf8");
    const again = { oldFingerprint: printOf(sshd.hostKeys[0] ?? ""), newFingerprint: printOf(sshd.hostKeys[1] ?? "") };
    await expect(handlers.replace(asked(again))).rejects.toThrow(StoreError);
    expect(readFileSync(known, "utf8")).toBe(before);
  });

  it("truncates an audit log line that a crash left incomplete", () => {
    const path = join(known, "..", "torn.log");
    const torn = openAuditLog(path, hostKeyAuditEntrySchema);
    const record: HostKeyAuditEntry = {
      ...{ state: "begun", at: 1, operator: "admin", name: "db-1", file: known },
      ...{ oldFingerprint: "a", newFingerprint: "b", reason: "c" },
    };
    torn.append(record);
    torn.append({ ...record, at: 2 });
    writeFileSync(path, readFileSync(path, "utf8").slice(0, -20));
    torn.append({ ...record, state: "done" });
    expect(torn.records().map(({ state }) => state)).toEqual(["begun", "done"]);
  });
});
