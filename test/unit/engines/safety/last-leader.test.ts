import { describe, expect, it } from "vitest";
import { engines } from "../../../../tools/setup/all-engines";
import {
  recallIfLedLast,
  recallLastLeader,
  updateLastLeader,
} from "../../../../main/engines/shared/safety/last-leader";
import { replayCase } from "../../../../tools/record/case";

const record = { member: "b", timeline: 2, replicas: ["c"] };
const absent = { record, isDemoted: false, isAbsent: true };

it.each([
  ["no one leads", absent, null, "b"],
  ["it runs as a replica", { ...absent, isDemoted: true }, null, undefined],
  ["a leader on an older timeline returns", absent, { member: "a", timeline: 1, isVouchedFor: true }, "b"],
  ["a leader on a later timeline appears", absent, { member: "a", timeline: 3 }, "a"],
  ["a leader that nothing vouches for appears", absent, { member: "a" }, "b"],
  ["a leader with a replica appears", absent, { member: "a", isVouchedFor: true }, "a"],
  ["its replica leads", absent, { member: "c" }, "c"],
  ["it responds and another member leads", { ...absent, isAbsent: false }, { member: "a", timeline: 1 }, "a"],
])("the record of b, when %s", (_title, last, leader, expected) => {
  expect(updateLastLeader({ last, leader, replicas: [] })?.member).toBe(expected);
});

it("collects the replicas of one leader, and starts again with its successor", () => {
  const update = (leader) => updateLastLeader({ last: { ...absent, isAbsent: false }, leader, replicas: ["a"] });
  expect(update({ member: "b", timeline: 2 })).toStrictEqual({ ...record, replicas: ["a", "c"] });
  expect(update({ member: "c", startedAt: 5 })).toEqual({ member: "c", timeline: null, startedAt: 5, replicas: ["a"] });
  expect(updateLastLeader({ last: null, leader: null, replicas: ["a"] })).toBeNull();
});

it("gives the record only to the member that it names", () => {
  expect(["a", "b"].map((member) => recallIfLedLast(record, member))).toEqual([null, record]);
});

function open(id, recording, memory) {
  const engine = engines.find((one) => one.id === id).open((opened) => opened);
  const snapshot = engine.reading.snapshot(replayCase(engine, recording).map((one) => ({ ...one, memory })));
  return { engine, snapshot, memory: JSON.parse(JSON.stringify(engine.reading.remember(snapshot).value)) };
}

describe.each([
  ["postgresql", "primary-killed"],
  ["redis-replication", "leader-killed"],
  ["mysql", "healthy"],
])("%s", (id, later) => {
  it("records its leader, and keeps the record in the next poll", () => {
    const { engine, snapshot, memory } = open(id, "healthy");
    const [{ leader }] = engine.recovery.safety.listTakeoverGroups(snapshot);
    expect(recallLastLeader(memory).member).toBe(leader);
    expect(open(id, later, memory).memory.member).toBe(leader);
  });
});

it("reads the MySQL memory of a released version, which has no timeline", () => {
  const { member } = open("mysql", "healthy").memory;
  const { snapshot } = open("mysql", "healthy", { member, gtids: "0-1-5", semiSyncSource: null });
  expect(snapshot.servers.filter(({ wasLastLeader }) => wasLastLeader)).toMatchObject([
    { member, remembered: { gtids: "0-1-5" } },
  ]);
});

it("does not fence unattended the Redis master that is on record, unless a failover has replaced it since", () => {
  const planFence = (member, promoted) => {
    const { engine, snapshot } = open("redis-replication", "split-view", { member });
    const fence = engine.recovery.actions.find(({ action }) => action === "redis-replication/fence");
    return fence.planDeferredFence(snapshot, "g1", promoted).steps.length > 0;
  };
  expect([planFence("g2"), planFence("g1"), planFence("g1", "g2")]).toEqual([true, false, true]);
});
