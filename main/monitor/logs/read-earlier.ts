import type { LogLine } from "../../../contract/model/logs";
import type { LogSource } from "../../engines/api/logs";
import { buildLogTimeRangeQuery, buildLogSliceQuery, type LogQuery, type LogFileSlice } from "./log-queries";

export interface ReadLogAroundTimeDeps {
  /** Runs a log query. Resolves to null if the query fails. */
  readonly runQuery: <T>(logQuery: LogQuery<T>) => Promise<T | null>;
  readonly parseLogText: (text: string) => readonly LogLine[];
  readonly lineCount: number;
  /** How far the host's clock is ahead of this computer's. */
  readonly clockOffsetMs: number;
}

/**
 * The number of bytes read at each step of the binary search in a log file. It is large enough to include a timestamped
 * line, even after a stack trace.
 */
const sampleBytes = 32 << 10;
/** The number of bytes of the log file to read before and after the offset of the requested time. */
const aroundBytes = 128 << 10;

/**
 * Reads the log lines around the time `atMs`, for times older than the last lines of the log. Returns an empty list if
 * they cannot be read.
 */
export async function readLogAroundTime(
  deps: ReadLogAroundTimeDeps,
  source: LogSource,
  atMs: number,
): Promise<readonly LogLine[]> {
  if (source.kind === "command") return [];
  const hostMs = atMs + deps.clockOffsetMs;
  const text =
    source.kind === "journal" || source.kind === "container"
      ? (await deps.runQuery(buildLogTimeRangeQuery(source, deps.lineCount, hostMs)))?.text
      : await bisectLogFile(deps, atMs, (from, bytes) =>
          deps.runQuery(buildLogSliceQuery(source, hostMs, from, bytes)),
        );
  const lines = deps.parseLogText(text ?? "");
  const index = lines.findLastIndex(({ at }) => at !== null && at <= atMs);
  const from = Math.max(0, index - Math.floor(deps.lineCount / 2));
  return lines.slice(from, from + deps.lineCount);
}

/**
 * Returns the text around a timestamp in a remote log file, found by binary search. The search runs on this computer,
 * because only the engine's parser understands the timestamp format. A 1 GB file takes 16 short reads.
 */
async function bisectLogFile(
  { parseLogText }: ReadLogAroundTimeDeps,
  atMs: number,
  read: (from: number, bytes: number) => Promise<LogFileSlice | null>,
): Promise<string | undefined> {
  const fileInfo = await read(0, 0);
  if (fileInfo === null) return undefined;
  let [low, high] = [0, fileInfo.sizeBytes];
  while (high - low > aroundBytes / 2) {
    const middle = Math.floor((low + high) / 2);
    const sample = await read(middle, sampleBytes);
    if (sample === null) return undefined;
    const at = parseLogText(sample.text).find((line) => line.at !== null)?.at ?? Infinity;
    [low, high] = at <= atMs ? [middle, high] : [low, middle];
  }
  return (await read(Math.max(0, low - aroundBytes), 2 * aroundBytes))?.text;
}
