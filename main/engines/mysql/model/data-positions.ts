import type { DataPosition } from "../../api/data-position";
import { getGaleraStatus } from "./groups";
import { countTransactions, filterGtidsByServer, type Gtids } from "./gtid";
import { countExtraTransactions, getHeldGtids } from "../recovery/history";
import { findSolePrimary, type MysqlSnapshot, type RunningServer } from "../snapshot";
import { countClientTransactions, getTally } from "../clients/canary/tally";

export function listMysqlPositions(snapshot: MysqlSnapshot): readonly DataPosition[] {
  if (snapshot.clustering === "galera") return listGaleraPositions(snapshot);
  const primary = findSolePrimary(snapshot);
  if (primary === null) return [];
  const { gtids, gtidMode, hasBinaryLog, version } = primary.memberState.state;
  // Without GTIDs, nothing identifies or counts a transaction.
  if ((gtidMode !== null && !gtidMode.startsWith("ON")) || !hasBinaryLog) return [];
  const tally = getTally(primary.canaryTally);
  const clientPosition = tally === null ? undefined : countClientTransactions(tally);
  const position: DataPosition = {
    member: primary.member,
    scope: "",
    // A dump that is loaded into another release series may begin its GTIDs again.
    history: version.split(".").slice(0, 2).join("."),
    position: Number(countTransactions(gtids.executed)),
    clientPosition,
    commitMark: clientPosition?.toString(),
    unit: "transactions",
    lineage: gtids.executed,
    countMissing: ({ lineage }) => countLackedTransactions(primary, lineage),
    waitsForReplica: snapshot.clustering === "group" || mayHoldUnconfirmed(primary),
  };
  return [position];
}

/** Every commit is confirmed unless one waits now. So a source that has stopped waiting for its replicas is compared too. */
function mayHoldUnconfirmed({ memberState, status, sessions }: RunningServer): boolean {
  if (memberState.state.semiSyncSource?.isEnabled !== true) return false;
  if (status.kind !== "value" || sessions.kind !== "value") return true;
  const { commitWaitCount, acknowledgementWaitCount } = sessions.value;
  return (status.value.semiSyncSource?.waitingSessionCount ?? 0) + commitWaitCount + acknowledgementWaitCount > 0;
}

/** What waits in a relay log is not lost. */
function countLackedTransactions(server: RunningServer, earlier: Gtids): number {
  const { flavor, logsReplicaUpdates } = server.memberState.state;
  const held = getHeldGtids(server);
  if (flavor === "mysql" || logsReplicaUpdates) return countExtraTransactions(earlier, held);
  // Such a MariaDB server remembers only its last source, so it proves nothing that it does not know an earlier one.
  const isRemembered = (serverId: string): boolean => filterGtidsByServer(held, (one) => one === serverId) !== "";
  return countExtraTransactions(filterGtidsByServer(earlier, isRemembered), held);
}

/** Every synced member takes writes, so the one that has applied the most stands for the cluster. */
function listGaleraPositions({ servers }: MysqlSnapshot): readonly DataPosition[] {
  const positions = servers.flatMap((server): DataPosition | [] => {
    const status = getGaleraStatus(server);
    if (status?.isInPrimaryComponent !== true || status.state !== "Synced") return [];
    const [history, position] = [status.clusterUuid, Number(status.lastCommitted)];
    const tally = getTally(server.canaryTally);
    const clients = tally && { clientPosition: position - tally.writeCount };
    return {
      member: server.member,
      scope: "",
      history,
      position,
      ...clients,
      unit: "transactions",
      waitsForReplica: true,
    };
  });
  return positions.toSorted((one, other) => other.position - one.position).slice(0, 1);
}
