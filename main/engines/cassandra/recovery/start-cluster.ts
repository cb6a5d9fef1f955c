import { createStartClusterAction, planSingleStart } from "../../shared/start/cold-start/start-cluster";
import { cassandraSafety } from "./safety";
import type { CassandraNode, CassandraSnapshot } from "../snapshot";
import { restartNode } from "./restart";
import { startupTimeoutMs } from "./steps";

/** Replicas merge their rows, so no position decides the order. The seeds go first, because the others find the ring through them. */
export const startCluster = createStartClusterAction<CassandraSnapshot, CassandraNode>({
  ...cassandraSafety,
  engine: "cassandra",
  answers: ["cassandra/NobodyServes", "cassandra/NodeStopped"],
  verifyWithinMs: startupTimeoutMs,
  listMembers: ({ nodes }) => nodes,
  listStages: (snapshot, lookUp) => [
    {
      members: snapshot.nodes.toSorted((one, other) => Number(isSeed(other)) - Number(isSeed(one))),
      rule: { kind: "any" },
      planStart: ({ member }) => planSingleStart(restartNode, snapshot, member, lookUp),
    },
  ],
});

function isSeed({ readings: { storage } }: CassandraNode): boolean {
  return storage.kind === "value" && storage.value.seeds?.includesSelf === true;
}
