import { _electron, type Page } from "@playwright/test";
import { provideDisplay } from "../setup/display";
import { electronProgram } from "../setup/electron-runtime.mjs";
import { nowMs } from "./moment";
import { serveGallery } from "./serve";

/** Shows the gallery in a window of the real Electron while `use` works with it; without a display it makes one. Frames are counted by the real clock only. */
export async function inGallery(
  use: (page: Page, address: string) => Promise<void>,
  clock: "standing" | "real" = "standing",
): Promise<void> {
  const served = await serveGallery(false);
  const endDisplay = await provideDisplay();
  const root = process.getuid?.() === 0 ? ["--no-sandbox"] : [];
  const app = await _electron.launch({
    executablePath: electronProgram(),
    args: ["tools/gallery/window", ...root, "--force-color-profile=srgb"],
  });
  try {
    const page = await app.firstWindow();
    // The first page waits until every case of its fleet is judged.
    page.setDefaultTimeout(120_000);
    if (clock === "standing") await page.clock.setFixedTime(nowMs());
    page.on("pageerror", (error) => console.error(error));
    await use(page, served.address);
  } finally {
    await app.close();
    endDisplay?.();
    served.close();
  }
}

/** Where the view stands that a wish and a place describe. */
export function frameAt(address: string, wish: unknown, place: unknown): string {
  const asked = new URLSearchParams({ wish: JSON.stringify(wish), place: JSON.stringify(place) });
  return `${address}frame.html?${asked.toString()}`;
}
