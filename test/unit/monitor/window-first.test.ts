import { afterEach, expect, it, vi } from "vitest";
import { createStartupDelay } from "../../../main/core/window-first";

afterEach(() => vi.useRealTimers());

it("lets a large fleet wait for the window, but not for one that never comes, and a small one not at all", async () => {
  vi.useFakeTimers();
  const begun: string[] = [];
  const shown = createStartupDelay(1_000);
  void shown.painted?.then(() => begun.push("shown"));
  void createStartupDelay(1_000).painted?.then(() => begun.push("no window"));
  shown.told();
  await vi.advanceTimersByTimeAsync(1_000);
  expect(begun).toEqual(["shown"]);
  await vi.advanceTimersByTimeAsync(2_000);
  expect(begun).toEqual(["shown", "no window"]);
  expect(createStartupDelay(9).painted).toBeUndefined();
});
