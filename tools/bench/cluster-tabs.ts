import type { CDPSession, Page } from "@playwright/test";
import type { Assessment } from "../../contract/model/assessment";
import type { ObservedMetric } from "../../contract/model/metric";
import { buildClusterSummary } from "../../main/fleet/inventory/summary";
import { buildFrameUrl, withGallery } from "../gallery/open-gallery";
import { buildCaseAssessment, buildCaseCluster } from "../gallery/recorded-fleet";
import { computeMedian } from "./measure";
import { readPerformanceMetric } from "./real-app";
import { measureScrolling } from "./scrolled";

const pagesByName = {
  Balance: "balance",
  Consistency: "consistency",
  Activity: "activity",
  Metrics: "metrics",
  Servers: "servers",
  Logs: "logs",
  Actions: "recovery",
  Health: "overview",
  Jobs: "jobs",
} as const;
type PageName = keyof typeof pagesByName;
const tabs = (Object.keys(pagesByName) as PageName[]).filter((name) => name !== "Jobs");
/** Long enough for a tab to load its history and draw it. */
const settleMs = 700;
const historyLines = "figure .chart-line";

interface GalleryWindow {
  readonly given: Record<string, unknown>;
  go(route: object): void;
  tell(name: string, payload: unknown): void;
}

/**
 * Builds a Redis Cluster of `count` servers by repeating those of a recording. Only the first servers have a metric
 * history.
 */
export function buildManyServers(count: number): Assessment {
  const small = buildCaseAssessment("redis-cluster/healthy", Date.now());
  const repeat = <T>(rows: readonly T[], rename: (row: T, name: string) => T): T[] =>
    Array.from(
      { length: rows.length === 0 ? 0 : count },
      (_, at) => rows[at] ?? rename(rows[at % rows.length] as T, `r${at + 1}`),
    );
  const { consistency } = small;
  return {
    ...small,
    nodes: repeat(small.nodes, (one, node) => ({ ...one, node })),
    members: repeat(small.members, (one, name) => ({ ...one, member: name, node: name })),
    balances: small.balances.map((one) => ({
      ...one,
      shares: repeat(one.shares, (share, member) => ({ ...share, member })),
    })),
    recoveries: small.recoveries.map((one) => ({
      ...one,
      targets: repeat(one.targets, (own, target) => ({ ...own, target })),
    })),
    consistency: {
      ...consistency,
      witnesses: consistency.witnesses.map((one) => ({
        ...one,
        witnesses: repeat(one.witnesses, (own, member) => ({ ...own, member })),
      })),
      tables: consistency.tables.map((one) => ({
        ...one,
        rows: repeat(one.rows, (row, subject) => ({ ...row, subject })),
      })),
    },
  };
}

/**
 * Returns the result of the next simulated poll, in which every rate, ratio and duration of every server and host has
 * changed.
 */
function varyReading(assessment: Assessment, turn: number): Assessment {
  const vary = <T extends { readonly figures: readonly { readonly figure: ObservedMetric }[] }>(row: T): T => ({
    ...row,
    figures: row.figures.map(({ figure, ...named }) => ({
      ...named,
      figure:
        figure.state === "known" && typeof figure.value === "number" && /second|ratio|duration/.test(figure.unit)
          ? { ...figure, value: figure.value * (1 - (turn % 7) / 50) }
          : figure,
    })),
  });
  return {
    ...assessment,
    cycle: turn,
    takenAt: Date.now(),
    members: assessment.members.map(vary),
    nodes: assessment.nodes.map(vary),
  };
}

/** Parses a poll result in the page in advance, so that its transfer is not measured. */
function prepareReading(page: Page, assessment: Assessment): Promise<void> {
  return page.evaluate(
    (json) => {
      const { given } = window as unknown as GalleryWindow;
      [given["cluster:read"], given["row"]] = JSON.parse(json) as unknown[];
    },
    JSON.stringify([assessment, buildClusterSummary(buildCaseCluster(assessment.clusterId), assessment, null)]),
  );
}

/** Delivers the prepared poll result, and returns how often a line of a history chart was added, removed or changed. */
function deliverReading(page: Page): Promise<number> {
  return page.evaluate(async (selector) => {
    const readLines = [...document.querySelectorAll(selector)];
    let changes = 0;
    const observer = new MutationObserver((records) => void (changes += records.length));
    for (const line of readLines) observer.observe(line, { attributes: true });
    const frame = window as unknown as GalleryWindow;
    frame.tell("cluster:changed", frame.given["row"]);
    await new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(drawn)));
    observer.disconnect();
    return changes + readLines.filter((line) => !line.isConnected).length;
  }, historyLines);
}

/** Follows a link inside the page, because Playwright's search for a control would count as the page's CPU time. */
export async function openTab(page: Page, name: PageName): Promise<void> {
  await page.evaluate(
    (wanted) => (window as unknown as GalleryWindow).go({ ...history.state, page: wanted }),
    pagesByName[name],
  );
  await page.waitForTimeout(settleMs);
}

export async function measureCpuMs(session: CDPSession, work: () => Promise<unknown>): Promise<number> {
  const before = await readPerformanceMetric(session, "TaskDuration");
  await work();
  return 1_000 * ((await readPerformanceMetric(session, "TaskDuration")) - before);
}

/**
 * Measures how fast each tab of a cluster opens, shows a new poll result and scrolls in the real window. Times are CPU
 * time of the page's main thread, which other processes hardly affect. Frame rates need an idle machine.
 */
export async function benchClusterTabs(label: string, assessment: Assessment, times: number): Promise<void> {
  await withGallery(
    async (page, address) => {
      const { clusterId } = assessment;
      await page.setViewportSize({ width: 1280, height: 800 });
      const frameOptions = { language: "en", colours: "light", clusterIds: [clusterId], run: null };
      await page.goto(buildFrameUrl(address, frameOptions, { kind: "cluster", clusterId, page: "overview" }));
      await page.getByRole("tab", { name: "Balance" }).waitFor();
      const session = await page.context().newCDPSession(page);
      await session.send("Performance.enable", { timeDomain: "threadTicks" });
      await prepareReading(page, varyReading(assessment, 0));
      await deliverReading(page);
      await page
        .getByText(new RegExp(`${assessment.members.length} (servers|processes)`))
        .first()
        .waitFor();
      const openMs = new Map(tabs.map((name) => [name, [] as number[]]));
      // The first round loads the code of each tab and is not counted.
      for (let round = 0; round <= times; round += 1)
        for (const name of tabs) {
          const spentMs = await measureCpuMs(session, () => openTab(page, name));
          if (round > 0) openMs.get(name)?.push(spentMs);
        }
      console.log(
        `\nThe tabs of ${label}, medians of ${times}. Targets: open 200 ms, reading 16 ms, no line redrawn, 60 frames a second.`,
      );
      for (const name of tabs) {
        await openTab(page, name);
        const readingMs: number[] = [];
        let redraws = 0;
        for (let turn = 1; turn <= times; turn += 1) {
          await prepareReading(page, varyReading(assessment, turn));
          readingMs.push(await measureCpuMs(session, async () => void (redraws += await deliverReading(page))));
        }
        const lineCount = await page.locator(historyLines).count();
        console.log(
          `  ${name}: opens in ${computeMedian(openMs.get(name) ?? []).toFixed(0)} ms; a reading takes ${computeMedian(readingMs).toFixed(1)} ms and redraws ${redraws} of ${lineCount} history lines; ${await measureScrolling(page)}`,
        );
      }
    },
    { clock: "real" },
  );
}
