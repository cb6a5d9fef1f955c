import type { DataPosition } from "../api/data-position";
import { getGaleraStatus } from "./groups";
import { countTransactions } from "./gtid";
import { findSolePrimary, type MysqlSnapshot } from "./snapshot";
import { countClientTransactions, getTally } from "./canary/tally";

export function listMysqlPositions(snapshot: MysqlSnapshot): readonly DataPosition[] {
  if (snapshot.clustering === "galera") return listGaleraPositions(snapshot);
  const primary = findSolePrimary(snapshot);
  if (primary === null) return [];
  const { gtids, version, semiSyncSource } = primary.memberState.state;
  const tally = getTally(primary.canaryTally);
  const position: DataPosition = {
    member: primary.member,
    scope: "",
    // A dump that is loaded into another release series may begin its GTIDs again.
    history: version.split(".").slice(0, 2).join("."),
    position: Number(countTransactions(gtids.executed)),
    ...(tally && { clientPosition: countClientTransactions(tally) }),
    unit: "transactions",
    waitsForReplica: snapshot.clustering === "group" || semiSyncSource?.isEnabled === true,
  };
  return [position];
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
