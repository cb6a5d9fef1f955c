// What every node is asked about itself.
import type { JsonFieldReader } from "../../../remote/probe/parse/json";
import { ParseError } from "../../../remote/probe/probe";
import { listEntries, parseBody, readFlatSettings } from "./response";
import { type ShardWork, readShardWork, workFields } from "./work";

export interface NodeIdentity {
  readonly id: string;
  readonly name: string;
  readonly version: string;
  readonly roles: readonly string[];
  readonly attributes: ReadonlyMap<string, string>;
  readonly transportAddress: string;
  readonly host: string;
  readonly ip: string;
}

export const identityPath = `/_nodes/_local/process?filter_path=${listNodeFields("name,version,roles,attributes,transport_address,host,ip")}`;

function listNodeFields(names: string): string {
  return names.replaceAll(/[^,]+/g, "nodes.*.$&");
}

/** A node that cannot gather its own figures, as when a circuit breaker trips, lists no node. */
export function readOwnNode(what: string, text: string): readonly [string, JsonFieldReader] {
  const [own] = listEntries(parseBody(what, text).objectOrNull("nodes"));
  if (own === undefined) throw new ParseError(what, text);
  return own;
}

/** `{"nodes":{"ZkwMgO7IRUqGdxf65YkP8A":{"name":"es1","version":"7.17.28","roles":["data","master"],"attributes":{"zone":"a"},…}}}` */
export function parseIdentity(text: string): NodeIdentity {
  const [id, node] = readOwnNode("the node's identity", text);
  return {
    id,
    name: node.text("name"),
    version: node.text("version"),
    roles: node.texts("roles"),
    attributes: readFlatSettings(node.objectOrNull("attributes")),
    transportAddress: node.text("transport_address"),
    host: node.text("host"),
    ip: node.text("ip"),
  };
}

/** The last cluster state that a node has applied. */
export interface ClusterView {
  readonly clusterName: string;
  /** Null until the node has joined a cluster since its start. */
  readonly clusterUuid: string | null;
  readonly stateVersion: number;
  readonly masterId: string | null;
  readonly term: number;
  readonly voterIds: readonly string[];
  readonly exclusions: readonly { readonly id: string; readonly name: string }[];
  readonly blockIds: readonly string[];
}

/** A pattern that matches no index keeps the node from serializing every mapping, only for the filter to drop it. */
export const viewPath =
  "/_cluster/state/version,master_node,cluster_manager_node,metadata,blocks/no-index*?local=true" +
  "&filter_path=cluster_name,cluster_uuid,version,master_node,cluster_manager_node,blocks.global,metadata.cluster_coordination";

/**
 * ```
 * {"cluster_name":"lab","cluster_uuid":"JkZGvkQgTxKeqIn_RhmN9w","version":45,"master_node":null,
 *  "blocks":{"global":{"2":{"description":"no master",…}}},
 *  "metadata":{"cluster_coordination":{"term":2,"last_committed_config":["uVxl…","ZkwM…"],"voting_config_exclusions":[]}}}
 * ```
 */
export function parseView(text: string): ClusterView {
  const body = parseBody("the node's view of the cluster", text);
  const coordination = body.object("metadata").object("cluster_coordination");
  const clusterUuid = body.text("cluster_uuid");
  return {
    clusterName: body.text("cluster_name"),
    clusterUuid: clusterUuid === "_na_" ? null : clusterUuid,
    stateVersion: body.count("version"),
    masterId: body.textOrNull("master_node") ?? body.textOrNull("cluster_manager_node"),
    term: coordination.count("term"),
    voterIds: coordination.texts("last_committed_config"),
    exclusions: coordination
      .objects("voting_config_exclusions")
      .map((one) => ({ id: one.text("node_id"), name: one.text("node_name") })),
    blockIds: body.objectOrNull("blocks")?.objectOrNull("global")?.names() ?? [],
  };
}

export interface DataPath {
  readonly path: string;
  readonly totalBytes: number;
  readonly freeBytes: number;
}

export interface NodeStats {
  readonly uptimeMs: number;
  readonly heapMaxBytes: number;
  /** The share of the old generation that is in use. Unlike the whole heap, it does not fill up between collections. */
  readonly heapPressure: number;
  readonly collectionMs: number;
  /** Null where the operating system does not report it. */
  readonly cpuRatio: number | null;
  readonly openFiles: number;
  readonly maxFiles: number;
  readonly dataPaths: readonly DataPath[];
  readonly storeBytes: number;
  readonly indexedCount: number;
  readonly searchCount: number;
  readonly work: ShardWork | null;
  readonly scrollCount: number;
  readonly queuedCount: number;
  /** The HTTP connections since the node started. */
  readonly acceptedCount: number | undefined;
  /** By thread pool, since the node started. Writes that were refused for their memory count as `indexing_pressure`. */
  readonly rejections: ReadonlyMap<string, number>;
  readonly breakerTrips: ReadonlyMap<string, number>;
}

export const statsPath = `/_nodes/_local/stats/jvm,process,fs,http,thread_pool,breaker,indexing_pressure,indices/store,indexing,search,get?filter_path=${listNodeFields(
  "jvm.uptime_in_millis,jvm.mem.heap_*_in_bytes,jvm.mem.pools.old,jvm.gc.**.collection_time_in_millis," +
    "process.*_descriptors,process.cpu.percent,fs.data.path,fs.data.total_in_bytes,fs.data.available_in_bytes," +
    "thread_pool.write*,thread_pool.search.queue,thread_pool.search.rejected,thread_pool.get.rejected,breakers.*.tripped," +
    "indexing_pressure.memory.total.*_rejections,indices.store.size_in_bytes,indices.search.scroll_current," +
    "http.total_opened," +
    workFields,
)}`;

export function parseStats(text: string): NodeStats {
  const [, node] = readOwnNode("the node's statistics", text);
  const [jvm, process, indices] = [node.object("jvm"), node.object("process"), node.object("indices")];
  const pools = listEntries(node.object("thread_pool"));
  const cpuPercent = process.object("cpu").number("percent");
  return {
    uptimeMs: jvm.count("uptime_in_millis"),
    heapMaxBytes: jvm.object("mem").count("heap_max_in_bytes"),
    heapPressure: readHeapPressure(jvm.object("mem")),
    collectionMs: sumPauses(jvm.object("gc").object("collectors")),
    cpuRatio: cpuPercent < 0 ? null : cpuPercent / 100,
    openFiles: process.number("open_file_descriptors"),
    maxFiles: process.number("max_file_descriptors"),
    dataPaths: node
      .object("fs")
      .objects("data")
      .map((one) => ({
        path: one.text("path"),
        totalBytes: one.number("total_in_bytes"),
        freeBytes: one.number("available_in_bytes"),
      })),
    storeBytes: indices.object("store").count("size_in_bytes"),
    indexedCount: indices.object("indexing").count("index_total"),
    searchCount: indices.object("search").count("query_total"),
    work: readShardWork(node),
    acceptedCount: node.objectOrNull("http")?.count("total_opened"),
    scrollCount: indices.object("search").count("scroll_current"),
    queuedCount: pools.reduce((sum, [, pool]) => sum + pool.countOrZero("queue"), 0),
    rejections: new Map([
      ...pools.map(([name, pool]) => [name, pool.count("rejected")] as const),
      ["indexing_pressure", sumRejections(node.object("indexing_pressure").object("memory").object("total"))],
    ]),
    breakerTrips: new Map(listEntries(node.object("breakers")).map(([name, one]) => [name, one.count("tripped")])),
  };
}

/** A collector without generations has no old pool. */
function readHeapPressure(memory: JsonFieldReader): number {
  const old = memory.objectOrNull("pools")?.objectOrNull("old");
  return old != null && old.number("max_in_bytes") > 0
    ? old.count("used_in_bytes") / old.count("max_in_bytes")
    : memory.count("heap_used_in_bytes") / memory.count("heap_max_in_bytes");
}

/** Other collectors, such as `G1 Concurrent GC`, work beside the application. */
function sumPauses(collectors: JsonFieldReader): number {
  return ["young", "old"].reduce(
    (sum, name) => sum + (collectors.objectOrNull(name)?.count("collection_time_in_millis") ?? 0),
    0,
  );
}

function sumRejections(counters: JsonFieldReader): number {
  return counters
    .names()
    .filter((name) => name.endsWith("_rejections"))
    .reduce((sum, name) => sum + counters.count(name), 0);
}

/** The server leaves out secure settings, and those that it marks as sensitive. */
export const nodeSettingsPath = "/_nodes/_local/settings?flat_settings=true&filter_path=nodes.*.settings";

/** `{"nodes":{"ZkwM…":{"settings":{"cluster.name":"lab","path.repo":["/mnt/shared"]}}}}` */
export function parseNodeSettings(text: string): ReadonlyMap<string, string> {
  return readFlatSettings(readOwnNode("the node's settings", text)[1].object("settings"));
}
