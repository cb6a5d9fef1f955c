import { expect, it } from "vitest";
import { findReasonToPlanAgain } from "../../../main/patch/runs";

const timeout = { code: "ssh/deadline", facts: {} };
const unsent = { state: "skipped", reason: timeout };
const kept = { state: "kept", reason: null };

it.each([
  ["a first step that a busy host was not sent", "out", [unsent], true],
  ["such a step after a start", "back", [kept, unsent], true],
  ["such a step after a stop", "out", [kept, unsent], false],
  ["a command that timed out", "back", [{ state: "broken", reason: timeout }, unsent], false],
  ["a step that was not safe", "back", [{ state: "skipped", reason: { code: "hdfs/no-one-active" } }], false],
])("whether a patch plans again after %s", (_what, direction, steps, expected) => {
  expect(findReasonToPlanAgain({ state: "failed", acts: [], steps }, direction)).toEqual(expected ? [timeout] : null);
});
