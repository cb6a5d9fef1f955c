// Reads YARN's applications as the runs of jobs.
import { createMessage } from "../../../../contract/i18n/message";
import type { JobRun, RunProfile } from "../../../../contract/model/jobs";
import type { JsonFieldReader } from "../../../remote/probe/parse/json";
import type { AskHost, JobSource, ReportedRun, RunList } from "../../api/jobs";
import { readRunningSpark } from "../job-runs/spark-application";
import { formatPageUrl, locateServer, readJson, type WebServer } from "../job-runs/web-server";
import { buildGetCall } from "../rest/details";
import { applicationsPath } from "./applications";
import { readContainerLogs } from "./container-logs";
import { readRunningMapReduce } from "./map-reduce";

export interface YarnAccess {
  readonly resourceManager: WebServer;
  /** Parses a response of the ResourceManager, with the engine's own words for a refusal. */
  readonly parseResponse: (what: string, text: string) => JsonFieldReader;
  /** Limits the list, as in `applicationTypes=SPARK&`. */
  readonly filter?: string;
  /** A NodeManager that is not monitored is reached from the ResourceManager's host. */
  readonly findNodeManager?: (address: string) => WebServer | undefined;
}

/** Hadoop 2 keeps 10,000 ended applications, of about 2 KiB each. */
const maxListBytes = 64 << 20;
/** Spark logs to stderr, PySpark to stdout, MapReduce to syslog and Flink to jobmanager.log. */
const logFilesByType: Readonly<Record<string, readonly string[]>> = {
  MAPREDUCE: ["syslog", "stderr"],
  SPARK: ["stdout", "stderr"],
  "Apache Flink": ["jobmanager.log"],
};
const profileReadersByType: Readonly<Record<string, typeof readRunningSpark>> = {
  MAPREDUCE: readRunningMapReduce,
  SPARK: readRunningSpark,
};

/** Each owner whose runs are hidden costs a request. */
const maxOwnerCount = 50;

export function createYarnJobSource(access: YarnAccess): JobSource {
  return async ({ ask, sinceMs }) => {
    // In this order, a run that ends between the two requests is in both lists rather than in neither.
    const active = await listRuns(ask, access, "states=NEW,NEW_SAVING,SUBMITTED,ACCEPTED,RUNNING");
    if (active.kind !== "value") return active;
    const ended = await listRuns(ask, access, `states=FINISHED,FAILED,KILLED&finishedTimeBegin=${Math.floor(sinceMs)}`);
    if (ended.kind !== "value") return ended;
    const byId = new Map([...active.value, ...ended.value].map((run) => [run.id, run]));
    return { kind: "value", value: [...byId.values()] };
  };
}

/**
 * With `yarn.acl.enable`, a caller without access to a run gets its state, and 0 for all of its times. Such a run would never
 * end. Without Kerberos, a request may name its user, and an owner always has access.
 */
async function listRuns(ask: AskHost, access: YarnAccess, query: string): Promise<RunList> {
  const listed = await askForRuns(ask, access, query);
  if (listed.kind !== "value") return listed;
  const runs = listed.value.filter((run) => !isHidden(run));
  const owners = [...new Set(listed.value.filter(isHidden).map(({ owner }) => owner))];
  for (const owner of owners) {
    const name = encodeURIComponent(owner);
    const own =
      owners.length > maxOwnerCount ? listed : await askForRuns(ask, access, `${query}&user=${name}&user.name=${name}`);
    if (own.kind !== "value") return own;
    if (own.value.some(isHidden)) return { kind: "failed", reason: createMessage("jobs/hidden-by-acl", { owner }) };
    runs.push(...own.value);
  }
  return { kind: "value", value: runs };
}

function isHidden({ submittedAt }: ReportedRun): boolean {
  return submittedAt === 0;
}

function askForRuns(ask: AskHost, access: YarnAccess, query: string): Promise<RunList> {
  const { resourceManager, filter = "" } = access;
  return ask(resourceManager.node, {
    ask: buildGetCall(resourceManager.login, `${applicationsPath}?${filter}${query}&deSelects=resourceRequests`),
    parse: (text) => parseApplicationRuns(text, access),
    maxBytes: maxListBytes,
  });
}

function parseApplicationRuns(text: string, access: YarnAccess): readonly ReportedRun[] {
  const applications = access.parseResponse("the applications", text).objectOrNull("apps")?.objects("app") ?? [];
  return applications.map((application) => toRun(application, access));
}

function toRun(application: JsonFieldReader, access: YarnAccess): ReportedRun {
  const logsUrl = application.textOrNull("amContainerLogs") ?? "";
  const [, origin = "", container = ""] = /^(\w+:\/\/[^/]+)\/node\/containerlogs\/(\w+)/.exec(logsUrl) ?? [];
  const type = application.textOrNull("applicationType") ?? "";
  const attempt = /_(\d+)_\d+$/.exec(container)?.[1];
  const readPositive = (name: string): number | null =>
    application.has(name) && application.number(name) > 0 ? application.number(name) : null;
  const run = {
    id: application.text("id"),
    name: application.text("name"),
    owner: application.text("user"),
    // Hadoop 3.3.1 and later may give the queue's full path.
    queue: application.text("queue").replace(/^root\./, ""),
    submittedAt: application.number("startedTime"),
    startedAt: readPositive("launchTime"),
    endedAt: readPositive("finishedTime"),
    ...readOutcome(application),
    attemptCount: attempt === undefined ? null : Number(attempt),
    memoryMbSeconds: readPositive("memorySeconds"),
  };
  return {
    ...run,
    ...(type === "SPARK" && { isArchived: true }),
    lookAt:
      run.endedAt === null
        ? formatPageUrl(access.resourceManager, `/proxy/${run.id}/`)
        : `yarn logs -applicationId ${run.id}`,
    diagnostics: application.textOrNull("diagnostics") ?? "",
    logAdvice: createMessage("jobs/log-unread", { id: run.id }),
    readProfile: (ask) => readProfile(ask, access.resourceManager, run, type),
    async *readLogs(ask) {
      const monitored = access.findNodeManager?.(origin.replace(/^\w+:\/\//, ""));
      const nodeManager = monitored ?? locateServer(access.resourceManager, origin);
      const files = logFilesByType[type] ?? ["stderr", "stdout"];
      if (nodeManager !== null) yield* readContainerLogs(ask, { nodeManager, id: container, user: run.owner }, files);
    },
  };
}

function readOutcome(application: JsonFieldReader): Pick<JobRun, "outcome" | "doubt"> {
  const [state, status] = [application.text("state"), application.text("finalStatus")];
  if (state === "RUNNING") return { outcome: "running" };
  if (!["FINISHED", "FAILED", "KILLED"].includes(state)) return { outcome: "waiting" };
  if (state === "KILLED" || status === "KILLED") return { outcome: "killed" };
  if (state === "FAILED" || status === "FAILED") return { outcome: "failed" };
  if (status !== "SUCCEEDED") return { outcome: "unknown", doubt: createMessage("yarn/outcome-unreported") };
  // In client mode, Spark's ApplicationMaster registers no port (0 before Spark 2.4), and reports success whatever the driver did.
  const type = application.textOrNull("applicationType");
  if (type === "SPARK" && !/:[1-9]\d*$/.test(application.textOrNull("amRPCAddress") ?? ""))
    return { outcome: "unknown", doubt: createMessage("yarn/outcome-in-driver") };
  // A Tez session ends with success even if its queries have failed.
  const hasFailedQuery = /\bfailedDAGs=[1-9]/.test(application.textOrNull("diagnostics") ?? "");
  return { outcome: type === "TEZ" && hasFailedQuery ? "failed" : "succeeded" };
}

/** An ApplicationMaster is reached through the ResourceManager's proxy, and only while it runs. */
async function readProfile(
  ask: AskHost,
  resourceManager: WebServer,
  { id, outcome, attemptCount }: JobRun,
  type: string,
): Promise<RunProfile | null> {
  const path = encodeURIComponent(id);
  const master = { ...resourceManager, prefix: `/proxy/${path}` };
  const profile = outcome === "running" ? await profileReadersByType[type]?.(ask, master, id) : null;
  if ((attemptCount ?? 1) <= 1) return profile ?? null;
  const retryMs = await readJson(ask, resourceManager, `${applicationsPath}/${path}/appattempts`, parseRetryMs);
  return { ...profile, ...(retryMs !== null && { retryMs }) };
}

function parseRetryMs(json: JsonFieldReader): number | null {
  const attempts = json.object("appAttempts").objects("appAttempt");
  const times = attempts.map((attempt) => attempt.number("startTime")).filter((time) => time > 0);
  return times.length < 2 ? null : Math.max(...times) - Math.min(...times);
}
