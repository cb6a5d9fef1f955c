import { existsSync } from "node:fs";
import { expect, it } from "vitest";
import { buildFrameUrl, chromiumProgram, watchRequests, withGallery } from "../../tools/gallery/open-gallery";
import { clusterIds, ofEngines, states } from "./gallery-pages";

const test = it.skipIf(!existsSync(chromiumProgram));
const inChromium = { browser: "chromium" } as const;

test("every page is drawn without an error in Debian's Chromium", { timeout: 900_000 }, async () => {
  await withGallery(async (page, address) => {
    const waitUntilQuiet = watchRequests(page);
    let loadedRun;
    for (const { name, place, run = null } of [...ofEngines, ...states]) {
      const options = { language: "en", colours: "light", clusterIds, run };
      if (run === loadedRun) await page.evaluate((route) => window.go(route), place);
      else await page.goto(buildFrameUrl(address, options, place));
      loadedRun = run;
      await page.locator("[data-drawn]").waitFor({ state: "attached" });
      // On a busy machine, React can take longer to draw a loaded view than the requests stay quiet.
      await page.getByRole("main").locator("h1, h2").first().waitFor({ state: "attached" });
      await waitUntilQuiet();
      expect.soft(await page.getByRole("main").innerText(), name).toMatch(/\w+/);
    }
  }, inChromium);
});

test("an error that a page throws or logs fails its test", async () => {
  const opening = withGallery(async (page) => {
    const thrown = page.waitForEvent("pageerror");
    await page.setContent(`<script>console.error("logged"); throw new Error("thrown")</script>`);
    await thrown;
  }, inChromium);
  await expect(opening).rejects.toThrow(/logged.*thrown/s);
});
