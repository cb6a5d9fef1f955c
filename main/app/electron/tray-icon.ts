import type { HealthLevel } from "../../../contract/model/health";

/** The icon's width and height in pixels. The operating system scales it down. */
export const trayIconSizePx = 32;

/** The colour of each health level, in the bitmap's blue, green, red order. */
const colours: Readonly<Record<HealthLevel, readonly [number, number, number]>> = {
  critical: [43, 43, 217],
  degraded: [12, 89, 232],
  watch: [0, 122, 184],
  unknown: [150, 142, 134],
  ok: [108, 154, 43],
};

/** A 3x5 pixel font for the digits and for the plus sign in "9+". */
const glyphs: Readonly<Record<string, string>> = {
  "0": "111101101101111",
  "1": "010110010010111",
  "2": "111001111100111",
  "3": "111001111001111",
  "4": "101101111001001",
  "5": "111100111001111",
  "6": "111100111101111",
  "7": "111001010010010",
  "8": "111101111101111",
  "9": "111101111001111",
  "+": "000010111010000",
};

/**
 * Draws the tray icon as premultiplied BGRA pixels: a disc in the level's colour showing the count, or a ring if the
 * count is zero.
 */
export function drawTrayIcon(level: HealthLevel, count: number): Buffer {
  const pixels = Buffer.alloc(trayIconSizePx * trayIconSizePx * 4);
  const centre = (trayIconSizePx - 1) / 2;
  const paint = (x: number, y: number, colour: readonly [number, number, number], opacity: number): void =>
    void pixels.set(
      [...colour.map((part) => Math.round(part * opacity)), Math.round(255 * opacity)],
      (y * trayIconSizePx + x) * 4,
    );
  const computeCoverage = (distance: number, radius: number): number =>
    Math.min(1, Math.max(0, radius - distance + 0.5));
  for (let y = 0; y < trayIconSizePx; y += 1)
    for (let x = 0; x < trayIconSizePx; x += 1) {
      const distance = Math.hypot(x - centre, y - centre);
      const hole = count === 0 ? computeCoverage(distance, 9) : 0;
      paint(x, y, colours[level], computeCoverage(distance, 15) - hole);
    }
  const text = count === 0 ? "" : count > 9 ? "9+" : String(count);
  const dot = text.length > 1 ? 3 : 4;
  const left = Math.round((trayIconSizePx - (text.length * 4 - 1) * dot) / 2);
  const top = Math.round((trayIconSizePx - 5 * dot) / 2);
  for (const [at, character] of text.split("").entries())
    for (const [dotIndex, isSet] of (glyphs[character] ?? "").split("").entries())
      for (let part = 0; isSet === "1" && part < dot * dot; part += 1)
        paint(
          left + (at * 4 + (dotIndex % 3)) * dot + (part % dot),
          top + Math.floor(dotIndex / 3) * dot + Math.floor(part / dot),
          [255, 255, 255],
          1,
        );
  return pixels;
}
