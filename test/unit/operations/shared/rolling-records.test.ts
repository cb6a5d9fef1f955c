// How the journal's runs are shown as a rolling restart.
import { setImmediate as turn } from "node:timers/promises";
import { expect, it } from "vitest";
import { followRollingRestarts } from "../../../../main/operations/shared/rolling";
import { createMemoryState } from "../../../support/stores";
import { createFakeClock } from "../../../support/fake-clock";
import { createOperationController } from "../../../../main/operations/shared/controller";

const step = (turnOf, state, change = {}) => ({
  state,
  undoes: null,
  step: { turnOf, title: { code: "restart" }, shown: "restart", undo: { kind: "needless" }, ...change },
});
const verdict = { code: "failed", facts: {} };

/** The restart of a is done, and that of b has failed. */
const buildRun = (change = {}) => ({
  ...{ runId: "1", operationId: "op", clusterId: "c", clusterName: "c", action: "fake/rolling-restart" },
  ...{ state: "failed", verdict, approvedAt: 10, endedAt: 20, needsAcknowledgement: false, acknowledgement: null },
  ...{
    operator: "ann",
    reason: "",
    acts: [],
    rolling: { leftOut: [] },
    steps: [step("a", "kept"), step("b", "broken")],
  },
  ...change,
});

/** Tells of each run as the runner does: when it begins, and when it has ended. */
async function open(...runs) {
  const calls = [];
  const runner = {
    listStoredRuns: () => runs,
    findWait: () => null,
    acknowledge: (runId) => calls.push(`acknowledge ${runId}`),
  };
  const operations = createOperationController({
    ...{ runner, clock: createFakeClock(), closing: new AbortController().signal, state: createMemoryState() },
    ...{ findAssessment: () => null, findCluster: () => ({ name: "c" }) },
  });
  const noteRun = followRollingRestarts(operations);
  for (const run of runs) {
    if (run.state !== "refused") noteRun({ ...run, state: "running", endedAt: null });
    noteRun(run);
    await turn();
  }
  const abandon = (operationId) => operations.requests["operation:abandon"]({ operationId });
  return { listed: await operations.requests["operation:list"](), abandon, calls, deps: operations.deps };
}

const pauseAllocation = step("a", "kept", {
  isTemporary: true,
  undo: { kind: "by", shown: "reset", postconditions: [] },
});

it("leaves out other recoveries, and a run that was refused", async () => {
  expect((await open(buildRun({ rolling: undefined }), buildRun({ state: "refused" }))).listed).toEqual([]);
});

it.each([
  [
    "has failed on its second server",
    {},
    {
      state: "stopped",
      problems: [{ message: verdict }],
      actions: ["continue", "abandon"],
      parts: [{ stage: "done" }, { state: { code: "operation/part.begun" } }],
    },
  ],
  [
    "is at work",
    { state: "running", endedAt: null },
    { problems: [], parts: [{ stage: "done" }, { state: { code: "restart" } }] },
  ],
  ["checks its result", { state: "verifying", endedAt: null }, { state: "running" }],
  ["is in doubt", { state: "in-doubt" }, { state: "stopped", actions: ["abandon"] }],
  [
    "has failed on its first server",
    { steps: [step("a", "broken")], needsAcknowledgement: true },
    { state: "stopped", actions: ["abandon"] },
  ],
  [
    "has passed over a needless step",
    { steps: [step("a", "kept"), step("a", "already"), step("b", "broken")] },
    { actions: ["continue", "abandon"] },
  ],
  ["has been acknowledged with nothing left", { steps: [step("a", "broken")] }, { state: "abandoned", actions: [] }],
  [
    "has been acknowledged, but owes a setting",
    { steps: [pauseAllocation, step("a", "broken")] },
    { state: "stopped", actions: ["abandon"] },
  ],
])("shows a rolling restart that %s", async (_, change, expected) => {
  expect((await open(buildRun(change))).listed).toMatchObject([expected]);
});

it.each([
  ["a later run has reset it", {}, 0],
  ["that run has failed to", { steps: [step("a", "broken", { shown: "reset" })] }, 1],
  ["an earlier run has reset it", { approvedAt: 5 }, 1],
  ["it was reset on another cluster", { clusterId: "d" }, 1],
])("whether a setting is owed if %s", async (_, change, count) => {
  const other = buildRun({
    rolling: undefined,
    approvedAt: 30,
    steps: [step("a", "kept", { shown: "reset" })],
    ...change,
  });
  const [{ owes }] = (await open(buildRun({ steps: [pauseAllocation, step("a", "broken")] }), other)).listed;
  expect(owes.map(({ message }) => message.code)).toEqual(Array(count).fill("operation/owes.setting"));
});

it("is not taken for abandoned by another process while its first server restarts", async () => {
  const { deps } = await open(buildRun({ state: "running", endedAt: null, steps: [step("a", "sent")] }));
  const reader = createOperationController(deps);
  followRollingRestarts(reader);
  expect(await reader.requests["operation:list"]()).toMatchObject([{ state: "interrupted" }]);
});

it("acknowledges the runs that still need it when it is abandoned", async () => {
  const { abandon, calls } = await open(buildRun(), buildRun({ runId: "2", needsAcknowledgement: true }));
  await abandon("op");
  expect(calls).toEqual(["acknowledge 2"]);
});
