import type { JsonFieldReader } from "../../../../remote/probe/parse/json";
import { ParseError } from "../../../../remote/probe/probe";
import { summarizeStackTrace } from "../../../shared/logs/stack-trace";
import type { CheckpointConfiguration } from "../../model/memory";
import type { Checkpoint, CheckpointStatistics } from "../../model/types";
import { parseRestResponse } from "./response";

function isCheckpointingOff(text: string): boolean {
  return /^HTTP\S+ 404 /.test(text) && /Checkpointing (?:has not been|is not) enabled/.test(text);
}

/**
 * Parses a job's checkpoint statistics, with times by the JobManager's clock.
 * ```
 * {"counts":{"restored":0,"total":9,"in_progress":0,"completed":9,"failed":0},"latest":{"completed":{"id":9,
 *   "trigger_timestamp":1797526639198,"external_path":"file:/data/5f1c…/chk-9",…},"savepoint":null,"failed":null,
 *   "restored":null},"history":[{"id":9,"status":"COMPLETED",…},…]}
 * ```
 */
export function parseCheckpointStatistics(text: string): CheckpointStatistics | null {
  if (isCheckpointingOff(text)) return null;
  const body = parseRestResponse("the job's checkpoints", text);
  const [counts, latest] = [body.object("counts"), body.object("latest")];
  const [completed, restored] = [readCheckpoint(latest.objectOrNull("completed")), latest.objectOrNull("restored")];
  const failure = latest.objectOrNull("failed")?.textOrNull("failure_message") ?? null;
  const isRecentFailure = (entry: JsonFieldReader): boolean =>
    entry.text("status") === "FAILED" && !entry.flag("is_savepoint") && entry.number("id") > (completed?.id ?? -1);
  return {
    completedCount: counts.count("completed"),
    failedCount: counts.count("failed"),
    inProgressCount: counts.count("in_progress"),
    consecutiveFailures: body.objects("history").filter(isRecentFailure).length,
    lastFailure: failure === null ? null : summarizeStackTrace(failure),
    isIncremental: detectIncrements(body.objects("history")),
    completed,
    savepoint: readCheckpoint(latest.objectOrNull("savepoint")),
    restored: restored && { ...readLocation(restored), restoredAtMs: restored.number("restore_timestamp") },
  };
}

/** The first checkpoint of a job is always full, and so can be one after a compaction. */
const minFullCheckpoints = 5;

function detectIncrements(history: readonly JsonFieldReader[]): boolean | null {
  const sized = history.filter(
    (one) => one.text("status") === "COMPLETED" && !one.flag("is_savepoint") && one.has("checkpointed_size"),
  );
  if (sized.some((one) => one.number("checkpointed_size") < one.number("state_size"))) return true;
  return sized.length >= minFullCheckpoints ? false : null;
}

function readLocation(entry: JsonFieldReader): Pick<Checkpoint, "id" | "path" | "isSavepoint"> {
  if (!entry.has("external_path")) throw new ParseError("the path of a checkpoint", entry.names().join());
  const path = entry.textOrNull("external_path");
  return {
    id: entry.number("id"),
    path: path === "<checkpoint-not-externally-addressable>" ? null : path,
    isSavepoint: entry.flag("is_savepoint"),
  };
}

function readCheckpoint(entry: JsonFieldReader | null): Checkpoint | null {
  return (
    entry && {
      ...readLocation(entry),
      triggeredAtMs: entry.number("trigger_timestamp"),
      durationMs: entry.number("end_to_end_duration"),
      sizeBytes: entry.number("state_size"),
      isDiscarded: entry.flag("discarded"),
    }
  );
}

/** Converts the times from the JobManager's clock, which is `offsetMs` ahead, to this computer's. */
export function shiftCheckpointTimes(statistics: CheckpointStatistics, offsetMs: number): CheckpointStatistics {
  const shift = (one: Checkpoint | null): Checkpoint | null =>
    one && { ...one, triggeredAtMs: one.triggeredAtMs - offsetMs };
  const { completed, savepoint, restored } = statistics;
  return {
    ...statistics,
    completed: shift(completed),
    savepoint: shift(savepoint),
    restored: restored && { ...restored, restoredAtMs: restored.restoredAtMs - offsetMs },
  };
}

/**
 * Parses a job's checkpoint configuration. Without periodic checkpoints, the interval is the largest 64-bit number.
 * ```
 * {"mode":"exactly_once","interval":3000,"timeout":600000,"min_pause":0,"max_concurrent":1,
 *   "externalization":{"enabled":false,"delete_on_cancellation":true},"tolerable_failed_checkpoints":0,…}
 * ```
 */
export function parseCheckpointConfiguration(text: string): CheckpointConfiguration | null {
  if (isCheckpointingOff(text)) return null;
  const body = parseRestResponse("the job's checkpoint configuration", text);
  const [intervalMs, retention] = [body.number("interval"), body.object("externalization")];
  return {
    mode: body.text("mode"),
    intervalMs: intervalMs > 0 && intervalMs < Number.MAX_SAFE_INTEGER ? intervalMs : null,
    timeoutMs: body.number("timeout"),
    minPauseMs: body.number("min_pause"),
    maxConcurrent: body.number("max_concurrent"),
    isUnaligned: body.flag("unaligned_checkpoints"),
    tolerableFailures: body.number("tolerable_failed_checkpoints"),
    isRetainedOnFailure: retention.flag("enabled"),
    isRetainedOnCancellation: retention.flag("enabled") && !retention.flag("delete_on_cancellation"),
    stateBackend: body.textOrNull("state_backend"),
    storage: body.textOrNull("checkpoint_storage"),
    ...(body.has("aligned_checkpoint_timeout") && { alignmentTimeoutMs: body.number("aligned_checkpoint_timeout") }),
    ...(body.has("state_changelog_enabled") && { hasChangelog: body.flag("state_changelog_enabled") }),
  };
}
