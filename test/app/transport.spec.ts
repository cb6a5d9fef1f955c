import { expect, test } from "@playwright/test";
import type { Cluster } from "../../contract/model/inventory";
import { openPage } from "../../tools/demo/navigation";
import { saveScreenshot } from "./launch";
import { checkAllAppearances } from "./appearance";
import { setUpAppFixture } from "./world";
import { readRecord } from "../../tools/lab/saved-state";

const world = setUpAppFixture();

const kept = (): Cluster | undefined => (readRecord(world().directory, "inventory") as Cluster[])[0];
const transportsKept = (): readonly unknown[] | undefined => kept()?.nodes.map(({ login }) => login.transport);

test("a cluster is added over a manually chosen transport, which is saved for each of its hosts", async () => {
  const { page } = world();
  await page.getByRole("button", { name: "Add a cluster" }).click();
  await expect(page.getByLabel("SSH client")).toHaveValue("auto");
  await page.getByLabel("Any host in the cluster").fill("keel-1");
  await checkAllAppearances(page, "13-transport-automatic");
  await page.getByLabel("SSH client").selectOption({ label: "System ssh" });
  await expect(page.getByText("Uses this computer's OpenSSH client")).toBeVisible();
  await page.getByRole("button", { name: "Discover cluster" }).click();
  await expect(page.getByText("Found PostgreSQL with these servers: keel-1, keel-2, keel-3")).toBeVisible();
  await page.getByLabel("Name", { exact: true }).fill("demo");
  await saveScreenshot(page, "13-transport-chosen");
  await page.getByRole("button", { name: "Save", exact: true }).click();
  await expect(page.getByRole("dialog")).toHaveCount(0);
  expect(transportsKept()).toEqual(["system", "system", "system"]);
});

test("each host shows which SSH client connects to it and why", async () => {
  const { page } = world();
  await openPage(page, "Servers");
  await expect(page.getByText("Uses the system ssh client (selected manually)")).toHaveCount(3);
  await page.getByText("Uses the system ssh client (selected manually)").last().scrollIntoViewIfNeeded();
  await checkAllAppearances(page, "13-transport-hosts");
});

test("a saved host's login settings can be changed in place using only the keyboard", async () => {
  const { page } = world();
  await page.getByRole("button", { name: "Change login for keel-2" }).focus();
  await page.keyboard.press("Enter");
  await expect(page.getByRole("dialog", { name: "Change login for keel-2" })).toBeVisible();
  const client = page.getByLabel("SSH client");
  await expect(client).toHaveValue("system");
  await expect(page.getByRole("button", { name: "Save and reconnect" })).toBeDisabled();
  await checkAllAppearances(page, "13-transport-change");
  await expect(client).toBeFocused();
  await page.keyboard.press("ArrowUp");
  await expect(client).toHaveValue("built-in");
  await expect(page.getByText("Always uses the built-in client")).toBeVisible();
  for (let tabs = 0; tabs < 5; tabs += 1) await page.keyboard.press("Tab");
  await expect(page.getByRole("button", { name: "Save and reconnect" })).toBeFocused();
  await page.keyboard.press("Enter");
  await expect(page.getByRole("dialog")).toHaveCount(0);
  await expect(page.getByText("Uses the built-in SSH client (selected manually)")).toHaveCount(1);
  await expect(page.getByText("Uses the system ssh client (selected manually)")).toHaveCount(2);
  // The focus returns to the button that opened the dialog, so the next host is one step away.
  await expect(page.getByRole("button", { name: "Change login for keel-2" })).toBeFocused();
  expect(transportsKept()).toEqual(["system", "built-in", "system"]);
});

test("changing one login setting for all hosts preserves each host's other settings", async () => {
  const { page } = world();
  await page.getByRole("button", { name: "Change login for keel-1" }).click();
  await page.getByLabel("User (optional)").fill("nobody-here");
  await page.getByRole("button", { name: "Save and reconnect" }).click();
  await expect(page.getByRole("dialog")).toHaveCount(0);
  await page.getByRole("button", { name: "Change login for keel-1" }).click();
  await expect(page.getByLabel("User (optional)")).toHaveValue("nobody-here");
  await page.getByLabel("SSH client").selectOption({ label: "Automatic" });
  await page.getByLabel("Apply to all hosts in this cluster").check();
  await page.getByRole("button", { name: "Save and reconnect" }).click();
  await expect(page.getByRole("dialog")).toHaveCount(0);
  await expect(page.getByText("Uses the built-in SSH client", { exact: true })).toHaveCount(2);
  // This user cannot log in, so the page shows the configured transport and labels it as configured.
  const asConfigured = "Not connected. Last attempt: Uses the built-in SSH client";
  await expect(page.getByText(asConfigured, { exact: true })).toHaveCount(1);
  expect(transportsKept()).toEqual([undefined, undefined, undefined]);
  expect(kept()?.nodes.map(({ login }) => login.user)).toEqual(["nobody-here", undefined, undefined]);
});
