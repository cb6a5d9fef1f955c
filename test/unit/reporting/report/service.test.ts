import { expect, it } from "vitest";
import { judgeService } from "../../../../contract/logic/service";
import { updateMonitoringPeriod } from "../../../../main/base/store/monitoring-period";
import { measureAvailability } from "../../../../main/reporting/report/scheduled/availability";
import { buildCaseAssessment, listRecordedClusterIds } from "../../../../tools/gallery/recorded-fleet";
import { listClusterOutages } from "../../../../contract/logic/history/outages";
import { summarizePeriod } from "../../../../contract/logic/history/period";

const judge = (id) => judgeService(buildCaseAssessment(id, 0));

it.each([
  ["postgresql/one-node-unreachable", "all"],
  ["postgresql/standby-stopped", "all"],
  ["redis-sentinel/no-quorum", "all"],
  ["hbase/server-hung", "part"],
  ["kafka/last-copy-killed", "part"],
  ["postgresql/primary-killed", "none"],
  ["zookeeper/quorum-lost", "none"],
  ["postgresql/primary-host-gone", "unknown"],
])("the service of %s is %s", (id, service) => expect(judge(id)).toBe(service));

it("knows the service of every healthy cluster, unless none of its servers can be read", () => {
  const ids = listRecordedClusterIds().filter((id) => id.endsWith("/healthy") && !id.startsWith("linux/"));
  expect(ids.length).toBeGreaterThan(10);
  expect(ids.filter((id) => judge(id) !== "all")).toEqual([]);
  expect(judgeService({ findings: [], setAside: [], members: [{ role: { state: "missing" } }] })).toBe("unknown");
}, 120_000);

it.each([
  ["a lost replica", "unknown", "all", 100],
  ["a blind monitor", "unknown", "unknown", 100],
  ["a nearly full disk", "critical", "all", 100],
  ["slow requests", "degraded", "slow", 100],
  ["a partial outage", "degraded", "part", 75],
  ["an outage that an earlier version stored", "critical", undefined, 75],
])("counts a quarter of the time with %s by its service", (_what, level, service, percent) => {
  const whole = { fromMs: 0, untilMs: 400_000 };
  const episodes = [
    { fromMs: 0, untilMs: 100_000, end: "over", told: { kind: "level", level, service } },
    { fromMs: 100_000, untilMs: 400_000, end: "lasts", told: { kind: "level", level: "ok", service: "all" } },
  ];
  const period = summarizePeriod({ ...whole, watched: [whole], episodes }, []);
  expect(measureAvailability(period, 99)).toMatchObject({ percent });
});

const unreachable = {
  code: "linux/NodeUnreachable",
  level: "unknown",
  subject: { kind: "node", node: "m2" },
  facts: {},
  explainedBy: null,
  firstSeenAt: 10_000,
};

it.each([
  ["has just become unreadable", { role: { state: "missing" }, isAwaited: true }, 20_000, "unknown"],
  [
    "has been unreadable for long, and is still a member",
    { role: { state: "missing" }, isAwaited: true },
    200_000,
    "all",
  ],
  ["is unreadable and was given up", { role: { state: "missing" }, isAwaited: false }, 20_000, "all"],
  ["has died unnoticed", { role: { state: "known" }, roleTraits: ["stopped"], isAwaited: true }, 20_000, "part"],
])("judges the service with a broker that %s", (_what, broker, takenAt, service) => {
  const members = [
    { role: { state: "known" }, roleTraits: [] },
    { member: "m2", node: "m2", ...broker },
  ];
  expect(judgeService({ findings: [unreachable], setAside: [], members, takenAt })).toBe(service);
});

it.each([
  ["the cluster gave up on it", 90_000, { partialMs: 30_000, blindMs: 0 }, ["partial"]],
  ["it answered again", 40_000, { partialMs: 0, blindMs: 30_000 }, []],
])("counts the wait for an unreadable server after %s", (_what, backAtMs, times, severities) => {
  const whole = { fromMs: 0, untilMs: 100_000 };
  const episodes = [
    [0, 10_000, { kind: "level", level: "ok", service: "all" }],
    [10_000, 40_000, { kind: "level", level: "unknown", service: "unknown", awaitsUnread: true }],
    [10_000, backAtMs, { kind: "finding", finding: unreachable }],
    [40_000, 100_000, { kind: "level", level: "degraded", service: "all" }],
  ].map(([fromMs, untilMs, told]) => ({ fromMs, untilMs, end: "over", told }));
  expect(summarizePeriod({ ...whole, watched: [whole], episodes }, [])).toMatchObject(times);
  expect(listClusterOutages({ episodes }, []).map(({ severity }) => severity)).toEqual(severities);
});

it("dates an outage from the start of the slow poll that first showed it", () => {
  const poll = (id, takenAt, change) => {
    const seen = buildCaseAssessment(`postgresql/${id}`, 0);
    const findings = seen.findings.map((one) => ({ ...one, firstSeenAt: 20_000, ...change }));
    return { ...seen, findings, takenAt, tookMs: 9_000, staleAfterMs: 60_000 };
  };
  const { changed } = [
    poll("healthy", 10_000),
    poll("primary-killed", 20_000, { level: "unknown", reason: { code: "assess/seen-once.reason" } }),
    poll("primary-killed", 30_000),
  ].reduce(({ watch }, one) => updateMonitoringPeriod(watch, one), { watch: null });
  expect(changed.find(({ told }) => told.level === "critical").fromMs).toBe(11_000);
});

it("records the worst reading of slow requests, with the onset and the cause of the first", () => {
  const poll = (takenAt, facts) => {
    const slow = { code: "assess/RequestsSlow", level: "degraded", traits: ["measured"], subject: { kind: "cluster" } };
    const findings = [{ ...slow, facts, evidence: [], firstSeenAt: 10_000, explainedBy: null }];
    return { ...buildCaseAssessment("postgresql/healthy", 0), findings, takenAt, staleAfterMs: 60_000 };
  };
  const { watch } = [
    poll(10_000, { timeMs: 76, likelyCause: "first" }),
    poll(20_000, { timeMs: 352, likelyCause: "second" }),
    poll(30_000, { timeMs: 90, likelyCause: "third" }),
  ].reduce(({ watch: before }, one) => updateMonitoringPeriod(before, one), { watch: null });
  expect([...watch.open.values()].flatMap(({ told }) => told.finding?.facts ?? [])).toEqual([
    { timeMs: 352, likelyCause: "first" },
  ]);
});

it.each([
  ["an operator's run", [{ approvedAt: 5_000, endedAt: 30_000 }], []],
  ["a run that began later", [{ approvedAt: 11_500, endedAt: 30_000 }], ["probable"]],
  ["no run", [], ["probable"]],
])("suspects an outage in a time without a leader only if it was not planned: %s", (_what, runs, severities) => {
  const leader = (member) => ({ kind: "role", member, role: "postgresql/role.primary", roleTraits: ["leads"] });
  const episodes = [
    [0, 10_000, leader("p1")],
    [0, 10_000, { ...leader("p2"), role: "postgresql/role.standby", roleTraits: ["replica"] }],
    [0, 10_000, { kind: "level", level: "ok", service: "all" }],
    [10_000, 40_000, { kind: "level", level: "degraded", service: "all" }],
    [12_000, 40_000, leader("p2")],
  ].map(([fromMs, untilMs, told]) => ({ fromMs, untilMs, end: "over", told }));
  const done = runs.map((run) => ({ ...run, state: "done", traits: ["switchover"], operator: "ana", steps: [] }));
  expect(listClusterOutages({ episodes }, done).map(({ severity }) => severity)).toEqual(severities);
});
