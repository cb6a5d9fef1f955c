import { userInfo } from "node:os";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { getLocalTimeZone } from "../../../contract/i18n/time-zone";
import type { RequestInput, RequestOutput } from "../../../contract/ipc/channels";
import { hideQuotedCommands, listSavedCommands } from "../../../contract/logic/custom-commands";
import { getAlarmLevel, getServiceLevel } from "../../../contract/logic/findings";
import { getFindingKind } from "../../../contract/logic/traits";
import type { Assessment } from "../../../contract/model/assessment";
import type { ReadinessReport } from "../../../contract/model/history/report";
import type { Cluster } from "../../../contract/model/inventory";
import type { ClusterReadiness, Readiness } from "../../../contract/model/readiness";
import { catalogues } from "../../catalogue";
import { findCaller, getOperatorName } from "../../base/ipc/caller";
import { RequestError } from "../../base/ipc/request-error";
import type { Services } from "../../services";
import { writeFileAtomically } from "../../base/store/write-file";
import { anonymiseReadinessReport } from "./anonymise";
import { formatJsonReport } from "./json";
import { requirePdfPrinter } from "./pdf-printer";
import { formatReadinessCsv, formatReadinessMarkdown } from "./readiness/document";

export interface ReadinessSource {
  readonly readiness: {
    read(clusterIds?: readonly string[]): Readiness;
    check(request: {
      readonly clusterIds?: readonly string[] | undefined;
      readonly maxAgeMs: number;
    }): Promise<Readiness>;
  };
}

/** The export shows what the page has just shown, without checking again. */
const maxExportedAgeMs = 10 * 60_000;
/** Beside the present state, an older result could contradict it. */
const maxReportedAgeMs = 60_000;

/** A viewer may start no check, and gets the last results. So does everybody if the check fails. */
async function readFreshReadiness(
  { readiness }: ReadinessSource,
  clusterIds: readonly string[],
  maxAgeMs: number,
): Promise<{ readonly result: Readiness; readonly problem: Message | null }> {
  if (findCaller()?.role === "view") return { result: readiness.read(clusterIds), problem: null };
  try {
    return { result: await readiness.check({ clusterIds, maxAgeMs }), problem: null };
  } catch (error) {
    const problem = createMessage("report/readiness.failed", { problem: (error as Error).message });
    return { result: readiness.read(clusterIds), problem };
  }
}

/** A check would repeat failed logins and their prompts, or wait for a server that hangs. */
function isInTrouble(assessment: Assessment): boolean {
  const { nodes, findings } = assessment;
  return (
    getAlarmLevel({ level: getServiceLevel(assessment), findings }) === "critical" ||
    nodes.some(({ reachability }) => reachability.state !== "reachable") ||
    findings.some((one) => getFindingKind(one) === "unresponsive")
  );
}

/**
 * Reads the readiness that a cluster, fleet or scheduled report shows. A cluster in trouble is not checked, and keeps its
 * last result only if that has seen the trouble.
 */
export async function readReportedReadiness(
  deps: ReadinessSource,
  assessments: readonly Assessment[],
  { usesLastCheck = false } = {},
): Promise<{ readonly clusters: readonly ClusterReadiness[]; readonly problem: Message | null }> {
  const troubled = assessments.filter(isInTrouble);
  const soundIds = assessments.filter((one) => !troubled.includes(one)).map(({ clusterId }) => clusterId);
  const { result, problem } = usesLastCheck
    ? { result: deps.readiness.read(soundIds), problem: null }
    : await readFreshReadiness(deps, soundIds, maxReportedAgeMs);
  const kept = troubled.flatMap(({ clusterId, findings, takenAt }) => {
    const starts = findings.filter(({ level }) => level !== "watch").map(({ firstSeenAt }) => firstSeenAt);
    const sinceMs = starts.length === 0 ? takenAt : Math.max(...starts);
    return deps.readiness.read([clusterId]).clusters.filter(({ checkedAt }) => checkedAt >= sinceMs);
  });
  return { clusters: [...result.clusters, ...kept], problem };
}

/** Writes the readiness report to a path that the user chooses. Returns null if the user cancels the dialog. */
export async function exportReadiness(
  deps: Pick<Services, "core" | "clock"> & ReadinessSource,
  clusters: readonly Cluster[],
  {
    format,
    language,
    isAnonymous = false,
    usesLastCheck = false,
    timeZone = getLocalTimeZone(),
  }: RequestInput<"report:export">,
): Promise<RequestOutput<"report:export">> {
  if (format === "figures.csv") throw new RequestError("refused", createMessage("report/readiness.no-figures"));
  const print = format === "pdf" ? requirePdfPrinter(deps.core) : null;
  const path = await deps.core.shell.chooseSavePath(`readiness.${format}`);
  if (path === null) return null;
  const clusterIds = clusters.map(({ clusterId }) => clusterId);
  const { result, problem } = usesLastCheck
    ? { result: deps.readiness.read(clusterIds), problem: null }
    : await readFreshReadiness(deps, clusterIds, maxExportedAgeMs);
  if (result.clusters.length === 0)
    throw new RequestError("unavailable", problem ?? createMessage("report/readiness.none"));
  const whole: ReadinessReport = {
    schema: "evenkeel-readiness/1",
    generatedAt: deps.clock.nowMs(),
    operator: getOperatorName(userInfo().username),
    appVersion: deps.core.version,
    language,
    ...(format !== "json" && format !== "csv" && { timeZone }),
    ...hideQuotedCommands(result, clusters.flatMap(listSavedCommands)),
  };
  const report = isAnonymous ? anonymiseReadinessReport(whole, clusters, catalogues.en) : whole;
  const writers = { md: formatReadinessMarkdown, csv: formatReadinessCsv, json: formatJsonReport };
  const write = format === "html" || format === "pdf" ? (await import("./html")).renderReadinessHtml : writers[format];
  const text = write(report, catalogues[language]);
  writeFileAtomically(path, print === null ? text : await print(text));
  return { path, ...(problem !== null && { warning: problem }) };
}
