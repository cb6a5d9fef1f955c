import { _electron, chromium, type Page, type Request } from "@playwright/test";
import { ensureDisplay } from "../setup/display";
import { electronProgram } from "../setup/electron-runtime.mjs";
import { getGalleryTimeMs, stopGalleryClock } from "./clock";
import { watchPageErrors } from "./page-errors";
import { serveGallery } from "./serve";

/** Debian's Chromium is newer than the substitute Electron's, and so nearer to that of a release. */
export const chromiumProgram = "/usr/bin/chromium";

interface GalleryWindowOptions {
  /** Frame rates can be measured only with the real clock. */
  readonly clock?: "standing" | "real";
  readonly browser?: "electron" | "chromium";
}

interface GalleryWindow {
  readonly page: Page;
  readonly close: () => Promise<void>;
}

/** Opens the gallery for the duration of `use`. Rejects afterwards if a page has thrown or logged an error. */
export async function withGallery(
  use: (page: Page, address: string) => Promise<void>,
  { clock = "standing", browser = "electron" }: GalleryWindowOptions = {},
): Promise<void> {
  const served = await serveGallery(false);
  const { page, close } = await (browser === "chromium" ? openChromium() : openElectron());
  const errors = new Set<string>();
  watchPageErrors(page, (error) => errors.add(error.stack ?? error.message));
  const resumeClock = clock === "standing" ? stopGalleryClock() : undefined;
  try {
    // Use a long timeout, because the first page waits until every recorded case in its fleet has been assessed.
    page.setDefaultTimeout(120_000);
    if (clock === "standing") await page.clock.setFixedTime(getGalleryTimeMs());
    await use(page, served.address);
  } finally {
    resumeClock?.();
    await close();
    served.close();
    for (const error of errors) console.error(error);
  }
  if (errors.size > 0) throw new Error(`The gallery's pages had errors:\n${[...errors].join("\n")}`);
}

async function openElectron(): Promise<GalleryWindow> {
  const endDisplay = await ensureDisplay();
  const app = await _electron.launch({
    executablePath: electronProgram(),
    args: ["tools/gallery/window", "--force-color-profile=srgb"],
  });
  return { page: await app.firstWindow(), close: () => app.close().finally(() => endDisplay?.()) };
}

async function openChromium(): Promise<GalleryWindow> {
  const browser = await chromium.launch({ executablePath: chromiumProgram });
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  // Node fetches, because Chromium gives up what it is loading whenever a network interface comes or goes, as when a lab starts.
  await page.route("**", async (route) => route.fulfill({ response: await route.fetch({ timeout: 0 }) }));
  const close = async (): Promise<void> => {
    await page.unrouteAll({ behavior: "ignoreErrors" });
    await browser.close();
  };
  return { page, close };
}

/** Returns the URL of the gallery frame for the given options and route. */
export function buildFrameUrl(address: string, galleryOptions: unknown, place: unknown): string {
  const urlParams = new URLSearchParams({ options: JSON.stringify(galleryOptions), place: JSON.stringify(place) });
  return `${address}frame.html?${urlParams.toString()}`;
}

/** Returns a function that waits for lazy loading: views load when they are opened, and charts then request their history. */
export function watchRequests(page: Page): () => Promise<void> {
  const pending = new Set<Request>();
  let startedCount = 0;
  page.on("request", (request) => {
    pending.add(request);
    startedCount += 1;
  });
  page.on("requestfinished", (request) => pending.delete(request));
  page.on("requestfailed", (request) => pending.delete(request));
  page.on("framenavigated", () => pending.clear());
  return async () => {
    for (let seenCount = -1; seenCount !== startedCount || pending.size > 0;) {
      seenCount = startedCount;
      // React delays showing a lazily loaded view for up to 300 ms.
      await page.waitForTimeout(400);
      await page.evaluate(() => document.fonts.ready.then(() => undefined));
    }
  };
}
