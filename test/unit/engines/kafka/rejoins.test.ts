import { expect, it } from "vitest";
import { listRules } from "../../../../main/engines/api/findings";
import { consumerGroupFindings } from "../../../../main/engines/kafka/health/groups";
import { mayBeginLoop, trackRejoins } from "../../../../main/engines/kafka/model/rejoins";

const states = { S: "Stable", N: "Stable", R: "PreparingRebalance", E: "Empty" };

/**
 * Each string has a minute's states. The offsets and members are read at its start, where N is a stable group with a
 * new consumer in the place of another. Returns the findings of the last poll.
 */
function follow(minutes: readonly string[], { readPerMinute = 0, waiting = 3_000 } = {}): string[] {
  let snapshot = { groups: [], transactions: [], rejoins: new Map() };
  for (const [minute, polls] of minutes.entries()) {
    const partition = {
      partition: "payments-0",
      at: minute * readPerMinute,
      read: readPerMinute,
      waiting,
      waitingBefore: waiting / 2,
    };
    const group = {
      name: "billing",
      committed: new Map([[partition.partition, partition.at]]),
      committedAtMs: minute * 60_000,
      waiting,
      isEmpty: polls.startsWith("E"),
      hasReplacedConsumer: polls.startsWith("N"),
      since: { seconds: 60, partitions: [partition] },
    };
    for (const [poll, letter] of polls.split("").entries()) {
      const memory = { rejoins: [...snapshot.rejoins.values()] };
      const rejoins = trackRejoins(
        memory,
        [group],
        new Map(letter === "?" ? [] : [["billing", states[letter]]]),
        group.committedAtMs + poll * 5_000,
      );
      snapshot = { groups: [group], transactions: [], rejoins };
    }
  }
  return listRules(consumerGroupFindings)
    .filter((rule) => rule.find(snapshot).length > 0)
    .map(({ code }) => code);
}

it.each([
  ["a loop that is read while the group is empty", ["SESESE", "E"], "GroupKeepsRebalancing"],
  ["a loop that is read while the group is stable", ["SRSRS", "S"], "GroupKeepsRebalancing"],
  ["a loop at the default poll interval", "SSSSSESSSSSES".split(""), "GroupKeepsRebalancing"],
  ["a loop with a failed poll", ["SES?ES", "S"], "GroupKeepsRebalancing"],
  ["a loop whose rebalances fall between the polls", "SSSSNSSSSN".split(""), "GroupKeepsRebalancing"],
  ["one restart that shows in the states and in the members", ["SES", "N", "S"], "GroupStandsStill"],
  ["two restarts that are far apart", ["S", "N", ...Array(16).fill("S"), "N"], "GroupStandsStill"],
  ["a shutdown", ["SRSRE", "E"], "GroupLeftAlone"],
  ["one restart of a stuck consumer", ["SRERS", "S"], "GroupStandsStill"],
  ["restarts since the offsets were read", ["S", "SESES"], "GroupStandsStill"],
  ["a loop that was stopped long ago", ["SESESE", ...Array(16).fill("E")], "GroupLeftAlone"],
])("%s", (_name, minutes, finding) => {
  expect(follow(minutes)).toEqual([`kafka/${finding}`]);
});

it.each([
  ["a burst", { read: 300, waiting: 3_000, waitingBefore: 10 }, true],
  ["a busy group whose lag varies", { read: 60_000, waiting: 3_000, waitingBefore: 10 }, false],
  ["a group that was abandoned long ago", { read: 0, waiting: 9_600, waitingBefore: 9_000 }, false],
])("polls leave their interval only for a new backlog: %s", (_name, partition, expected) => {
  expect(mayBeginLoop({ since: { seconds: 60, partitions: [partition] } })).toBe(expected);
});

it("a deployment is no loop if the group commits, or has nothing to read", () => {
  expect(follow(["SRSRSRS", "S"], { readPerMinute: 10 })).not.toContain("kafka/GroupKeepsRebalancing");
  expect(follow(["SRSRSRS", "S"], { waiting: 0 })).toEqual([]);
});
