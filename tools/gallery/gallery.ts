import { mkdirSync } from "node:fs";
import { dirname, resolve } from "node:path";
import type { Page } from "@playwright/test";
import { buildFrameUrl, withGallery } from "./open-gallery";
import { screenshotSpecs, tourScreenshotPrefix, type ScreenshotSpec } from "./screenshots";
import { serveGallery } from "./serve";

/**
 * Shows every view for every recorded case, without a cluster. `npm run gallery` serves the gallery and rebuilds it
 * when the source changes. `npm run gallery -- --pictures [words]` saves screenshots of the views whose names match
 * every argument, with commas separating alternatives: `--pictures redis,etcd overview en-light`.
 */
async function main([first, ...filters]: readonly string[]): Promise<void> {
  if (first !== "--pictures") {
    const { address } = await serveGallery(true);
    console.log(`The gallery is open at ${address} until you press Ctrl C.`);
    return;
  }
  const selectedScreenshots = screenshotSpecs.filter(({ name }) =>
    filters.every((word) => word.split(",").some((one) => name.includes(one))),
  );
  await withGallery(async (page, address) => {
    for (const picture of selectedScreenshots) {
      const path = getScreenshotPath(picture);
      mkdirSync(dirname(path), { recursive: true });
      await takeScreenshot(page, address, picture, path);
      console.log(path);
    }
  });
}

function getScreenshotPath({ name }: ScreenshotSpec): string {
  return resolve(
    name.startsWith(tourScreenshotPrefix)
      ? `docs/tour/${name.slice(tourScreenshotPrefix.length)}.png`
      : `artifacts/gallery/${name}.png`,
  );
}

async function takeScreenshot(page: Page, address: string, picture: ScreenshotSpec, path: string): Promise<void> {
  const { galleryOptions, place, width, height, act } = picture;
  await page.setViewportSize({ width, height });
  await page.goto(buildFrameUrl(address, galleryOptions, place));
  await page.locator("[data-drawn]").waitFor({ state: "attached", timeout: 120_000 });
  await act?.(page);
  // Wait for lazy loading: charts request their history once they are mounted, and views load when they are opened.
  await page.waitForLoadState("networkidle");
  await page.evaluate(() => document.fonts.ready.then(() => undefined));
  await page.screenshot({ path, animations: "disabled" });
}

await main(process.argv.slice(2));
