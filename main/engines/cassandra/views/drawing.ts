import type { TopologyLayout } from "../../../../contract/model/topology";
import type { CassandraSnapshot, CassandraNode } from "../snapshot";

/**
 * Groups the nodes by data centre. An unresponsive node is placed in the data centre that the other nodes report for
 * it.
 */
export function buildCassandraDiagram({ nodes, ring }: CassandraSnapshot): TopologyLayout {
  const inRing = new Map(ring?.nodes.map(({ address, dataCentre }) => [address, dataCentre]));
  const getDataCentre = ({ local, address }: CassandraNode): string | undefined =>
    local.kind === "value" ? local.value.dataCentre : inRing.get(address);
  const centres = new Set(nodes.flatMap((node) => getDataCentre(node) ?? []));
  return {
    figures: ["cassandra/figure.rack", "cassandra/figure.load", "cassandra/figure.ringShare"],
    parts: [...centres].sort().map((title) => ({
      title,
      members: nodes.filter((node) => getDataCentre(node) === title).map(({ member }) => member),
      links: [],
    })),
  };
}
