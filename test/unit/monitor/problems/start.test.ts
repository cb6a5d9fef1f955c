// What the running core gathers for the problems of each poll, and what it keeps between polls.
import { expect, it, vi } from "vitest";
import { startProblemBuilder } from "../../../../main/monitor/problems/start";
import { createFakeClock } from "../../../support/fake-clock";
import {
  ago,
  createAssessment,
  createPoll,
  critical,
  lacksCopy,
  lostHost,
  marked,
  nowMs,
  on,
  outline,
  seenOnce,
  stopped,
  warning,
} from "./scenes";

function start(more = {}) {
  const stored = new Map();
  const deps = {
    clock: createFakeClock(),
    isWatching: true,
    eventRecords: { find: () => undefined, note: (clusterId, { value }) => stored.set(clusterId, value) },
    findCluster: () => undefined,
    findLastReadings: vi.fn(),
    listAcceptances: () => [],
    listMaintenance: () => [],
    listRuns: () => [],
    listUnfenced: () => [],
    isFence: (_cluster, action) => action === "fence",
    readPlatform: () => Promise.resolve({}),
    findDiagnosis: () => undefined,
    investigate: (assessment) => assessment,
    ...more,
  };
  const build = startProblemBuilder(deps);
  const poll = (findings, states = {}, clusterId = "id") => {
    const assessment = createAssessment(findings, states);
    const cluster = { clusterId, name: "db", nodes: assessment.nodes, members: [] };
    return build(cluster, createPoll(assessment), { processes: new Map(), positions: [] });
  };
  return { deps, poll, stored };
}

it("remembers the earlier polls of each cluster apart", async () => {
  const { poll } = start();
  await poll([stopped("b"), lacksCopy()], { b: "stopped" });
  expect((await poll([lacksCopy()], {}, "other")).problems[0].heldBy).toBeUndefined();
  expect((await poll([lacksCopy()])).problems[0].heldBy).toEqual({ kind: "aftermath" });
});

it("applies a window that was saved after the polls began", async () => {
  const windows = [{ node: "b", reason: "", recurrence: null, sinceMs: 0, forMs: Number.MAX_SAFE_INTEGER }];
  const { poll } = start({ findCluster: (clusterId) => ({ clusterId, nodes: [{ node: "b" }], members: [], windows }) });
  expect((await poll([stopped("b")], { b: "stopped" })).setAside).toMatchObject([{ code: "db/Stopped" }]);
});

it("finds the fence of a stopped server in the journal", async () => {
  const fence = { action: "fence", target: "b", state: "done", traits: [], steps: [], approvedAt: 7, endedAt: nowMs };
  const { poll } = start({ listRuns: () => [fence] });
  expect((await poll([stopped("b")], { b: "stopped" })).findings[0].facts.fencedAt).toBe(7);
});

it("asks for old leaders only while a server cannot be read", async () => {
  const { poll, deps } = start({ listUnfenced: vi.fn(() => [{ member: "b", node: "b", successor: "a" }]) });
  await poll([], { a: "replica", b: "leads" });
  expect(deps.listUnfenced).not.toHaveBeenCalled();
  expect(outline(await poll([lostHost("b")], { b: "lost" }))).toEqual(["FailoverUnfinished b < NodeUnreachable b"]);
});

it.each([
  ["once its alert is due", {}, [stopped("b", ago(60))], true],
  ["but not before", {}, [stopped("b")], undefined],
  ["nor in a poll that starts no alert", {}, [stopped("b", ago(60)), critical(on("c"), seenOnce)], undefined],
  ["nor by a command that polls once", { isWatching: false }, [stopped("b", ago(60))], undefined],
])("records an exit as reported %s", async (_, more, findings, isReported) => {
  const { poll, stored } = start(more);
  await poll(findings, { b: "stopped" });
  expect(stored.get("id").exits.map((one) => one.isReported)).toEqual([isReported]);
});

it.each([
  [true, 1],
  [false, 0],
])("looks for a backup behind a paused replica only while it watches: %s", async (isWatching, count) => {
  const { poll, deps } = start({ isWatching });
  await poll([warning(on("b"), marked("backup-effect"))]);
  expect(deps.findLastReadings).toHaveBeenCalledTimes(count);
});
