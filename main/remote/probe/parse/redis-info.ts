import { ParseError } from "../probe";
import { parseStringReply } from "./redis-reply";

/**
 * The parsed INFO reply of a data server or a sentinel. Fields that the server's version or mode does not report are
 * null.
 */
export interface RedisInfo {
  readonly product: "Redis" | "Valkey";
  readonly version: string;
  /** `cluster`, `standalone` or `sentinel`. */
  readonly mode: string;
  /** The server's `run_id`, which changes on every restart. */
  readonly runId: string;
  readonly processId: number;
  readonly port: number;
  readonly uptimeSeconds: number;
  readonly configFile: string;
  readonly executable: string;
  /** The names of the loaded modules. Always empty before Redis 6. */
  readonly modules: readonly string[];
  readonly clients: RedisClientsInfo;
  readonly memory: RedisMemoryInfo | null;
  readonly persistence: RedisPersistenceInfo | null;
  readonly statistics: RedisStatistics;
  /** The Replication section of INFO. Null on a sentinel. */
  readonly replication: RedisReplicationInfo | null;
  readonly keyCount: number;
  /** The number of keys that have a TTL. */
  readonly expiringKeyCount: number;
  /** The sentinel's TILT mode status. Null if the server is not a sentinel. */
  readonly sentinel: { readonly isTilted: boolean; readonly tiltSeconds: number | null } | null;
}

export interface RedisClientsInfo {
  readonly connected: number;
  /** Cluster bus connections, which count against maxclients like client connections. */
  readonly busConnections: number;
  readonly most: number | null;
  readonly blocked: number | null;
  /** True while writes are paused. Null if the server does not report pauses; only Valkey 8.1 and later do. */
  readonly isPaused: boolean | null;
}

export interface RedisMemoryInfo {
  readonly usedBytes: number;
  readonly residentBytes: number | null;
  readonly datasetBytes: number | null;
  /** The texts of the cached Lua scripts, which count towards maxmemory. */
  readonly scriptBytes: number | null;
  /** The maxmemory setting; 0 means no limit. */
  readonly mostBytes: number;
  readonly policy: string;
  /** The ratio of resident memory to used memory. */
  readonly fragmentation: number | null;
}

export interface RedisPersistenceInfo {
  readonly isLoading: boolean;
  readonly usesAppendOnlyFile: boolean;
  readonly isSaving: boolean;
  readonly lastSaveWorked: boolean;
  readonly lastSavedAt: number;
  readonly changesSinceSave: number;
  readonly appendWorked: boolean;
  readonly rewriteWorked: boolean;
}

/** Counters since the server started, except `commandsPerSecond`, which is a rate computed by the server. */
export interface RedisStatistics {
  readonly commandsPerSecond: number;
  readonly commands: number;
  readonly acceptedConnections: number | null;
  readonly rejectedConnections: number;
  /** The commands rejected with an OOM error. Always 0 before Redis 6.2, which does not count errors. */
  readonly outOfMemoryErrors: number;
  /** The error replies by prefix. Null before Redis 6.2. */
  readonly errors: Readonly<Record<string, number>> | null;
  readonly evictedKeys: number;
  readonly hits: number;
  readonly misses: number;
  readonly fullSyncs: number;
  readonly lastForkMicroseconds: number | null;
}

export type RedisReplicationInfo = {
  readonly replicationId: string;
  readonly earlierReplicationId: string;
  /** The offset at which the earlier history ended. Null if there is none. */
  readonly earlierOffsetBytes: number | null;
  /** The replication offset: bytes written by a master or applied by a replica. */
  readonly offsetBytes: number;
  /** The replication backlog size. A disconnected replica that falls further behind than this needs a full resync. */
  readonly backlogBytes: number;
  /** The connected replicas. With chained replication, a replica lists its own sub-replicas. */
  readonly replicas: readonly ConnectedReplica[];
  /** True while a FAILOVER command is in progress and writes are paused. Always false before Redis 6.2. */
  readonly isFailingOver: boolean;
} & (
  | {
      readonly role: "master";
      /** The number of replicas that count toward min-replicas-to-write, or null if that option is not set. */
      readonly goodReplicaCount: number | null;
    }
  | {
      readonly role: "replica";
      readonly masterHost: string;
      readonly masterPort: number;
      readonly isLinkUp: boolean;
      /**
       * How long the link to the master has been down. Null if the link is up, or has never been up since the server
       * started.
       */
      readonly linkDownSeconds: number | null;
      readonly lastContactSeconds: number | null;
      readonly isSyncing: boolean;
      /** The replica priority. Sentinel never promotes a replica with priority 0. */
      readonly priority: number;
    }
);

export interface ConnectedReplica {
  readonly host: string;
  readonly port: number;
  readonly state: string;
  readonly offsetBytes: number;
  readonly lagSeconds: number;
}

/**
 * Parses the reply to INFO. Valkey keeps the field names of Redis 7.2 and adds its own.
 * ```
 * # Replication
 * role:master
 * connected_slaves:1
 * slave0:ip=10.77.0.15,port=6379,state=online,offset=3755,lag=1
 * ```
 */
export function parseRedisInfo(text: string): RedisInfo {
  const fields = parseRedisInfoFields(parseStringReply("INFO", text));
  const mode = fields.maybe("server_mode") ?? fields.text("redis_mode");
  const sentinelTilt = fields.maybeNumber("sentinel_tilt");
  const pausedActions = fields.maybe("paused_actions");
  return {
    product: fields.maybe("valkey_version") === null ? "Redis" : "Valkey",
    version: fields.maybe("valkey_version") ?? fields.text("redis_version"),
    mode,
    runId: fields.text("run_id"),
    processId: fields.number("process_id"),
    port: fields.number("tcp_port"),
    uptimeSeconds: fields.number("uptime_in_seconds"),
    configFile: fields.maybe("config_file") ?? "",
    executable: fields.maybe("executable") ?? "",
    modules: fields.all.flatMap(([name, value]) => (name === "module" ? (/^name=([^,]+)/.exec(value)?.[1] ?? []) : [])),
    clients: {
      connected: fields.number("connected_clients"),
      busConnections: fields.maybeNumber("cluster_connections") ?? 0,
      most: fields.maybeNumber("maxclients"),
      blocked: fields.maybeNumber("blocked_clients"),
      isPaused: pausedActions === null ? null : pausedActions !== "none",
    },
    memory: mode === "sentinel" ? null : parseMemorySection(fields),
    persistence: mode === "sentinel" ? null : parsePersistenceSection(fields),
    statistics: {
      commandsPerSecond: fields.number("instantaneous_ops_per_sec"),
      commands: fields.number("total_commands_processed"),
      acceptedConnections: fields.maybeNumber("total_connections_received"),
      rejectedConnections: fields.number("rejected_connections"),
      outOfMemoryErrors: Number(/^count=(\d+)/.exec(fields.maybe("errorstat_OOM") ?? "")?.[1] ?? 0),
      errors: fields.maybe("total_error_replies") === null ? null : parseErrorCounts(fields),
      evictedKeys: fields.number("evicted_keys"),
      hits: fields.number("keyspace_hits"),
      misses: fields.number("keyspace_misses"),
      fullSyncs: fields.number("sync_full"),
      lastForkMicroseconds: fields.maybeNumber("latest_fork_usec"),
    },
    replication:
      (fields.maybe("role") ?? fields.maybe("connected_slaves")) === null ? null : parseReplicationSection(fields),
    keyCount: sumKeyspaceCounter(fields, /^keys=(\d+)/),
    expiringKeyCount: sumKeyspaceCounter(fields, /,expires=(\d+)/),
    sentinel:
      sentinelTilt === null
        ? null
        : {
            isTilted: sentinelTilt === 1,
            tiltSeconds: toNullIfNegative(fields.maybeNumber("sentinel_tilt_since_seconds")),
          },
  };
}

/** Parses lines such as `errorstat_OOM:count=12`. */
function parseErrorCounts({ all }: Fields): Readonly<Record<string, number>> {
  const lines = all.filter(([name]) => name.startsWith("errorstat_"));
  return Object.fromEntries(
    lines.map(([name, value]) => [name.slice("errorstat_".length), Number(/\d+/.exec(value)?.[0])]),
  );
}

/** Sums one counter over all keyspace lines, such as `db0:keys=108,expires=0,avg_ttl=0`. */
function sumKeyspaceCounter(fields: Fields, count: RegExp): number {
  return fields.all
    .filter(([name]) => /^db\d+$/.test(name))
    .reduce((sum, [, value]) => sum + Number(count.exec(value)?.[1] ?? 0), 0);
}

function parseMemorySection(fields: Fields): RedisMemoryInfo {
  return {
    usedBytes: fields.number("used_memory"),
    residentBytes: fields.maybeNumber("used_memory_rss"),
    datasetBytes: fields.maybeNumber("used_memory_dataset"),
    scriptBytes: fields.maybeNumber("used_memory_scripts"),
    mostBytes: fields.number("maxmemory"),
    policy: fields.text("maxmemory_policy"),
    fragmentation: fields.maybeNumber("mem_fragmentation_ratio"),
  };
}

function parsePersistenceSection(fields: Fields): RedisPersistenceInfo {
  const isStatusOk = (name: string): boolean => fields.text(name) === "ok";
  return {
    isLoading: fields.number("loading") === 1 || fields.maybeNumber("async_loading") === 1,
    usesAppendOnlyFile: fields.number("aof_enabled") === 1,
    isSaving: fields.maybeNumber("rdb_bgsave_in_progress") === 1,
    lastSaveWorked: isStatusOk("rdb_last_bgsave_status"),
    lastSavedAt: fields.number("rdb_last_save_time") * 1000,
    changesSinceSave: fields.number("rdb_changes_since_last_save"),
    appendWorked: isStatusOk("aof_last_write_status"),
    rewriteWorked: isStatusOk("aof_last_bgrewrite_status"),
  };
}

function parseReplicationSection(fields: Fields): RedisReplicationInfo {
  const shared = {
    replicationId: fields.text("master_replid"),
    earlierReplicationId: fields.maybe("master_replid2") ?? "",
    // `second_repl_offset` is the first byte of the new history, or -1.
    earlierOffsetBytes: toNullIfNegative((fields.maybeNumber("second_repl_offset") ?? -1) - 1),
    backlogBytes: fields.number("repl_backlog_size"),
    replicas: fields.all.filter(([name]) => /^slave\d+$/.test(name)).map(([, value]) => parseReplicaEntry(value)),
    isFailingOver: (fields.maybe("master_failover_state") ?? "no-failover") !== "no-failover",
  };
  if (fields.text("role") === "master")
    return {
      ...shared,
      role: "master",
      offsetBytes: fields.number("master_repl_offset"),
      goodReplicaCount: fields.maybeNumber("min_slaves_good_slaves"),
    };
  return {
    ...shared,
    role: "replica",
    offsetBytes: fields.number("slave_repl_offset"),
    masterHost: fields.text("master_host"),
    masterPort: fields.number("master_port"),
    isLinkUp: fields.text("master_link_status") === "up",
    linkDownSeconds: parseLinkDownSeconds(fields),
    lastContactSeconds: toNullIfNegative(fields.maybeNumber("master_last_io_seconds_ago")),
    isSyncing: fields.number("master_sync_in_progress") === 1,
    priority: fields.number("slave_priority"),
  };
}

/**
 * The number of seconds by which a replication link's reported downtime may exceed the server's uptime before the value
 * is rejected as false. The margin allows for a host clock that was set back after the server started.
 */
const clockSetBackSeconds = 86_400;

/**
 * Returns how long the link to the master has been down, or null if the link was never up. Redis reports "never up" as
 * -1. Servers before redis#8785 (2021) report it as the current Unix time, which is recognized by being longer than the
 * uptime.
 */
function parseLinkDownSeconds(fields: Fields): number | null {
  const reportedSeconds = toNullIfNegative(fields.maybeNumber("master_link_down_since_seconds"));
  return reportedSeconds === null || reportedSeconds > fields.number("uptime_in_seconds") + clockSetBackSeconds
    ? null
    : reportedSeconds;
}

/** Parses a replica entry such as `ip=10.77.0.15,port=6379,state=online,offset=3755,lag=1`. */
function parseReplicaEntry(value: string): ConnectedReplica {
  const found = /^ip=(.+),port=(\d+),state=(\w+),offset=(\d+),lag=(-?\d+)/.exec(value);
  if (found === null) throw new ParseError("a replica in INFO", value);
  const [, host = "", port, state = "", offset, lag] = found;
  return { host, port: Number(port), state, offsetBytes: Number(offset), lagSeconds: Number(lag) };
}

/** Converts negative values to null, because Redis uses -1 for "not applicable". */
function toNullIfNegative(value: number | null): number | null {
  return value === null || value < 0 ? null : value;
}

interface Fields {
  readonly all: readonly (readonly [string, string])[];
  text(name: string): string;
  maybe(name: string): string | null;
  number(name: string): number;
  maybeNumber(name: string): number | null;
}

/** Parses the `name:value` lines of INFO or CLUSTER INFO, skipping section headers and empty lines. */
export function parseRedisInfoFields(text: string): Fields {
  const all = text
    .split("\n")
    .map((line) => line.replace(/\r$/, ""))
    .filter((line) => line !== "" && !line.startsWith("#"))
    .map((line): readonly [string, string] => {
      const at = line.indexOf(":");
      if (at < 1) throw new ParseError("a line of name and value", line);
      return [line.slice(0, at), line.slice(at + 1)];
    });
  const byName = new Map(all);
  const maybe = (name: string): string | null => byName.get(name) ?? null;
  const getRequired = (name: string): string => {
    const value = maybe(name);
    if (value === null) throw new ParseError(`there is no ${name}`, text);
    return value;
  };
  const parseNumber = (name: string, value: string): number => {
    if (!/^-?\d+(\.\d+)?$/.test(value)) throw new ParseError(`${name} is no number`, value);
    return Number(value);
  };
  return {
    all,
    text: getRequired,
    maybe,
    number: (name) => parseNumber(name, getRequired(name)),
    maybeNumber: (name) => {
      const value = maybe(name);
      return value === null ? null : parseNumber(name, value);
    },
  };
}
