import { createMessage } from "../../../contract/i18n/message";
import type { Reading } from "../../remote/probe/probe";
import type { MemberProbeResults } from "../api/member";
import { parseAddress } from "../shared/hadoop/configuration";
import type { ServiceManagerState } from "../shared/control/service-manager";
import { isLoopback } from "../shared/network/loopback";
import { isCrashLooping } from "../shared/process/process-liveness";
import { findActiveMaster, listActiveMasters } from "../shared/daemons/masters";
import { combineStartFiles } from "../shared/hadoop/start-files/probes";
import { getDaemonState } from "../shared/daemons/daemon-state";
import type { NodeManagerStatus } from "./reading/node-manager";
import type { YarnProbes } from "./reading/probes";
import type {
  YarnClusterInfo,
  ListedApplication,
  NodeManagerReport,
  ResourceManagerStatus,
  PendingApplication,
  RunningApplication,
} from "./reading/resource-manager";
import type { YarnDaemonKind, YarnMemberConfig, yarnSettings } from "./settings";
import { detectStalledStateStore, type StoreStall } from "./model/stalled-writes";
import { getYarnFileSpec } from "./recovery/safety/file-spec";
import type { LoadedQueue } from "./recovery/safety/loaded-queues";
import type { DaemonStatus as AnyHadoopDaemon } from "../shared/hadoop/daemon-state";
import { memoizeByObject } from "../shared/memoize";
import { createJmxRates, measureJmxRate } from "../shared/hadoop/jmx-rates";
import type { CounterRates, CounterSamples } from "../shared/views/counter-rates";
import type { ObservedMetric } from "../../../contract/model/metric";

interface Daemon extends AnyHadoopDaemon<YarnMemberConfig> {
  readonly serviceManager: Reading<ServiceManagerState>;
}

export interface ResourceManager extends Daemon {
  readonly kind: "resourcemanager";
  readonly answer: Reading<ResourceManagerStatus>;
  readonly allocationRate: ObservedMetric;
  readonly info: Reading<YarnClusterInfo>;
  /** NodeManagers that no longer send heartbeats. Only the active ResourceManager reports them. */
  readonly gone: Reading<readonly NodeManagerReport[]>;
  readonly waiting: Reading<readonly PendingApplication[]>;
  readonly loadedQueues: Reading<readonly LoadedQueue[] | null> | undefined;
  readonly storeStall: StoreStall | null;
  readonly running: Reading<readonly RunningApplication[]>;
  readonly addresses: Reading<readonly string[]>;
  /** The ZooKeeper servers that the ResourceManager's host is connected to. */
  readonly zooKeepers: Reading<readonly string[]>;
  /** The entries of the exclude file; null if no exclude file is configured. */
  readonly excluded: Reading<readonly string[]> | null;
}
export interface NodeManager extends Daemon {
  readonly kind: "nodemanager";
  readonly answer: Reading<NodeManagerStatus>;
  /** The ResourceManager addresses that the NodeManager's host is connected to. */
  readonly follows: Reading<readonly string[]>;
}
export type YarnDaemon = ResourceManager | NodeManager;

export interface YarnSnapshot {
  /** All daemons, in inventory order. */
  readonly daemons: readonly YarnDaemon[];
  readonly resourceManagers: readonly ResourceManager[];
  readonly nodeManagers: readonly NodeManager[];
  /** The YARN daemons indexed by member name, for fast lookup in clusters with thousands of daemons. */
  readonly byMember: ReadonlyMap<string, YarnDaemon>;
  /** NodeManagers indexed both by web address and by host name. */
  readonly byListedName: ReadonlyMap<string, NodeManager>;
  readonly counters: CounterSamples;
}

type Readings = MemberProbeResults<typeof yarnSettings, YarnProbes>;

export function buildYarnSnapshot(members: readonly Readings[]): YarnSnapshot {
  const rates = createJmxRates(members[0]?.memory);
  const daemons = members.flatMap((one) => buildDaemon(one, rates));
  const of = <K extends YarnDaemonKind>(kind: K): readonly Extract<YarnDaemon, { kind: K }>[] =>
    daemons.filter((one): one is Extract<YarnDaemon, { kind: K }> => one.kind === kind);
  const nodeManagers = of("nodemanager");
  return {
    daemons,
    resourceManagers: of("resourcemanager"),
    nodeManagers,
    counters: rates.save(),
    byMember: new Map(daemons.map((one) => [one.member, one])),
    // The list is reversed so that, if a host has several NodeManagers, its host name maps to the first one.
    byListedName: new Map(
      nodeManagers.toReversed().flatMap((one) => {
        const { name } = one.memberConfig.settings;
        return [name, parseAddress(name, 0).host].map((key) => [key, one] as const);
      }),
    ),
  };
}

function buildDaemon(read: Readings, rates: CounterRates): readonly YarnDaemon[] {
  const { memberConfig, reachability, readings, previous } = read;
  const {
    resourceManager,
    info,
    gone,
    waiting,
    running,
    addresses,
    zooKeepers,
    excluded = null,
    nodeManager,
    follows,
    liveness,
    activity,
    serviceManager,
  } = readings;
  const reading = resourceManager ?? nodeManager ?? liveness;
  const livenessSignals = { liveness, activity, activityBefore: previous?.activity, receivers: [] };
  const state = readState(resourceManager, info);
  // True if the ResourceManager responded but its HA role could not be read. Its state is then reported as unknown,
  // because it may be active.
  const isRoleUnknown = resourceManager?.kind === "value" && state === null;
  const daemon = {
    memberConfig,
    member: memberConfig.member,
    node: memberConfig.node,
    reachability,
    memberState: isRoleUnknown
      ? ({
          kind: "refusing",
          reason: info === undefined || info.kind === "value" ? createMessage("probe/not-told") : info.reason,
        } as const)
      : getDaemonState("yarn", memberConfig.member, reading, state, livenessSignals),
    liveness,
    serviceManager,
    keepsRestarting: isCrashLooping(previous?.liveness, liveness),
    startFiles: combineStartFiles(getYarnFileSpec(memberConfig), memberConfig, readings),
  };
  // Only a ResourceManager has all of these probe results. Any other daemon is a NodeManager.
  if (resourceManager && info && gone && waiting && running && addresses && zooKeepers)
    return [
      {
        ...daemon,
        kind: "resourcemanager",
        answer: resourceManager,
        allocationRate: measureJmxRate(
          rates,
          daemon.member,
          resourceManager,
          "per-second",
          (one) => one.allocationCount,
        ),
        info,
        gone: readings.goneWithoutShutdown?.kind === "value" ? readings.goneWithoutShutdown : gone,
        waiting: measureWaits(waiting, [previous?.waiting, readings.waitingEarlier, previous?.waitingEarlier]),
        loadedQueues: readings.loadedQueues,
        storeStall: detectStalledStateStore(previous?.waiting, waiting),
        running,
        addresses,
        zooKeepers,
        excluded,
      },
    ];
  return nodeManager && follows ? [{ ...daemon, kind: "nodemanager", answer: nodeManager, follows }] : [];
}

/**
 * Returns a ResourceManager's HA role from JMX, or else from the REST cluster info. Before Hadoop 3.3, JMX does not
 * include the role, and a standby does not serve JMX at all.
 */
function readState(
  beans: Reading<ResourceManagerStatus> | undefined,
  info: Reading<YarnClusterInfo> | undefined,
): string | null {
  const haState = info?.kind === "value" ? info.value.haState : null;
  if (beans?.kind === "value") return beans.value.state ?? haState;
  return beans?.reason.code === "yarn/only-active-tells" ? (haState ?? "standby") : null;
}

/**
 * Corrects the wait time of pending YARN applications. An application may have run before it became pending again, so
 * its submission time would overstate the wait. The wait is measured from the earliest poll that listed the application
 * as pending.
 */
function measureWaits(
  now: ResourceManager["waiting"],
  earlier: readonly (ResourceManager["waiting"] | undefined)[],
): ResourceManager["waiting"] {
  if (now.kind !== "value") return now;
  const measure = ({ id }: PendingApplication): number =>
    Math.max(
      0,
      ...earlier.map((sample) =>
        sample?.kind === "value" && sample.value.some((one) => one.id === id)
          ? now.evidence.takenAt - sample.evidence.takenAt
          : 0,
      ),
    );
  return { ...now, value: now.value.map((one) => (one.mayHaveRun ? { ...one, waitMs: measure(one) } : one)) };
}

/** Returns true if only one ResourceManager is configured. */
export function hasSingleResourceManager({ resourceManagers }: YarnSnapshot): boolean {
  return (
    resourceManagers.length === 1 &&
    resourceManagers.every(({ memberConfig }) => !memberConfig.settings.resourceManagers.includes(","))
  );
}

export function findDaemon({ byMember }: YarnSnapshot, member: string): YarnDaemon | null {
  return byMember.get(member) ?? null;
}

export function findResourceManager({ resourceManagers }: YarnSnapshot, member: string): ResourceManager | null {
  return resourceManagers.find((one) => one.member === member) ?? null;
}

export function listActiveResourceManagers({ resourceManagers }: YarnSnapshot): readonly ResourceManager[] {
  return listActiveMasters(resourceManagers);
}

/** Returns the active ResourceManager, or null if there is none or more than one. */
export function findActiveResourceManager(snapshot: YarnSnapshot): ResourceManager | null {
  return findActiveMaster(snapshot.resourceManagers);
}

/** Returns the cluster status from the active ResourceManager. A standby has no cluster status. */
export function getActiveResourceManagerStatus(snapshot: YarnSnapshot): ResourceManagerStatus | null {
  const active = findActiveResourceManager(snapshot);
  return active?.answer.kind === "value" ? active.answer.value : null;
}

/** Lists the running and the pending applications; null unless the active ResourceManager gave both lists. */
export function listApplications(snapshot: YarnSnapshot): readonly ListedApplication[] | null {
  const active = findActiveResourceManager(snapshot);
  if (active?.running.kind !== "value" || active.waiting.kind !== "value") return null;
  // The lists are read at different times, so an application may be in both.
  return [...new Map([...active.running.value, ...active.waiting.value].map((one) => [one.id, one])).values()];
}

/** A single ResourceManager needs ZooKeeper only as its state store, which its connections then show. */
export function usesZooKeeper(snapshot: YarnSnapshot): boolean {
  return (
    !hasSingleResourceManager(snapshot) ||
    snapshot.resourceManagers.some(({ zooKeepers }) => zooKeepers.kind === "value" && zooKeepers.value.length > 0)
  );
}

/**
 * Returns whether a ResourceManager is connected to ZooKeeper; null if that is unknown or leader election is not used.
 * If it reports `TERMINATED`, the host's TCP connections are checked instead, because Hadoop 3.4 can report that state
 * for a healthy session.
 */
export function hasZooKeeperSession({ info, zooKeepers }: ResourceManager): boolean | null {
  const reportedState = info.kind === "value" ? info.value.zooKeeper : null;
  if (reportedState !== "TERMINATED") return reportedState === null ? null : reportedState === "CONNECTED";
  return zooKeepers.kind === "value" ? zooKeepers.value.length > 0 : null;
}

export function isActivatedManually({ info }: ResourceManager): boolean {
  return info.kind === "value" && info.value.lacksElector;
}

interface NodeManagerIndex {
  readonly all: readonly NodeManagerReport[] | null;
  readonly byMember: ReadonlyMap<string | undefined, NodeManagerReport>;
}

const byName = new Intl.Collator("en", { numeric: true });

/**
 * Returns the NodeManagers known to the active ResourceManager, indexed by member name. The result is cached per
 * snapshot, because it is needed once for every NodeManager.
 */
const getNodeManagerIndex = memoizeByObject((snapshot: YarnSnapshot): NodeManagerIndex => {
  const all = collectNodeManagers(snapshot);
  const byMember = new Map((all ?? []).toReversed().map((one) => [findNodeManagerMember(snapshot, one)?.member, one]));
  return { all, byMember };
});

/**
 * Lists all NodeManagers known to the active ResourceManager, including inactive ones; null if they could not be read.
 */
export function listKnownNodeManagers(snapshot: YarnSnapshot): readonly NodeManagerReport[] | null {
  return getNodeManagerIndex(snapshot).all;
}

function collectNodeManagers(snapshot: YarnSnapshot): readonly NodeManagerReport[] | null {
  const [active, view] = [findActiveResourceManager(snapshot), getActiveResourceManagerStatus(snapshot)];
  if (active === null || view === null || active.gone.kind !== "value") return null;
  // A NodeManager that restarts on a different port gets a new entry, and its old entry remains as LOST. The old entry
  // is dropped here.
  const liveHosts = new Set(view.nodeManagers.map(({ host }) => host));
  const known = [...view.nodeManagers, ...active.gone.value.filter(({ host }) => !liveHosts.has(host))];
  const all = [...known, ...inferDecommissionedNodes(snapshot, active, known)];
  return all.toSorted((one, other) => byName.compare(one.name, other.name));
}

/**
 * Lists the NodeManagers that are in the exclude file but unknown to the ResourceManager, and marks them as
 * decommissioned. This is needed because a ResourceManager that took over in a failover no longer lists decommissioned
 * NodeManagers.
 */
function inferDecommissionedNodes(
  { nodeManagers }: YarnSnapshot,
  { excluded }: ResourceManager,
  known: readonly NodeManagerReport[],
): readonly NodeManagerReport[] {
  const hosts = excluded?.kind === "value" ? excluded.value : [];
  return nodeManagers
    .map(({ memberConfig: { settings } }) => ({ name: settings.name, host: parseAddress(settings.name, 0).host }))
    .filter(({ host }) => hosts.includes(host) && !known.some((one) => one.host === host))
    .map((one) => ({
      ...one,
      rack: "",
      state: "DECOMMISSIONED",
      report: "",
      containers: 0,
      usedMb: 0,
      availableMb: 0,
    }));
}

/**
 * Returns the monitored NodeManager that matches an entry in the ResourceManager's node list, or null if there is none.
 */
export function findNodeManagerMember(
  { byListedName }: YarnSnapshot,
  { name, host }: NodeManagerReport,
): NodeManager | null {
  return byListedName.get(name) ?? byListedName.get(host) ?? null;
}

/**
 * Returns true if a NodeManager can run containers. Its process must not be stopped or hung, because the ResourceManager
 * lists a killed NodeManager as RUNNING for ten more minutes.
 */
export function isNodeManagerServing(snapshot: YarnSnapshot, report: NodeManagerReport): boolean {
  const kind = findNodeManagerMember(snapshot, report)?.memberState.kind;
  return report.state === "RUNNING" && kind !== "stopped" && kind !== "hung";
}

/** Returns the active ResourceManager's entry for a NodeManager member, or null. */
export function findNodeManagerReport(snapshot: YarnSnapshot, member: string): NodeManagerReport | null {
  return getNodeManagerIndex(snapshot).byMember.get(member) ?? null;
}

/** Lists the ResourceManagers that are in the configuration but not in the inventory. */
export function listUnmonitoredResourceManagers({ daemons, resourceManagers }: YarnSnapshot): readonly string[] {
  const configured = new Set(daemons.flatMap(({ memberConfig }) => memberConfig.settings.resourceManagers.split(",")));
  const known = new Set(["", ...resourceManagers.map(({ memberConfig }) => memberConfig.settings.name)]);
  // If Evenkeel monitors at least as many ResourceManagers as are configured, assume that none is missing. A configured
  // address that matches no monitored one is then taken to be an alias.
  return configured.size <= resourceManagers.length ? [] : [...configured].filter((name) => !known.has(name));
}

/**
 * Finds the ResourceManager that a NodeManager is connected to. It compares the remote addresses of the TCP connections
 * on the NodeManager's host with the IP addresses of each ResourceManager's host.
 */
export function findConnectedResourceManager(
  { resourceManagers }: YarnSnapshot,
  { node, follows }: NodeManager,
): ResourceManager | null {
  const addresses = follows.kind === "value" ? follows.value : [];
  const isConnected = (one: ResourceManager): boolean =>
    addresses.some((address) =>
      isLoopback(address) ? one.node === node : one.addresses.kind === "value" && one.addresses.value.includes(address),
    );
  return resourceManagers.find(isConnected) ?? null;
}
