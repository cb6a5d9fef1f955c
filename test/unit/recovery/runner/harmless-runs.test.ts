// A run that changes no server, such as the removal of the canary, never delays a recovery.
import { expect, it, vi } from "vitest";
import { checkNoRunBlocksFencing, findNewRunBlocker } from "../../../../main/recovery/runner/plan/guards";
import { buildStep, cluster, createModel } from "../../operations/patch/model";

const compose = (action, step, traits = []) => ({
  action,
  traits,
  baseEffect: "change",
  plan: () => ({ steps: [step], warnings: [], assumptions: [], goal: [] }),
});
const removal = compose("access/remove-canary", buildStep("stop", "c", "stopped"), ["removes-canary"]);
const start = compose("fake/start", buildStep("start", "a", "runs"));

it.each(["failed", "in-doubt", "stopped"])("one that is %s holds back no plan and no fence", (state) => {
  const run = {
    runId: "1",
    action: "x",
    state,
    verdict: null,
    endedAt: 0,
    acknowledgement: null,
    needsAcknowledgement: true,
  };
  const harmless = [{ ...run, traits: ["removes-canary"] }];
  expect(findNewRunBlocker([{ ...run, traits: [] }], 1)).not.toBeNull();
  expect([findNewRunBlocker(harmless, 1), findNewRunBlocker(harmless, 1, "automatic")]).toEqual([null, null]);
  expect(checkNoRunBlocksFencing(harmless, "2")).toBeNull();
});

it.each(["a person", "an automatic recovery"])(
  "one whose command hangs gives way to %s, but not to its like",
  async (who) => {
    const model = createModel();
    const { runner } = model;
    const approve = ({ plan }) => runner.approve(plan.planId, plan.fingerprint, plan.confirmation.text ?? "", "");
    model.onSend = (text) => text === "stop c" && new Promise(() => undefined);
    const { runId } = await approve(await runner.plan(cluster, removal, "c"));
    await vi.waitFor(() => expect(model.sent).toEqual(["stop c"]));
    await expect(approve(await runner.plan(cluster, removal, "c"))).rejects.toMatchObject({
      sentence: { code: "recovery/another-run" },
    });

    model.world.stopped = ["a"];
    const planned = await runner.plan(cluster, start, "a");
    const started = await (who === "a person"
      ? approve(planned)
      : runner.approveAutomatically(planned.plan, "", () => true));
    expect(await runner.ended(started.runId)).toMatchObject({ state: "done" });
    expect(runner.runs("fake").find((run) => run.runId === runId)).toMatchObject({
      verdict: { code: "recovery/gave-way.harmless" },
      needsAcknowledgement: false,
    });
    expect(runner.openRun("fake")).toBeNull();
  },
);
