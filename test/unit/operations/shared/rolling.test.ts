import { setImmediate as turn } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { followRollingRestarts } from "../../../../main/operations/shared/rolling";
import { buildTurn, cluster, createModel } from "../patch/model";

function compose(action, steps) {
  return { action, baseEffect: "interruption", plan: () => ({ steps, warnings: [], assumptions: [], goal: [] }) };
}

const rollingRestart = "fake/rolling-restart";
const approve = (model, { plan }) =>
  model.runner.approve(plan.planId, plan.fingerprint, plan.confirmation.text ?? "", "");

function openKind(model) {
  const { operations } = model;
  model.noteRun = followRollingRestarts(operations);
  const ask = (name) => (operationId) => operations.requests[`operation:${name}`]({ operationId });
  const list = () => turn().then(ask("list"));
  return { list, pause: ask("pause"), abandon: ask("abandon"), saveSettled: operations.saveSettled };
}

const planRestart = (model) => model.runner.plan(cluster, rollingRestart, "all");

it("finishes the present server and stops no other once its approval has expired", async () => {
  const model = createModel();
  model.onSend = (text) => void (text === "start c" && model.clock.pass(13 * 3_600_000));
  const { runId } = await approve(model, await planRestart(model));
  expect(await model.runner.ended(runId)).toMatchObject({ state: "stopped", verdict: { code: "operation/expired" } });
  expect(model.sent).toEqual(["stop c", "start c"]);
});

describe("a rolling restart that stops early", () => {
  /** Restarts c, and then fails on b. */
  async function failAt(failing) {
    const model = createModel();
    const kind = openKind(model);
    model.onSend = (text) => (text === failing ? "fail" : undefined);
    const { runId } = await approve(model, await planRestart(model));
    const run = await model.runner.ended(runId);
    model.onSend = () => undefined;
    model.runner.acknowledge(runId, "");
    model.clock.pass(1_000);
    return { model, run, kind };
  }

  it("is continued as the same operation", async () => {
    const { model, run, kind } = await failAt("stop b");
    const { operationId, approvedAt } = run;
    expect(await kind.list()).toMatchObject([{ operationId, state: "stopped", actions: ["continue", "abandon"] }]);

    const rest = await approve(model, await model.runner.planRest(run.runId));
    expect(await model.runner.ended(rest.runId)).toMatchObject({ operationId, state: "done" });
    const parts = ["c", "b"].map((name) => ({ name, stage: "done" }));
    expect(await kind.list()).toMatchObject([{ operationId, approvedAt, state: "done", parts, actions: [] }]);
  });

  it("owes its server after an acknowledgement and a new plan, until it is abandoned", async () => {
    const { model, run, kind } = await failAt("start b");
    const owes = [{ message: { code: "operation/owes.server", facts: { member: "b" } } }];
    expect(await kind.list()).toMatchObject([{ state: "stopped", owes }]);

    const onlyC = compose(rollingRestart, buildTurn("c"));
    await model.runner.ended((await approve(model, await model.runner.plan(cluster, onlyC, "all"))).runId);
    expect(await kind.list()).toMatchObject([{ state: "replaced", owes, actions: ["abandon"] }, { state: "done" }]);

    await kind.abandon(run.operationId);
    expect(await kind.list()).toMatchObject([{ state: "abandoned", owes: [] }, { state: "done" }]);
  });

  it("owes nothing while it runs, and can be paused and continued", async () => {
    const model = createModel();
    const kind = openKind(model);
    const seen = [];
    model.onSend = async (text) => {
      if (text !== "start c") return;
      seen.push(...(await kind.list()));
      await kind.saveSettled();
      await kind.pause(seen[0].operationId);
      seen.push(...(await kind.list()));
    };
    const { runId } = await approve(model, await planRestart(model));
    await model.runner.ended(runId);
    expect([...seen, ...(await kind.list())]).toMatchObject([
      { state: "running", owes: [], actions: ["pause"], parts: [{ stage: "begun" }, { stage: "waiting" }] },
      { state: "pausing", actions: [] },
      {
        state: "paused",
        problems: [],
        actions: ["continue", "abandon"],
        parts: [{ stage: "done" }, { stage: "waiting" }],
      },
    ]);
  });

  it("still owes a server that failed to start after a poll had shown it running during the run", async () => {
    const model = createModel();
    const kind = openKind(model);
    model.onSend = (text) => {
      if (text !== "start b") return undefined;
      model.world.stopped = [];
      void kind.saveSettled();
      model.world.stopped = ["b"];
      return "fail";
    };
    await model.runner.ended((await approve(model, await planRestart(model))).runId);
    expect(await kind.list()).toMatchObject([{ owes: [{ message: { facts: { member: "b" } } }] }]);
  });

  it("offers nothing once it has been abandoned", async () => {
    const { run, kind } = await failAt("start b");
    await kind.abandon(run.operationId);
    expect(await kind.list()).toMatchObject([{ state: "abandoned", owes: [], actions: [] }]);
  });

  it("does not owe a server that has run since and failed again", async () => {
    const { model, kind } = await failAt("start b");
    model.world.stopped = [];
    await kind.saveSettled();
    model.world.stopped = ["b"];
    expect(await kind.list()).toMatchObject([{ owes: [] }]);
  });
});
