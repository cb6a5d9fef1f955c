import { execFileSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { SecretName } from "../../../../contract/model/ssh/secrets";
import {
  createSecretVault,
  unavailableKeyStorage,
  type KeyStorage,
  type SecretVault,
} from "../../../../main/base/store/secrets";
import { createFakeKeyStorage } from "../../../support/fake-key-storage";

const secret = "correct horse battery staple";
const ofHost: SecretName = { kind: "password", user: "admin", node: "db-1" };
const ofAll: SecretName = { kind: "password", user: "admin", node: null };
const ofKey: SecretName = { kind: "passphrase", identityFile: "/home/me/.ssh/id_ed25519" };

let directory: string;
let path: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "evenkeel-secrets-"));
  path = join(directory, "secrets.json");
});
afterEach(() => rmSync(directory, { recursive: true }));

const openTestVault = (storage: KeyStorage): SecretVault => createSecretVault({ path, storage, nowMs: () => 1 });
const saveSecret = (vault: SecretVault, name: SecretName, text = secret): Promise<void> =>
  vault.keep(name, Buffer.from(text));
const found = async (vault: SecretVault, name: SecretName): Promise<string | undefined> =>
  (await vault.find(name))?.toString();
const everyFile = (): string =>
  readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => readFileSync(join(entry.parentPath, entry.name), "latin1"))
    .join("\n");

/** Returns the encoded forms in which a secret could appear in a file. */
function listEncodings(text: string): readonly string[] {
  const bytes = Buffer.from(text);
  const shifted = [0, 1, 2].map((skip) => bytes.subarray(skip).toString("base64").slice(0, 12));
  return [text, bytes.toString("hex"), encodeURIComponent(text), ...shifted];
}

describe("saved secrets", () => {
  it("are found after a restart, and only under their own name", async () => {
    await saveSecret(openTestVault(createFakeKeyStorage("me")), ofHost);
    await saveSecret(openTestVault(createFakeKeyStorage("me")), ofKey, "");
    const later = openTestVault(createFakeKeyStorage("me"));
    expect(await found(later, ofHost)).toBe(secret);
    expect(await found(later, ofKey)).toBe("");
    expect(await found(later, ofAll)).toBeUndefined();
    expect(await later.read()).toMatchObject({ problem: null, kept: [{ name: ofHost, keptAt: 1 }, { name: ofKey }] });
  });

  it("appear in no file in any encoding, and only the owner can read the file", async () => {
    const vault = openTestVault(createFakeKeyStorage("me"));
    await saveSecret(vault, ofHost);
    await saveSecret(vault, ofHost, `${secret} anew`);
    for (const form of listEncodings(secret)) expect(everyFile()).not.toContain(form);
    expect(statSync(path).mode & 0o777).toBe(0o600);
  });

  it("do not reveal their length", async () => {
    const vault = openTestVault(createFakeKeyStorage("me"));
    await saveSecret(vault, ofHost, "short");
    await saveSecret(vault, ofKey, "a good deal longer than that one is");
    const { entries } = JSON.parse(readFileSync(path, "utf8")) as { entries: { sealed: string }[] };
    expect(entries[0]?.sealed.length).toBe(entries[1]?.sealed.length);
  });

  it("can be deleted individually or all at once, including from the backup file", async () => {
    const vault = openTestVault(createFakeKeyStorage("me"));
    for (const name of [ofHost, ofAll, ofKey]) await saveSecret(vault, name);
    await vault.forget(ofHost);
    expect(await found(vault, ofHost)).toBeUndefined();
    expect(await found(vault, ofAll)).toBe(secret);
    expect(everyFile()).not.toContain("db-1");
    await vault.forget(null);
    expect((await vault.read()).kept).toEqual([]);
    expect(everyFile()).not.toContain("admin");
    expect(JSON.parse(readFileSync(path, "utf8"))).toEqual({ format: 1, key: null, entries: [] });
  });

  it("cannot be decrypted if moved to another secret's entry", async () => {
    const vault = openTestVault(createFakeKeyStorage("me"));
    await saveSecret(vault, ofHost);
    const file = JSON.parse(readFileSync(path, "utf8")) as { entries: { name: SecretName }[] };
    if (file.entries[0] !== undefined) file.entries[0].name = { kind: "password", user: "admin", node: "db-2" };
    writeFileSync(path, JSON.stringify(file));
    const later = openTestVault(createFakeKeyStorage("me"));
    expect((await later.read()).kept).toHaveLength(1);
    expect(await found(later, { kind: "password", user: "admin", node: "db-2" })).toBeUndefined();
  });

  it("cannot be decrypted if any byte of the ciphertext, nonce or tag is changed", async () => {
    await saveSecret(openTestVault(createFakeKeyStorage("me")), ofHost);
    const whole = readFileSync(path, "utf8");
    for (const field of ["nonce", "sealed", "tag", "key"] as const) {
      const value = new RegExp(`"${field}": "([^"]+)"`).exec(whole)?.[1] ?? "";
      const bytes = Buffer.from(value, "base64");
      for (let at = 0; at < bytes.length; at += 1) {
        const changed = Buffer.from(bytes);
        changed[at] = (changed[at] ?? 0) ^ 1;
        writeFileSync(path, whole.replace(value, changed.toString("base64")));
        expect(await found(openTestVault(createFakeKeyStorage("me")), ofHost)).toBeUndefined();
      }
    }
  });
});

describe("without secure key storage", () => {
  it.each([
    ["no-desktop", "store/secrets-no-desktop"],
    ["unavailable", "store/secrets-unavailable"],
    ["plain-text", "store/secrets-plain-text"],
  ] as const)("nothing is saved or written: %s", async (why, code) => {
    const storage = why === "no-desktop" ? unavailableKeyStorage : createFakeKeyStorage("me");
    if ("is" in storage) storage.is = { kind: "none", why };
    const vault = openTestVault(storage);
    await expect(saveSecret(vault, ofHost)).rejects.toMatchObject({ sentence: { code } });
    expect(existsSync(path)).toBe(false);
    expect(await vault.read()).toEqual({ storage: { kind: "none", why }, kept: [], problem: null });
  });

  it("previously saved secrets are listed and can be deleted, but are not decrypted", async () => {
    await saveSecret(openTestVault(createFakeKeyStorage("me")), ofHost);
    const before = readFileSync(path, "utf8");
    const vault = openTestVault(unavailableKeyStorage);
    expect(await found(vault, ofHost)).toBeUndefined();
    expect(await vault.read()).toMatchObject({
      kept: [{ name: ofHost }],
      problem: { code: "store/secrets-no-desktop" },
    });
    expect(readFileSync(path, "utf8")).toBe(before);
    await vault.forget(ofHost);
    expect((await vault.read()).kept).toEqual([]);
  });

  it("a locked key storage is used as soon as it is unlocked, without an app restart", async () => {
    await saveSecret(openTestVault(createFakeKeyStorage("me")), ofHost);
    const storage = createFakeKeyStorage("me");
    const vault = openTestVault(storage);
    storage.is = { kind: "none", why: "unavailable" };
    expect(await found(vault, ofHost)).toBeUndefined();
    storage.is = { kind: "real", backend: "fake" };
    expect(await found(vault, ofHost)).toBe(secret);
  });
});

describe("a secrets file from another computer", () => {
  it("is reported and left unchanged, then moved aside intact when a new secret is saved", async () => {
    await saveSecret(openTestVault(createFakeKeyStorage("another machine")), ofHost);
    const theirs = readFileSync(path, "utf8");
    const vault = openTestVault(createFakeKeyStorage("me"));
    expect(await found(vault, ofHost)).toBeUndefined();
    expect((await vault.read()).problem).toMatchObject({ code: "store/secrets-foreign", facts: { path } });
    expect(readFileSync(path, "utf8")).toBe(theirs);
    await saveSecret(vault, ofAll, "mine");
    expect(await found(vault, ofAll)).toBe("mine");
    expect(await vault.read()).toMatchObject({ problem: null, kept: [{ name: ofAll }] });
    const aside = readdirSync(join(directory, "damaged")).map((name) => join(directory, "damaged", name));
    expect(aside.map((one) => readFileSync(one, "utf8"))).toContain(theirs);
    // The file can still be decrypted on its original machine.
    rmSync(path);
    rmSync(`${path}.bak`, { force: true });
    writeFileSync(path, theirs);
    expect(await found(openTestVault(createFakeKeyStorage("another machine")), ofHost)).toBe(secret);
  });

  it.each([
    ["cut off", (text: string) => text.slice(0, text.length / 2)],
    ["empty", () => ""],
    ["of a format that never existed", (text: string) => text.replace('"format": 1', '"format": 0')],
    ["not JSON", () => "\0\0\0\0"],
    ["of another shape", () => "[]"],
  ])(
    "that is corrupt (%s), along with its backup, is moved aside and reported without blocking the app",
    async (_name, damage) => {
      await saveSecret(openTestVault(createFakeKeyStorage("me")), ofHost);
      const damaged = damage(readFileSync(path, "utf8"));
      writeFileSync(path, damaged);
      rmSync(`${path}.bak`, { force: true });
      const vault = openTestVault(createFakeKeyStorage("me"));
      expect(await found(vault, ofHost)).toBeUndefined();
      expect(await vault.read()).toMatchObject({ kept: [], problem: { code: "store/secrets-damaged" } });
      const [aside] = readdirSync(join(directory, "damaged"));
      expect(readFileSync(join(directory, "damaged", aside ?? ""), "utf8")).toBe(damaged);
      await saveSecret(vault, ofHost);
      expect(await found(vault, ofHost)).toBe(secret);
      expect((await vault.read()).problem).toBeNull();
    },
  );

  it("in a newer format is reported as newer and left unchanged", async () => {
    await saveSecret(openTestVault(createFakeKeyStorage("me")), ofHost);
    const newer = readFileSync(path, "utf8").replace('"format": 1', '"format": 2');
    writeFileSync(path, newer);
    const vault = openTestVault(createFakeKeyStorage("me"));
    expect(await vault.read()).toMatchObject({ kept: [], problem: { code: "store/newer" } });
    await expect(saveSecret(vault, ofHost)).rejects.toMatchObject({ kind: "newer" });
    await expect(vault.forget(null)).rejects.toMatchObject({ kind: "newer" });
    expect(readFileSync(path, "utf8")).toBe(newer);
  });
});

describe("an unwritable disk", () => {
  it.skipIf(process.getuid?.() !== 0 || process.platform !== "linux")(
    "full: saving is refused with the reason, and existing secrets remain readable",
    async () => {
      const small = join(directory, "small");
      mkdirSync(small);
      execFileSync("mount", ["-t", "tmpfs", "-o", "size=16k,nr_inodes=16", "tmpfs", small]);
      try {
        path = join(small, "secrets.json");
        const vault = openTestVault(createFakeKeyStorage("me"));
        await saveSecret(vault, ofHost);
        const before = readFileSync(path, "utf8");
        expect(() => writeFileSync(join(small, "filling"), Buffer.alloc(65_536))).toThrow();
        await expect(saveSecret(vault, ofAll)).rejects.toMatchObject({ kind: "unwritable" });
        expect(readFileSync(path, "utf8")).toBe(before);
        expect(await found(openTestVault(createFakeKeyStorage("me")), ofHost)).toBe(secret);
      } finally {
        execFileSync("umount", [small]);
      }
    },
  );

  it("an unwritable path: saving is refused with the reason", async () => {
    writeFileSync(join(directory, "file"), "");
    path = join(directory, "file", "secrets.json");
    await expect(saveSecret(openTestVault(createFakeKeyStorage("me")), ofHost)).rejects.toMatchObject({
      kind: "unwritable",
    });
    expect((await openTestVault(createFakeKeyStorage("me")).read()).problem).toMatchObject({
      code: "store/secrets-unreadable",
    });
  });
});
