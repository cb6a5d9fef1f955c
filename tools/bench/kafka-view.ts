import type { Assessment } from "../../contract/model/assessment";
import { buildClusterSummary } from "../../main/core/summary";
import { buildFrameUrl, withGallery } from "../gallery/open-gallery";
import { buildCaseCluster } from "../gallery/recorded-fleet";
import { measureScrolling } from "./scrolled";

/** The ID of the recorded cluster that the generated cluster replaces in the gallery. */
export const displayedClusterId = "kafka/healthy";

interface GalleryWindow {
  readonly given: Record<string, unknown>;
  tell(name: string, payload: unknown): void;
}

/** Measures how the pages of a large cluster open, update and scroll in the real window. */
export async function benchKafkaView(assessment: Assessment): Promise<void> {
  await withGallery(async (page, address) => {
    const frameOptions = { language: "en", colours: "light", clusterIds: [displayedClusterId], run: null };
    await page.goto(
      buildFrameUrl(address, frameOptions, { kind: "cluster", clusterId: displayedClusterId, page: "overview" }),
    );
    await page.locator("[data-drawn]").waitFor({ state: "attached" });
    const session = await page.context().newCDPSession(page);
    // CPU time of the page's main thread, which other processes on the machine hardly affect.
    await session.send("Performance.enable", { timeDomain: "threadTicks" });
    const readCpuMs = async (): Promise<number> => {
      const { metrics } = await session.send("Performance.getMetrics");
      return 1_000 * (metrics.find(({ name }) => name === "TaskDuration")?.value ?? NaN);
    };
    const measureCpuMs = async (work: () => Promise<unknown>): Promise<string> => {
      const beforeMs = await readCpuMs();
      await work();
      await page.waitForTimeout(1_500);
      return ((await readCpuMs()) - beforeMs).toFixed(0);
    };
    // Parses the assessment in the page in advance, so that the transfer time is not measured.
    const prepare = (): Promise<void> => {
      const next = { ...assessment, takenAt: Date.now() };
      return page.evaluate(
        (json) => {
          const frame = window as unknown as GalleryWindow;
          [frame.given["cluster:read"], frame.given["row"]] = JSON.parse(json) as unknown[];
        },
        JSON.stringify([next, buildClusterSummary(buildCaseCluster(displayedClusterId), next, null)]),
      );
    };
    const deliver = (): Promise<void> =>
      page.evaluate(() =>
        (window as unknown as GalleryWindow).tell("cluster:changed", (window as unknown as GalleryWindow).given["row"]),
      );
    await prepare();
    await deliver();
    // Wait for the generated cluster, which is the only one with this many servers.
    await page.getByText(`${assessment.members.length} servers`).first().waitFor();
    const tabs = ["Balance", "Consistency", "Metrics", "Servers", "Recoveries", "Health"];
    const open = (at: number): Promise<void> =>
      page.evaluate(
        (name) =>
          [...document.querySelectorAll<HTMLElement>("[role=tab]")]
            .find((tab) => tab.innerText.trim() === name)
            ?.click(),
        tabs[at],
      );
    // The first round loads the code of each tab.
    for (const at of tabs.keys()) await measureCpuMs(() => open(at));
    for (const [at, name] of tabs.entries()) {
      const switchMs = await measureCpuMs(() => open(at));
      await prepare();
      const readingMs = await measureCpuMs(deliver);
      console.log(
        `  its page ${name}: opens in ${switchMs} ms of CPU, an unchanged reading takes ${readingMs} ms; ${await measureScrolling(page)}`,
      );
    }
  }, "real");
}
