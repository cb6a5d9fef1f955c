import { expect, it } from "vitest";
import { getRunExitCode } from "../../../../main/app/cli/approve-plan";

it.each([
  ["done", "recovery/verified", 0],
  ["done", "recovery/done-still-critical", 4],
  ["done", "recovery/done-maybe-critical", 4],
  ["done", "recovery/done-refuses-clients", 4],
  ["failed", "recovery/done-partly-critical", 2],
])("a run that is %s with the verdict %s exits with %i", (state, code, exitCode) => {
  expect(getRunExitCode({ state, verdict: { code, facts: {} } }, "done")).toBe(exitCode);
});
