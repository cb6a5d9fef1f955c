// Investigates applications through the logs of their executors and drivers, which lie in the workers' work directories.
import { readFacts } from "../../../../../contract/i18n/facts";
import type { MessageCode } from "../../../../../contract/i18n/message";
import type { Cause } from "../../../../../contract/model/diagnosis";
import type { WordingFacts } from "../../../../../contract/model/finding-facts";
import type { CheckResult, Inquiry, InvestigatedServer } from "../../../api/investigation";
import { splitCommaList } from "../../../shared/hadoop/configuration";
import { createCause, hasCause, mergeResults } from "../../../shared/investigate/causes";
import { checkJobLog } from "../../../shared/investigate/check-job-log";
import { checkLog, type LogCheck, type LogSign } from "../../../shared/investigate/check-logs";
import { checkPaths } from "../../../shared/investigate/check-paths";
import { reduceJobError } from "../../../shared/logs/stack-trace";
import type { Application } from "../../model/application-state";
import { findMember, type SparkSnapshot } from "../../snapshot";
import type { LostExecutorFacts, ApplicationFacts } from "../facts";

type SparkInquiry = Inquiry<SparkSnapshot>;
type Launch = NonNullable<NonNullable<Application["report"]>["page"]>["launches"][0];

/** The signs in the stderr of an executor or driver that ends at its start. */
const launchSigns: readonly LogSign[] = [
  {
    code: "spark/cause.jvm-options",
    pattern:
      /Unrecognized (?:VM )?option|Invalid (?:maximum|initial) heap size|Conflicting collector|Error opening zip file or JAR manifest/,
  },
  { code: "spark/cause.java-version", pattern: /UnsupportedClassVersionError/ },
  { code: "spark/cause.no-memory", pattern: /Could not reserve enough space|insufficient memory for the Java/ },
  { code: "spark/log.other-version", pattern: /InvalidClassException/ },
  {
    code: "spark/cause.class-missing",
    pattern: /(?:ClassNotFoundException|NoClassDefFoundError): (?<name>[\w.$/]{1,200})/,
  },
];

/** An executor that has not registered has tried to connect to nothing but its driver. */
const driverSigns: readonly LogSign[] = [
  {
    code: "spark/cause.driver-on-loopback",
    pattern: /Failed to connect to (?<address>[\w.-]{0,253}\/(?:127\.[\d.]+|\[?(?:0:){7}1\]?|0\.0\.0\.0):\d+)/,
  },
  { code: "spark/cause.driver-unresolved", pattern: /UnknownHostException: (?<host>[\w.-]{1,253})/ },
  {
    code: "spark/cause.driver-unreached",
    pattern: /(?:Failed to connect to|Connecting to) (?<address>[\w.-]{0,253}\/[\w.:[\]]+:\d+)(?: timed out|$)/,
  },
];

const heapSign: LogSign = {
  code: "spark/cause.heap",
  pattern: /OutOfMemoryError: (?:Java heap space|GC overhead limit)/,
};
const failurePattern = /^Exception in thread |\bERROR\b/;

function findApplication({ snapshot, finding: { subject } }: SparkInquiry): Application | undefined {
  return snapshot.applications.find(({ id }) => subject.kind === "object" && id === subject.object);
}

function findWorker({ snapshot, servers }: SparkInquiry, workerId: string | undefined): InvestigatedServer | undefined {
  const member = snapshot.workers?.find(({ id }) => id === workerId)?.member;
  return servers.find((one) => one.member === member);
}

function listWorkDirectories({ snapshot }: SparkInquiry, { member }: InvestigatedServer): readonly string[] {
  return splitCommaList(findMember(snapshot, member)?.memberConfig.settings.workDirectories ?? "");
}

function checkOutput(
  inquiry: SparkInquiry,
  worker: InvestigatedServer,
  ids: readonly string[],
  check: LogCheck<SparkSnapshot>,
  file = "stderr",
): Promise<CheckResult> {
  const [root = ""] = listWorkDirectories(inquiry, worker);
  return checkJobLog(inquiry, worker, { root, ids, file }, { failure: failurePattern, ...check });
}

/** Lists an application's executors that have ended with an error, newest first. */
function listFailedLaunches({ report }: Application): readonly Launch[] {
  return (report?.page?.launches ?? []).filter(({ state }) => state === "FAILED" || state === "EXITED");
}

/** Investigates the last executor that ended before it reached its driver. */
export async function checkExecutorStart(inquiry: SparkInquiry): Promise<CheckResult> {
  const application = findApplication(inquiry);
  if (application === undefined) return {};
  const registered = new Set(application.report?.executors?.map(({ id }) => Number(id)));
  const launch = listFailedLaunches(application).find(
    ({ id, workerId }) => !registered.has(id) && findWorker(inquiry, workerId)?.isReachable === true,
  );
  const worker = findWorker(inquiry, launch?.workerId);
  if (launch === undefined || worker === undefined) return {};

  const signs = [...launchSigns, ...driverSigns];
  const output = await checkOutput(inquiry, worker, [application.id, String(launch.id)], { signs });
  if (hasCause(output)) return output;
  const paths = await checkPaths(inquiry, worker, listWorkDirectories(inquiry, worker));
  if (hasCause(paths)) return paths;
  const log = await checkLog(inquiry, worker, {
    signs: [{ code: "spark/cause.no-java", pattern: /Cannot run program "(?<path>[^"]{1,300})"/ }],
    failure: /Failed to launch executor|Error running executor/,
  });
  return mergeResults([output, paths, log]);
}

/** Looks at the last executor that its driver lost. */
export function checkLostExecutor(inquiry: SparkInquiry): Promise<CheckResult> {
  const application = findApplication(inquiry);
  const [launch] = application === undefined ? [] : listFailedLaunches(application);
  const worker = findWorker(inquiry, launch?.workerId);
  if (application === undefined || launch === undefined || worker === undefined) return Promise.resolve({});
  return checkOutput(inquiry, worker, [application.id, String(launch.id)], { signs: [heapSign] });
}

/** The driver's reason has the exit code, which shows which memory ran out. */
export function checkExecutorMemory({ finding: { facts } }: SparkInquiry): Promise<CheckResult> {
  const { host = "", said: reason = "" } = readFacts<LostExecutorFacts>(facts);
  const quotes = [{ member: host, at: null, text: reduceJobError(reason) }];
  return Promise.resolve({
    causes: [createCause(classifyMemoryExit(reason), { node: host }, { quotes })],
  });
}

function classifyMemoryExit(reason: string): MessageCode {
  if (/memory limit|(?:code|status):? (?:is )?-10[34]\b/.test(reason)) return "spark/cause.container-limit";
  return /(?:code|status):? (?:is )?137\b/.test(reason) ? "spark/cause.killed" : "spark/cause.heap";
}

/** Gives the reason that the rule has found as the cause, with the finding's own remedy. */
export function stateDetail({ finding: { facts } }: SparkInquiry): Promise<CheckResult> {
  const cause: Cause = {
    message: { code: readFacts<WordingFacts>(facts).detail ?? "", facts },
    repair: null,
    quotes: [],
    commands: [],
  };
  return Promise.resolve({ causes: [cause] });
}

/** Quotes what the driver reports. */
export function quoteDriver({ finding: { facts } }: SparkInquiry): Promise<CheckResult> {
  const text = reduceJobError(readFacts<LostExecutorFacts>(facts).said ?? "");
  return Promise.resolve({
    lastErrors: text === "" ? [] : [{ member: readFacts<ApplicationFacts>(facts).application ?? "", at: null, text }],
  });
}

/** Looks for the last error of an executor that still runs. */
export function checkRunningExecutor(inquiry: SparkInquiry): Promise<CheckResult> {
  const application = findApplication(inquiry);
  const launch = application?.report?.page?.launches.find(({ state }) => state === "RUNNING");
  const worker = findWorker(inquiry, launch?.workerId);
  if (application === undefined || launch === undefined || worker === undefined) return Promise.resolve({});
  return checkOutput(inquiry, worker, [application.id, String(launch.id)], {});
}
