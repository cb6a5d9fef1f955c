import { parseJsonObject, type JsonObject } from "../../probe/parse/json";
import { requireField } from "../../probe/parse/optional";
import { ParseError } from "../../probe/probe";
import type { Replication, RingNode } from "./ring";
import { spanOf, type TokenSpan } from "./subranges";

/** A node as it tells of itself, or as another tells of it. */
export interface ToldNode extends RingNode {
  readonly release: string;
  readonly schema: string | null;
  /** Where it listens for clients. */
  readonly clientAddress: string;
}

export interface LocalNode extends ToldNode {
  readonly clusterName: string;
  readonly partitioner: string;
}

/** The rows of a `SELECT JSON`. */
export function rowsOf(what: string, text: string): readonly JsonObject[] {
  return parseJsonObject(what, `{"rows":${text}}`).objects("rows");
}

/** `2026-12-17 16:47:41.748Z` */
export function instantIn(row: JsonObject, name: string): number | null {
  const text = row.textOrNull(name);
  if (text === null) return null;
  const moment = Date.parse(text.replace(" ", "T"));
  if (Number.isNaN(moment)) throw new ParseError(name, text);
  return moment;
}

const nodeColumns = "host_id, data_center, rack, release_version, schema_version, tokens";

export const localStatement = `SELECT JSON cluster_name, partitioner, broadcast_address, broadcast_port, rpc_address, ${nodeColumns} FROM system.local`;

export const peersStatement = `SELECT JSON peer, peer_port, native_address, ${nodeColumns} FROM system.peers_v2`;

function toldNode(row: JsonObject, address: string, port: string, client: string): ToldNode {
  const tokens = row.texts("tokens");
  const odd = tokens.find((token) => !/^-?\d{1,39}$/.test(token));
  if (odd !== undefined) throw new ParseError("a token", odd);
  const hostId = row.text("host_id");
  // It may become an argument of `nodetool removenode`, which also takes `force` there.
  if (!/^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/.test(hostId))
    throw new ParseError("the identity of a node", hostId);
  return {
    hostId,
    address: `${row.text(address)}:${row.count(port)}`,
    dataCentre: row.text("data_center"),
    rack: row.text("rack"),
    tokens,
    release: row.textOrNull("release_version") ?? "",
    schema: row.textOrNull("schema_version"),
    clientAddress: row.textOrNull(client) ?? "",
  };
}

/**
 * ```
 * [{"cluster_name": "lab", "partitioner": "org.apache.cassandra.dht.Murmur3Partitioner", "broadcast_address": "10.0.0.31",
 *   "broadcast_port": 7000, "host_id": "0daee56d-…", "data_center": "dc1", "rack": "rack1", "tokens": ["-2305843009213693958"], …}]
 * ```
 */
export function parseLocal(text: string): LocalNode {
  const what = "what the node tells of itself";
  const [row] = rowsOf(what, text);
  if (row === undefined) throw new ParseError(what, text);
  return {
    ...toldNode(row, "broadcast_address", "broadcast_port", "rpc_address"),
    clusterName: row.text("cluster_name"),
    partitioner: row.text("partitioner").replace(/^.*\./, ""),
  };
}

/** A row whose node has not told its identity yet is left out: it is just being met (5.0). */
export function parsePeers(text: string): readonly ToldNode[] {
  const what = "the other nodes";
  return rowsOf(what, text)
    .map((row) =>
      ["host_id", "data_center", "rack", "tokens"].reduce((checked, name) => requireField(what, checked, name), row),
    )
    .filter(
      (row) =>
        row.textOrNull("host_id") !== null && row.textOrNull("data_center") !== null && row.textOrNull("rack") !== null,
    )
    .map((row) => toldNode(row, "peer", "peer_port", "native_address"));
}

/** What a node has heard of another, or of itself. */
export interface Gossip {
  readonly address: string;
  /** Grows with each start. */
  readonly generation: number;
  /** Grows each second, as long as the node lives and word of it arrives. */
  readonly heartbeat: number;
  /** `NORMAL`, `BOOT`, `LEAVING`, `shutdown`; goes on saying `NORMAL` of a dead one (4.1, 5.0). Empty where nothing is told. */
  readonly status: string;
  readonly hostId: string | null;
  readonly schema: string | null;
  readonly loadBytes: number | null;
}

/** `[{"address": "10.0.0.31", "port": 7000, "generation": 1797525871, "heartbeat": 979, "status_with_port": "NORMAL,-230584…", "load": "187417.0", …}]` */
export function parseGossip(text: string): readonly Gossip[] {
  return rowsOf("what was heard of the nodes", text).map((row) => {
    const load = Number(row.textOrNull("load") ?? Number.NaN);
    return {
      address: addressOf(row),
      generation: row.count("generation"),
      heartbeat: row.count("heartbeat"),
      status: (row.textOrNull("status_with_port") ?? row.textOrNull("status") ?? "").replace(/,.*$/, ""),
      hostId: row.textOrNull("host_id"),
      schema: row.textOrNull("schema"),
      loadBytes: Number.isFinite(load) ? load : null,
    };
  });
}

function addressOf(row: JsonObject): string {
  return `${row.text("address")}:${row.count("port")}`;
}

/** A node's connections to another. */
export interface Link {
  readonly address: string;
  readonly connections: number;
  /** Messages that were given up before they left: too old, or too many. */
  readonly droppedOut: number;
}

export function parseOutbound(text: string): readonly Link[] {
  return rowsOf("the connections to other nodes", text).map((row) => ({
    address: addressOf(row),
    connections: row.count("active_connections"),
    droppedOut: row.count("expired_count") + row.count("overload_count"),
  }));
}

export interface Inbound {
  readonly address: string;
  /** Messages that were too old to be worth an answer when their turn came. */
  readonly dropped: number;
}

export function parseInbound(text: string): readonly Inbound[] {
  return rowsOf("the connections from other nodes", text).map((row) => ({
    address: addressOf(row),
    dropped: row.count("expired_count"),
  }));
}

export interface Pool {
  readonly name: string;
  readonly limit: number;
  readonly active: number;
  readonly waiting: number;
  readonly done: number;
  /** Since the node started. */
  readonly blocked: number;
}

export function parsePools(text: string): readonly Pool[] {
  return rowsOf("the thread pools", text).map((row) => ({
    name: row.text("name"),
    limit: row.count("active_tasks_limit"),
    active: row.count("active_tasks"),
    waiting: row.count("pending_tasks"),
    done: row.count("completed_tasks"),
    blocked: row.count("blocked_tasks_all_time"),
  }));
}

/** Writes that a node keeps for another that did not take them. */
export interface Hints {
  readonly hostId: string;
  readonly address: string;
  readonly files: number;
  readonly oldest: number | null;
}

export function parseHints(text: string): readonly Hints[] {
  return rowsOf("the hints", text).map((row) => ({
    hostId: row.text("host_id"),
    address: row.textOrNull("address") === null ? "" : addressOf(row),
    files: row.count("files"),
    oldest: instantIn(row, "oldest"),
  }));
}

/** A compaction, cleanup or the like that runs. */
export interface Task {
  readonly table: string;
  readonly kind: string;
  readonly done: number;
  readonly total: number;
}

export function parseTasks(text: string): readonly Task[] {
  return rowsOf("the running compactions", text).map((row) => ({
    table: `${row.text("keyspace_name")}.${row.text("table_name")}`,
    kind: row.text("kind"),
    done: row.count("progress"),
    total: row.count("total"),
  }));
}

export interface Keyspace {
  readonly name: string;
  readonly replication: Replication;
}

/** `{"keyspace_name": "shop", "replication": {"class": "org.apache.cassandra.locator.NetworkTopologyStrategy", "dc1": "3"}}` */
export function parseKeyspaces(text: string): readonly Keyspace[] {
  return rowsOf("the keyspaces", text).map((row) => {
    const name = row.text("keyspace_name");
    // Cassandra takes no others, and this one may become an argument of nodetool.
    if (!/^\w+$/.test(name)) throw new ParseError("the name of a keyspace", name);
    return { name, replication: replicationOf(row.object("replication")) };
  });
}

function replicationOf(row: JsonObject): Replication {
  const name = row.text("class").replace(/^.*\./, "");
  /** `3/1` is three copies, one of them for a while only. */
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

export interface Table {
  readonly keyspace: string;
  readonly table: string;
  /** How long a deletion is remembered; after that nothing tells a copy that missed it. */
  readonly graceMs: number;
  /** Null where its identity does not tell when it was made. */
  readonly createdAt: number | null;
}

export function parseTables(text: string): readonly Table[] {
  return rowsOf("the tables", text).map((row) => ({
    keyspace: row.text("keyspace_name"),
    table: row.text("table_name"),
    graceMs: row.count("gc_grace_seconds") * 1000,
    createdAt: momentOf(row.text("id")),
  }));
}

/** A UUID of version 1 holds its moment, in tenths of microseconds since October 1582. */
export function momentOf(uuid: string): number | null {
  const found = /^([0-9a-f]{8})-([0-9a-f]{4})-1([0-9a-f]{3})-/.exec(uuid);
  if (found === null) return null;
  const ticks = BigInt(`0x${found[3] ?? ""}${found[2] ?? ""}${found[1] ?? ""}`);
  return Number((ticks - 0x01b21dd213814000n) / 10_000n);
}

/** A repair that was begun from this node since it started. */
export interface Repair {
  readonly keyspace: string;
  readonly tables: readonly string[];
  readonly startedAt: number;
  readonly isDone: boolean;
  readonly hasSucceeded: boolean;
  readonly problem: string | null;
  readonly ranges: readonly TokenSpan[];
  /** Not incremental. */
  readonly isFull: boolean;
  /** Nodes that took part, this one too. */
  readonly copies: number;
  /** Of all copies of its ranges; not a preview, nor of some hosts alone, nor one that passes over those that are down. */
  readonly isWhole: boolean;
}

export function parseRepairs(text: string): readonly Repair[] {
  return rowsOf("the repairs", text).map((row) => ({
    keyspace: row.textOrNull("keyspace_name") ?? "",
    tables: row.texts("table_names"),
    startedAt: instantIn(row, "state_init_timestamp") ?? 0,
    isDone: row.flag("completed"),
    hasSucceeded: row.textOrNull("status") === "success",
    problem: row.textOrNull("failure_cause"),
    ranges: row.texts("options_ranges").map(spanOf),
    // `options_incremental` is never filled in (4.1, 5.0).
    isFull: row.textOrNull("type") === "full",
    copies: row.texts("participants").length + 1,
    isWhole:
      row.textOrNull("options_preview_kind") === "NONE" &&
      !row.flag("options_force_repair") &&
      [...row.texts("options_data_centers"), ...row.texts("options_hosts")].length === 0,
  }));
}

export interface Options {
  /** For a node that is away longer no more hints are kept; null where this version does not tell. */
  readonly hintWindowMs: number | null;
  readonly hasLogins: boolean;
}

const spansMs: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** `[{"name": "max_hint_window", "value": "3h"}, {"name": "authenticator", "value": null}]`; null is its own default, which lets everybody in. */
export function parseOptions(text: string): Options {
  const values = new Map(rowsOf("the settings", text).map((row) => [row.text("name"), row.textOrNull("value") ?? ""]));
  const [, amount, unit = "ms"] = /^(\d+)(ms|s|m|h|d)?$/.exec(values.get("max_hint_window") ?? "") ?? [];
  return {
    hintWindowMs: amount === undefined ? null : Number(amount) * (spansMs[unit] ?? 1),
    hasLogins: ["authenticator", "authenticator.class_name"]
      .map((name) => values.get(name) ?? "")
      .some((name) => name !== "" && !name.includes("AllowAllAuthenticator")),
  };
}
