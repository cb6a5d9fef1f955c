import { setImmediate as turn } from "node:timers/promises";
import { expect, it, vi } from "vitest";
import { createRollingKind } from "../../../main/operation/rolling";
import { buildStep, cluster, createModel } from "../patch/model";

function buildTurn(member) {
  const start = buildStep("start", member, "runs", { rollingMember: member });
  const undo = { kind: "by", ...start };
  return [buildStep("stop", member, "stopped", { rollingMember: member, rollsBackOnFailure: true, undo }), start];
}

function compose(action, steps) {
  return { action, baseEffect: "interruption", plan: () => ({ steps, warnings: [], assumptions: [], goal: [] }) };
}

const rollingRestart = compose("fake/rolling-restart", ["c", "b"].flatMap(buildTurn));
const planStart = (model, member) =>
  model.runner.plan(cluster, compose("fake/start", [buildStep("start", member, "runs")]), member);
const approve = (model, { plan }, parent) =>
  model.runner.approve(plan.planId, plan.fingerprint, plan.confirmation.text ?? "", "", parent);

/** Starts a rolling restart, and crashes the leader while the command runs on c. */
async function crashDuringCommand() {
  const model = createModel();
  let finishCommand;
  model.onSend = (text) => text === "command c" && new Promise((resolve) => (finishCommand = resolve));
  const { runId } = await approve(model, await model.runner.plan(cluster, rollingRestart, "all", "update\nreboot"));
  await vi.waitFor(() => expect(model.sent).toEqual(["stop c", "command c"]));
  model.world.stopped = ["c", "a"];
  const [findRun, describe] = [
    () => model.runner.runs("fake").find((run) => run.runId === runId),
    () => createRollingKind(model, model.assess).list()[0],
  ];
  return { model, findRun, describe, finishCommand };
}

it("gives way to a recovery of another server, leaves the command to finish and owes its server", async () => {
  const { model, findRun, describe, finishCommand } = await crashDuringCommand();
  const response = await planStart(model, "a");
  expect(response.plan.warnings).toMatchObject([{ code: "recovery/warning.overtakes", facts: { node: "c" } }]);
  expect(await model.runner.ended((await approve(model, response)).runId)).toMatchObject({ state: "done" });
  expect(findRun()).toMatchObject({ state: "in-doubt", verdict: { code: "recovery/gave-way" } });

  finishCommand();
  await vi.waitFor(() => expect(findRun().state).toBe("stopped"));
  expect(model.sent).toEqual(["stop c", "command c", "start a"]);
  expect(describe()).toMatchObject({ state: "stopped", owes: [{ message: { facts: { member: "c" } } }] });
  await model.runner.ended((await approve(model, await planStart(model, "c"))).runId);
  expect(describe().owes).toEqual([]);
});

it.each([
  ["needs the command's host", "c", undefined],
  ["belongs to another operation", "a", { operationId: "other" }],
])("does not give way to a plan that %s", async (_, member, parent) => {
  const { model, findRun } = await crashDuringCommand();
  await expect(approve(model, await planStart(model, member), parent)).rejects.toMatchObject({
    sentence: { code: "recovery/another-run" },
  });
  await turn();
  expect(findRun().state).toBe("running");
});

it("finishes the present server and stops no other once its approval has expired", async () => {
  const model = createModel();
  model.onSend = (text) => void (text === "command c" && model.clock.pass(13 * 3_600_000));
  const { runId } = await approve(model, await model.runner.plan(cluster, rollingRestart, "all", "update"));
  expect(await model.runner.ended(runId)).toMatchObject({ state: "stopped", verdict: { code: "operation/expired" } });
  expect(model.sent).toEqual(["stop c", "command c", "start c"]);
});
