// What the cluster is doing: the master's queue, shard recoveries, and each copy's progress.
import type { JsonFieldReader } from "../../../remote/probe/parse/json";
import { ParseError } from "../../../remote/probe/probe";
import { formatShard } from "./layout";
import { parseBody, parseRows } from "./response";

export interface ClusterHealth {
  readonly status: string;
  readonly movingCount: number;
  readonly pendingTaskCount: number;
  readonly oldestTaskMs: number;
}

export const healthPath = "/_cluster/health?local=true";

/** `{"status":"green","relocating_shards":0,"initializing_shards":0,"number_of_pending_tasks":0,"task_max_waiting_in_queue_millis":0,…}` */
export function parseHealth(text: string): ClusterHealth {
  const body = parseBody("the cluster's health", text);
  return {
    status: body.text("status"),
    movingCount: body.count("relocating_shards") + body.count("initializing_shards"),
    pendingTaskCount: body.count("number_of_pending_tasks"),
    oldestTaskMs: body.count("task_max_waiting_in_queue_millis"),
  };
}

export interface ShardTransfer {
  readonly shard: string;
  readonly source: string;
  readonly target: string;
  readonly totalBytes: number;
  readonly copiedBytes: number;
}

export const transfersPath =
  "/_cat/recovery?active_only=true&format=json&bytes=b&h=index,shard,type,source_node,target_node,bytes,bytes_recovered";

/** `[{"index":"orders","shard":"0","type":"peer","source_node":"es1","target_node":"es2","bytes":"52011","bytes_recovered":"208"}]` */
export function parseTransfers(text: string): readonly ShardTransfer[] {
  return parseRows("the shard recoveries", text)
    .filter((row) => row.text("type") === "peer")
    .map((row) => ({
      shard: formatShard({ index: row.text("index"), number: row.count("shard") }),
      source: row.text("source_node"),
      target: row.text("target_node"),
      totalBytes: row.count("bytes"),
      copiedBytes: row.count("bytes_recovered"),
    }));
}

/** Sequence numbers count the operations on a shard, and are -1 before the first. */
export interface CopyProgress {
  readonly index: string;
  readonly shard: string;
  readonly isPrimary: boolean;
  readonly nodeId: string;
  readonly sizeBytes: number;
  readonly maxSequence: number;
  /** The copy has every operation up to this one. */
  readonly localCheckpoint: number;
  readonly globalCheckpoint: number;
  /** The time spent on indexing and on queries. */
  readonly busyMs: number;
  readonly requestCount: number | null;
  /** Includes nested documents, but no deleted ones. */
  readonly documentCount: number | null;
}

export const copiesPath =
  "/_cat/shards?format=json&bytes=b&time=ms&h=i,s,p,st,id,sto,sqm,sql,sqg,iiti,sqti,iito,sqto,d";

/**
 * A copy that is closed or has not started has no figures, and is left out.
 * `[{"i":"orders","s":"2","p":"r","st":"STARTED","id":"uVxl…","sto":"3382","sqm":"2","sql":"2","sqg":"2","iiti":"7","sqti":"0"}]`
 */
export function parseCopies(text: string): readonly CopyProgress[] {
  return parseRows("the shards' checkpoints", text)
    .filter((row) => row.text("st") !== "INITIALIZING" && ["sto", "sqm", "iiti"].every((one) => row.textOrNull(one)))
    .map((row) => ({
      index: row.text("i"),
      shard: formatShard({ index: row.text("i"), number: row.count("s") }),
      isPrimary: row.text("p") === "p",
      nodeId: row.text("id"),
      sizeBytes: row.count("sto"),
      maxSequence: readInteger(row, "sqm"),
      localCheckpoint: readInteger(row, "sql"),
      globalCheckpoint: readInteger(row, "sqg"),
      busyMs: readInteger(row, "iiti") + readInteger(row, "sqti"),
      requestCount: row.textOrNull("iito") === null ? null : row.count("iito") + row.count("sqto"),
      documentCount: row.countOrNull("d"),
    }));
}

function readInteger(row: JsonFieldReader, name: string): number {
  const text = row.text(name);
  if (!/^-?\d+$/.test(text)) throw new ParseError(`the shards' checkpoints: ${name}`, text);
  return Number(text);
}
