import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test, type Page } from "@playwright/test";
import { launchApp, saveScreenshot, type LaunchedApp } from "../../test/app/launch";
import { startLab, checkLabRequirements, type Lab } from "../lab/start-lab";

const why = checkLabRequirements("hadoop");
const name = "lab-hdfs";

test.describe.configure({ mode: "serial" });
test.skip(why !== null, why ?? "");

let lab: Lab;
let launched: LaunchedApp;
let directory: string;

test.beforeAll(async () => {
  lab = await startLab("hadoop");
  directory = mkdtempSync(join(tmpdir(), "evenkeel-app-"));
  launched = await launchApp(directory, lab.sshConfigPath);
  launched.page.setDefaultTimeout(60_000);
});

test.afterAll(async () => {
  await saveScreenshot(launched.page, "hadoop-end");
  await launched.app.close();
  await lab.stop();
  rmSync(directory, { recursive: true, force: true });
});

test("HDFS, YARN and ZooKeeper are found from one host", async () => {
  const { page } = launched;
  await page.getByRole("button", { name: "Add a cluster" }).click();
  await page.getByLabel("Any host in the cluster").fill("n1");
  await page.getByRole("button", { name: "Discover cluster" }).click();
  const keep = page.getByRole("button", { name: "Save all 3" });
  await expect(keep).toBeVisible();
  await saveScreenshot(page, "hadoop-1-found");
  await keep.click();
  await page.getByRole("navigation").getByRole("button", { name }).click();
  await expect(page.getByRole("row", { name: /n1:namenode active/ })).toBeVisible();
  await saveScreenshot(page, "hadoop-2-healthy");
});

test("after the active NameNode is killed, shows which NameNode took over and why", async () => {
  const { page } = launched;
  await lab.faults.kill("n1", "hadoop-hdfs-namenode");
  await expect(page.getByRole("row", { name: /n2:namenode active/ })).toBeVisible();
  await expect(page.getByRole("heading", { name: /^n1:namenode is not running. n2:namenode is active/ })).toBeVisible();
  await saveScreenshot(page, "hadoop-3-killed");
  await page.getByRole("tab", { name: "Logs" }).click();
  await expect(page.getByRole("log")).toBeVisible();
  await saveScreenshot(page, "hadoop-4-logs");
  await page.getByLabel("Only recognised messages").check();
  await expect(page.getByText(/^A failover started/)).toBeVisible();
  await saveScreenshot(page, "hadoop-4-why");
});

test("the finding's recovery button restarts the killed NameNode as the standby", async () => {
  const { page } = launched;
  await page.getByRole("tab", { name: "Health" }).click();
  await recover(page, "Restart n1:namenode", "5-start");
  await page.getByRole("tab", { name: "Health" }).click();
  await expect(page.getByRole("row", { name: /n1:namenode standby/ })).toBeVisible();
});

test("a DataNode is decommissioned", async () => {
  const { page } = launched;
  await page.getByRole("tab", { name: "Recoveries" }).click();
  await saveScreenshot(page, "hadoop-6-offers");
  await page.locator('[data-action="hdfs/empty-datanode"] input:visible').fill("n3");
  await page.getByRole("option", { name: "n3:datanode" }).click();
  await recover(page, "Decommission n3:datanode", "7-decommission");
  await page.getByRole("tab", { name: "Health" }).click();
  await expect(page.getByRole("row", { name: /n3:datanode decommissioned/ })).toBeVisible();
  await saveScreenshot(page, "hadoop-8-decommissioned");
});

test("the report includes all of these events", async () => {
  const { app, page } = launched;
  const path = test.info().outputPath("report.html");
  await app.evaluate(({ dialog }, chosen) => {
    dialog.showSaveDialog = () => Promise.resolve({ canceled: false, filePath: chosen });
  }, path);
  await page.getByRole("button", { name: "Report", exact: true }).click();
  await page.getByRole("menuitem", { name: "Export HTML" }).click();
  await expect(page.getByText(`Saved to ${path}`)).toBeVisible();
  for (const told of ["n1:namenode is not running", "hadoop-hdfs-namenode", "refreshNodes", "Decommissioned"])
    expect(readFileSync(path, "utf8")).toContain(told);
});

async function recover(page: Page, title: string, pictureName: string): Promise<void> {
  await page.getByRole("button", { name: title }).first().click();
  await expect(page.getByText("Pre-checks")).toBeVisible();
  const confirmation = page.getByLabel("Confirmation");
  if (await confirmation.isVisible()) await confirmation.pressSequentially(name);
  await saveScreenshot(page, `hadoop-${pictureName}-plan`);
  await page.getByRole("button", { name: title, exact: true }).click();
  await page.getByLabel("What you checked").fill("as planned", { timeout: 120_000 });
  await saveScreenshot(page, `hadoop-${pictureName}-done`);
  await page.getByRole("button", { name: "Acknowledge" }).click();
}
