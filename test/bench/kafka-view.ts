import type { Assessment } from "../../contract/assessment";
import { summaryOf } from "../../main/core/summary";
import { frameAt, inGallery } from "../gallery/open-gallery";
import { clusterOfCase } from "../gallery/recorded-fleet";
import { scrolled } from "./scrolled";

/** The recorded cluster in whose place the generated one is shown. */
export const shownAs = "kafka/healthy";

/** How the pages of a large cluster scroll in the real window. */
export async function benchKafkaView(assessment: Assessment): Promise<void> {
  await inGallery(async (page, address) => {
    const wish = { language: "en", colours: "light", clusterIds: [shownAs], run: null };
    await page.goto(frameAt(address, wish, { kind: "cluster", clusterId: shownAs, page: "overview" }));
    await page.locator("[data-drawn]").waitFor({ state: "attached" });
    await page.evaluate(
      ([assessed, row]) => {
        const frame = window as unknown as { given: Record<string, unknown>; tell(name: string, told: unknown): void };
        frame.given["cluster:read"] = assessed;
        frame.tell("cluster:changed", row);
      },
      [assessment, summaryOf(clusterOfCase(shownAs), assessment, null)] as const,
    );
    for (const name of ["Health", "Balance", "Consistency", "Metrics", "Servers"]) {
      await page.getByRole("tab", { name }).click();
      // Only the generated cluster has that many.
      await page.getByText(`${assessment.members.length} servers`).first().waitFor();
      await page.getByRole("tabpanel").locator("section").first().waitFor();
      console.log(`  its page ${name}: ${await scrolled(page)}`);
    }
  }, "real");
}
