import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "@playwright/test";
import { findAccessibilityProblems } from "./accessibility";
import { launchApp } from "./launch";
import { readRecord } from "../../tools/lab/saved-state";
import { tryAcquireLock } from "../../main/base/store/lock";
import { defaultPreferences } from "../../contract/model/preferences";

let directory: string;
test.beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "evenkeel-quit-"));
  writeFileSync(join(directory, "ssh_config"), "");
});
test.afterEach(() => rmSync(directory, { recursive: true, force: true }));

test("quitting the app removes the journal lock, so the next instance can use the journal", async () => {
  const lock = join(directory, "journal.lock");
  for (let start = 0; start < 2; start += 1) {
    const { app, page } = await launchApp(directory, join(directory, "ssh_config"));
    await expect(page.getByRole("button", { name: "Add a cluster" })).toBeVisible();
    await expect.poll(() => existsSync(lock)).toBe(true);
    await app.close();
    expect(existsSync(lock)).toBe(false);
  }
});

test("corrupt settings are reported until acknowledged, and the app stays read-only until the user changes that", async () => {
  writeFileSync(join(directory, "state.sqlite"), "not a database".repeat(100));
  const first = await launchApp(directory, join(directory, "ssh_config"));
  await expect(first.page.getByText("Evenkeel is now read-only")).toBeVisible();
  expect(await findAccessibilityProblems(first.page)).toEqual([]);
  await first.app.close();

  const second = await launchApp(directory, join(directory, "ssh_config"));
  await expect(second.page.getByText("Evenkeel is now read-only")).toBeVisible();
  await second.page.getByRole("button", { name: "Acknowledge" }).click();
  await expect(second.page.getByText("Evenkeel is now read-only")).toBeHidden();
  await second.page.getByRole("navigation").getByRole("button", { name: "Settings" }).click();
  await expect(second.page.getByRole("switch", { name: /read-only mode/i })).toBeChecked();
  await second.app.close();
});

test("a core that cannot start reports the reason, and starts once the cause is fixed", async () => {
  // Creates a directory where the state database should be.
  const blockingPath = join(directory, "state.sqlite", "x");
  mkdirSync(blockingPath, { recursive: true });
  const { app, page } = await launchApp(directory, join(directory, "ssh_config"));
  await expect(page.getByText("state.sqlite cannot be read")).toBeVisible();
  rmSync(join(directory, "state.sqlite"), { recursive: true });
  await expect(page.getByText("background process has stopped")).toBeHidden({ timeout: 40_000 });
  await expect(page.getByRole("button", { name: "Add a cluster" })).toBeVisible();
  await app.close();
});

test("names an older process that holds the data, and upgrades the data once that has gone", async () => {
  writeFileSync(join(directory, "preferences.json"), JSON.stringify({ ...defaultPreferences, colours: "dark" }));
  const older = tryAcquireLock(join(directory, "journal.lock"), "older");
  const { app, page } = await launchApp(directory, join(directory, "ssh_config"));
  await expect(page.getByText(`An older Evenkeel (process ${process.pid}`).first()).toBeVisible();
  older.release();
  await expect(page.getByRole("button", { name: "Add a cluster" })).toBeVisible({ timeout: 40_000 });
  await expect(page.getByText("An older Evenkeel")).toBeHidden();
  expect(readRecord(directory, "preferences")).toMatchObject({ colours: "dark" });
  await app.close();
});
