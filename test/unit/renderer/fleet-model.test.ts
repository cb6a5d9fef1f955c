import { describe, expect, it } from "vitest";
import type { ClusterSummary } from "../../../contract/model/assessment";
import type { HealthLevel } from "../../../contract/model/health";
import { downgradeStaleHealthLevel } from "../../../contract/logic/level";
import { serializeClusterStates, applySavedClusterStates } from "../../../renderer/state/last-known";
import {
  applyStructuralSharing,
  createFleetSelector,
  reuseUnchangedRows,
} from "../../../renderer/state/structural-sharing";
import { groupByEnvironment, matchesSearch, groupFleetByStatus } from "../../../renderer/views/fleet/fleet-model";
import { chooseHandoverDays, dayMs, listHandoverEntries } from "../../../renderer/views/fleet/handover-model";

const cluster = (name: string, level: HealthLevel, more: Partial<ClusterSummary> = {}): ClusterSummary => ({
  clusterId: name,
  name,
  engine: "postgresql",
  mute: null,
  environment: null,
  memberCount: 3,
  reachableNodeCount: 3,
  nodes: ["a", "b", "c"],
  level,
  unknowns: 0,
  worstFinding: null,
  consequences: [],
  otherFindings: [],
  act: null,
  tolerates: 1,
  withoutSuccessor: [],
  takenAt: 1_000,
  staleAfterMs: 60_000,
  openRunId: null,
  ...more,
});
const names = (rows: readonly ClusterSummary[]): readonly string[] => rows.map(({ name }) => name);

describe("the fleet", () => {
  it("starts with the last known state, but shows nothing as healthy and offers no recovery until it is polled", () => {
    const act = { action: "postgresql/failover", target: "b" };
    const kept = serializeClusterStates([
      cluster("well", "ok"),
      cluster("down", "critical", { act }),
      cluster("read", "critical"),
    ]);
    const unread = ["well", "down", "new"].map((name) => cluster(name, "unknown", { takenAt: null, staleAfterMs: 0 }));
    const rows = applySavedClusterStates([...unread, cluster("read", "ok")], kept);
    const parts = groupFleetByStatus(
      rows,
      rows.map((one) => downgradeStaleHealthLevel(one, 1_001)),
    );
    expect([parts.critical, parts.needAttention, parts.unknown, parts.healthy].map(names)).toEqual([
      ["down"],
      [],
      ["new", "well"],
      ["read"],
    ]);
    expect(parts.critical[0]).toMatchObject({ takenAt: 1_000, act: null });
    for (const damaged of [null, "[{", '[{"clusterId":"well"}]'])
      expect(applySavedClusterStates(unread, damaged)).toEqual(unread);
  });

  const fleet = [cluster("b", "ok"), cluster("a", "watch"), cluster("d", "critical"), cluster("c", "unknown")];

  it("lists critical clusters separately, then those that need attention, worst first, then healthy ones", () => {
    const parts = groupFleetByStatus(fleet, ["ok", "watch", "critical", "unknown"]);
    expect([names(parts.critical), names(parts.needAttention), names(parts.healthy)]).toEqual([
      ["d"],
      ["c", "a"],
      ["b"],
    ]);
  });

  it("uses the current level, so a healthy cluster that is no longer polled needs attention", () => {
    expect(names(groupFleetByStatus(fleet, ["unknown", "watch", "critical", "unknown"]).healthy)).toEqual([]);
  });

  it("is grouped by environment, with production first and unlabelled clusters last", () => {
    const groups = groupByEnvironment([
      cluster("y", "critical"),
      cluster("x", "ok"),
      cluster("s", "ok", { environment: "staging" }),
      cluster("p", "ok", { environment: "production" }),
    ]);
    expect(groups.map(({ environment, clusters }) => [environment, ...names(clusters)])).toEqual([
      ["production", "p"],
      ["staging", "s"],
      [null, "x", "y"],
    ]);
  });

  it("is filtered by all typed words, in any order", () => {
    expect(matchesSearch("pg ord", ["orders-pg", "PostgreSQL"])).toBe(true);
    expect(matchesSearch("pg redis", ["orders-pg", "PostgreSQL"])).toBe(false);
    expect(matchesSearch("", ["orders-pg"])).toBe(true);
  });

  it("reuses the rows of clusters that were not polled, so they are not rendered again", () => {
    const reported = fleet.map((one) => ({ ...one, takenAt: one.name === "a" ? 6_000 : one.takenAt }));
    const known = reuseUnchangedRows(null, fleet);
    const next = reuseUnchangedRows(known, reported);
    expect([...next.values()].map((one, at) => one === fleet[at])).toEqual([true, false, true, true]);
    expect(reuseUnchangedRows(known, structuredClone(fleet))).toBe(known);
  });

  it("keeps a selection from the fleet until a selected field changes", () => {
    const select = createFleetSelector(({ clusterId, level }) => ({ clusterId, level }));
    const toFleet = (...rows: ClusterSummary[]) => new Map(rows.map((row) => [row.clusterId, row]));
    const [a, b] = [cluster("a", "ok"), cluster("b", "ok")];
    const first = select(toFleet(a, b));
    expect(select(toFleet(a, { ...b, takenAt: 5 }))).toBe(first);
    expect(select(toFleet(a, cluster("b", "critical"))).map(({ level }) => level)).toEqual(["ok", "critical"]);
    expect(select(toFleet(b))).toEqual([{ clusterId: "b", level: "ok" }]);
    expect(select(null)).toEqual([]);
  });

  it("reuses exactly the unchanged parts of the previous state", () => {
    const before = { members: [{ name: "a", lag: 1 }, { name: "b" }], level: "ok", gone: undefined };
    const now = { members: [{ name: "a", lag: 2 }, { name: "b" }], level: "ok" };
    const next = applyStructuralSharing(before, now);
    expect(next).toEqual(now);
    expect([next === now, next.members[0] === before.members[0], next.members[1] === before.members[1]]).toEqual([
      false,
      false,
      true,
    ]);
    expect(applyStructuralSharing(before, structuredClone(before))).toBe(before);
    expect(applyStructuralSharing([1, 2], [1])).toEqual([1]);
    const [kept, item] = [{ a: 1 }, { b: 2 }];
    const changed = applyStructuralSharing(
      { kept, n: 1, list: [item, 1] },
      { kept: { a: 1 }, n: 2, list: [{ b: 2 }, 2] },
    );
    expect(changed).toEqual({ kept, n: 2, list: [item, 2] });
    expect([changed.kept === kept, changed.list[0] === item]).toEqual([true, true]);
    expect(applyStructuralSharing({ kept, gone: 1 }, { kept: { a: 1 } })).toStrictEqual({ kept });
    const unusual = { lag: Number.NaN };
    expect(applyStructuralSharing(unusual, { lag: Number.NaN })).toBe(unusual);
    expect(applyStructuralSharing({ 0: 1 }, [1])).toEqual([1]);
  });

  it("hands over incidents, runs, notes and the problems that have no incident, newest first", () => {
    const withFinding = (name, level, firstSeenAt) => cluster(name, level, { worstFinding: { level, firstSeenAt } });
    const down = withFinding("down", "critical", 51);
    const entries = listHandoverEntries(
      {
        fleet: [down, withFinding("backup", "degraded", 40), withFinding("noisy", "watch", 60)],
        incidents: [{ incidentId: "i", state: "ongoing", began: { atMs: 5 }, detectedMs: 51, clusters: [down] }],
        runs: [
          { runId: "old", approvedAt: 9 },
          { runId: "switchover", approvedAt: 70 },
        ],
        notes: [{ atMs: 30, operator: "root", text: "The disk is ordered." }],
      },
      10,
    );
    expect(entries.map(({ kind, atMs }) => `${kind} ${atMs}`)).toEqual([
      "run 70",
      "problem 40",
      "note 30",
      "incident 5",
    ]);
  });

  it("hands over a period that reaches back to the last visit", () => {
    const nowMs = 100 * dayMs;
    const visits = [null, nowMs - 1, nowMs - 3 * dayMs, 1];
    expect(visits.map((atMs) => chooseHandoverDays(atMs, nowMs))).toEqual([1, 1, 7, 30]);
  });
});
