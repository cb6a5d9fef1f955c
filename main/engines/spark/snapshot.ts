import type { Reading } from "../../remote/probe/probe";
import type { EngineMemory } from "../api/parts/reading";
import type { MemberProbeResults } from "../api/member";
import type { ServiceManagerState } from "../shared/control/service-manager";
import { type BaseDaemonStatus, getDaemonState, readReportedRole } from "../shared/daemons/daemon-state";
import { findActiveMaster } from "../shared/daemons/masters";
import { parseAddress, splitCommaList } from "../shared/hadoop/configuration";
import { isLoopback } from "../shared/network/loopback";
import { isCrashLooping } from "../shared/process/process-liveness";
import { type Application, buildApplication } from "./model/application-state";
import { type SparkProbes, type SparkReadings, getValue, maxOpenLogs } from "./reading/probes";
import { type RecoveryStore, type SparkConfiguration, readRecoveryStore } from "./reading/configuration";
import type { ListedWorker, MasterStatus } from "./reading/daemons";
import { type SparkMemberConfig, type SparkMemberKind, getMemberKind, type sparkSettings } from "./settings";
import { type StateTimers, createStateTimers } from "../shared/health/state-timers";
import { createCounterRates } from "../shared/views/counter-rates";
import { driverPollMs } from "./reading/applications";
import { measureTaskRate } from "./model/task-rate";
import type { Message } from "../../../contract/i18n/message";

export interface SparkMember extends BaseDaemonStatus<SparkMemberConfig> {
  readonly kind: SparkMemberKind;
  readonly readings: SparkReadings;
  readonly configuration: SparkConfiguration | null;
  readonly store: RecoveryStore | null;
  readonly version: string | null;
  readonly serviceManager?: Reading<ServiceManagerState>;
}

export interface RegisteredWorker extends ListedWorker {
  readonly daemon: SparkMember | undefined;
  readonly member: string;
  readonly silentMs: number;
  readonly isLate: boolean;
  /** True if it can be given executors. */
  readonly isServing: boolean;
}

export interface SparkSnapshot {
  readonly members: readonly SparkMember[];
  /** The members that Spark's recoveries may stop and start. */
  readonly daemons: readonly SparkMember[];
  readonly masters: readonly SparkMember[];
  /** The only active master, or the member whose ResourceManager is active. */
  readonly leader: SparkMember | null;
  /** Null without an active master. */
  readonly workers: readonly RegisteredWorker[] | null;
  readonly applications: readonly Application[];
  readonly tasksPerSecond: number | Message;
  readonly recovering: readonly { readonly master: SparkMember; readonly forMs: number }[];
  readonly memory: EngineMemory;
}

type Polled = MemberProbeResults<typeof sparkSettings, SparkProbes>;

export function buildSparkSnapshot(all: readonly Polled[]): SparkSnapshot {
  const members = all.map(buildMember);
  const masters = members.filter(({ kind }) => kind === "master");
  const leader = findActiveMaster(members);
  const timers = createStateTimers(
    all[0]?.memory,
    Math.max(0, ...members.map(({ liveness }) => liveness.evidence.takenAt)),
  );
  const status = getValue(leader?.readings.master);
  const listed =
    status === null ? (getValue(leader?.readings.applications) ?? []) : [...status.applications, ...status.drivers];
  const loggedIds = listLoggedIds(members);
  const applications = leader === null ? [] : listed.map((one) => buildApplication(leader, one, timers, loggedIds));
  const rates = createCounterRates(all[0]?.memory, driverPollMs);
  return {
    members,
    masters,
    leader,
    daemons: members.filter(({ kind }) => kind !== "yarn"),
    workers: leader && status && listWorkers(members, status, getWorkerTimeoutMs(leader), timers),
    applications,
    tasksPerSecond: measureTaskRate(applications, rates),
    recovering: masters
      .filter(({ memberState }) => memberState.kind === "starting")
      .map((master) => ({ master, forMs: timers.measureMs(`recovering ${master.member}`) })),
    memory: { value: { ...timers.save(), counters: rates.save() }, digest: "" },
  };
}

/** Returns null unless every history server gave its whole list. After a start, one needs time to read the logs. */
function listLoggedIds(members: readonly SparkMember[]): ReadonlySet<string> | null {
  const lists = members
    .filter(({ kind }) => kind === "history")
    .map((one) => (getUptimeMs(one) > 30 * 60_000 ? getValue(one.readings.openLogs) : null));
  return lists.length > 0 && lists.every((ids) => ids !== null && ids.length < maxOpenLogs)
    ? new Set(lists.flatMap((ids) => ids ?? []))
    : null;
}

function buildMember({ memberConfig, reachability, readings, previous }: Polled): SparkMember {
  const { member, node } = memberConfig;
  const { liveness, activity, serviceManager, applications } = readings;
  const answer = readings.master ?? readings.worker ?? readings.version ?? applications ?? liveness;
  const isStandby = applications?.kind === "not-there" && applications.reason.code === "spark/resourcemanager-standby";
  const role = applications?.kind === "value" ? "active" : isStandby ? "standby" : readReportedRole(answer);
  const configuration = getValue(readings.configuration) ?? getValue(readings.ownerConfiguration);
  const pollGapMs = liveness.evidence.takenAt - (previous?.liveness.evidence.takenAt ?? 0);
  return {
    memberConfig,
    member,
    node,
    reachability,
    readings,
    liveness,
    answer,
    configuration,
    ...(serviceManager && { serviceManager }),
    kind: getMemberKind(memberConfig),
    memberState: getDaemonState("spark", member, answer, role, {
      liveness,
      activity,
      activityBefore: previous?.activity,
      receivers: [],
    }),
    // spark-class first runs a launcher with the same arguments. The daemon then replaces the script, and so is the older process.
    keepsRestarting: isCrashLooping(previous?.liveness, liveness) && getUptimeMs({ liveness }) < pollGapMs,
    store: configuration && readRecoveryStore(configuration.current),
    version: getValue(readings.worker)?.version ?? getValue(readings.version),
  };
}

/** A process whose age is unknown gets no allowance for starting. */
export function getUptimeMs({ liveness }: Pick<SparkMember, "liveness">): number {
  const process = getValue(liveness);
  return (process?.kind === "running" ? process.ageMs : null) ?? Infinity;
}

export function getWorkerTimeoutMs({ configuration }: SparkMember): number {
  return 1_000 * (Number(configuration?.current["spark.worker.timeout"]) || 60);
}

export function isDown({ memberState: { kind } }: SparkMember): boolean {
  return kind === "stopped" || kind === "hung";
}

function hasAddress({ memberConfig }: SparkMember, host: string): boolean {
  return `,${memberConfig.settings.addresses},`.includes(`,${host.toLowerCase()},`);
}

/** A restarted worker has a new ID, and the master lists the old one as dead for a quarter of an hour. */
function listWorkers(
  members: readonly SparkMember[],
  status: MasterStatus,
  timeoutMs: number,
  timers: StateTimers,
): readonly RegisteredWorker[] {
  const daemons = members.filter(({ kind }) => kind === "worker");
  const byId = new Map(daemons.map((one) => [getValue(one.readings.worker)?.id, one]));
  const unread = daemons.filter(({ answer }) => answer.kind !== "value");
  const all = status.workers
    .toSorted((one, other) => one.heartbeatAtMs - other.heartbeatAtMs)
    .flatMap((listed) => {
      const isAtAddress = (one: SparkMember): boolean =>
        one.memberConfig.settings.port === listed.webPort && hasAddress(one, listed.host);
      const daemon =
        byId.get(listed.id) ??
        unread.find(isAtAddress) ??
        (listed.state === "DEAD" ? undefined : unread.find((one) => hasAddress(one, listed.host)));
      if (daemon === undefined && (listed.state === "DEAD" || daemons.some(isAtAddress))) return [];
      // Neither measure compares the clocks of two hosts. A worker sends four heartbeats in each timeout.
      const silentMs = Math.max(
        status.clockMs - listed.heartbeatAtMs,
        timers.measureMs(`heartbeat ${listed.id} ${listed.heartbeatAtMs}`),
      );
      const isLate = silentMs > 0.6 * timeoutMs;
      const isServing = listed.state === "ALIVE" && !isLate && !(daemon && isDown(daemon));
      return [{ ...listed, daemon, member: daemon?.member ?? listed.id, silentMs, isLate, isServing }];
    });
  return [...new Map(all.map((one) => [one.member, one])).values()].sort((one, other) =>
    one.member.localeCompare(other.member),
  );
}

export function findMember({ members }: SparkSnapshot, name: string): SparkMember | null {
  return members.find(({ member }) => member === name) ?? null;
}

export function findRegistration({ workers }: SparkSnapshot, name: string): RegisteredWorker | undefined {
  return workers?.find(({ member }) => member === name);
}

/** Finds the master that `viewer` means by a `host:port`. */
export function findMasterAt(
  { masters }: SparkSnapshot,
  viewer: SparkMember,
  address: string,
): SparkMember | undefined {
  const { host, port } = parseAddress(address, 7077);
  const resolved = splitCommaList(viewer.memberConfig.settings.resolvedNames)
    .filter((pair) => pair.startsWith(`${host}=`))
    .map((pair) => pair.slice(host.length + 1));
  return masters.find(
    (one) =>
      one.memberConfig.settings.rpcPort === port &&
      (isLoopback(host) ? one.node === viewer.node : [host, ...resolved].some((name) => hasAddress(one, name))),
  );
}

/** Lists the masters that a worker would not try when it starts. */
export function listUnknownMasters(snapshot: SparkSnapshot, worker: SparkMember): readonly SparkMember[] {
  const known = worker.configuration?.masters.map((address) => findMasterAt(snapshot, worker, address)) ?? [];
  return known.length === 0 || known.includes(undefined) ? [] : snapshot.masters.filter((one) => !known.includes(one));
}

export function listUnmonitoredMasters(snapshot: SparkSnapshot): readonly string[] {
  const named = snapshot.daemons
    .filter(({ kind }) => kind === "worker")
    .flatMap((one) =>
      [...(one.configuration?.masters ?? []), getValue(one.readings.worker)?.master ?? ""].filter(
        (address) => address !== "" && !findMasterAt(snapshot, one, address),
      ),
    );
  return [...new Set(named)];
}

/** Lists the drivers that would die with a worker. */
export function listDriversOn(snapshot: SparkSnapshot, member: string): readonly Application[] {
  const id = findRegistration(snapshot, member)?.id;
  return id === undefined ? [] : snapshot.applications.filter(({ workerId }) => workerId === id);
}
