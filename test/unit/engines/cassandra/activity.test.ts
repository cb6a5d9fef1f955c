import { expect, it } from "vitest";
import { listCassandraActivity } from "../../../../main/engines/cassandra/activity/record";

const unread = { kind: "not-there" };

function read(takenAt, { received = 0, parsed = 0, coordinated = 0, connectionCount = 5 }) {
  const clients = {
    messages: { receivedCount: received, parsedCount: parsed, connectionCount },
    byScope: new Map([["Write", { count: coordinated, tookMicroseconds: 0, errors: new Map() }]]),
    ownScanCount: 0,
  };
  const jvm = { kind: "value", value: { uptimeMs: takenAt, clients }, evidence: { takenAt } };
  return { jvm, tableReads: unread, tableWrites: unread };
}

// The counts are those of 30 seconds, in which five connections may send 30 heartbeats.
it.each([
  ["statements on a missing table", { received: 730, parsed: 550, coordinated: 500 }, 150],
  ["values that are refused after parsing", { received: 1_830, parsed: 1_830, coordinated: 500 }, 1_000],
  ["a monitor's reads of virtual tables", { received: 200, parsed: 200 }, 0],
  ["batches", { received: 1_000, coordinated: 1_000 }, 0],
  ["the heartbeats of idle pools", { received: 3_000, connectionCount: 500 }, 0],
  ["counters that were read a moment apart", { received: 601_000, parsed: 600_000, coordinated: 600_000 }, 0],
])("counts the requests that were not executed among %s", (_, counts, count) => {
  const node = { member: "cs1", previous: read(60_000, {}), readings: read(90_000, counts) };
  const [{ counters }] = listCassandraActivity({ nodes: [node] });
  expect(counters.value.failures).toEqual(count === 0 ? [] : [{ kind: "not executed", count, mayBeDeliberate: true }]);
});
