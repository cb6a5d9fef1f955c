import type { Page } from "@playwright/test";
import { readPerformanceMetric } from "./real-app";

const frameCount = 240;

/** Scrolls the page and its virtualised lists down and back up, one step per frame, and returns a summary of the frame rate and CPU time. */
export async function measureScrolling(page: Page): Promise<string> {
  const cost = await page.context().newCDPSession(page);
  await cost.send("Performance.enable", { timeDomain: "threadTicks" });
  const before = await readPerformanceMetric(cost, "TaskDuration");
  const times = await page.getByRole("main").evaluate(async (main, count) => {
    const drawnAt: number[] = [];
    const scrollers = [main, ...main.querySelectorAll<HTMLElement>(".data-table, .virtual-rows")];
    // A list moves by at most 40 pixels a frame, as under a mouse wheel.
    const distances = scrollers.map((one) => Math.min(one.scrollHeight - one.clientHeight, 20 * count));
    for (let frame = 0; frame <= count; frame += 1) {
      for (const [at, one] of scrollers.entries())
        one.scrollTop = (distances[at] ?? 0) * (1 - Math.abs(1 - (2 * frame) / count));
      drawnAt.push(await new Promise(requestAnimationFrame));
    }
    return drawnAt;
  }, frameCount);
  const eachMs = (((await readPerformanceMetric(cost, "TaskDuration")) - before) * 1_000) / frameCount;
  const perSecond = (1_000 * frameCount) / (Math.max(...times) - Math.min(...times));
  return `scrolled at ${perSecond.toFixed(0)} frames a second, ${eachMs.toFixed(1)} ms of the window's processor time each`;
}
