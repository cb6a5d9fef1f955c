import { execFileSync, spawn } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { expect, test, type Page } from "@playwright/test";
import { findFreePort } from "../../tools/lab/free-port";
import { startKeyring, checkKeyringRequirements, type Keyring } from "../../tools/lab/keyring";
import { startSshd, type SshdProcess } from "../../tools/lab/sshd";
import { electronProgram } from "../../tools/setup/electron-runtime.mjs";
import { findAccessibilityProblems } from "./accessibility";
import { attachToApp, launchApp, saveScreenshot, type AttachedApp } from "./launch";

test.describe.configure({ mode: "serial" });

const passphrase = "a passphrase nobody would guess";
const patient = { timeout: 60_000 };
let directory: string;
let key: string;
let sshConfig: string;
let sshd: SshdProcess;

test.beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), "evenkeel-kept-"));
  key = join(directory, "id");
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", passphrase, "-f", key]);
  const port = await findFreePort(["127.0.0.1"]);
  sshd = await startSshd({
    directory: join(directory, "sshd"),
    address: "127.0.0.1",
    port,
    authorizedKeys: [readFileSync(`${key}.pub`, "utf8").trim()],
    // Only the login matters. With a shell, discovery would find the servers of other tests, and ask for their passwords.
    config: ["MaxSessions 0"],
  });
  writeFileSync(join(directory, "known_hosts"), sshd.hostKeys.map((line) => `[127.0.0.1]:${port} ${line}\n`).join(""));
  sshConfig = join(directory, "ssh_config");
  writeFileSync(
    sshConfig,
    `Host db-1
  HostName 127.0.0.1
  Port ${port}
  User ${userInfo().username}
  IdentityFile ${key}
  IdentitiesOnly yes
  UserKnownHostsFile ${join(directory, "known_hosts")}
`,
  );
});

test.afterAll(async () => {
  await sshd.stop();
  rmSync(directory, { recursive: true, force: true });
});

const logins = (): number => sshd.log().split("Accepted publickey").length - 1;

async function askFor(page: Page): Promise<void> {
  await page.getByRole("button", { name: "Add a cluster" }).click();
  await page.getByLabel("Any host in the cluster").fill("db-1");
  await page.getByRole("button", { name: "Discover cluster" }).click();
}

const question = (page: Page) => page.getByRole("dialog", { name: /^Passphrase for key / });

async function reply(page: Page, text: string): Promise<void> {
  await question(page)
    .getByLabel(/^Passphrase for key /)
    .fill(text);
  await question(page).getByRole("button", { name: "Submit" }).click();
}

async function openSettings(page: Page): Promise<void> {
  await expect(page.getByRole("dialog")).toHaveCount(0);
  await page.getByRole("navigation").getByRole("button", { name: "Settings" }).click();
  await expect(page.getByRole("heading", { name: "Saved passwords" })).toBeVisible();
}

// These axe rules fail when a prompt opens above another dialog, because each dialog has its own header.
const stacked = ["landmark-no-duplicate-banner", "landmark-unique"];

async function inTheDark(page: Page, name: string): Promise<void> {
  await page.emulateMedia({ colorScheme: "dark" });
  expect(await findAccessibilityProblems(page, stacked)).toEqual([]);
  await saveScreenshot(page, name);
  await page.emulateMedia({ colorScheme: null });
}

/** Returns the contents of all files under a directory as one string. */
function textBelow(path: string): string {
  return readdirSync(path, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => readIfPresent(join(entry.parentPath, entry.name)))
    .join("\n");
}

/** Chromium renames its temporary files while they are being listed. */
function readIfPresent(path: string): string {
  try {
    return readFileSync(path, "latin1");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return "";
    throw error;
  }
}

function expectNoSecretIn(text: string): void {
  const bytes = Buffer.from(passphrase);
  const forms = [passphrase, bytes.toString("hex"), encodeURIComponent(passphrase), bytes.toString("utf16le")];
  for (const form of [...forms, ...[0, 1, 2].map((skip) => bytes.subarray(skip).toString("base64").slice(0, 16))])
    expect(text.includes(form)).toBe(false);
}

test("no secret is saved if the system's key storage is insecure, and the reason is shown", async () => {
  const userData = join(directory, "without");
  // Playwright starts Electron with the basic key storage, whose key is public.
  const { app, page } = await launchApp(userData, sshConfig);
  try {
    await askFor(page);
    await expect(question(page).getByText("Passwords cannot be saved")).toBeVisible(patient);
    await expect(question(page).getByRole("checkbox")).toHaveCount(0);
    expect(await findAccessibilityProblems(page, stacked)).toEqual([]);
    await saveScreenshot(page, "secrets-not-kept");
    const before = logins();
    await expect(question(page).getByLabel(/^Passphrase for key /)).toBeFocused();
    await page.keyboard.type(passphrase);
    await page.keyboard.press("Enter");
    await expect.poll(logins, patient).toBeGreaterThan(before);
    await page.keyboard.press("Escape");
    await openSettings(page);
    await expect(page.getByText("No saved passwords.")).toBeVisible();
    await expect(page.getByText("Passwords cannot be saved")).toBeVisible();
    // The core must not save a secret, regardless of what the renderer requests.
    const refused = await page.evaluate(() =>
      (
        window as never as { evenkeel: { request: Record<string, (taken: unknown) => Promise<unknown>> } }
      ).evenkeel.request["secrets:read"]?.(undefined),
    );
    expect(refused).toMatchObject({ ok: true, value: { storage: { kind: "none" }, kept: [] } });
    expect(existsSync(join(userData, "secrets.json"))).toBe(false);
    expectNoSecretIn(textBelow(userData));
  } finally {
    await app.close();
  }
});

/** Starts the app directly with a keyring, because Playwright disables the keyring in apps that it launches. */
async function startOn(keyring: Keyring, userData: string): Promise<AttachedApp> {
  const asRoot = process.getuid?.() === 0 ? ["--no-sandbox"] : [];
  const child = spawn(electronProgram(), ["--remote-debugging-port=0", ...asRoot, "."], {
    env: { ...process.env, ...keyring.environment, EVENKEEL_USER_DATA: userData, EVENKEEL_SSH_CONFIG: sshConfig },
    stdio: ["ignore", "pipe", "pipe"],
  });
  const attached = await attachToApp(child);
  await expect(attached.page.getByRole("button", { name: "Add a cluster" })).toBeVisible(patient);
  return attached;
}

test.describe("on a computer with a keyring", () => {
  const why = checkKeyringRequirements();
  test.skip(why !== null && process.env["CI"] !== "true", why ?? "");
  let keyring: Keyring;
  let userData: string;
  let started: AttachedApp | null = null;
  test.beforeAll(async () => {
    keyring = await startKeyring(join(directory, "desktop"));
    userData = join(directory, "with");
  });
  test.afterEach(async () => {
    const output = started?.said() ?? "";
    await started?.stop();
    started = null;
    expectNoSecretIn(textBelow(userData) + output);
  });
  test.afterAll(() => keyring.stop());

  test("a wrong passphrase is not saved, even if the user chose to save it", async () => {
    started = await startOn(keyring, userData);
    const { page } = started;
    await askFor(page);
    for (const again of [false, true]) {
      if (again)
        await expect(question(page).getByText("Authentication failed. This is attempt 2.")).toBeVisible(patient);
      await question(page)
        .getByRole("checkbox", { name: /^Save in the system keychain/ })
        .check(patient);
      await reply(page, "wrong");
    }
    await expect(page.getByText(/Could not log in to db-1: the passphrase for .* is wrong/).first()).toBeVisible(
      patient,
    );
    await page.keyboard.press("Escape");
    await openSettings(page);
    await expect(page.getByText("No saved passwords.")).toBeVisible();
  });

  test("a passphrase that the user chose to save is stored encrypted and listed under Settings", async () => {
    started = await startOn(keyring, userData);
    const { page } = started;
    await askFor(page);
    await question(page)
      .getByRole("checkbox", { name: /^Save in the system keychain/ })
      .check(patient);
    expect(await findAccessibilityProblems(page, stacked)).toEqual([]);
    await saveScreenshot(page, "secrets-question");
    await inTheDark(page, "secrets-question-dark");
    const before = logins();
    await reply(page, passphrase);
    await expect.poll(logins, patient).toBeGreaterThan(before);
    await page.keyboard.press("Escape");
    await openSettings(page);
    await expect(page.getByText(`Passphrase for ${key}`)).toBeVisible();
    expect(await findAccessibilityProblems(page, stacked)).toEqual([]);
    await page.getByRole("heading", { name: "Saved passwords" }).scrollIntoViewIfNeeded();
    await saveScreenshot(page, "secrets-settings");
    await inTheDark(page, "secrets-settings-dark");
  });

  test("the next start does not prompt for the passphrase", async () => {
    started = await startOn(keyring, userData);
    const before = logins();
    await askFor(started.page);
    await expect.poll(logins, patient).toBeGreaterThan(before);
    await expect(question(started.page)).toHaveCount(0);
  });

  test("with another keyring, the app reports that it cannot decrypt the passphrase, prompts for it and loses nothing", async () => {
    const other = await startKeyring(join(directory, "other desktop"));
    const file = readFileSync(join(userData, "secrets.json"), "utf8");
    try {
      started = await startOn(other, userData);
      const { page } = started;
      await openSettings(page);
      await expect(page.getByText("were encrypted by a different key storage")).toBeVisible();
      await page.getByRole("heading", { name: "Saved passwords" }).scrollIntoViewIfNeeded();
      await saveScreenshot(page, "secrets-foreign");
      await page.getByRole("button", { name: "Fleet" }).first().click();
      await askFor(page);
      await expect(question(page)).toBeVisible(patient);
      await question(page).getByRole("button", { name: "Reject" }).last().click();
      expect(readFileSync(join(userData, "secrets.json"), "utf8")).toBe(file);
    } finally {
      await started?.stop();
      started = null;
      await other.stop();
    }
  });

  test("a saved passphrase that is no longer valid is deleted and prompted for", async () => {
    execFileSync("ssh-keygen", ["-q", "-p", "-f", key, "-P", passphrase, "-N", `${passphrase} anew`]);
    started = await startOn(keyring, userData);
    const { page } = started;
    await askFor(page);
    await expect(question(page)).toBeVisible(patient);
    const before = logins();
    await reply(page, `${passphrase} anew`);
    await expect.poll(logins, patient).toBeGreaterThan(before);
    await page.keyboard.press("Escape");
    await openSettings(page);
    await expect(page.getByText("No saved passwords.")).toBeVisible();
  });

  test("a saved passphrase can be deleted under Settings and is prompted for at the next start", async () => {
    started = await startOn(keyring, userData);
    const { page } = started;
    await askFor(page);
    await question(page)
      .getByRole("checkbox", { name: /^Save in the system keychain/ })
      .check(patient);
    const before = logins();
    await reply(page, `${passphrase} anew`);
    await expect.poll(logins, patient).toBeGreaterThan(before);
    await page.keyboard.press("Escape");
    await openSettings(page);
    await page.getByRole("button", { name: `Delete: Passphrase for ${key}` }).click();
    await expect(page.getByText("No saved passwords.")).toBeVisible();
    expect(textBelow(userData)).not.toContain(key);
    await started.stop();
    started = await startOn(keyring, userData);
    await askFor(started.page);
    await expect(question(started.page)).toBeVisible(patient);
  });
});
