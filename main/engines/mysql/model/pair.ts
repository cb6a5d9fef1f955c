// Two masters that replicate from each other, of which one usually takes the writes.
import { filterGtidsByServer, subtractGtids } from "./gtid";
import {
  getGtidOrigin,
  listPrimaries,
  listReplicas,
  type MysqlServer,
  type MysqlSnapshot,
  type RunningServer,
} from "../snapshot";

/** Returns true if clients have written on this server since the previous poll. Without GTIDs, that cannot be seen. */
export function hasNewOwnWrites({ memberState: { state }, previousState }: RunningServer): boolean {
  const added = subtractGtids(state.gtids.history, (previousState ?? state).gtids.history);
  return filterGtidsByServer(added, (origin) => origin === getGtidOrigin(state)) !== "";
}

/** A MariaDB position names the server that wrote last in each domain. */
function hasWrittenLast({ memberState: { state } }: RunningServer): boolean {
  const { executed, mariadb } = state.gtids;
  return (
    mariadb !== null && executed !== "" && filterGtidsByServer(executed, (origin) => origin !== state.serverId) === ""
  );
}

/** Lists the masters that take the writes, or that did so last. The list is empty if nothing shows which. */
export function listActiveMasters(snapshot: MysqlSnapshot): readonly RunningServer[] {
  const masters = listPrimaries(snapshot).filter(({ isInRing }) => isInRing);
  if (masters.length < 2) return masters;
  const signs = [hasNewOwnWrites, hasWrittenLast, ({ wasActiveMaster }: RunningServer) => wasActiveMaster];
  return signs.map((sign) => masters.filter(sign)).find((found) => found.length > 0) ?? [];
}

/** Returns both masters if both accept writes and no other server does, and otherwise an empty list. */
export function listWritablePair(snapshot: MysqlSnapshot): readonly RunningServer[] {
  const primaries = listPrimaries(snapshot);
  return primaries.length === 2 && primaries.every(({ isInRing }) => isInRing) ? primaries : [];
}

/** Returns the masters if all of them run read-only, as after a restart with `read_only` in every option file. */
export function listReadOnlyPair(snapshot: MysqlSnapshot): readonly RunningServer[] {
  const masters = listReplicas(snapshot).filter(({ isInRing }) => isInRing);
  const isWhole = masters.length === snapshot.servers.filter(({ isInRing }) => isInRing).length;
  return isWhole && masters.length > 1 && listPrimaries(snapshot).length === 0 ? masters : [];
}

/** Returns the snapshot as it will be once this master is read-only. */
export function simulateStandby(snapshot: MysqlSnapshot, master: RunningServer): MysqlSnapshot {
  const state = { ...master.memberState.state, isReadOnly: true };
  const standby: MysqlServer = { ...master, memberState: { kind: "replica", state } };
  return { ...snapshot, servers: snapshot.servers.map((server) => (server === master ? standby : server)) };
}

export function sortIdleFirst(snapshot: MysqlSnapshot, servers: readonly RunningServer[]): readonly RunningServer[] {
  const active = listActiveMasters(snapshot);
  return servers.toSorted((one, other) => Number(active.includes(one)) - Number(active.includes(other)));
}
