import type { Reading } from "../../remote/probe/probe";
import type { EngineMemory } from "../api/parts/reading";
import type { MemberProbeResults } from "../api/member";
import type { ServiceManagerState } from "../shared/control/service-manager";
import { getDaemonState, readReportedRole, type BaseDaemonStatus } from "../shared/daemons/daemon-state";
import { findActiveMaster } from "../shared/daemons/masters";
import { createRecentEvents, type RecentEvents } from "../shared/health/recent-events";
import { createStateTimers, type StateTimers } from "../shared/health/state-timers";
import { isCrashLooping } from "../shared/process/process-liveness";
import { createCounterRates, type CounterRates } from "../shared/views/counter-rates";
import { getValue, type HbaseProbes, type HbaseReadings } from "./reading/probes";
import type { MasterMetrics } from "./reading/beans";
import { getServerAddress, type ClusterStatus, type Procedure } from "./reading/rpc";
import { getDaemonKind, type DaemonKind, type HbaseMemberConfig, type hbaseSettings } from "./settings";

export interface Daemon extends BaseDaemonStatus<HbaseMemberConfig> {
  readonly kind: DaemonKind;
  readonly readings: Polled["readings"];
  readonly serviceManager: Reading<ServiceManagerState>;
  /** The `host,port` pairs under which it may be listed. */
  readonly addresses: readonly string[];
  /** A process whose age is unknown gets no allowance for starting. */
  readonly uptimeMs: number;
}

export interface RegionServer extends Daemon {
  readonly previous: Polled["previous"];
  /** The name under which the active Master counts it as live. That outlasts its process by the ZooKeeper timeout. */
  readonly liveName: string | null;
  readonly isListedDead: boolean;
  readonly isDraining: boolean;
  /** True if this very process is live for the Master. */
  readonly isServing: boolean;
  readonly requestsPerSecond: number | null;
  readonly busiestRegion: { readonly region: string; readonly perSecond: number } | null;
  readonly lately: Readonly<Record<"refusedWrites" | "blockedWrites" | "rejectedCalls" | "paused", boolean>>;
}

export interface ClosedRegions {
  readonly table: string;
  readonly count: number;
  readonly total: number;
}

export interface HbaseSnapshot {
  readonly daemons: readonly Daemon[];
  readonly masters: readonly Daemon[];
  readonly servers: readonly RegionServer[];
  /** The only active Master, and what it reports. */
  readonly leader: Daemon | null;
  readonly metrics: MasterMetrics | null;
  readonly status: ClusterStatus | null;
  readonly procedures: readonly Procedure[] | null;
  /** The Master that has won the election, but has not finished its start. */
  readonly starting: { readonly master: Daemon; readonly forMs: number } | null;
  /** The tables with regions that are not open, and that nothing is opening. */
  readonly closed: readonly ClosedRegions[];
  /** How long the regions of some lost server have been waiting for another one; null if none are. */
  readonly recoveringMs: number | null;
  /** How long each region has been in transition. The Master's own figure starts again with every failed attempt. */
  readonly transitionsMs: readonly number[];
  readonly memory: EngineMemory;
}

type Polled = MemberProbeResults<typeof hbaseSettings, HbaseProbes>;

/** A RegionServer computes its metrics every five seconds, and its JMX beans keep them for ten. */
const metricsRefreshMs = 15_000;
const maxBridgedMs = 90_000;
const lastingMs = { writes: 2 * 60_000, pause: 15 * 60_000 };
/** A split or a new table leaves regions closed for less than this. */
const procedureMs = 60_000;

export function buildHbaseSnapshot(all: readonly Polled[]): HbaseSnapshot {
  const memory = all[0]?.memory;
  const nowMs = Math.max(0, ...all.map(({ readings }) => readings.liveness.evidence.takenAt));
  const [timers, events] = [createStateTimers(memory, nowMs), createRecentEvents(memory, nowMs)];
  const rates = createCounterRates(memory, metricsRefreshMs);
  const polledAs = (kind: DaemonKind) =>
    all.filter(({ memberConfig }) => getDaemonKind(memberConfig) === kind).map(bridgeMissingBeans);
  const masters = polledAs("master").map(buildDaemon);
  const leader = findActiveMaster(masters);
  const { master, status, procedures } = leader?.readings ?? {};
  const listing = indexServers(leader);
  const servers = polledAs("regionserver").map((polled) => buildRegionServer(polled, listing, rates, events));
  const byName = new Map([...masters, ...servers].map((one) => [one.member, one]));
  const starting = masters.find(({ readings }) => getValue(readings.master)?.state === "starting");
  const isRecovering =
    servers.some(isLostUnnoticed) || getValue(procedures)?.some(({ type }) => type.endsWith("ServerCrashProcedure"));
  return {
    daemons: all.flatMap(({ memberConfig }) => byName.get(memberConfig.member) ?? []),
    masters,
    servers,
    leader,
    metrics: getValue(master),
    status: getValue(status),
    procedures: getValue(procedures),
    starting: starting ? { master: starting, forMs: timers.measureMs(`starting ${starting.member}`) } : null,
    closed: listClosedRegions(getValue(status), getValue(procedures), timers),
    recoveringMs: isRecovering === true ? timers.measureMs("recovering") : null,
    transitionsMs: (getValue(status)?.inTransition ?? []).map(({ region }) => timers.measureMs(`transition ${region}`)),
    memory: { value: { ...timers.save(), counters: rates.save(), events: events.save() }, digest: "" },
  };
}

/** HBase restarts its metrics system after a region has closed, and has no beans for half a second. */
function bridgeMissingBeans(polled: Polled): Polled {
  const { readings, previous } = polled;
  const process = getValue(readings.liveness);
  const bridgedMs = Math.min(maxBridgedMs, process?.kind === "running" ? (process.ageMs ?? 0) : 0);
  const bridge = <T>(now: Reading<T>, before: Reading<T> | undefined): Reading<T> => {
    const isMissing = now.kind === "not-there" && now.reason.code === "hbase/no-metrics-yet";
    return isMissing && before?.kind === "value" && now.evidence.takenAt - before.evidence.takenAt < bridgedMs
      ? before
      : now;
  };
  const { master, server } = readings;
  return {
    ...polled,
    readings: {
      ...readings,
      ...(master && { master: bridge(master, previous?.master) }),
      ...(server && { server: bridge(server, previous?.server) }),
    },
  };
}

function buildDaemon({ memberConfig, reachability, readings, previous }: Polled): Daemon {
  const { member, node, settings } = memberConfig;
  const { liveness, activity, serviceManager } = readings;
  const answer = readings.master ?? readings.server ?? liveness;
  const process = getValue(liveness);
  const signals = { liveness, activity, activityBefore: previous?.activity, receivers: [] };
  return {
    memberConfig,
    member,
    node,
    reachability,
    readings,
    liveness,
    answer,
    serviceManager,
    kind: getDaemonKind(memberConfig),
    memberState: getDaemonState("hbase", member, answer, readReportedRole(answer), signals),
    keepsRestarting: isCrashLooping(previous?.liveness, liveness),
    addresses: settings.serverNames.split(" "),
    uptimeMs: (process?.kind === "running" ? process.ageMs : null) ?? Infinity,
  };
}

type Listing = Readonly<Record<"live" | "dead" | "draining", ReadonlyMap<string, string>>>;

/** The RPC's lists are current, while those of the bean can be ten seconds old. */
function indexServers(leader: Daemon | null): Listing {
  const { live = [], dead = [] } = getValue(leader?.readings.status) ?? getValue(leader?.readings.master) ?? {};
  const index = (names: readonly string[]) => new Map(names.map((name) => [getServerAddress(name), name]));
  return { live: index(live), dead: index(dead), draining: index(getValue(leader?.readings.draining) ?? []) };
}

function buildRegionServer(polled: Polled, listing: Listing, rates: CounterRates, events: RecentEvents): RegionServer {
  const daemon = buildDaemon(polled);
  const { member, readings, answer, uptimeMs } = daemon;
  const metrics = getValue(readings.server);
  const addresses = metrics === null ? daemon.addresses : [getServerAddress(metrics.name)];
  const findIn = (names: ReadonlyMap<string, string>) => addresses.flatMap((one) => names.get(one) ?? [])[0] ?? null;
  const liveName = findIn(listing.live);
  const hasGrown = (name: string, count: number | null | undefined, withinMs: number): boolean =>
    count != null && events.hasGrown(`${member} ${name}`, count, withinMs, uptimeMs);
  return {
    ...daemon,
    previous: polled.previous,
    addresses,
    liveName,
    isListedDead: liveName === null && findIn(listing.dead) !== null,
    isDraining: liveName !== null && findIn(listing.draining) === liveName,
    isServing: metrics !== null && metrics.name === liveName,
    requestsPerSecond: metrics && rates.measurePerSecond(member, metrics.requestCount, answer.evidence.takenAt),
    busiestRegion: findBusiestRegion(readings.regions, polled.previous?.regions),
    lately: {
      refusedWrites: hasGrown("refused", metrics?.refusedWrites, lastingMs.writes),
      blockedWrites: hasGrown("blocked", metrics?.blockedMs, lastingMs.writes),
      rejectedCalls: hasGrown("rejected", getValue(readings.calls)?.rejected, lastingMs.writes),
      paused: hasGrown("paused", metrics?.longPauses, lastingMs.pause),
    },
  };
}

function findBusiestRegion(
  now: HbaseReadings["regions"],
  before: HbaseReadings["regions"],
): RegionServer["busiestRegion"] {
  if (now?.kind !== "value" || before?.kind !== "value") return null;
  const seconds = (now.evidence.takenAt - before.evidence.takenAt) / 1_000;
  if (seconds <= 0) return null;
  let busiest = null;
  for (const [region, count] of now.value) {
    const perSecond = (count - (before.value.get(region) ?? count)) / seconds;
    if (perSecond > (busiest?.perSecond ?? 0)) busiest = { region, perSecond };
  }
  return busiest;
}

function listClosedRegions(
  status: ClusterStatus | null,
  procedures: readonly Procedure[] | null,
  timers: StateTimers,
): readonly ClosedRegions[] {
  const moving = new Map<string, number>();
  for (const { table } of status?.inTransition ?? []) moving.set(table, (moving.get(table) ?? 0) + 1);
  return (status?.tables ?? [])
    .map(({ table, total, open }) => ({ table, total, count: total - open - (moving.get(table) ?? 0) }))
    .filter(
      ({ table, count }) =>
        count > 0 && (timers.measureMs(`closed ${table}`) > procedureMs || procedures?.length === 0),
    );
}

export function isDown({ memberState: { kind } }: Daemon): boolean {
  return kind === "stopped" || kind === "hung";
}

/** Returns true while the Master still counts on a process that is gone. All of its figures then look healthy. */
export function isLostUnnoticed(server: RegionServer): boolean {
  return server.liveName !== null && isDown(server);
}

export function findDaemon({ daemons }: HbaseSnapshot, name: string): Daemon | null {
  return daemons.find(({ member }) => member === name) ?? null;
}

export function findServer({ servers }: HbaseSnapshot, name: string): RegionServer | null {
  return servers.find(({ member }) => member === name) ?? null;
}

/** Lists the servers that can be given regions. */
export function listReceivers({ servers }: HbaseSnapshot): readonly RegionServer[] {
  return servers.filter(({ isServing, isDraining }) => isServing && !isDraining);
}

/** Lists the backup Masters that are registered in ZooKeeper; null if that could not be read. */
export function listRegisteredBackups({ readings }: Daemon): readonly string[] | null {
  const election = getValue(readings.backups);
  return election?.kind === "read" ? election.value.servers : null;
}

export function selectUnmonitored(daemons: readonly Daemon[], names: readonly string[]): readonly string[] {
  const known = new Set(daemons.flatMap(({ addresses }) => addresses));
  return [...new Set(names.map(getServerAddress))].filter((address) => !known.has(address));
}

/** A Master that holds the election while all the monitored ones stand by is named by its znode. */
export function listUnmonitoredMasters({ masters }: HbaseSnapshot): readonly string[] {
  const backups = selectUnmonitored(
    masters,
    masters.flatMap((one) => listRegisteredBackups(one) ?? []),
  );
  const isLedByOther = masters.every(({ memberState, readings }) => {
    const election = getValue(readings.backups);
    return memberState.kind === "standby" && election?.kind === "read" && election.value.isHeld;
  });
  return isLedByOther ? [...backups, `${masters[0]?.memberConfig.settings.parentZnode ?? "/hbase"}/master`] : backups;
}

/** Lists the servers that hold regions without being live or dead, also while the Master waits for one of those regions to start. */
export function listUnknownServers({ status, starting }: HbaseSnapshot): readonly string[] {
  return (status ?? getValue(starting?.master.readings.status))?.unknown.toSorted() ?? [];
}

/** Counts the regions that the Master has as open, but no live server has. Null if a live server's list is missing. */
export function countUnservedRegions({ status, servers }: HbaseSnapshot): number | null {
  const counts = servers.flatMap(({ isServing, readings }) =>
    isServing ? (getValue(readings.regions)?.size ?? []) : [],
  );
  if (status === null || counts.length < status.live.length) return null;
  return status.tables.reduce((sum, { open }) => sum + open, 0) - counts.reduce((sum, count) => sum + count, 0);
}

export function isBalancerOn({ status, metrics }: HbaseSnapshot): boolean | null {
  return status?.isBalancerOn ?? metrics?.isBalancerOn ?? null;
}
