import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { restoreWindowBounds } from "../../../../main/app/electron/window-bounds";

const screens = [
  { x: 0, y: 0, width: 1920, height: 1040 },
  { x: 1920, y: 200, width: 1280, height: 1024 },
];
const savedBounds = { width: 1000, height: 700, x: 50, y: 60, isMaximized: false };

describe("the restored window", () => {
  it("has its saved position, on any screen", () => {
    expect(restoreWindowBounds(savedBounds, screens)).toEqual(savedBounds);
    expect(restoreWindowBounds({ ...savedBounds, x: 2000, y: 300 }, screens)).toMatchObject({ x: 2000, y: 300 });
  });

  it.each([
    ["on a disconnected screen", { x: 4000, y: 60 }],
    ["above every screen, where its title bar cannot be dragged", { x: 50, y: -50 }],
    ["below every screen", { x: 50, y: 1500 }],
    ["left of every screen", { x: -990, y: 60 }],
  ])("keeps its size and lets the window manager position it if it was %s", (_where, at) => {
    expect(restoreWindowBounds({ ...savedBounds, ...at }, screens)).toEqual({
      width: 1000,
      height: 700,
      isMaximized: false,
    });
  });

  it("is never smaller than the app's minimum size", () => {
    expect(restoreWindowBounds({ ...savedBounds, width: 10, height: 10 }, screens)).toMatchObject({
      width: 900,
      height: 600,
    });
  });

  it("has valid bounds for any saved value", async () => {
    await fc.assert(
      fc.property(fc.anything(), (anything) => {
        const { width, height } = restoreWindowBounds(anything, screens);
        return width >= 900 && height >= 600;
      }),
    );
  });
});
