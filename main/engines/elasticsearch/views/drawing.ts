import type { TopologyLayout } from "../../../../contract/model/topology";
import { type SearchNode, type SearchSnapshot, getTier, isMasterEligible } from "../snapshot";

const tiers = ["hot", "warm", "cold", "frozen"] as const;
const bands = ["masters", "data", ...tiers, "coordinating"] as const;

/** Shards are replicated, not nodes, so the nodes stand in their tiers without arrows. */
export function drawTiers({ nodes }: SearchSnapshot): TopologyLayout {
  const parts = bands.map((band) => ({
    title: `elasticsearch/tier.${band}`,
    members: nodes.filter((node) => chooseBand(node) === band).map(({ member }) => member),
    links: [],
  }));
  return { figures: ["elasticsearch/figure.shards"], parts: parts.filter(({ members }) => members.length > 0) };
}

/** A node of several tiers is drawn in the warmest. OpenSearch names its role `warm`, without the prefix. */
function chooseBand(node: SearchNode): (typeof bands)[number] {
  if (getTier(node) === "") return isMasterEligible(node) ? "masters" : "coordinating";
  if (getTier(node) === "data") return "data";
  return tiers.find((tier) => node.roles.includes(`data_${tier}`) || node.roles.includes(tier)) ?? "data";
}
