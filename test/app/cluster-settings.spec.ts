import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "@playwright/test";
import type { Cluster } from "../../contract/model/inventory";
import { findAccessibilityProblems } from "./accessibility";
import { launchApp, saveScreenshot, type LaunchedApp } from "./launch";
import { readRecord, writeRecord } from "../../tools/lab/saved-state";

test.describe.configure({ mode: "serial" });

let directory: string;
let launched: LaunchedApp;

// These settings are stored only on this computer, so no server is needed. Nothing listens at the addresses of these
// hosts.
test.beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), "evenkeel-settings-"));
  const names = ["e1", "e2"];
  const cluster: Cluster = {
    clusterId: "1",
    name: "registry",
    engine: "etcd",
    nodes: names.map((node) => ({ node, login: { host: "127.0.0.1", port: 1 } })),
    members: names.map((node) => ({ member: node, node, settings: { name: node, port: 2379, tls: true } })),
    addedAt: 0,
  };
  writeRecord(directory, "inventory", [cluster]);
  writeFileSync(join(directory, "ssh_config"), "");
  writeFileSync(join(directory, "url"), "http://127.0.0.1:1/");
  const channel = ["alerts", "add", "ops", "webhook", "--url", `file:${directory}/url`, "--cluster", "registry"];
  execFileSync(process.execPath, ["out/main/cli.cjs", ...channel, "--data", directory]);
  launched = await launchApp(directory, join(directory, "ssh_config"));
});
test.afterAll(async () => {
  await launched.app.close();
  rmSync(directory, { recursive: true, force: true });
});

/** Takes a screenshot of the dialog and expects no accessibility violations. */
async function seen(name: string): Promise<void> {
  await saveScreenshot(launched.page, name);
  expect(await findAccessibilityProblems(launched.page)).toEqual([]);
}

const kept = (): readonly Cluster[] => readRecord(directory, "inventory") as readonly Cluster[];

test("a member's discovered setting can be overridden, is shown next to the override, and can be restored", async () => {
  const { page } = launched;
  await page
    .getByRole("navigation")
    .getByRole("button", { name: /registry/ })
    .click();
  await page.getByRole("button", { name: "Connection of registry" }).click();
  const account = page.getByLabel("Service account");
  await expect(account).toHaveValue("etcd");
  await expect(page.getByRole("button", { name: "Save and refresh" })).toBeDisabled();
  await account.fill("registry");
  await page.getByRole("button", { name: "Save and refresh" }).click();
  await expect(page.getByText("Discovered value: etcd.")).toBeVisible();
  await expect.poll(() => kept()[0]?.members.map(({ settings }) => settings.account)).toEqual(["registry", undefined]);
  await seen("14-member-settings");
  await page.getByRole("button", { name: "Reset to this value" }).click();
  await page.getByRole("button", { name: "Save and refresh" }).click();
  await expect(page.getByText("Discovered value: etcd.")).toHaveCount(0);
  await expect.poll(() => kept()[0]?.members.map(({ found }) => found)).toEqual([undefined, undefined]);
});

test("shows why a service's certificate cannot be inspected", async () => {
  const { page } = launched;
  await page.getByRole("tab", { name: "Certificates" }).click();
  await expect(
    page
      .getByRole("dialog")
      .getByText(/refused the connection/)
      .first(),
  ).toBeVisible();
  await seen("14-certificates");
});

test("a cluster can be renamed, and is removed only after its name is typed", async () => {
  const { page } = launched;
  await page.getByRole("tab", { name: "Rename or remove" }).click();
  const name = page.getByLabel("Name", { exact: true });
  // Invisible characters are stored spelled out, which makes this name too long.
  await name.fill("a\u202eb".repeat(20));
  await name.press("Enter");
  await expect(name).toHaveAttribute("aria-invalid", "true");
  await name.fill("orders");
  await name.press("Enter");
  await expect(page.getByRole("heading", { name: "orders", exact: true })).toBeVisible();
  await page.getByRole("button", { name: "Connection of orders" }).click();
  await page.getByRole("tab", { name: "Rename or remove" }).click();
  await seen("14-remove-cluster");
  await page.getByLabel("Type orders to confirm").fill("order");
  await expect(page.getByRole("button", { name: "Remove from Evenkeel" })).toBeDisabled();
  await page.getByLabel("Type orders to confirm").fill("orders");
  await page.getByRole("button", { name: "Remove from Evenkeel" }).click();
  await expect(page.getByRole("dialog")).toHaveCount(0);
  await expect.poll(kept).toEqual([]);
});

test("an alert channel whose only cluster was removed says that it covers none", async () => {
  const { page } = launched;
  await page.getByRole("button", { name: /^Search/ }).click();
  await page.getByRole("dialog").getByRole("textbox").fill("webhook");
  await page
    .getByRole("dialog")
    .getByRole("button", { name: /^Alerts/ })
    .click();
  const channel = page.getByRole("group", { name: "ops" });
  await expect(channel).toContainText("Covers no cluster");
  await seen("14-channel-without-cluster");
  await channel.getByRole("button", { name: "Edit" }).click();
  await expect(page.getByRole("dialog")).toContainText("A removed cluster");
});

test("a number that is not allowed gets its error at the field, and no part of it is saved", async () => {
  const { page } = launched;
  await page.keyboard.press("Escape");
  await page.getByRole("navigation").getByRole("button", { name: "Settings" }).click();
  const interval = page.getByRole("textbox", { name: /interval/i });
  const readSaved = () =>
    page.evaluate(async () => (await window.evenkeel.request["preferences:read"](undefined)).value.cycleSeconds);
  for (const wrong of ["900", "22.5"]) {
    await interval.clear();
    await interval.pressSequentially(wrong);
    await interval.press("Enter");
    await expect(interval).toHaveAccessibleDescription(/Enter a whole number from 2 to 600/);
    expect(await readSaved()).toBe(5);
  }
  await interval.fill("12");
  await interval.press("Enter");
  await expect.poll(readSaved).toBe(12);
});
