import { createMessage } from "../../../../contract/i18n/message";
import type { EnginePreflightConfig } from "../../shared/plans/preflight";
import { isServingClients, type CassandraSnapshot, type RingMember } from "../snapshot";

/**
 * The maximum number of node failures to simulate, limited because each simulation rebuilds the whole ring. The limit
 * is one more than the preflight report shows, so that the report can tell when its list is truncated.
 */
const maxSimulatedOutages = 41;

export const cassandraPreflight: EnginePreflightConfig<CassandraSnapshot> = {
  routine: ["cassandra/restart-node", "cassandra/rolling-restart"],
  outages: (simulator) =>
    simulator.now.nodes
      .filter(isServingClients)
      .slice(0, maxSimulatedOutages)
      .map(({ member }) => {
        const killed = simulator.kill([member]);
        // Simulate that gossip has marked the node down on every other node.
        const ringMembers = killed.ringMembers.map((ringMember): RingMember =>
          ringMember.node?.member === member
            ? { ...ringMember, state: "down", seenAliveBy: [], missedBy: killed.nodes.filter(isServingClients) }
            : ringMember,
        );
        return {
          scenario: createMessage("discover/scenario.member-down"),
          snapshot: { ...killed, ringMembers },
          recoveries: [{ action: "cassandra/replace-node", targets: [member] }],
        };
      }),
};
