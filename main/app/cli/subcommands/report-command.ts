import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { getLocalTimeZone, isTimeZone } from "../../../../contract/i18n/time-zone";
import type { RequestInput } from "../../../../contract/ipc/channels";
import { getPreviousMonth, monthPattern } from "../../../../contract/logic/calendar-month";
import { toFileName } from "../../../../contract/logic/file-name";
import {
  readinessReportFormats,
  reportFormatSchema,
  type ReportFormat,
} from "../../../../contract/model/history/report";
import { createMessage } from "../../../../contract/i18n/message";
import {
  sendCoreRequest,
  fetchFreshAssessment,
  sampleClusters,
  parseChoice,
  UsageError,
  type CommandContext,
  rejectInvalidValue,
} from "../context";
import type { CliCommandUsingBackend, FileDialogPaths, ParsedCliOptions } from "../definition";
import { parseDurationMs } from "../duration";

export type ExportContext = CommandContext & { readonly files: FileDialogPaths };
type ExportRequest = RequestInput<"report:export">;

/** The longest report period. Events are retained for 13 months. */
const maxPeriodDays = 400;

/**
 * Infers the report format from the longest matching file extension, so `x.figures.csv` is not treated as `csv`.
 * Defaults to HTML.
 */
export function inferReportFormat(path: string): ReportFormat {
  const name = path.toLowerCase().replace(/\.markdown$/, ".md");
  const matching = reportFormatSchema.options.filter((format) => name.endsWith(`.${format}`));
  return matching.toSorted((one, other) => other.length - one.length)[0] ?? "html";
}

export function parseTimeZone({ "time-zone": name = getLocalTimeZone() }: ParsedCliOptions): string {
  return isTimeZone(name) ? name : rejectInvalidValue("--time-zone", name, "cli/expected.time-zone");
}

/** Polls all clusters and ignores failures, so that one unreachable cluster does not prevent the report. */
async function refreshAll(context: CommandContext): Promise<null> {
  const fleet = await sendCoreRequest(context, "fleet:read", undefined);
  await sampleClusters(
    context,
    fleet.map(({ clusterId }) => clusterId),
  );
  return null;
}

function parseFormat<F extends ReportFormat>({ out, format, json }: ParsedCliOptions, choices: readonly F[]): F {
  return parseChoice("--format", format ?? (out === "-" && json ? "json" : inferReportFormat(out ?? "")), choices);
}

function parsePeriod({ since, month }: ParsedCliOptions, timeZone: string): Pick<ExportRequest, "periodMs" | "month"> {
  if (month === undefined)
    return {
      periodMs:
        since === "last" ? since : parseDurationMs("--since", since ?? "1d", maxPeriodDays, "cli/expected.period"),
    };
  if (since !== undefined)
    throw new UsageError([createMessage("cli/options-conflict", { one: "--month", other: "--since" })]);
  if (month === "last") return { month: getPreviousMonth(Date.now(), timeZone) };
  return monthPattern.test(month) ? { month } : rejectInvalidValue("--month", month, "cli/expected.month");
}

/** Exports a report to `path`, or to standard output if that is null. */
async function writeReport(context: ExportContext, path: string | null, request: ExportRequest): Promise<void> {
  const { deps, translate, files } = context;
  const scratch = path === null ? mkdtempSync(join(tmpdir(), "evenkeel-report-")) : null;
  files.savePath = path ?? join(scratch ?? "", "report");
  try {
    const warning = (await sendCoreRequest(context, "report:export", request))?.warning;
    if (warning !== undefined) deps.err(translate(warning));
    if (path === null) deps.write?.(readFileSync(files.savePath));
  } finally {
    if (scratch !== null) rmSync(scratch, { recursive: true, force: true });
  }
}

export interface ReadinessReportOptions extends Pick<ExportRequest, "format" | "timeZone" | "isAnonymous"> {
  /** Null for standard output. */
  readonly path: string | null;
}

/** Returns null if no report is wanted. Throws UsageError, so call it before the check. */
export function parseReadinessReportOptions(options: ParsedCliOptions): ReadinessReportOptions | null {
  if (options.out === undefined) {
    const stray = (["format", "time-zone", "anonymous"] as const).find((name) => options[name] !== undefined);
    if (stray === undefined) return null;
    throw new UsageError([createMessage("cli/option-needs", { name: `--${stray}`, other: "--out" })]);
  }
  const format = parseFormat(options, readinessReportFormats);
  const path = options.out === "-" ? null : resolve(options.out);
  if (path !== null && !existsSync(dirname(path)))
    throw new UsageError([createMessage("cli/no-directory", { directory: dirname(path) })]);
  return { format, path, timeZone: parseTimeZone(options), isAnonymous: options.anonymous === true };
}

/** Exports the result of the last check. */
export function writeReadinessReport(
  context: ExportContext,
  { path, ...options }: ReadinessReportOptions,
  clusterIds: string[] | undefined,
): Promise<void> {
  const scope = { kind: "readiness", usesLastCheck: true, clusterId: null, ...(clusterIds && { clusterIds }) } as const;
  return writeReport(context, path, { ...scope, ...options, language: context.language });
}

export const reportCommand: CliCommandUsingBackend = {
  name: "report",
  arguments: "[cluster]",
  options: ["format", "out", "since", "month", "time-zone", "anonymous", "evidence"],
  examples: [
    "report orders --since 1w --out orders.pdf",
    "report --month last --out fleet.pdf",
    "report --format json --out -",
  ],
  access: "inspect",
  run: async (context, [name], options) => {
    const { deps, translate, language } = context;
    const format = parseFormat(options, reportFormatSchema.options);
    const timeZone = parseTimeZone(options);
    const period = parsePeriod(options, timeZone);
    const path = resolve(options.out ?? `${toFileName(name ?? "evenkeel")}.${format}`);
    if (!existsSync(dirname(path))) {
      deps.err(translate(createMessage("cli/no-directory", { directory: dirname(path) })));
      return 3;
    }
    const clusterId =
      name === undefined
        ? await refreshAll(context)
        : (await fetchFreshAssessment(context, name, { takesSamples: true })).clusterId;
    await writeReport(context, options.out === "-" ? null : path, {
      clusterId,
      format,
      language,
      ...period,
      isAnonymous: options.anonymous === true,
      hasEvidence: options.evidence === true,
      timeZone,
    });
    if (options.out === "-") return 0;
    context.data({ path, format });
    deps.out(translate(createMessage("cli/written", { path })));
    return 0;
  },
};
