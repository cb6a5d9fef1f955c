import { expect, it } from "vitest";
import {
  attempt,
  Halt,
  patienceMs,
  save,
  throwIfHalted,
  waitUntilClear,
} from "../../../../main/operations/shared/execution";
import { createExecution } from "./builders";

const note = (code) => ({ name: "c", message: { code, facts: {} } });
const down = { notes: [note("down")], patienceMs: patienceMs.failure };
const behind = { notes: [note("behind"), note("more")], patienceMs: patienceMs.work };

/** Waits, and gives `findObstacle` the time since the wait began. */
function wait(execution, findObstacle) {
  const { clock } = execution.deps;
  const startMs = clock.monotonicMs();
  return waitUntilClear(execution, "out", () => Promise.resolve(findObstacle(clock.monotonicMs() - startMs)));
}

it("shows the present reason of a wait beside those of other waits, and takes it back", async () => {
  const execution = createExecution();
  execution.record.waitsFor = [note("other")];
  const [obstacles, shown] = [[down, behind, null], []];
  const look = () => shown.push(execution.record.waitsFor.map(({ message }) => message.code));
  await wait(execution, () => (look(), obstacles.shift()));
  look();
  expect(shown).toEqual([["other"], ["other", "down"], ["other", "behind"], ["other"]]);
});

it("checks again soon at first, and later at least every ten seconds", async () => {
  const times = [];
  await wait(createExecution(), (ms) => (times.push(ms), ms < 300_000 ? behind : null));
  const pauses = times.slice(1).map((ms, at) => ms - times[at]);
  expect(pauses[1]).toBeLessThan(1_000);
  expect(Math.max(...pauses)).toBeCloseTo(10_000);
});

it("gives up on a server that stays down", async () => {
  await expect(wait(createExecution(), (ms) => (ms < 60_000 ? down : null))).rejects.toMatchObject({
    notes: down.notes,
  });
});

it("does not add up failed polls between which the server was only behind", async () => {
  let count = 0;
  await expect(
    wait(createExecution(), (ms) => (ms > 300_000 ? null : [down, behind][count++ % 2])),
  ).resolves.toBeUndefined();
});

it("does not let failed polls extend the wait for a replica", async () => {
  let count = 0;
  const findObstacle = (ms) => (ms > patienceMs.work + 60_000 ? null : [down, behind][count++ % 2]);
  await expect(wait(createExecution(), findObstacle)).rejects.toMatchObject({ notes: behind.notes });
});

it("records each failure once, and lets the caller clean up", async () => {
  const execution = createExecution();
  const fail = () => Promise.reject(new Halt(down.notes));
  expect([await attempt(execution, () => {}), await attempt(execution, fail), await attempt(execution, fail)]).toEqual([
    true,
    false,
    false,
  ]);
  expect(execution.record.problems).toEqual(down.notes);
});

it("neither works, saves nor records a failure once the core has closed", async () => {
  const execution = createExecution();
  execution.close();
  expect(() => throwIfHalted(execution, "back")).toThrow("closed");
  await expect(save(execution)).rejects.toThrow("closed");
  await expect(attempt(execution, () => Promise.reject(new Halt(down.notes)))).rejects.toThrow("closed");
  expect([execution.calls, execution.record.problems]).toEqual([[], []]);
});
