import { expect, it } from "vitest";
import { trayIconSizePx, drawTrayIcon } from "../../../../main/app/electron/tray-icon";

/** Returns a pixel's opacity and whether the pixel is white. */
function at(icon: Buffer, x: number, y: number): readonly [number, boolean] {
  const [blue, green, red, opacity = 0] = icon.subarray((y * trayIconSizePx + x) * 4);
  return [opacity, blue === 255 && green === 255 && red === 255];
}

it("the icon shows a count in a disc, or a ring if the count is zero", () => {
  const middle = trayIconSizePx / 2;
  expect(at(drawTrayIcon("ok", 0), middle, middle)).toEqual([0, false]);
  expect(at(drawTrayIcon("critical", 1), middle, middle)).toEqual([255, true]);
  expect(at(drawTrayIcon("critical", 1), 0, 0)).toEqual([0, false]);
  const icons = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10].map((count) => drawTrayIcon("watch", count).toString("hex"));
  expect(new Set(icons).size).toBe(11);
  expect(drawTrayIcon("watch", 40).toString("hex")).toBe(icons[10]);
});
