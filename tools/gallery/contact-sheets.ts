import { readFileSync } from "node:fs";
import { basename, resolve } from "node:path";
import type { Page } from "@playwright/test";

const columns = 3;
const picturesPerSheet = 12;

/** Puts the pictures on sheets at half size, for checking the layout of many views at once. Returns the sheets' paths. */
export async function saveContactSheets(page: Page, picturePaths: readonly string[]): Promise<readonly string[]> {
  const sheetPaths: string[] = [];
  await page.goto("about:blank");
  await page.setViewportSize({ width: columns * 644, height: (picturesPerSheet / columns) * 420 });
  for (let first = 0; first < picturePaths.length; first += picturesPerSheet) {
    const figures = picturePaths
      .slice(first, first + picturesPerSheet)
      .map(
        (path) =>
          `<div>${basename(path)}<img width="640" src="data:image/png;base64,${readFileSync(path, "base64")}"></div>`,
      );
    await page.setContent(
      `<body style="margin:0;background:#999;font:12px sans-serif;display:grid;grid:auto-flow 420px/repeat(${columns},644px)">${figures.join("")}`,
    );
    const path = resolve(`artifacts/gallery/sheet-${sheetPaths.length + 1}.png`);
    await page.screenshot({ path });
    sheetPaths.push(path);
  }
  return sheetPaths;
}
