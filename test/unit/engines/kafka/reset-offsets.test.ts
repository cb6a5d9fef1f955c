import { describe, expect, it } from "vitest";
import { readGroup } from "../../../../main/engines/kafka/activity/consumers/read-group";
import {
  listMoves,
  planReset,
  resetConditionChecks,
} from "../../../../main/engines/kafka/activity/consumers/reset-offsets";

const members = ["k1", "k2"].map((node) => ({
  member: node,
  node,
  settings: { isBroker: true, host: node, user: "" },
}));
const snapshot = {
  servers: members.map((memberConfig) => ({ memberConfig })),
  partitions: [0, 1, 2].map((index) => ({ topic: "orders", index })),
};

/** Each partition has its leader, committed offset, first offset, end, and the offset at any time. */
const usual = { "orders 0": ["k1", 50, 10, 100, 70], "orders 1": ["k2", 5, 20, 40, -1], "audit 0": ["k1", 8, 0, 9, 3] };

/** Answers as brokers do, of which k2 coordinates the group. `isOld` is Kafka 2.4. */
function createBrokers({ partitions = usual, state = "Empty", down = "", isOld = false } = {}) {
  const list = (describeOne) =>
    Object.entries(partitions).map(([name, own]) => ({
      name: name.split(" ")[0],
      partitions: [{ partitionIndex: Number(name.split(" ")[1]), errorCode: 0, ...describeOne(own) }],
    }));
  const commits = { errorCode: 0, topics: list(([, committedOffset]) => ({ committedOffset })) };
  const answer = (node, { request, body }) => {
    if (request === "ListGroups")
      return { groups: node === "k2" ? [{ groupId: "billing", ...(!isOld && { groupState: state }) }] : [] };
    if (request === "DescribeGroups") return { groups: [{ errorCode: 0, groupState: state }] };
    if (request === "OffsetFetch") return isOld ? commits : { groups: [commits] };
    const { timestamp } = body.topics[0].partitions[0];
    const offsets = ([leader, , start, end, atTime]) =>
      leader === node ? { offset: { "-2": start, "-1": end }[timestamp] ?? atTime } : { errorCode: 6, offset: -1 };
    return { topics: list(offsets) };
  };
  return (node, { ask, parse }) =>
    node === down
      ? { kind: "failed", reason: { code: "wire/silent", facts: {} } }
      : { kind: "value", value: parse(JSON.stringify(answer(node, ask))) };
}

const summarize = (moves) => moves.map((one) => [one.topic, one.index, one.to, one.skippedCount, one.repeatedCount]);
const findMoves = (reset, brokers = {}) => listMoves(members, "billing", reset, createBrokers(brokers));

describe("a reset of offsets", () => {
  it.each([false, true])("counts only messages that exist, on an old broker too: %s", (isOld) => {
    expect(summarize(findMoves({ to: "earliest", topic: "orders" }, { isOld }))).toEqual([
      ["orders", 0, 10, 0, 40],
      ["orders", 1, 20, 0, 0],
    ]);
    expect(summarize(findMoves({ to: "latest", topic: "orders" }, { isOld }))).toEqual([
      ["orders", 0, 100, 50, 0],
      ["orders", 1, 40, 20, 0],
    ]);
  });

  it("goes to the end of a partition that has no message after the time", () => {
    expect(summarize(findMoves({ to: 1_000 }))).toEqual([
      ["audit", 0, 3, 0, 5],
      ["orders", 0, 70, 20, 0],
      ["orders", 1, 40, 20, 0],
    ]);
  });

  it.each([
    [{ state: "Stable" }, "consumers/active"],
    [{ state: "PreparingRebalance", isOld: true }, "consumers/active"],
    [{ down: "k1" }, "consumers/no-leader"],
    [{ down: "k2" }, "wire/silent"],
    [{ partitions: {} }, "consumers/nothing-committed"],
    [{ partitions: { "orders 0": ["k1", 9, 0, 9, 0] } }, "consumers/already-there"],
  ])("is refused with %o", (brokers, code) => {
    expect(findMoves({ to: "latest" }, brokers)).toMatchObject({ code });
  });

  it("rates only a skip as a loss, and names the partition that it leaves alone", () => {
    const plan = (to) => planReset(snapshot, "billing", findMoves({ to }), createBrokers());
    expect(plan("earliest").effects).toEqual([]);
    expect(plan("latest").effects).toMatchObject([{ kind: "known-loss", message: { facts: { count: 71 } } }]);
    expect(plan("latest").warnings.at(-1)).toMatchObject({ facts: { partitions: "orders-2" } });
  });

  it("refuses an offset that the retention has passed since, for the reset and for its rollback", () => {
    const later = createBrokers({ partitions: { ...usual, "orders 0": ["k1", 50, 60, 100, 70] } });
    const rewind = planReset(snapshot, "billing", findMoves({ to: "earliest" }), later);
    expect(rewind).toMatchObject({ steps: [], blockers: [{ code: "consumers/not-retained" }] });

    const [{ undo }] = planReset(snapshot, "billing", findMoves({ to: "latest" }), createBrokers()).steps;
    const check = (lookUp) =>
      undo.preconditions.flatMap(({ code, facts }) => resetConditionChecks[code](snapshot, facts, lookUp)?.code ?? []);
    // orders-1 was behind its first offset all along, which does not keep the others from going back.
    expect(check(createBrokers())).toEqual([]);
    expect(check(later)).toEqual(["consumers/not-retained"]);
    expect(check(createBrokers({ state: "Stable" }))).toEqual(["consumers/active"]);
  });
});

it("gives no lag for a partition whose leader does not answer, and lists it first", () => {
  const { partitions } = readGroup(members, "billing", createBrokers({ down: "k1" }));
  expect(partitions.map(({ lag }) => lag)).toEqual([null, null, 35]);
});
