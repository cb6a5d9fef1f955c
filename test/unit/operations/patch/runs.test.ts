import { expect, it } from "vitest";
import { describeFailedRun } from "../../../../main/operations/patch/runs";

it("a failed run is explained by the step that failed, or else by its verdict", () => {
  const say = (code) => ({ code, facts: {} });
  const explain = (...steps) =>
    describeFailedRun({ runId: "1", action: "fake/restart", target: "a", steps, verdict: say("verdict") }).at(-1).code;
  const earlier = [
    { state: "kept", reason: say("kept") },
    { state: "undone", reason: null },
  ];
  expect(explain(...earlier, { state: "failed", reason: say("failed") })).toBe("failed");
  expect(explain(...earlier)).toBe("verdict");
});
