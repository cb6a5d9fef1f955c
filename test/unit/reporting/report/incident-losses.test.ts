import { expect, it } from "vitest";
import { listIncidentLosses } from "../../../../main/reporting/incidents/losses";

it("does not charge a later outage with the writes that its rewind discards and a failover has counted", () => {
  const message = { code: "x/effect", facts: {} };
  const comparisons = [{ member: "p1", successor: "p2", count: 8, unit: "transactions", doubts: [] }];
  const run = { state: "done", steps: [], endedAt: 3, comparisons };
  const effects = [{ kind: "unreplicated-writes", message, unsentBy: "p1" }];
  const failover = { ...run, approvedAt: 1, target: "p2", traits: ["failover"], effects };
  const rewind = { ...run, approvedAt: 2, target: "p1", traits: ["rewind"], effects: [] };
  const listCounts = (runs) => {
    const outage = { takeovers: [], runs: [rewind] };
    const incident = { parts: [{ cluster: {}, current: null, history: { episodes: [] }, outage, runs }] };
    return listIncidentLosses({ incident, record: {} }).map(({ amount }) => amount.count);
  };
  expect(listCounts([rewind])).toEqual([8]);
  expect(listCounts([failover, rewind])).toEqual([]);
});
