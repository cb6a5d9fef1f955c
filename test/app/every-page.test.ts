import type { Page } from "@playwright/test";
import { aroundAll, describe, expect, it } from "vitest";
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

let page, address, waitUntilQuiet;
let loadedOptions = "";

aroundAll((runTests) =>
  withGallery(async (...gallery) => {
    [page, address] = gallery;
    await page.setViewportSize({ width: 1280, height: 800 });
    waitUntilQuiet = watchRequests(page);
    await runTests();
  }),
);

/** Going to a place in the loaded window is several times faster than loading it. */
async function open({ place, run = null }: Shown, appearance: (typeof appearances)[number]): Promise<void> {
  const options = { ...appearance, clusterIds, run };
  await page.clock.setFixedTime(getGalleryTimeMs());
  if (JSON.stringify(options) === loadedOptions) await page.evaluate((route) => window.go(route), place);
  else await page.goto(buildFrameUrl(address, options, place));
  loadedOptions = JSON.stringify(options);
  await page.locator("[data-drawn]").waitFor({ state: "attached" });
  await waitUntilQuiet();
}

describe.each(appearances)("in $language and $colours colours, at 1280x800", (appearance) => {
  it.each(states)("$name is accessible and clips no text", async (shown) => {
    await open(shown, appearance);
    expect([...(await findAccessibilityProblems(page)), ...(await cutWords(page))]).toEqual([]);
  });
});

it.each(ofEngines)("$name clips no Chinese text at 1280x800", async (shown) => {
  await open(shown, appearances[0]);
  expect(await cutWords(page)).toEqual([]);
});

it.each(engines.map(({ id }) => id))("Health of %s needs no scrolling at 1440x900, and clips no text", async (id) => {
  await page.setViewportSize({ width: 1440, height: 900 });
  await open({ name: id, place: { kind: "cluster", clusterId: `${id}/healthy`, page: "overview" } }, appearances[1]);
  const facts = (await page.getByRole("group", { name: "Leader, redundancy and backups" }).boundingBox())!;
  expect.soft(facts.y + facts.height).toBeLessThanOrEqual(900);
  expect(await cutWords(page)).toEqual([]);
});

it.each([{ kind: "fleet" }, { kind: "cluster", clusterId: down, page: "overview" }])(
  "the $kind page offers no recovery on stale data",
  async (place) => {
    const options = { ...appearances[1], clusterIds: listFleetClusterIds(down, false), run: null, read: "long-ago" };
    await page.goto(buildFrameUrl(address, options, place));
    await page.getByText(place.kind === "fleet" ? "Stale: last updated" : "Topology").waitFor();
    // Leaving a page that is still loading would fail its requests.
    await waitUntilQuiet();
    expect(await page.getByRole("button", { name: /Start pg-1|Fail over/ }).count()).toBe(0);
  },
);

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
