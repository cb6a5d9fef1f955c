import type { ClientEndpoint } from "../../../api/clients";
import type { ClusterSnapshot } from "../snapshot";

/** With TLS, a server logs a connection that ends before the handshake. */
export function listClusterPorts({ nodes, shards }: ClusterSnapshot): readonly ClientEndpoint[] {
  return nodes.flatMap(({ member, node, id, own, memberConfig }) => {
    if (own === null) return [];
    const isSole = shards.some(({ master }) => master.id === id);
    const { host, port } = own;
    return {
      member,
      node,
      host,
      port,
      setting: "bind",
      isForMembers: false,
      isSole,
      isTestLogged: memberConfig.settings.tls,
    };
  });
}
