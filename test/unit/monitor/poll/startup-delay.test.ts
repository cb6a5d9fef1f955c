import { afterEach, expect, it, vi } from "vitest";
import { createStartupDelay } from "../../../../main/app/core/startup-delay";

afterEach(() => vi.useRealTimers());

it("delays polling of a large fleet until the window opens or a timeout expires, and polls a small fleet immediately", async () => {
  vi.useFakeTimers();
  const started: string[] = [];
  const shown = createStartupDelay(1_000);
  void shown.painted?.then(() => started.push("shown"));
  void createStartupDelay(1_000).painted?.then(() => started.push("no window"));
  shown.onFirstPageLoaded();
  await vi.advanceTimersByTimeAsync(1_000);
  expect(started).toEqual(["shown"]);
  await vi.advanceTimersByTimeAsync(2_000);
  expect(started).toEqual(["shown", "no window"]);
  expect(createStartupDelay(9).painted).toBeUndefined();
});
