import type { ReplicationConnection } from "../../../api/member";
import { listLinksToLeader } from "../../../shared/network/peer-links";
import type { ClusterSnapshot } from "../snapshot";

/** Every node is linked to every other, so a large cluster would otherwise list a huge number of links. */
const maxPeersPerMaster = 3;

/** Lists links to each master, first from its replicas, which are known to reach its client port. */
export function listClusterPeerLinks({ nodes, shards }: ClusterSnapshot): readonly ReplicationConnection[] {
  const serving = nodes.filter(({ own }) => own !== null);
  return shards.flatMap(({ master: entry }) => {
    const master = nodes.find(({ id }) => id === entry.id);
    if (master === undefined || entry.host === "") return [];
    const others = serving.filter(({ node }) => node !== master.node);
    const replicas = others.filter(({ own }) => own?.masterId === entry.id);
    return listLinksToLeader((replicas.length > 0 ? replicas : others).slice(0, maxPeersPerMaster), master, entry);
  });
}
