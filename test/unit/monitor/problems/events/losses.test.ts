// How much data counts as lost, when two losses are one, and how a loss is stated.
import { describe, expect, it } from "vitest";
import { buildSubjectKey } from "../../../../../contract/logic/acceptance";
import { listLossFindings } from "../../../../../main/monitor/problems/events/findings";
import { noteLosses, noteLostWrites } from "../../../../../main/monitor/problems/events/losses";
import { emptyEventRecord } from "../../../../../main/monitor/problems/events/record";

const at = (second) => 1_800_000_000_000 + second * 1_000;
const nothingKnown = { runs: [], acceptances: [] };
const positionOf = (changes) => ({ member: "a", scope: "", history: "1", position: 100, unit: "bytes", ...changes });
const lossOf = (member, changes = {}) => ({
  ...{ code: `loss-${member}`, member, predecessor: null, exit: "crashed", count: 7, unit: "bytes" },
  ...{ atMs: at(-10), lastAtMs: at(-10), ...changes },
});
const accept = (member, untilMs) => ({ acceptances: [{ key: buildSubjectKey("event", `loss-${member}`), untilMs }] });

/** Polls the positions five seconds apart. The last poll is at 0 s and notices the exit, unless that is null. */
function compare(positions, { exit = {}, hasExit = true, losses = [], gapSeconds = 5, ...known } = {}) {
  const note = (record, changes, second) =>
    noteLosses(record, { takenAt: at(second) }, [positionOf(changes)], { ...nothingKnown, ...known });
  const earlier = positions.slice(0, -1);
  const before = earlier.reduce(
    (record, one, index) => note(record, one, (index + 1 - earlier.length) * 5 - gapSeconds),
    emptyEventRecord,
  );
  const exits = !hasExit ? [] : [{ member: "a", sign: "restarted", kind: "crashed", noticedAtMs: at(0), ...exit }];
  return note({ ...before, exits, losses }, positions.at(-1), 0).losses;
}
const measure = (...args) => compare(...args).map(({ count, unit }) => `${count} ${unit}`);
const fall = [{}, { position: 60 }];

describe("a position in the log", () => {
  it.each([
    ["falls with a crash inside one process", fall, { exit: { sign: "reset" } }, ["40 bytes"]],
    ["is reset together with the counters", fall, { exit: { sign: "reset", kind: "unknown" } }, []],
    ["falls while the log is being read", fall, { exit: { kind: "pending" } }, []],
    ["falls long after a crash", fall, { exit: { noticedAtMs: at(-60) } }, []],
    ["falls while another server crashes", fall, { exit: { member: "b" } }, []],
    ["falls with a crash although commits wait", [{ waitsForReplica: true }, { position: 60 }], {}, ["40 bytes"]],
    ["goes on in a new history", [{}, { history: "2", origin: { history: "1", position: 70 } }], {}, ["30 bytes"]],
    ["belongs to an unrelated history", [{}, { history: "2", position: 1 }], {}, []],
    ["lacks only the canary's writes", [{ clientPosition: 9 }, { position: 60, clientPosition: 9 }], {}, []],
    ["lacks some of the clients' too", [{ clientPosition: 9 }, { position: 60, clientPosition: 6 }], {}, ["3 bytes"]],
  ])("that %s", (_, positions, known, losses) => expect(measure(positions, known)).toEqual(losses));

  it("is not compared with that of another shard, nor forgotten while its own has no leader", () => {
    const other = { member: "b", scope: "other", position: 5 };
    expect(measure([{}, other, { position: 60 }])).toEqual(["40 bytes"]);
  });

  it("is forgotten after a resharding, also beside other shards", () => {
    const record = { ...emptyEventRecord, positions: [positionOf({ scope: "whole" })] };
    const current = [positionOf({ scope: "half" }), positionOf({ member: "b", scope: "rest" })];
    const { positions } = noteLosses(record, { takenAt: at(0) }, current, nothingKnown);
    expect(positions.map(({ scope }) => scope)).toEqual(["half", "rest"]);
  });

  it("is left to a run that has stated the loss, whatever else has run", () => {
    const harmless = { state: "done", endedAt: at(0), risk: "R1", traits: [], effects: [{ kind: "change" }] };
    const risky = { ...harmless, effects: [{ kind: "change" }, { kind: "possible-loss" }] };
    expect(measure(fall, { runs: [harmless] })).toEqual(["40 bytes"]);
    expect(measure(fall, { runs: [harmless, risky] })).toEqual([]);
    expect(measure(fall, { runs: [{ ...risky, state: "refused" }] })).toEqual(["40 bytes"]);
    expect(measure(fall, { runs: [{ ...risky, endedAt: at(-60) }] })).toEqual(["40 bytes"]);
  });
});

describe("a successor whose offset also grows with pings", () => {
  const poll = (position, changeCount, history = "1") => ({ position, changeCount, history });
  const successor = (position) => ({ member: "b", history: "9", changeCount: 0, origin: { history: "1", position } });

  it.each([
    ["lacks a write", [poll(50, 1), poll(100, 2), successor(50)], ["50 null"]],
    ["lacks a write that pings have followed", [poll(50, 1), poll(80, 2), poll(100, 2), successor(40)], ["60 null"]],
    ["may lack only pings", [poll(50, 1), poll(80, 2), poll(100, 2), successor(80)], []],
    ["follows a leader that nobody wrote to", [poll(50, 2), poll(100, 2), successor(40)], []],
    ["lacks only a write of an earlier history", [poll(50, 1, "0"), poll(100, 2), successor(40)], []],
  ])("and that %s", (_, positions, losses) => expect(measure(positions, { hasExit: false })).toEqual(losses));
});

it("a server that loads its snapshot has lost the changes since then", () => {
  const loaded = { history: "2", origin: { history: "1", position: 60 } };
  expect(measure([{ changeCount: 5 }, loaded])).toEqual(["5 changes"]);
  expect(measure([{ changeCount: 0 }, loaded])).toEqual([]);
});

it("the keys of two servers are not compared", () => {
  const positions = [
    { member: "b", keyCount: 100 },
    { history: "2", keyCount: 10 },
  ];
  expect(measure(positions)).toEqual([]);
});

describe("a server that starts a new history", () => {
  const [snapshots, never] = ["snapshots-and-shutdown", "never"];
  const orderly = { exit: { kind: "orderly" } };
  const late = { gapSeconds: 600 };

  it.each([
    ["has lost most keys", { keyCount: 100 }, 49, orderly, ["51 keys"]],
    ["has half of its keys", { keyCount: 100 }, 50, orderly, []],
    ["has fewer keys than long ago", { keyCount: 100 }, 10, late, []],
    ["is empty, however long it was away", { keyCount: 100 }, 0, late, ["100 keys"]],
    ["had only keys that expire", { keyCount: 0, changeCount: 5, savedAt: snapshots }, 0, {}, []],
    ["saves each change at once", { keyCount: 100, changeCount: 5 }, 100, {}, []],
    ["has lost more changes than keys", { keyCount: 9, changeCount: 50, savedAt: snapshots }, 0, {}, ["50 changes"]],
    ["has lost more keys than changes", { keyCount: 90, changeCount: 5, savedAt: snapshots }, 0, {}, ["90 keys"]],
    ["never saves, and is empty", { keyCount: 9, changeCount: 50, savedAt: never }, 0, orderly, ["9 keys"]],
    ["never saves, and loads an old file", { keyCount: 9, changeCount: 50, savedAt: never }, 9, orderly, ["0 null"]],
    ["never saves, and had no change", { keyCount: 9, changeCount: 0, savedAt: never }, 9, orderly, []],
  ])("and %s", (_, before, keyCount, known, losses) => {
    expect(measure([before, { history: "2", keyCount }], known)).toEqual(losses);
  });
});

describe("a second loss", () => {
  const canary = { count: 2, fromMs: at(-20), untilMs: at(-15) };

  it.each([
    ["adds to one of seconds ago", [lossOf("b"), lossOf("a")], {}, ["7 bytes", "47 bytes"]],
    ["adds to one that the canary shares", [lossOf("a", { canary })], {}, ["47 bytes"]],
    ["adds nothing in another unit", [lossOf("a", { unit: "keys" })], {}, ["7 keys"]],
    ["gives the canary's its size", [lossOf("a", { canary, count: 0, unit: null })], {}, ["40 bytes"]],
    ["stands alone after half a minute", [lossOf("a", { lastAtMs: at(-30) })], {}, ["7 bytes", "40 bytes"]],
    ["stands beside one that is accepted for a while", [lossOf("a")], accept("a", at(60)), ["7 bytes", "40 bytes"]],
    ["replaces one that is accepted for good", [lossOf("a")], accept("a", null), ["40 bytes"]],
  ])("%s", (_, losses, known, result) => expect(measure(fall, { losses, ...known })).toEqual(result));
});

describe("the canary's lost writes", () => {
  const writes = (member, from, until) => ({ member, count: 2, fromMs: at(from), untilMs: at(until) });
  const note = (losses, lost, known = {}) =>
    noteLostWrites({ ...emptyEventRecord, losses }, lost, at(0), { ...nothingKnown, ...known }).losses;
  const count = (...args) => note(...args).map(({ member, canary }) => `${member} ${canary?.count ?? 0}`);

  it.each([
    ["are a loss of their own", [], {}, ["a 2"]],
    ["join a loss that was noticed after them", [lossOf("a")], {}, ["a 2"]],
    ["join that of their own shard", [lossOf("a"), lossOf("b")], {}, ["a 2", "b 0"]],
    ["join that of a leader that has been replaced since", [lossOf("b")], {}, ["b 2"]],
    ["join no earlier loss", [lossOf("a", { lastAtMs: at(-60) })], {}, ["a 0", "a 2"]],
    ["join no accepted loss", [lossOf("a")], accept("a", at(60)), ["a 0", "a 2"]],
  ])("%s", (_, losses, known, result) => expect(count(losses, [writes("a", -20, -15)], known)).toEqual(result));

  it("reach from the first to the last, in whichever order they are found", () => {
    const lost = [writes("a", -20, -15), writes("a", -40, -30)];
    const canary = { count: 4, fromMs: at(-40), untilMs: at(-15) };
    expect(note([], lost)).toMatchObject([{ canary }]);
    expect(note([], lost.toReversed())).toMatchObject([{ canary }]);
  });
});

describe("the finding of a loss", () => {
  const state = (changes) =>
    listLossFindings({ events: { losses: [lossOf("a", changes)] }, assessment: { name: "orders" } })[0];
  const canary = { count: 2, fromMs: at(-20) };

  it.each([
    ["bytes", { count: 7, unit: "bytes" }],
    ["changes", undefined],
    [null, undefined],
  ])("in %s has the amount %j", (unit, amount) => expect(state({ unit }).lostAmount).toEqual(amount));

  it.each([
    [{}, "crashed", undefined, "bytes"],
    [{ exit: "unknown" }, "unknown", undefined, "bytes"],
    [{ canary }, "crashed", undefined, "canary"],
    [{ canary, exit: "unknown" }, "unknown", "problem/DataLost.canary", "canary"],
    [{ predecessor: "b", unit: null }, undefined, "problem/DataLost.takeover", "latest"],
    [{ predecessor: "b", canary, exit: "unknown" }, undefined, "problem/DataLost.takeover", "canary"],
  ])("with %j says how it came about", (changes, ...words) => {
    const { exit, facts } = state(changes);
    expect([exit, facts.headline, facts.extent.replace("problem/extent.", "")]).toEqual(words);
  });
});
