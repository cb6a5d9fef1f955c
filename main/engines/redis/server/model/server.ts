import { getProblemText } from "../../../../../contract/i18n/facts";
import type { EvidenceId } from "../../../../../contract/model/metric";
import type { Reachability } from "../../../../../contract/model/health";
import { createMessage } from "../../../../../contract/i18n/message";
import { parseRedisInfo, type RedisInfo, type RedisReplicationInfo } from "../../../../remote/probe/parse/redis-info";
import {
  parseRedisMap,
  parseSlowLog,
  type BlockedClient,
  type SlowLogEntry,
} from "../../../../remote/probe/parse/redis-lists";
import {
  ValueUnavailableError,
  ParseError,
  type Probe,
  type Reading,
  type Readings,
  type ProbeValue,
} from "../../../../remote/probe/probe";
import type { MemberToFence } from "../../../shared/safety/fencing";
import { createServiceManagerProbe, type ServiceManagerState } from "../../../shared/control/service-manager";
import {
  isMemberStateUnknown,
  classifyUnresponsiveMember,
  type UnresponsiveMemberState,
} from "../../../shared/process/member-process";
import type { ProcessActivityStats } from "../../../shared/process/process-activity";
import type { ProcessRunningState } from "../../../shared/process/process-liveness";
import { createRedisLivenessProbe, createRedisProcessActivityProbe } from "../reading/liveness";
import { getRedisLogin, type RedisServerConfig } from "../settings";
import { createPausedClientsProbe, determineWritePause, type WritePause } from "../reading/write-pause";
import type { RedisConfigFile } from "../reading/config-file";
import { type SetupProbes, createSetupProbes } from "../recovery/takeover/probes";
import { parseCommandTotals, type CommandTotals } from "../activity/commands";
import { condenseSlowLog } from "../activity/slow-log";
import { canaryName } from "../../../api/clients";
import {
  createFootprintProbes,
  omitCanaryKeys,
  type FootprintProbes,
  type KeyFinder,
} from "../clients/canary/footprint";

/** The engines whose members are Redis servers. */
export type RedisEngine = "redis-cluster" | "redis-replication" | "redis-sentinel";

/** The current state of a server: serving, or the reason why it is not. */
export type RedisServerState = { readonly kind: "serving"; readonly info: RedisInfo } | UnresponsiveMemberState;

type SetupReadings = { readonly [N in keyof SetupProbes]?: Reading<ProbeValue<SetupProbes[N]>> | undefined };

type WorkReadings = { readonly [N in keyof WorkProbes]?: Reading<ProbeValue<WorkProbes[N]>> | undefined };

/** The readings common to all data servers and sentinels. */
export interface RedisServer extends MemberToFence {
  readonly memberConfig: RedisServerConfig;
  readonly reachability: Reachability;
  readonly memberState: RedisServerState;
  readonly info: Reading<RedisInfo>;
  readonly writePause: WritePause;
  /** The configuration file, for an engine that reads it in every poll of a recovery. Others use `readServerFiles`. */
  readonly config?: Reading<RedisConfigFile> | null;
  /** Empty for a sentinel, and for a server that does not respond. */
  readonly setup: SetupReadings;
  /** The latest readings, and those before them. Both are empty for a sentinel. */
  readonly work: WorkReadings;
  readonly workBefore: WorkReadings;
  /** The SLOWLOG entries. Null for a sentinel. */
  readonly slowCalls: Reading<readonly SlowLogEntry[]> | null;
  /** The value of `min-replicas-to-write`: a master with fewer healthy replicas rejects writes. Null for a sentinel. */
  readonly replicasNeeded: Reading<number> | null;
  /** The RDB save settings. Null for a sentinel. */
  readonly saving: Reading<RdbSaveSettings> | null;
  /** The server's INFO output from the previous poll, possibly from before a restart. Null if there is none. */
  readonly before: { readonly info: RedisInfo; readonly takenAt: number } | null;
}

/** The probes that run on every data server and sentinel. */
export interface CommonRedisProbes {
  readonly info: Probe<RedisInfo>;
  readonly liveness: Probe<ProcessRunningState>;
  readonly activity: Probe<ProcessActivityStats>;
  readonly serviceManager: Probe<ServiceManagerState>;
  readonly pausedClients: Probe<readonly BlockedClient[]>;
}

/** All Redis probes use the same timeout, so an unresponsive server fails them consistently. */
export const redisResponseTimeoutMs = 4_000;
const slowLogIntervalMs = 20_000;
const configIntervalMs = 30_000;

export function createRedisCommandProbe<T>(
  memberConfig: RedisServerConfig,
  command: readonly [string, ...string[]],
  parse: (text: string) => T,
  everyMs = 0,
): Probe<T> {
  return {
    ask: { kind: "redis", login: getRedisLogin(memberConfig), command },
    parse,
    everyMs,
    deadlineMs: redisResponseTimeoutMs,
  };
}

export function createCommonRedisProbes(memberConfig: RedisServerConfig): CommonRedisProbes {
  return {
    info: createRedisCommandProbe(memberConfig, ["INFO"], parseRedisInfo),
    liveness: createRedisLivenessProbe(memberConfig),
    activity: createRedisProcessActivityProbe(memberConfig),
    serviceManager: createServiceManagerProbe(memberConfig.settings.control),
    pausedClients: createPausedClientsProbe(getRedisLogin(memberConfig), redisResponseTimeoutMs),
  };
}

interface WorkProbes extends FootprintProbes {
  readonly commands: Probe<readonly CommandTotals[]>;
  /** Its previous reading is the start of a longer period than one poll. */
  readonly commandsAtIntervals: Probe<readonly CommandTotals[]>;
  readonly slowCalls: Probe<readonly SlowLogEntry[]>;
}

export interface DataServerProbes extends SetupProbes, WorkProbes {
  readonly replicasNeeded: Probe<number>;
  readonly saving: Probe<RdbSaveSettings>;
}

export function createDataServerProbes(
  memberConfig: RedisServerConfig,
  findCanaryKey: KeyFinder = () => canaryName,
): DataServerProbes {
  const commands = createRedisCommandProbe(memberConfig, ["INFO", "commandstats"], parseCommandTotals);
  return {
    commands: { ...commands, asked: "in-cycles" },
    commandsAtIntervals: { ...commands, asked: "in-cycles", everyMs: slowLogIntervalMs },
    slowCalls: createSlowLogProbe(memberConfig),
    replicasNeeded: createMinReplicasProbe(memberConfig),
    saving: createRdbSettingsProbe(memberConfig),
    ...createFootprintProbes(getRedisLogin(memberConfig), redisResponseTimeoutMs, findCanaryKey),
    ...createSetupProbes(getRedisLogin(memberConfig), redisResponseTimeoutMs),
  };
}

function createSlowLogProbe(memberConfig: RedisServerConfig): Probe<readonly SlowLogEntry[]> {
  return {
    ...createRedisCommandProbe(memberConfig, ["SLOWLOG", "GET", "10"], parseSlowLog, slowLogIntervalMs),
    condense: (text) => condenseSlowLog(text, memberConfig.readsShapes === true),
  };
}

function createMinReplicasProbe(memberConfig: RedisServerConfig): Probe<number> {
  return createRedisCommandProbe(memberConfig, ["CONFIG", "GET", "min-*-to-write"], parseMinReplicas, configIntervalMs);
}

/**
 * Parses a reply such as `["min-replicas-to-write","0","min-slaves-to-write","0"]`. Older servers have only the second
 * name.
 */
function parseMinReplicas(text: string): number {
  const configValues = [...parseRedisMap("CONFIG GET min-*-to-write", text).values()];
  if (configValues.length === 0) throw new ValueUnavailableError(createMessage("probe/not-told"));
  if (!configValues.every((value) => /^\d+$/.test(value))) throw new ParseError("min-replicas-to-write", text);
  return Math.max(...configValues.map(Number));
}

/** A server's settings for saving RDB files. */
export interface RdbSaveSettings {
  /** No save points are configured, so RDB persistence is deliberately disabled. */
  readonly isOff: boolean;
  /** The server rejects writes after a failed save (`stop-writes-on-bgsave-error`). */
  readonly stopsWrites: boolean;
}

/**
 * Creates the probe that reads `save` and `stop-writes-on-bgsave-error`. One glob pattern matches both names, because
 * CONFIG GET on older servers accepts only one pattern.
 */
function createRdbSettingsProbe(memberConfig: RedisServerConfig): Probe<RdbSaveSettings> {
  return createRedisCommandProbe(memberConfig, ["CONFIG", "GET", "s[at][vo][ep]*"], parseRdbSettings, configIntervalMs);
}

/** Parses a reply such as `["save","3600 1 300 100","stop-writes-on-bgsave-error","yes"]`. */
function parseRdbSettings(text: string): RdbSaveSettings {
  const configValues = parseRedisMap("CONFIG GET save", text);
  const save = configValues.get("save");
  if (save === undefined) throw new ValueUnavailableError(createMessage("probe/not-told"));
  return { isOff: save === "", stopsWrites: save !== "" && configValues.get("stop-writes-on-bgsave-error") !== "no" };
}

/** One server's probe results from the current and the previous poll. */
export interface RedisServerProbeResults {
  readonly memberConfig: RedisServerConfig;
  readonly reachability: Reachability;
  readonly readings: Readings<{ readonly [N in keyof CommonRedisProbes]: CommonRedisProbes[N] }> &
    SetupReadings &
    WorkReadings;
  readonly previous?: Readings<{ readonly [N in keyof CommonRedisProbes]: CommonRedisProbes[N] }> & WorkReadings;
}

/**
 * Builds a server's state from its probe readings. `peersInContact` lists the members that have communicated with the
 * server since the previous poll, which shows that it is not hung.
 */
export function buildRedisServerSnapshot(
  engine: RedisEngine,
  { memberConfig, reachability, readings, previous }: RedisServerProbeResults,
  peersInContact: readonly string[],
): Omit<RedisServer, "slowCalls" | "replicasNeeded" | "saving"> {
  const { runningSettings, users, missingCommands } = readings;
  const info = omitCanaryKeys(readings.info, readings.canaryKeyCount);
  const before = previous?.info.kind === "value" ? previous.info : null;
  return {
    memberConfig,
    member: memberConfig.member,
    node: memberConfig.node,
    reachability,
    memberState: determineServerState(engine, memberConfig.member, { ...readings, info }, previous, peersInContact),
    info,
    setup: readings.info.kind === "value" ? { runningSettings, users, missingCommands } : {},
    work: readings,
    workBefore: previous ?? {},
    writePause: determineWritePause(readings, previous),
    liveness: readings.liveness,
    serviceManager: readings.serviceManager,
    before: before === null ? null : { info: before.value, takenAt: before.evidence.takenAt },
  };
}

function determineServerState(
  engine: RedisEngine,
  member: string,
  { info, liveness, activity }: RedisServerProbeResults["readings"],
  previous: RedisServerProbeResults["previous"],
  peersInContact: readonly string[],
): RedisServerState {
  if (info.kind === "value") return { kind: "serving", info: info.value };
  const { reason } = info;
  const livenessSignals = { liveness, activity, activityBefore: previous?.activity, receivers: peersInContact };
  return classifyUnresponsiveMember(engine, member, reason, livenessSignals);
}

/** Returns the time of the previous poll on this computer's clock, or null during the first poll. */
export function getPreviousPollTime({ previous }: Pick<RedisServerProbeResults, "previous">): number | null {
  return previous?.liveness.evidence.takenAt ?? null;
}

/**
 * Returns true if a replica has certainly received data from its master since `sinceMs`. Redis reports whole seconds,
 * so the age is rounded up.
 */
export function hasMasterContactSince(info: Reading<RedisInfo>, sinceMs: number | null): boolean {
  const replication = info.kind === "value" ? info.value.replication : null;
  if (sinceMs === null || replication?.role !== "replica" || !replication.isLinkUp) return false;
  const { lastContactSeconds } = replication;
  return lastContactSeconds !== null && info.evidence.takenAt - (lastContactSeconds + 1) * 1000 > sinceMs;
}

export function getServerInfo(server: RedisServer): RedisInfo | null {
  return server.memberState.kind === "serving" ? server.memberState.info : null;
}

/** Returns the error with which a server that a script blocks answers every command. */
export function findBusyReply({ memberState }: RedisServer): string | null {
  const problem = memberState.kind === "refusing" ? getProblemText(memberState.reason.facts) : "";
  return problem.startsWith("BUSY") ? problem : null;
}

export function getReplicationInfo(server: RedisServer): RedisReplicationInfo | null {
  return getServerInfo(server)?.replication ?? null;
}

/** Returns true if a check on the host confirmed that the server is stopped or hung. */
export function isServerDown({ memberState }: RedisServer): boolean {
  return memberState.kind === "stopped" || memberState.kind === "hung";
}

/** Returns true if the server's state could not be determined. */
export function isServerStateUnknown({ memberState }: RedisServer): boolean {
  return isMemberStateUnknown(memberState);
}

export function listServerProbeResultIds(server: RedisServer): readonly EvidenceId[] {
  return [server.info.evidence.id, server.liveness.evidence.id];
}

export function joinMemberNames(servers: readonly { readonly member: string }[]): string {
  return servers.map(({ member }) => member).join(", ");
}

/**
 * Returns a counter's increase since the previous reading. Returns null if there is no previous reading, or if a restart or
 * CONFIG RESETSTAT has reset the counter.
 */
export function getCounterIncrease(server: RedisServer, counter: (info: RedisInfo) => number): number | null {
  const now = getServerInfo(server);
  if (now === null || server.before === null || server.before.info.runId !== now.runId) return null;
  const increase = counter(now) - counter(server.before.info);
  return increase < 0 ? null : increase;
}

export type ReplicaState = Extract<RedisReplicationInfo, { readonly role: "replica" }>;

export function getReplicaState(server: RedisServer): ReplicaState | null {
  const replication = getReplicationInfo(server);
  return replication?.role === "replica" ? replication : null;
}

/**
 * Returns true if the replica has not connected to its master since it started, so it holds only the data loaded from
 * disk.
 */
export function hasNeverSynced(replica: RedisServer): boolean {
  const state = getReplicaState(replica);
  return state !== null && !state.isLinkUp && state.linkDownSeconds === null;
}
