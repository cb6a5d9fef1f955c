import { formatNameList } from "../../../../contract/logic/verdicts";
import type { EvidenceId } from "../../../../contract/model/metric";
import type { FindingGroup } from "../../api/findings";
import type { DetectedProblem, FindingRule, SuspectedProblem } from "../../api/rules";
import { type Application, formatLabels, startupMs } from "../model/application-state";
import {
  stateDetail,
  checkExecutorStart,
  checkExecutorMemory,
  quoteDriver,
  checkLostExecutor,
  checkRunningExecutor,
} from "./diagnostics/applications";
import { recentMs } from "../reading/probes";
import type { StageSkew } from "../reading/applications";
import type { Executor, Stage } from "../reading/driver";
import type { RegisteredWorker, SparkSnapshot } from "../snapshot";
import type { ApplicationFacts, LostExecutorFacts } from "./facts";

type Facts = DetectedProblem["facts"];

function listEvidence({ leader }: SparkSnapshot): readonly EvidenceId[] {
  return [leader?.readings.reports, leader?.answer].flatMap((one) => (one?.kind === "value" ? one.evidence.id : []));
}

function createApplicationRule(
  detect: (application: Application, snapshot: SparkSnapshot) => Facts | null,
): FindingRule<SparkSnapshot> {
  return (snapshot: SparkSnapshot) =>
    snapshot.applications.flatMap((one): readonly DetectedProblem[] => {
      const facts = detect(one, snapshot);
      return facts === null
        ? []
        : [
            {
              subject: { kind: "object", object: one.id, member: "" },
              facts: { application: one.label, ...facts } satisfies ApplicationFacts,
              evidence: listEvidence(snapshot),
            },
          ];
    });
}

/** Lists the executors or stages that ended lately for a matching reason, newest first. */
function listRecent<T extends Executor | Stage>(
  { startedAtMs, elapsedMs }: Application,
  all: readonly T[] | null | undefined,
  matches: (reason: string) => boolean,
): readonly T[] {
  return (all ?? [])
    .filter(
      ({ endedAtMs, reason }) =>
        endedAtMs !== null && startedAtMs + elapsedMs - endedAtMs < recentMs && matches(reason),
    )
    .sort((one, other) => (other.endedAtMs ?? 0) - (one.endedAtMs ?? 0));
}

/**
 * Exit code 52 is Spark's for an OutOfMemoryError, but on YARN the JVM is told to send itself SIGTERM (143). 137 is SIGKILL,
 * which the kernel sends at a memory limit.
 */
const isOutOfMemory = (reason: string): boolean =>
  /memory limit|status: 143.*Killed by external signal|OutOfMemory|\bOOM|(?:code|status):? (?:is )?(?:52|137|-10[34])\b/.test(
    reason,
  );
const isFetchFailure = (reason: string): boolean => reason.includes("FetchFailed");
const isIntended = (reason: string): boolean =>
  /killed by driver|exited with code 143|decommission|preempt|cancel|worker (?:lost|shutting)/i.test(reason);

/** Lists the workers on which an application's last three executors failed before any that works. */
function listFailingWorkers({ report }: Application, { workers }: SparkSnapshot): readonly RegisteredWorker[] {
  const launches = report?.page?.launches ?? [];
  const hasFailed = ({ state }: { readonly state: string }): boolean => state === "FAILED" || state === "EXITED";
  if (launches.filter(hasFailed).length < 3) return [];
  const registered = new Set(report?.executors?.map(({ id }) => Number(id)));
  return (workers ?? []).filter(({ id, isServing }) => {
    // An executor is RUNNING as soon as its process starts. Only the driver knows whether it got any further.
    const last = launches
      .filter(
        (one) =>
          one.workerId === id && (!/RUNNING|LAUNCHING/.test(one.state) || registered.has(one.id) || !report?.executors),
      )
      .slice(0, 3);
    return isServing && last.length === 3 && last.every((one) => hasFailed(one) && !registered.has(one.id));
  });
}

/** The master does not report the cores or GPUs that an executor needs, but would have used an idle worker that had them. */
function describeMisfit(
  { waitMs, cores, neededBytes, neededCores }: Application,
  { workers }: SparkSnapshot,
): Facts | null {
  if (waitMs === null || cores !== 0 || neededBytes === undefined) return null;
  const serving = (workers ?? []).filter(({ isServing }) => isServing);
  if (serving.length === 0) return null;
  const largestBytes = Math.max(...serving.map(({ memoryBytes }) => memoryBytes));
  const facts = { neededBytes, largestBytes, cores: Math.max(...serving.map((one) => one.cores)) };
  if (neededBytes > largestBytes) return { ...facts, detail: "spark/misfit.memory" };
  if (neededCores !== undefined) return neededCores > facts.cores ? { ...facts, detail: "spark/misfit.cores" } : null;
  return waitMs > 2 * startupMs && serving.every(({ usedCores }) => usedCores === 0)
    ? { ...facts, detail: "spark/misfit.cores" }
    : null;
}

function explainWait(
  { cores, neededCores = Infinity, neededBytes = 0 }: Application,
  { workers }: SparkSnapshot,
): string {
  if (workers === null) return "yarn";
  if (cores !== 0) return "unregistered";
  return workers.some(
    (one) =>
      one.isServing && one.cores - one.usedCores >= neededCores && one.memoryBytes - one.usedBytes >= neededBytes,
  )
    ? "unscheduled"
    : "busy";
}

function isSkewed({ slowest, median }: StageSkew): boolean {
  return slowest.runMs >= 60_000 && slowest.runMs >= 5 * median.runMs;
}

export const applicationFindings = {
  "spark/ApplicationDoesNotFit": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: [stateDetail],
    find: createApplicationRule(describeMisfit),
  },
  "spark/ExecutorsFailing": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: [checkExecutorStart],
    find: createApplicationRule((one, snapshot) => {
      const failing = listFailingWorkers(one, snapshot);
      return failing.length === 0 ? null : { workers: formatNameList(failing.map(({ member }) => member)) };
    }),
  },
  "spark/ApplicationWaits": {
    level: "degraded",
    traits: ["slowness"],
    consequences: ["some-clients-refused now"],
    checks: [checkExecutorStart, stateDetail],
    find: createApplicationRule((one, snapshot) => {
      const { waitMs, diagnostics } = one;
      // Queueing is normal on YARN.
      if (waitMs === null || waitMs < (snapshot.workers === null ? 300_000 : 60_000)) return null;
      if (describeMisfit(one, snapshot) !== null || listFailingWorkers(one, snapshot).length > 0) return null;
      const holder = snapshot.applications.reduce((most, other) =>
        (other.cores ?? 0) > (most.cores ?? 0) ? other : most,
      );
      const cause = explainWait(one, snapshot);
      return { waitMs, cause, detail: `spark/wait.${cause}`, holder: holder.label, said: diagnostics ?? "" };
    }),
  },
  "spark/ExecutorsOutOfMemory": {
    level: "degraded",
    consequences: ["work-ended now"],
    checks: [checkExecutorMemory],
    find: createApplicationRule((one) => {
      const lost = listRecent(one, one.report?.executors, isOutOfMemory);
      return lost[0]
        ? ({
            count: lost.length,
            executor: lost[0].id,
            host: lost[0].host,
            said: lost[0].reason,
          } satisfies LostExecutorFacts)
        : null;
    }),
  },
  "spark/ExecutorsLost": {
    level: "watch",
    traits: ["run-effect"],
    consequences: ["work-ended now"],
    checks: [quoteDriver, checkLostExecutor],
    find: createApplicationRule((one, { workers }) => {
      const lost = listRecent(one, one.report?.executors, (reason) => !isOutOfMemory(reason) && !isIntended(reason));
      // Spark 2.4 tells the driver no exit code. The master shows whether an executor died on a worker that still runs.
      const hasCrashed = lost.some(({ id }) =>
        one.report?.page?.launches.some(
          (launch) =>
            String(launch.id) === id &&
            launch.state === "EXITED" &&
            workers?.some((worker) => worker.id === launch.workerId && worker.isServing),
        ),
      );
      return lost[0] &&
        (hasCrashed || lost.some(({ reason }) => reason.includes("heartbeat timed out")) || lost.length >= 3)
        ? ({ count: lost.length, host: lost[0].host, said: lost[0].reason } satisfies LostExecutorFacts)
        : null;
    }),
  },
  "spark/FetchFailures": {
    level: "degraded",
    consequences: ["work-ended eventually"],
    checks: [quoteDriver, checkLostExecutor],
    find: createApplicationRule((one) => {
      const failed = listRecent(one, one.report?.stages, isFetchFailure);
      return failed[0] && failed.length >= 3 ? { count: failed.length, said: failed[0].reason } : null;
    }),
  },
  "spark/JobsFailing": {
    level: "watch",
    consequences: ["work-ended now"],
    checks: [quoteDriver],
    find: createApplicationRule((one) => {
      const failed = listRecent(
        one,
        one.report?.stages,
        (reason) => reason.startsWith("Job aborted") && !isFetchFailure(reason),
      );
      return failed[0] && failed.length >= 3 ? { count: failed.length, said: failed[0].reason } : null;
    }),
  },
  "spark/ApplicationStalled": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: [checkRunningExecutor],
    find: createApplicationRule(({ stalledMs }) => (stalledMs >= 60_000 ? { stalledMs } : null)),
  },
  "spark/StageNotAdvancing": {
    level: "watch",
    consequences: [],
    find: createApplicationRule(({ report, startedAtMs, elapsedMs }) => {
      const stage = report?.stages?.findLast(
        ({ isActive, activeTasks, completeTasks }) => isActive && activeTasks > 0 && completeTasks === 0,
      );
      const forMs = startedAtMs + elapsedMs - (stage?.startedAtMs ?? Infinity);
      // A stream's receiver is a task that never ends.
      return stage && forMs > 3_600_000 && report?.streams?.length === 0 ? { stage: String(stage.id), forMs } : null;
    }),
  },
  "spark/StreamStalled": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: [checkRunningExecutor],
    find: createApplicationRule(({ withoutBatchMs: forMs }) => (forMs >= 180_000 ? { forMs } : null)),
  },
  "spark/EventsDropped": {
    level: "watch",
    consequences: [],
    find: createApplicationRule(({ report }) => (report?.droppedEvents ? { count: report.droppedEvents } : null)),
  },
  "spark/GarbageCollectionHigh": {
    level: "watch",
    consequences: [],
    find: createApplicationRule(({ report }) => {
      const worst = report?.executors?.find(
        ({ isActive, taskMs, collectionMs }) => isActive && taskMs > 600_000 && collectionMs > 0.3 * taskMs,
      );
      return worst
        ? { executor: worst.id, host: worst.host, collectionMs: worst.collectionMs, taskMs: worst.taskMs }
        : null;
    }),
  },
  // The master does not link a driver to its application, but an application cannot be older than its driver.
  "spark/DriverWithoutApplication": {
    level: "watch",
    consequences: [],
    find: createApplicationRule(({ workerId, state, elapsedMs, startedAtMs }, { applications }) =>
      workerId !== undefined &&
      state === "RUNNING" &&
      elapsedMs > 300_000 &&
      !applications.some((one) => one.workerId === undefined && one.startedAtMs >= startedAtMs)
        ? {}
        : null,
    ),
  },
  "spark/StreamFallsBehind": {
    level: "degraded",
    consequences: [],
    checks: [checkRunningExecutor],
    find: createApplicationRule(({ laggingStreams }) =>
      laggingStreams.length === 0 ? null : { streams: formatNameList(laggingStreams.map(({ name }) => name)) },
    ),
  },
  "spark/StageSkewed": {
    level: "watch",
    kind: "placement",
    consequences: [],
    find: createApplicationRule(({ report }) => {
      const skew = report?.skew;
      if (!skew || !isSkewed(skew)) return null;
      const { stage, slowest, median } = skew;
      return {
        stage,
        ...slowest,
        medianMs: median.runMs,
        medianRecords: median.records,
        cause: slowest.records > 3 * median.records ? "data" : "host",
      };
    }),
  },
  "spark/DriversNotRead": {
    level: "unknown",
    consequences: [],
    find: (snapshot: SparkSnapshot): readonly SuspectedProblem[] => {
      const unread = snapshot.applications.filter(({ unreadReason }) => unreadReason !== null);
      const unconfirmedReason = unread[0]?.unreadReason;
      return unconfirmedReason
        ? [
            {
              subject: { kind: "cluster" },
              facts: { applications: formatLabels(unread) },
              evidence: listEvidence(snapshot),
              unconfirmedReason,
            },
          ]
        : [];
    },
  },
} satisfies FindingGroup<"spark", SparkSnapshot>;
