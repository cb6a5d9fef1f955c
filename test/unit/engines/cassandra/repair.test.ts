import { describe, expect, it } from "vitest";
import type { CassandraRepair } from "../../../../main/engines/cassandra/reading/parsers";
import { createCassandraProbes, type CassandraProbes } from "../../../../main/engines/cassandra/reading/probes";
import { cassandraEvaluators } from "../../../../main/engines/cassandra/recovery/conditions";
import { repairKeyspace } from "../../../../main/engines/cassandra/recovery/repair";
import {
  listRemainingSubranges,
  listSubrangesToRepair,
} from "../../../../main/engines/cassandra/recovery/repair-round";
import { findLastCompleteRepairTime } from "../../../../main/engines/cassandra/model/repair/repair-history";
import { getLastRepairTime } from "../../../../main/engines/cassandra/model/repair/repair-status";
import { cassandraSettings } from "../../../../main/engines/cassandra/settings";
import { buildCassandraSnapshot, type CassandraSnapshot } from "../../../../main/engines/cassandra/snapshot";
import { isTokenSpanWithin, type TokenSpan } from "../../../../main/engines/cassandra/model/repair/subranges";
import { createConditionEvaluator } from "../../../../main/engines/api/recovery";
import type { Engine } from "../../../../main/engines/api/engine";
import { replayCase, type ResponseModifier } from "../../../../tools/record/case";

const engine = {
  id: "cassandra",
  settings: cassandraSettings,
  reading: { probes: createCassandraProbes },
} as unknown as Engine<typeof cassandraSettings, CassandraProbes, unknown>;

/** cs1 has repaired its two subranges, out of six in total. */
const interrupted = (alter?: ResponseModifier): CassandraSnapshot =>
  buildCassandraSnapshot(replayCase(engine, "repair-interrupted", alter));
const all = listSubrangesToRepair(interrupted(), "stock");
const leftIn = (snapshot: CassandraSnapshot): number => listRemainingSubranges(snapshot, "stock", all).length;

/** Rewrites the recorded repair history as consecutive repairs of these subranges. */
function after(spans: readonly TokenSpan[], change: Partial<CassandraRepair> = {}): CassandraSnapshot {
  const members = replayCase(engine, "repair-interrupted").map((one) => {
    const { repairs } = one.readings;
    const [real] = repairs.kind === "value" ? repairs.value : [];
    if (real === undefined) return one;
    const value = spans.map((span, at) => ({ ...real, ranges: [span], startedAt: real.startedAt + at, ...change }));
    return { ...one, readings: { ...one.readings, repairs: { ...repairs, value } } };
  });
  return buildCassandraSnapshot(members);
}

it("splits a large ring into subranges that leave no gaps and cross no token, using few steps", () => {
  const large = interrupted((raw) => raw.replace(/"load": "[^"]+"/g, '"load": "5.0E11"'));
  const pieces = listSubrangesToRepair(large, "stock");
  expect(pieces).toHaveLength(510);
  expect(findLastCompleteRepairTime([{ startedAt: 1, ranges: pieces }])).toBe(1);
  expect(pieces.map((one) => all.filter((range) => isTokenSpanWithin(one, range)).map(({ by }) => by.member))).toEqual(
    pieces.map(({ by }) => [by.member]),
  );
  expect(listRemainingSubranges(large, "stock", pieces)).toHaveLength(340);
  expect(repairKeyspace.plan(large, "stock").steps.length).toBeLessThan(52);
});

describe("an interrupted repair", () => {
  it("resumes with the remaining subranges, also in the round after a complete one", () => {
    expect(leftIn(interrupted())).toBe(4);
    expect(leftIn(after(all.slice(0, 3)))).toBe(3);
    expect(leftIn(after(all))).toBe(6);
    expect(leftIn(after([...all, ...all.slice(0, 1)]))).toBe(5);
  });

  it.each([
    { hasSucceeded: false },
    { isComplete: false },
    { isFull: false },
    { copies: 2 },
    { tables: ["another"] },
    { startedAt: 1 },
  ])("skips no subrange for a repair with %o", (change) => {
    expect(leftIn(after(all.slice(0, 3), change))).toBe(6);
  });

  it("starts over if the history may show only the end of a complete round", () => {
    expect(leftIn(after(all.slice(1)))).toBe(6);
  });

  it("starts over if a node has restarted or a table was created since", () => {
    expect(leftIn(interrupted((raw) => raw.replace(/("generation": )\d+/, "$14000000000")))).toBe(6);
    const seen = interrupted();
    expect(leftIn({ ...seen, tables: seen.tables.map((one) => ({ ...one, createdAt: 4e12 })) })).toBe(6);
  });

  it("does not count as the table's last successful repair until all subranges are done", () => {
    const table = interrupted().tables.find(({ keyspace }) => keyspace === "stock")!;
    expect(getLastRepairTime(after(all.slice(1)), table)).toBeNull();
    expect(getLastRepairTime(after(all), table)).toEqual(expect.any(Number));
  });
});

it("reports the progress of a step without counting earlier repairs", () => {
  const summarize = (planned: CassandraSnapshot, now: CassandraSnapshot): unknown =>
    createConditionEvaluator(cassandraEvaluators)(
      now,
      repairKeyspace.plan(planned, "stock").steps[0]!.postconditions[0]!,
    );
  expect(summarize(after([]), after(all.slice(0, 1)))).toMatchObject({ facts: { done: 1, all: 2 } });
  expect(summarize(after([]), interrupted())).toBeNull();
  expect(summarize(after(all), after(all))).toMatchObject({ facts: { done: 0 } });
});
