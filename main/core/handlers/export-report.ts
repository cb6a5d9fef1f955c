import { userInfo } from "node:os";
import type { Assessment } from "../../../contract/model/assessment";
import type { Gives, Takes } from "../../../contract/ipc/channels";
import type { Cluster } from "../../../contract/model/inventory";
import type { Mute } from "../../../contract/model/mutes";
import type { Report, Reported, ReportFormat } from "../../../contract/model/report";
import { sentence } from "../../../contract/i18n/message";
import type { Clock } from "../../clock";
import type { Monitor } from "../../monitor/monitor";
import type { Runner } from "../../recovery/runner";
import { buildReport } from "../../report/build-report";
import { changesSince, lastReport, reportedOf, withReport } from "../../report/since-last";
import { reportAsHtml, summaryAsHtml } from "../../report/as-html";
import { figuresAsCsv, reportAsCsv } from "../../report/as-csv";
import { reportAsJson } from "../../report/as-json";
import { reportAsMarkdown } from "../../report/as-markdown";
import { fleetAsHtml, fleetAsJson, fleetAsMarkdown } from "../../report/fleet";
import { withNamesReplaced } from "../../report/replace-names";
import { writeWhole, type Document } from "../../store/durable-file";
import type { PastStore } from "../../store/past";
import { RequestError } from "../ipc/dispatch";
import { catalogues } from "../catalogue";
import type { CoreParts } from "../ipc/port";
import { convertReport } from "./report-compatibility";

const dayMs = 86_400_000;

interface ReportExportParts {
  readonly core: CoreParts;
  readonly clock: Clock;
  readonly reported: Document<Reported[]>;
  readonly mutes: Document<Mute[]>;
  readonly monitor: Monitor;
  readonly past: PastStore;
  readonly runner: Runner;
}

/**
 * Writes a report on one cluster, or on all clusters, to a path that the user chooses. Returns null if the user cancels
 * the dialog.
 */
export async function exportReport(
  parts: ReportExportParts,
  clusters: readonly Cluster[],
  asked: Takes<"report:export">,
): Promise<Gives<"report:export">> {
  const { clusterId, format, language, periodMs = dayMs, isAnonymous = false } = asked;
  const [one] = clusters;
  const isWhole = clusterId === null;
  if (!isWhole && one !== undefined) readOf(parts, one);
  if (format === "pdf") printerOf(parts.core);
  const name = isAnonymous || isWhole || one === undefined ? "report" : one.name;
  const path = await parts.core.shell.chooseSavePath(`${name}.${format}`);
  if (path === null) return null;
  // Read the data only after the save dialog closes. The dialog can stay open for a long time, and the findings and
  // evidence must come from the same poll.
  const read = clusters.filter((cluster) => !isWhole || parts.monitor.latest(cluster.clusterId) !== null);
  if (read.length === 0) throw new RequestError("unavailable", sentence("request/no-cluster-read"));
  const untilMs = parts.clock.nowMs();
  const made = await Promise.all(read.map((cluster) => reportOf(parts, cluster, { language, periodMs, untilMs })));
  const whole = made.map(({ report }) => report);
  const reports = isAnonymous ? withNamesReplaced(whole) : whole;
  const unread = clusters
    .filter((cluster) => !read.includes(cluster))
    .map((cluster, at) => (isAnonymous ? `cluster-${read.length + at + 1}` : cluster.name));
  writeWhole(path, await written(parts.core, format, { reports, unread }, isWhole, asked));
  await parts.reported.update((kept) => made.reduce((all, { reported }) => withReport(all, reported), kept));
  return { path };
}

async function reportOf(
  parts: ReportExportParts,
  cluster: Cluster,
  {
    language,
    periodMs,
    untilMs,
  }: Pick<Report, "language"> & { readonly periodMs: number | "last"; readonly untilMs: number },
): Promise<{ readonly report: Report; readonly reported: Reported }> {
  const { clusterId } = cluster;
  const assessment = readOf(parts, cluster);
  const last = lastReport(parts.reported.read(), clusterId, untilMs);
  const fromMs = toldFrom(cluster, last, periodMs, untilMs);
  const reported = reportedOf(assessment, untilMs);
  const report = buildReport({
    cluster,
    assessment,
    past: await parts.past.read(clusterId, fromMs, untilMs),
    changes: last === null ? null : changesSince(last, reported),
    mutes: parts.mutes.read().filter((one) => one.clusterId === clusterId && one.untilMs > fromMs),
    runs: parts.runner.runs(clusterId),
    journalHead: parts.runner.journalHead(),
    journalProblem: parts.runner.journalProblem(),
    evidence: assessment.evidence.flatMap(({ id }) => parts.monitor.evidence(clusterId, id) ?? []),
    generatedAt: parts.clock.nowMs(),
    operator: userInfo().username,
    appVersion: parts.core.version,
    language,
  });
  return { report, reported };
}

/**
 * Renders the reports in the requested format. A fleet report has only each cluster's summary; a single-cluster report
 * also has the details and evidence.
 */
function written(
  core: CoreParts,
  format: ReportFormat,
  { reports, unread }: { readonly reports: readonly Report[]; readonly unread: readonly string[] },
  isWhole: boolean,
  { schemaVersion = 2, hasEvidence = false }: Takes<"report:export">,
): string | Promise<Uint8Array> {
  const [report] = reports;
  if (report === undefined) throw new Error("a report is of something");
  const catalogue = catalogues[report.language];
  const html = (isOnPaper: boolean): string =>
    isWhole ? fleetAsHtml(reports, catalogue, unread) : reportAsHtml(report, catalogue, isOnPaper);
  switch (format) {
    case "html":
      return html(false);
    case "pdf":
      return printerOf(core)(isWhole || hasEvidence ? html(true) : summaryAsHtml(report, catalogue));
    case "md":
      return isWhole ? fleetAsMarkdown(reports, catalogue, unread) : reportAsMarkdown(report, catalogue);
    case "csv":
      return reportAsCsv(reports, catalogue, unread);
    case "figures.csv":
      return figuresAsCsv(reports, catalogue, unread);
    case "json":
      return isWhole
        ? fleetAsJson(
            reports.map((one) => convertReport(one, schemaVersion)),
            unread,
          )
        : reportAsJson(convertReport(report, schemaVersion));
  }
}

/** Returns the start of the report period, which is never earlier than the time the cluster was added. */
export function toldFrom(
  { addedAt }: Pick<Cluster, "addedAt">,
  last: Pick<Reported, "untilMs"> | null,
  periodMs: number | "last",
  untilMs: number,
): number {
  return Math.min(untilMs, Math.max(periodMs === "last" ? (last?.untilMs ?? 0) : untilMs - periodMs, addedAt));
}

function readOf({ monitor }: ReportExportParts, { clusterId, name }: Cluster): Assessment {
  const assessment = monitor.latest(clusterId);
  if (assessment === null)
    throw new RequestError("unavailable", sentence("request/nothing-read-yet", { cluster: name }));
  return assessment;
}

function printerOf({ shell: { printPdf } }: CoreParts): NonNullable<CoreParts["shell"]["printPdf"]> {
  if (printPdf === null) throw new RequestError("unavailable", sentence("request/no-pdf"));
  return printPdf;
}
