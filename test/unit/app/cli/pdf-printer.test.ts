import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { createPdfPrinter } from "../../../../main/app/cli/pdf-printer";
import { getUserFacingMessage } from "../../../../main/base/ipc/user-facing-error";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const answerAfter = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms, "answer"));
const hourMs = 3_600_000;

it.each([
  ["waits for a slow print", 170_000, 0, "answer", false],
  ["gives up a print that does not end", hourMs, 0, { code: "request/pdf-hangs", facts: { seconds: 180 } }, false],
  ["gives up a blocked Electron sooner", hourMs, hourMs, { code: "request/pdf-hangs", facts: { seconds: 30 } }, true],
])("%s", async (_, printMs, pingMs, outcome, isBlocked) => {
  const printer = createPdfPrinter({ ask: (name) => answerAfter(name === "ping" ? pingMs : printMs) });
  const printed = printer.print("<p>").catch(getUserFacingMessage);
  await vi.advanceTimersByTimeAsync(300_000);
  expect([await printed, printer.isBlocked()]).toEqual([outcome, isBlocked]);
});
