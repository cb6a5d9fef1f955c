// Times each page of the built app on a live cluster, from the click until nothing is loading and the page is drawn.
import type { Locator, Page } from "@playwright/test";
import { launchApp } from "../../../test/app/launch";
import { ensureDisplay } from "../../setup/display";
import { computeMedian, printTable } from "../measure";
import type { Site } from "./site";
import { openPage } from "../../demo/navigation";

const settleMs = 15_000;

export async function benchPages(site: Site, times: number): Promise<void> {
  const endDisplay = await ensureDisplay();
  const { app, page } = await launchApp(await site.createDirectory(), site.sshConfigPath, { args: ["--no-sandbox"] });
  const timesByPage = new Map<string, number[]>();
  const open = async (name: string, control: Locator, awaited = ""): Promise<void> => {
    timesByPage.set(name, [...(timesByPage.get(name) ?? []), await timeClick(control, awaited)]);
  };
  try {
    await page.waitForTimeout(settleMs);
    const sidebar = page.getByRole("navigation").first();
    const openFleet = () => open("Fleet", sidebar.getByRole("button", { name: "Fleet" }).first());
    for (let round = 0; round < times; round += 1) {
      await open("A cluster", sidebar.getByText(site.clusters[0].name, { exact: true }).first());
      const tabs = await page.getByRole("tab").all();
      for (const tab of [...tabs.slice(1), tabs[0]]) await open(await readFirstLine(tab), tab);
      await openPlan(page, open);
      await openFleet();
    }
    // Readiness comes after the cluster's pages, because it starts a check that keeps the hosts busy.
    for (let round = 0; round < times; round += 1)
      for (const name of ["Hosts", "Incidents", "App settings", "Readiness"])
        await open(name, sidebar.getByRole("button", { name }).first());
  } finally {
    await app.close();
    endDisplay?.();
  }
  const format = (ms: number): string => `${(ms / 1_000).toFixed(2)} s`;
  printTable(
    [`Page, ${site.title}`, "First time", "Median"],
    [...timesByPage].map(([name, all]) => [name, format(all[0]), format(computeMedian(all))]),
  );
}

async function openPlan(page: Page, open: (name: string, control: Locator, awaited: string) => Promise<void>) {
  await openPage(page, "Actions");
  const button = page.getByRole("button", { name: /^Switch over to / }).first();
  await open("The plan of a switchover", button, ".steps");
}

async function readFirstLine(tab: Locator): Promise<string> {
  return (await tab.innerText()).split("\n")[0];
}

/** Runs in the page, so that the time includes no round trip to the test driver. */
function timeClick(control: Locator, awaited: string): Promise<number> {
  return control.evaluate(async (element: HTMLElement, selector) => {
    const startedAtMs = performance.now();
    element.click();
    for (let quietFrames = 0; quietFrames < 2;) {
      await new Promise(requestAnimationFrame);
      const isLoading =
        document.querySelector('[aria-label="Loading…"]') !== null ||
        document.body.textContent.includes("Loading…") ||
        (selector !== "" && document.querySelector(selector) === null);
      quietFrames = isLoading ? 0 : quietFrames + 1;
      if (performance.now() - startedAtMs > 60_000) throw new Error(`${element.textContent} is still loading`);
    }
    return performance.now() - startedAtMs;
  }, awaited);
}
