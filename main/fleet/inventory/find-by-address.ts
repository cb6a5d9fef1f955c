import type { ServiceEndpoint } from "../../../contract/model/certificates";
import type { Cluster, Member } from "../../../contract/model/inventory";

/**
 * Finds the saved cluster that has a server on host `node` listening on the port in the address `target`. The port is
 * compared with every setting of the server, because each engine names its port setting differently.
 */
export function findClusterByAddress(
  clusters: readonly Cluster[],
  { node, target }: Omit<ServiceEndpoint, "service">,
): Cluster | null {
  const port = Number(/(\d+)$/.exec(target)?.[1] ?? Number.NaN);
  const listensOnPort = (member: Member): boolean =>
    member.node === node && Object.values(member.settings).includes(port);
  return clusters.find(({ members }) => members.some(listensOnPort)) ?? null;
}
