// Turns a standalone master's applications and drivers into runs. A driver and its application are one run.
import { createMessage } from "../../../../contract/i18n/message";
import type { JobRun } from "../../../../contract/model/jobs";
import type { ReportedRun, RunRequest } from "../../api/jobs";
import { readRunningSpark } from "../../shared/job-runs/spark-application";
import { formatPageUrl, locateServer } from "../../shared/job-runs/web-server";
import type { ListedApplication, MasterStatus } from "../reading/daemons";
import { buildWebLogin } from "../settings";
import type { SparkSnapshot } from "../snapshot";
import { readApplicationId, readDriverLogs, readExecutorLogs } from "./worker-logs";

/** A driver makes its application within this time. The limit keeps the logs of long-lived drivers from being read again. */
const maxLeadMs = 10 * 60_000;
/** A supervised driver that has lost its worker ends as `RELAUNCHING`, and the master starts it again under a new ID. */
const failedStates: readonly (string | undefined)[] = ["FAILED", "ERROR", "RELAUNCHING"];
const endStates = ["FINISHED", "KILLED", ...failedStates];

const hasEnded = ({ state }: ListedApplication): boolean => endStates.includes(state);

export async function listStandaloneRuns(
  snapshot: SparkSnapshot,
  status: MasterStatus,
  request: RunRequest,
): Promise<readonly ReportedRun[]> {
  const applications = [...status.applications, ...status.ended.applications];
  const drivers = [...status.drivers, ...status.ended.drivers];
  const driverIds = new Map(request.earlier.flatMap(({ id, driverId }) => (driverId ? [[id, driverId] as const] : [])));
  for (const driver of selectUnlinked(drivers, applications, request.earlier)) {
    const id = await readApplicationId(request.ask, snapshot, driver);
    if (id !== null) driverIds.set(id, driver.id);
  }
  const linked = new Set(driverIds.values());
  const findDriver = ({ id }: ListedApplication) => drivers.find((one) => one.id === driverIds.get(id));
  return [
    ...applications.map((one) => toApplicationRun(snapshot, one, findDriver(one))),
    ...status.ended.drivers.filter(({ id }) => !linked.has(id)).map((one) => toDriverRun(snapshot, one)),
  ];
}

/** Lists the drivers that may belong to an application which is new, or has just ended. */
function selectUnlinked(
  drivers: readonly ListedApplication[],
  applications: readonly ListedApplication[],
  earlier: readonly JobRun[],
): readonly ListedApplication[] {
  const byId = new Map(earlier.map((run) => [run.id, run]));
  const linked = new Set(earlier.map(({ driverId }) => driverId));
  const changed = applications.filter((one) => {
    const before = byId.get(one.id);
    return before === undefined || (before.endedAt === null && hasEnded(one));
  });
  const mayBelong = (driver: ListedApplication): boolean =>
    changed.some(
      ({ startedAtMs }) => startedAtMs >= driver.startedAtMs && startedAtMs - driver.startedAtMs <= maxLeadMs,
    );
  return drivers.filter((one) => !linked.has(one.id) && !byId.has(one.id) && (hasEnded(one) || mayBelong(one)));
}

function toApplicationRun(
  snapshot: SparkSnapshot,
  application: ListedApplication,
  driver: ListedApplication | undefined,
): ReportedRun {
  const { id, name, user, state, startedAtMs, elapsedMs } = application;
  const isOver = hasEnded(application) && (driver === undefined || hasEnded(driver));
  const areExecutorsAtFault = state === "FAILED" && driver?.state !== "ERROR";
  return {
    ...{ id, name, owner: user, queue: "", attemptCount: null, memoryMbSeconds: null, isArchived: true },
    ...{ submittedAt: startedAtMs, startedAt: null, endedAt: isOver ? startedAtMs + elapsedMs : null },
    ...(isOver ? readOutcome(application, driver) : { outcome: isWaiting(application) ? "waiting" : "running" }),
    diagnostics: "",
    ...linkToMaster(snapshot, `/app/?appId=${id}`),
    ...(areExecutorsAtFault && { sign: "executors" }),
    ...(driver && { driverId: driver.id, ...findDriverSign(snapshot, driver) }),
    readLogs: (ask) =>
      driver === undefined || areExecutorsAtFault
        ? readExecutorLogs(ask, snapshot, id)
        : readDriverLogs(ask, snapshot, driver),
    readProfile: (ask) => {
      const server = locateDriver(snapshot, id);
      return server === null ? Promise.resolve(null) : readRunningSpark(ask, server, id);
    },
  };
}

/** A driver that ended without an application is known only by its main class. It ran as the daemons' account. */
function toDriverRun(snapshot: SparkSnapshot, driver: ListedApplication): ReportedRun {
  const { id, name, startedAtMs } = driver;
  const owner = snapshot.leader?.memberConfig.settings.account ?? "";
  return {
    ...{ id, name, owner, queue: "", attemptCount: null, memoryMbSeconds: null, diagnostics: "" },
    ...{ submittedAt: startedAtMs, startedAt: null, endedAt: startedAtMs, isEndUnknown: true },
    ...readOutcome(driver, driver),
    ...linkToMaster(snapshot, "/"),
    ...findDriverSign(snapshot, driver),
    readLogs: (ask) => readDriverLogs(ask, snapshot, driver),
  };
}

function linkToMaster({ leader }: SparkSnapshot, path: string): Pick<JobRun, "lookAt"> {
  return leader
    ? { lookAt: formatPageUrl({ node: leader.node, login: buildWebLogin(leader.memberConfig) }, path) }
    : {};
}

function isWaiting({ state, cores }: ListedApplication): boolean {
  return state === "WAITING" && cores === 0;
}

/** The master calls an application finished as soon as its driver is gone, for whatever reason. */
function readOutcome(
  application: ListedApplication,
  driver: ListedApplication | undefined,
): Pick<JobRun, "outcome" | "doubt"> {
  const states = [application.state, driver?.state];
  if (states.includes("KILLED")) return { outcome: "killed" };
  if (states.some((one) => failedStates.includes(one))) return { outcome: "failed" };
  if (driver !== undefined) return { outcome: "succeeded" };
  return { outcome: "unknown", doubt: createMessage("jobs/outcome-not-at-master") };
}

/** `ERROR` also means that a driver could not be launched, but its worker is then still alive. */
function findDriverSign({ workers }: SparkSnapshot, { state, workerId }: ListedApplication): Pick<ReportedRun, "sign"> {
  const isWorkerAlive = workers?.some((one) => one.id === workerId && one.state !== "DEAD");
  return state === "RELAUNCHING" || (state === "ERROR" && isWorkerAlive === false) ? { sign: "lost-node" } : {};
}

function locateDriver({ leader, applications }: SparkSnapshot, id: string): ReturnType<typeof locateServer> {
  const url = applications.find((one) => one.id === id)?.report?.page?.driverUrl;
  if (!url || leader?.memberConfig.settings.readsDrivers !== true) return null;
  const master = { node: leader.node, login: buildWebLogin(leader.memberConfig) };
  // With spark.ui.reverseProxy, the master itself is the proxy.
  const prefix = /\/proxy\/[\w.-]+/.exec(url)?.[0];
  return prefix === undefined ? locateServer(master, url) : { ...master, prefix };
}
