import { describe, expect, it } from "vitest";
import { assessStart } from "../../../../main/engines/shared/start/rules";

const empty = { kind: "empty" };
const unmounted = { kind: "unmounted", path: "/data" };
const unread = { kind: "unread", reason: { code: "denied", facts: {} } };
const upTo = (end: number, committed = end, clusterId = "ours") => ({
  kind: "present",
  clusterId,
  end: [end],
  lastWrite: [end],
  committed: [committed],
});
const [down, running, leading, unknown] = ["down", "running", "leading", "unknown"].map((state) => (data) => ({
  state,
  data,
}));

function judge(role, data, peers): string {
  const {
    blockers = [],
    effects = [],
    warnings = [],
  } = assessStart({ member: "a", role, data, peers: peers.map((peer, at) => ({ member: `peer${at}`, ...peer })) });
  const [first] = [...blockers, ...effects.map(({ message }) => message), ...warnings];
  const verdict = blockers.length > 0 ? "refuse" : effects.length > 0 ? "loss" : "warn";
  return first === undefined ? "start" : `${verdict} ${first.code.replace("safety/start.", "")}`;
}

describe("a voter", () => {
  const voter = { kind: "voter", quorumSize: 2 };

  it.each([
    ["is empty, and the data is offline", empty, [down(empty), down(upTo(9))], "refuse majority-without-data"],
    ["completes an empty majority", empty, [running(empty), running(upTo(9))], "refuse majority-without-data"],
    ["may complete one with a hung peer", empty, [unknown(empty), running(upTo(9))], "refuse majority-without-data"],
    ["completes a stale majority", upTo(3), [running(upTo(4)), down(upTo(9))], "refuse majority-without-data"],
    ["is empty and joins the only copy", empty, [down(empty), running(upTo(9))], "start"],
    ["is empty, and the absent copy is no newer", empty, [down(upTo(8)), running(upTo(9))], "start"],
    ["is empty, and the absent copy may be newer", empty, [down(upTo(10, 9)), running(upTo(9))], "loss peers-absent"],
    [
      "is empty, and the absent copy is another cluster's",
      empty,
      [down(upTo(8, 8, "theirs")), running(upTo(9))],
      "loss peers-absent",
    ],
    ["is empty, and a host is unreachable", empty, [unknown(unread), running(empty)], "loss peers-absent"],
    ["is unread, beside an empty peer", unread, [running(empty), down(upTo(9))], "loss peers-absent"],
    [
      "relies on a peer that runs without its disk",
      upTo(9),
      [running(unmounted), unknown(unread)],
      "loss peers-absent",
    ],
    ["is unread, like all others", unread, [running(unread), down(unread)], "warn data-unread"],
    ["has no disk", unmounted, [leading(upTo(9)), running(upTo(9))], "refuse unmounted"],
    ["meets an empty majority", upTo(9), [running(empty), running(empty)], "refuse other-history"],
    ["meets a stale leader", upTo(9), [leading(upTo(2)), running(upTo(2))], "refuse would-be-overwritten"],
    ["has only an unconfirmed tail", upTo(12, 9), [leading(upTo(9)), running(upTo(9))], "start"],
    ["drops a peer's unconfirmed tail", upTo(9), [running(upTo(9)), down(upTo(12, 9))], "warn later-writes"],
    ["is foreign", upTo(99, 99, "theirs"), [down(upTo(9)), down(upTo(9))], "refuse other-cluster"],
    ["has a foreign peer with a longer log", upTo(9), [running(upTo(9)), down(upTo(99, 99, "theirs"))], "start"],
  ])("%s", (_name, data, peers, expected) => expect(judge(voter, data, peers)).toBe(expected));

  it("starts in any order after a power cut, however far each of five logs got", () => {
    const verdicts = new Set<string>();
    for (let code = 0; code < 3 ** 5; code += 1) {
      const ends = Array.from(code.toString(3).padStart(5, "0"), Number);
      const logs = ends.map((end) => upTo(end, Math.min(end, ends.toSorted()[2])));
      for (const [turn, log] of logs.entries())
        verdicts.add(
          judge({ kind: "voter", quorumSize: 3 }, log, [
            ...logs.slice(0, turn).map(running),
            ...logs.slice(turn + 1).map(down),
          ]),
        );
    }
    expect([...verdicts]).toEqual(["start", "warn later-writes"]);
  });
});

it.each([
  [upTo(9), [running(upTo(9))], "start"],
  [upTo(9), [leading(upTo(9))], "refuse second-leader"],
  [upTo(3), [running(upTo(9))], "refuse would-overwrite"],
  [empty, [down(upTo(9))], "refuse would-overwrite"],
  [empty, [running(unread)], "loss peers-absent"],
  [empty, [running(empty)], "loss all-empty"],
])("a leader, case %#", (data, peers, expected) => expect(judge({ kind: "leader" }, data, peers)).toBe(expected));

it("a follower that is ahead of its leader is refused only if it would discard its data", () => {
  const verdicts = [true, false].map((isOverwritten) =>
    judge({ kind: "follower", isOverwritten }, upTo(9), [leading(empty)]),
  );
  expect(verdicts).toEqual(["refuse would-be-overwritten", "start"]);
});
