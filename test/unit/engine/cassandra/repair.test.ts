import { describe, expect, it } from "vitest";
import type { Repair } from "../../../../main/engine/cassandra/answers";
import { createCassandraProbes, type CassandraProbes } from "../../../../main/engine/cassandra/probes";
import { cassandraEvaluators } from "../../../../main/engine/cassandra/recovery/judges";
import { repairKeyspace } from "../../../../main/engine/cassandra/recovery/repair";
import { listRemainingSubranges, listSubrangesToRepair } from "../../../../main/engine/cassandra/recovery/repair-round";
import { findFullCoverageTime } from "../../../../main/engine/cassandra/repair-history";
import { getLastRepairTime } from "../../../../main/engine/cassandra/repaired";
import { cassandraSettings } from "../../../../main/engine/cassandra/settings";
import { buildCassandraSnapshot, type CassandraSnapshot } from "../../../../main/engine/cassandra/snapshot";
import { isSpanWithin, type TokenSpan } from "../../../../main/engine/cassandra/subranges";
import { createConditionEvaluator, type Engine } from "../../../../main/engine/engine";
import { replay, type Alter } from "../../../../tools/record/case";

const engine = { id: "cassandra", settings: cassandraSettings, probes: createCassandraProbes } as unknown as Engine<
  typeof cassandraSettings,
  CassandraProbes,
  unknown
>;

/** cs1 has repaired its two subranges of six. */
const interrupted = (alter?: Alter): CassandraSnapshot =>
  buildCassandraSnapshot(replay(engine, "repair-interrupted", alter));
const all = listSubrangesToRepair(interrupted(), "stock");
const leftIn = (snapshot: CassandraSnapshot): number => listRemainingSubranges(snapshot, "stock", all).length;

/** The recorded repair as if it had been of these subranges instead, one after the other. */
function after(spans: readonly TokenSpan[], change: Partial<Repair> = {}): CassandraSnapshot {
  const members = replay(engine, "repair-interrupted").map((one) => {
    const { repairs } = one.readings;
    const [real] = repairs.kind === "value" ? repairs.value : [];
    if (real === undefined) return one;
    const value = spans.map((span, at) => ({ ...real, ranges: [span], startedAt: real.startedAt + at, ...change }));
    return { ...one, readings: { ...one.readings, repairs: { ...repairs, value } } };
  });
  return buildCassandraSnapshot(members);
}

it("cuts a large ring into subranges that leave nothing out and go over no token, in few steps", () => {
  const large = interrupted((raw) => raw.replace(/"load": "[^"]+"/g, '"load": "5.0E11"'));
  const pieces = listSubrangesToRepair(large, "stock");
  expect(pieces).toHaveLength(510);
  expect(findFullCoverageTime([{ startedAt: 1, ranges: pieces }])).toBe(1);
  expect(pieces.map((one) => all.filter((range) => isSpanWithin(one, range)).map(({ by }) => by.member))).toEqual(
    pieces.map(({ by }) => [by.member]),
  );
  expect(listRemainingSubranges(large, "stock", pieces)).toHaveLength(340);
  expect(repairKeyspace.plan(large, "stock").steps.length).toBeLessThan(52);
});

describe("a repair that was stopped", () => {
  it("goes on with the subranges that are left, also in the round after a whole one", () => {
    expect(leftIn(interrupted())).toBe(4);
    expect(leftIn(after(all.slice(0, 3)))).toBe(3);
    expect(leftIn(after(all))).toBe(6);
    expect(leftIn(after([...all, ...all.slice(0, 1)]))).toBe(5);
  });

  it.each([
    { hasSucceeded: false },
    { isWhole: false },
    { isFull: false },
    { copies: 2 },
    { tables: ["another"] },
    { startedAt: 1 },
  ])("leaves nothing out for a repair with %o", (change) => {
    expect(leftIn(after(all.slice(0, 3), change))).toBe(6);
  });

  it("is not the end of a whole round whose beginning was forgotten", () => {
    expect(leftIn(after(all.slice(1)))).toBe(6);
  });

  it("begins anew where a node started since, or a table was made", () => {
    expect(leftIn(interrupted((raw) => raw.replace(/("generation": )\d+/, "$14000000000")))).toBe(6);
    const seen = interrupted();
    expect(leftIn({ ...seen, tables: seen.tables.map((one) => ({ ...one, createdAt: 4e12 })) })).toBe(6);
  });

  it("is not the table's last good one until no subrange is left", () => {
    const table = interrupted().tables.find(({ keyspace }) => keyspace === "stock")!;
    expect(getLastRepairTime(after(all.slice(1)), table)).toBeNull();
    expect(getLastRepairTime(after(all), table)).toEqual(expect.any(Number));
  });
});

it("tells how far a step has come, and takes no earlier repair for it", () => {
  const told = (planned: CassandraSnapshot, now: CassandraSnapshot): unknown =>
    createConditionEvaluator(cassandraEvaluators)(now, repairKeyspace.plan(planned, "stock").steps[0]!.postconditions[0]!);
  expect(told(after([]), after(all.slice(0, 1)))).toMatchObject({ facts: { done: 1, all: 2 } });
  expect(told(after([]), interrupted())).toBeNull();
  expect(told(after(all), after(all))).toMatchObject({ facts: { done: 0 } });
});
