import { setImmediate as turn } from "node:timers/promises";
import { afterEach, expect, it, vi } from "vitest";
import { createOperationController } from "../../../../main/operations/shared/controller";
import { createExecution } from "./builders";
import { createMemoryState } from "../../../support/stores";
import { operationRecordSchema } from "../../../../main/operations/shared/record";
import { isActive } from "../../../../contract/logic/operation";

afterEach(() => vi.restoreAllMocks());

const outline = { title: { code: "a", facts: {} }, parts: [], debts: [], isComplete: false, canContinue: true };

/** A controller with two kinds, of which the second has the operation "own" in this state. */
async function control(state, kindChange = {}) {
  const { deps, record } = createExecution();
  const controller = createOperationController({
    ...deps,
    state: createMemoryState(),
    findCluster: () => ({ name: "c" }),
    findAssessment: () => null,
  });
  const outcomes = [];
  const note = (name) => () => Promise.resolve(outcomes.push(name));
  const kind = { schema: operationRecordSchema, outline: () => outline };
  controller.register({ ...kind, name: "rebuild" });
  const ledger = controller.register({
    ...kind,
    name: "patch",
    resume: note("continue"),
    putBack: note("abandon"),
    ...kindChange,
  });
  const execution = ledger.createExecution({ ...record, state, expiresAt: 1 });
  await (isActive({ state }) ? controller.launch(execution, () => new Promise(() => {})) : execution.write());
  const ask = async (action, operationId = "own") => {
    await controller.requests[`operation:${action}`]({ operationId }).catch(({ sentence }) =>
      outcomes.push(sentence.code),
    );
    return outcomes;
  };
  return { controller, ledger, execution, ask };
}

it.each([
  ["continue", "paused", ["continue"]],
  ["abandon", "paused", ["abandon"]],
  ["continue", "done", ["operation/cannot-continue"]],
  ["abandon", "running", ["operation/in-progress"]],
  ["pause", "done", ["operation/cannot-pause"]],
  ["pause", "pausing", []],
])("a request to %s an operation that is %s leads to %j", async (action, state, outcomes) => {
  expect(await (await control(state)).ask(action)).toEqual(outcomes);
});

it("refuses an unknown operation", async () => {
  expect(await (await control("running")).ask("pause", "other")).toEqual(["operation/unknown"]);
});

it("refuses to continue an operation whose rest needs a plan of its own", async () => {
  expect(await (await control("paused", { resume: undefined })).ask("continue")).toEqual(["operation/cannot-continue"]);
});

it("keeps the newest 30 ended operations, and all that have work or debts left", async () => {
  const debts = [{ kind: "setting", clusterId: "c", member: "a" }];
  const { ledger, execution } = await control("paused", {
    outline: ({ approvedAt }) => ({ ...outline, debts: approvedAt === 1 ? debts : [] }),
  });
  for (let approvedAt = 1; approvedAt <= 32; approvedAt += 1)
    await ledger
      .createExecution({ ...execution.record, operationId: `${approvedAt}`, approvedAt, state: "done" })
      .write();
  await ledger.replaceEarlier({ clusterIds: [] });
  expect(ledger.list().map(({ approvedAt }) => approvedAt)).toEqual([...Array(33).keys()].toSpliced(2, 1));
});

it("pauses an operation that it executes once: it stops the run and saves the state", async () => {
  const execution = createExecution([{ runId: "1", operationId: "own", endedAt: null }], { stopsRunOnPause: true });
  const controller = createOperationController(execution.deps);
  await controller.launch(execution, () => new Promise(() => {}));
  await controller.requests["operation:pause"]({ operationId: "own" });
  await controller.requests["operation:pause"]({ operationId: "own" });
  expect(execution.calls).toEqual(["write running", "stop 1", "write pausing"]);
});

it.each([
  [false, 1],
  [true, 0],
])(
  "frees the cluster after its work has thrown; with the core closed: %s, it logs %d lines",
  async (isClosed, count) => {
    const log = vi.spyOn(console, "error").mockImplementation(() => {});
    const execution = createExecution([], { kind: "patch" });
    const controller = createOperationController(execution.deps);
    await controller.launch(execution, async () => {
      await Promise.resolve();
      if (isClosed) execution.close();
      // The log leaves out a line that repeats the last one.
      throw new Error(crypto.randomUUID());
    });
    const claim = () => controller.refuseWhileBusy([{ clusterId: "c", name: "c" }]);
    expect(claim).toThrow();
    await turn();
    expect(claim).not.toThrow();
    expect(log).toHaveBeenCalledTimes(count);
  },
);

it("refuses a second operation only on the same cluster, and only of the given kind", async () => {
  const execution = createExecution([], { kind: "patch" });
  const controller = createOperationController(execution.deps);
  await controller.launch(execution, () => new Promise(() => {}));
  const claim = (clusterId, kind) => () => controller.refuseWhileBusy([{ clusterId, name: clusterId }], kind);
  expect(claim("c", "patch")).toThrow(
    expect.objectContaining({ sentence: { code: "operation/busy", facts: { name: "c", id: "own" } } }),
  );
  expect(claim("c", "rehearsal")).not.toThrow();
  expect(claim("d")).not.toThrow();
});
