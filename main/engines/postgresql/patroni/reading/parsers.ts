import { createMessage } from "../../../../../contract/i18n/message";
import { parseHttpResponse } from "../../../../remote/probe/parse/http-response";
import { parseJsonObject, type JsonFieldReader } from "../../../../remote/probe/parse/json";
import { requireField } from "../../../../remote/probe/parse/optional";
import { ValueUnavailableError, ParseError } from "../../../../remote/probe/probe";

/**
 * A member's own status from GET /patroni. WAL positions are in bytes, and timestamps are in milliseconds since the
 * Unix epoch.
 */
export interface MemberStatus {
  /** The state of PostgreSQL, such as `running`, `starting`, `stopped` or `creating replica`. */
  readonly state: string;
  /** PostgreSQL's actual role, regardless of which member holds the leader key. A `primary` accepts writes. */
  readonly role: "primary" | "replica" | "standby-leader" | "other";
  readonly timeline: number | null;
  readonly writtenBytes: number | null;
  readonly receivedBytes: number | null;
  readonly replayedBytes: number | null;
  readonly isReplayPaused: boolean;
  /** The commit time of the last replayed transaction, or null if the server is not replaying WAL. */
  readonly replayedAt: number | null;
  /**
   * `streaming` or `in archive recovery`, which newer Patroni versions report for a standby. Null if neither applies or
   * the field is missing.
   */
  readonly replicationState: string | null;
  readonly replication: readonly { readonly name: string; readonly state: string; readonly syncState: string }[];
  /**
   * True if the cluster had no leader when this member last read the DCS (Patroni's configuration store, such as etcd).
   */
  readonly isUnlocked: boolean;
  readonly isFailsafeActive: boolean;
  readonly isPaused: boolean;
  readonly needsRestart: boolean;
  readonly hasWatchdogFailed: boolean;
  readonly storeSeenAt: number | null;
  readonly systemIdentifier: string | null;
  readonly serverVersion: number | null;
  readonly startedAt: number | null;
  readonly version: string;
  readonly scope: string;
}

/** `patronictl switchover` and `restart` pass through these states. A server that died is `unknown`, and then `crashed`. */
export function isOrderly({ state, isPaused }: MemberStatus): boolean {
  return !isPaused && ["running", "stopping", "stopped", "restarting", "starting"].includes(state);
}

export function parseResponseBody(what: string, text: string): JsonFieldReader {
  const { status, body } = parseHttpResponse(what, text);
  // Patroni responds with 503 and a normal body if PostgreSQL is not running.
  if (status !== 200 && status !== 503)
    throw new ValueUnavailableError(
      createMessage("patroni/answered-error", { status, said: body.trim().slice(0, 200) }),
    );
  return parseJsonObject(what, body);
}

function readOptionalCount(object: JsonFieldReader, name: string): number | null {
  // The value may be null: Patroni reports `"timeline": null` for a replica if it cannot open a local replication
  // connection.
  return object.countOrNull(name);
}

/** Parses a timestamp such as `2026-11-24 12:05:06.593457+00:00`. */
function readTimestamp(object: JsonFieldReader, name: string): number | null {
  const text = object.textOrNull(name);
  const at = text === null ? Number.NaN : Date.parse(text.replace(" ", "T").replace(/(\.\d{3})\d+/, "$1"));
  return Number.isNaN(at) ? null : at;
}

/**
 * Parses the response to Patroni's GET /patroni, for example:
 * ```
 * {"state": "running", "postmaster_start_time": "2026-11-24 12:05:06.593457+00:00", "role": "master", "server_version": 150020,
 *  "xlog": {"location": 67381760}, "timeline": 1, "replication": [{"application_name": "t3", "state": "streaming", "sync_state": "async", …}],
 *  "dcs_last_seen": 1795522030, "database_system_identifier": "7711…", "patroni": {"version": "3.0.2", "scope": "lab"}}
 * ```
 * A replica has `"xlog": {"received_location": …, "replayed_location": …, "replayed_timestamp": …, "paused": false}`.
 */
export function parseMemberStatus(text: string): MemberStatus {
  const what = "the member's status";
  const body = parseResponseBody(what, text);
  const about = body.object("patroni");
  const position = body.has("xlog") ? body.object("xlog") : null;
  // A running server must report its role and WAL position. Patroni omits them only if it cannot query PostgreSQL.
  if (body.text("state") === "running") for (const name of ["role", "xlog"]) requireField(what, body, name);
  if (position !== null && !position.has("replayed_location")) requireField(what, position, "location");
  const dcsLastSeen = readOptionalCount(body, "dcs_last_seen");
  return {
    state: body.text("state"),
    role: parseRole(body.textOrNull("role")),
    timeline: readOptionalCount(body, "timeline"),
    writtenBytes: position === null ? null : readOptionalCount(position, "location"),
    receivedBytes: position === null ? null : readOptionalCount(position, "received_location"),
    replayedBytes: position === null ? null : readOptionalCount(position, "replayed_location"),
    isReplayPaused: position?.flag("paused") ?? false,
    replayedAt: position === null ? null : readTimestamp(position, "replayed_timestamp"),
    replicationState: body.textOrNull("replication_state"),
    replication: body.objects("replication").map((sender) => ({
      name: requireField(what, sender, "application_name").textOrNull("application_name") ?? "",
      state: sender.textOrNull("state") ?? "",
      syncState: sender.textOrNull("sync_state") ?? "",
    })),
    isUnlocked: body.flag("cluster_unlocked"),
    isFailsafeActive: body.flag("failsafe_mode_is_active"),
    isPaused: body.flag("pause"),
    needsRestart: body.flag("pending_restart"),
    hasWatchdogFailed: body.flag("watchdog_failed"),
    storeSeenAt: dcsLastSeen === null || dcsLastSeen === 0 ? null : dcsLastSeen * 1000,
    systemIdentifier: body.textOrNull("database_system_identifier"),
    serverVersion: readOptionalCount(body, "server_version"),
    startedAt: readTimestamp(body, "postmaster_start_time"),
    version: about.text("version"),
    scope: about.text("scope"),
  };
}

/** Patroni 3 and older report the primary as `master`. Patroni 4 and newer report `primary`. */
function parseRole(role: string | null): MemberStatus["role"] {
  if (role === "master" || role === "primary") return "primary";
  if (role === "standby_leader") return "standby-leader";
  return role === "replica" ? "replica" : "other";
}

/**
 * A member as listed in the DCS (Patroni's configuration store, such as etcd). The entry can be as old as Patroni's
 * `ttl` setting, or older if it comes from a member that has lost its DCS connection.
 */
export interface DcsMemberEntry {
  readonly name: string;
  /** `leader`, `standby_leader`, `sync_standby`, `quorum_standby` or `replica`. */
  readonly role: string;
  readonly state: string;
  readonly host: string | null;
  readonly port: number | null;
  readonly apiUrl: string | null;
  readonly timeline: number | null;
  /** The replication lag that Patroni reports. Null if the member is the leader or the lag is `unknown`. */
  readonly lagBytes: number | null;
  /** The member's Patroni tags, such as `nofailover`, `nosync`, `clonefrom` or `failover_priority=0`. */
  readonly tags: readonly string[];
  /**
   * True if the member must never be promoted: it is tagged `nofailover`, or its `failover_priority` is 0 or less,
   * which Patroni treats the same way.
   */
  readonly isNoFailover: boolean;
}

export interface PatroniClusterView {
  readonly members: readonly DcsMemberEntry[];
  readonly isPaused: boolean;
  readonly scheduledSwitchover: { readonly at: string; readonly to: string } | null;
}

/**
 * Parses the member list from Patroni's GET /cluster, for example:
 * ```
 * {"members": [{"name": "t1", "role": "replica", "state": "running", "api_url": "http://10.0.0.41:8008/patroni", "host": "10.0.0.41",
 *  "port": 5432, "timeline": 1, "lag": 0, "tags": {"nofailover": true}}, …], "pause": true,
 *  "scheduled_switchover": {"at": "2026-11-24T14:00:00+00:00", "from": "t1", "to": "t2"}}
 * ```
 */
export function parseClusterResponse(text: string): PatroniClusterView {
  const body = parseResponseBody("the member list", text);
  const scheduled = body.has("scheduled_switchover") ? body.object("scheduled_switchover") : null;
  return {
    members: requireField("the member list", body, "members")
      .objects("members")
      .map((member) => ({
        name: member.text("name"),
        role: member.text("role"),
        state: member.textOrNull("state") ?? "",
        host: member.textOrNull("host"),
        port: readOptionalCount(member, "port"),
        apiUrl: member.textOrNull("api_url"),
        timeline: readOptionalCount(member, "timeline"),
        lagBytes: parseLag(member),
        ...parseTags(member.has("tags") ? member.object("tags") : null),
      })),
    isPaused: body.flag("pause"),
    scheduledSwitchover: scheduled && { at: scheduled.text("at"), to: scheduled.textOrNull("to") ?? "" },
  };
}

function parseLag(member: JsonFieldReader): number | null {
  try {
    return readOptionalCount(member, "lag");
  } catch (error) {
    if (error instanceof ParseError && member.textOrNull("lag") === "unknown") return null;
    throw error;
  }
}

/** Parses a member's tags. Tag values are user-defined and can have any type: `true`, `0`, `"0"` or a name. */
function parseTags(tags: JsonFieldReader | null): Pick<DcsMemberEntry, "tags" | "isNoFailover"> {
  if (tags === null) return { tags: [], isNoFailover: false };
  const noFailover = tags.untyped("nofailover");
  const priority = formatTagValue(tags.untyped("failover_priority"));
  return {
    tags: tags.names().flatMap((name) => {
      const value = tags.untyped(name);
      if (value === false || value === null) return [];
      return [value === true ? name : `${name}=${formatTagValue(value)}`];
    }),
    // If the `nofailover` tag is set, even to false, it takes precedence over the `failover_priority` tag.
    isNoFailover: noFailover === null ? /^-?\d+$/.test(priority) && Number(priority) <= 0 : isTruthy(noFailover),
  };
}

function formatTagValue(value: unknown): string {
  return typeof value === "string" || typeof value === "number" ? String(value) : "…";
}

/**
 * Applies Python's truthiness rules, which Patroni uses for `nofailover` and `use_pg_rewind`: 0 is false, but the
 * string "false" is true.
 */
function isTruthy(value: unknown): boolean {
  return typeof value === "object" && value !== null ? Object.keys(value).length > 0 : Boolean(value);
}

/** The cluster-wide dynamic configuration, with Patroni's defaults for unset values. */
export interface ClusterSettings {
  readonly ttlMs: number;
  readonly loopWaitMs: number;
  readonly retryTimeoutMs: number;
  readonly allowedLagBytes: number;
  readonly isSynchronous: boolean;
  /**
   * The value of `synchronous_mode` exactly as Patroni returns it, so that a rollback can restore it. Null if unset.
   */
  readonly synchronousMode: boolean | number | string | null;
  /** The requested number of synchronous replicas. Patroni uses fewer if not enough are available. */
  readonly synchronousCount: number;
  readonly isStrict: boolean;
  readonly isFailsafe: boolean;
  readonly mayRewind: boolean;
  /** True for a standby cluster that may fetch WAL from an archive instead of streaming it. */
  readonly mayFollowArchive: boolean;
}

/**
 * Parses the cluster settings from Patroni's GET /config, for example:
 * `{"ttl": 20, "loop_wait": 3, "retry_timeout": 5, "maximum_lag_on_failover": 1048576, "synchronous_mode": true,
 * "postgresql": {…}}`
 */
export function parseClusterSettings(text: string): ClusterSettings {
  const body = parseResponseBody("the cluster's settings", text);
  const readSecondsAsMs = (name: string, defaultSeconds: number): number =>
    (readOptionalCount(body, name) ?? defaultSeconds) * 1000;
  const postgresql = body.has("postgresql") ? body.object("postgresql") : null;
  const standbyCluster = body.has("standby_cluster") ? body.object("standby_cluster") : null;
  const synchronousMode = readRawSetting(body, "synchronous_mode");
  return {
    ttlMs: readSecondsAsMs("ttl", 30),
    loopWaitMs: readSecondsAsMs("loop_wait", 10),
    retryTimeoutMs: readSecondsAsMs("retry_timeout", 10),
    allowedLagBytes: readOptionalCount(body, "maximum_lag_on_failover") ?? 1_048_576,
    isSynchronous: isSettingEnabled(body, "synchronous_mode") || String(synchronousMode).toLowerCase() === "quorum",
    synchronousMode,
    synchronousCount: readOptionalCount(body, "synchronous_node_count") ?? 1,
    isStrict: isSettingEnabled(body, "synchronous_mode_strict"),
    isFailsafe: isSettingEnabled(body, "failsafe_mode"),
    mayRewind: isTruthy(postgresql?.untyped("use_pg_rewind")),
    mayFollowArchive: standbyCluster?.has("restore_command") === true,
  };
}

/** Reads a boolean setting as Patroni's `parse_bool` does: case is ignored, and an unrecognized value means false. */
function isSettingEnabled(object: JsonFieldReader, name: string): boolean {
  return ["on", "true", "yes", "1"].includes(String(readRawSetting(object, name)).toLowerCase());
}

function readRawSetting(object: JsonFieldReader, name: string): boolean | number | string | null {
  const value = object.untyped(name);
  return typeof value === "boolean" || typeof value === "number" ? value : object.textOrNull(name);
}

/** An entry in Patroni's history: the timeline that ended, where, the reason, the time and, if reported, the new leader. */
export interface LeaderChangeRecord {
  readonly timeline: number;
  readonly endBytes: number | null;
  readonly reason: string;
  readonly at: number | null;
  readonly newLeader: string | null;
}

/**
 * Parses GET /history, for example:
 * `[[1, 67381880, "no recovery target specified", "2026-11-24T12:09:01.5+00:00", "t2"]]`
 */
export function parseTimelineHistory(text: string): readonly LeaderChangeRecord[] {
  const what = "the history";
  const { status, body } = parseHttpResponse(what, text);
  if (status !== 200)
    throw new ValueUnavailableError(
      createMessage("patroni/answered-error", { status, said: body.trim().slice(0, 200) }),
    );
  const rows = parseJsonValue(what, body);
  if (!Array.isArray(rows)) throw new ParseError(what, body);
  return rows.map((row: unknown) => {
    const [timeline, endBytes, reason, at, newLeader] = (Array.isArray(row) ? row : []) as readonly unknown[];
    if (typeof timeline !== "number") throw new ParseError(what, JSON.stringify(row));
    const when = typeof at === "string" ? Date.parse(at) : Number.NaN;
    return {
      timeline,
      endBytes: typeof endBytes === "number" ? endBytes : null,
      reason: typeof reason === "string" ? reason : "",
      at: Number.isNaN(when) ? null : when,
      newLeader: typeof newLeader === "string" ? newLeader : null,
    };
  });
}

function parseJsonValue(what: string, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    if (error instanceof SyntaxError) throw new ParseError(what, text);
    throw error;
  }
}
