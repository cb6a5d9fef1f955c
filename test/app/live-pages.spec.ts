// One cluster with shards and one with a leader. The gallery draws the pages of every engine from its recordings.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "@playwright/test";
import { startLab, checkLabRequirements, type Lab } from "../../tools/lab/start-lab";
import { findPageContent, openPage } from "../../tools/demo/navigation";
import { findAccessibilityProblems } from "./accessibility";
import { launchApp, saveScreenshot, type LaunchedApp } from "./launch";

const why = checkLabRequirements();
const named = (title: string): string => (why === null ? title : `${title} (skipped: ${why})`);
const clusters = [
  { title: "Redis Cluster", seed: "r1", members: 6 },
  { title: "Patroni", seed: "t1", members: 3 },
];

test.describe.configure({ mode: "serial" });
test.skip(why !== null, why ?? "");

let lab: Lab;
let launched: LaunchedApp;
let directory: string;

test.beforeAll(async () => {
  // All clusters start in parallel.
  test.setTimeout(300_000);
  lab = await startLab(["redis-cluster", "patroni"]);
  directory = mkdtempSync(join(tmpdir(), "evenkeel-app-"));
  launched = await launchApp(directory, lab.sshConfigPath);
  const { page } = launched;
  // Each Patroni server prompts for a password once, when it is first polled.
  const question = page.getByLabel(/^Database password for postgres on t\d$/).and(page.getByRole("textbox"));
  const answer = async (): Promise<void> => {
    await question.fill("postgres");
    await page.getByRole("button", { name: "Submit" }).click();
  };
  // The prompt for the next host appears as soon as the previous one is answered.
  await page.addLocatorHandler(question, answer, { noWaitAfter: true });
});

test.afterAll(async () => {
  if (why !== null) return;
  await launched.app.close();
  await lab.stop();
  rmSync(directory, { recursive: true, force: true });
});

for (const { title, seed, members } of clusters)
  test(named(`${title} is added from one host, and every page of it can be read`), async () => {
    const { page } = launched;
    await page.getByRole("button", { name: "Fleet" }).click();
    await page.getByRole("button", { name: "Add a cluster" }).click();
    await page.getByLabel("Any host in the cluster").fill(seed);
    await page.getByRole("button", { name: "Discover cluster" }).click();
    const found = page.getByRole("group", { name: new RegExp(`^Found ${title} with these servers`) });
    await found.getByLabel("Name", { exact: true }).fill(`every ${title}`);
    await found.getByRole("button", { name: "Save", exact: true }).click();
    // Waits until every member's role is known before checking the page. A busy test machine can cause a finding of its
    // own.
    await openPage(page, "Servers");
    const rows = page.getByRole("table", { name: "Servers" }).getByRole("rowheader").locator("..");
    await expect(rows).toHaveCount(members);
    await expect(rows.locator(":scope > :nth-child(2)").getByText("unknown")).toHaveCount(0);
    await page.getByRole("tab", { name: "Health" }).click();
    await saveScreenshot(page, `engine-${seed}-overview`);
    expect(await findAccessibilityProblems(page)).toEqual([]);
    for (const tab of ["Balance", "Consistency", "Activity", "Metrics", "Servers", "Logs", "Actions"]) {
      await openPage(page, tab);
      await expect(findPageContent(page).locator("h2, figure, table").first()).toBeVisible();
      await saveScreenshot(page, `engine-${seed}-${tab.toLowerCase()}`);
      expect(await findAccessibilityProblems(page)).toEqual([]);
    }
  });
