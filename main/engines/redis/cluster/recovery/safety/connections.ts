import type { ConnectionNeed, ConnectionOccasion } from "../../../../api/connections";
import { listRedisConnections } from "../../../server/recovery/takeover/connections";
import { findNodeById, type ClusterNode, type ClusterSnapshot } from "../../snapshot";

/** The bus joins all nodes at all times, so only replication makes connections that are not open now. */
export function listConnections(snapshot: ClusterSnapshot, occasion: ConnectionOccasion): readonly ConnectionNeed[] {
  const getShardId = ({ id, own }: ClusterNode): string => own?.masterId ?? id;
  return listRedisConnections(
    {
      engine: "redis-cluster",
      servers: snapshot.nodes,
      findSource: ({ own }) => findNodeById(snapshot, own?.masterId ?? ""),
      listFollowers: (successor) => snapshot.nodes.filter((one) => getShardId(one) === getShardId(successor)),
      findAddress: ({ id }) => {
        const entry = snapshot.leading?.known.find((one) => one.id === id);
        return entry === undefined || entry.host === "" ? null : { host: entry.host, port: entry.port };
      },
    },
    occasion,
  );
}
