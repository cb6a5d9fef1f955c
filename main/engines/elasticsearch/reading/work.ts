// The operations that a node's shards have run. Evenkeel's own requests reach no shard, so they are not among them.
import type { JsonFieldReader } from "../../../remote/probe/parse/json";
import { type OperationWork, sumOver } from "../../shared/load/increases";

export interface ShardWork {
  readonly commands: readonly OperationWork[];
  readonly countsFailedSearches: boolean;
  /** The bytes that were sent to the node's primaries, and the tasks that its write pool has finished. */
  readonly primaryBytes: number;
  readonly writeTaskCount: number;
  /** The documents that got past their mapping, even if they then changed nothing. */
  readonly appliedCount: number;
}

/** As Elasticsearch and OpenSearch name it. */
const failedSearchCounters = ["query_failure", "query_failed"];

export const workFields =
  "indices.indexing.index_*,indices.indexing.delete_t*,indices.get.total,indices.get.time_in_millis," +
  "indices.search.query_*,indices.search.fetch_time_in_millis,indices.indexing.noop_update_total," +
  "indexing_pressure.memory.total.primary_in_bytes";

/**
 * The totals leave out failed operations. Older versions do not count failed queries.
 * ```
 * {"indexing":{"index_total":9,"index_time_in_millis":4,"index_failed":0,"delete_total":0,"delete_time_in_millis":0},
 *  "get":{"total":0,"time_in_millis":0},"search":{"query_total":3,"query_time_in_millis":12,"fetch_time_in_millis":1}}
 * ```
 */
export function readShardWork(node: JsonFieldReader): ShardWork | null {
  const indices = node.object("indices");
  const get = indices.objectOrNull("get");
  if (get === null) return null;
  const indexing = indices.object("indexing");
  const search = indices.object("search");
  const searchMs = search.count("query_time_in_millis") + search.count("fetch_time_in_millis");
  const failedSearches = sumOver(failedSearchCounters, (name) => search.countOrZero(name));
  const commands = [
    buildRow("search", search.count("query_total"), searchMs, failedSearches),
    buildRow(
      "index",
      indexing.count("index_total"),
      indexing.count("index_time_in_millis"),
      indexing.count("index_failed"),
    ),
    buildRow("delete", indexing.count("delete_total"), indexing.count("delete_time_in_millis"), 0),
    buildRow("get", get.count("total"), get.count("time_in_millis"), 0),
  ];
  return {
    commands,
    countsFailedSearches: failedSearchCounters.some((name) => search.countOrNull(name) !== null),
    primaryBytes: node.object("indexing_pressure").object("memory").object("total").number("primary_in_bytes"),
    writeTaskCount: node.object("thread_pool").object("write").count("completed"),
    appliedCount: sumOver(["index_total", "index_failed", "delete_total", "noop_update_total"], (name) =>
      indexing.count(name),
    ),
  };
}

function buildRow(name: string, succeeded: number, busyMs: number, failed: number): OperationWork {
  return { kind: "command", name, requests: succeeded + failed, busyMs, failed };
}
