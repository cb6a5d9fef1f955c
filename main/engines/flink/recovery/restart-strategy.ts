import { type FlinkOptions, parseDurationMs } from "../reading/options";
import { isVersionAtLeast } from "./checkpoint-settings";

export interface RestartLimit {
  /** How often the job may restart before it fails. */
  readonly allowed: number;
  /** Only the fixed-delay strategy counts restarts over the whole life of a job. */
  readonly countsEveryRestart: boolean;
}

export function parseRestartLimit(description: string, cluster: FlinkOptions | null): RestartLimit | null {
  const allowed = countAllowedRestarts(description, cluster);
  return allowed === null ? null : { allowed, countsEveryRestart: countsEveryRestart(description, cluster) };
}

/** Flink 1.19 and 1.20 report the cluster's default for a job that was given a strategy in its own options. */
export function mayHideOwnStrategy(version: string | null, description: string): boolean {
  // Flink 2 describes an exponential delay without its limit.
  if (/exponential/i.test(description)) return isVersionAtLeast(version, "2.0");
  return (
    description.startsWith("Cluster level default") &&
    isVersionAtLeast(version, "1.19") &&
    !isVersionAtLeast(version, "2.0")
  );
}

/**
 * Parses the line that a JobManager logs when it takes on a job. Returns null for any other text.
 * ```
 * Using restart back off time strategy NoRestartBackoffTimeStrategy for orders (5f1c…).
 * Using restart back off time strategy FixedDelayRestartBackoffTimeStrategy(maxNumberRestartAttempts=3, backoffTimeMS=1000) for …
 * ```
 */
export function parseLoggedRestartLimit(line: string): RestartLimit | null {
  const [, strategy = ""] = /Using restart back off time strategy (.*?) for /.exec(line) ?? [];
  if (strategy.startsWith("NoRestart")) return { allowed: 0, countsEveryRestart: false };
  const [, count] =
    /(?:maxNumberRestartAttempts|maxFailuresPerInterval|attemptsBeforeResetBackoff)=(\d+)/.exec(strategy) ?? [];
  return count === undefined ? null : { allowed: Number(count), countsEveryRestart: strategy.startsWith("FixedDelay") };
}

/**
 * Returns how often a job may restart before it fails: `Infinity`, a number, or null if the strategy is not recognized.
 * `description` is what Flink reports for the job:
 * ```
 * Cluster level default restart strategy
 * Restart deactivated.
 * Restart with fixed delay (PT2S). #3 restart attempts.
 * Failure rate restart with maximum of 1 failures within interval PT1M and fixed delay PT1S
 * Restart with exponential delay: starting at PT1S ms, increasing by 1.500000, up to PT1M ms, …
 * ```
 */
function countAllowedRestarts(description: string, cluster: FlinkOptions | null): number | null {
  if (description.startsWith("Cluster level default")) return cluster === null ? null : countClusterRestarts(cluster);
  if (description.startsWith("Restart deactivated")) return 0;
  if (/exponential/i.test(description))
    return Number(cluster?.get("restart-strategy.exponential-delay.attempts-before-reset-backoff") ?? Infinity);
  const count = /#(\d+) restart attempts|maximum of (\d+) failures/.exec(description);
  return count === null ? null : Number(count[1] ?? count[2]);
}

/** Without a configured strategy, a job with checkpoints restarts without limit. */
function countClusterRestarts(options: FlinkOptions): number | null {
  const type = (options.get("restart-strategy.type") ?? options.get("restart-strategy"))
    ?.toLowerCase()
    .replace("-", "");
  const read = (name: string, fallback: number): number | null => {
    const count = Number(options.get(`restart-strategy.${name}`) ?? fallback);
    return Number.isNaN(count) ? null : count;
  };
  if (type === undefined) return Infinity;
  if (["none", "off", "disable"].includes(type)) return 0;
  if (type === "fixeddelay") return read("fixed-delay.attempts", 1);
  if (type === "failurerate") return read("failure-rate.max-failures-per-interval", 1);
  return type === "exponentialdelay" ? read("exponential-delay.attempts-before-reset-backoff", Infinity) : null;
}

function countsEveryRestart(description: string, cluster: FlinkOptions | null): boolean {
  const type = cluster?.get("restart-strategy.type") ?? cluster?.get("restart-strategy") ?? "";
  return description.startsWith("Cluster level default")
    ? /^fixed/i.test(type)
    : description.includes("restart attempts");
}

/** Returns how long a failure counts against a failure rate or an exponential delay. `description` may be a log line. */
export function findFailureWindowMs(description: string, cluster: FlinkOptions | null): number {
  const [, loggedMs] =
    /(?:failuresIntervalMS=|resetBackoffThresholdMS=|within interval )(\d+)(?:[,)]| ms| milli)/.exec(description) ?? [];
  if (loggedMs !== undefined) return Number(loggedMs);
  const [period, hours = 0, minutes = 0, seconds = 0] =
    /within interval PT(?:(\d+)H)?(?:(\d+)M)?(?:([\d.]+)S)?/.exec(description) ?? [];
  if (period !== undefined) return ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1_000;
  const type = description.startsWith("Cluster level default")
    ? (cluster?.get("restart-strategy.type") ?? cluster?.get("restart-strategy") ?? "")
    : description;
  if (type.startsWith("Failure rate")) return Infinity;
  const configured = /^failure/i.test(type)
    ? (cluster?.get("restart-strategy.failure-rate.failure-rate-interval") ?? "1 min")
    : (cluster?.get("restart-strategy.exponential-delay.reset-backoff-threshold") ?? "1 h");
  return parseDurationMs(configured) ?? Infinity;
}
