import { expect, it } from "vitest";
import { findNextTimeOfDay, listVersionChanges } from "../../../../contract/logic/patch";
import { restrictPatch } from "../../../../contract/logic/restrict-runs";
import { scheduleWaves } from "../../../../main/operations/patch/waves";

const nodes = ["a", "b", "c"];
const lead = (clusterId, leader, isElected = false) => ({
  ...{ clusterId, name: clusterId, leader, isElected, canChoose: !isElected, group: nodes },
  successors: nodes.filter((one) => one !== leader),
  nodeByMember: new Map(nodes.map((one) => [one, one])),
});
const host = (node, affects, rack = "") => ({ node, affects, rack, aloneIn: [], keepsLeader: false });
const describeMoves = (moves) => moves.map(({ name, from, to }) => `${name} ${from}>${to}`);

it("moves no leader more than there and back when every host leads something, and elects last", () => {
  const hosts = nodes.map((node) => host(node, ["x", "y", "z"]));
  const leaders = [lead("x", "a", true), lead("y", "b"), lead("z", "c")];
  const { waves, returns, mayMoveAgain } = scheduleWaves(hosts, leaders, { maxParallel: 5, canSpare: () => true });
  expect(waves.map(({ moves }) => describeMoves(moves))).toEqual([["y b>a"], ["z c>b"], ["x a>null", "y a>b"]]);
  expect([describeMoves(returns), mayMoveAgain]).toEqual([["z b>c"], []]);
});

it("finds the hosts of one rack, however they are listed", () => {
  const hosts = Array.from({ length: 30 }, (_, at) => host(`${at % 10}-${at}`, ["x"], String(at % 10)));
  const canSpare = (_id, together) => new Set(together.map((node) => node[0])).size === 1;
  const { waves } = scheduleWaves(hosts, [], { maxParallel: 5, canSpare });
  expect(waves.map((one) => one.nodes.length).join("")).toBe("12333333333");
});

it("reads a time of day as its next occurrence", () => {
  const nowMs = new Date(2027, 0, 1, 23, 0).getTime();
  expect(["4:30", "23:01", "24:00"].map((text) => findNextTimeOfDay(text, nowMs))).toEqual([
    new Date(2027, 0, 2, 4, 30).getTime(),
    nowMs + 60_000,
    null,
  ]);
});

it("reports a changed version, and does not call an unread kernel unchanged", () => {
  const before = { kernel: "6.1", servers: ["Redis 7.0", "PostgreSQL 15.8"] };
  const after = { kernel: null, servers: ["Redis 7.0", "PostgreSQL 15.9"] };
  expect(listVersionChanges({ before, after })).toEqual([
    "Linux 6.1 → ?",
    "PostgreSQL 15.8 → PostgreSQL 15.9",
    "Redis 7.0",
  ]);
});

it("shows neither the command nor its output to someone who is no administrator", () => {
  const notes = [
    { name: "a", message: { code: "probe/exit-code", facts: { said: "s3cret", rule: "sh -c update s3cret" } } },
  ];
  const shown = restrictPatch({
    state: "stopped",
    work: { command: "update s3cret" },
    problems: notes,
    waitsFor: notes,
  });
  expect(shown.problems[0].message.code).toBe("probe/exit-code");
  expect(JSON.stringify(shown)).not.toContain("s3cret");
});
