import { parse } from "csv-parse/sync";
import { expect, it } from "vitest";
import type { Finding } from "../../../../contract/model/health";
import type { EventActivePeriod } from "../../../../contract/model/history/event-history";
import type { PlanStep, RunRecord } from "../../../../contract/model/recovery";
import type { Report } from "../../../../contract/model/history/report";
import { formatMessage } from "../../../../contract/i18n/format-message";
import { createMessage } from "../../../../contract/i18n/message";
import { catalogues } from "../../../../main/catalogue";
import { postgresql } from "../../../../main/engines/postgresql/replication";
import { redisClusterEngine } from "../../../../main/engines/redis/cluster";
import { formatMetricsCsv, formatEventsCsv } from "../../../../main/reporting/report/csv";
import { renderFleetHtml, renderHtmlReport, renderHtmlSummary } from "../../../../main/reporting/report/html";
import { formatJsonReport } from "../../../../main/reporting/report/json";
import { formatMarkdownReport } from "../../../../main/reporting/report/markdown";
import { formatFleetJson, formatFleetMarkdown } from "../../../../main/reporting/report/fleet";
import { buildReport, type ReportInput } from "../../../../main/reporting/report/build-report";
import { anonymiseReports } from "../../../../main/reporting/report/anonymise";
import { assessCase } from "../../../../tools/record/evaluate-case";
import { addRunTraits, judgeHistory } from "../../base/migrations/judge-history";

function buildCaseReport(name: string, given: Partial<ReportInput> = {}): Report {
  const assessment = redisClusterEngine.open((opened) => assessCase(opened, name));
  return buildReport({
    cluster: { clusterId: "case", name, engine: "redis-cluster", nodes: [], members: [], addedAt: 0 },
    assessment: { ...assessment, staleAfterMs: 1_000 },
    past: { fromMs: 0, untilMs: 0, watched: [], episodes: [], missingBeforeMs: null, problem: null },
    changes: null,
    mutes: [],
    runs: [],
    journalHead: "",
    journalProblem: null,
    evidence: [],
    generatedAt: 0,
    operator: "admin",
    appVersion: "0",
    language: "en",
    ...given,
  });
}

it.each([
  ["node-unwatched", "unknown", 1, ["unknown Unknown", "unknown 1 check unknown"]],
  ["desktop-with-minority", "degraded", 9, ["degraded Degraded", "unknown 9 checks unknown"]],
  ["keys-evicted", "watch", 0, ["watch Warning"]],
])("for %s shows the level %s, with an equally prominent count of unknowns", (name, level, unknowns, verdicts) => {
  const report = buildCaseReport(name);
  expect([report.assessment.level, report.assessment.unknowns]).toEqual([level, unknowns]);
  const reported = renderHtmlReport(report, catalogues.en).matchAll(
    /<p class="verdict (\w+)"><svg class="icon \1".*?<\/svg> (.*?)<\/p>/g,
  );
  expect([...reported].map((found) => found.slice(1).join(" "))).toEqual(verdicts);
});

it("does not call the cluster healthy if the readings are stale", () => {
  const html = renderHtmlReport(buildCaseReport("healthy", { generatedAt: 90_000 }), catalogues.en);
  expect(html).toMatch(/<p class="verdict unknown"><svg[^>]*><path[^>]*><\/path><\/svg> Unknown<\/p>/);
  expect(html).toContain("stale when this report was generated: it was 1 min 30 s old");
  expect(renderHtmlReport(buildCaseReport("healthy"), catalogues.en)).toContain("</svg> Healthy</p>");
});

it.each([
  ["healthy", 0, "ok", false],
  ["healthy", 90_000, "unknown", true],
  ["slots-unowned", 90_000, "critical", true],
])(
  "in JSON for %s, generated %i ms after the poll, has the current level %s",
  (name, generatedAt, levelNow, isStale) => {
    const { report } = JSON.parse(formatJsonReport(buildCaseReport(name, { generatedAt }))) as { report: Report };
    expect(report).toMatchObject({ levelNow, isStale });
    expect(renderHtmlReport(report, catalogues.en)).toContain(`<p class="verdict ${levelNow}">`);
  },
);

it("includes a finding that is nested two levels deep", () => {
  const report = buildCaseReport("slots-unowned");
  const { findings } = report.assessment;
  const byCode = new Map(findings.map((one) => [one.code as string, one]));
  const deep = findings.filter(({ explainedBy }) => (byCode.get(explainedBy ?? "")?.explainedBy ?? null) !== null);
  expect(deep.length).toBeGreaterThan(0);
  const html = renderHtmlReport(report, catalogues.en);
  for (const one of deep) expect(html).toContain(formatMessage(catalogues.en, "en", one).replaceAll("'", "&#x27;"));
});

it("explains why runs may be missing if the journal is incomplete, instead of reporting no runs", () => {
  const journalProblem = { code: "recovery/journal-damaged", facts: { path: "journal.log", line: 3 } };
  const html = renderHtmlReport(buildCaseReport("healthy", { journalProblem }), catalogues.en);
  expect(html).toContain("journal.log is corrupt at line 3");
  expect(html).not.toContain(catalogues.en["report/no-runs"]);
});

it.each([
  [true, "ops@n1:22"],
  [false, "ops@n1:22 (from the configuration; not connected at the time)"],
  [null, "ops@n1:22"],
])("states that no connection was open only if that was recorded (%s)", (isConnected, reported) => {
  const step = { ...defragment, isConnected };
  const html = renderHtmlReport(buildCaseReport("healthy", { runs: [runOf(step)] }), catalogues.en);
  expect(html).toContain(`<p class="small">n1 · ${reported} · root</p>`);
});

const defragment: PlanStep = {
  title: createMessage("etcd/defragment"),
  node: "n1",
  reachedAs: "ops@n1:22",
  isConnected: true,
  runsAs: "root",
  shown: "true",
  isRemembered: false,
  deadlineMs: 1,
  preconditions: [],
  awaited: [],
  postconditions: [],
  changes: true,
  takesBack: false,
  withinMs: null,
  undo: { kind: "needless", reason: createMessage("etcd/defragment") },
};

function runOf(step: PlanStep | null): RunRecord {
  return {
    runId: "one",
    clusterId: "case",
    clusterName: "healthy",
    action: "etcd/defragment",
    target: "n1",
    risk: "R1",
    state: "done",
    fingerprint: "f",
    operator: "o",
    reason: "",
    approvedAt: 1,
    endedAt: 2,
    lease: null,
    leaseId: null,
    origin: [],
    goal: [],
    steps:
      step === null
        ? []
        : [{ step, undoes: null, state: "kept", wasSo: false, startedAt: 1, endedAt: 2, output: null, reason: null }],
    acts: [],
    verdict: null,
    undoObstacle: null,
    byHand: null,
    needsAcknowledgement: false,
    wayBackEndedBy: null,
    acknowledgement: null,
  };
}

const minuteMs = 60_000;

/** Builds a report of a healthy cluster that had a four-minute outage an hour earlier. */
function buildOutageReport(): Report {
  const [from, until, end] = [10 * minuteMs, 14 * minuteMs, 70 * minuteMs];
  const over = { end: "over" } as const;
  const finding: Finding = {
    code: "redis-cluster/SlotsUnowned",
    level: "critical",
    subject: { kind: "cluster" },
    facts: { count: 1, slots: "<b>" },
    evidence: [],
    firstSeenAt: from,
    explainedBy: null,
  };
  return buildCaseReport("healthy", {
    generatedAt: 0,
    past: {
      fromMs: 0,
      untilMs: end,
      watched: [{ fromMs: 0, untilMs: end - 7 * minuteMs }],
      missingBeforeMs: null,
      problem: null,
      episodes: [
        { fromMs: 0, untilMs: from, ...over, told: { kind: "level", level: "ok" } },
        { fromMs: from, untilMs: until, ...over, told: { kind: "level", level: "critical" } },
        { fromMs: from, untilMs: until, ...over, told: { kind: "finding", finding } },
        {
          fromMs: 0,
          untilMs: 13 * minuteMs,
          ...over,
          told: { kind: "role", member: "n2", role: "redis-cluster/role.replica" },
        },
        {
          fromMs: 13 * minuteMs,
          untilMs: end,
          ...over,
          told: { kind: "role", member: "n2", role: "redis-cluster/role.master", roleTraits: ["leads"] },
        },
        { fromMs: until, untilMs: end - 7 * minuteMs, end: "lasts", told: { kind: "level", level: "ok" } },
      ],
    },
    runs: [
      { ...runOf(null), approvedAt: 12 * minuteMs, reason: "INC-4417" },
      { ...runOf(null), approvedAt: 40 * minuteMs, reason: "CHG-7" },
      { ...runOf(null), approvedAt: -minuteMs, reason: "CHG-6" },
    ],
  });
}

it("starts with the incidents in the period, even if the cluster is healthy now", () => {
  const html = renderHtmlReport(buildOutageReport(), catalogues.en);
  const [answer] = /<p class="sentence">.*?<\/p>/.exec(html) ?? [""];
  expect(answer).toContain("One outage of 4 min.");
  expect(html.indexOf(answer)).toBeLessThan(html.indexOf("</svg> Healthy</p>"));
  expect(html).toContain(
    "Evenkeel monitored the cluster for 90% of the period. The cluster was confirmed available for 93.65% of the monitored time.",
  );
  expect(html).toContain("Not monitored from 1970-01-01 01:03:00 UTC to 1970-01-01 01:10:00 UTC.");
  expect(html).toContain("INC-4417");
  expect(html.indexOf("INC-4417")).toBeLessThan(html.indexOf("n2 became master at"));
});

it("lists each run in the period once, after the first page, including runs outside any incident", () => {
  const report = buildOutageReport();
  const [first = "", rest = ""] = renderHtmlSummary(report, catalogues.en).split("</header>");
  expect(first).not.toContain("Reason");
  for (const text of [rest, formatMarkdownReport(report, catalogues.en), formatEventsCsv([report], catalogues.en)])
    expect(text.match(/(?:INC|CHG)-\d+\.?/g)).toEqual(["INC-4417.", "CHG-7."]);
});

it("splits a wide table so that no column runs off the page", () => {
  const html = renderHtmlReport(buildCaseReport("healthy"), catalogues.en);
  const widths = [...html.matchAll(/<thead>.*?<\/thead>/g)].map(([head]) => head.split("<th>").length - 2);
  const figures = buildCaseReport("healthy").assessment.members[0]?.figures.length ?? 0;
  expect(figures).toBeGreaterThan(9);
  expect(Math.max(...widths)).toBeLessThanOrEqual(9);
});

it("never reports an unmonitored period as healthy", () => {
  const html = renderHtmlReport(buildCaseReport("healthy"), catalogues.en);
  expect(html).toContain('<p class="sentence">The cluster is healthy now.</p>');
  expect(html).toContain("This period has too little history for availability and downtime.");
  expect(html).not.toMatch(/No outages|<dt>Availability/);
});

it("has the same content in Markdown and CSV, and escapes markup and formulas in text from hosts", () => {
  const report = buildOutageReport();
  const markdown = formatMarkdownReport(report, catalogues.en);
  expect(markdown).toMatch(/\*\*One outage of 4 min\..*Current state: Healthy\./s);
  expect(markdown).not.toContain("<b>");
  const [mark, ...lines] = formatEventsCsv([report], catalogues.en).split("\r\n");
  expect(mark).toBe('\uFEFF"Cluster","Level","Since","How long","Seconds","What","Details"');
  expect(lines[0]).toMatch(/^"healthy","Critical","1970-01-01 00:10:00 UTC","for 4 min","240",/);
  expect(lines).toContain('"healthy","Unknown","1970-01-01 01:03:00 UTC","for 7 min","420","Not watched",""');
});

it("exports every metric as CSV, with raw numbers and with empty cells for missing values", () => {
  const report = buildCaseReport("replica-killed");
  const rows = parse<Record<string, string>>(formatMetricsCsv([report], catalogues.en), { bom: true, columns: true });
  const named = (figure: string): readonly Record<string, string>[] => rows.filter((row) => row["Figure"] === figure);
  expect(named("Role").map((row) => row["Server"])).toEqual(report.assessment.members.map(({ member }) => member));
  const memory = named(catalogues.en["redis-cluster/figure.usedMemory"] ?? "");
  expect(memory.filter((row) => Number(row["Value"]) > 2 ** 20 && row["Unit"] === "bytes")).toHaveLength(5);
  expect(memory.filter((row) => row["Value"] === "" && row["Details"] !== "")).toHaveLength(1);
});

it("shows the time to recover, upcoming risks, pending decisions and muted periods", () => {
  const down = buildCaseReport("slots-unowned", {
    mutes: [{ clusterId: "case", fromMs: 0, untilMs: 60_000, operator: "ops", reason: "INC-4402" }],
  });
  const html = renderHtmlReport(down, catalogues.en);
  const [first = ""] = html.split("</header>");
  expect(html).toContain("Muted from 1970-01-01 00:00:00 UTC to 1970-01-01 00:01:00 UTC by ops. Reason: INC-4402");
  expect(first).toMatch(/Open risks<\/h2>.*icon critical.*?<b>.+?<\/b>.*?<td class="to-do"><span>.+?<\/span>/s);
  expect(html).toMatch(/Current state<\/h2>.*?<ul><li>.+?<\/li>/);
  expect(renderHtmlReport(buildOutageReport(), catalogues.en)).toContain("Time to recovery: 4 min.");
  expect(renderHtmlReport(buildCaseReport("healthy", { generatedAt: 90_000 }), catalogues.en)).not.toContain(
    catalogues.en["report/risk-none"],
  );
});

it("combines several clusters in one report, worst first, each with its own summary page", () => {
  const reports = [buildCaseReport("healthy"), buildOutageReport()];
  const html = renderFleetHtml(reports, catalogues.en, []);
  expect(html).toMatch(/1 outage in 1 of 2 clusters\..*<b>4<\/b> min.*1 cluster was not monitored/s);
  expect(html.match(/<h1>/g)).toHaveLength(3);
  expect(html.indexOf("One outage of 4 min")).toBeLessThan(html.indexOf("too little history"));
  expect(formatFleetMarkdown(reports, catalogues.en, [])).toContain("# All clusters");
  expect((JSON.parse(formatFleetJson(reports, [])) as { reports: unknown[] }).reports).toHaveLength(2);
});

it("lists the changes since the last report, or states that there were none", () => {
  const changes = { sinceMs: 0, joined: ["r7", "<r8>"], left: [], others: [] };
  const reported = buildCaseReport("healthy", { changes });
  expect(renderHtmlReport(reported, catalogues.en)).toContain("<li>New servers: r7, &lt;r8&gt;.</li>");
  expect(formatMarkdownReport(reported, catalogues.en)).toMatch(
    /^## Changes since the last report .*\n\n- New servers: r7, \\<r8\\>\.$/m,
  );
  const same = buildCaseReport("healthy", { changes: { ...changes, joined: [] } });
  expect(formatMarkdownReport(same, catalogues.en)).toContain("- No changes in servers");
  expect(formatMarkdownReport(buildCaseReport("healthy"), catalogues.en)).not.toContain("Changes since");
});

it("does not rule out an outage while the primary's host was lost, and does not count that time as available", () => {
  const { level, findings } = postgresql.open((opened) => assessCase(opened, "primary-host-gone"));
  const lost = { fromMs: 45 * minuteMs, untilMs: 60 * minuteMs, end: "lasts" } as const;
  const whole = { fromMs: 0, untilMs: lost.untilMs };
  const episodes: EventActivePeriod[] = [
    { fromMs: 0, untilMs: lost.fromMs, end: "over", told: { kind: "level", level: "ok" } },
    { ...lost, told: { kind: "level", level } },
    ...findings.map((finding): EventActivePeriod => ({ ...lost, told: { kind: "finding", finding } })),
  ];
  const report = buildCaseReport("healthy", {
    past: { ...whole, watched: [whole], episodes, missingBeforeMs: null, problem: null },
  });
  const markdown = formatMarkdownReport(report, catalogues.en);
  expect(markdown).toContain("**A possible outage lasting 15 min could not be confirmed or ruled out.**");
  expect(markdown).toContain("The cluster was confirmed available for 75% of");
  expect(markdown).toContain("| 75% | Unknown |");
  expect(renderHtmlReport(report, catalogues.en)).toMatch(
    /What happened.*whether writes are accepted on p1.*<h2>Current state/s,
  );
  expect(formatFleetMarkdown([report], catalogues.en, [])).toContain(
    "An outage cannot be ruled out in 1 of the clusters.",
  );
});

it("lists the clusters that a fleet report omits, in every format", () => {
  const reports = [buildOutageReport()];
  for (const write of [renderFleetHtml, formatFleetMarkdown, formatEventsCsv, formatMetricsCsv])
    expect(write(reports, catalogues.en, ["billing"])).toContain("billing");
  expect(JSON.parse(formatFleetJson(reports, ["billing"]))).toMatchObject({ unread: ["billing"] });
});

it("also warns about stale readings in Markdown", () => {
  expect(formatMarkdownReport(buildCaseReport("healthy", { generatedAt: 90_000 }), catalogues.en)).toContain(
    "was stale",
  );
});

it("when anonymised, contains no host, jump host or account name that a run took from ssh_config", () => {
  const step = { ...defragment, reachedAs: "wanda@gate.example.com:22 > deploy@db7.example.org:2222" };
  const shared = anonymiseReports(
    [buildCaseReport("healthy", { runs: [{ ...runOf(step), clusterName: "payroll" }] })],
    catalogues.en,
  );
  expect(JSON.stringify(shared).match(/wanda|gate\b|deploy|db7|example|payroll/g)).toBeNull();
});

it("recommends no recovery while one is running or if the readings are stale", () => {
  const assessment = { ...postgresql.open((opened) => assessCase(opened, "primary-killed")), staleAfterMs: 1_000 };
  const running: RunRecord = { ...runOf(null), state: "running", endedAt: null };
  const advises = (given: Partial<ReportInput>): boolean =>
    formatMarkdownReport(buildCaseReport("healthy", { assessment, ...given }), catalogues.en).includes("Fail over to");
  expect([{}, { runs: [running] }, { generatedAt: 90_000 }].map(advises)).toEqual([true, false, false]);
});

/** A healthy cluster that is critical for 14 s, beginning 2 s after a run was approved, in a migrated history. */
function buildRunReport(run: Partial<RunRecord>, before: "ok" | "degraded" = "ok"): Report {
  const span = (level: "ok" | "degraded" | "critical", fromMs: number, untilMs: number): EventActivePeriod => ({
    ...{ fromMs, untilMs, end: "over" },
    told: { kind: "level", level },
  });
  const whole = { fromMs: 0, untilMs: 600_000 };
  const episodes = [span(before, 0, 102_000), span("critical", 102_000, 116_000), span("ok", 116_000, 600_000)];
  const switchover = {
    action: "postgresql/switchover",
    target: "p2",
    handover: { from: null, to: "p2" },
    approvedAt: 100_000,
    endedAt: 118_000,
  };
  const runs = [addRunTraits({ ...runOf(null), ...switchover, state: "done", ...run })];
  const past = judgeHistory({ ...whole, watched: [whole], episodes, missingBeforeMs: null, problem: null }, runs);
  return buildCaseReport("healthy", { past, runs });
}

it("reports the write pause of a switchover as planned, and not as an incident", () => {
  const report = buildRunReport({});
  expect([report.period.incidents.length, report.period.planned.length]).toEqual([0, 1]);
  const text = formatMarkdownReport(report, catalogues.en);
  expect(text).toContain("No outages. Planned work interrupted service for 14 s.");
  expect(text).toContain("| Planned switchover to p2. | 14 s |");
  expect(text).not.toMatch(/No recovery was run|Time to recovery/);
});

it.each<[string, Partial<RunRecord>, ("ok" | "degraded")?]>([
  ["a switchover that failed", { state: "failed" }],
  ["an automatic run", { isAutomatic: true }],
  ["a run that interrupts nothing", { action: "postgresql/drop-slot" }],
  ["a failover of a degraded cluster", { action: "postgresql/failover" }, "degraded"],
])("reports an outage during %s as an incident, with that run", (_name, run, before = "ok") => {
  const { period } = buildRunReport(run, before);
  expect([period.planned, period.between.runs]).toEqual([[], []]);
  expect(period.incidents.map(({ runs }) => runs.length)).toEqual([1]);
});

it.each([
  ["recovery/verified", "done and verified", "done, not verified"],
  ["recovery/done-still-critical", "done, not verified", "done and verified"],
  ["recovery/done-maybe-critical", "done, not verified", "done and verified"],
])("labels a run with the verdict %s as %s", (code, label, otherLabel) => {
  const report = buildRunReport({ verdict: { code, facts: { finding: "report/level.critical" } } });
  for (const render of [renderHtmlReport, renderHtmlSummary, formatMarkdownReport]) {
    const text = render(report, catalogues.en);
    expect(text).toContain(label);
    expect(text).not.toContain(otherLabel);
  }
});

it("summarizes with a timeline, the topology and bars, and without commands or raw responses", () => {
  const html = renderHtmlSummary(buildRunReport({}), catalogues.en);
  expect(html.match(/<svg[^>]*role="img"/g)).toHaveLength(3);
  for (const part of ["Topology", "replicates from r1", "Balanced.", "data not verified."])
    expect(html).toContain(part);
  expect(html).not.toMatch(/<pre>|NaN/);
});

it("states balance and consistency in every format, and neither is green on stale readings", () => {
  const uneven = buildCaseReport("healthy-unbalanced");
  expect(uneven.status).toEqual({ health: "ok", balance: "degraded", consistency: "ok" });
  expect(formatMarkdownReport(uneven, catalogues.en)).toMatch(
    /Open risks\n.*\| Degraded \| [^|]*out of balance[^|]* \| \w/s,
  );
  const stale = buildCaseReport("healthy", { generatedAt: 60_000 });
  expect(stale.status).toEqual({ health: "unknown", balance: "unknown", consistency: "unknown" });
  expect(renderHtmlSummary(stale, catalogues.en)).not.toMatch(/Balanced|Consistent\./);
});
