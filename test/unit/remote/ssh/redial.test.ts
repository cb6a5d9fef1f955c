import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { dialUntilAnswered } from "../../../../main/remote/ssh/built-in/redial";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

async function startDialling(forMs: number) {
  const dials = [];
  const result = dialUntilAnswered(
    (signal) => new Promise((resolve, reject) => dials.push({ signal, resolve, reject })),
  ).catch((error: unknown) => error);
  await vi.advanceTimersByTimeAsync(forMs);
  return { dials, result };
}

it("dials every two seconds, keeps the first connection and closes the others", async () => {
  const { dials, result } = await startDialling(5_000);
  const [first, late] = [{ destroy: vi.fn() }, { destroy: vi.fn() }];
  dials[1].resolve(first);
  dials[0].resolve(late);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(await result).toBe(first);
  expect(dials.map(({ signal }) => signal.aborted)).toEqual([true, false, true]);
  expect([first, late].map(({ destroy }) => destroy.mock.calls.length)).toEqual([0, 1]);
});

it("ends with the first error", async () => {
  const { dials, result } = await startDialling(3_000);
  const refused = new Error("ECONNREFUSED");
  dials[1].reject(refused);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(await result).toBe(refused);
  expect(dials.map(({ signal }) => signal.aborted)).toEqual([true, false]);
});
