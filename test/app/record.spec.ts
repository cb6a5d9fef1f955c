// What the incident's page and the PDF say afterwards, compared with what was done to a real cluster.
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test, type Page } from "@playwright/test";
import { checkLabRequirements, startLab } from "../../tools/lab/start-lab";
import { exportReportAs } from "../../tools/demo/navigation";
import { checkAllAppearances } from "./appearance";
import { type LaunchedApp, launchApp, saveScreenshot } from "./launch";

const patient = { timeout: 120_000 };

interface Site extends LaunchedApp {
  readonly lab: Awaited<ReturnType<typeof startLab>>;
  readonly runCli: (...args: string[]) => Promise<{ readonly code: number; readonly out: string }>;
}

/** Starts a lab, adds the clusters of its first host and opens the app on them. */
async function useSite(recipe: string, use: (site: Site) => Promise<void>): Promise<void> {
  const skipReason = checkLabRequirements(recipe);
  test.skip(skipReason !== null, skipReason ?? "");
  test.setTimeout(540_000);
  const lab = await startLab(recipe);
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-record-"));
  const runCli: Site["runCli"] = (...args) =>
    new Promise((resolve) => {
      const all = ["out/main/cli.cjs", ...args, "--data", directory, "--ssh-config", lab.sshConfigPath];
      execFile(process.execPath, all, (error, stdout, stderr) =>
        resolve({ code: Number(error?.code ?? 0), out: stdout === "" ? stderr : stdout }),
      );
    });
  try {
    await runCli("add", lab.hosts[0]?.name ?? "", "--no-start-check");
    const { app, page } = await launchApp(directory, lab.sshConfigPath);
    try {
      await use({ lab, app, page, runCli });
    } finally {
      await saveScreenshot(page, `record-${recipe}-last`);
      await app.close();
    }
  } finally {
    await lab.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

async function exportAs({ app, page }: Site, menu: string, format: string, name: string): Promise<string> {
  const path = join(process.cwd(), "artifacts/screens", name);
  await app.evaluate(({ dialog }, filePath) => {
    dialog.showSaveDialog = () => Promise.resolve({ canceled: false, filePath });
  }, path);
  if (menu === "Report") await exportReportAs(page, format);
  else {
    await page.getByRole("button", { name: menu, exact: true }).click();
    await page.getByRole("menuitem", { name: `Export ${format}` }).click();
  }
  await expect(page.getByText(`Saved to ${path}`)).toBeVisible(patient);
  return path;
}

/** Prints the PDF for a reader of the test's artifacts, and returns the same report as text. */
async function exportReport(site: Site, name: string): Promise<string> {
  await exportAs(site, "Report", "PDF", `${name}.pdf`);
  return readFileSync(await exportAs(site, "Report", "Markdown", `${name}.md`), "utf8");
}

function open(page: Page, name: string): Promise<void> {
  return page.getByRole("navigation").getByRole("button", { name }).first().click();
}

test("a forced failover after a power cut confirms the outage, in the incident and in the report", () =>
  useSite("postgresql", async (site) => {
    const { lab, page, runCli } = site;
    const [{ name }] = JSON.parse((await runCli("status", "--json")).out).clusters;
    const psql = (sql: string): string => `runuser -u postgres -- psql -qAtc "${sql}"`;
    await open(page, name);
    await lab.run("p1", `cd /; ${psql("create table sold (id int)")}`);
    await page.evaluate(async () => {
      const fleet = await window.evenkeel.request["fleet:read"](undefined);
      for (const { clusterId } of fleet.value) await window.evenkeel.request["cluster:refresh"]({ clusterId });
    });
    const senders = `$(${psql("select pid from pg_stat_replication")})`;
    await lab.run(
      "p1",
      `cd /; kill -STOP ${senders}; for id in $(seq 19); do ${psql("insert into sold values ($id)")}; done; sync`,
    );
    const beforeCutMs = Date.now();
    await lab.faults.switchOff("p1");

    const plan = async () =>
      JSON.parse((await runCli("recover", name, "failover-on-attestation", "p2", "--dry-run", "--json")).out);
    await expect(page.getByText("p1 is probably down.").first()).toBeVisible(patient);
    await expect.poll(async () => (await plan()).outcome, patient).toBe("planned");
    const { fingerprint } = (await plan()).plan;
    const run = await runCli("recover", name, "failover-on-attestation", "p2", "--fingerprint", fingerprint);
    expect(run.code, run.out).toBe(0);
    await lab.faults.switchOn("p1");
    await expect.poll(async () => (await runCli("runs", name)).out, patient).toMatch(/[Ff]ence.*done|done.*[Ff]ence/);

    await open(page, "Incidents");
    await expect(page.getByRole("table", { name: "Incidents" }).getByRole("button")).toHaveCount(1);
    await page.getByRole("button", { name: /^p1 went down/ }).click();
    // Without the start check, p1 may be seen running before its fence arrives.
    const sentence =
      /p1 went down; no writes for about [^;]+; (p1 returned as a second leader for [^;]+; )?(at least )?19 commits lost\./;
    await expect.soft(page.locator(".incident-title")).toHaveText(sentence, { timeout: 45_000 });
    const firstEvent = page.getByRole("region", { name: "Timeline" }).getByRole("listitem").first();
    await expect.soft(firstEvent).toContainText("p1 is probably down.");
    await checkAllAppearances(page, "record-incident");
    await exportAs(site, "Export", "PDF", "record-incident.pdf");
    const { incidents } = JSON.parse((await runCli("incidents", "--json")).out);
    // The last good poll is at most one polling interval older than the cut.
    expect.soft(incidents[0].began.atMs).toBeGreaterThan(beforeCutMs - 30_000);

    await open(page, name);
    const report = await exportReport(site, "record-power-cut");
    expect.soft(report).toMatch(sentence);
    expect.soft(report).toMatch(/One outage of .* lost (at least )?19 commits\./);
    expect.soft(report).not.toMatch(/could not be confirmed|outside incidents|Reason: —/);
  }));

test("a stopped platform is calm, starts from its button, and leaves no incident", () =>
  useSite("patroni", async (site) => {
    const { page, runCli } = site;
    const { clusters } = JSON.parse((await runCli("status", "--json")).out);
    const { name } = clusters.find(({ engine }) => engine === "patroni");
    const stop = await runCli("platform", "stop", name, "--confirm", "stop platform");
    expect(stop.code, stop.out).toBe(0);
    await expect(page.getByRole("heading", { name: "2 clusters are stopped" })).toBeVisible(patient);
    await expect.soft(page.getByRole("main")).not.toContainText(/Likely cause|critical/);
    await saveScreenshot(page, "record-stopped-fleet");
    expect.soft(await runCli("check", name)).toMatchObject({ code: 1, out: expect.stringContaining("Stopped by ") });
    expect.soft((await runCli("status")).out.match(/ stopped .*Stopped by /g)).toHaveLength(2);

    await open(page, name);
    await expect(page.getByRole("heading", { name: /^Stopped by \S+ at / })).toBeVisible(patient);
    await checkAllAppearances(page, "record-stopped-health");
    await page.getByRole("button", { name: "Start the platform…" }).click();
    await page.getByLabel("Confirmation").fill("start platform", patient);
    await page.getByRole("button", { name: "Start the platform", exact: true }).click();
    await expect(page.getByText(/^Start the platform: done/)).toBeVisible({ timeout: 240_000 });
    await expect.poll(async () => (await runCli("status")).out, patient).not.toMatch(/stopped by/i);

    expect.soft(JSON.parse((await runCli("incidents", "--json")).out).incidents).toEqual([]);
    await open(page, "Fleet");
    const report = await exportReport(site, "record-platform-stop");
    expect(report).toContain("No outages in 2 clusters. 2 clusters were stopped as planned.");
  }));
