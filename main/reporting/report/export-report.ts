import { userInfo } from "node:os";
import { setImmediate as pause } from "node:timers/promises";
import { getLocalTimeZone } from "../../../contract/i18n/time-zone";
import { toFileName } from "../../../contract/logic/file-name";
import type { Assessment } from "../../../contract/model/assessment";
import type { RequestOutput, RequestInput } from "../../../contract/ipc/channels";
import type { Cluster } from "../../../contract/model/inventory";
import type { JobsOverview } from "../../../contract/model/jobs";
import type { Report, ReportComparisonBaseline, ReportFormat } from "../../../contract/model/history/report";
import { getMonthInterval } from "../../../contract/logic/calendar-month";
import type { TimeInterval } from "../../../contract/model/history/event-history";
import type { RunRecord } from "../../../contract/model/recovery";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { buildReport } from "./build-report";
import { compareReports, findPreviousReport, toReportBaseline, addReportBaseline } from "./since-last";
import { formatMetricsCsv, formatEventsCsv } from "./csv";
import { selectReportedJobs } from "./jobs";
import { formatJsonReport } from "./json";
import { formatMarkdownReport } from "./markdown";
import { formatFleetJson, formatFleetMarkdown } from "./fleet";
import { anonymiseReports } from "./anonymise";
import { type ReportReader, restrictReport } from "./restrict";
import { StoreError } from "../../base/store/store-error";
import { writeFileAtomically } from "../../base/store/write-file";
import { RequestError } from "../../base/ipc/request-error";
import { catalogues } from "../../catalogue";
import type { CoreDeps } from "../../base/ipc/port";
import { findCaller, getOperatorName } from "../../base/ipc/caller";
import type { Services } from "../../services";
import { type ReadinessSource, readReportedReadiness } from "./export-readiness";
import { requirePdfPrinter } from "./pdf-printer";
import { type EarlierRuns, readAllEvents, readEarlierRuns, readLastBackup, readTrends } from "./read-history";

const dayMs = 86_400_000;

/** The events and runs of a period of any length. */
interface WholeHistory {
  readonly past: Pick<Services["past"], "read">;
  readonly runner: Pick<Services["runner"], "runs">;
}

interface ReportExportDeps
  extends
    ReadinessSource,
    Pick<
      Services,
      "core" | "clock" | "past" | "history" | "runner" | "monitor" | "reported" | "mutes" | "getDataPath"
    > {
  /** Adds the cause and the loss to each of a report's incidents. */
  readonly explainIncidents: (report: Report, history: WholeHistory) => Promise<Report>;
  readonly findJobs: (cluster: Cluster) => Promise<JobsOverview | null>;
}

/**
 * Writes a report on one cluster, or on all clusters, to a path that the user chooses. Returns null if the user cancels
 * the dialog.
 */
export async function exportReport(
  deps: ReportExportDeps,
  clusters: readonly Cluster[],
  request: RequestInput<"report:export">,
): Promise<RequestOutput<"report:export">> {
  const { clusterId, format, month, isAnonymous = false, timeZone = getLocalTimeZone() } = request;
  const [one] = clusters;
  const isFleetReport = clusterId === null;
  if (!isFleetReport && one !== undefined) requireAssessment(deps, one);
  if (format === "pdf") requirePdfPrinter(deps.core);
  if (month !== undefined) requireReportableMonth(clusters, month, timeZone, deps.clock.nowMs());
  const name = isAnonymous || isFleetReport || one === undefined ? "report" : toFileName(one.name);
  const path = await deps.core.shell.chooseSavePath(`${name}${month === undefined ? "" : `-${month}`}.${format}`);
  if (path === null) return null;
  // Read the data only after the save dialog closes. The dialog can stay open for a long time, and the findings and
  // evidence must come from the same poll.
  const read = clusters.filter((cluster) => !isFleetReport || deps.monitor.latest(cluster.clusterId) !== null);
  if (read.length === 0) throw new RequestError("unavailable", createMessage("request/no-cluster-read"));
  const { built, warning } = await buildReports(deps, read, { ...request, timeZone });
  const originalReports = built.map(({ report }) => restrictReport(report, chooseReader(isAnonymous)));
  const isForPeople = ["html", "pdf", "md"].includes(format);
  const reports = (isAnonymous ? anonymiseReports(originalReports, catalogues.en) : originalReports).map((report) =>
    isForPeople ? { ...report, timeZone } : report,
  );
  const unreadable = clusters
    .filter((cluster) => !read.includes(cluster))
    .map((cluster, at) => (isAnonymous ? `cluster-${read.length + at + 1}` : cluster.name));
  writeFileAtomically(
    path,
    await renderReports(deps.core, format, { reports, unread: unreadable }, isFleetReport, request),
  );
  const written = { path, ...(warning !== null && { warning }) };
  // Neither a viewer's report nor that of a calendar month moves the start of the team's next one.
  if (findCaller()?.role === "view" || month !== undefined) return written;
  try {
    await deps.reported.update((saved) => built.reduce((all, { reported }) => addReportBaseline(all, reported), saved));
    return written;
  } catch (error) {
    if (!(error instanceof StoreError && error.kind === "unwritable")) throw error;
    return { path, warning: createMessage("store/baseline-unsaved", error.facts) };
  }
}

function chooseReader(isAnonymous: boolean): ReportReader {
  if ((findCaller()?.role ?? "admin") !== "admin") return "team";
  return isAnonymous ? "anonymous" : "admin";
}

function requireReportableMonth(clusters: readonly Cluster[], month: string, timeZone: string, nowMs: number): void {
  const { fromMs, untilMs } = getMonthInterval(month, timeZone);
  if (fromMs > nowMs) throw new RequestError("refused", createMessage("report/month-not-begun", { month }));
  const when = Math.min(...clusters.map(({ addedAt }) => addedAt));
  if (clusters.length > 0 && when >= untilMs)
    throw new RequestError("refused", createMessage("report/month-before-added", { month, when }));
}

type ReportRequest = RequestInput<"report:export"> & { readonly timeZone: string };

interface BuiltReport {
  readonly report: Report;
  readonly reported: ReportComparisonBaseline;
}

async function buildReports(
  deps: ReportExportDeps,
  clusters: readonly Cluster[],
  request: ReportRequest,
): Promise<{ readonly built: readonly BuiltReport[]; readonly warning: Message | null }> {
  // The polls are taken before the readiness check. In a one-shot command they would be stale after it.
  const nowMs = deps.clock.nowMs();
  const polls = clusters.map((cluster) => takePoll(deps, cluster, request, nowMs));
  const assessments = polls.map(({ assessment }) => assessment);
  // A script may ask for JSON every minute, and a check starts processes on the hosts.
  const usesLastCheck = request.format === "json";
  const checked = request.format.endsWith("csv")
    ? null
    : await readReportedReadiness(deps, assessments, { usesLastCheck });
  const fromMs = Math.min(...polls.map(({ period }) => period.fromMs));
  const earlier = await readEarlierRuns(deps.getDataPath("journal.log"), fromMs);
  const built: BuiltReport[] = [];
  for (const poll of polls) {
    const readiness = checked?.clusters.find(({ clusterId }) => clusterId === poll.cluster.clusterId) ?? null;
    built.push(await buildClusterReport(deps, { ...poll, readiness }, earlier, request));
    // A year of many clusters takes long enough to make every reading stale.
    await pause();
  }
  return { built, warning: checked?.problem ?? null };
}

interface ClusterPoll extends Pick<Report, "cluster" | "assessment" | "evidence" | "generatedAt" | "readiness"> {
  readonly period: TimeInterval;
  readonly last: ReportComparisonBaseline | null;
}

function takePoll(deps: ReportExportDeps, cluster: Cluster, request: ReportRequest, nowMs: number): ClusterPoll {
  const { clusterId } = cluster;
  const { month, timeZone, periodMs = dayMs } = request;
  const assessment = requireAssessment(deps, cluster);
  const evidence = assessment.evidence.flatMap(({ id }) => deps.monitor.evidence(clusterId, id) ?? []);
  const poll = { cluster, assessment, evidence, generatedAt: nowMs };
  if (month === undefined) {
    const last = findPreviousReport(deps.reported.read(), clusterId, nowMs);
    return { ...poll, last, period: { fromMs: getReportStartMs(cluster, last, periodMs, nowMs), untilMs: nowMs } };
  }
  const whole = getMonthInterval(month, timeZone);
  const untilMs = Math.min(whole.untilMs, nowMs);
  return {
    ...poll,
    last: null,
    period: { fromMs: Math.min(untilMs, Math.max(whole.fromMs, cluster.addedAt)), untilMs },
  };
}

async function buildClusterReport(
  deps: ReportExportDeps,
  { period, last, ...poll }: ClusterPoll,
  earlier: EarlierRuns,
  request: ReportRequest,
): Promise<BuiltReport> {
  const { cluster, assessment, generatedAt } = poll;
  const { clusterId } = cluster;
  const listRuns = (id: string): readonly RunRecord[] => {
    const held = deps.runner.runs(id);
    const isMissing = (run: RunRecord): boolean =>
      run.clusterId === id && !held.some(({ runId }) => runId === run.runId);
    return [...earlier.runs.filter(isMissing), ...held];
  };
  const history: WholeHistory = {
    past: { read: (id, fromMs, untilMs) => readAllEvents(deps.past, id, { fromMs, untilMs }) },
    runner: { runs: listRuns },
  };
  const reported = toReportBaseline(assessment, generatedAt);
  const report = buildReport({
    ...poll,
    past: await history.past.read(clusterId, period.fromMs, period.untilMs),
    trends: await readTrends(deps, assessment, period, request.clusterId === null ? 1 : Infinity),
    lastBackup: await readLastBackup(deps, assessment, period),
    jobs: request.month === undefined ? selectReportedJobs(await deps.findJobs(cluster)) : undefined,
    changes: last === null ? null : compareReports(last, reported),
    mutes: deps.mutes
      .read()
      .filter((one) => one.clusterId === clusterId && one.untilMs > period.fromMs && one.fromMs <= period.untilMs),
    runs: listRuns(clusterId),
    journalHead: deps.runner.journalHead(),
    journalProblem: deps.runner.journalProblem() ?? earlier.problem,
    operator: getOperatorName(userInfo().username),
    appVersion: deps.core.version,
    language: request.language,
  });
  return { report: await deps.explainIncidents(report, history), reported };
}

/**
 * Renders the reports in the requested format. A fleet report has only each cluster's summary; a single-cluster report
 * also has the details and evidence.
 */
async function renderReports(
  core: CoreDeps,
  format: ReportFormat,
  { reports, unread }: { readonly reports: readonly Report[]; readonly unread: readonly string[] },
  isFleetReport: boolean,
  { hasEvidence = false }: RequestInput<"report:export">,
): Promise<string | Uint8Array> {
  const [report] = reports;
  if (report === undefined) throw new Error("a report needs at least one cluster");
  const catalogue = catalogues[report.language];
  switch (format) {
    case "html":
    case "pdf": {
      const { renderFleetHtml, renderHtmlReport, renderHtmlSummary } = await import("./html");
      const print = format === "pdf" ? requirePdfPrinter(core) : (html: string): string => html;
      if (isFleetReport) return print(renderFleetHtml(reports, catalogue, unread));
      if (format === "pdf" && !hasEvidence) return print(renderHtmlSummary(report, catalogue));
      return print(renderHtmlReport(report, catalogue, format === "pdf"));
    }
    case "md":
      return isFleetReport ? formatFleetMarkdown(reports, catalogue, unread) : formatMarkdownReport(report, catalogue);
    case "csv":
      return formatEventsCsv(reports, catalogue, unread);
    case "figures.csv":
      return formatMetricsCsv(reports, catalogue, unread);
    case "json":
      return isFleetReport ? formatFleetJson(reports, unread) : formatJsonReport(report);
  }
}

/** Returns the start of the report period, which is never earlier than the time the cluster was added. */
export function getReportStartMs(
  { addedAt }: Pick<Cluster, "addedAt">,
  last: Pick<ReportComparisonBaseline, "untilMs"> | null,
  periodMs: number | "last",
  untilMs: number,
): number {
  return Math.min(untilMs, Math.max(periodMs === "last" ? (last?.untilMs ?? 0) : untilMs - periodMs, addedAt));
}

function requireAssessment({ monitor }: ReportExportDeps, { clusterId, name }: Cluster): Assessment {
  const assessment = monitor.latest(clusterId);
  if (assessment === null)
    throw new RequestError("unavailable", createMessage("request/nothing-read-yet", { cluster: name }));
  return assessment;
}
