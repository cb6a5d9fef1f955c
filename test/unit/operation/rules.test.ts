import { expect, it } from "vitest";
import { findHalt, findReasonToPlanAgain } from "../../../main/operation/rules";

const timeout = { code: "ssh/deadline", facts: {} };
const unsent = { state: "skipped", reason: timeout };
const kept = { state: "kept", reason: null };

it.each([
  ["a first step that a busy host was not sent", "out", [unsent], true],
  ["such a step after a start", "back", [kept, unsent], true],
  ["such a step after a stop", "out", [kept, unsent], false],
  ["a command that timed out", "back", [{ state: "broken", reason: timeout }, unsent], false],
  ["a step that was not safe", "back", [{ state: "skipped", reason: { code: "hdfs/no-one-active" } }], false],
])("whether an operation plans again after %s", (_what, direction, steps, expected) => {
  expect(findReasonToPlanAgain({ state: "failed", acts: [], steps }, direction)).toEqual(expected ? [timeout] : null);
});

const otherRun = { action: "fake/failover", target: "b", operator: "operator", runId: "1", clusterName: "fake" };

it.each([
  ["nothing", {}, []],
  ["a failure", { hasFailed: true }, ["out"]],
  ["a pause", { state: "pausing" }, ["out", "return", "recover"]],
  ["somebody else's run", { otherRun }, ["out", "return"]],
  ["the approval's end", { nowMs: 2 }, ["out", "return", "recover"]],
])("after %s, servers still come back", (_what, change, halted) => {
  const standing = { state: "running", hasFailed: false, otherRun: undefined, expiresAt: 1, nowMs: 0, ...change };
  expect(["out", "return", "recover", "back"].filter((purpose) => findHalt(purpose, standing) !== null)).toEqual(
    halted,
  );
});
