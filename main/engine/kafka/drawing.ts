import type { Drawing, Link } from "../../../contract/model/topology";
import { known } from "../shared/figure-of";
import { kafkaVoting, quorumEvidence } from "./quorum";
import { controllersOf, type KafkaSnapshot } from "./snapshot";

/**
 * Draws the controllers, linked to the active controller, and the brokers. A server with both roles is drawn with the
 * controllers.
 */
export function kafkaDrawing(snapshot: KafkaSnapshot): Drawing {
  const controllers = controllersOf(snapshot).map(({ member }) => member);
  const brokers = snapshot.servers.map(({ member }) => member).filter((member) => !controllers.includes(member));
  return {
    figures: ["kafka/figure.leaders", "kafka/figure.replicas"],
    parts: [
      { title: "kafka/drawn.controllers", members: controllers, links: quorumLinks(snapshot) },
      { title: "kafka/drawn.brokers", members: brokers, links: [] },
    ],
  };
}

function quorumLinks(snapshot: KafkaSnapshot): Link[] {
  const controllers = controllersOf(snapshot);
  const leader = controllers.find(({ nodeId }) => nodeId === snapshot.quorum?.leader);
  if (leader === undefined) return [];
  const close = new Set(kafkaVoting.inSync(snapshot).map(({ member }) => member));
  const [fetched = ""] = quorumEvidence(snapshot);
  const evidence = leader.quorum.kind === "value" ? leader.quorum.evidence.id : fetched;
  return controllers
    .filter((one) => one !== leader)
    .map(({ member, nodeId, standing }) => {
      const behindMs = snapshot.quorum?.voters.find(({ id }) => id === nodeId)?.behindMs ?? null;
      return {
        from: leader.member,
        to: member,
        state: standing.kind === "stopped" ? "cut" : close.has(member) ? "flows" : "unknown",
        lag: behindMs === null ? null : known(behindMs, "duration", evidence),
      };
    });
}
