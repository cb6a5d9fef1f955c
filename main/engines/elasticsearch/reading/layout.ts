// The cluster's nodes, shards and index blocks, as the master knows them.
import type { JsonFieldReader } from "../../../remote/probe/parse/json";
import { listEntries, parseBody, readFlatSettings } from "./response";

export interface ListedNode {
  readonly id: string;
  readonly name: string;
  readonly transportAddress: string;
  /** Null in versions that do not list them. */
  readonly roles: readonly string[] | null;
}

export interface ShardCopy {
  readonly isPrimary: boolean;
  /** `STARTED`, `RELOCATING`, `INITIALIZING` or `UNASSIGNED`. */
  readonly state: string;
  readonly nodeId: string | null;
  /** Set until the copy has started. */
  readonly waiting: { readonly reason: string; readonly status: string; readonly failedAttempts: number } | null;
}

export interface Shard {
  readonly index: string;
  readonly number: number;
  readonly copies: readonly ShardCopy[];
}

export interface Layout {
  readonly nodes: ReadonlyMap<string, ListedNode>;
  readonly shards: readonly Shard[];
  /** The IDs of the blocks on each index that has any. */
  readonly blocks: ReadonlyMap<string, readonly string[]>;
}

/** The IDs of the server's blocks. */
export const blockIds = {
  stateNotRecovered: "1",
  closed: "4",
  indexReadOnly: "5",
  clusterReadOnly: "6",
  indexWrite: "8",
  /** Only OpenSearch has it. */
  createIndex: "10",
  diskFull: "12",
  clusterReadOnlyAllowDelete: "13",
  /** On an index, OpenSearch uses this ID for a mounted snapshot. */
  remoteIndex: "13",
} as const;

export const nodeListFilter = "nodes.*.name,nodes.*.transport_address,nodes.*.roles";

/** `_cat/shards` would wait for every node, and so for one that hangs. */
export const layoutPath =
  `/_cluster/state/nodes,blocks,routing_table?local=true&filter_path=${nodeListFilter},blocks.indices.*.*.retryable,` +
  ["state", "primary", "node", "reason", "allocation_status", "failed_attempts"]
    .map((field) => `routing_table.indices.*.shards.**.${field}`)
    .join(",");

/**
 * ```
 * {"blocks":{"indices":{"orders":{"8":{"retryable":false}}}},"nodes":{"ZkwM…":{"name":"es1","transport_address":"10.0.0.1:9300"}},
 *  "routing_table":{"indices":{"orders":{"shards":{"0":[{"state":"STARTED","primary":true,"node":"ZkwM…"},
 *   {"state":"UNASSIGNED","primary":false,"node":null,"unassigned_info":{"reason":"NODE_LEFT","allocation_status":"no_attempt"}}]}}}}}
 * ```
 */
export function parseLayout(text: string): Layout {
  const body = parseBody("the cluster's nodes and shards", text);
  const nodes = listEntries(body.object("nodes")).map(([id, node]): ListedNode => {
    const roles = node.has("roles") ? node.texts("roles") : null;
    return { id, name: node.text("name"), transportAddress: node.text("transport_address"), roles };
  });
  const indices = listEntries(body.objectOrNull("routing_table")?.object("indices"));
  const blocked = listEntries(body.objectOrNull("blocks")?.object("indices"));
  return {
    nodes: new Map(nodes.map((node) => [node.id, node])),
    shards: indices
      .toSorted(([one], [other]) => (one < other ? -1 : 1))
      .flatMap(([index, routing]) => readShards(index, routing.object("shards"))),
    blocks: new Map(blocked.map(([index, blocks]) => [index, blocks.names()])),
  };
}

function readShards(index: string, shards: JsonFieldReader): readonly Shard[] {
  return shards
    .names()
    .map((number) => ({ index, number: Number(number), copies: shards.objects(number).map(readCopy) }));
}

function readCopy(copy: JsonFieldReader): ShardCopy {
  const info = copy.objectOrNull("unassigned_info");
  return {
    isPrimary: copy.flag("primary"),
    state: copy.text("state"),
    nodeId: copy.textOrNull("node"),
    waiting: info && {
      reason: info.text("reason"),
      status: info.text("allocation_status"),
      failedAttempts: info.countOrZero("failed_attempts"),
    },
  };
}

export function buildIndexSettingsPath(names: readonly string[]): string {
  return `/_all/_settings/${names.join(",")}?expand_wildcards=all&flat_settings=true`;
}

const snapshotNameSetting = "index.store.snapshot.snapshot_name";

/** A lifecycle policy makes old indices read-only on purpose, and a mounted snapshot is read-only by nature. */
export const managedIndexSettings = ["index.lifecycle.name", "index.*.policy_id", snapshotNameSetting];

/** Lists the indices that have any of the requested settings: `{"logs-1":{"settings":{"index.lifecycle.name":"logs"}}}` */
export function parseIndicesWithSetting(text: string): ReadonlySet<string> {
  const indices = listEntries(parseBody("the settings of the indices", text));
  const isSet = (value: string): boolean => value !== "" && value !== "false";
  return new Set(
    indices.flatMap(([index, one]) =>
      [...readFlatSettings(one.objectOrNull("settings")).values()].some(isSet) ? index : [],
    ),
  );
}

/** `{"partial-logs-1":{"settings":{"index.store.snapshot.snapshot_name":"2026.12.01-logs-1"}}}` */
export function parseMountedIndices(text: string): ReadonlySet<string> {
  const indices = listEntries(parseBody("the settings of the indices", text));
  const mounted = indices.filter(([, one]) => readFlatSettings(one.objectOrNull("settings")).has(snapshotNameSetting));
  return new Set(mounted.map(([index]) => index));
}

export const writeWaitSetting = "index.write.wait_for_active_shards";

/** Returns `all` or a number for each index that has the setting: `{"orders":{"settings":{"index.write.wait_for_active_shards":"all"}}}` */
export function parseWriteWaits(text: string): ReadonlyMap<string, string> {
  const indices = listEntries(parseBody("the settings of the indices", text));
  return new Map(
    indices.map(([index, one]) => [index, readFlatSettings(one.objectOrNull("settings")).get(writeWaitSetting) ?? "1"]),
  );
}

export function isActive({ state }: ShardCopy): boolean {
  return state === "STARTED" || state === "RELOCATING";
}

export function formatShard({ index, number }: Pick<Shard, "index" | "number">): string {
  return `${index}[${number}]`;
}
