// Runs a first-time user's complete workflow in the real window.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test, type Page } from "@playwright/test";
import { runRecoveryInUi } from "../../tools/demo/walkthrough";
import { installDebian, killServer } from "../live/installations/postgresql-site";
import { startSite, siteSkipReason } from "../live/installations/site";
import { exportReportAs } from "../../tools/demo/navigation";
import { findAccessibilityProblems } from "./accessibility";
import { launchApp, saveScreenshot } from "./launch";
import { declineStartCheck } from "./start-check";
import { findServers } from "./reading";

const patient = { timeout: 120_000 };
const sudoPassword = "correct horse";

test("stock Debian PostgreSQL with an account whose sudo asks for a password: add, kill the primary, fail over, rejoin, export", async () => {
  test.skip(siteSkipReason !== null, siteSkipReason ?? "");
  test.setTimeout(600_000);
  const site = await startSite();
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-new-user-"));
  try {
    const [first, second] = site.hosts;
    const cluster = await installDebian(site);
    await site.addLogin("ops", "ALL=(ALL) ALL");
    await site.runOnAll(`echo 'ops:${sudoPassword}' | chpasswd`);
    const { app, page } = await launchApp(directory, site.writeSshConfig("nobody"));
    const capture = (step: string): Promise<void> => saveScreenshot(page, `new-user-${step}`);
    try {
      await answerSudoPrompts(page);
      await addCluster(page, second.name, capture);
      await declineStartCheck(page);
      await checkPreflight(page, capture);

      await expect(findServers(page, "standby")).toHaveCount(2, patient);
      await capture("4-healthy");
      await killServer(cluster, first);
      await expect(page.getByRole("heading", { name: /^No server accepts writes/ })).toBeVisible(patient);
      await capture("5-critical");
      await runRecoveryInUi(page, `Fail over to ${second.name}`, () => capture("6-failover"));
      const rejoin = `Rejoin ${first.name} as a standby`;
      await page.getByRole("button", { name: `${rejoin}…` }).click();
      await expect(page.getByText("Pre-checks")).toBeVisible(patient);
      await page.getByLabel("Confirmation").pressSequentially("demo");
      await capture("7-rejoin");
      await page.getByRole("button", { name: rejoin, exact: true }).click();
      await expect(page.getByText("Pre-checks")).toBeHidden(patient);
      await site.run(second, cluster.buildSql("INSERT INTO t VALUES (4711)"));
      await site.waitFor(first, cluster.buildSql("SELECT n FROM t"), "4711");
      await expect(page.getByRole("region", { name: "done and verified" }).first()).toBeVisible(patient);
      await page.getByRole("tab", { name: "Health" }).click();
      await expect(findServers(page, "standby")).toHaveCount(2, patient);
      await capture("8-recovered");

      const path = join(directory, "report.html");
      await app.evaluate(({ dialog }, filePath) => {
        dialog.showSaveDialog = () => Promise.resolve({ canceled: false, filePath });
      }, path);
      await exportReportAs(page, "HTML");
      await expect(page.getByText(`Saved to ${path}`)).toBeVisible(patient);
      const report = readFileSync(path, "utf8");
      for (const text of ["Fail over", "Rejoin as standby"]) expect(report).toContain(text);
      for (const secret of [sudoPassword, "k33l", "sup3r"]) expect(report).not.toContain(secret);
    } finally {
      await capture("last");
      await app.close();
    }
  } finally {
    await site.close();
    rmSync(directory, { recursive: true, force: true });
  }
});

async function answerSudoPrompts(page: Page): Promise<void> {
  const prompt = page.getByRole("dialog", { name: /sudo/ });
  await page.addLocatorHandler(
    prompt,
    async () => {
      await prompt.locator("input[type=password]").fill(sudoPassword);
      await page.keyboard.press("Enter");
    },
    { noWaitAfter: true },
  );
}

async function addCluster(page: Page, host: string, capture: (step: string) => Promise<void>): Promise<void> {
  await page.getByRole("button", { name: "Add a cluster" }).click();
  await page.getByLabel("Any host in the cluster").fill(host);
  await page.getByLabel("User (optional)").fill("ops");
  await page.keyboard.press("Enter");
  await expect(page.getByText(/^Found PostgreSQL.* with these servers: \w+, \w+, \w+$/)).toBeVisible(patient);
  await page.getByLabel("Name", { exact: true }).fill("demo");
  await capture("1-found");
  await page.getByRole("button", { name: "Save", exact: true }).click();
}

async function checkPreflight(page: Page, capture: (step: string) => Promise<void>): Promise<void> {
  await expect(page.getByRole("heading", { name: "demo" })).toBeVisible(patient);
  await capture("2-added");
  await page.getByRole("navigation").getByRole("button", { name: "Readiness" }).click();
  await page.getByRole("button", { name: /^Recovery would work/ }).click(patient);
  const dialog = page.getByRole("dialog", { name: /Recovery would work/ });
  await dialog.getByRole("button", { name: "Check the recoveries" }).click();
  await expect(dialog.getByRole("listitem").first()).toBeVisible(patient);
  await capture("3-preflight");
  for (const name of ["Fail over", "Rejoin as standby"])
    await expect(dialog.getByRole("listitem", { name, exact: true })).toContainText("Would work");
  expect(await findAccessibilityProblems(page)).toEqual([]);
  await dialog.getByRole("button", { name: "Close" }).click();
  await page.goBack();
}
