import { setTimeout as pause } from "node:timers/promises";
import { expect, it } from "vitest";
import { createConcurrencyLimiter } from "../../../main/base/limiter";

it("admits waiters in order up to its limit, and drops cancelled waiters", async () => {
  const limiter = createConcurrencyLimiter(2);
  const never = new AbortController().signal;
  const [one, two] = [await limiter.acquire(never), await limiter.acquire(never)];
  const gone = new AbortController();
  const order: string[] = [];
  const left = limiter.acquire(gone.signal).then(
    () => order.push("left"),
    () => order.push("gave up"),
  );
  const third = limiter.acquire(never).then((leave) => (order.push("third"), leave));
  gone.abort(new Error("no longer"));
  await left;
  one();
  one();
  const leaveThird = await third;
  expect([order, limiter.activeCount, limiter.queuedCount]).toEqual([["gave up", "third"], 2, 0]);
  limiter.halve();
  two();
  expect([limiter.limit, limiter.activeCount]).toEqual([1, 1]);
  leaveThird();
  expect(limiter.activeCount).toBe(0);
});

it("runs urgent tasks first, each kind in order of arrival", async () => {
  const limiter = createConcurrencyLimiter(1);
  const leave = await limiter.acquire();
  const order: string[] = [];
  const tasks = ["a", "B", "c", "D"].map((name) =>
    limiter.run(() => Promise.resolve(order.push(name)), undefined, name < "a"),
  );
  leave();
  await Promise.all(tasks);
  expect(order).toEqual(["B", "D", "a", "c"]);
});

it("enforces its limit, also after the limit is lowered", async () => {
  const limiter = createConcurrencyLimiter(4);
  let inside = 0;
  let most = 0;
  const work = async (): Promise<void> => {
    inside += 1;
    most = Math.max(most, inside);
    await pause(5);
    inside -= 1;
  };
  await Promise.all(Array.from({ length: 20 }, () => limiter.run(work)));
  expect(most).toBe(4);
  limiter.halve();
  limiter.halve();
  most = 0;
  await Promise.all(Array.from({ length: 10 }, () => limiter.run(work)));
  expect([most, limiter.limit]).toEqual([1, 1]);
});

it("frees the slot of a task that is still waiting after its hold time", async () => {
  const limiter = createConcurrencyLimiter(1);
  void limiter.run(() => new Promise(() => undefined), 5);
  expect(await limiter.run(() => Promise.resolve("ran"))).toBe("ran");
});
