import { createMessage } from "../../../../contract/i18n/message";
import { createActivityProbe, type ProcessActivityStats } from "../../shared/process/process-activity";
import { parseHttpResponse } from "../../../remote/probe/parse/http-response";
import { parseJsonObject, type JsonFieldReader } from "../../../remote/probe/parse/json";
import {
  parsePrometheusMetrics,
  type HistogramBucket,
  type PrometheusMetrics,
} from "../../../remote/probe/parse/metrics";
import { ValueUnavailableError, ParseError, type Probe } from "../../../remote/probe/probe";
import { buildLivenessScript, parseLiveness, type ProcessRunningState } from "../../shared/process/process-liveness";
import { createBackendHashProbe } from "./backend-hash";
import { type CallCounts, handledMetric, handlingTimeMetric, readCallCounts, startedMetric } from "./calls";
import { createDirectoryProbes, type DirectoryProbes } from "./directory";
import { buildEtcdJsonGatewayRequest, getEtcdLogin, getMetricsLogin, type EtcdMemberConfig } from "../settings";

export interface EtcdAlarm {
  /** The hexadecimal ID of the member that raised the alarm. */
  readonly memberId: string;
  /** The type of alarm: `NOSPACE` or `CORRUPT`. */
  readonly kind: string;
}

/** The status that a member reports. IDs are hexadecimal, as etcdctl prints them. */
export interface MemberStatus {
  readonly clusterId: string;
  readonly memberId: string;
  /** The ID of the leader as this member sees it; null if it knows of no leader. */
  readonly leaderId: string | null;
  readonly term: number;
  readonly index: number;
  readonly appliedIndex: number;
  readonly revision: number;
  readonly version: string;
  readonly dbBytes: number;
  readonly dbInUseBytes: number;
  readonly isLearner: boolean;
  readonly alarms: readonly EtcdAlarm[];
}

/**
 * Parses a response from etcd's JSON gateway. Throws `ValueUnavailableError` with etcd's error text if the HTTP status
 * is not 200.
 */
export function parseGatewayBody(what: string, text: string): JsonFieldReader {
  const { status, body } = parseHttpResponse(what, text);
  if (status !== 200)
    throw new ValueUnavailableError(createMessage("etcd/answered-error", { status, said: extractErrorText(body) }));
  return parseJsonObject(what, body);
}

/**
 * Extracts the error from `{"error":"etcdserver: request timed out","message":"…","code":14}`. Other bodies, such as a
 * proxy's error page, are truncated.
 */
export function extractErrorText(body: string): string {
  return /"(?:error|message)": ?"([^"]*)"/.exec(body)?.[1] ?? body.trim().slice(0, 200);
}

/**
 * Converts a decimal member ID to hexadecimal. It uses BigInt, because a 64-bit ID would lose precision as a JavaScript
 * number.
 */
function toHexMemberId(what: string, decimal: string): string {
  if (!/^\d{1,20}$/.test(decimal)) throw new ParseError(what, decimal);
  return BigInt(decimal).toString(16);
}

/** Converts an ID to the decimal form that the gateway expects. */
export function toDecimalMemberId(hex: string): string {
  return BigInt(`0x${hex}`).toString();
}

/**
 * Parses a member's status response. Without a leader, `leader` is omitted and `errors` contains `etcdserver: no
 * leader`. Alarms are read from `errors`, because calling the alarm API causes a write in etcd 3.4.
 * ```
 * {"header":{"cluster_id":"122…","member_id":"262…","revision":"1","raft_term":"2"},"version":"3.4.23","dbSize":"20480",
 *  "leader":"102…","raftIndex":"8","raftTerm":"2","raftAppliedIndex":"8","errors":["memberID:1 alarm:CORRUPT "],"dbSizeInUse":"16384"}
 * ```
 */
export function parseStatus(text: string): MemberStatus {
  const what = "the member's status";
  const body = parseGatewayBody(what, text);
  const header = body.object("header");
  const leader = body.textOrNull("leader");
  return {
    clusterId: toHexMemberId(what, header.text("cluster_id")),
    memberId: toHexMemberId(what, header.text("member_id")),
    leaderId: leader === null || leader === "0" ? null : toHexMemberId(what, leader),
    term: body.countOrZero("raftTerm"),
    index: body.countOrZero("raftIndex"),
    appliedIndex: body.countOrZero("raftAppliedIndex"),
    revision: header.countOrZero("revision"),
    version: body.text("version"),
    dbBytes: body.count("dbSize"),
    dbInUseBytes: body.countOrZero("dbSizeInUse"),
    isLearner: body.flag("isLearner"),
    alarms: body.texts("errors").flatMap((error): readonly EtcdAlarm[] => {
      // Matches `memberID:1 alarm:CORRUPT`. The spacing varies between builds since etcd 3.7, and a member ID of 0 is
      // omitted.
      const [, id = "0", kind] = /^\s*(?:memberID:\s*(\d+)\s+)?alarm:\s*(\w+)/.exec(error) ?? [];
      if (kind !== undefined) return [{ memberId: toHexMemberId(what, id), kind }];
      // Fail on an unrecognized error, because it may be an alarm and the member must not appear healthy.
      if (!error.includes("no leader")) throw new ParseError("an error in the member's status", error);
      return [];
    }),
  };
}

export interface EtcdMemberListEntry {
  readonly id: string;
  /** The member's name; empty if the member was added but never started. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
}

/**
 * Parses the member list. The request omits `linearizable`, so the member responds from its local state even without a
 * leader.
 */
export function parseMembers(text: string): readonly EtcdMemberListEntry[] {
  const what = "the member list";
  const members = parseGatewayBody(what, text).objects("members");
  if (members.length === 0) throw new ParseError(what, text);
  return members
    .map((member) => ({
      id: toHexMemberId(what, member.text("ID")),
      name: member.textOrNull("name") ?? "",
      peerUrls: member.texts("peerURLs"),
      clientUrls: member.texts("clientURLs"),
      isLearner: member.flag("isLearner"),
    }))
    .sort((one, other) => one.id.localeCompare(other.id));
}

/**
 * Parses a linearizable read, which proves that a quorum exists. An authentication error proves the same, because etcd
 * checks permissions after consulting the quorum.
 * ```
 * {"header":{"cluster_id":"122…","member_id":"262…","revision":"1","raft_term":"2"}}
 * ```
 */
function parseQuorumRead(text: string): true {
  const what = "a read that a majority confirms";
  const { status, body } = parseHttpResponse(what, text);
  if (/etcdserver: (user name is empty|permission denied|invalid auth token)/.test(body)) return true;
  if (status !== 200)
    throw new ValueUnavailableError(createMessage("etcd/answered-error", { status, said: extractErrorText(body) }));
  parseJsonObject(what, body).object("header");
  return true;
}

/** A hash over all keys up to the revision; equal on all members for equal revisions. */
export interface KeyValueStoreHash {
  readonly revision: number;
  readonly compactRevision: number;
  readonly hash: number;
  /** For a hash of the whole database, the applied index at which it was taken. Null if that changed meanwhile. */
  readonly appliedIndex?: number | null;
}

/** Parses a hash response such as `{"header":{…,"revision":"51"},"hash":2972205870,"compact_revision":"40"}`. */
export function parseHash(text: string): KeyValueStoreHash {
  const body = parseGatewayBody("the hash of all keys", text);
  return {
    revision: body.has("hash_revision") ? body.count("hash_revision") : body.object("header").countOrZero("revision"),
    // etcd reports a compact revision of -1 before the first compaction, and omits it from the backend hash response.
    compactRevision: body.textOrNull("compact_revision") === "-1" ? -1 : body.countOrZero("compact_revision"),
    hash: body.countOrZero("hash"),
  };
}

/** A member's Prometheus metrics. A field is null if this etcd version does not export it. */
export interface MemberMetrics {
  readonly quotaBytes: number | null;
  readonly leaderChanges: number | null;
  readonly proposalsFailed: number | null;
  readonly proposalsPending: number | null;
  readonly watchers: number | null;
  readonly calls: CallCounts | null;
  readonly clientSentBytes: number | null;
  readonly openFiles: number | null;
  readonly maxFiles: number | null;
  readonly startedAt: number | null;
  readonly compactRevision: number | null;
  readonly openReadTransactions: number | null;
  readonly slowReads: number | null;
  readonly fsync: readonly HistogramBucket[];
  readonly commit: readonly HistogramBucket[];
  /** The round-trip times to the other members, which etcd probes twice a minute. */
  readonly roundTrip: readonly HistogramBucket[];
  /** The connections to the other members, keyed by hexadecimal member ID. */
  readonly links: ReadonlyMap<string, EtcdPeerConnection>;
}

export interface EtcdPeerConnection {
  readonly isUp: boolean;
  /** How many times the connection has dropped since the process started. */
  readonly breaks: number;
}

/**
 * A connection that has never dropped has no `disconnected` line.
 * ```
 * etcd_network_active_peers{Local="a5134f8e27bebc40",Remote="acbc41a9613551ac"} 1
 * etcd_network_disconnected_peers_total{Local="a5134f8e27bebc40",Remote="cba386141b5073f0"} 2
 * ```
 */
function parsePeerLinks(metrics: PrometheusMetrics): ReadonlyMap<string, EtcdPeerConnection> {
  const breaks = metrics.by(metricNames.peerBreaks, "Remote");
  return new Map(
    [...metrics.by(metricNames.activePeers, "Remote")].map(([id, up]) => [
      id,
      { isUp: up === 1, breaks: breaks.get(id) ?? 0 },
    ]),
  );
}

const metricNames = {
  quotaBytes: "etcd_server_quota_backend_bytes",
  leaderChanges: "etcd_server_leader_changes_seen_total",
  proposalsFailed: "etcd_server_proposals_failed_total",
  proposalsPending: "etcd_server_proposals_pending",
  watchers: "etcd_debugging_mvcc_watcher_total",
  handledMetric,
  startedMetric,
  handlingTimeMetric,
  clientSentBytes: "etcd_network_client_grpc_sent_bytes_total",
  openFiles: "process_open_fds",
  maxFiles: "process_max_fds",
  started: "process_start_time_seconds",
  compactRevision: "etcd_debugging_mvcc_compact_revision",
  openReadTransactions: "etcd_mvcc_db_open_read_transactions",
  slowReads: "etcd_server_slow_read_indexes_total",
  fsync: "etcd_disk_wal_fsync_duration_seconds",
  commit: "etcd_disk_backend_commit_duration_seconds",
  roundTrip: "etcd_network_peer_round_trip_time_seconds",
  peerBreaks: "etcd_network_disconnected_peers_total",
  activePeers: "etcd_network_active_peers",
};

/** Of the hundreds of counters of calls, it skips those at zero, except one that shows that the metric exists. */
const usedMetricLinePattern = new RegExp(
  `\\n(?!grpc_\\w+\\{(?!grpc_code="OK",grpc_method="Range").*\\} 0\\n)(?:${Object.values(metricNames).join("|")}).*`,
  "g",
);

/** Keeps the few lines that are read. Every poll would otherwise parse the rest and keep it. */
function condenseMetrics(text: string): string {
  if (!text.startsWith("HTTP/1.1 200 ") || !text.includes(`\n${metricNames.started} `)) return text;
  return [text.slice(0, text.indexOf("\n") + 1), ...(text.match(usedMetricLinePattern) ?? []), "\n"].join("");
}

function parseMemberMetrics(text: string): MemberMetrics {
  const what = "the member's metrics";
  const { status, body } = parseHttpResponse(what, text);
  if (status !== 200)
    throw new ValueUnavailableError(createMessage("etcd/answered-error", { status, said: extractErrorText(body) }));
  const metrics = parsePrometheusMetrics(what, body);
  const started = metrics.sum(metricNames.started);
  if (started === null) throw new ParseError(what, body);
  return {
    quotaBytes: metrics.sum(metricNames.quotaBytes),
    leaderChanges: metrics.sum(metricNames.leaderChanges),
    proposalsFailed: metrics.sum(metricNames.proposalsFailed),
    proposalsPending: metrics.sum(metricNames.proposalsPending),
    watchers: metrics.sum(metricNames.watchers),
    calls: readCallCounts(metrics),
    clientSentBytes: metrics.sum(metricNames.clientSentBytes),
    openFiles: metrics.sum(metricNames.openFiles),
    maxFiles: metrics.sum(metricNames.maxFiles),
    startedAt: started * 1000,
    compactRevision: metrics.sum(metricNames.compactRevision),
    openReadTransactions: metrics.sum(metricNames.openReadTransactions),
    slowReads: metrics.sum(metricNames.slowReads),
    fsync: metrics.histogram(metricNames.fsync),
    commit: metrics.histogram(metricNames.commit),
    roundTrip: metrics.histogram(metricNames.roundTrip),
    links: parsePeerLinks(metrics),
  };
}

/**
 * The subset of a member's metrics that is compared over several minutes rather than between polls: the leader change
 * count and the round-trip times to peers.
 */
export type LeaderChangeSample = Pick<MemberMetrics, "startedAt" | "leaderChanges" | "roundTrip">;

export interface EtcdProbes extends DirectoryProbes, Readonly<Record<string, Probe<unknown>>> {
  readonly status: Probe<MemberStatus>;
  readonly members: Probe<readonly EtcdMemberListEntry[]>;
  readonly quorumRead: Probe<true>;
  readonly metrics: Probe<MemberMetrics>;
  /** An infrequent sample of the leader change counter, used to count leader changes over several minutes. */
  readonly electionCount: Probe<LeaderChangeSample>;
  /** The hash of the keys. This endpoint exists in etcd 3.5.10 and later. */
  readonly keyHash: Probe<KeyValueStoreHash>;
  /**
   * The hash of the whole backend database, used if etcd is too old for `keyHash`. It is less reliable, because leases
   * and compaction change it without a new revision.
   */
  readonly hash: Probe<KeyValueStoreHash>;
  readonly liveness: Probe<ProcessRunningState>;
  readonly activity: Probe<ProcessActivityStats>;
}

/** How often the leader change counter is sampled: half of the 15-minute window in which changes are counted. */
export const leaderChangeSampleIntervalMs = 450_000;

/** Key hashes are computed only every 30 minutes, because scanning all keys takes seconds on a large database. */
const hashEveryMs = 30 * 60_000;

export function createEtcdProbes(memberConfig: EtcdMemberConfig): EtcdProbes {
  const login = getEtcdLogin(memberConfig);
  const post = <T>(path: string, parse: (text: string) => T, body = {}): Probe<T> => ({
    ask: { ...buildEtcdJsonGatewayRequest(login, path, body), reads: true },
    parse,
    deadlineMs: 3_000,
  });
  const metricsRequest = {
    kind: "http",
    login: getMetricsLogin(memberConfig),
    method: "GET",
    path: "/metrics",
  } as const;
  const process = { name: "etcd", words: [], control: memberConfig.settings.control };
  return {
    status: post("/v3/maintenance/status", parseStatus),
    members: post("/v3/cluster/member/list", parseMembers),
    // The key is "health" in base64, which `etcdctl endpoint health` also reads. It need not exist.
    quorumRead: post("/v3/kv/range", parseQuorumRead, { key: "aGVhbHRo", keys_only: true }),
    metrics: { ask: metricsRequest, condense: condenseMetrics, parse: parseMemberMetrics, deadlineMs: 4_000 },
    electionCount: {
      ask: metricsRequest,
      condense: condenseMetrics,
      parse: (text) => {
        const { startedAt, leaderChanges, roundTrip } = parseMemberMetrics(text);
        return { startedAt, leaderChanges, roundTrip };
      },
      everyMs: leaderChangeSampleIntervalMs,
      deadlineMs: 4_000,
      asked: "in-cycles",
    },
    keyHash: {
      ...post("/v3/maintenance/hashkv", parseHash),
      everyMs: hashEveryMs,
      deadlineMs: 20_000,
      asked: "in-cycles",
    },
    hash: {
      ...createBackendHashProbe(login, { parseHash, parseStatus }),
      everyMs: hashEveryMs,
      deadlineMs: 20_000,
      asked: "in-cycles",
      isNeeded: ({ keyHash }) => keyHash?.kind === "not-there",
    },
    liveness: { ask: { kind: "read", script: buildLivenessScript(process) }, parse: parseLiveness },
    activity: createActivityProbe(process, memberConfig.settings.port),
    ...createDirectoryProbes(memberConfig),
  };
}
