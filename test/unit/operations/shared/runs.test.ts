import { expect, it } from "vitest";
import { patienceMs } from "../../../../main/operations/shared/execution";
import { acknowledge, runWhenReady, stopRunsForPause } from "../../../../main/operations/shared/runs";
import { getHostScopeId } from "../../../../main/recovery/runner/host-scope";
import { RecoveryError } from "../../../../main/recovery/runner/recovery-error";
import { createExecution } from "./builders";

const timeout = { code: "ssh/deadline", facts: {} };
const unsent = { state: "skipped", reason: timeout };
const planned = { state: "planned", plan: { confirmation: { kind: "type", text: "c" } } };
const request = { cluster: { clusterId: "c", name: "c" }, purpose: "out", patienceMs: 0, review: () => null };

it("plans again after a busy host, but not after another refusal or an unapproved plan", async () => {
  const done = { state: "done", acts: [], steps: [] };
  const busy = { runId: "1", state: "failed", acts: [], steps: [unsent], needsAcknowledgement: true };
  const execution = createExecution([busy, done]);
  const responses = [{ state: "refused", objections: [timeout] }, planned, planned];
  expect(await runWhenReady(execution, { ...request, plan: () => Promise.resolve(responses.shift()) })).toBe(done);

  const notes = [{ name: "c", message: { code: "no", facts: {} } }];
  const refused = { state: "refused", objections: [notes[0].message] };
  await expect(runWhenReady(execution, { ...request, plan: () => Promise.resolve(refused) })).rejects.toMatchObject({
    notes,
  });
  const unapproved = { ...request, plan: () => Promise.resolve(planned), review: () => ({ notes, patienceMs: 0 }) };
  await expect(runWhenReady(execution, unapproved)).rejects.toMatchObject({ notes });
  expect(await runWhenReady(execution, { ...request, plan: () => Promise.resolve(null) })).toBeNull();
  expect(execution.calls).toEqual(["approve c", "acknowledge 1", "approve c"]);
});

it("acknowledges its failures, except a change of leader that is in doubt", () => {
  const execution = createExecution();
  const runs = [
    { state: "failed", handover: {} },
    { state: "in-doubt" },
    { state: "in-doubt", handover: {} },
    { needsAcknowledgement: false },
  ];
  for (const [runId, run] of runs.entries()) acknowledge(execution, { runId, needsAcknowledgement: true, ...run });
  expect(execution.calls).toEqual(["acknowledge 0", "acknowledge 1"]);
});

it.each([
  [true, ["stop 0"]],
  [undefined, []],
])("with stopsRunOnPause %s, a pause stops only an own run that has steps left", (stopsRunOnPause, calls) => {
  const runs = [{}, { state: "verifying" }, { endedAt: 1 }, { operationId: "other" }];
  const execution = createExecution(
    runs.map((one, runId) => ({ runId, operationId: "own", endedAt: null, ...one })),
    { stopsRunOnPause },
  );
  stopRunsForPause(execution);
  expect(execution.calls).toEqual(calls);
});

const done = { state: "done", acts: [], steps: [] };
const no = { code: "no", facts: {} };
const planAtOnce = { ...request, plan: () => Promise.resolve(planned) };

it.each([
  ["a cluster", "c", ["refresh c"]],
  ["a host", getHostScopeId("h"), []],
])("plans again if the runner refuses %s, after a poll if there is one to make", async (_, clusterId, calls) => {
  const execution = createExecution();
  let planCount = 0;
  const plan = () => (planCount++ === 0 ? Promise.reject(new RecoveryError("refused", no)) : Promise.resolve(null));
  const obstacles = [];
  await runWhenReady(execution, {
    ...request,
    cluster: { clusterId, name: "c" },
    patienceMs: 1_000,
    plan,
    noteObstacle: (one) => obstacles.push(one),
  });
  expect([execution.calls, obstacles]).toEqual([calls, [{ notes: [{ name: "c", message: no }], patienceMs: 1_000 }]]);
});

it("does not take a programming error for a refusal", async () => {
  const plan = () => Promise.reject(new TypeError("broken"));
  await expect(runWhenReady(createExecution(), { ...request, plan })).rejects.toThrow("broken");
});

it.each([
  ["a plan is refused with a timeout among its reasons", [], { state: "refused", objections: [no, timeout] }],
  ["an approved run is refused", [{ ...done, state: "refused", verdict: no }], planned],
])("has the patience for a busy host if %s", async (_, results, first) => {
  const [responses, waits] = [[first, null], []];
  await runWhenReady(createExecution([...results]), {
    ...request,
    plan: () => Promise.resolve(responses.shift()),
    noteObstacle: (one) => waits.push(one.patienceMs),
  });
  expect(waits).toEqual([patienceMs.busy]);
});

it("approves nothing if it was paused while it planned", async () => {
  const execution = createExecution([done]);
  const plan = () => ((execution.record.state = "pausing"), Promise.resolve(planned));
  await expect(runWhenReady(execution, { ...request, plan })).rejects.toMatchObject({ notes: [] });
  expect(execution.calls).toEqual([]);
});

it.each([
  ["pausing", ["stop 1"]],
  ["running", []],
])("if it is %s when an approval returns, it sends %j", async (state, calls) => {
  const execution = createExecution([{ ...done, runId: "1", operationId: "own", endedAt: null }], {
    stopsRunOnPause: true,
  });
  execution.deps.runner.approve = () => ((execution.record.state = state), Promise.resolve({}));
  await runWhenReady(execution, planAtOnce);
  expect(execution.calls).toEqual(calls);
});

it("records the operation, its reason and the part of a rehearsal in each run", async () => {
  const execution = createExecution([done], { runReason: "drill" });
  let given;
  execution.deps.runner.approve = (...args) => Promise.resolve((given = args.slice(3)));
  await runWhenReady(execution, { ...planAtOnce, rehearsal: { leg: "out" } });
  expect(given).toEqual(["drill", { operationId: "own", rehearsal: { leg: "out" } }]);
});

it("does not judge a run that ended because the core closed", async () => {
  const execution = createExecution();
  const run = () => (execution.close(), Promise.resolve({ ...done, state: "stopped" }));
  await expect(runWhenReady(execution, { ...planAtOnce, run })).rejects.toThrow("closed");
});
