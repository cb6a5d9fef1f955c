import { execFileSync } from "node:child_process";
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Cluster, UserPrompt, SshClientType } from "../../../contract/model/inventory";
import type { SecretName } from "../../../contract/model/ssh/secrets";
import { createCore } from "../../../main/app/core/core";
import { createSecretVault } from "../../../main/base/store/secrets";
import { createFakeKeyStorage } from "../../support/fake-key-storage";
import { findFreePort } from "../../../tools/lab/free-port";
import { startRedis, getRedisServerPath, type RedisProcess } from "../../../tools/lab/redis-process";
import { startSshd, getSshdPath, type SshdProcess } from "../../../tools/lab/sshd";
import { canMakeAccounts, makeAccount, type TestAccount } from "./accounts";
import { writeRecord } from "../../../tools/lab/saved-state";
import "../../../tools/setup/all-engines";

const cannotRun =
  (getSshdPath() === null || getRedisServerPath() === null || !canMakeAccounts) && process.env.CI !== "true";
const right = "correct horse";
const passphrase = "open sesame";

/** Tests with the whole core and real servers that a secret is saved only for a host or service that accepted it. */
describe.skipIf(cannotRun).each(["built-in", "system"] as const)("saving secrets with the %s client", (transport) => {
  let directory: string;
  let bastion: SshdProcess;
  let target: SshdProcess;
  let account: TestAccount;
  let other: TestAccount;
  let redis: RedisProcess;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "evenkeel-kept-"));
    chmodSync(directory, 0o755);
    account = await makeAccount("/bin/sh", right);
    other = await makeAccount("/bin/sh", right);
    for (const [name, words] of [
      ["id", ""],
      ["locked", passphrase],
    ] as const)
      execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-a", "4", "-N", words, "-f", join(directory, name)]);
    bastion = await start("bastion");
    target = await start("target");
    redis = await startRedis(join(directory, "redis"), await findFreePort(["127.0.0.1"]), ["--requirepass", right]);
  });
  afterAll(async () => {
    for (const server of [bastion, target]) await server.stop();
    await redis.stop();
    for (const one of [account, other]) await one.remove();
    rmSync(directory, { recursive: true, force: true });
  });

  function start(name: string): Promise<SshdProcess> {
    const keys = ["id", "locked"].map((key) => readFileSync(join(directory, `${key}.pub`), "utf8").trim());
    return findFreePort(["127.0.0.1"]).then((port) =>
      startSshd({
        directory: join(directory, name),
        address: "127.0.0.1",
        port,
        authorizedKeys: keys,
        config: ["PasswordAuthentication yes", "MaxAuthTries 6"],
      }),
    );
  }

  const host = (alias: string, sshd: SshdProcess, ...lines: readonly string[]): string =>
    [`Host ${alias}`, "HostName 127.0.0.1", `Port ${sshd.port}`, ...lines].join("\n  ");
  const byPassword = (who: TestAccount): readonly string[] => [`User ${who.name}`, "PubkeyAuthentication no"];
  const byKey = (key: string): readonly string[] => [
    `User ${userInfo().username}`,
    `IdentityFile ${join(directory, key)}`,
    "PasswordAuthentication no",
  ];

  /**
   * Polls the nodes once, answers each prompt with `type` and asks to save the answer. Returns the decrypted contents
   * of the secrets file.
   */
  async function listSavedAfterLogin(
    hosts: readonly string[],
    type: (question: UserPrompt) => string | null,
    data = mkdtempSync(join(directory, "data-")),
  ): Promise<{ readonly asked: readonly string[]; readonly kept: readonly string[]; readonly data: string }> {
    const config = join(data, "ssh_config");
    const standard = [
      "Host *",
      "StrictHostKeyChecking accept-new",
      `UserKnownHostsFile ${join(directory, "known_hosts")}`,
      "GlobalKnownHostsFile none",
      "IdentityAgent none",
      "IdentitiesOnly yes",
    ];
    writeFileSync(config, `${[...hosts, standard.join("\n  ")].join("\n")}\n`);
    writeRecord(data, "inventory", [buildCluster(hosts, transport)]);
    const core = createCore({
      userDataDirectory: data,
      version: "0.0.0",
      electron: "none",
      shell: {
        keyStorage: createFakeKeyStorage("me"),
        chooseSavePath: () => Promise.resolve(null),
        chooseOpenPath: () => Promise.resolve(null),
        printPdf: null,
      },
      sshConfigPath: config,
      interactive: true,
      mayRecover: false,
      watch: false,
    });
    const asked: string[] = [];
    core.onEvent((name, payload) => {
      if (name !== "question:raised") return;
      const question = payload as UserPrompt;
      asked.push(`${question.kind} ${question.node}`);
      const secret = type(question);
      const answer =
        secret === null ? ({ kind: "refuse" } as const) : ({ kind: "secret", secret, keep: true } as const);
      // Answers only after the core has finished raising the prompt.
      setImmediate(() => void core.handle("question:answer", { questionId: question.questionId, answer }));
    });
    await core.handle("fleet:read", undefined);
    expect(await core.handle("cluster:refresh", { clusterId: "one" })).toMatchObject({ ok: true });
    await core.close();
    return { asked, kept: await listSavedSecrets(data), data };
  }

  /** Builds a cluster from the hosts whose names start with `db-`. */
  function buildCluster(hosts: readonly string[], by: SshClientType): Cluster {
    const names = hosts.flatMap((text) => /^Host (db-\S+)/.exec(text)?.[1] ?? []);
    const nodes = names.map((node) => ({ node, login: { host: node, transport: by } }));
    const settings = { host: "127.0.0.1", port: redis.port };
    const members = names.map((node) => ({ member: node, node, settings }));
    return { clusterId: "one", name: "one", engine: "redis-cluster", nodes, members, addedAt: 0 };
  }

  const vaultIn = (data: string): ReturnType<typeof createSecretVault> =>
    createSecretVault({ path: join(data, "secrets.json"), storage: createFakeKeyStorage("me"), nowMs: () => 1 });

  /** Lists the saved secrets in the form `password db-1: correct horse`. */
  async function listSavedSecrets(data: string): Promise<readonly string[]> {
    const vault = vaultIn(data);
    const { kept } = await vault.read();
    return Promise.all(
      kept.map(async ({ name }) => {
        const place = name.kind === "passphrase" ? "" : ` ${name.node ?? "everywhere"}`;
        return `${name.kind}${place}: ${(await vault.find(name))?.toString() ?? "–"}`;
      }),
    );
  }

  /**
   * Answers prompts of one kind for one node with these answers in order, repeating the last. All other prompts are
   * refused.
   */
  function answerInOrder(
    kind: UserPrompt["kind"],
    ...answers: readonly string[]
  ): (question: UserPrompt) => string | null {
    let next = 0;
    return (question) => (question.kind === kind ? (answers[Math.min(next++, answers.length - 1)] ?? null) : null);
  }

  it("saves a login password that the server accepted, and none that it rejected", async () => {
    const hosts = [host("db-1", target, ...byPassword(account))];
    const second = await listSavedAfterLogin(hosts, answerInOrder("password", "wrong", right));
    expect(second.asked.slice(0, 2)).toEqual(["password db-1", "password db-1"]);
    expect(second.kept).toEqual([`password db-1: ${right}`]);
    expect((await listSavedAfterLogin(hosts, answerInOrder("password", "wrong", "wrong too"))).kept).toEqual([]);
  });

  it("saves a password that the jump host accepted, even if the target host rejects its own password", async () => {
    const hosts = [
      host("db-1", target, ...byPassword(account), "ProxyJump bastion"),
      host("bastion", bastion, ...byPassword(other)),
    ];
    const typed = (question: UserPrompt): string | null =>
      question.kind === "password" ? (question.node === "bastion" ? right : "wrong") : null;
    const refused = await listSavedAfterLogin(hosts, typed);
    expect(refused.asked).toEqual(["password bastion", "password db-1", "password db-1"]);
    expect(refused.kept).toEqual([`password bastion: ${right}`]);
    const sameName = [
      host("db-1", target, ...byPassword(account), "ProxyJump bastion"),
      host("bastion", bastion, ...byPassword(account)),
    ];
    const both = await listSavedAfterLogin(sameName, answerInOrder("password", right));
    expect([...both.kept].sort()).toEqual([`password bastion: ${right}`, `password db-1: ${right}`]);
  });

  it("saves a passphrase only if it decrypted the key", async () => {
    const hosts = [host("db-1", target, ...byKey("locked"))];
    const second = await listSavedAfterLogin(hosts, answerInOrder("passphrase", "wrong", passphrase));
    expect(second.kept).toEqual([`passphrase: ${passphrase}`]);
    expect((await listSavedAfterLogin(hosts, answerInOrder("passphrase", "wrong", "wrong too"))).kept).toEqual([]);
  });

  it("does not save a wrong passphrase, even if the login succeeds by another method", async () => {
    const hosts = [host("db-1", target, ...byKey("locked"), `IdentityFile ${join(directory, "id")}`)];
    const { asked, kept } = await listSavedAfterLogin(hosts, answerInOrder("passphrase", "wrong"));
    expect([asked.slice(0, 2), kept]).toEqual([["passphrase db-1", "passphrase db-1"], []]);
  });

  it("saves a service password that the service accepted, and none that it rejected", async () => {
    const hosts = [host("db-1", target, ...byKey("id"))];
    const { kept, data } = await listSavedAfterLogin(hosts, answerInOrder("engine-password", right));
    expect(kept).toEqual([`engine-password db-1: ${right}`]);
    expect((await listSavedAfterLogin(hosts, () => null, data)).asked).toEqual([]);
    expect((await listSavedAfterLogin(hosts, answerInOrder("engine-password", "wrong"))).kept).toEqual([]);
  });

  it("does not send a password to other hosts just because it is saved", async () => {
    const hosts = [host("db-1", target, ...byPassword(account)), host("db-2", bastion, ...byPassword(account))];
    const { asked, kept } = await listSavedAfterLogin(hosts, answerInOrder("password", right));
    const each = [`password db-1`, `password db-2`];
    expect([asked.filter((one) => one.startsWith("password")).sort(), [...kept].sort()]).toEqual([
      each,
      each.map((one) => `${one}: ${right}`),
    ]);
  });

  it("deletes a saved secret that is now rejected, and prompts again", async () => {
    const hosts = [host("db-1", target, ...byPassword(account))];
    const data = mkdtempSync(join(directory, "data-"));
    const name: SecretName = { kind: "password", user: account.name, node: "db-1" };
    await vaultIn(data).keep(name, Buffer.from("of last year"));
    const { asked, kept } = await listSavedAfterLogin(hosts, () => null, data);
    expect([asked.slice(0, 1), kept]).toEqual([["password db-1"], []]);
  });
});
