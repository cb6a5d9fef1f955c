import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import type { CDPSession, Page } from "@playwright/test";
import type { Assessment, ClusterSummary } from "../../contract/model/assessment";
import type { NamedMetric } from "../../contract/model/health";
import { buildClusterSummary } from "../../main/fleet/inventory/summary";
import { getGalleryTimeMs } from "../gallery/clock";
import { buildFrameUrl, withGallery } from "../gallery/open-gallery";
import { listFleetClusterIds } from "../gallery/options";
import { buildCaseAssessment, buildCaseCluster } from "../gallery/recorded-fleet";
import { openPage } from "../demo/navigation";
import { computeMedian } from "./measure";
import { readPerformanceMetric } from "./real-app";

const openClusterId = "redis-cluster/healthy";
const other = "postgresql/healthy";
const serverCount = 20;

/**
 * Measures the cost of the real UI in its own window. Uses the CPU time of the main thread, so that other load on the
 * machine does not affect the result.
 */
export async function benchWindow(times: number): Promise<void> {
  const { start, whole } = measureBundleKiB();
  console.log(
    `\nThe window: ${start} KiB of code at its start, gzip (${whole} KiB including the code that is loaded on demand)`,
  );
  await withGallery(async (page, address) => {
    // Only CPU time is measured, so allow a long timeout for slow machines.
    page.setDefaultTimeout(180_000);
    const cost = await page.context().newCDPSession(page);
    await cost.send("Performance.enable", { timeDomain: "threadTicks" });
    const clusterIds = listFleetClusterIds(openClusterId, true);
    const frameOptions = { language: "en", colours: "light", clusterIds, run: null };

    // Assess every cluster in advance, because assessment is the core's work and must not count against the window.
    for (const one of clusterIds) buildCaseAssessment(one, getGalleryTimeMs());
    const startedAt = performance.now();
    await page.goto(buildFrameUrl(address, frameOptions, { kind: "fleet" }));
    await page.getByRole("table", { name: "Clusters" }).getByRole("row").nth(3).waitFor();
    const tookMs = Math.round(performance.now() - startedAt);
    // After this attribute is set, the gallery frame has reached its initial route and does not navigate again.
    await page.locator("[data-drawn]").waitFor({ state: "attached" });
    const hosts = clusterIds.reduce((sum, one) => sum + buildCaseCluster(one).nodes.length, 0);
    console.log(`  fleet of ${clusterIds.length} clusters with ${hosts} hosts: first rows after ${tookMs} ms`);

    // Use the keyboard, because off-screen rows get their height only when scrolled into view and would shift under the
    // mouse.
    await page
      .getByRole("row")
      .getByRole("button", { name: buildCaseCluster(openClusterId).name, exact: true })
      .press("Enter");
    await page.getByRole("tab", { name: "Balance", exact: true }).waitFor();
    console.log(`  with one cluster open, CPU time of the window, medians:`);
    for (const [what, clusterId] of [
      ["no event arrives", null],
      ["another cluster was polled", other],
      [`the open one was polled, ${serverCount} servers`, openClusterId],
    ] as const) {
      const spentMs = await measureUpdates(page, cost, clusterId, times);
      console.log(`    ${what}: ${computeMedian(spentMs).toFixed(1)} ms`);
    }
    const before = await countNodesAndListeners(page, cost);
    const tabs = ["Balance", "Consistency", "Metrics", "Servers", "Logs", "Actions", "Health"];
    for (let turn = 0; turn < times; turn += 1) for (const name of tabs) await openPage(page, name);
    const after = await countNodesAndListeners(page, cost);
    console.log(
      `  pages opened and closed ${times * tabs.length} times: nodes ${before.nodes} before, ${after.nodes} after; listeners ${before.listeners}, ${after.listeners}`,
    );
  });
}

/** Returns the gzipped size of the scripts that `index.html` loads, and of all scripts. */
function measureBundleKiB(): { readonly start: number; readonly whole: number } {
  const directory = "out/renderer";
  const page = readFileSync(join(directory, "index.html"), "utf8");
  const assets = readdirSync(join(directory, "assets")).filter((name) => name.endsWith(".js"));
  const computeGzipKiB = (names: readonly string[]): number =>
    Math.round(
      names.reduce((sum, name) => sum + gzipSync(readFileSync(join(directory, "assets", name))).length, 0) / 1024,
    );
  return { start: computeGzipKiB(assets.filter((name) => page.includes(name))), whole: computeGzipKiB(assets) };
}

/**
 * Sends the UI a series of readings with every metric changed, waits for each to render, and returns the CPU time of
 * each.
 */
async function measureUpdates(
  page: Page,
  cost: CDPSession,
  clusterId: string | null,
  times: number,
): Promise<readonly number[]> {
  const spentMs: number[] = [];
  for (let turn = 0; turn < times; turn += 1) {
    const assessment = clusterId === null ? null : buildChangedAssessment(clusterId, turn);
    const row = clusterId === null ? null : buildClusterSummary(buildCaseCluster(clusterId), assessment, null);
    await page.evaluate(
      ([assessed, told]) => {
        if (assessed !== null) Object.assign((window as unknown as BenchWindow).given, { "cluster:read": assessed });
        Object.assign(window, { told });
      },
      [assessment, row] as const,
    );
    const before = await readPerformanceMetric(cost, "TaskDuration");
    await page.evaluate(async () => {
      const { tell, told } = window as unknown as BenchWindow;
      if (told !== null) tell("cluster:changed", told);
      await new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(drawn)));
    });
    spentMs.push(((await readPerformanceMetric(cost, "TaskDuration")) - before) * 1000);
  }
  // Discard the first samples, which run before the JIT compiler has optimized the code.
  return spentMs.slice(Math.floor(times / 4));
}

/** The globals that the gallery frame and this benchmark set on `window`. */
interface BenchWindow {
  readonly tell: (name: string, told: unknown) => void;
  readonly told: ClusterSummary | null;
  readonly given: Record<string, unknown>;
}

/** Returns the recorded assessment with additional servers, and with metric values that change on every call. */
function buildChangedAssessment(clusterId: string, turn: number): Assessment {
  const assessment = buildCaseAssessment(clusterId, getGalleryTimeMs());
  const other = (figures: readonly NamedMetric[], at: number): NamedMetric[] =>
    figures.map((named) =>
      named.figure.state === "known" && typeof named.figure.value === "number"
        ? { ...named, figure: { ...named.figure, value: named.figure.value * (1 + ((turn * 7 + at) % 10) / 100) } }
        : named,
    );
  const many = <T>(rows: readonly T[], make: (row: T, at: number) => T): T[] =>
    Array.from({ length: serverCount }, (_, at) => make(rows[at % rows.length] as T, at));
  return {
    ...assessment,
    cycle: turn,
    nodes: many(assessment.nodes, (one, at) => ({ ...one, node: `h${at}`, figures: other(one.figures, at) })),
    members: many(assessment.members, (one, at) => ({
      ...one,
      member: `m${at}`,
      node: `h${at}`,
      figures: other(one.figures, at),
    })),
  };
}

async function countNodesAndListeners(
  page: Page,
  cost: CDPSession,
): Promise<{ readonly nodes: number; readonly listeners: number }> {
  await page.waitForLoadState("networkidle");
  await cost.send("HeapProfiler.collectGarbage");
  return {
    nodes: await readPerformanceMetric(cost, "Nodes"),
    listeners: await readPerformanceMetric(cost, "JSEventListeners"),
  };
}
