// Charts, maps, lists and the target picker respond to the user.
import { expect as expectPage } from "@playwright/test";
import { aroundAll, expect, it } from "vitest";
import type { Assessment } from "../../contract/model/assessment";
import { buildClusterSummary } from "../../main/fleet/inventory/summary";
import { formatDatetimeLocalValue } from "../../renderer/charts/time-model";
import type { ClusterPage as Tab } from "../../renderer/state/route";
import {
  choosePeriod,
  findActionsButton,
  findPageContent,
  findPeriodPicker,
  openPage,
} from "../../tools/demo/navigation";
import { getGalleryTimeMs } from "../../tools/gallery/clock";
import { buildFrameUrl, withGallery } from "../../tools/gallery/open-gallery";
import { platformOptions } from "../../tools/gallery/screenshots";
import { buildManyServers } from "../../tools/bench/cluster-tabs";
import { buildCaseAssessment, buildCaseCluster } from "../../tools/gallery/recorded-fleet";
import { findAccessibilityProblems } from "./accessibility";

const see = expectPage.configure({ timeout: 60_000 });
let page, address;

aroundAll((runTests) =>
  withGallery(
    async (...gallery) => {
      [page, address] = gallery;
      await page.setViewportSize({ width: 1280, height: 800 });
      await runTests();
    },
    { clock: "real" },
  ),
);

async function open(clusterId: string, tab: Tab, options = {}): Promise<void> {
  const planRequest = { language: "en", colours: "light", clusterIds: [clusterId], run: null, ...options };
  await page.goto(buildFrameUrl(address, planRequest, { kind: "cluster", clusterId, page: tab }));
  await findPageContent(page).locator("section").first().waitFor();
}

/** Delivers an assessment to the open page, as the core does after a poll. */
async function deliver(assessment: Assessment): Promise<void> {
  const row = buildClusterSummary(buildCaseCluster(assessment.clusterId), assessment, null);
  await page.evaluate(
    (json) => {
      const [assessed, summary] = JSON.parse(json) as unknown[];
      const frame = window as unknown as { given: Record<string, unknown>; tell(name: string, told: unknown): void };
      frame.given["cluster:read"] = assessed;
      frame.tell("cluster:changed", summary);
    },
    JSON.stringify([assessment, row]),
  );
}

it("the topology selects a server and opens its logs", async () => {
  await open("postgresql/healthy", "overview");
  await see(page.getByRole("heading", { name: "Healthy" })).toBeVisible();
  const panel = page.getByRole("region", { name: "Selected server" });
  await see(panel).toContainText("writes stop until an operator fails over to pg-2");
  await see(page.getByRole("group", { name: "Leader, redundancy and backups" })).toBeInViewport({ ratio: 1 });
  await page.getByRole("region", { name: "Topology" }).getByRole("button", { name: "pg-3" }).press("Enter");
  await see(panel.getByRole("heading", { level: 2 })).toHaveText("pg-3");
  await see(panel.getByRole("button", { name: "Switch over to pg-3…" })).toBeVisible();
  await panel.getByRole("button", { name: "More" }).click();
  await page.getByRole("menuitem", { name: "Logs of pg-3" }).click();
  await see(page.locator(".log-member").first()).toHaveText("pg-3");
});

it("Activity explains a slowdown in the chosen period and on the chosen server", async () => {
  await open("postgresql/healthy", "activity");
  const sentence = page.locator(".verdict");
  await see(sentence).toContainText(/On pg-1, transactions took about \d+ times as long.*order_items_order_id_idx/);
  await see(page.getByRole("table", { name: "Running statements" }).getByRole("row").nth(1)).toContainText(
    /order_id = \?11.*was 0\.4/,
  );
  await see(page.getByRole("table", { name: "Changes" })).toContainText("CREATE INDEX");
  await see(page.getByRole("figure")).toHaveCount(0);
  const chart = page.getByRole("application", { name: /^Period/ });
  await chart.dragTo(chart, { sourcePosition: { x: 200, y: 80 }, targetPosition: { x: 60, y: 80 } });
  await see(sentence).toContainText("pg-1 finished about 1,300 transactions a second");
  await chart.press("Escape");
  await see(sentence).toContainText("Likely cause");
  await choosePeriod(page, "Last 6 hours");
  await see(chart).toContainText("Not recorded");
  await page.getByRole("combobox", { name: "Server", exact: true }).selectOption("pg-2");
  await see(sentence).toContainText("pg-2 finished");
});

it("Activity shows a limit, and offers to cancel the statements of a culprit", async () => {
  await open("postgresql/healthy", "activity");
  const healthy = buildCaseAssessment("postgresql/healthy", getGalleryTimeMs() + 1);
  await page.evaluate(async (clusterId) => {
    const period = { fromMs: Date.now() - 3_600_000, untilMs: Date.now() };
    const { value } = await window.evenkeel.request["activity:read"]({ clusterId, window: period });
    window.given["activity:read"] = { ...value, state: "suffering" };
  }, healthy.clusterId);
  const code = "assess/RequestsSlow";
  const subject = { kind: "member", member: "pg-1" };
  const offer = healthy.recoveries.find(({ action }) => action.includes("cancel"));
  const limit = {
    kind: "mysql/limit.keys",
    subject: "shop.events.id",
    used: 999,
    limit: 1_000,
    forecast: { inMs: 2e8 },
  };
  await deliver({
    ...healthy,
    cycle: healthy.cycle + 1,
    findings: [
      {
        code,
        subject,
        level: "degraded",
        facts: { culprit: "checkout", member: "pg-1" },
        evidence: [],
        firstSeenAt: healthy.takenAt,
        explainedBy: null,
      },
    ],
    recoveries: [
      { ...offer, answers: [code], objections: [], targets: [{ target: "checkout (pg-1)", objections: [] }] },
    ],
    limits: { fullest: [limit], unread: [] },
  });
  await see(page.getByRole("table", { name: "Limits" })).toContainText(/shop.events.id.*99%Reached in about 2 d/);
  await see(page.getByTitle("Cancel the statements of checkout")).toBeVisible();
  expect(await findAccessibilityProblems(page)).toEqual([]);
  await page.getByTitle("Cancel the statements of checkout").click();
  await see(findActionsButton(page)).toHaveAttribute("aria-current", "page");
});

it("a job's menu opens its plan", async () => {
  await open("flink/healthy", "jobs");
  await page.getByRole("button", { name: "Actions for count" }).click();
  await page.getByRole("menuitem", { name: /^Take a savepoint/ }).click();
  await see(findActionsButton(page)).toHaveAttribute("aria-current", "page");
  await see(page.getByRole("heading", { name: /^Take a savepoint/ })).toBeVisible();
});

async function usePeriod(): Promise<void> {
  const enterHoursAgo = (label: string, hours: number) =>
    page.getByLabel(label, { exact: true }).fill(formatDatetimeLocalValue(getGalleryTimeMs() - hours * 3_600_000));
  const show = page.getByRole("button", { name: "Show this period" });
  const line = page.getByRole("figure", { name: "Connections" }).locator(".chart-line").first();
  const countPoints = async () => (await line.getAttribute("d"))!.split("L").length;
  await choosePeriod(page, "Other…");
  await enterHoursAgo("Until", 48);
  for (const [hours, refused] of [
    [47, "Until"],
    [240, "From"],
  ] as const) {
    await enterHoursAgo("From", hours);
    await show.click();
    await see(page.getByLabel(refused, { exact: true })).toHaveAttribute("aria-invalid", "true");
  }
  await enterHoursAgo("From", 51);
  await page.screenshot({ path: "artifacts/gallery/metrics-period.png" });
  await show.click();
  // Three hours in steps of ten minutes, with both ends.
  await see.poll(countPoints).toBe(19);
  const label = (await findPeriodPicker(page).textContent())!;
  for (const tab of ["Health", "Logs", "Backups", "Metrics"]) {
    await openPage(page, tab);
    await see(findPeriodPicker(page)).toHaveText(label);
  }
  await see.poll(countPoints).toBe(19);
  await choosePeriod(page, "Last hour");
  await see.poll(countPoints).toBeGreaterThan(19);
}

it("charts follow the period, zoom together and lead to the logs", async () => {
  await open("postgresql/healthy", "overview");
  await page.keyboard.press("Control+k");
  await page.getByRole("dialog").getByRole("textbox").fill("charts");
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("Enter");
  const chart = page.getByRole("figure", { name: "Connections" });
  await see(chart.locator(".chart-line")).toHaveCount(3);
  await see(page.getByRole("figure")).toHaveCount(12);
  await see(page.getByRole("tab", { selected: true })).toHaveText("Activity");
  await see(page.getByRole("heading", { name: "Metrics" })).toBeInViewport();
  const measureOverhangPx = async () =>
    Math.abs((await chart.locator(".time-plot").boundingBox())!.width - (await chart.boundingBox())!.width);
  await see.poll(measureOverhangPx).toBeLessThan(1.5);

  await usePeriod();
  await page.getByRole("button", { name: "pg-1", exact: true }).click();
  await see(chart.locator(".chart-line")).toHaveCount(2);

  const path = chart.locator(".chart-line").first();
  const whole = await path.getAttribute("d");
  const start = page.getByRole("slider", { name: "Start of the zoomed period" });
  await start.press("ArrowRight");
  await see(start).toHaveAttribute("aria-valuenow", "1");
  await see(page.getByRole("button", { name: "Reset zoom" })).toBeVisible();
  await start.press("Home");
  await see(page.getByRole("button", { name: "Reset zoom" })).toBeHidden();
  const handle = (await start.boundingBox())!;
  await page.mouse.move(handle.x + 4, handle.y + 10);
  await page.mouse.down();
  await page.mouse.move(handle.x + 600, handle.y + 10, { steps: 4 });
  await page.mouse.up();
  await see(page.getByRole("button", { name: "Reset zoom" })).toBeVisible();
  await see.poll(async () => (await path.getAttribute("d"))!.split("L").length).toBeLessThan(whole!.split("L").length);

  await chart.getByRole("application").press("ArrowRight");
  await see(chart.locator(".chart-tip")).toBeVisible();
  await chart.getByRole("application").blur();

  await chart.locator(".time-plot").hover();
  await see(chart.locator("circle")).toHaveCount(2);
  await see(chart.getByText("Click for the logs at this time")).toBeVisible();
  // The tooltips of all charts follow the pointer.
  await see.poll(() => page.locator(".chart-tip:visible").count()).toBeGreaterThan(1);
  await page.screenshot({ path: "artifacts/gallery/metrics-zoomed.png" });
  await chart.locator(".time-plot").click();
  await see(page.getByRole("tab", { selected: true })).toHaveText("Logs");
  await see(page.getByText(/^Historical view as of /)).toBeVisible();
});

it("2,000 topics and 200 brokers can be searched and sorted", async () => {
  await open("kafka/healthy", "consistency");
  const small = buildCaseAssessment("kafka/healthy", getGalleryTimeMs());
  const topics = Array.from({ length: 2_000 }, (_, at) => ({
    topic: `topic-${at}`,
    states: at === 1_234 ? `33${"2".repeat(18)}` : "3".repeat(20),
  }));
  const amount = (value: number) => ({ state: "known", value, unit: "count", evidence: "" }) as const;
  const shares = Array.from({ length: 200 }, (_, at) => ({
    member: `k${at}`,
    amount: amount(at === 7 ? 400 : 150 + (at % 60)),
  }));
  await deliver({
    ...small,
    consistency: { ...small.consistency, partitions: { topics, details: [], evidence: "" } },
    balances: [{ ...small.balances[0]!, shares, verdict: "skewed" }],
  });
  const selected = page.getByRole("region", { name: "Selected partition" }).getByRole("heading");
  await see(selected).toHaveText("topic-1234-2");
  expect(await page.locator(".cells .cell").count()).toBeLessThan(1_000);
  await page.getByRole("group", { name: /^Partition map/ }).press("ArrowLeft");
  await see(selected).toHaveText("topic-1234-1");

  await page.getByRole("tab", { name: "Activity" }).click();
  const list = page.getByRole("group", { name: "Topics", exact: true });
  await list.scrollIntoViewIfNeeded();
  await see(list.getByRole("rowheader").first()).toHaveText("topic-0");
  expect(await list.getByRole("rowheader").count()).toBeLessThan(50);
  for (const _direction of ["ascending", "descending"])
    await list.getByRole("button", { name: "Under-replicated" }).click();
  await see(list.getByRole("rowheader").first()).toHaveText("topic-1234");
  await list.locator("..").getByRole("searchbox").fill("topic-1999");
  await see(list.getByRole("rowheader")).toHaveText(["topic-1999"]);

  await page.getByRole("tab", { name: "Balance" }).click();
  await see(page.getByRole("heading", { name: "Leader partitions: 1 of 200 out of balance" })).toBeVisible();
  await see(page.getByText("Distribution of 200 values")).toBeVisible();
  await see(page.getByRole("rowheader").first()).toHaveText("k7");
  await page.screenshot({ path: "artifacts/gallery/balance-200.png" });
  expect(await findAccessibilityProblems(page)).toEqual([]);
});

it("Recovery asks before automatic failover, and picks a target", async () => {
  await open("postgresql/healthy", "recovery");
  await page.getByText("Automatic recovery").first().click();
  const mode = page.getByRole("radiogroup", { name: /^Fail over when/ });
  await mode.getByText("On", { exact: true }).click();
  const dialog = page.getByRole("dialog", { name: /^Turn on automatic failover/ });
  await dialog.getByRole("button", { name: "Cancel" }).click();
  await see(dialog).toBeHidden();
  await see(mode.getByRole("radio", { name: "Off" })).toBeChecked();
  // The gallery refuses to change settings, so a request would have shown its refusal.
  await see(page.getByText("Something went wrong")).toHaveCount(0);

  const offer = page.locator('[data-action="postgresql/switchover"]');
  await offer.locator("input:visible").fill("3");
  await page.getByRole("option", { name: "pg-3" }).click();
  expect(await findAccessibilityProblems(page)).toEqual([]);
  await offer.getByRole("button", { name: "Switch over to pg-3" }).click();
  await see(page.getByRole("heading", { name: "Switch over to pg-3" })).toBeVisible();
});

it("the Actions menu opens one plan at a time", async () => {
  await open("postgresql/healthy", "balance");
  const choose = async (...items: string[]): Promise<void> => {
    await findActionsButton(page).click();
    for (const name of items) await page.getByRole("menuitem", { name, exact: true }).click();
    await see(page.getByRole("menu")).toBeHidden();
  };
  await see(page.getByRole("tab")).toHaveText([
    "Health",
    "Balance",
    "Consistency",
    "Activity",
    "Logs",
    "Backups",
    "Settings",
  ]);
  await choose("Switch over", "Switch over to pg-3…");
  await see(page.getByRole("heading", { name: "Switch over to pg-3" })).toBeVisible();
  await findActionsButton(page).click();
  await see(page.getByRole("menuitem", { name: /restart/i })).toHaveText(["Restart"]);
  await page.getByRole("menuitem", { name: "Restart" }).click();
  await see(page.getByRole("menuitem", { name: /^Restart (all servers|pg-2)/ })).toHaveCount(2);
  await page.keyboard.press("Escape");
  await see(page.getByRole("menu")).toBeHidden();
  // Another choice replaces the plan under review.
  await choose("Automatic recovery");
  await see(page.getByRole("radiogroup", { name: /^Fail over when/ })).toBeInViewport();
  await see(page.getByRole("heading", { name: "Switch over to pg-3" })).toBeHidden();
  await findActionsButton(page).click();
  await page.getByRole("menuitem", { name: "Switch over", exact: true }).click();
  expect(await findAccessibilityProblems(page)).toEqual([]);
});

it("the balancer's options are checked, and approved only as planned", async () => {
  await open("hdfs/healthy-uneven", "balance");
  const estimate = page.getByRole("region", { name: "Space used on the DataNodes" });
  await see(estimate).toContainText("At least 4 s at 10 MiB/s per server.");
  const plan = estimate.getByRole("button", { name: /^Start the balancer/ });
  await estimate.getByLabel("Threshold").fill("0");
  await see(estimate).toContainText("must be a whole number from 1 to 100");
  await see(plan).toBeDisabled();
  await estimate.getByLabel("Threshold").fill("5");
  await plan.click();
  const approve = page.locator(".approval").getByRole("button", { name: /^Start the balancer/ });
  const threshold = page.getByRole("region", { name: "Options" }).getByLabel("Threshold");
  await see(threshold).toHaveValue("5");
  await see(approve).toBeEnabled();
  // A value that is not in the plan must not be approved.
  await threshold.fill("7");
  await see(approve).toBeDisabled();
  await page.getByRole("button", { name: "Update plan" }).click();
  await see(approve).toBeEnabled();
  await see(page.getByRole("main")).toContainText("balancer -threshold 7");
});

it("a running move shows its progress and can be paused", async () => {
  await open("hdfs/balancing", "balance");
  const running = buildCaseAssessment("hdfs/balancing", Date.now());
  const move = { ...running.moves![0]!, leftBytes: 2 ** 30, first: { atMs: 0, leftBytes: 2 ** 32 }, leftMs: 7_200_000 };
  await deliver({ ...running, moves: [move] });
  const moves = page.getByRole("region", { name: "Data being moved" });
  await see(moves).toContainText("75%, 1 GiB to go, about 2 h left");
  expect(await findAccessibilityProblems(page)).toEqual([]);
  await moves.getByRole("button", { name: "Pause" }).click();
  await see(page.getByRole("heading", { name: /^Stop the balancer on/ })).toBeVisible();
});

it("a list of 200 servers scrolls and filters", async () => {
  await open("redis-cluster/healthy", "servers");
  await deliver(buildManyServers(200));
  const table = page.getByRole("table", { name: "Servers" });
  await table.getByRole("rowgroup").press("End");
  await see(table.getByRole("rowheader").last()).toHaveText("r200");
  expect(await table.getByRole("rowheader").count()).toBeLessThan(30);
  await page.screenshot({ path: "artifacts/gallery/servers-200.png" });
  expect(await findAccessibilityProblems(page)).toEqual([]);
  await page.getByRole("searchbox").fill("r137");
  await see(table.getByRole("rowheader")).toHaveText(["r137"]);
});

it("the platform leads to the cluster that caused a fault", async () => {
  await open("hdfs/zookeeper-lost", "overview", platformOptions);
  await see(
    page.getByRole("alert").filter({ hasText: "Likely cause: coordination (ZooKeeper) is critical" }),
  ).toContainText("Affected: datalake.");
  await page
    .getByRole("navigation")
    .getByRole("button", { name: /^Platform/ })
    .click();
  await see(page.getByRole("img", { name: "datalake relies on coordination." })).toBeVisible();
  expect(await findAccessibilityProblems(page)).toEqual([]);
  await page.getByRole("button", { name: "Open coordination" }).click();
  await see(page.getByRole("heading", { level: 1 })).toHaveText("coordination");
});

it("Activity asks before it reads statements", async () => {
  await open("postgresql/primary-killed", "activity");
  await see(page.getByRole("region", { name: /^May Evenkeel read/ })).toBeVisible();
});

it("a chosen chart is drawn, or says why it has no values", async () => {
  await open("kafka/healthy-2", "metrics");
  await page.getByRole("button", { name: "Choose charts" }).click();
  await page.getByRole("checkbox", { name: /^Bytes in/ }).check();
  await see(page.getByRole("figure", { name: "Bytes in" }).locator(".chart-line")).toHaveCount(3);
  await open("kafka/healthy", "metrics");
  await page.getByRole("button", { name: "Choose charts" }).click();
  await page.getByRole("checkbox", { name: /^Bytes out/ }).check();
  await see(page.getByRole("figure", { name: "Bytes out" })).toContainText("does not report this value");
});

it("a lost shard offers the start of its server", async () => {
  await open("redis-cluster/shard-gone", "overview");
  await see(page.getByRole("region", { name: "Now" }).getByRole("button", { name: /Start r1/ })).toBeVisible();
});

it("Fleet lists a recovery that started automatically", async () => {
  await page.evaluate(() => localStorage.setItem("looked-at", "1"));
  await open("postgresql/primary-killed", "recovery", { run: "done", isAutomatic: true });
  await page.getByRole("navigation").getByRole("button", { name: "Fleet" }).click();
  await see(page.getByRole("listitem").filter({ hasText: "Started automatically: " })).toContainText("orders");
  await page.screenshot({ path: "artifacts/gallery/fleet-automatic.png" });
  await page.evaluate(() => localStorage.removeItem("looked-at"));
});

it("a run that was rolled back or not verified is not shown as a success", async () => {
  await open("postgresql/primary-killed", "recovery", { run: "undone" });
  const receipt = page.getByRole("region", { name: "rolled back" });
  await see(receipt.getByRole("heading")).toHaveText(/^Rolled back: /);
  await see(receipt).not.toHaveAttribute("data-level", "ok");
  await open("postgresql/primary-killed", "recovery", { run: "done", isUnverified: true });
  const unverified = page.getByRole("region", { name: "done, not verified" });
  await see(page.getByRole("heading", { name: /^Fail over to pg-2/ })).toContainText("done, not verified");
  await see(unverified).not.toHaveAttribute("data-level", "ok");
});
