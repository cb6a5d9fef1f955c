import { createMessage } from "../../../../contract/i18n/message";
import { canaryName } from "../../api/clients";
import { createActivityProbe, type ProcessActivityStats } from "../../shared/process/process-activity";
import { parseHttpResponse } from "../../../remote/probe/parse/http-response";
import { parseJsonObject, type JsonFieldReader } from "../../../remote/probe/parse/json";
import { ValueUnavailableError, ParseError, type Probe, type Readings } from "../../../remote/probe/probe";
import {
  buildLivenessScript,
  parseLiveness,
  type ProcessMatcher,
  type ProcessRunningState,
} from "../../shared/process/process-liveness";
import { buildDataDirectoryInspectionQuery } from "./disk-script";
import { formatSettingLines, hbaseMainClass, parseHbaseSite } from "./hbase-site";
import {
  parseServerLines,
  parseConfigVersion,
  type EnsembleServerEntry,
  type EnsembleMembership,
} from "./server-lines";
import { buildAdminServerLogin, buildFourLetterCommand, type ZookeeperMemberConfig } from "../settings";

/** The response of a server that has no quorum. Such a server still answers `ruok` with `imok` (3.4 to 3.9). */
const notServingResponse = "This ZooKeeper instance is not currently serving requests";

/**
 * Checks a server's response to a four-letter command and returns the response text. Throws `ValueUnavailableError` if
 * the server is not serving or the command is not whitelisted, and `ParseError` if the response is empty.
 */
function checkResponse(what: string, text: string): string {
  if (text.startsWith(notServingResponse)) throw new ValueUnavailableError(createMessage("zookeeper/not-serving"));
  const word = /^(\w+) is not executed because it is not in the whitelist/.exec(text)?.[1];
  if (word !== undefined) throw new ValueUnavailableError(createMessage("zookeeper/word-refused", { word }));
  if (text.trim() === "") throw new ParseError(what, text);
  return text;
}

export const quotaErrorSuffix = "_quota_exceeded_error_per_namespace";

/** A server's metrics, keyed by their `mntr` names without the `zk_` prefix. */
export interface ServerMetrics {
  /** The server state: `leader`, `follower`, `observer`, `standalone` or `read-only`. */
  readonly state: string;
  readonly version: string;
  /** Returns null if this version or role does not report the metric. */
  number(name: string): number | null;
  /** The top-level znodes under which a hard quota has ever rejected a write (3.8 and newer). */
  readonly quotaNamespaces?: readonly string[];
  /** The top-level znodes under which something was read or written (3.6 and newer). */
  readonly usedNamespaces?: readonly string[];
}

/**
 * Parses the output of `mntr`, for example:
 * ```
 * zk_version	3.8.0-${mvngit.commit.id}, built on 2024-12-29 17:54 UTC
 * zk_server_state	follower
 * zk_avg_latency	8.5
 * ```
 */
function parseMntr(text: string): ServerMetrics {
  const what = "the server's metrics";
  const values = new Map<string, string>();
  for (const line of checkResponse(what, text)
    .split("\n")
    .filter((one) => one !== "")) {
    // Since 3.6, some metrics are named after top-level znodes, so a line can contain whatever a client chose.
    const [, name, value] = /^zk_(\S+)\t(.*)$/.exec(line) ?? [];
    if (name !== undefined && value !== undefined) values.set(name, value);
    else if (values.size === 0) throw new ParseError(what, line);
  }
  return buildServerMetrics(what, text, [...values.keys()], (name) => values.get(name) ?? null);
}

/**
 * Parses `/commands/monitor`, which returns the `mntr` metrics as JSON without the prefix. Without a quorum, ZooKeeper
 * 3.8 returns an error page instead.
 */
function parseMonitor(text: string): ServerMetrics {
  const what = "the server's metrics";
  const body = parseAdminBody(what, text);
  return buildServerMetrics(what, text, body.names(), (name) => {
    if (!body.has(name)) return null;
    return name === "server_state" || name === "version" ? body.text(name) : String(body.number(name));
  });
}

/** A server reports all of these or none. They were added in 3.6, and the Prometheus provider gives them other names. */
const latencyCounters = ["cnt_readlatency", "sum_readlatency", "cnt_updatelatency", "sum_updatelatency"];

const namespaceCounterPattern = /^cnt_(.+)_(?:read|write)_per_namespace$/;

function buildServerMetrics(
  what: string,
  text: string,
  names: readonly string[],
  get: (name: string) => string | null,
): ServerMetrics {
  const state = get("server_state");
  if (state === null) throw new ParseError(what, text);
  const missing = latencyCounters.filter((name) => get(name) === null);
  if (missing.length > 0 && missing.length < latencyCounters.length)
    throw new ParseError(`${what}: ${missing.join(", ")}`, "");
  return {
    state,
    version: (get("version") ?? "").replace(/[-,].*$/, ""),
    quotaNamespaces: names
      .filter((name) => name.endsWith(quotaErrorSuffix))
      .map((name) => name.slice(0, -quotaErrorSuffix.length)),
    usedNamespaces: [...new Set(names.flatMap((name) => namespaceCounterPattern.exec(name)?.[1] ?? []))].filter(
      (name) => name !== canaryName,
    ),
    number: (name) => {
      const value = get(name);
      if (value === null) return null;
      const number = Number(value);
      return Number.isFinite(number) && number >= 0 ? number : null;
    },
  };
}

function parseAdminBody(what: string, text: string): JsonFieldReader {
  const { status, body } = parseHttpResponse(what, text);
  if (/not currently serving requests|&quot;zkServer&quot; is null|"zkServer" is null/.test(body))
    throw new ValueUnavailableError(createMessage("zookeeper/not-serving"));
  if (status !== 200) throw new ValueUnavailableError(createMessage("zookeeper/admin-answered", { status }));
  return parseJsonObject(what, body);
}

export interface SrvrCommandOutput {
  readonly version: string;
  readonly mode: string;
  /** The leader epoch, which is the upper 32 bits of the server's last transaction ID (zxid). */
  readonly epoch: number;
  readonly counter: number;
  readonly nodeCount: number;
  /** The metrics in the `srvr` output, under the names that `mntr` uses for them. */
  readonly metrics: ServerMetrics;
}

/**
 * Parses the output of `srvr`, the only four-letter command that is whitelisted by default (3.5 and newer).
 * ```
 * Zookeeper version: 3.8.0-${mvngit.commit.id}, built on 2024-12-29 17:54 UTC
 * Zxid: 0x100000003
 * Mode: follower
 * Node count: 6
 * ```
 */
export function parseSrvrCommandOutput(text: string): SrvrCommandOutput {
  const what = "the server's state";
  const response = checkResponse(what, text);
  const line = (name: string): string => {
    const value = new RegExp(`^${name}: (.*)$`, "m").exec(response)?.[1];
    if (value === undefined) throw new ParseError(`${what}: ${name}`, response);
    return value;
  };
  const zxid = line("Zxid");
  if (!/^0x[0-9a-f]{1,16}$/.test(zxid)) throw new ParseError(`${what}: Zxid`, zxid);
  const nodeCount = Number(line("Node count"));
  if (!Number.isSafeInteger(nodeCount)) throw new ParseError(`${what}: Node count`, line("Node count"));
  const [, min, avg, max] = /^Latency min\/avg\/max: ([\d.]+)\/([\d.]+)\/([\d.]+)$/m.exec(response) ?? [];
  const optional = (name: string): string | undefined => new RegExp(`^${name}: (\\d+)$`, "m").exec(response)?.[1];
  const values = new Map([
    ["version", line("Zookeeper version")],
    ["server_state", line("Mode")],
    ["znode_count", line("Node count")],
    ["min_latency", min],
    ["avg_latency", avg],
    ["max_latency", max],
    ["packets_received", optional("Received")],
    ["packets_sent", optional("Sent")],
    ["num_alive_connections", optional("Connections")],
    ["outstanding_requests", optional("Outstanding")],
  ]);
  return {
    metrics: buildServerMetrics(what, response, [], (name) => values.get(name) ?? null),
    version: line("Zookeeper version").replace(/[-,].*$/, ""),
    mode: line("Mode"),
    ...parseZxid(zxid),
    nodeCount,
  };
}

/**
 * Checks that the reply to `ruok` is `imok`. This proves only that the process responds on its port, not that it serves
 * clients.
 */
function parseRuok(text: string): true {
  if (checkResponse("ruok", text).trim() !== "imok") throw new ParseError("ruok", text);
  return true;
}

/**
 * Parses the output of the `conf` command into the server list that the running server uses. Before ZooKeeper 3.5, the
 * output has only the server's own ports and no list.
 */
export function parseConfCommandOutput(text: string): EnsembleMembership {
  const list = checkResponse("the server list", text);
  if (/^quorumPort=/m.test(list) && !/^server\./m.test(list))
    throw new ValueUnavailableError(createMessage("zookeeper/list-not-told"));
  const version = parseConfigVersion(/^version=(.*)$/m.exec(list)?.[1]?.trim() ?? "");
  const ownId = /^serverId=(\d+)/m.exec(list)?.[1];
  return {
    servers: parseServerLines(list),
    isComplete: true,
    version,
    ...(ownId !== undefined && { ownId: Number(ownId) }),
  };
}

/**
 * Parses the server list from `/commands/voting_view`, which omits observers, groups and weights. This is the fallback
 * if `conf` is not whitelisted.
 */
function parseVotingView(text: string): EnsembleMembership {
  const what = "the voting servers";
  const config = parseAdminBody(what, text).object("current_config");
  const servers = config
    .names()
    .map((id) => {
      const server = config.object(id);
      const [address] = server.texts("server_addresses");
      const [election] = server.texts("election_addresses");
      const [, host, port] = /^(.*):(\d+)$/.exec(address ?? "") ?? [];
      if (!/^\d+$/.test(id) || host === undefined) throw new ParseError(what, text);
      return {
        id: Number(id),
        host: host.replace(/^\[|\]$/g, ""),
        quorumPort: Number(port),
        electionPort: Number(/:(\d+)$/.exec(election ?? "")?.[1] ?? 0),
        role: "participant" as const,
        group: null,
        weight: null,
      };
    })
    .sort((one, other) => one.id - other.id);
  return { servers, isComplete: false, version: null };
}

/**
 * Returns the leader's ID from a response such as
 * `{"is_leader":false,"leader_id":3,"leader_ip":"10.77.0.53","command":"leader","error":null}`.
 */
function parseLeader(text: string): number {
  return parseAdminBody("the leader", text).count("leader_id");
}

export interface LatestSnapshotFileInfo {
  readonly at: number;
  /** The leader epoch, which is the upper 32 bits of the last transaction ID (zxid) in the data snapshot. */
  readonly epoch: number;
  readonly counter: number;
}

/**
 * Parses a response such as `{"zxid":"10000a3f2","timestamp":1795473531,…}`. The zxid is hexadecimal and the timestamp
 * is in seconds (3.8).
 */
function parseLastSnapshot(text: string): LatestSnapshotFileInfo {
  const what = "the last snapshot";
  const body = parseAdminBody(what, text);
  const seconds = body.count("timestamp");
  const zxid = body.text("zxid");
  if (seconds === 0) throw new ValueUnavailableError(createMessage("zookeeper/no-snapshot"));
  if (!/^[0-9a-f]{1,16}$/.test(zxid)) throw new ParseError(what, text);
  return { at: seconds * 1000, ...parseZxid(`0x${zxid}`) };
}

export function parseZxid(text: string): Pick<SrvrCommandOutput, "epoch" | "counter"> {
  return { epoch: Number(BigInt(text) >> 32n), counter: Number(BigInt(text) & 0xffffffffn) };
}

/** The server state stored on disk, which is readable even if the server is not serving. */
export interface ZookeeperOnDiskState {
  readonly serverId: number | null;
  readonly currentEpoch: number | null;
  readonly acceptedEpoch: number | null;
  /** The server list in the configuration file, which takes effect at the next start. */
  readonly servers: readonly EnsembleServerEntry[];
  /** The version of the server list in the dynamic configuration file; null if the configuration is static. */
  readonly listVersion: number | null;
  /** The names of the files that could not be read. */
  readonly closed: readonly string[];
}

/** The configuration file does not count: it cannot be read in a stopped container. */
export function isDataClosed({ closed }: ZookeeperOnDiskState): boolean {
  return closed.some((name) => name !== "configuration");
}

/**
 * Parses the output of the disk script, for example:
 * ```
 * myid 1
 * currentEpoch 3
 * acceptedEpoch 3
 * dynamic zoo.cfg.dynamic.100000000
 * server.1=10.77.0.51:2888:3888;2181
 * ```
 */
function parseOnDiskState(text: string): ZookeeperOnDiskState {
  const lines = text.split("\n");
  const number = (word: string): number | null => {
    const value = lines.find((line) => line.startsWith(`${word} `))?.slice(word.length + 1);
    if (value === undefined) return null;
    if (!/^\d{1,15}$/.test(value.trim())) throw new ParseError(word, value);
    return Number(value);
  };
  const dynamic = lines.find((line) => line.startsWith("dynamic "));
  return {
    serverId: number("myid"),
    currentEpoch: number("currentEpoch"),
    acceptedEpoch: number("acceptedEpoch"),
    servers: parseServerLines(text),
    listVersion: dynamic === undefined ? null : parseDynamicVersion(dynamic),
    closed: lines.filter((line) => line.startsWith("closed ")).map((line) => line.slice("closed ".length)),
  };
}

function parseHbaseDiskState(text: string): ZookeeperOnDiskState {
  const closed = /^unread /m.test(text) ? "closed configuration\n" : "";
  return parseOnDiskState(`${closed}${formatSettingLines(parseHbaseSite(text))}${text}`);
}

/**
 * Returns the version in the name of a dynamic configuration file, such as `zoo.cfg.dynamic.100000000`. A name without
 * that suffix means version 0 (ZooKeeper 3.5).
 */
function parseDynamicVersion(fileName: string): number | null {
  const [, digits] = /\.([0-9a-f]+)$/i.exec(fileName.trim()) ?? [];
  return digits === undefined ? 0 : parseConfigVersion(digits);
}

export interface ZookeeperProbes extends Readonly<Record<string, Probe<unknown>>> {
  readonly mntr: Probe<ServerMetrics>;
  readonly srvr: Probe<SrvrCommandOutput>;
  readonly conf: Probe<EnsembleMembership>;
  readonly ruok: Probe<true>;
  /** Added by `withAddressCheck`. */
  readonly hostAddresses?: Probe<readonly string[]>;
  readonly monitor: Probe<ServerMetrics>;
  readonly mntrSample: Probe<ServerMetrics>;
  readonly monitorSample: Probe<ServerMetrics>;
  readonly leader: Probe<number>;
  readonly votingView: Probe<EnsembleMembership>;
  readonly lastSnapshot: Probe<LatestSnapshotFileInfo>;
  readonly disk: Probe<ZookeeperOnDiskState>;
  /** The same through sudo, if the login cannot read the data directory. */
  readonly ownerDisk: Probe<ZookeeperOnDiskState>;
  readonly liveness: Probe<ProcessRunningState>;
  readonly activity: Probe<ProcessActivityStats>;
}

const snapshotEveryMs = 60_000;

/** Identifies the ZooKeeper process by its main class and, if it has one, its configuration file argument. */
export function buildProcessMatcher({ settings }: ZookeeperMemberConfig): ProcessMatcher {
  const { control, configFile, configArgument, isRunByHbase } = settings;
  if (isRunByHbase) return { name: "java", words: [hbaseMainClass], control };
  return {
    name: "java",
    words: ["org.apache.zookeeper.server.", configArgument || configFile].filter((one) => one !== ""),
    control,
  };
}

export function createZookeeperProbes(memberConfig: ZookeeperMemberConfig): ZookeeperProbes {
  const buildMessage = <T>(name: string, parse: (text: string) => T): Probe<T> => ({
    ask: buildFourLetterCommand(memberConfig, name),
    parse,
    deadlineMs: 3_000,
  });
  const login = buildAdminServerLogin(memberConfig);
  const createAdminProbe = <T>(command: string, parse: (text: string) => T, everyMs = 0): Probe<T> =>
    login === null
      ? {
          ask: { kind: "read", script: ":" },
          parse: () => {
            throw new ValueUnavailableError(createMessage("zookeeper/admin-off"));
          },
        }
      : {
          ask: { kind: "http", login, method: "GET", path: `/commands/${command}` },
          parse,
          everyMs,
          deadlineMs: 3_000,
        };
  const process = buildProcessMatcher(memberConfig);
  const parseDisk = memberConfig.settings.isRunByHbase ? parseHbaseDiskState : parseOnDiskState;
  return {
    mntr: buildMessage("mntr", parseMntr),
    srvr: buildMessage("srvr", parseSrvrCommandOutput),
    conf: buildMessage("conf", parseConfCommandOutput),
    ruok: buildMessage("ruok", parseRuok),
    monitor: createAdminProbe("monitor", parseMonitor),
    mntrSample: createStandaloneSampleProbe("mntr", buildMessage("mntr", parseMntr)),
    monitorSample: createStandaloneSampleProbe("monitor", createAdminProbe("monitor", parseMonitor)),
    leader: createAdminProbe("leader", parseLeader),
    votingView: createAdminProbe("voting_view", parseVotingView),
    lastSnapshot: createAdminProbe("last_snapshot", parseLastSnapshot, snapshotEveryMs),
    disk: { ask: buildDataDirectoryInspectionQuery(memberConfig, process, "login"), parse: parseDisk },
    ownerDisk: {
      ask: buildDataDirectoryInspectionQuery(memberConfig, process, "owner"),
      parse: parseDisk,
      asked: "for-recoveries",
      isNeeded: ({ disk }: Readings<ZookeeperProbes>) => disk.kind === "value" && isDataClosed(disk.value),
    },
    liveness: { ask: { kind: "read", script: buildLivenessScript(process) }, parse: parseLiveness },
    activity: createActivityProbe(process, memberConfig.settings.port),
  };
}

/** The interval is also the shortest stall that is reported. */
const standaloneSampleIntervalMs = 15_000;

/** Repeats a standalone server's metrics probe at a fixed interval, because two polls may be only a second apart. */
function createStandaloneSampleProbe(source: "mntr" | "monitor", probe: Probe<ServerMetrics>): Probe<ServerMetrics> {
  return {
    ...probe,
    everyMs: standaloneSampleIntervalMs,
    asked: "in-cycles",
    isNeeded: (others: Readings<ZookeeperProbes>) => {
      const reading = others[source];
      return reading.kind === "value" && reading.value.state === "standalone";
    },
  };
}
