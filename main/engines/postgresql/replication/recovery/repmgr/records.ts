// Compares repmgr's records with the servers, and says what they should be.
import { memoizeByObject } from "../../../../shared/memoize";
import {
  findServerByAddress,
  findSolePrimary,
  findUpstreamServer,
  type PostgresClusterSnapshot,
  type PostgresServerSnapshot,
} from "../../snapshot";
import type { RepmgrRecord, RepmgrState } from "./probes";

export interface RepmgrNode {
  readonly record: RepmgrRecord;
  /** Null for a node that is not a member, such as a witness. */
  readonly server: PostgresServerSnapshot | null;
}

export interface RepmgrCluster {
  readonly database: string;
  /** The server whose copy of the records was read: the primary, if it answers. */
  readonly source: PostgresServerSnapshot;
  readonly nodes: readonly RepmgrNode[];
}

export type Registration = Pick<RepmgrRecord, "id" | "type" | "isActive" | "upstreamId">;

export function getRepmgrState({ repmgr }: PostgresServerSnapshot): RepmgrState | null {
  return repmgr.kind === "value" ? repmgr.value : null;
}

/** Returns null unless repmgr manages the cluster and its records could be read. */
export const findRepmgrCluster = memoizeByObject((snapshot: PostgresClusterSnapshot): RepmgrCluster | null => {
  const { servers } = snapshot;
  const source = [findSolePrimary(snapshot) ?? [], servers].flat().find((one) => getRepmgrState(one) !== null);
  const state = source && getRepmgrState(source);
  if (source === undefined || !state) return null;
  const findServer = ({ id, address, name }: RepmgrRecord): PostgresServerSnapshot | null =>
    servers.find((one) => getRepmgrState(one)?.localId === id) ??
    findServerByAddress(servers, address) ??
    servers.find(({ node }) => node === name) ??
    null;
  const nodes = state.records.map((record) => ({
    record,
    server: record.type === "witness" ? null : findServer(record),
  }));
  // Records that name no member came with a copy of another cluster's data.
  return nodes.some(({ server }) => server !== null) ? { database: state.database, source, nodes } : null;
});

export function findRepmgrNode({ nodes }: RepmgrCluster, member: string | undefined): RepmgrNode | undefined {
  return nodes.find(({ server }) => server !== null && server.member === member);
}

export function findRepmgrRecord(snapshot: PostgresClusterSnapshot, member: string): RepmgrRecord | undefined {
  const cluster = findRepmgrCluster(snapshot);
  return cluster === null ? undefined : findRepmgrNode(cluster, member)?.record;
}

/** Returns null if the host's processes were not listed. */
export function isDaemonRunning({ repmgrd, managers }: PostgresServerSnapshot): boolean | null {
  const listed = repmgrd.kind === "value" ? repmgrd : managers;
  return listed.kind === "value" ? listed.value.includes("repmgrd") : null;
}

/** repmgr can be used without its daemon, so one counts as wanted only if it has run and was not stopped everywhere. */
export function isDaemonWanted({ nodes }: RepmgrCluster, { record }: RepmgrNode): boolean {
  const isAnyRunning = nodes.some(({ server }) => server !== null && isDaemonRunning(server) === true);
  return record.daemonHistory === "started" || (record.daemonHistory === "stopped" && isAnyRunning);
}

/** Lists the records that the roles of the servers call for. Of a server that is down, only a claim to lead is wrong. */
export function listActualRegistrations(
  snapshot: PostgresClusterSnapshot,
  cluster: RepmgrCluster,
): readonly Registration[] {
  return cluster.nodes.flatMap(({ record, server }): readonly Registration[] => {
    const { id } = record;
    if (server?.memberState.kind === "primary") return [{ id, type: "primary", isActive: true, upstreamId: null }];
    if (server?.memberState.kind !== "standby")
      return server !== null && record.type === "primary"
        ? [{ id, type: "primary", isActive: false, upstreamId: null }]
        : [];
    const upstream = findRepmgrNode(cluster, findUpstreamServer(server.memberState.state, snapshot.servers)?.member);
    return [{ id, type: "standby", isActive: true, upstreamId: upstream?.record.id ?? record.upstreamId }];
  });
}

/** Lists the records after a promotion, as repmgr's own would leave them. The old primary follows only in a switchover. */
export function listPromotedRegistrations(
  snapshot: PostgresClusterSnapshot,
  cluster: RepmgrCluster,
  promotedId: number,
): readonly Registration[] {
  const actual = listActualRegistrations(snapshot, cluster);
  const before = cluster.nodes.map(({ record }) => actual.find(({ id }) => id === record.id) ?? record);
  const formerIds = before.filter(({ type, id }) => type === "primary" && id !== promotedId).map(({ id }) => id);
  return before.flatMap(({ id, type, isActive, upstreamId }): readonly Registration[] => {
    if (id === promotedId) return [{ id, type: "primary", isActive: true, upstreamId: null }];
    if (type !== "primary")
      return formerIds.includes(upstreamId ?? NaN) ? [{ id, type, isActive, upstreamId: promotedId }] : [];
    const follows = findSolePrimary(snapshot) === cluster.nodes.find(({ record }) => record.id === id)?.server;
    return [
      follows
        ? { id, type: "standby", isActive: true, upstreamId: promotedId }
        : { id, type, isActive: false, upstreamId: null },
    ];
  });
}

/** Formats a record for a stored condition, such as `2:standby:active:1`. */
export function formatRegistration({ id, type, isActive, upstreamId }: Registration): string {
  return [id, type, isActive ? "active" : "inactive", upstreamId ?? "-"].join(":");
}

/** Lists the nodes whose record differs from the wanted one. */
export function listWrongNodes({ nodes }: RepmgrCluster, wanted: readonly Registration[]): readonly RepmgrNode[] {
  return nodes.filter(({ record }) =>
    wanted.some((one) => one.id === record.id && formatRegistration(one) !== formatRegistration(record)),
  );
}
