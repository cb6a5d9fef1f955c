import { expect, it } from "vitest";
import { findEngineById } from "../../../../main/engines/registry";
import { judgeClients } from "../../../../main/recovery/client-check/interruption/clients";
import { replayCase } from "../../../../tools/record/case";
import { observeRecording } from "../../../../tools/record/recorded-patch";
import { measureInterruption } from "../../../../main/recovery/client-check/interruption/measure";

/**
 * One sample of 10 ms every 100 ms. A letter names the leader, in upper case if it serves. A dash means none, a question
 * mark that it could not be read, and X that both lead.
 */
function measure(states: string, writesPausedAt: number | null = null, more = {}) {
  const samples = states.split("").map((state, at) => ({
    startedAt: 100 * at,
    endedAt: 100 * at + 10,
    leaders: { "-": [], "?": [], X: ["a", "b"] }[state] ?? [state.toLowerCase()],
    clients: { "?": "unknown" }[state] ?? (/[A-Z]/.test(state) ? "served" : "refused"),
  }));
  return measureInterruption({ samples, writesPausedAt, clientAddress: null, ...more });
}

it.each([
  ["a gap without a leader", "AA--BB", 200, false],
  ["a new leader that clients reach late", "AA-bbB", 300, false],
  ["a relapse after the first success", "A-BbB", 200, false],
  ["two gaps, without the time between them", "A-AAAA-B", 200, false],
  ["a rollback to the old leader", "AA--A", 200, false],
  ["a gap, without later polls that timed out", "A?-B??B?", 200, false],
  ["a change between two samples", "AABB", 110, true],
])("measures %s", (_what, states, durationMs, isBelowResolution) => {
  expect(measure(states)).toMatchObject({ state: "measured", durationMs, isBelowResolution });
});

it("counts from the step that pauses writes, which no sample shows", () => {
  expect(measure("AAAAB", 150)).toMatchObject({ durationMs: 205, isBelowResolution: false });
});

it.each([
  ["AAA", "no-change"],
  ["A--b", "down-after"],
  ["aAB", "down-before"],
])("gives a reason instead of a figure for %s", (states, reason) => {
  expect(measure(states)).toMatchObject({ state: "not-measured", reason: { code: `rehearsal/unmeasured.${reason}` } });
});

it("ends a pause when the new leader serves, although the old one has yet to step down", () => {
  expect(measure("AAAAXXXXB", 150)).toMatchObject({ durationMs: 205 });
});

it("gives the longest time without a sample as the limit for leads that moved unseen", () => {
  expect(measure("AA?AA", null, { movesLeads: true })).toMatchObject({ durationMs: 210, isBelowResolution: true });
  expect(measure("AAaAA", null, { movesLeads: true })).toMatchObject({ durationMs: 100, isBelowResolution: false });
});

it.each([
  ["redis-sentinel", "master-outvoted", "served"],
  ["postgresql", "primary-killed", "refused"],
  ["mysql", "leader-unseen", "unknown"],
  ["mysql", "commits-hang", "refused"],
  ["kafka", "healthy", "served"],
  ["kafka", "quorum-lost", "refused"],
])("the clients of %s in the case %s are %s", (id, name, expected) => {
  const { engine, snapshot, cluster } = observeRecording(findEngineById(id), name);
  const group = id === "kafka" ? [] : cluster.members.map(({ member }) => member);
  expect(judgeClients(engine, snapshot, group)).toBe(expected);
});

it.each([
  [0, "refused"],
  [1, "served"],
])("the clients of a primary with %d semi-synchronous replicas are %s", (count, expected) => {
  const edit = (raw) => raw.replace(/(?<="Rpl_semi_sync_master_clients","Value":")\d+/, count);
  const judge = (engine) => judgeClients(engine, engine.reading.snapshot(replayCase(engine, "healthy", edit)), ["ma1"]);
  expect(findEngineById("mysql").open(judge)).toBe(expected);
});
