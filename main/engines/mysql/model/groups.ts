import type { GaleraStatus } from "../reading/activity";
import type { GroupMember } from "../reading/probes";
import { acceptsWrites } from "../reading/server-state";
import { findServerByAddress, isRunning, type MysqlServer, type MysqlSnapshot } from "../snapshot";

/** What one member of Group Replication or Galera knows about its own part in the cluster. */
export interface Membership {
  /**
   * - `synced`: up to date, and in contact with a majority.
   * - `donor`: in contact with a majority, but exempt from flow control while it feeds a new member or a backup.
   * - `joining`: in contact with a majority, but still catching up.
   * - `minority`: cut off from the majority. It cannot commit, although a group member still says ONLINE and PRIMARY.
   * - `outside`: has left the cluster, or has not joined it.
   */
  readonly kind: "synced" | "donor" | "joining" | "minority" | "outside";
  /** The server's own word for its state. */
  readonly state: string;
  /** The number of members in the server's view, and how many of them it can reach. */
  readonly memberCount: number;
  readonly reachableCount: number;
  /** The number of transactions that the server has received and not applied. Null if it does not report that. */
  readonly queueLength: number | null;
  /** The ID of the reading that says all this. */
  readonly evidence: string;
}

export function listClusteredServers({ servers }: MysqlSnapshot): readonly MysqlServer[] {
  return servers.filter(({ clustering }) => clustering !== null);
}

export function getGaleraStatus({ clustering, status }: MysqlServer): GaleraStatus | null {
  return clustering === "galera" && status.kind === "value" ? status.value.galera : null;
}

export function getGroupView({ clustering, groupMembers }: MysqlServer): readonly GroupMember[] | null {
  return clustering === "group" && groupMembers.kind === "value" ? groupMembers.value : null;
}

/** Returns null if the server is not clustered, or its membership could not be read. */
export function getMembership(server: MysqlServer): Membership | null {
  if (!isRunning(server)) return null;
  const galera = getGaleraStatus(server);
  if (galera !== null) return { ...describeGaleraMember(galera), evidence: server.status.evidence.id };
  const view = getGroupView(server);
  if (view === null) return null;
  const own = view.find(({ uuid }) => uuid === server.memberState.state.serverUuid);
  const state = own?.state ?? "OFFLINE";
  const reachableCount = view.filter((one) => one.state === "ONLINE" || one.state === "RECOVERING").length;
  const kind = state === "ONLINE" ? "synced" : state === "RECOVERING" ? "joining" : "outside";
  return {
    kind: kind !== "outside" && reachableCount * 2 <= view.length ? "minority" : kind,
    state,
    memberCount: view.length,
    reachableCount,
    queueLength: own?.certifierQueueLength == null ? null : own.certifierQueueLength + (own.applierQueueLength ?? 0),
    evidence: server.groupMembers.evidence.id,
  };
}

function describeGaleraMember(galera: GaleraStatus): Omit<Membership, "evidence"> {
  const { isInPrimaryComponent, isReady, state, clusterSize, receiveQueueLength } = galera;
  const withQuorum = state === "Synced" && isReady ? "synced" : state.startsWith("Donor") ? "donor" : "joining";
  return {
    kind: isInPrimaryComponent ? withQuorum : clusterSize === 0 ? "outside" : "minority",
    state,
    memberCount: clusterSize,
    reachableCount: clusterSize,
    queueLength: receiveQueueLength,
  };
}

export function hasQuorum(server: MysqlServer): boolean {
  const kind = getMembership(server)?.kind;
  return kind === "synced" || kind === "donor" || kind === "joining";
}

/** Returns true if a clustered server can commit. */
export function isClusterWriter(server: MysqlServer): boolean {
  const kind = getMembership(server)?.kind;
  return isRunning(server) && acceptsWrites(server.memberState.state) && (kind === "synced" || kind === "donor");
}

/** Finds the monitored server that is a member of `viewer`'s group. */
export function findGroupMemberServer(
  { servers }: MysqlSnapshot,
  viewer: MysqlServer,
  { uuid, host, port }: GroupMember,
): MysqlServer | null {
  return (
    servers.find(({ lastState }) => lastState?.serverUuid === uuid) ??
    findServerByAddress(servers, viewer.node, host, port)
  );
}
