import type { Probe } from "../../../remote/probe/probe";
import { parseJsonRows } from "./parsers";
import { buildCqlRequest, type CassandraMemberConfig } from "../settings";

/** The thread pool that applies writes on a replica. */
export const mutationPool = "MutationStage";

export interface WriteProgress {
  /** The writes that are running or queued. */
  readonly unfinished: number;
  readonly done: number;
}

/** The interval is also the shortest stall that is reported. Clients time out after two seconds by default. */
const sampleIntervalMs = 15_000;

export function createWriteProgressProbe(memberConfig: CassandraMemberConfig): Probe<WriteProgress | null> {
  const statement =
    `SELECT JSON active_tasks, pending_tasks, completed_tasks FROM system_views.thread_pools WHERE name = '${mutationPool}'` as const;
  return {
    ask: buildCqlRequest(memberConfig, statement),
    parse: parseWriteProgress,
    everyMs: sampleIntervalMs,
    asked: "in-cycles",
  };
}

/**
 * Parses `[{"active_tasks": 1, "pending_tasks": 0, "completed_tasks": 412}]`. Returns null if the node has not created
 * the pool yet.
 */
function parseWriteProgress(text: string): WriteProgress | null {
  const [row] = parseJsonRows("the progress of writes", text);
  if (row === undefined) return null;
  return { unfinished: row.count("active_tasks") + row.count("pending_tasks"), done: row.count("completed_tasks") };
}
