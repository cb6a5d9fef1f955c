import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "@playwright/test";
import { installOnSecondAddresses, writeAliases } from "../live/installations/discovery-setups";
import { startSite, siteSkipReason } from "../live/installations/site";
import { findAccessibilityProblems } from "./accessibility";
import { launchApp, saveScreenshot } from "./launch";
import { declineStartCheck } from "./start-check";
import { findServers } from "./reading";

const patient = { timeout: 120_000 };

test("an incomplete cluster is not green, and is completed by naming the host of an address", async () => {
  test.skip(siteSkipReason !== null, siteSkipReason ?? "");
  test.setTimeout(480_000);
  const site = await startSite();
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-discover-again-"));
  const [, , third] = site.hosts;
  const { app, page } = await launchApp(directory, writeAliases(site, ["prod-1", "prod-2", null]));
  try {
    await page.getByRole("button", { name: "Add a cluster" }).click();
    await page.getByLabel("Any host in the cluster").fill("prod-1");
    await page.keyboard.press("Enter");
    await expect(page.getByRole("alert")).toContainText("No supported server is running on prod-1.", patient);
    await page.getByText("Details").click();
    await expect(page.getByText(/searched for running .*PostgreSQL/)).toBeVisible();
    await saveScreenshot(page, "discovery-1-nothing");

    await installOnSecondAddresses(site);
    await page.getByRole("button", { name: "Discover cluster" }).click();
    const question = page.getByRole("combobox", { name: `Which host has the address ${third.spareAddress}?` });
    await expect(question).toBeVisible(patient);
    await page.getByLabel("Name", { exact: true }).fill("demo");
    await saveScreenshot(page, "discovery-2-incomplete");
    await page.getByRole("button", { name: "Save", exact: true }).click();
    await declineStartCheck(page);
    await expect(page.getByText(/which Evenkeel does not monitor/).first()).toBeVisible(patient);
    await saveScreenshot(page, "discovery-3-finding");

    await page.getByRole("button", { name: "Connection of demo" }).click();
    await page.getByRole("dialog").getByRole("button", { name: "Discover again" }).click();
    await question.fill(third.address, patient);
    await page.getByRole("button", { name: "Retry with these hosts" }).click();
    await expect(page.getByText(`${third.address}: new`)).toBeVisible(patient);
    await saveScreenshot(page, "discovery-4-changes");
    expect(await findAccessibilityProblems(page)).toEqual([]);
    await page.getByRole("button", { name: "Save changes" }).click();
    await expect(findServers(page, "standby")).toHaveCount(2, patient);
    expect(readFileSync(join(directory, "changes.log"), "utf8")).toContain(third.address);
  } finally {
    await saveScreenshot(page, "discovery-last");
    await app.close();
    await site.close();
    rmSync(directory, { recursive: true, force: true });
  }
});
