import { describe, expect, it } from "vitest";
import type { Assessment } from "../../../contract/model/assessment";
import type { IncidentRecord } from "../../../contract/model/history/incident";
import { summarizePeriod } from "../../../contract/model/history/period";
import type { RunRecord } from "../../../contract/model/recovery";
import { catalogues } from "../../../main/catalogue";
import { buildIncidentDetails } from "../../../main/incidents/details";
import { formatIncidentMarkdown } from "../../../main/incidents/export";
import { type ClusterPast, findIncident, findIncidentRecord, groupIncidents } from "../../../main/incidents/group";
import {
  updateMonitoringPeriod,
  type EventIntervalRow,
  type MonitoringPeriod,
} from "../../../main/store/monitoring-period";
import { buildCaseAssessment } from "../../../tools/gallery/recorded-fleet";

const startMs = Date.UTC(2026, 3, 12, 2);
const at = (seconds: number): number => startMs + seconds * 1_000;
const has = (code: string): boolean => code in catalogues.en;

/** Builds the event history as the store would, from recorded cases that are polled at the given seconds. */
function replay(polls: Readonly<Record<number, string>>, cluster = {}, runs: readonly RunRecord[] = []): ClusterPast {
  const rows = new Map<string, EventIntervalRow>();
  let [watch, current]: [MonitoringPeriod | null, Assessment | null] = [null, null];
  for (const [seconds, name] of Object.entries(polls)) {
    current = { ...buildCaseAssessment(name, startMs - 1), takenAt: at(Number(seconds)) };
    const next = updateMonitoringPeriod(watch, current);
    watch = next.watch;
    for (const row of next.changed) rows.set(`${row.key} ${row.fromMs}`, row);
  }
  const { engine, takenAt: untilMs } = current!;
  const episodes = [...rows.values()].map(
    ({ fromMs, overMs, told }) =>
      ({ fromMs, untilMs: overMs ?? untilMs, end: overMs === null ? "lasts" : "over", told }) as const,
  );
  const window = { fromMs: startMs, untilMs };
  return {
    cluster: { clusterId: engine, name: engine, engine, nodes: [engine], ...cluster },
    history: { ...window, watched: [window], episodes, missingBeforeMs: null, problem: null },
    runs,
    current,
  };
}

function describeAll(pasts: readonly ClusterPast[], stored: Partial<IncidentRecord> = {}) {
  return groupIncidents(pasts).map((incident) =>
    buildIncidentDetails({ incident, has, record: { ...findIncidentRecord([], incident), ...stored } }, null, []),
  );
}

function buildRun(
  action: string,
  member: string,
  from: number,
  until: number | null,
  state = until === null ? "running" : "done",
): RunRecord {
  const times = { startedAt: at(from), endedAt: until && at(until) };
  const step = { changes: true, node: member, title: { code: "step", facts: { member } } };
  return {
    runId: action,
    action: `postgresql/${action}`,
    target: member,
    state,
    approvedAt: times.startedAt,
    endedAt: times.endedAt,
    operator: "ana",
    reason: "",
    verdict: null,
    goal: [],
    acts: [],
    steps: [{ step, state: "kept", ...times }],
  } as never;
}

const [healthy, killed] = ["postgresql/healthy", "postgresql/primary-killed"];

describe("an incident", () => {
  it("has its times, cause and an ID that finds it, and claims nothing about unmeasured data", () => {
    const past = replay({ 0: healthy, 5: killed, 65: healthy });
    const [incident] = describeAll([past]);
    expect(incident).toMatchObject({
      state: "resolved",
      began: { atMs: at(0) },
      detectedMs: at(5),
      untilMs: at(65),
      tasks: [],
      losses: [{ level: "unknown" }],
      causes: [{ messages: [{ code: "postgresql/ServerStopped" }] }],
    });
    expect(findIncident(groupIncidents([past]), incident!.incidentId)?.fromMs).toBe(at(5));
    expect(
      formatIncidentMarkdown(incident!, catalogues.en, { language: "en", timeZone: "America/St_Johns" }),
    ).toContain("2026-04-11 23:30:05 UTC-2:30");
  });

  it("includes the loss of a leader's host, which is never confirmed, but not a stopped standby", () => {
    expect(describeAll([replay({ 0: healthy, 5: "postgresql/primary-host-gone" })])).toMatchObject([
      { severity: "probable", state: "ongoing" },
    ]);
    expect(describeAll([replay({ 0: healthy, 5: "postgresql/standby-stopped" })])).toEqual([]);
  });

  it("spans a cluster and its dependency, unless they are unrelated or the dependent failed long before", () => {
    const ensemble = replay({ 0: "zookeeper/healthy", 600: "zookeeper/quorum-lost", 900: "zookeeper/healthy" });
    const list = (seconds: number, host: string) =>
      describeAll([
        replay(
          { 0: healthy, [seconds]: killed, 920: healthy },
          { dependencies: [{ engine: "zookeeper", hosts: [host] }] },
        ),
        ensemble,
      ]).map(({ clusters }) => clusters.map(({ name }) => name).join());
    expect(list(595, "zookeeper")).toEqual(["zookeeper,postgresql"]);
    expect(list(595, "elsewhere")).toEqual(["zookeeper", "postgresql"]);
    expect(list(100, "zookeeper")).toEqual(["zookeeper", "postgresql"]);
  });

  it("suggests nothing beside a running recovery", () => {
    const [incident] = describeAll([
      replay({ 0: healthy, 5: killed, 20: killed }, {}, [buildRun("failover", "pg-2", 10, null)]),
    ]);
    expect(incident?.tasks).toMatchObject([{ kind: "run", acts: [] }]);
  });

  it("asks first to redirect applications, and calls a loss unknown until it is measured", () => {
    const past = replay({ 0: healthy, 5: killed, 30: "postgresql/two-primaries" }, {}, [
      buildRun("failover-on-attestation", "pg-2", 10, 25),
    ]);
    expect(describeAll([past])[0]?.tasks[0]?.kind).toBe("redirect");
    expect(describeAll([past])[0]?.losses).toMatchObject([{ level: "unknown" }]);
    const [later] = describeAll([past], {
      notes: [{ atMs: at(40), operator: "ana", text: "", confirmsRedirect: true }],
      losses: [
        { clusterId: "postgresql", member: "pg-1", measuredMs: at(40), transactionCount: 2, isLowerBound: false },
      ],
    });
    expect(later?.tasks.map(({ kind }) => kind)).not.toContain("redirect");
    expect(later?.losses).toMatchObject([{ level: "critical", messages: [{ facts: { count: 2 } }] }]);
  });
});

it.each([
  ["the server that a run restarts", buildRun("rolling-restart", "pg-3", 4, 30), false],
  ["another server", buildRun("rolling-restart", "pg-2", 4, 30), true],
  ["the server of a failed run", buildRun("rolling-restart", "pg-3", 4, 30, "failed"), true],
  ["a server that was down before the run", buildRun("rolling-restart", "pg-3", 10, 30), true],
])("the stop of %s", (_name, run, isProblem) => {
  const { history } = replay({ 0: healthy, 5: "postgresql/standby-stopped", 25: healthy });
  expect(
    summarizePeriod(history, [run])
      .others.filter(({ finding }) => finding.code === "postgresql/ServerStopped")
      .map((one) => one.isRunEffect !== true),
  ).toEqual([isProblem]);
});
