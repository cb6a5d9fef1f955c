// Messages that the brokers delete before a consumer group has read them.
import { describe, expect, it } from "vitest";
import { listRules } from "../../../../main/engines/api/findings";
import { listConsumerGroups } from "../../../../main/engines/kafka/model/groups";
import { consumerGroupFindings } from "../../../../main/engines/kafka/health/groups";
import { listUnreadMessages } from "../../../../main/engines/kafka/model/unread";
import { listLossFindings } from "../../../../main/monitor/problems/events/findings";
import { emptyEventRecord } from "../../../../main/monitor/problems/events/record";
import { noteUnreadData } from "../../../../main/monitor/problems/events/unread";

const read = (value, takenAt) => ({ kind: "value", value, evidence: { id: "", takenAt, tookMs: 5 } });
const offsets = (offset) => new Map(offset === null ? [] : [["orders-0", offset]]);

/** Each poll has the committed offset and the partition's start, and comes a minute after the last. */
function listGroups(polls, { name = "shipping", state = "Empty", assigned = ["orders-0"] } = {}) {
  const [readings, previous] = polls
    .map(([committed, start], at) => ({
      groups: read([{ name, state }], at * 60_000),
      committed: read(new Map([[name, offsets(committed)]]), at * 60_000),
      assigned: read(new Map([[name, [{ membership: "1", partitions: assigned }]]]), at * 60_000),
      starts: read(offsets(start), at * 60_000),
      ends: read(offsets(1_000 * (at + 1)), at * 60_000),
    }))
    .toReversed();
  return listConsumerGroups([{ memberConfig: { member: "m1" }, readings, previous }]);
}
const stable = { state: "Stable" };

it.each([
  ["has stopped behind the start", [[100, 700]], {}, [600]],
  ["has stopped at the start", [[700, 700]], {}, [0]],
  ["has left only a transaction marker", [[699, 700]], {}, [0]],
  ["reads a partition whose start is unknown", [[100, null]], {}, []],
  ["is a console's", [[100, 700]], { name: "console-consumer-41" }, []],
  [
    "is stuck behind the start",
    [
      [100, 400],
      [100, 700],
    ],
    stable,
    [300],
  ],
  [
    "deletes what it has just committed",
    [
      [100, 100],
      [400, 700],
    ],
    stable,
    [0],
  ],
  [
    "reads another topic now",
    [
      [100, 400],
      [100, 700],
    ],
    { ...stable, assigned: ["carts-0"] },
    [],
  ],
])("a group that %s", (_, polls, group, counts) => {
  const unread = listUnreadMessages({ groups: listGroups(polls, group) });
  expect(unread.map(({ deletedCount }) => deletedCount)).toEqual(counts);
});

it("splits the lag of a group without consumers into waiting and deleted", () => {
  const snapshot = {
    groups: listGroups([
      [100, 100],
      [100, 700],
    ]),
    transactions: [],
    rejoins: new Map(),
  };
  const [{ facts }] = listRules(consumerGroupFindings)
    .find(({ code }) => code === "kafka/GroupLeftAlone")
    .find(snapshot);
  expect(facts).toMatchObject({ waiting: 1_300, deleted: 600, remedy: "kafka/GroupLeftAlone.deleted.remedy" });
});

describe("the loss", () => {
  /** Null is a poll that cannot tell, and `accept` closes the losses so far. */
  const follow = (steps) =>
    steps.reduce((record, step, at) => {
      if (step === "accept") return { ...record, losses: [] };
      const unread = step === null ? [] : [{ reader: "shipping", deletedCount: step, places: "orders-0" }];
      return noteUnreadData(record, unread, at * 60_000);
    }, emptyEventRecord);

  it.each([
    ["grows as one", [0, 300, null, 600], [600]],
    ["stays after the group has skipped ahead", [600, 0], [600]],
    ["does not return once it is accepted", [300, "accept", null, 600], []],
    ["is another after the group had caught up", [300, "accept", 0, 50], [50]],
  ])("%s", (_, steps, counts) => expect(follow(steps).losses.map(({ count }) => count)).toEqual(counts));

  it("names the group and the amount", () => {
    expect(listLossFindings({ events: follow([600]), assessment: { name: "c" } })).toMatchObject([
      {
        lostAmount: { count: 600, unit: "messages" },
        facts: { headline: "problem/DataLost.unread", reader: "shipping" },
      },
    ]);
  });
});
