import { createMessage } from "../../../../contract/i18n/message";
import { parseJsonObject, type JsonFieldReader } from "../../../remote/probe/parse/json";
import { requireField } from "../../../remote/probe/parse/optional";
import { ParseError, ValueUnavailableError, type ZnodeCall } from "../../../remote/probe/probe";
import { parseJmxBeans } from "../../shared/hadoop/beans";
import { buildZnodeCall } from "../../shared/quorum/read-election";

export interface RequestOutcome {
  /** The server's own words if the request failed. */
  readonly error: string | null;
  /** Only a HiveServer2 tells its version, and only a metastore from Hive 3 on the ID of its database. */
  readonly version: string | null;
  readonly databaseId: string | null;
}

/** `{"version":"4.0.1"}`, `{"databaseId":"5b1e…"}` or `{"error":"Failed to open new session: …"}` */
export function parseRequestOutcome(text: string): RequestOutcome {
  const fields = parseJsonObject("the result of the request", text);
  return {
    error: fields.textOrNull("error"),
    version: fields.textOrNull("version"),
    databaseId: fields.textOrNull("databaseId"),
  };
}

export interface Sockets {
  readonly isListening: boolean;
  readonly clientCount: number;
}

/** `sockets 1 14`, or nothing if no process is visible. */
export function parseSockets(text: string): Sockets {
  if (text.trim() === "") throw new ValueUnavailableError(createMessage("probe/not-told"));
  const [, listening, connected] = /^sockets (\d+) (\d+)$/m.exec(text) ?? [];
  if (connected === undefined) throw new ParseError("the sockets", text);
  return { isListening: listening !== "0", clientCount: Number(connected) };
}

export interface OldGeneration {
  /** The share that was still in use after its last collection. */
  readonly ratio: number;
  readonly maxBytes: number;
}

/** `{"beans":[{"name":"java.lang:type=MemoryPool,name=PS Old Gen","CollectionUsage":{"max":179306496,"used":43122368},…` */
export function parseOldGeneration(text: string): OldGeneration {
  const pool = parseJmxBeans("the memory pools", text)
    .beansLike("")
    .find((bean) => /Old Gen|Tenured|ZHeap|Shenandoah/.test(bean.text("name")));
  if (pool === undefined) throw new ValueUnavailableError(createMessage("probe/not-told"));
  const maxBytes = pool.object("Usage").number("max");
  if (maxBytes <= 0) throw new ValueUnavailableError(createMessage("probe/not-told"));
  return { ratio: pool.object("CollectionUsage").number("used") / maxBytes, maxBytes };
}

export function buildRegistryCall(server: string, namespace: string): ZnodeCall {
  const path = `/${namespace.replace(/^\//, "")}`;
  return { ...buildZnodeCall(server, path), hashedPaths: [path] };
}

const noSuchNode = -101;

/**
 * Lists the `host:port` of each registered server.
 * ```
 * {"znodes":[{"path":"/hiveserver2","errors":[0,0,0],"hash":"…","children":["serverUri=hv2:10000;version=4.0.1;sequence=0000000000"]}]}
 * ```
 */
export function parseRegistry(text: string): readonly string[] {
  const what = "the registered servers";
  const [znode] = parseJsonObject(what, text).objects("znodes");
  const error = znode?.numbers("errors")[2];
  if (znode === undefined || error === undefined) throw new ParseError(what, text);
  if (error !== 0 && error !== noSuchNode)
    throw new ValueUnavailableError(createMessage("hive/znode-closed", { error }));
  return requireField(what, znode, "children")
    .texts("children")
    .flatMap((name) => /^serverUri=([^;]+)/.exec(name)?.[1]?.toLowerCase() ?? []);
}

function readList(what: string, name: string, text: string): readonly JsonFieldReader[] {
  const fields = parseJsonObject(what, text);
  const error = fields.textOrNull("error");
  if (error !== null) throw new ValueUnavailableError(createMessage("hive/refused", { error }));
  return requireField(what, fields, name).objects(name);
}

export interface Compaction {
  readonly table: string;
  readonly state: string;
  /** The time since which it has been in the queue. Before Hive 4, only a compaction that has started has one. */
  readonly sinceMs: number | null;
  readonly error: string;
}

/**
 * Keeps the last compaction of each table or partition.
 * ```
 * {"compactions":[{"id":7,"table":"sales.orders","partition":"day=3","state":"initiated","error":"","queuedAt":1798615959894}]}
 * ```
 */
export function parseCompactions(text: string): readonly Compaction[] {
  const oldestFirst = readList("the compactions", "compactions", text).toSorted(
    (one, other) => one.countOrZero("id") - other.countOrZero("id"),
  );
  const last = new Map(oldestFirst.map((one) => [`${one.text("table")} ${one.text("partition")}`, one]));
  return [...last.values()].map((one) => ({
    table: one.text("table"),
    state: one.text("state"),
    sinceMs: one.countOrZero("queuedAt") || one.countOrZero("startedAt") || null,
    error: one.text("error"),
  }));
}

/** `{"transactions":[{"id":12,"user":"etl","host":"edge1","startedAt":1798615959894}]}` */
export function parseOldestTransaction(text: string) {
  const [oldest] = readList("the open transactions", "transactions", text).toSorted(
    (one, other) => one.count("id") - other.count("id"),
  );
  if (oldest === undefined) return null;
  return {
    id: String(oldest.count("id")),
    user: oldest.text("user"),
    host: oldest.text("host"),
    at: oldest.countOrZero("startedAt"),
  };
}
