import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "@playwright/test";
import { findAccessibilityProblems } from "../../test/app/accessibility";
import { launchApp, saveScreenshot, type LaunchedApp } from "../../test/app/launch";
import { startLab, checkLabRequirements, type Lab } from "../lab/start-lab";
import { approvePlan, waitForReceipt } from "./approve";

const why = checkLabRequirements("kafka");
const name = "events";
const rebalance = "Rebalance partitions across all brokers";

test.describe.configure({ mode: "serial" });
test.skip(why !== null, why ?? "");

let lab: Lab;
let launched: LaunchedApp;
let directory: string;

test.beforeAll(async () => {
  lab = await startLab("kafka");
  directory = mkdtempSync(join(tmpdir(), "evenkeel-app-"));
  launched = await launchApp(directory, lab.sshConfigPath);
  launched.page.setDefaultTimeout(60_000);
});

test.afterAll(async () => {
  await saveScreenshot(launched.page, "kafka-end");
  await launched.app.close();
  await lab.stop();
  rmSync(directory, { recursive: true, force: true });
});

test("Balance shows a topic that was created on two of the three brokers", async () => {
  const { page } = launched;
  await page.getByRole("button", { name: "Add a cluster" }).click();
  await page.getByLabel("Any host in the cluster").fill("k2");
  await page.getByRole("button", { name: "Discover cluster" }).click();
  await page.getByLabel("Name", { exact: true }).fill(name);
  await page.getByRole("button", { name: "Save", exact: true }).click();
  await page.getByRole("navigation").getByRole("button", { name }).click();
  await page.getByRole("tab", { name: "Balance" }).click();
  await expect(page.getByRole("heading", { name: "Balanced", exact: true })).toBeVisible();

  const tool = (script: string): string =>
    `/opt/kafka/bin/kafka-${script}.sh --bootstrap-server k3:9092 --topic clicks`;
  await lab.run("k3", `${tool("topics")} --create --replica-assignment ${Array(9).fill("2:3,3:2").join(",")}`);
  await lab.run("k3", `head -c 60M /dev/urandom | base64 -w 10000 | ${tool("console-producer")}`);
  await expect(page.getByRole("heading", { name: /out of balance$/ })).toBeVisible();
  await saveScreenshot(page, "kafka-balance-uneven");
});

test("a throttled rebalance shows its progress, pauses, resumes and evens out the brokers", async () => {
  const { page } = launched;
  const openBalance = () => page.getByRole("tab", { name: "Balance" }).click();
  const moves = page.getByRole("region", { name: "Data being moved" });
  await page.getByLabel("Throttle").fill("1");
  await page.getByLabel("Partitions per batch").fill("10");
  await page.locator(".estimate").getByRole("button", { name: rebalance }).click();
  await expect(page.getByText("Throttle replication to 1 MiB/s per broker").first()).toBeVisible();
  await approvePlan(page, name, rebalance, "kafka-rebalance");
  await openBalance();
  await expect(moves).toContainText("to go");
  await moves.getByRole("button", { name: "Pause" }).click();
  await expect(moves).toContainText("paused");
  await saveScreenshot(page, "kafka-balance-moving");
  expect(await findAccessibilityProblems(page)).toEqual([]);

  await moves.getByRole("button", { name: "Remove the replication throttle" }).click({ timeout: 180_000 });
  await approvePlan(page, name, "Remove the replication throttle", "kafka-unthrottle");
  await waitForReceipt(page);
  await openBalance();
  await moves.getByRole("button", { name: "Resume" }).click();
  await approvePlan(page, name, rebalance, "kafka-resume");
  await waitForReceipt(page);
  await openBalance();
  await expect(page.getByRole("heading", { name: "Balanced", exact: true })).toBeVisible();
  await expect(moves).toBeHidden();
  await saveScreenshot(page, "kafka-balance-even");
});

test("Consistency shows the partitions that a stopped broker affects", async () => {
  const { page } = launched;
  await page.getByRole("tab", { name: "Consistency" }).click();
  await lab.faults.kill("k1", "kafka");
  await expect(page.locator('.cells [data-state="under-replicated"]').first()).toBeVisible();
  await expect(page.getByRole("region", { name: "Selected partition" })).toContainText("k1");
  await saveScreenshot(page, "kafka-consistency");
});
