import type { Page } from "@playwright/test";
import { expect, it } from "vitest";
import { engines } from "../../tools/setup/all-engines";
import { getGalleryTimeMs } from "../../tools/gallery/clock";
import { buildFrameUrl, watchRequests, withGallery } from "../../tools/gallery/open-gallery";
import { listFleetClusterIds } from "../../tools/gallery/recorded-core";
import { findAccessibilityProblems } from "./accessibility";
import { clusterIds, down, ofEngines, states, type Shown } from "./gallery-pages";

const appearances = [
  { language: "zh-CN", colours: "light" },
  { language: "en", colours: "dark" },
] as const;

it("every page is accessible in both colour schemes, and no Chinese text is clipped at 1280x800", async () => {
  await withGallery(async (page, address) => {
    await page.setViewportSize({ width: 1280, height: 800 });
    const waitUntilQuiet = watchRequests(page);
    let loadedOptions = "";
    // Going to a place in the loaded window is several times faster than loading it.
    const open = async ({ place, run = null }: Shown, appearance: (typeof appearances)[number]): Promise<void> => {
      const options = { ...appearance, clusterIds, run };
      await page.clock.setFixedTime(getGalleryTimeMs());
      if (JSON.stringify(options) === loadedOptions) await page.evaluate((route) => window.go(route), place);
      else await page.goto(buildFrameUrl(address, options, place));
      loadedOptions = JSON.stringify(options);
      await page.locator("[data-drawn]").waitFor({ state: "attached" });
      await waitUntilQuiet();
    };
    for (const appearance of appearances)
      for (const shown of states) {
        await open(shown, appearance);
        const of = `${shown.name}, ${appearance.language}, ${appearance.colours}`;
        expect.soft([of, ...(await findAccessibilityProblems(page)), ...(await cutWords(page))]).toEqual([of]);
      }
    for (const shown of ofEngines) {
      await open(shown, appearances[0]);
      expect.soft([shown.name, ...(await cutWords(page))]).toEqual([shown.name]);
    }
    await page.setViewportSize({ width: 1440, height: 900 });
    for (const { id } of engines) {
      await open(
        { name: id, place: { kind: "cluster", clusterId: `${id}/healthy`, page: "overview" } },
        appearances[1],
      );
      const facts = (await page.getByRole("group", { name: "Leader, redundancy and backups" }).boundingBox())!;
      expect.soft(facts.y + facts.height, `Health of ${id} needs no scrolling`).toBeLessThanOrEqual(900);
      expect.soft([id, ...(await cutWords(page))]).toEqual([id]);
    }
    for (const place of [{ kind: "fleet" }, { kind: "cluster", clusterId: down, page: "overview" }]) {
      await page.goto(
        buildFrameUrl(
          address,
          { ...appearances[1], clusterIds: listFleetClusterIds(down, false), run: null, read: "long-ago" },
          place,
        ),
      );
      await page.getByText(place.kind === "fleet" ? "Stale: last updated" : "Topology").waitFor();
      // Leaving a page that is still loading would fail its requests.
      await waitUntilQuiet();
      expect
        .soft(
          await page.getByRole("button", { name: /Start pg-1|Fail over/ }).count(),
          "recoveries offered on stale data",
        )
        .toBe(0);
    }
  });
}, 900_000);

/**
 * Returns text that its container clips and that no tooltip shows in full. Scrollable text does not count as clipped.
 */
function cutWords(page: Page): Promise<readonly string[]> {
  return page.evaluate(() => {
    const hasWords = (one: Element): boolean =>
      [...one.childNodes].some((node) => node.nodeType === Node.TEXT_NODE && (node.textContent ?? "").trim() !== "");
    const scrolls = (one: Element | null): boolean =>
      one !== null && (/auto|scroll/.test(getComputedStyle(one).overflowX) || scrolls(one.parentElement));
    return [...document.querySelectorAll<HTMLElement>("#root *")]
      .filter((one) => one.offsetWidth > 1 && hasWords(one) && one.closest("[title]") === null)
      .filter((one) => {
        const isCut = getComputedStyle(one).overflowX !== "visible" && one.scrollWidth > one.clientWidth + 1;
        return isCut || (one.getBoundingClientRect().right > innerWidth + 1 && !scrolls(one.parentElement));
      })
      .map((one) => one.innerText);
  });
}
