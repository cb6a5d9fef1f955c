import { describe, expect, it } from "vitest";
import type { Assessment } from "../../../../contract/model/assessment";
import type { IncidentRecord } from "../../../../contract/model/history/incident";
import type { RunRecord } from "../../../../contract/model/recovery";
import { catalogues } from "../../../../main/catalogue";
import { selectIncidentLogLines } from "../../../../main/reporting/incidents/causes";
import { buildIncidentDetails } from "../../../../main/reporting/incidents/details";
import { formatIncidentMarkdown } from "../../../../main/reporting/incidents/export";
import {
  type ClusterPast,
  findIncident,
  findIncidentRecord,
  groupIncidents,
} from "../../../../main/reporting/incidents/group";
import {
  updateMonitoringPeriod,
  type EventIntervalRow,
  type MonitoringPeriod,
} from "../../../../main/base/store/monitoring-period";
import { formatMessage } from "../../../../contract/i18n/format-message";
import { measureAvailability } from "../../../../main/reporting/report/scheduled/availability";
import { rebuildProblems } from "../../../../tools/record/evaluate-case";
import { buildCaseAssessment } from "../../../../tools/gallery/recorded-fleet";
import { addRunTraits, judgeHistory } from "../../base/migrations/judge-history";
import { summarizePeriod } from "../../../../contract/logic/history/period";
import { listHealthSpans } from "../../../../contract/logic/history/health-spans";

const stoppedStandby = "postgresql/standby-stopped";
const startMs = Date.UTC(2026, 3, 12, 2);
const at = (seconds: number): number => startMs + seconds * 1_000;
const has = (code: string): boolean => code in catalogues.en;

/** Builds the event history as the store would, from recorded cases that are polled at the given seconds. */
function replay(
  polls: Readonly<Record<number, string | Assessment>>,
  cluster = {},
  runs: readonly RunRecord[] = [],
  isMigrated = false,
): ClusterPast {
  const rows = new Map<string, EventIntervalRow>();
  let [watch, current]: [MonitoringPeriod | null, Assessment | null] = [null, null];
  for (const [seconds, poll] of Object.entries(polls)) {
    current = {
      ...(typeof poll === "string" ? buildCaseAssessment(poll, startMs - 1) : poll),
      takenAt: at(Number(seconds)),
      tookMs: poll.slowMs ?? 0,
    };
    const next = updateMonitoringPeriod(watch, current);
    watch = next.watch;
    for (const row of [...next.changed, ...(next.amended ?? [])]) rows.set(`${row.key} ${row.fromMs}`, row);
  }
  const { engine, takenAt: untilMs } = current!;
  const episodes = [...rows.values()].map(
    ({ fromMs, overMs, told }) =>
      ({ fromMs, untilMs: overMs ?? untilMs, end: overMs === null ? "lasts" : "over", told }) as const,
  );
  const window = { fromMs: startMs, untilMs };
  const history = { ...window, watched: [window], episodes, missingBeforeMs: null, problem: null };
  return {
    cluster: { clusterId: engine, name: engine, engine, nodes: [engine], ...cluster },
    history: isMigrated ? judgeHistory(history, runs) : history,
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
  const step = { changes: true, node: member, title: { code: "step", facts: { member } }, postconditions: [] };
  return {
    runId: action,
    ...addRunTraits({ action: `postgresql/${action}` }),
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

/** Earlier versions built no problems, so their history does not say what explained a finding. */
function asEarlierVersion(id) {
  const { problems: _problems, findings, ...assessment } = buildCaseAssessment(id, startMs - 1);
  return { ...assessment, findings: findings.map(({ causedBy: _causedBy, ...finding }) => finding) };
}

/** A poll at this second that is judged with the run. */
function pollDuring(run, id, seconds) {
  const assessment = buildCaseAssessment(id, startMs - 1);
  const findings = assessment.findings.map((one) => ({ ...one, firstSeenAt: at(seconds) }));
  const steps = run.steps.map((one) => ({ ...one, endedAt: null }));
  const runs = [run.state === "done" ? { ...run, state: "running", endedAt: null, steps } : run];
  return rebuildProblems({ ...assessment, findings, takenAt: at(seconds) }, { runs });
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
      causes: [
        { messages: [{ code: "postgresql/ServerStopped" }] },
        { messages: [{ code: "logs/exit.out-of-memory" }] },
      ],
    });
    expect(findIncident(groupIncidents([past]), incident!.incidentId)?.fromMs).toBe(at(5));
    expect(
      formatIncidentMarkdown(incident!, catalogues.en, { language: "en", timeZone: "America/St_Johns" }),
    ).toContain("2026-04-11 23:30:05 UTC-2:30");
  });

  it("does not take in a planned run just before it", () => {
    const switchover = { ...buildRun("switchover", "pg-2", 3, 12), traits: ["switchover", "pauses-writes"] };
    const earlier = asEarlierVersion(killed);
    const pause = pollDuring({ ...switchover, steps: buildRun("", "pg-1", 3, 12).steps }, killed, 5);
    for (const [planned, unplanned] of [
      [earlier, earlier],
      [pause, killed],
    ]) {
      const past = replay(
        { 0: healthy, 5: planned, 10: healthy, 26: unplanned, 68: healthy },
        {},
        [switchover],
        planned === earlier,
      );
      expect(describeAll([past])).toMatchObject([{ detectedMs: at(26), lengthMs: 42_000, runIds: [] }]);
    }
  });

  it("continues if its cause returns within a minute, but not with a new cause", () => {
    const count = (second) =>
      describeAll([replay({ 0: healthy, 5: killed, 10: healthy, 20: second, 30: healthy })]).length;
    expect([count(killed), count("postgresql/two-primaries")]).toEqual([1, 2]);
  });

  it("is not blamed on a server that stopped after its end", () => {
    const past = replay({ 0: healthy, 5: "postgresql/two-primaries", 11: healthy, 13: "postgresql/standby-stopped" });
    expect(JSON.stringify(describeAll([past])[0].summary)).not.toContain("incident/what.stopped");
  });

  it.each([
    ["is blamed on a stop that the next poll shows", { 0: healthy, 10: stoppedStandby }, "postgresql/ServerStopped"],
    ["is not blamed on a server that ran after it", { 0: healthy, 10: healthy, 40: stoppedStandby }, undefined],
  ])("of a few seconds %s", (_, polls, code) => {
    const past = replay({ ...polls, 50: healthy });
    const pause = { fromMs: at(3), untilMs: at(6), end: "over", told: { kind: "pause", service: "none" } };
    const [{ parts }] = groupIncidents([
      { ...past, history: { ...past.history, episodes: [...past.history.episodes, pause] } },
    ]);
    expect(parts[0].outage.cause?.code).toBe(code);
  });

  it("has one length in its sentence, the list and the report", () => {
    const past = replay({
      0: healthy,
      5: killed,
      24: "postgresql/old-primary-stopped",
      39: "postgresql/two-primaries",
      47: healthy,
    });
    const [{ summary, lengthMs }] = describeAll([past]);
    const { downMs } = measureAvailability(summarizePeriod(past.history, []), 99);
    expect([summary[1].facts.ms, lengthMs, downMs]).toEqual([19_000, 19_000, 19_000]);
  });

  it("tells the time in which all clients were refused from that in which some were", () => {
    const stopped = buildCaseAssessment("postgresql/standby-stopped", startMs - 1);
    const consequences = ["some-clients-refused now"];
    const partial = { ...stopped, findings: [{ ...stopped.findings[0], consequences }] };
    const [{ summary }] = describeAll([replay({ 0: healthy, 5: partial, 50: killed, 55: killed, 60: healthy })]);
    expect(formatMessage(catalogues.en, "en", summary[1])).toBe(
      "requests failed for about 55 s (50 s to 1 min), all of them for 10 s",
    );
  });

  it("does not count the time between two quick takeovers", () => {
    const first = buildCaseAssessment("etcd/healthy", startMs - 1);
    const { findings } = buildCaseAssessment("etcd/leader-killed", startMs - 1);
    const rotate = (by) => ({
      ...first,
      findings: findings.filter(({ kind }) => kind === "stopped"),
      members: first.members.map((one, at) => ({ ...first.members[(at + by) % 3], member: one.member })),
    });
    const incidents = describeAll([replay({ 0: first, 5: rotate(1), 45: rotate(2) })]);
    expect(incidents.map(({ lengthMs }) => lengthMs)).toEqual([0, 0]);
  });

  it("raises no doubt about the writes of a leader that stores no data", () => {
    const before = buildCaseAssessment("yarn/healthy", startMs - 1);
    const [one, other] = before.members.filter(({ member }) => member.endsWith(":resourcemanager"));
    const takeRole = (member, { role, roleTraits }) => ({ ...member, role, roleTraits });
    const others = before.members.filter((member) => member !== one && member !== other);
    const after = { ...before, members: [takeRole(one, other), takeRole(other, one), ...others] };
    expect(describeAll([replay({ 0: before, 5: "yarn/leader-killed", 65: after })])).toMatchObject([
      { losses: [{ messages: [{ code: "incident/loss.no-failover" }] }] },
    ]);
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

  it("gives the cause that was proved at the time, with its evidence", () => {
    const down = buildCaseAssessment(killed, startMs - 1);
    const quotes = [{ member: "pg-1", at: null, text: "Killed process 812 (postgres)" }];
    const cause = { message: { code: "logs/exit.out-of-memory", facts: {} }, quotes, repair: null, commands: [] };
    const diagnosis = { takenAt: at(6), causes: [cause], ruledOut: [], unread: [], lastErrors: [], changes: [] };
    const findings = down.findings.map((one) =>
      one.code === "postgresql/ServerStopped" ? { ...one, diagnosis } : one,
    );
    const [incident] = describeAll([replay({ 0: healthy, 5: { ...down, findings }, 65: healthy })]);
    expect(incident?.causes.at(-1)).toMatchObject({ messages: [cause.message], quotes });
    expect(incident?.summary.map(({ code }) => code)).toEqual([
      "incident/what.out-of-memory",
      "incident/service.no-writes",
    ]);
  });

  it("keeps failing requests as a task while they last, although a single poll does not show them", () => {
    const well = buildCaseAssessment(healthy, startMs - 1);
    const finding = {
      ...{ code: "assess/RequestsFailing", level: "critical", traits: ["measured"], explainedBy: null, causedBy: null },
      subject: { kind: "member", member: "pg-1" },
      consequences: ["some-clients-refused now"],
      ...{ facts: {}, evidence: [], firstSeenAt: at(5) },
    } as const;
    const failing = { ...well, level: "critical", findings: [finding] } as unknown as Assessment;
    const past = replay({ 0: healthy, 5: failing, 65: failing });
    const [incident] = describeAll([{ ...past, current: { ...well, takenAt: at(66) } }]);
    expect(incident?.tasks.map(({ messages }) => messages[0]?.code)).toEqual(["assess/RequestsFailing"]);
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

const hostGone = buildCaseAssessment("postgresql/primary-host-gone", startMs - 1);
/** The healthy cluster with its members' roles moved on by one, so that the second member leads. */
const failedOver = ((before: Assessment): Assessment => ({
  ...before,
  members: before.members.map((one, place) => ({ ...before.members.at(place - 1)!, member: one.member })),
}))(buildCaseAssessment(healthy, startMs - 1));

describe("the loss of a leader's host", () => {
  const lost = rebuildProblems(hostGone, { isUpstreamLost: true });
  const polls = { 0: healthy, 5: healthy, 10: lost, 50: lost, 90: lost, 95: failedOver, 100: failedOver };
  const failover = { ...buildRun("failover-on-attestation", "pg-2", 80, 96), traits: ["failover"] };

  it.each([
    ["a failover", [failover], "pg-1 went down."],
    ["an automatic failover", [{ ...failover, isAutomatic: true as const }], "pg-1 went down."],
    ["the cluster's own election", [], "pg-1 stopped responding."],
  ])("is confirmed by %s, in the incident and in the report alike", (_name, runs, title) => {
    const past = replay(polls, {}, runs);
    const [incident, ...more] = describeAll([past]);
    expect(more).toEqual([]);
    expect(incident).toMatchObject({ severity: "critical", detectedMs: at(10), untilMs: at(95) });
    expect(formatMessage(catalogues.en, "en", incident!.title)).toBe(title);
    const period = summarizePeriod(past.history, runs);
    expect(period).toMatchObject({
      suspectedMs: 0,
      incidents: [{ criticalMs: 85_000, runs, takeovers: [{ member: "pg-2" }] }],
      between: { runs: [], takeovers: [] },
    });
    expect(period.others.filter(({ finding }) => finding.mayBeCritical)).toEqual([]);
    expect(measureAvailability(period, 99)).toMatchObject({ downMs: 85_000, percent: 15 });
  });

  it.each([
    [19, false, "19 commits lost"],
    [19, true, "at least 19 commits lost"],
    [0, false, "nothing lost"],
    [null, false, "loss not known"],
  ])("opens with one sentence, after a count of %s", (transactionCount, isLowerBound, clause) => {
    const measured = { clusterId: "postgresql", member: "pg-1", measuredMs: at(99), isLowerBound };
    const losses = transactionCount === null ? [] : [{ ...measured, transactionCount }];
    const [incident] = describeAll([replay(polls)], { losses });
    expect(formatIncidentMarkdown(incident!, catalogues.en, { language: "en", timeZone: "UTC" })).toContain(
      `pg-1 stopped responding; no writes for about 1 min 25 s (1 min 20 s to 1 min 30 s); ${clause}.`,
    );
  });

  it("stays a suspicion if the same leader returns", () => {
    const past = replay({ ...polls, 95: healthy, 100: healthy });
    expect(describeAll([past])).toMatchObject([{ severity: "probable" }]);
    expect(summarizePeriod(past.history, []).incidents).toEqual([]);
  });

  it("begins after the last good poll, and quotes only the lines that show it", () => {
    const past = replay(polls, {}, [failover]);
    const buildLine = (seconds: number, code: string, explanation: object) =>
      ({ member: "pg-2", at: at(seconds), text: code, explanation: { code, ...explanation } }) as never;
    const lines = [
      buildLine(2, "earlier-crash", { level: "critical" }),
      buildLine(6, "frequent-checkpoints", { level: "watch" }),
      buildLine(7, "connection-lost", { level: "ok", noticesLoss: true }),
    ];
    const logLines = selectIncidentLogLines(lines, groupIncidents([past])[0]!.parts[0]);
    expect(logLines.map(({ text }) => text)).toEqual(["connection-lost"]);
    expect(describeAll([past], { logLines })[0]?.began).toEqual({ atMs: at(7), source: "log" });
    const stored = [{ member: "pg-2", atMs: at(2), text: "", code: null }];
    expect(describeAll([past], { logLines: stored })[0]?.began).toEqual({ atMs: at(5), source: "poll" });
  });
});

it.each([
  ["before it", 10, "zookeeper"],
  ["during it", 70, "zookeeper,postgresql"],
])("a dependent cluster's fault that begins %s, and an outage", (_name, seconds, names) => {
  const [sound, lost] = ["zookeeper/healthy", "zookeeper/quorum-lost"];
  const dependent = replay(
    { 0: healthy, [seconds]: "postgresql/standby-stopped", [seconds + 20]: healthy },
    { dependencies: [{ engine: "zookeeper", hosts: ["zookeeper"] }] },
  );
  const [incident] = describeAll([dependent, replay({ 0: sound, 55: sound, 60: lost, 100: sound })]);
  expect(incident?.clusters.map(({ name }) => name).join()).toBe(names);
});

it("does not call a partial outage critical for lack of a cause", () => {
  const down = buildCaseAssessment("postgresql/standby-stopped", startMs - 1);
  const partial = { ...down, findings: [], members: down.members.map((one) => ({ ...one, isAwaited: true })) };
  expect(describeAll([replay({ 0: healthy, 10: partial, 20: partial, 30: healthy })])).toMatchObject([
    { severity: "partial", title: { code: "incident/what.no-cause" } },
  ]);
});

describe("an approved stop", () => {
  const [sound, lost] = ["zookeeper/healthy", "zookeeper/quorum-lost"];
  const stop = { clusterId: "", operator: "ana", at: at(20), members: [], savepoints: {} };
  const stopped = rebuildProblems(buildCaseAssessment(lost, startMs - 1), { platform: { stop } });

  it("is planned time, neither an incident nor available", () => {
    const past = replay({ 0: sound, 15: sound, 25: stopped, 80: sound, 100: sound });
    const period = summarizePeriod(past.history, []);
    expect(describeAll([past])).toEqual([]);
    expect(period).toMatchObject({ incidents: [], others: [], levelMs: { ok: 40_000, watch: 0, critical: 0 } });
    expect(measureAvailability(period, 99)).toMatchObject({ stoppedMs: 60_000, downMs: 0, verdict: "met" });
  });

  it("is no incident if only one poll saw it", () => {
    expect(describeAll([replay({ 25: stopped })])).toEqual([]);
  });

  it("does not hide an outage that follows it", () => {
    expect(describeAll([replay({ 15: sound, 25: stopped, 40: lost })])).toMatchObject([{ severity: "critical" }]);
  });

  it("does not end an outage that began before it", () => {
    const past = replay({ 0: sound, 10: lost, 25: stopped, 80: sound, 100: sound });
    expect(summarizePeriod(past.history, [])).toMatchObject({ stops: [], incidents: [{ criticalMs: 70_000 }] });
  });

  it("is planned in the history of an earlier version too, which recorded it as critical", () => {
    const critical = buildCaseAssessment(lost, startMs - 1);
    const run = { ...buildRun("stop-cluster", "all", 20, 30), traits: ["cluster-stop"] };
    const noted = { ...critical, findings: [...critical.findings, stopped.findings[0]!] };
    const past = replay({ 0: sound, 25: critical, 40: noted, 80: sound, 100: sound }, {}, [run], true);
    expect(describeAll([past])).toEqual([]);
    expect(summarizePeriod(past.history, [run]).stops).toMatchObject([{ fromMs: at(25), untilMs: at(80) }]);
  });
});

it.each([
  ["the server that a run restarts", buildRun("rolling-restart", "pg-3", 4, 30), false],
  ["another server", buildRun("rolling-restart", "pg-2", 4, 30), true],
  ["the server of a failed run", buildRun("rolling-restart", "pg-3", 4, 30, "failed"), true],
  ["a server that was down before the run", buildRun("rolling-restart", "pg-3", 10, 30), true],
])("the stop of %s", (_name, run, isProblem) => {
  const id = "postgresql/standby-stopped";
  const listProblemFlags = (stopped) =>
    summarizePeriod(replay({ 0: healthy, 5: stopped, 25: healthy }, {}, [run], !stopped.problems).history, [run])
      .others.filter(({ finding }) => finding.code === "postgresql/ServerStopped")
      .map((one) => one.isRunEffect !== true);
  expect([asEarlierVersion(id), pollDuring(run, id, 5)].flatMap(listProblemFlags)).toEqual([isProblem, isProblem]);
});

const well = buildCaseAssessment(healthy, startMs - 1);
const say = ({ summary }) => summary.map((one) => formatMessage(catalogues.en, "en", one));

/** A poll of the healthy cluster with a finding that clients felt between these seconds. */
function withFelt(code, from, until, more = {}) {
  const finding = {
    ...{
      code,
      level: "degraded",
      facts: {},
      evidence: [],
      explainedBy: null,
      causedBy: null,
      firstSeenAt: at(from + 55),
    },
    subject: { kind: "member", member: "pg-1" },
    traits: code === "assess/RequestsSlow" ? ["measured", "slowness"] : ["measured"],
    consequences: ["some-clients-refused now"],
    felt: { basis: "counters", fromMs: at(from), untilMs: until && at(until) },
    ...more,
  };
  return { ...well, level: finding.level, findings: [finding] };
}

describe("what clients got", () => {
  const slow = withFelt("assess/RequestsSlow", 10, null);
  const slowThenDown = {
    0: healthy,
    40: healthy,
    65: slow,
    120: slow,
    175: slow,
    180: killed,
    235: killed,
    240: healthy,
  };

  it("keeps a slow period apart from the outage inside it, and out of the downtime", () => {
    const past = replay({ ...slowThenDown, 250: healthy }, {}, [buildRun("start", "pg-1", 237, 239)]);
    const [outage, slowness] = describeAll([past]);
    expect(outage).toMatchObject({ severity: "critical", detectedMs: at(180), actedMs: at(237), lengthMs: 60_000 });
    expect(slowness).toMatchObject({ severity: "slow", detectedMs: at(65), lengthMs: 170_000, runIds: [] });
    expect(say(slowness)[1]).toBe("requests were slow for about 2 min 50 s");
    const period = summarizePeriod(past.history, []);
    expect(period).toMatchObject({ slowMs: 170_000, partialMs: 0, unavailableMs: 60_000, availableMs: 190_000 });
    expect(listHealthSpans(period.levels).map(({ level }) => level)).toEqual(["ok", "slow", "critical", "ok"]);
  });

  it("keeps the notes of that outage from the slow period", () => {
    const [outage, slowness] = groupIncidents([replay(slowThenDown)]);
    const records = [{ incidentId: outage.incidentId, notes: [{ text: "RAID" }], losses: [], logLines: [], exits: [] }];
    expect([outage, slowness].map((one) => findIncidentRecord(records, one).notes.length)).toEqual([1, 0]);
  });

  it.each(["degraded", "critical"])("dates %s failing requests by the counters, not by their finding", (level) => {
    const failing = (until) => withFelt("assess/RequestsFailing", 10, until, { level });
    const past = replay({
      0: healthy,
      40: healthy,
      65: failing(null),
      115: failing(null),
      125: failing(117),
      150: healthy,
    });
    expect(describeAll([past])).toMatchObject([
      { began: { atMs: at(10) }, detectedMs: at(65), untilMs: at(117), lengthMs: 107_000, state: "resolved" },
    ]);
    expect(describeAll([replay({ 0: healthy, 40: healthy, 65: failing(null) })])).toMatchObject([{ state: "ongoing" }]);
  });

  it("lasts until the usual clients write on the new leader", () => {
    const waiting = (untilMs, more) => ({
      ...failedOver,
      lostWork: [{ basis: "counters", fromMs: at(35), untilMs, ...more }],
    });
    const untilRange = { earliestMs: at(90), latestMs: at(95) };
    const polls = { 0: healthy, 5: killed, 35: killed, 40: waiting(null), 90: waiting(null) };
    expect(describeAll([replay(polls)])).toMatchObject([{ state: "ongoing", lengthMs: 85_000 }]);
    const [incident] = describeAll([replay({ ...polls, 95: waiting(at(91), { untilRange }) })]);
    expect(say(incident)[1]).toBe("no writes for about 1 min 26 s (1 min 25 s to 1 min 35 s)");
    expect(incident.service[0].messages.map(({ code }) => code).slice(-2)).toEqual([
      "incident/basis.polls",
      "incident/basis.counters",
    ]);
  });

  it("takes a reading's time from the start of a poll that a dying host has delayed", () => {
    const [incident] = describeAll([replay({ 0: healthy, 14: { ...well, slowMs: 9_000 }, 15: killed, 60: healthy })]);
    expect(incident.began).toEqual({ atMs: at(5), source: "poll" });
  });

  it("counts the doubt before a confirmed hang, but not the time in which Evenkeel was cut off", () => {
    const measure = (doubt) =>
      describeAll([replay({ 0: healthy, 5: doubt, 25: killed, 45: healthy })]).map(({ lengthMs }) => lengthMs);
    const host = { ...hostGone.findings[0], code: "linux/NodeUnreachable", subject: { kind: "node", node: "pg-1" } };
    const cutOff = { ...hostGone, findings: [...hostGone.findings, { ...host, mayBeCritical: undefined }] };
    expect([measure(hostGone), measure(cutOff)]).toEqual([[40_000], [20_000]]);
  });

  it("includes the return of the old leader as a second one, however late", () => {
    const [stopped, split] = ["postgresql/old-primary-stopped", "postgresql/two-primaries"];
    const replaced = { ...buildCaseAssessment(stopped, startMs - 1), members: failedOver.members };
    const both = {
      ...buildCaseAssessment(split, startMs - 1),
      members: [well.members[0], ...failedOver.members.slice(1)],
    };
    const waits = { 30: replaced, 80: replaced, 130: replaced };
    const incidents = describeAll([replay({ 0: healthy, 5: killed, ...waits, 170: both, 204: replaced })]);
    expect(incidents).toMatchObject([{ lengthMs: 25_000 }]);
    expect(say(incidents[0])[2]).toBe("pg-1 returned as a second leader for 34 s");
  });

  it("takes in no run once the cluster is sound again, and no switchover after the outage", () => {
    const listRunIds = (after, run) =>
      describeAll([replay({ 0: healthy, 5: killed, 10: after, 60: after }, {}, [run])])[0].runIds;
    const [start, switchover] = [buildRun("start", "pg-3", 30, 35), buildRun("switchover", "pg-2", 30, 35)];
    const degraded = "postgresql/standby-stopped";
    expect([listRunIds(degraded, start), listRunIds(healthy, start), listRunIds(degraded, switchover)]).toEqual([
      ["start"],
      [],
      [],
    ]);
  });

  it("gives a recurring finding the length of its episodes", () => {
    const stopped = "postgresql/standby-stopped";
    const { history } = replay({ 0: healthy, 5: stopped, 8: healthy, 55: stopped, 61: healthy });
    const [{ episodes }] = summarizePeriod(history, []).others;
    expect(episodes.map(({ fromMs, untilMs }) => untilMs - fromMs)).toEqual([3_000, 6_000]);
  });

  it("sees no outage in the first polls after Evenkeel's start", () => {
    const connecting = { ...hostGone, level: "degraded" };
    expect(describeAll([replay({ 0: connecting, 7: healthy })])).toEqual([]);
    expect(describeAll([replay({ 0: healthy, 5: connecting, 12: healthy })])).toMatchObject([{ severity: "probable" }]);
  });
});

describe("several outages of one cluster", () => {
  const span = (from, until, told) => ({ fromMs: at(from), untilMs: at(until), end: "over", told });
  const level = (from, until, one) => span(from, until, { kind: "level", level: one });
  const failure = (from, until, finding) =>
    span(from, until, {
      kind: "finding",
      finding: { facts: {}, explainedBy: null, firstSeenAt: at(from), ...finding },
    });
  const lose = (from, until) =>
    failure(from, until, { code: "linux/NodeUnreachable", level: "unknown", subject: { kind: "node", node: "p2" } });
  const stop = (from, until) => {
    const { findings } = buildCaseAssessment("postgresql/primary-killed", 0);
    return findings.map((one) => failure(from, until, { ...one, firstSeenAt: at(from) }));
  };
  const toPast = (clusterId, episodes) => {
    const past = replay({ 0: "postgresql/healthy", 400: "postgresql/healthy" }, { clusterId, name: clusterId });
    return { ...past, history: { ...past.history, episodes } };
  };
  const twice = [
    ...[level(0, 10, "ok"), level(10, 54, "critical"), lose(10, 54)],
    ...[level(54, 140, "ok"), level(140, 171, "critical"), lose(140, 171), level(171, 400, "ok")],
  ];

  it("stay apart, although the same host was lost", () => {
    expect(describeAll([toPast("a", twice)]).map(({ lengthMs }) => lengthMs)).toEqual([31_000, 44_000]);
  });

  it("are added up if another cluster's outage links them", () => {
    const long = [level(0, 20, "ok"), level(20, 171, "critical"), lose(20, 171), level(171, 400, "ok")];
    const [incident, ...others] = describeAll([toPast("a", twice), toPast("b", long)]);
    expect([incident.lengthMs, others]).toEqual([75_000, []]);
    expect(incident.summary[1].facts).toMatchObject({ ms: 75_000, episodeCount: 2 });
  });

  it("do not blame a stopped server's outage on a host that is lost after its end", () => {
    const episodes = [
      level(0, 10, "ok"),
      level(10, 41, "critical"),
      ...stop(10, 41),
      level(41, 400, "ok"),
      lose(56, 64),
    ];
    expect(groupIncidents([toPast("a", episodes)])[0].parts[0].outage.lostHosts).toEqual([]);
  });
});
