import { sentence } from "../../../contract/i18n/message";
import type { Reading } from "../../probe/probe";
import type { MemberReadings } from "../engine";
import { addressIn } from "../shared/hadoop/configuration";
import { daemonStanding, type Daemon as AnyHadoopDaemon } from "../shared/hadoop/standing";
import type { Keeper } from "../shared/keeper";
import { isLoopback } from "../shared/loopback";
import { keepsRestarting } from "../shared/process-liveness";
import type { NodeManagerView } from "./node-manager";
import type { YarnProbes } from "./probes";
import type { ClusterInfo, ListedNodeManager, ResourceManagerView, WaitingApplication } from "./resource-manager";
import { type DaemonKind, type YarnSite, type yarnSettings } from "./settings";

interface Daemon extends AnyHadoopDaemon<YarnSite> {
  readonly keeper: Reading<Keeper>;
}

export interface ResourceManager extends Daemon {
  readonly kind: "resourcemanager";
  readonly answer: Reading<ResourceManagerView>;
  readonly info: Reading<ClusterInfo>;
  /** NodeManagers without heartbeats; only the active one tells. */
  readonly gone: Reading<readonly ListedNodeManager[]>;
  readonly waiting: Reading<readonly WaitingApplication[]>;
  readonly addresses: Reading<readonly string[]>;
  /** ZooKeeper servers that its host is connected to. */
  readonly zooKeepers: Reading<readonly string[]>;
  /** Names in the file with the NodeManagers to be emptied; null where none is configured. */
  readonly excluded: Reading<readonly string[]> | null;
}
export interface NodeManager extends Daemon {
  readonly kind: "nodemanager";
  readonly answer: Reading<NodeManagerView>;
  /** Addresses of ResourceManagers that it is connected to. */
  readonly follows: Reading<readonly string[]>;
}
export type AnyDaemon = ResourceManager | NodeManager;

export interface YarnSnapshot {
  /** In the order of the inventory. */
  readonly daemons: readonly AnyDaemon[];
  readonly resourceManagers: readonly ResourceManager[];
  readonly nodeManagers: readonly NodeManager[];
  /** A large cluster has thousands, and each is looked up by many rules. */
  readonly byMember: ReadonlyMap<string, AnyDaemon>;
  /** NodeManagers by their names, and by their hosts. */
  readonly byListedName: ReadonlyMap<string, NodeManager>;
}

type Readings = MemberReadings<typeof yarnSettings, YarnProbes>;

export function snapshotYarn(members: readonly Readings[]): YarnSnapshot {
  const daemons = members.flatMap(daemonOf);
  const of = <K extends DaemonKind>(kind: K): readonly Extract<AnyDaemon, { kind: K }>[] =>
    daemons.filter((one): one is Extract<AnyDaemon, { kind: K }> => one.kind === kind);
  const nodeManagers = of("nodemanager");
  return {
    daemons,
    resourceManagers: of("resourcemanager"),
    nodeManagers,
    byMember: new Map(daemons.map((one) => [one.member, one])),
    // Of several on one host the first stands for it.
    byListedName: new Map(
      nodeManagers.toReversed().flatMap((one) => {
        const { name } = one.site.settings;
        return [name, addressIn(name, 0).host].map((key) => [key, one] as const);
      }),
    ),
  };
}

function daemonOf(read: Readings): readonly AnyDaemon[] {
  const { site, reachability, readings, previous } = read;
  const {
    resourceManager,
    info,
    gone,
    waiting,
    addresses,
    zooKeepers,
    excluded = null,
    nodeManager,
    follows,
    liveness,
    activity,
    keeper,
  } = readings;
  const answer = resourceManager ?? nodeManager ?? liveness;
  const witnesses = { liveness, activity, activityBefore: previous?.activity, receivers: [] };
  const state = readState(resourceManager, info);
  // A ResourceManager whose role was not read may be active or standby.
  const isRoleUnread = resourceManager?.kind === "value" && state === null;
  const daemon = {
    site,
    member: site.member,
    node: site.node,
    reachability,
    standing: isRoleUnread
      ? ({
          kind: "refusing",
          reason: info === undefined || info.kind === "value" ? sentence("probe/not-told") : info.reason,
        } as const)
      : daemonStanding("yarn", site.member, answer, state, witnesses),
    liveness,
    keeper,
    keepsRestarting: keepsRestarting(previous?.liveness, liveness),
  };
  // Each kind is asked all that is its own.
  if (resourceManager && info && gone && waiting && addresses && zooKeepers)
    return [
      {
        ...daemon,
        kind: "resourcemanager",
        answer: resourceManager,
        info,
        gone,
        waiting: measureWaits(waiting, [previous?.waiting, readings.waitingEarlier, previous?.waitingEarlier]),
        addresses,
        zooKeepers,
        excluded,
      },
    ];
  return nodeManager && follows ? [{ ...daemon, kind: "nodemanager", answer: nodeManager, follows }] : [];
}

/** Before 3.3 the beans have no role, and a standby does not serve them. */
function readState(
  beans: Reading<ResourceManagerView> | undefined,
  info: Reading<ClusterInfo> | undefined,
): string | null {
  const haState = info?.kind === "value" ? info.value.haState : null;
  if (beans?.kind === "value") return beans.value.state ?? haState;
  return beans?.reason.code === "yarn/only-active-tells" ? (haState ?? "standby") : null;
}

/** An application that ran before has waited since the earliest reading that lists it, not since it was submitted. */
function measureWaits(
  now: ResourceManager["waiting"],
  earlier: readonly (ResourceManager["waiting"] | undefined)[],
): ResourceManager["waiting"] {
  if (now.kind !== "value") return now;
  const measure = ({ id }: WaitingApplication): number =>
    Math.max(
      0,
      ...earlier.map((then) =>
        then?.kind === "value" && then.value.some((one) => one.id === id)
          ? now.evidence.takenAt - then.evidence.takenAt
          : 0,
      ),
    );
  return { ...now, value: now.value.map((one) => (one.mayHaveRun ? { ...one, waitMs: measure(one) } : one)) };
}

/** The configuration names one ResourceManager. */
export function hasSingleResourceManager({ resourceManagers }: YarnSnapshot): boolean {
  return (
    resourceManagers.length === 1 && resourceManagers.every(({ site }) => !site.settings.resourceManagers.includes(","))
  );
}

export function daemonIn({ byMember }: YarnSnapshot, member: string): AnyDaemon | null {
  return byMember.get(member) ?? null;
}

export function resourceManagerIn({ resourceManagers }: YarnSnapshot, member: string): ResourceManager | null {
  return resourceManagers.find((one) => one.member === member) ?? null;
}

export function activeAmong({ resourceManagers }: YarnSnapshot): readonly ResourceManager[] {
  return resourceManagers.filter(({ standing }) => standing.kind === "active");
}

/** The one active ResourceManager; null where there is none, or more than one. */
export function activeOf(snapshot: YarnSnapshot): ResourceManager | null {
  const [first, ...others] = activeAmong(snapshot);
  return others.length === 0 ? (first ?? null) : null;
}

/** What the one active ResourceManager tells of the cluster; a standby knows nothing of it. */
export function clusterOf(snapshot: YarnSnapshot): ResourceManagerView | null {
  const active = activeOf(snapshot);
  return active?.answer.kind === "value" ? active.answer.value : null;
}

/**
 * Whether a ResourceManager can take part in the election; null where it was not read, or there is none. One that has just started may go on saying
 * `TERMINATED` for as long as it runs, with its session well (3.4): then its host's connections decide.
 */
export function hasZooKeeper({ info, zooKeepers }: ResourceManager): boolean | null {
  const said = info.kind === "value" ? info.value.zooKeeper : null;
  if (said !== "TERMINATED") return said === null ? null : said === "CONNECTED";
  return zooKeepers.kind === "value" ? zooKeepers.value.length > 0 : null;
}

/** Standbys that would take over by themselves. */
export function heirsIn({ resourceManagers }: YarnSnapshot): readonly ResourceManager[] {
  return resourceManagers.filter((one) => one.standing.kind === "standby" && hasZooKeeper(one) === true);
}

interface Listing {
  readonly all: readonly ListedNodeManager[] | null;
  readonly byMember: ReadonlyMap<string | undefined, ListedNodeManager>;
}

const listings = new WeakMap<YarnSnapshot, Listing>();
const byName = new Intl.Collator("en", { numeric: true });

/** Made once: it is asked for each NodeManager. */
function listingOf(snapshot: YarnSnapshot): Listing {
  const known = listings.get(snapshot);
  if (known !== undefined) return known;
  const all = findListed(snapshot);
  const byMember = new Map((all ?? []).toReversed().map((one) => [nodeManagerOf(snapshot, one)?.member, one]));
  listings.set(snapshot, { all, byMember });
  return { all, byMember };
}

/** Every NodeManager that the one active ResourceManager knows of, gone ones included; null where those were not read. */
export function listedIn(snapshot: YarnSnapshot): readonly ListedNodeManager[] | null {
  return listingOf(snapshot).all;
}

function findListed(snapshot: YarnSnapshot): readonly ListedNodeManager[] | null {
  const [active, view] = [activeOf(snapshot), clusterOf(snapshot)];
  if (active === null || view === null || active.gone.kind !== "value") return null;
  // One whose port changes with each start is left behind as lost, and listed anew.
  const back = new Set(view.nodeManagers.map(({ host }) => host));
  const known = [...view.nodeManagers, ...active.gone.value.filter(({ host }) => !back.has(host))];
  const all = [...known, ...emptiedBefore(snapshot, active, known)];
  return all.toSorted((one, other) => byName.compare(one.name, other.name));
}

/** A ResourceManager that took over has never heard of those that had been emptied before; its file names them. */
function emptiedBefore(
  { nodeManagers }: YarnSnapshot,
  { excluded }: ResourceManager,
  known: readonly ListedNodeManager[],
): readonly ListedNodeManager[] {
  const hosts = excluded?.kind === "value" ? excluded.value : [];
  return nodeManagers
    .map(({ site: { settings } }) => ({ name: settings.name, host: addressIn(settings.name, 0).host }))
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

/** The member behind a NodeManager that is listed. */
export function nodeManagerOf({ byListedName }: YarnSnapshot, { name, host }: ListedNodeManager): NodeManager | null {
  return byListedName.get(name) ?? byListedName.get(host) ?? null;
}

/** A NodeManager as the one active ResourceManager lists it. */
export function listedAs(snapshot: YarnSnapshot, member: string): ListedNodeManager | null {
  return listingOf(snapshot).byMember.get(member) ?? null;
}

/** ResourceManagers that the configuration names and that are not in the inventory. */
export function resourceManagersNotFound({ daemons, resourceManagers }: YarnSnapshot): readonly string[] {
  const configured = new Set(daemons.flatMap(({ site }) => site.settings.resourceManagers.split(",")));
  const known = new Set(["", ...resourceManagers.map(({ site }) => site.settings.name)]);
  // As many as are known are the same ones, known by other names.
  return configured.size <= resourceManagers.length ? [] : [...configured].filter((name) => !known.has(name));
}

/** The ResourceManager that a NodeManager is connected to, by the addresses of its host. */
export function followedBy({ resourceManagers }: YarnSnapshot, { node, follows }: NodeManager): ResourceManager | null {
  const addresses = follows.kind === "value" ? follows.value : [];
  const isThere = (one: ResourceManager): boolean =>
    addresses.some((address) =>
      isLoopback(address) ? one.node === node : one.addresses.kind === "value" && one.addresses.value.includes(address),
    );
  return resourceManagers.find(isThere) ?? null;
}
