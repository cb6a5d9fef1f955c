import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "@playwright/test";
import { checkLabRequirements, startLab } from "../../tools/lab/start-lab";
import { checkAllAppearances } from "./appearance";
import { launchApp, saveScreenshot } from "./launch";

const patient = { timeout: 120_000 };
const skipReason = checkLabRequirements("postgresql");

test("a primary whose host loses power is shown as probably down, and its button leads to the failover", async () => {
  test.skip(skipReason !== null, skipReason ?? "");
  test.setTimeout(480_000);
  const lab = await startLab("postgresql");
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-lost-host-"));
  try {
    const { app, page } = await launchApp(directory, lab.sshConfigPath);
    try {
      await page.getByRole("button", { name: "Add a cluster" }).click();
      await page.getByLabel("Any host in the cluster").fill("p2");
      await page.keyboard.press("Enter");
      await page.getByLabel("Name", { exact: true }).fill("orders", patient);
      await page.getByRole("button", { name: "Save", exact: true }).click();
      await expect(page.getByRole("button", { name: "standby", exact: true })).toHaveCount(2, patient);

      await lab.faults.switchOff("p1");
      const card = page.locator(".incident[data-level=critical]");
      await expect(card).toContainText("p1 is probably down.", patient);
      await expect(card).toContainText("cannot connect to it either");
      await saveScreenshot(page, "lost-host-1-shown");
      await expect(card.getByRole("button", { name: /^Plan: Force failover to p[23]$/ })).toBeVisible(patient);
      await checkAllAppearances(page, "lost-host-2-health");

      await page.getByRole("navigation").getByText("Fleet", { exact: true }).click();
      await expect(card).toContainText("p1 is probably down.");
      await saveScreenshot(page, "lost-host-3-fleet");
      await card.getByRole("button", { name: /^Force failover to p[23]…$/ }).click();
      await expect(page.getByText("Pre-checks")).toBeVisible(patient);
      await saveScreenshot(page, "lost-host-4-plan");
      await expect(page.getByLabel("Confirmation")).toHaveValue("");
      await expect(page.getByRole("button", { name: /^Force failover to p[23]$/ })).toBeDisabled();
    } finally {
      await app.close();
    }
  } finally {
    await lab.stop();
    rmSync(directory, { recursive: true, force: true });
  }
});
