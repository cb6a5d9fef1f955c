import type { Drawing } from "../../../contract/model/topology";
import type { CassandraSnapshot, Node } from "./snapshot";

/**
 * Groups the nodes by data centre. An unresponsive node is placed in the data centre that the other nodes report for
 * it.
 */
export function cassandraDrawing({ nodes, ring }: CassandraSnapshot): Drawing {
  const inRing = new Map(ring?.nodes.map(({ address, dataCentre }) => [address, dataCentre]));
  const centreOf = ({ local, address }: Node): string | undefined =>
    local.kind === "value" ? local.value.dataCentre : inRing.get(address);
  const centres = new Set(nodes.flatMap((node) => centreOf(node) ?? []));
  return {
    figures: ["cassandra/figure.rack", "cassandra/figure.load", "cassandra/figure.ringShare"],
    parts: [...centres].sort().map((title) => ({
      title,
      members: nodes.filter((node) => centreOf(node) === title).map(({ member }) => member),
      links: [],
    })),
  };
}
