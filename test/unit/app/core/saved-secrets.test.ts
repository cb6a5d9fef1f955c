import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { PromptResponse } from "../../../../contract/model/inventory";
import type { Message } from "../../../../contract/i18n/message";
import { createSavedSecretPrompter, type SavedSecretPrompter } from "../../../../main/fleet/credentials/saved-secrets";
import type { PrompterResult } from "../../../../main/remote/ssh/prompter";
import { createSecretVault, type KeyStorage, type SecretVault } from "../../../../main/base/store/secrets";
import { createFakeKeyStorage } from "../../../support/fake-key-storage";
import { createFakeUser, type FakeUser } from "../../../integration/ssh/fake-user";

let directory: string;
let vault: SecretVault;
let fakeUser: FakeUser;
let secretPrompter: SavedSecretPrompter;
let notKept: Message[];

function start(
  answer: PromptResponse = typed("typed", false, false),
  storage: KeyStorage = createFakeKeyStorage("me"),
): void {
  vault = createSecretVault({ path: join(directory, "secrets.json"), storage, nowMs: () => 1 });
  fakeUser = createFakeUser(() => answer);
  notKept = [];
  secretPrompter = createSavedSecretPrompter(fakeUser, vault, (why) => notKept.push(why));
}
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "evenkeel-kept-"));
  start();
});
afterEach(() => rmSync(directory, { recursive: true }));

function typed(secret: string, forAllHosts = false, keep = true): PromptResponse {
  return { kind: "secret", secret, keep, forAllHosts };
}
const password = (node: string, attempt = 1) => ({ kind: "password", user: "admin", node, attempt }) as const;
const passphrase = { kind: "passphrase", node: "db-1", identityFile: "/key", attempt: 1 } as const;
const sudo = { kind: "sudo-password", node: "db-1", user: "admin", attempt: 1 } as const;
const engine = { kind: "engine-password", node: "db-1", engine: "postgresql", user: "admin", attempt: 1 } as const;

/** Simulates the user's response to a prompt, followed by reports of whether it was accepted. */
async function answered(
  question: Parameters<typeof secretPrompter.ask>[0],
  answer: PromptResponse,
  ...verdicts: readonly boolean[]
): Promise<PrompterResult> {
  start(answer);
  const given = await secretPrompter.ask(question);
  for (const isRight of verdicts) given.reportResult?.(isRight);
  await secretPrompter.close();
  return given;
}

const kept = async (): Promise<readonly string[]> => {
  const { kept: found } = await vault.read();
  return Promise.all(found.map(async ({ name }) => (await vault.find(name))?.toString() ?? "–"));
};

describe("a saved secret is used before the user is prompted", () => {
  it.each([password("db-1"), passphrase, sudo, { ...engine, target: "127.0.0.1:5432" }])(
    "$kind is reused at the next start, only for the same user or key",
    async (question) => {
      await answered(question, typed("kept"), true);
      start();
      expect(await secretPrompter.ask(question)).toMatchObject({ kind: "secret", secret: "kept", keep: false });
      expect(fakeUser.asked).toEqual([]);
      const other =
        question.kind === "passphrase" ? { ...question, identityFile: "/other" } : { ...question, user: "root" };
      await secretPrompter.ask(other);
      expect(fakeUser.asked).toEqual([other]);
    },
  );

  it("a password saved for all hosts is used for each, but a host's own password takes precedence", async () => {
    await answered(password("db-1"), typed("of all", true), true);
    // This is the second prompt, because this host rejected the shared password.
    await answered(password("db-2", 2), typed("of db-2"), true);
    start();
    expect(await secretPrompter.ask(password("db-3"))).toMatchObject({ secret: "of all", forAllHosts: true });
    expect(await secretPrompter.ask(password("db-2"))).toMatchObject({ secret: "of db-2", forAllHosts: false });
  });

  it("saves nothing unless the user asks, and nothing from other kinds of prompt", async () => {
    await answered(password("db-1"), typed("not to be kept", false, false), true);
    const prompts = { kind: "prompts" as const, node: "db-1", title: "", instruction: "", prompts: [] };
    await answered(prompts, typed("one-time code"), true);
    await answered(password("db-1"), { kind: "refuse" }, true);
    expect(await kept()).toEqual([]);
    await secretPrompter.ask(prompts);
    expect(fakeUser.asked).toContainEqual(prompts);
  });
});

describe("a secret that the user chose to save", () => {
  it("is saved only after it has been accepted", async () => {
    await answered(password("db-1"), typed("not verified yet"));
    expect(await kept()).toEqual([]);
    await answered(password("db-1"), typed("right"), true, true);
    expect(await kept()).toEqual(["right"]);
  });

  it("is not saved if it was rejected, regardless of later results", async () => {
    await answered(password("db-1"), typed("wrong"), false);
    expect(await kept()).toEqual([]);
    await answered(password("db-1", 2), typed("wrong too"), false, true);
    expect(await kept()).toEqual([]);
  });

  it("is deleted if it was accepted earlier and is now rejected", async () => {
    await answered(sudo, typed("of last year"), true, false);
    expect(await kept()).toEqual([]);
  });

  it("still works for this session if saving fails, and the failure is reported", async () => {
    const storage = createFakeKeyStorage("me");
    storage.is = { kind: "none", why: "unavailable" };
    start(typed("right"), storage);
    const given = await secretPrompter.ask(password("db-1"));
    given.reportResult?.(true);
    await secretPrompter.close();
    expect([given.kind, notKept.map(({ code }) => code)]).toEqual(["secret", ["store/secrets-unavailable"]]);
  });
});

describe("a saved service password", () => {
  it("is used for every server of its cluster, but not for another cluster on the same hosts", async () => {
    const at = (node: string, port: number) => ({ ...engine, node, target: `127.0.0.1:${port}` });
    await answered(at("db-1", 5432), typed("kept"), true);
    start();
    const clusterIdAt = (_: string, target: string): string => (target.endsWith(":5432") ? "orders" : "sales");
    secretPrompter = createSavedSecretPrompter(fakeUser, vault, () => undefined, clusterIdAt);
    expect(await secretPrompter.ask(at("db-2", 5432))).toMatchObject({ secret: "kept" });
    expect(fakeUser.asked).toEqual([]);
    await secretPrompter.ask(at("db-1", 5433));
    expect(fakeUser.asked.length).toBe(1);
  });
});

describe("a saved secret that is rejected", () => {
  it("is deleted and prompted for, so that it is not retried at every start", async () => {
    await answered(password("db-1"), typed("old"), true);
    start();
    (await secretPrompter.ask(password("db-1"))).reportResult?.(false);
    await secretPrompter.ask(password("db-1", 2));
    await secretPrompter.close();
    expect(fakeUser.asked).toEqual([password("db-1", 2)]);
    expect(await kept()).toEqual([]);
  });

  it("does not affect the saved secrets of other hosts", async () => {
    await answered(password("db-1"), typed("one"), true);
    await answered(password("db-2"), typed("two"), true);
    start();
    (await secretPrompter.ask(password("db-1"))).reportResult?.(true);
    await secretPrompter.ask(password("db-2", 2));
    await secretPrompter.close();
    expect(await kept()).toEqual(["one", "two"]);
  });
});
