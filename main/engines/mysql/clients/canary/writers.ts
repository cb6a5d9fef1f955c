// Decides on which servers the canary may write.
import { getMembership, isClusterWriter, listClusteredServers } from "../../model/groups";
import { hasReachedGtids } from "../../model/gtid";
import { isClusterSplit } from "../../health/clusters";
import { rememberPrimary } from "../../recovery/history";
import { recallPrimary } from "../../recovery/memory";
import {
  findChannelSource,
  getReceivedGtids,
  isRunning,
  listPrimaries,
  type MysqlServer,
  type MysqlSnapshot,
} from "../../snapshot";

export interface Writer {
  readonly server: MysqlServer;
  /** With more sources than this it is a replica, whether or not it is writable. */
  readonly sourceCount: number;
}

export function hasTwoLeaders(snapshot: MysqlSnapshot): boolean {
  return snapshot.clustering === null ? listPrimaries(snapshot).length > 1 : isClusterSplit(snapshot);
}

/** Returns true if the cluster's writes come from a source outside it, which would never have the canary's. */
export function followsAnotherCluster(snapshot: MysqlSnapshot): boolean {
  const { servers, clustering } = snapshot;
  const hasOutsideSource = (server: MysqlServer): boolean =>
    (server.lastState?.channels ?? []).some((channel) => findChannelSource(servers, server, channel) === null);
  if (clustering !== null) return listClusteredServers(snapshot).some(hasOutsideSource);
  return servers.every(({ memberState }) => memberState.kind === "replica") && servers.some(hasOutsideSource);
}

/** The expected writer comes first. */
export function listWriters(snapshot: MysqlSnapshot): readonly Writer[] {
  return snapshot.clustering === null ? listPrimaryAndSuccessors(snapshot) : listClusterWriters(snapshot);
}

function listClusterWriters(snapshot: MysqlSnapshot): readonly Writer[] {
  const rank = (server: MysqlServer): number => (isClusterWriter(server) ? 0 : getMembership(server) === null ? 2 : 1);
  return listClusteredServers(snapshot)
    .toSorted((one, other) => rank(one) - rank(other))
    .map((server) => ({ server, sourceCount: 0 }));
}

/**
 * A replica qualifies once it has no source, as after a promotion. A replaced primary has none either, so a server
 * without a source qualifies only if it is on record as the last primary.
 */
function listPrimaryAndSuccessors(snapshot: MysqlSnapshot): readonly Writer[] {
  const { value: memory } = rememberPrimary(snapshot);
  const last = snapshot.servers.find(({ member }) => recallPrimary(memory, member) !== null);
  const successors = snapshot.servers
    .filter((server) => server !== last && (server.lastState?.channels.length ?? 0) > 0)
    .map((server) => ({ server, sourceCount: 0 }));
  return last === undefined ? successors : [{ server: last, sourceCount: countHarmlessSources(last) }, ...successors];
}

/** One of a pair of masters keeps its source. Until it has applied its relay log, a token that it lacks is not lost. */
function countHarmlessSources(server: MysqlServer): number {
  if (!isRunning(server) || server.memberState.kind !== "primary") return 0;
  const { state } = server.memberState;
  const isApplying = state.channels.some(({ applier }) => applier === "running");
  return isApplying && !hasReachedGtids(state.gtids.executed, getReceivedGtids(state)) ? 0 : state.channels.length;
}
