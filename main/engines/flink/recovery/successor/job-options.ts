// The options that a job may have got from its client, and that its successor must therefore be given.
import { createWarning, type Warning } from "../../../../../contract/model/warning";
import { getDetailValue } from "../../../shared/rest/details";
import type { RememberedJob } from "../../model/memory";
import { buildCheckpointOptions, isVersionAtLeast } from "../checkpoint-settings";
import type { PlanContext } from "../lookups";
import { findOwnCheckpointDirectory, lacksJobDirectory } from "../paths";
import { lookUpLoggedStrategy } from "../restart-limits";
import { mayHideOwnStrategy } from "../restart-strategy";

type Options = Readonly<Record<string, string>>;

/** Returns the options that reproduce the job's settings, and a warning for each setting that is unknown. */
export function lookUpJobOptions(
  context: PlanContext,
  job: RememberedJob,
): { readonly options: Options; readonly warnings: readonly Warning[] } {
  const { version } = context.snapshot;
  const { checkpointConfiguration: settings, checkpoint, isIncremental, name } = job;
  const directory = findOwnCheckpointDirectory(job);
  const restart = lookUpRestartOptions(context, job);
  const incrementalOption = isVersionAtLeast(version, "1.20") ? incrementalOptions[0] : incrementalOptions[1];
  return {
    options: {
      ...(settings !== null && buildCheckpointOptions(settings, directory, version)),
      ...(directory !== null &&
        lacksJobDirectory(checkpoint?.path ?? "") && {
          [isVersionAtLeast(version, "1.20")
            ? "execution.checkpointing.create-subdir"
            : "state.checkpoints.create-subdir"]: "false",
        }),
      ...(isIncremental === true && { [incrementalOption]: "true" }),
      ...restart,
    },
    warnings: [
      ...(isIncremental === null && mayLoseIncrementalMode(context, job)
        ? [createWarning("flink/warning.incremental", [])]
        : []),
      ...(restart === null ? [createWarning("flink/warning.strategy-not-kept", [], { name })] : []),
    ],
  };
}

const incrementalOptions = ["execution.checkpointing.incremental", "state.backend.incremental"] as const;

function mayLoseIncrementalMode({ snapshot: { configuration } }: PlanContext, job: RememberedJob): boolean {
  const isDefault = incrementalOptions.some((name) => configuration?.options.get(name)?.toLowerCase() === "true");
  return !isDefault && /RocksDB|ForSt/.test(job.checkpointConfiguration?.stateBackend ?? "");
}

/** Returns null if the job is known to have a strategy of its own, but not which. */
function lookUpRestartOptions(context: PlanContext, { id }: RememberedJob): Options | null {
  const { report, version } = context.snapshot;
  const execution = getDetailValue(report)?.jobs.find((one) => one.id === id)?.execution;
  const description = (execution && getDetailValue(execution))?.restartStrategy;
  const isDefault = description?.startsWith("Cluster level default") ?? true;
  if (description !== undefined && isDefault && !mayHideOwnStrategy(version, description)) return {};
  const text = lookUpLoggedStrategy(context, id)?.replace(/ for .*/s, "") ?? description ?? "";
  const strategy = strategies.find(({ pattern }) => pattern.test(text));
  if (strategy === undefined) return isDefault ? {} : null;
  const options = { [isVersionAtLeast(version, "1.17") ? "restart-strategy.type" : "restart-strategy"]: strategy.type };
  for (const [name, pattern] of Object.entries(strategy.values)) {
    const [match, value] = pattern.exec(text) ?? [];
    if (value === undefined) return isDefault ? {} : null;
    options[`restart-strategy.${strategy.type}.${name}`] =
      match?.includes("MS=") === true ? `${value} ms` : toDuration(value);
  }
  return options;
}

/** Converts a period such as `PT1M30S`, and leaves other values as they are. */
function toDuration(value: string): string {
  const [period, hours = 0, minutes = 0, seconds = 0] = /^PT(?:(\d+)H)?(?:(\d+)M)?(?:([\d.]+)S)?$/.exec(value) ?? [];
  if (period === undefined) return value;
  return `${Math.round(((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1_000)} ms`;
}

/** Each pattern matches the JobManager's log line or the REST API's description; `restart-strategy.ts` has samples. */
const strategies: readonly { type: string; pattern: RegExp; values: Readonly<Record<string, RegExp>> }[] = [
  { type: "none", pattern: /NoRestart|^Restart deactivated/, values: {} },
  {
    type: "fixed-delay",
    pattern: /FixedDelay|^Restart with fixed delay/,
    values: { attempts: /(?:Attempts=|#)(\d+)/, delay: /(?:backoffTimeMS=|delay \()([^)]+)/ },
  },
  {
    type: "failure-rate",
    pattern: /FailureRate|^Failure rate/,
    values: {
      "max-failures-per-interval": /(?:PerInterval=|maximum of )(\d+)/,
      "failure-rate-interval": /(?:IntervalMS=|within interval )(.+?)(?:,| and)/,
      delay: /(?:backoffTimeMS=|fixed delay )(.+?)(?:,|\.?$)/,
    },
  },
  {
    type: "exponential-delay",
    pattern: /ExponentialDelay/,
    values: {
      "initial-backoff": /initialBackoffMS=(\d+)/,
      "max-backoff": /maxBackoffMS=(\d+)/,
      "backoff-multiplier": /backoffMultiplier=([^,]+)/,
      "reset-backoff-threshold": /ThresholdMS=(\d+)/,
      "jitter-factor": /jitterFactor=([^,]+)/,
      "attempts-before-reset-backoff": /attemptsBeforeResetBackoff=(\d+)/,
    },
  },
];
