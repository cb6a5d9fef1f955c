import { expect, it } from "vitest";
import { isSettled } from "../../../../main/operations/shared/debts";
import { findHalt, findOtherRun, findReasonToPlanAgain } from "../../../../main/operations/shared/rules";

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

it.each([
  ["was refused", { state: "refused", verdict: { code: "no" } }, [{ code: "no" }]],
  ["is done", { state: "done" }, null],
  ["is in doubt", { state: "in-doubt" }, null],
  ["was asked to stop", { acts: [{ kind: "stop-asked" }] }, null],
])("whether an operation plans again after a run that %s", (_what, change, reasons) => {
  expect(findReasonToPlanAgain({ state: "failed", acts: [], steps: [unsent], ...change }, "out")).toEqual(reasons);
});

it.each([
  ["a later run", {}, true],
  ["an earlier one", { approvedAt: 0 }, false],
  ["a refused one", { state: "refused" }, false],
  ["its own", { operationId: "own" }, false],
  ["the installation of a canary", { traits: ["installs-canary"] }, false],
])("whether %s overtakes an operation", (_what, change, overtakes) => {
  const run = { ...otherRun, state: "done", approvedAt: 5, traits: [], ...change };
  expect(findOtherRun([run], ({ operationId }) => operationId === "own", 1) === run).toBe(overtakes);
});

const failover = { clusterId: "c", approvedAt: 5, traits: ["failover"], steps: [kept] };
const poll = (roleTraits, change = {}) => ({
  takenAt: 9,
  tookMs: 1,
  members: [{ member: "a", role: { state: "known" }, roleTraits }],
  ...change,
});

it.each([
  ["server", "it runs", poll([]), [], true],
  ["server", "it was removed", poll([], { members: [] }), [], true],
  ["server", "it hangs", poll(["hung"]), [], false],
  ["server", "it cannot be read", poll([], { members: [{ member: "a", role: { state: "missing" } }] }), [], false],
  ["server", "it ran in a poll that began before the stop", poll([], { tookMs: 8 }), [], false],
  ["server", "the leader has changed", null, [failover], false],
  ["setting", "its server runs", poll([]), [], false],
  ["role", "it leads", poll(["leads"]), [], true],
  ["role", "it follows", poll([]), [], false],
  ["role", "the leader has changed", null, [failover], true],
  ["role", "a change of leader has begun", null, [{ ...failover, steps: [kept, unsent] }], true],
  [
    "role",
    "other runs have changed no leader since",
    null,
    [{ clusterId: "d" }, { approvedAt: 1 }, { traits: [] }, { steps: [unsent] }].map((one) => ({
      ...failover,
      ...one,
    })),
    false,
  ],
])("whether the debt of a %s is settled if %s", (kind, _what, assessment, runs, expected) => {
  expect(isSettled({ kind, clusterId: "c", member: "a" }, { sinceMs: 2, assessment, runs })).toBe(expected);
});
