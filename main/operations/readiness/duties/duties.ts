// What a host carries besides the saved servers on it.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { formatNameList } from "../../../../contract/logic/verdicts";
import type { Cluster } from "../../../../contract/model/inventory";
import type { UnmonitoredDutyFacts } from "../../../../contract/model/message-facts";
import type { LossEffect } from "../../../../contract/model/readiness";
import { findClientTarget } from "../../../engines/shared/client-routing/settings";
import { listAncestors, type ProcessRow } from "../../../engines/shared/control/process-table";

export interface HostDuty {
  readonly kind: "client-address" | "unsaved-server" | "other-server" | "jump-host" | "backups" | "unread";
  readonly node: string;
  /** What the host's loss does through this duty. */
  readonly effect: LossEffect;
  readonly message: Message;
  /** The cluster that has the client address. */
  readonly clusterId?: string;
  /** The hosts that are reached through a jump host. */
  readonly hosts?: readonly string[];
}

export interface HostContents {
  readonly node: string;
  readonly processes: readonly ProcessRow[];
  readonly addresses: readonly string[];
  /** What the names among the client addresses stand for on this host. */
  readonly resolved: ReadonlyMap<string, readonly string[]>;
}

export interface DutyScene {
  readonly inventory: readonly Cluster[];
  /** By engine, the names of its servers' processes. */
  readonly processNames: ReadonlyMap<string, readonly string[]>;
  /** The hosts on which each cluster has a leader, by its ID. */
  readonly leaderHosts: ReadonlyMap<string, readonly string[]>;
}

const addressManagers = ["keepalived", "vip-manager", "ucarp", "pacemakerd"];
/** Servers of no engine, whose clients would notice a reboot. Any JVM may be one. */
const otherServerNames = [
  ...["haproxy", "pgbouncer", "pgpool", "pgcat", "odyssey", "proxysql", "maxscale", "mysqlrouter", "nginx"],
  ...["mongod", "memcached", "beam.smp", "clickhouse-serv", "minio", "consul", "vault", "java", "jsvc"],
];

export function listHostDuties(host: HostContents, scene: DutyScene): readonly HostDuty[] {
  const addresses = scene.inventory.flatMap((cluster) => describeClientAddress(host, cluster, scene) ?? []);
  return [...addresses, ...describeUnsavedServers(host, scene)];
}

export function listClientHosts({ members }: Cluster): readonly string[] {
  return [...new Set(members.flatMap(({ settings }) => findClientTarget(settings, 0)?.host ?? []))];
}

/** The leader's own address is no duty, because its loss is that of the leader. A proxy on its host is one. */
function describeClientAddress(host: HostContents, cluster: Cluster, { leaderHosts }: DutyScene): HostDuty | null {
  const { node, processes } = host;
  const { clusterId, name, members } = cluster;
  const [routed] = members.flatMap(({ settings }) => {
    const serverPort = Number(settings["port"] ?? 0);
    const target = findClientTarget(settings, serverPort);
    return target !== null && isOnlyOn(host, target.host) ? { ...target, serverPort } : [];
  });
  if (routed === undefined) return null;
  const leads = leaderHosts.get(clusterId)?.includes(node) === true;
  const own = members.filter((one) => one.node === node);
  const isFixed = routed.host === node || own.some(({ settings }) => settings["host"] === routed.host);
  const manager = isFixed ? undefined : processes.find((one) => addressManagers.includes(one.name))?.name;
  const movesWithLeader = !isFixed && members.some(({ settings }) => Boolean(settings["afterPromotionCommand"]));
  if (leads && (routed.port === routed.serverPort || manager !== undefined || movesWithLeader)) return null;

  const facts = { node, name, address: `${routed.host}:${routed.port}` };
  const duty = { kind: "client-address", node, clusterId } as const;
  return manager === undefined
    ? { ...duty, effect: "stops", message: createMessage("readiness/duty.client-address", facts) }
    : { ...duty, effect: "none", message: createMessage("readiness/duty.moving-address", { ...facts, manager }) };
}

/** A name that also stands for other hosts leaves its clients a choice. */
function isOnlyOn({ addresses, resolved }: HostContents, clientHost: string): boolean {
  const meant = resolved.get(clientHost) ?? [clientHost];
  return meant.length > 0 && meant.every((address) => addresses.includes(address));
}

function describeUnsavedServers({ node, processes }: HostContents, scene: DutyScene): readonly HostDuty[] {
  const engineNames = [...scene.processNames.values()].flat().filter((name) => !otherServerNames.includes(name));
  const unsaved = listUnsaved(node, listServerProcesses(processes, [...engineNames, ...otherServerNames]), scene);
  const describe = (kind: "unsaved-server" | "other-server", rows: readonly ProcessRow[]): readonly HostDuty[] => {
    if (rows.length === 0) return [];
    const servers = formatNameList([...new Set(rows.map((row) => findUnit(row) ?? row.name))]);
    const effect = kind === "unsaved-server" ? "unknown" : "none";
    return [
      {
        kind,
        node,
        effect,
        message: createMessage(`readiness/duty.${kind}`, { node, servers } satisfies UnmonitoredDutyFacts),
      },
    ];
  };
  return [
    ...describe(
      "unsaved-server",
      unsaved.filter(({ name }) => engineNames.includes(name)),
    ),
    ...describe(
      "other-server",
      unsaved.filter((row) => !engineNames.includes(row.name) && findUnit(row) !== null),
    ),
  ];
}

/** Leaves out the processes that a server has started, and the copies that Evenkeel has restored. */
function listServerProcesses(table: readonly ProcessRow[], names: readonly string[]): readonly ProcessRow[] {
  const isServer = ({ name }: ProcessRow): boolean => names.includes(name);
  return table
    .filter((row) => isServer(row) && !row.isWorker && !row.cgroup.includes("/evenkeel-"))
    .filter(({ pid }) => !listAncestors(table, pid).some(isServer));
}

/** A name is unaccounted for if more processes have it than saved servers could. Those in a saved unit are not the extra ones. */
function listUnsaved(
  node: string,
  servers: readonly ProcessRow[],
  { inventory, processNames }: DutyScene,
): readonly ProcessRow[] {
  const saved = inventory.flatMap(({ engine, members }) =>
    members
      .filter((one) => one.node === node)
      .map(({ settings }) => ({ names: processNames.get(engine) ?? [], control: String(settings["control"] ?? "") })),
  );
  return servers.filter((row) => {
    const count = servers.filter(({ name }) => name === row.name).length;
    if (count <= saved.filter(({ names }) => names.includes(row.name)).length) return false;
    const unit = findUnit(row);
    return unit === null || !saved.some(({ control }) => control.includes(unit));
  });
}

/** Returns `redis-server.service` for the cgroup `/system.slice/redis-server.service`. */
function findUnit({ cgroup }: ProcessRow): string | null {
  return /\/system\.slice\/(?:[^/]+\.slice\/)*([^/]+\.service)/.exec(cgroup)?.[1] ?? null;
}

/** `jumpsByNode` has, for each saved host, the saved hosts through which Evenkeel reaches it. */
export function listSavedDuties(
  node: string,
  inventory: readonly Cluster[],
  jumpsByNode: ReadonlyMap<string, readonly string[]>,
): readonly HostDuty[] {
  const hosts = [...jumpsByNode].flatMap(([other, jumps]) => (other !== node && jumps.includes(node) ? other : []));
  const jump = createMessage("readiness/duty.jump-host", { node, hosts: formatNameList(hosts) });
  // A single server has nothing to back up while its own host is away.
  const names = inventory
    .filter(
      ({ backups = [], members }) =>
        backups.some((one) => one.node === node) && members.some((one) => one.node !== node),
    )
    .map(({ name }) => name);
  const backups = createMessage("readiness/duty.backups", { node, names: formatNameList(names) });
  return [
    ...(hosts.length === 0 ? [] : [{ kind: "jump-host", node, effect: "none", message: jump, hosts } as const]),
    ...(names.length === 0 ? [] : [{ kind: "backups", node, effect: "none", message: backups } as const]),
  ];
}
