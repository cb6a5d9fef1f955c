import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, writeFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { expect, test, type Page } from "@playwright/test";
import { drillTargets } from "../../tools/drill/targets";
import { buildMysqlCommand } from "../../tools/lab/clusters/mysql-host";
import { checkLabRequirements, startLab, type Lab } from "../../tools/lab/start-lab";
import { findPageContent, openPage } from "../../tools/demo/navigation";
import { checkAllAppearances } from "./appearance";
import { connectToRedis, startCountingClient, type CountingClient } from "./counting-client";
import { launchApp, saveScreenshot, type LaunchedApp } from "./launch";
import { declineStartCheck } from "./start-check";

const patient = { timeout: 90_000 };
const lacksPdfReader = spawnSync("pdftotext", ["-v"]).error === undefined ? null : "pdftotext is not installed";

const { postgresql, mariadb } = drillTargets;
const subjects = [
  {
    recipe: "postgresql",
    ...postgresql,
    countScript:
      "for file in pg_wal/0*; do /usr/lib/postgresql/15/bin/pg_waldump $file 2>&1 || true; done | grep -c COMMIT",
  },
  {
    recipe: "mariadb",
    ...mariadb,
    countScript: "mysqlbinlog ./* | grep -c ^COMMIT",
    // A semi-synchronous primary acknowledges nothing that its replicas lack, until it times out.
    prepare: async (lab: Lab) => {
      await mariadb.prepare(lab);
      await lab.run("ma1", buildMysqlCommand("SET GLOBAL rpl_semi_sync_master_enabled = OFF"));
    },
  },
  {
    recipe: "redis-replication",
    hosts: ["g1", "g2", "g3"],
    connect: connectToRedis,
    keptScript: "redis-cli keys '*'",
    countScript: String.raw`redis-check-rdb dump.rdb | sed -n 's/.* \([0-9]*\) keys read/\1/p'`,
    // Only a master that syncs every write can show after a power cut what it had acknowledged.
    prepare: async (lab: Lab) => {
      const script = `redis-cli -e config set appendonly yes appendfsync always && redis-cli -e config rewrite
        while redis-cli info persistence | grep -qE '^aof_rewrite_(in_progress|scheduled):1'; do sleep 0.2; done`;
      for (const { name } of lab.hosts) await lab.run(name, script);
    },
  },
];
type Subject = (typeof subjects)[number];

async function listMissing(lab: Lab, { keptScript }: Subject, host: string, { acknowledged }: CountingClient) {
  const kept = new Set((await lab.run(host, keptScript)).split("\n").map(Number));
  return acknowledged.filter((id) => !kept.has(id));
}

async function waitForWrites({ acknowledged }: CountingClient, count: number): Promise<void> {
  const wanted = acknowledged.length + count;
  await expect.poll(() => acknowledged.length, patient).toBeGreaterThanOrEqual(wanted);
}

/** For a loss, the replicas are cut off a few writes earlier. Otherwise they have every write when the power goes. */
async function cutPower(lab: Lab, subject: Subject, client: CountingClient, losesWrites: boolean): Promise<void> {
  const [leader, ...replicas] = subject.hosts;
  await waitForWrites(client, 10);
  if (losesWrites) {
    await lab.faults.partition([leader], replicas);
    await waitForWrites(client, 7);
  }
  await client.between(async () => {
    for (const replica of losesWrites ? [] : replicas)
      await expect.poll(() => listMissing(lab, subject, replica, client), patient).toEqual([]);
    await lab.faults.switchOff(leader);
  });
}

async function addCluster(page: Page, host: string): Promise<void> {
  await page.getByRole("button", { name: "Add a cluster" }).click();
  await page.getByLabel("Any host in the cluster").fill(host);
  await page.keyboard.press("Enter");
  await page.getByLabel("Name", { exact: true }).fill("orders", patient);
  await page.getByRole("button", { name: "Save", exact: true }).click();
  const countPolls = () =>
    page.evaluate(async () => {
      const [row] = (await window.evenkeel.request["fleet:read"](undefined)).value;
      return row && (await window.evenkeel.request["cluster:read"]({ clusterId: row.clusterId })).value?.cycle;
    });
  await expect.poll(async () => (await countPolls()) ?? 0, patient).toBeGreaterThan(1);
}

const laptop = { width: 1366, height: 768 };

/** Approves the plan that a recommended button has opened. A refusal shows no plan, and so fails the test. */
async function approvePlan(page: Page, title: string, review: () => Promise<void>): Promise<void> {
  const [field, approve] = [page.getByLabel("Confirmation"), page.getByRole("button", { name: title, exact: true })];
  await expect(page.getByRole("term").filter({ hasText: "Data at risk" })).toBeVisible(patient);
  // A way back that interrupts no client is approved with a click. A failover never is.
  const isFailover = /^(Force failover|Promote)/.test(title);
  if (isFailover || (await field.isVisible())) {
    await expect(field).toHaveValue("");
    await expect(approve).toBeDisabled();
    await field.pressSequentially("orders");
  }
  if (isFailover) await expect(page.getByLabel(/^I have confirmed that \w+ is off$/)).toBeVisible();
  for (const statement of await page.locator(".approval").getByRole("checkbox").all()) {
    await expect(approve).toBeDisabled();
    await statement.check();
  }
  await review();
  await approve.click();
  await expect(page.getByRole("region", { name: title }).getByRole("region", { name: /^done/ })).toBeVisible(patient);
}

/** Records each state that the top of Health passes through. */
async function watchSteps(page: Page) {
  const recorder = await page.evaluateHandle(() => {
    const states = new Map<string, { level: string; titles: string; doneCount: number; text: string }>();
    const timer = setInterval(() => {
      const now = document.querySelector<HTMLElement>("[aria-label=Now]");
      const titles = [...now.querySelectorAll(".checklist p.strong")].map((one) => one.textContent).join(" ");
      const doneCount = now.querySelectorAll("[data-state=done]").length;
      states.set(`${doneCount} ${now.innerText}`, { level: now.dataset.level, titles, doneCount, text: now.innerText });
    }, 100);
    return { states, timer };
  });
  return () => recorder.evaluate(({ states, timer }) => (clearInterval(timer), [...states.values()]));
}

/** Saves the lost commits, and counts them in the file with the server's own tool. */
async function saveLostCommits(
  page: Page,
  lab: Lab,
  { hosts: [leader], countScript }: Subject,
  title: string,
): Promise<{ path: string; count: number }> {
  await page.getByRole("button", { name: `${title}…` }).click(patient);
  await approvePlan(page, title, () => saveScreenshot(page, `lost-host-save-${leader}`));
  const saved = page
    .getByRole("region", { name: "Next steps" })
    .getByText(/^Lost writes saved/)
    .first();
  const [path] = /\/var\/lib\/\S+/.exec(await saved.innerText());
  await expect(page.getByRole("button", { name: `${title}…` })).toBeHidden(patient);
  await saveScreenshot(page, `lost-host-saved-${leader}`);
  expect((await lab.run(leader, `stat -c %a ${path}`)).trim()).toBe("600");
  return {
    path,
    count: Number(await lab.run(leader, `cd "$(dirname ${path})" && tar -xzf ${path} && ${countScript}`)),
  };
}

async function exportIncident({ app, page }: LaunchedApp): Promise<string> {
  const path = test.info().outputPath("incident.pdf");
  await app.evaluate(({ dialog }, filePath) => {
    dialog.showSaveDialog = () => Promise.resolve({ canceled: false, filePath });
  }, path);
  await page.getByRole("button", { name: "Export", exact: true }).click();
  await page.getByRole("menuitem", { name: "Export PDF" }).click();
  await expect(page.getByText(`Saved to ${path}`)).toBeVisible(patient);
  return execFileSync("pdftotext", [path, "-"], { encoding: "utf8" }).normalize("NFKC").replace(/\s+/g, " ");
}

async function followButtons(
  launched: LaunchedApp,
  lab: Lab,
  subject: Subject,
  client: CountingClient,
  losesWrites: boolean,
) {
  const { page } = launched;
  const [leader] = subject.hosts;
  const name = `lost-host-${subject.recipe}-${losesWrites ? "loss" : "none"}`;
  const showsAllAppearances = subject.recipe === "postgresql" && losesWrites;
  const takePicture = (step: string) =>
    (showsAllAppearances ? checkAllAppearances : saveScreenshot)(page, `${name}-${step}`);
  const reviewPlan = (step: string) => async () => {
    const steps = page.getByRole("region", { name: "Steps", exact: true });
    const count = parseInt(await steps.getByRole("heading").innerText());
    await expect(steps.locator(".step-command")).toHaveCount(count);
    await expect(page.locator(".approval")).toBeInViewport({ ratio: 1 });
    await takePicture(step);
  };
  await page.setViewportSize(laptop);
  await addCluster(page, subject.hosts[1]);
  await declineStartCheck(page);
  await cutPower(lab, subject, client, losesWrites);
  const oldLeaderCount = client.acknowledged.length;

  const alarm = page.getByRole("region", { name: "Now" });
  await expect(alarm).toContainText(`${leader} is probably down`, patient);
  await expect(alarm).toContainText(new RegExp(`cannot write. ${leader} was the (primary|master|source)`));
  await expect(alarm).toContainText("cannot connect to it either");
  await expect(alarm.getByRole("button", { name: /(Force failover to|Promote) / })).toBeVisible(patient);
  await takePicture("1-health");
  await page.getByRole("navigation").getByText("Fleet", { exact: true }).click();
  const card = page.getByRole("region", { name: "orders" });
  await expect(card).toContainText(`${leader} is probably down`);
  const failover = card.getByRole("button", { name: /(Force failover to|Promote) / });
  const title = (await failover.innerText()).replace("…", "");
  await failover.click();
  await approvePlan(page, title, reviewPlan("2-plan"));

  const successor = title.split(" ").at(-1);
  const steps = page.getByRole("region", { name: "Next steps" });
  await expect(steps.getByRole("listitem").nth(0)).toContainText(`Point applications at ${successor}`, patient);
  await expect(steps.getByRole("listitem").nth(1)).toContainText(`Bring the host ${leader} back`);
  await saveScreenshot(page, `${name}-3-checklist`);
  client.pointAt(lab.host(successor).address);
  await steps.getByRole("button", { name: "Mark as done" }).click(patient);
  await expect(steps.getByRole("listitem").nth(0)).toHaveAttribute("data-state", "done");
  await page.getByRole("tab", { name: "Health" }).click();
  await expect(alarm.getByRole("heading")).toHaveText(`${successor} has replaced ${leader}.`, patient);
  await expect(alarm).toContainText("Clients are served again", patient);
  await takePicture("3-health");
  const stopWatching = await watchSteps(page);
  await waitForWrites(client, 5);
  await lab.faults.healPartitions();
  await lab.faults.switchOn(leader);

  const wayBack = steps.getByRole("button", { name: new RegExp(`^(Rejoin|Rewind|Rebuild) ${leader}`) });
  await expect(wayBack).toHaveCount(1, patient);
  const isRedis = subject.recipe === "redis-replication";
  const saveTitle = `Save the lost ${isRedis ? "writes" : "commits"} of ${leader}`;
  if (losesWrites) await expect(steps).toContainText(saveTitle, patient);
  const seen = await stopWatching();
  expect
    .soft([...new Set(seen.map(({ titles }) => titles))])
    .toEqual([
      `Point applications at ${successor}. Bring the host ${leader} back. Save lost writes. Rejoin ${leader}.`,
    ]);
  const doneCounts = seen.map(({ doneCount }) => doneCount);
  expect.soft(doneCounts, "no step reopens").toEqual(doneCounts.toSorted());
  expect
    .soft(seen.filter(({ level, text }) => level === "unknown" || /Start |slot|pg_waldump|mysqlbinlog/.test(text)))
    .toEqual([]);
  writeFileSync(`artifacts/screens/${name}-steps.json`, JSON.stringify(seen, null, 1));
  await takePicture("4-way-back");
  const saved = losesWrites ? await saveLostCommits(page, lab, subject, saveTitle) : null;
  const returnTitle = (await wayBack.innerText(patient)).replace("…", "");
  await wayBack.click();
  await approvePlan(page, returnTitle, async () => {
    await expect(findPageContent(page)).not.toContainText(`Only ${leader} has the lost`);
    await reviewPlan("5-plan")();
  });
  await expect(page.getByRole("button", { name: "Acknowledge" })).toBeHidden();
  await expect(steps).toContainText("The cluster is healthy", patient);
  await saveScreenshot(page, `${name}-6-healthy`);

  await client.stop();
  const lostCount = (await listMissing(lab, subject, successor, client)).length;
  expect(lostCount > 0).toBe(losesWrites);
  if (saved !== null) expect(saved.count).toBeGreaterThanOrEqual(isRedis ? oldLeaderCount : lostCount);
  await page.getByRole("button", { name: "View the incident" }).click();
  const pdf = await exportIncident(launched);
  await saveScreenshot(page, `${name}-7-incident`);
  expect.soft(pdf).toContain(`Resolved. ${leader} went down;`);
  if (saved !== null) {
    // Redis writes another snapshot before it rejoins. The files of the other engines have not changed since.
    const archives = (await lab.run(leader, `ls -t ${dirname(dirname(saved.path))}/*/${basename(saved.path)}`)).trim();
    expect(archives.split("\n").slice(isRedis ? 1 : 0)).toEqual([saved.path]);
    expect.soft(pdf.replaceAll(/[ -]/g, "")).toContain(archives.split("\n")[0].replaceAll("-", ""));
  }
  const claims = new Set(
    pdf.match(/Nothing was lost|(?:At least )?\d+ \w+ (?:was|were) lost|not known whether \w+ \w+ lost/g),
  );
  const unit = isRedis ? "keys" : "transactions";
  expect([...claims], pdf).toEqual([losesWrites ? `${lostCount} ${unit} were lost` : "Nothing was lost"]);
}

const cleanUps: (() => Promise<unknown>)[] = [];
test.afterEach(async () => {
  const failures: unknown[] = [];
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp().catch((error: unknown) => failures.push(error));
  expect(failures).toEqual([]);
});

// Each engine counts its lost writes in its own way. The account of a failover without a loss is the same for all.
for (const subject of subjects)
  for (const losesWrites of subject === subjects[0] ? [true, false] : [true])
    test(`${subject.recipe}: the recommended buttons lead from a power cut to a healthy cluster and a PDF that counts ${losesWrites ? "the lost writes" : "no loss"}`, async () => {
      const skipReason = checkLabRequirements(subject.recipe) ?? lacksPdfReader;
      test.skip(skipReason !== null, skipReason ?? "");
      test.setTimeout(540_000);
      const lab = await startLab(subject.recipe);
      const directory = mkdtempSync(join(tmpdir(), "evenkeel-lost-host-"));
      cleanUps.push(
        () => lab.stop(),
        () => rm(directory, { recursive: true, force: true }),
      );
      await subject.prepare(lab);
      const launched = await launchApp(directory, lab.sshConfigPath);
      const client = startCountingClient(subject.connect, lab.host(subject.hosts[0]).address);
      cleanUps.push(
        () => launched.app.close(),
        () => client.stop(),
        () => saveScreenshot(launched.page, "lost-host-last"),
      );
      await followButtons(launched, lab, subject, client, losesWrites);
    });

test("adding a cluster offers the start check, and automatic failover waits for it", async () => {
  const skipReason = checkLabRequirements("postgresql");
  test.skip(skipReason !== null, skipReason ?? "");
  test.setTimeout(300_000);
  const lab = await startLab("postgresql");
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-lost-host-"));
  cleanUps.push(
    () => lab.stop(),
    () => rm(directory, { recursive: true, force: true }),
  );
  const { app, page } = await launchApp(directory, lab.sshConfigPath);
  cleanUps.push(() => app.close());
  await addCluster(page, "p2");
  const mode = page.getByRole("radiogroup", { name: /^Fail over when/ });
  const dialog = page.getByRole("dialog", { name: /^Turn on automatic failover/ });
  const openSettings = async () => {
    await page.getByRole("tab", { name: "Health" }).click();
    await openPage(page, "Actions");
    await page.locator('[data-control="automatic"]').click();
  };

  const install = "Install the start check on all servers";
  await expect(page.getByRole("button", { name: install, exact: true })).toBeFocused(patient);
  await checkAllAppearances(page, "start-check-plan");
  await page.getByRole("button", { name: "Cancel" }).click();
  const risk = page.getByText("The start check is missing or outdated on");
  await risk.scrollIntoViewIfNeeded();
  await checkAllAppearances(page, "start-check-missing");
  await page.getByRole("tab", { name: "Health" }).click();
  const warning = page.getByText("The start check is not installed on").first();
  await expect(warning).toBeVisible(patient);
  await saveScreenshot(page, "start-check-warning");

  await openSettings();
  await mode.getByText("On", { exact: true }).click();
  await expect(dialog).toContainText("The start check prevents that.");
  await checkAllAppearances(page, "start-check-offer");
  await dialog.getByRole("button", { name: "Review the start check" }).click();
  await approvePlan(page, install, () => Promise.resolve());
  await expect(page.locator('[data-control="automatic"]')).not.toContainText(/\boff\b/i, patient);

  await openSettings();
  await expect(mode.getByRole("radio", { name: "On" })).toBeChecked();
  await expect(risk).toBeHidden();
  await mode.getByText("Off", { exact: true }).click();
  await expect(mode.getByRole("radio", { name: "Off" })).toBeChecked();
  await mode.getByText("On", { exact: true }).click();
  await expect(dialog.getByRole("button", { name: /^Turn on/ })).toHaveText(["Turn on"]);
  await dialog.getByRole("button", { name: "Cancel" }).click();

  await page.getByRole("button", { name: "Connection of orders" }).click();
  await page.getByRole("tab", { name: "Rename or remove" }).click();
  const remnant = page.getByRole("listitem").filter({ hasText: "The start check on p2" });
  await expect(remnant).toBeVisible(patient);
  await saveScreenshot(page, "start-check-remnants");
  await remnant.getByRole("button", { name: "Remove…" }).click();
  await expect(page.getByRole("heading", { name: "Remove the start check from p2" })).toBeVisible(patient);
});
