import type { Message } from "../../../../contract/i18n/message";
import { tryParseUrl } from "../../../remote/probe/parse/url";
import type { HttpLogin, SeriesRequest, SeriesResponse, SeriesResponses } from "../../../remote/probe/probe";
import { parseAddress } from "../../shared/hadoop/configuration";
import { getTlsOptions } from "../../shared/network/tls";
import { buildGetCall, createDetailReader, getDetailValue } from "../../shared/rest/details";
import { applicationsPath, parseYarnApplications } from "../../shared/yarn-applications/applications";
import { type SparkMemberConfig, buildWebLogin, getMemberKind } from "../settings";
import type { ListedApplication } from "./daemons";
import {
  type ApplicationPage,
  type Executor,
  type Stage,
  type Stream,
  type Task,
  condenseApplicationPage,
  condenseDriverResponse,
  condenseMetrics,
  parseApplicationPage,
  parseExecutors,
  parseMedianTask,
  parseStages,
  parseStreams,
  parseTasks,
  parseEventQueues,
} from "./driver";

export interface StageSkew {
  readonly stage: string;
  readonly median: Pick<Task, "runMs" | "records">;
  readonly slowest: Task;
  readonly largest: Task;
}

export interface ApplicationReport {
  readonly page: ApplicationPage | null;
  readonly executors: readonly Executor[] | null;
  readonly stages: readonly Stage[] | null;
  readonly streams: readonly Stream[] | null;
  readonly skew: StageSkew | null;
  readonly droppedEvents: number | null;
  readonly writesEventLog: boolean | null;
  /** When the oldest of the executors, stages and streams was read. */
  readonly readAtMs: number;
  /** Why a part could not be read. */
  readonly problem: Message | null;
}

const readPage = createDetailReader("spark", parseApplicationPage);
const readExecutors = createDetailReader("spark", parseExecutors);
const readStages = createDetailReader("spark", parseStages);
const readStreams = createDetailReader("spark", parseStreams);
const readEventQueues = createDetailReader("spark", parseEventQueues);
const readMedian = createDetailReader("spark", parseMedianTask);
const readTasks = createDetailReader("spark", parseTasks);

export const driverPollMs = 20_000;
/** A firewall often drops connections to drivers, which must not hold up every poll. */
const pacing = { everyMs: driverPollMs, deadlineMs: 4_000, cachesFailure: true } as const;
const minStageMs = 20_000;

/** Lists an application's next requests. Each round needs the responses of the one before. */
export function listApplicationRequests(
  memberConfig: SparkMemberConfig,
  application: ListedApplication,
  responses: SeriesResponses,
): readonly SeriesRequest[] {
  const id = encodeURIComponent(application.id);
  const isOnYarn = getMemberKind(memberConfig) === "yarn";
  if (!isOnYarn && !responses.has(`${id}/page`)) {
    const call = { ...buildGetCall(buildWebLogin(memberConfig), `/app/?appId=${id}`), firstBytes: 512 << 10 };
    return [{ ...pacing, name: `${id}/page`, call, condense: condenseApplicationPage }];
  }
  const url = isOnYarn
    ? application.state === "RUNNING" && application.trackingUrl
    : getDetailValue(readPage(responses.get(`${id}/page`)))?.driverUrl;
  if (!url || !memberConfig.settings.readsDrivers) return [];
  const paths = Object.entries(listDriverPaths(id, application, responses));
  const driver = paths.length === 0 ? null : locateDriver(memberConfig, url);
  if (driver === null) return [];
  return paths.map(([name, path]) => {
    // With security on, YARN's proxy otherwise shows a warning page to anyone but the application's owner.
    const approval = isOnYarn ? `${path.includes("?") ? "&" : "?"}proxyapproved=true` : "";
    return {
      ...pacing,
      name: `${id}/${name}`,
      call: buildGetCall(driver.login, `${driver.prefix}${path}${approval}`),
      condense: name === "streams" ? condenseMetrics : condenseDriverResponse,
    };
  });
}

function listDriverPaths(
  id: string,
  { startedAtMs, elapsedMs }: ListedApplication,
  responses: SeriesResponses,
): Readonly<Record<string, string>> {
  const base = `/api/v1/applications/${id}`;
  const executors = responses.get(`${id}/executors`);
  if (executors === undefined) return { executors: `${base}/allexecutors` };
  if (readExecutors(executors).kind !== "value") return {};
  if (!responses.has(`${id}/stages`))
    return { stages: `${base}/stages?status=active&status=failed`, streams: "/metrics/json/" };
  // The list has the oldest stage last.
  const stage = getDetailValue(readStages(responses.get(`${id}/stages`)))?.findLast(
    (one) =>
      one.isActive && one.completeTasks >= 3 && startedAtMs + elapsedMs - (one.startedAtMs ?? Infinity) >= minStageMs,
  );
  if (stage === undefined) return {};
  const path = `${base}/stages/${stage.id}/${stage.attempt}`;
  return {
    median: `${path}/taskSummary?quantiles=0.5`,
    slowest: `${path}/taskList?sortBy=-runtime&length=10`,
    // Spark 2.4 ignores the status, but sorts running tasks first, because they have no run time yet.
    running: `${path}/taskList?sortBy=runtime&status=running&length=50`,
  };
}

function locateDriver(
  memberConfig: SparkMemberConfig,
  driverUrl: string,
): { readonly login: HttpLogin; readonly prefix: string } | null {
  const own = buildWebLogin(memberConfig);
  const prefix = /\/proxy\/[\w.-]+/.exec(driverUrl)?.[0] ?? "";
  // With spark.ui.reverseProxy, the master itself is the proxy.
  if (prefix !== "" && getMemberKind(memberConfig) === "master") return { login: own, prefix };
  const url = tryParseUrl(driverUrl);
  if (url === null) return null;
  const tls = getTlsOptions({ ...memberConfig.settings, tls: url.protocol === "https:", serverName: "" });
  return {
    login: {
      ...own,
      service: "Driver",
      target: { kind: "tcp", ...parseAddress(url.host, tls === null ? 80 : 443) },
      tls,
    },
    prefix,
  };
}

export function combineApplicationReports(responses: SeriesResponses): ReadonlyMap<string, ApplicationReport> {
  const ids = new Set([...responses.keys()].map((name) => name.slice(0, name.indexOf("/"))));
  return new Map([...ids].map((id) => [id, combineReport((name) => responses.get(`${id}/${name}`))]));
}

function combineReport(find: (name: string) => SeriesResponse | undefined): ApplicationReport {
  const page = readPage(find("page"));
  const [executors, stages, streams] = [
    readExecutors(find("executors")),
    readStages(find("stages")),
    readStreams(find("streams")),
  ];
  const needed =
    getDetailValue(page)?.driverUrl === "" ? [] : [...(find("page") ? [page] : []), executors, stages, streams];
  return {
    page: getDetailValue(page),
    executors: getDetailValue(executors),
    stages: getDetailValue(stages),
    streams: getDetailValue(streams),
    skew: measureSkew(find),
    ...(getDetailValue(readEventQueues(find("streams"))) ?? { droppedEvents: null, writesEventLog: null }),
    readAtMs: Math.min(...[executors, stages, streams].map((one) => (one.kind === "value" ? one.takenAtMs : Infinity))),
    problem: needed.find((one) => one.kind === "missing")?.reason ?? null,
  };
}

function measureSkew(find: (name: string) => SeriesResponse | undefined): StageSkew | null {
  const stage = /\/stages\/(\d+)/.exec(find("median")?.request ?? "")?.[1];
  if (stage === undefined) return null;
  const median = getDetailValue(readMedian(find("median")));
  const tasks = ["slowest", "running"].flatMap((name) => getDetailValue(readTasks(find(name))) ?? []);
  const [slowest, largest] = (["runMs", "records"] as const).map(
    (field) => tasks.toSorted((one, other) => other[field] - one[field])[0],
  );
  return median && slowest && largest ? { stage, median, slowest, largest } : null;
}

export const sparkApplicationsPath = `${applicationsPath}?applicationTypes=SPARK&deSelects=resourceRequests`;

export function parseApplicationsOnYarn(text: string): readonly ListedApplication[] {
  return parseYarnApplications("spark", text).map((one) => ({ ...one, startedAtMs: one.startedTime }));
}
