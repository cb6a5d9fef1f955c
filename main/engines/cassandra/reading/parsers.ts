import { parseJsonObject, type JsonFieldReader } from "../../../remote/probe/parse/json";
import { requireField } from "../../../remote/probe/parse/optional";
import { ParseError } from "../../../remote/probe/probe";
import type { KeyspaceReplication, RingNode } from "../model/ring";
import { parseTokenSpan, type TokenSpan } from "../model/repair/subranges";

/** A node as reported by `system.local` on the node itself or by `system.peers_v2` on another node. */
export interface RingNodeDetails extends RingNode {
  readonly release: string;
  readonly schema: string | null;
  /** The address on which the node accepts client connections. */
  readonly clientAddress: string;
}

export interface LocalNode extends RingNodeDetails {
  readonly clusterName: string;
  readonly partitioner: string;
}

/** Parses the rows returned by a `SELECT JSON` statement. */
export function parseJsonRows(what: string, text: string): readonly JsonFieldReader[] {
  return parseJsonObject(what, `{"rows":${text}}`).objects("rows");
}

/** Reads a timestamp column such as `2026-12-17 16:47:41.748Z` as milliseconds since the epoch. */
export function readTimestamp(row: JsonFieldReader, name: string): number | null {
  const text = row.textOrNull(name);
  if (text === null) return null;
  const timestampMs = Date.parse(text.replace(" ", "T"));
  if (Number.isNaN(timestampMs)) throw new ParseError(name, text);
  return timestampMs;
}

const nodeColumns = "host_id, data_center, rack, release_version, schema_version, tokens";

// The fallback statements are for Cassandra 3.11, which has no port columns and no `system.peers_v2`.
export const systemLocalQuery = {
  statement: `SELECT JSON cluster_name, partitioner, broadcast_address, broadcast_port, rpc_address, ${nodeColumns} FROM system.local`,
  fallbackStatement: `SELECT JSON cluster_name, partitioner, broadcast_address, rpc_address, ${nodeColumns} FROM system.local`,
};

export const systemPeersQuery = {
  statement: `SELECT JSON peer, peer_port, native_address, ${nodeColumns} FROM system.peers_v2`,
  fallbackStatement: `SELECT JSON peer, rpc_address AS native_address, ${nodeColumns} FROM system.peers`,
};

const defaultStoragePort = 7000;

function parseNodeRow(row: JsonFieldReader, address: string, port: number, client: string): RingNodeDetails {
  const tokens = row.texts("tokens");
  const invalidToken = tokens.find((token) => !/^-?\d{1,39}$/.test(token));
  if (invalidToken !== undefined) throw new ParseError("a token", invalidToken);
  const hostId = row.text("host_id");
  // Accept only a UUID as host ID. The ID is passed to `nodetool removenode`, where a value such as `force` would run a
  // different command.
  if (!/^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/.test(hostId))
    throw new ParseError("the identity of a node", hostId);
  return {
    hostId,
    address: `${row.text(address)}:${port}`,
    dataCentre: row.text("data_center"),
    rack: row.text("rack"),
    tokens,
    release: row.textOrNull("release_version") ?? "",
    schema: row.textOrNull("schema_version"),
    clientAddress: row.textOrNull(client) ?? "",
  };
}

/**
 * Parses a node's identity and tokens from its `system.local` row:
 * ```
 * [{"cluster_name": "lab", "partitioner": "org.apache.cassandra.dht.Murmur3Partitioner", "broadcast_address": "10.0.0.31",
 *  "broadcast_port": 7000, "host_id": "0daee56d-…", "data_center": "dc1", "rack": "rack1", "tokens": ["-2305843009213693958"], …}]
 * ```
 */
export function parseSystemLocal(text: string, storagePort = defaultStoragePort): LocalNode {
  const what = "the node's status";
  const [row] = parseJsonRows(what, text);
  if (row === undefined) throw new ParseError(what, text);
  requireField(what, row, "schema_version");
  return {
    ...parseNodeRow(row, "broadcast_address", row.countOrNull("broadcast_port") ?? storagePort, "rpc_address"),
    clusterName: row.text("cluster_name"),
    partitioner: row.text("partitioner").replace(/^.*\./, ""),
  };
}

/**
 * Parses `system.peers_v2`. Skips rows without a host ID, data centre or rack, which Cassandra 5.0 returns for a newly
 * discovered peer.
 */
export function parsePeers(text: string, storagePort = defaultStoragePort): readonly RingNodeDetails[] {
  const what = "the other nodes";
  return parseJsonRows(what, text)
    .map((row) =>
      ["host_id", "data_center", "rack", "tokens"].reduce((checked, name) => requireField(what, checked, name), row),
    )
    .filter(
      (row) =>
        row.textOrNull("host_id") !== null && row.textOrNull("data_center") !== null && row.textOrNull("rack") !== null,
    )
    .map((row) => parseNodeRow(row, "peer", row.countOrNull("peer_port") ?? storagePort, "native_address"));
}

/** The gossip state that a node holds for a peer or for itself. */
export interface GossipState {
  readonly address: string;
  /** The gossip generation number, which increases each time the node starts. */
  readonly generation: number;
  /** The gossip heartbeat counter, which increases every second while the node is alive and reachable. */
  readonly heartbeat: number;
  /**
   * The gossip status, such as `NORMAL`, `BOOT`, `LEAVING` or `shutdown`; empty if not reported. Remains `NORMAL` for a
   * dead node (4.1, 5.0).
   */
  readonly status: string;
  readonly hostId: string | null;
  readonly schema: string | null;
  readonly loadBytes: number | null;
  /** `SPACIOUS`, `STUFFED` or `FULL`, if the disk usage guardrail of 4.1 and later is on. */
  readonly diskUsage: string | undefined;
  /** The verdict of the node's failure detector. Only JMX reports it. */
  readonly isAlive?: boolean;
}

/**
 * Parses the rows of `system_views.gossip_info`:
 * `[{"address": "10.0.0.31", "port": 7000, "generation": 1797525871, "heartbeat": 979, "status_with_port":
 * "NORMAL,-230584…", "load": "187417.0", …}]`
 */
export function parseGossip(text: string): readonly GossipState[] {
  return parseJsonRows("the nodes' gossip state", text).map((row) => {
    const load = Number(row.textOrNull("load") ?? Number.NaN);
    return {
      address: readAddress(row),
      generation: row.count("generation"),
      // A peer that has been down since this node started has the heartbeat -1.
      heartbeat: row.number("heartbeat"),
      status: (row.textOrNull("status_with_port") ?? row.textOrNull("status") ?? "").replace(/,.*$/, ""),
      hostId: row.textOrNull("host_id"),
      schema: row.textOrNull("schema"),
      diskUsage: row.textOrNull("disk_usage") ?? undefined,
      loadBytes: Number.isFinite(load) ? load : null,
    };
  });
}

function readAddress(row: JsonFieldReader): string {
  return `${row.text("address")}:${row.count("port")}`;
}

/** A node's outbound connections to one peer. */
export interface OutboundConnection {
  readonly address: string;
  readonly connections: number;
  /** The number of messages dropped before sending, because they expired or the connection was overloaded. */
  readonly droppedOut: number;
}

export function parseOutboundConnections(text: string): readonly OutboundConnection[] {
  return parseJsonRows("the connections to other nodes", text).map((row) => ({
    address: readAddress(row),
    connections: row.count("active_connections"),
    droppedOut: row.count("expired_count") + row.count("overload_count"),
  }));
}

export interface InboundConnection {
  readonly address: string;
  /** The number of received messages that expired before they could be processed. */
  readonly dropped: number;
}

export function parseInboundConnections(text: string): readonly InboundConnection[] {
  return parseJsonRows("the connections from other nodes", text).map((row) => ({
    address: readAddress(row),
    dropped: row.count("expired_count"),
  }));
}

export interface ThreadPoolStats {
  readonly name: string;
  readonly limit: number;
  readonly waiting: number;
  readonly done: number;
}

export function parseThreadPools(text: string): readonly ThreadPoolStats[] {
  return parseJsonRows("the thread pools", text).map((row) => ({
    name: row.text("name"),
    limit: row.count("active_tasks_limit"),
    waiting: row.count("pending_tasks"),
    done: row.count("completed_tasks"),
  }));
}

/** The hints (undelivered writes) that a node stores for one peer. */
export interface PendingHints {
  readonly hostId: string;
  readonly address: string;
  readonly files: number;
  readonly oldest: number | null;
}

export function parseHints(text: string): readonly PendingHints[] {
  return parseJsonRows("the hints", text).map((row) => ({
    hostId: row.text("host_id"),
    address: row.textOrNull("address") === null ? "" : readAddress(row),
    files: row.count("files"),
    oldest: readTimestamp(row, "oldest"),
  }));
}

/** A running compaction, cleanup or similar SSTable task. */
export interface CompactionTask {
  readonly table: string;
  readonly kind: string;
  readonly done: number;
  readonly total: number;
}

export function parseCompactionTasks(text: string): readonly CompactionTask[] {
  return parseJsonRows("the running compactions", text).map((row) => ({
    table: `${row.text("keyspace_name")}.${row.text("table_name")}`,
    kind: row.text("kind"),
    done: row.count("progress"),
    total: row.count("total"),
  }));
}

export interface Keyspace {
  readonly name: string;
  readonly replication: KeyspaceReplication;
}

/**
 * Parses each keyspace's name and replication settings from rows such as:
 * `{"keyspace_name": "shop", "replication": {"class": "org.apache.cassandra.locator.NetworkTopologyStrategy", "dc1":
 * "3"}}`
 */
export function parseKeyspaces(text: string): readonly Keyspace[] {
  return parseJsonRows("the keyspaces", text).map((row) => {
    const name = row.text("keyspace_name");
    // Cassandra allows only word characters in a keyspace name. Validate the name, because it may be passed to
    // nodetool.
    if (!/^\w+$/.test(name)) throw new ParseError("the name of a keyspace", name);
    return { name, replication: parseReplication(row.object("replication")) };
  });
}

function parseReplication(row: JsonFieldReader): KeyspaceReplication {
  const name = row.text("class").replace(/^.*\./, "");
  /** A replication factor of `3/1` means three replicas, one of which is transient. */
  const copies = (key: string): number => {
    const value = row.text(key);
    if (!/^\d+(?:\/\d+)?$/.test(value)) throw new ParseError(`the copies in ${key}`, value);
    return Number.parseInt(value, 10);
  };
  switch (name) {
    case "SimpleStrategy":
      return { kind: "simple", copies: copies("replication_factor") };
    case "NetworkTopologyStrategy": {
      const centres = row.names().filter((key) => key !== "class");
      return { kind: "by-data-centre", copies: new Map(centres.map((centre) => [centre, copies(centre)])) };
    }
    case "LocalStrategy":
      return { kind: "local" };
    default:
      return { kind: "other", name };
  }
}

export interface CassandraTable {
  readonly keyspace: string;
  readonly table: string;
  /**
   * How long tombstones are kept (`gc_grace_seconds`). A replica that misses a deletion for longer never learns of it.
   */
  readonly graceMs: number;
  /** The creation time, or null if the table ID is not a time-based UUID. */
  readonly createdAt: number | null;
}

export function parseTables(text: string): readonly CassandraTable[] {
  return parseJsonRows("the tables", text).map((row) => ({
    keyspace: row.text("keyspace_name"),
    table: row.text("table_name"),
    graceMs: row.count("gc_grace_seconds") * 1000,
    createdAt: parseUuidTimestamp(row.text("id")),
  }));
}

/**
 * Returns the timestamp of a version 1 UUID in epoch milliseconds. The UUID counts 100 ns intervals since October 1582.
 */
function parseUuidTimestamp(uuid: string): number | null {
  const found = /^([0-9a-f]{8})-([0-9a-f]{4})-1([0-9a-f]{3})-/.exec(uuid);
  if (found === null) return null;
  const ticks = BigInt(`0x${found[3] ?? ""}${found[2] ?? ""}${found[1] ?? ""}`);
  return Number((ticks - 0x01b21dd213814000n) / 10_000n);
}

/** A repair that this node has coordinated since it started. */
export interface CassandraRepair {
  readonly keyspace: string;
  readonly tables: readonly string[];
  readonly startedAt: number;
  readonly isDone: boolean;
  readonly hasSucceeded: boolean;
  readonly problem: string | null;
  readonly ranges: readonly TokenSpan[];
  /** True for a full repair, false for an incremental repair. */
  readonly isFull: boolean;
  /** The number of participating nodes, including the coordinator. */
  readonly copies: number;
  /**
   * True if the repair covered all replicas of its ranges: it was not a preview, was not limited to some hosts or data
   * centres, and did not skip down nodes.
   */
  readonly isComplete: boolean;
}

export function parseRepairs(text: string): readonly CassandraRepair[] {
  return parseJsonRows("the repairs", text).map((row) => ({
    keyspace: row.textOrNull("keyspace_name") ?? "",
    tables: row.texts("table_names"),
    startedAt: readTimestamp(row, "state_init_timestamp") ?? 0,
    isDone: row.flag("completed"),
    hasSucceeded: row.textOrNull("status") === "success",
    problem: row.textOrNull("failure_cause"),
    ranges: row.texts("options_ranges").map(parseTokenSpan),
    // Use the `type` column, because Cassandra 4.1 and 5.0 never fill in `options_incremental`.
    isFull: row.textOrNull("type") === "full",
    copies: row.texts("participants").length + 1,
    isComplete:
      row.textOrNull("options_preview_kind") === "NONE" &&
      !row.flag("options_force_repair") &&
      [...row.texts("options_data_centers"), ...row.texts("options_hosts")].length === 0,
  }));
}

export interface CassandraNodeConfigValues {
  /**
   * The `max_hint_window` setting: how long hints are stored for a node that is down. Null if this Cassandra version
   * does not report it.
   */
  readonly hintWindowMs: number | null;
  readonly hasLogins: boolean;
  /** Null if `broadcast_rpc_address` is not set, in which case the node advertises `rpc_address`. */
  readonly broadcastRpcAddress: string | null;
  /** `tombstone_failure_threshold`. It is not read over JMX. */
  readonly maxTombstones?: number | undefined;
}

const msPerUnit: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/**
 * Parses settings such as `[{"name": "max_hint_window", "value": "3h"}, {"name": "authenticator", "value": null}]`. A
 * null authenticator is Cassandra's default, which requires no login.
 */
export function parseCassandraNodeConfigValues(text: string): CassandraNodeConfigValues {
  const values = new Map(
    parseJsonRows("the settings", text).map((row) => [row.text("name"), row.textOrNull("value") ?? ""]),
  );
  const [, amount, unit = "ms"] =
    /^(\d+)(ms|s|m|h|d)?$/.exec(values.get("max_hint_window") ?? values.get("max_hint_window_in_ms") ?? "") ?? [];
  return {
    hintWindowMs: amount === undefined ? null : Number(amount) * (msPerUnit[unit] ?? 1),
    broadcastRpcAddress: values.get("broadcast_rpc_address") || null,
    maxTombstones: Number(values.get("tombstone_failure_threshold")) || undefined,
    hasLogins: ["authenticator", "authenticator.class_name"]
      .map((name) => values.get(name) ?? "")
      .some((name) => name !== "" && !name.includes("AllowAllAuthenticator")),
  };
}
