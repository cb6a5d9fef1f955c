import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning, toWarnings, type Warning } from "../../../../contract/model/warning";
import { getDetailValue } from "../../shared/rest/details";
import { stateEffect, type PartialRecoveryPlan } from "../../api/plan-parts";
import { flinkLogs } from "../health/logs";
import type { Job } from "../model/types";
import { maxListedFailures } from "../reading/rest/report";
import {
  awaitReading,
  chooseWorkingMember,
  createRestProbe,
  listReadCommands,
  refuse,
  requireEndpoint,
  requireValue,
  type PlanContext,
  catchRefusal,
} from "./lookups";
import {
  mayHideOwnStrategy,
  parseLoggedRestartLimit,
  parseRestartLimit,
  findFailureWindowMs,
} from "./restart-strategy";

/** Losing one TaskManager can use two restarts, because Flink may first deploy the tasks to the lost one again. */
const minRestartsLeft = 2;
/** A job with several independent regions may use one restart for each. */
const plentyOfRestarts = 100;
/** The fixed-delay strategy has no setting for "without limit", so a number like this one is used. */
const unlimitedRestarts = 1_000_000;

/** `assumed` warns if the cluster's strategy stands in for the job's own. Refuses the plan if the strategy is unknown. */
function countRestartsLeft(
  context: PlanContext,
  job: Job,
): { readonly left: number; readonly assumed: readonly Warning[] } {
  const [{ configuration, version, nowMs }, { id, name, execution, failures }] = [context.snapshot, job];
  const cluster = configuration?.options ?? null;
  const unread = createMessage("flink/restart-strategy-unknown", { name });
  const strategy = getDetailValue(execution)?.restartStrategy ?? refuse(unread);
  const isHidden = mayHideOwnStrategy(version, strategy);
  const logged = isHidden ? lookUpLoggedStrategy(context, id) : null;
  const assumed =
    isHidden && logged === null
      ? [createWarning("flink/warning.strategy-assumed", ["work-ended unchecked"], { name })]
      : [];
  const { allowed, countsEveryRestart } =
    parseLoggedRestartLimit(logged ?? "") ?? parseRestartLimit(strategy, cluster) ?? refuse(unread);
  if (allowed >= unlimitedRestarts) return { left: Infinity, assumed };
  const windowMs = countsEveryRestart ? Infinity : findFailureWindowMs(logged ?? strategy, cluster);
  const listed = (getDetailValue(failures) ?? refuse(unread)).filter(({ atMs }) => nowMs - atMs <= windowMs).length;
  // Only the latest failures are listed. If all of them count, so may the earlier ones.
  const used =
    countsEveryRestart || listed >= maxListedFailures
      ? Math.max(listed, countAllRestarts(context, id, unread))
      : listed;
  return { left: Math.max(0, allowed - used), assumed };
}

/** The count of restores is current, but misses restarts before the first checkpoint. The metric has those, but lags. */
function countAllRestarts(context: PlanContext, id: string, unread: Message): number {
  const endpoint = requireEndpoint(context.snapshot);
  const probes = [
    createRestProbe(endpoint, `/jobs/${id}/checkpoints`, (body) => body.object("counts").count("restored")),
    createRestProbe(endpoint, `/jobs/${id}/metrics?get=numRestarts`, (body) =>
      Math.max(0, ...body.objects("items").map((item) => Number(item.text("value")))),
    ),
  ];
  return Math.max(...probes.map((probe) => requireValue(context, endpoint.node, probe, unread)));
}

/** A stop whose savepoint is aborted fails the tasks, so the job then needs a restart and a checkpoint to restart from. */
export function assessFailedStop(context: PlanContext, job: Job): PartialRecoveryPlan {
  const settings = getDetailValue(job.checkpointConfiguration);
  const limit = settings?.intervalMs == null ? { left: 0 } : catchRefusal(() => countRestartsLeft(context, job));
  if (!("left" in limit)) return { warnings: toWarnings(["work-ended unchecked"], ...limit.blockers) };
  if (limit.left > 0) return {};
  const message = createWarning("flink/warning.stop-may-fail-job", ["data-lost on-failure"], { name: job.name });
  return settings?.intervalMs != null && settings.isRetainedOnFailure
    ? { warnings: [message] }
    : stateEffect("possible-loss", message);
}

/** Refuses the plan unless the job's restart strategy lets it survive the loss of a TaskManager. */
export function listRestartLimitWarnings(context: PlanContext, job: Job): readonly Warning[] {
  const [{ name, checkpointConfiguration }, { left, assumed }] = [job, countRestartsLeft(context, job)];
  if (left < minRestartsLeft) refuse(createMessage("flink/too-few-restarts", { name, left }));
  if (left >= plentyOfRestarts) return assumed;
  const isRetained = getDetailValue(checkpointConfiguration)?.isRetainedOnFailure === true;
  return [
    ...assumed,
    createWarning(
      isRetained ? "flink/warning.few-restarts" : "flink/warning.few-restarts-not-retained",
      ["work-ended on-failure"],
      {
        name,
        left,
      },
    ),
  ];
}

/** `$1` is a log's path or pattern, and the glob adds its rotated files. An empty IFS keeps a path with spaces whole. */
const findStrategyScript = `IFS=; grep -hF -e " ($2)." -- $1* | grep -F 'Using restart back off time strategy' | tail -n 1`;

/** Searches the leader's log files for the job's restart strategy. Returns null if there are none, or none names it. */
export function lookUpLoggedStrategy(context: PlanContext, jobId: string): string | null {
  const leader = chooseWorkingMember(context.snapshot);
  const commands = flinkLogs
    .sources(leader.memberConfig)
    .flatMap((source) => (source.kind === "file" ? [source.path] : source.kind === "numbered" ? [source.pattern] : []))
    .flatMap((path) => listReadCommands(leader, ["/bin/sh", "-c", findStrategyScript, "sh", path, jobId]));
  for (const command of commands) {
    const probe = { ask: { kind: "run", command }, deadlineMs: 60_000, parse: String } as const;
    const reading = awaitReading(context, leader.node, probe);
    if (reading.kind === "value" && parseLoggedRestartLimit(reading.value) !== null) return reading.value;
  }
  return null;
}
