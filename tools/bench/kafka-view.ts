import type { Assessment } from "../../contract/model/assessment";
import { summaryOf } from "../../main/core/summary";
import { frameAt, inGallery } from "../gallery/open-gallery";
import { clusterOfCase } from "../gallery/recorded-fleet";
import { scrolled } from "./scrolled";

/** The ID of the recorded cluster that the generated cluster replaces in the gallery. */
export const shownAs = "kafka/healthy";

interface Frame {
  readonly given: Record<string, unknown>;
  tell(name: string, told: unknown): void;
}

/** Measures how the pages of a large cluster open, update and scroll in the real window. */
export async function benchKafkaView(assessment: Assessment): Promise<void> {
  await inGallery(async (page, address) => {
    const wish = { language: "en", colours: "light", clusterIds: [shownAs], run: null };
    await page.goto(frameAt(address, wish, { kind: "cluster", clusterId: shownAs, page: "overview" }));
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
          const frame = window as unknown as Frame;
          [frame.given["cluster:read"], frame.given["row"]] = JSON.parse(json) as unknown[];
        },
        JSON.stringify([next, summaryOf(clusterOfCase(shownAs), next, null)]),
      );
    };
    const deliver = (): Promise<void> =>
      page.evaluate(() =>
        (window as unknown as Frame).tell("cluster:changed", (window as unknown as Frame).given["row"]),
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
        `  its page ${name}: opens in ${switchMs} ms of CPU, an unchanged reading takes ${readingMs} ms; ${await scrolled(page)}`,
      );
    }
  }, "real");
}
