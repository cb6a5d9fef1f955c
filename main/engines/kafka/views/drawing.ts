import type { TopologyLayout, ReplicationLink } from "../../../../contract/model/topology";
import { createMetricWithValue } from "../../shared/views/metric-values";
import { kafkaQuorumAdapter, listQuorumResponseIds } from "../model/quorum";
import { listControllers, type KafkaSnapshot } from "../snapshot";

/**
 * Draws the controllers, linked to the active controller, and the brokers. A server with both roles is drawn with the
 * controllers.
 */
export function buildKafkaDiagram(snapshot: KafkaSnapshot): TopologyLayout {
  const controllers = listControllers(snapshot).map(({ member }) => member);
  const brokers = snapshot.servers.map(({ member }) => member).filter((member) => !controllers.includes(member));
  return {
    figures: ["kafka/figure.leaders", "kafka/figure.replicas"],
    parts: [
      { title: "kafka/drawn.controllers", members: controllers, links: buildQuorumLinks(snapshot) },
      { title: "kafka/drawn.brokers", members: brokers, links: [] },
    ],
  };
}

function buildQuorumLinks(snapshot: KafkaSnapshot): ReplicationLink[] {
  const controllers = listControllers(snapshot);
  const leader = controllers.find(({ nodeId }) => nodeId === snapshot.quorum?.leader);
  if (leader === undefined) return [];
  const close = new Set(kafkaQuorumAdapter.inSync(snapshot).map(({ member }) => member));
  const [fetched = ""] = listQuorumResponseIds(snapshot);
  const evidence = leader.quorum.kind === "value" ? leader.quorum.evidence.id : fetched;
  return controllers
    .filter((one) => one !== leader)
    .map(({ member, nodeId, memberState }) => {
      const behindMs = snapshot.quorum?.voters.find(({ id }) => id === nodeId)?.behindMs ?? null;
      return {
        from: leader.member,
        to: member,
        state: memberState.kind === "stopped" ? "cut" : close.has(member) ? "flows" : "unknown",
        lag: behindMs === null ? null : createMetricWithValue(behindMs, "duration", evidence),
      };
    });
}
