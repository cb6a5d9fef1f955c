import type { EngineVersionPolicy } from "../../shared/versions";
import type { KafkaSnapshot } from "../snapshot";

/** Kafka 2.4 is the minimum, because it introduced the requests for listing reassignments and electing leaders. */
export const kafkaVersions: EngineVersionPolicy<KafkaSnapshot> = {
  products: { Kafka: { reads: ["2.4", "4.4"], recovers: ["2.4", "4.4"] } },
  reported: ({ servers }) =>
    servers.flatMap(({ member, versions }) =>
      versions.kind === "value"
        ? [{ member, product: "Kafka", version: versions.value.release, evidence: versions.evidence.id }]
        : [],
    ),
  // Exempts a recovery from the check for a supported Kafka version if no server reports its version, or if the
  // recovery only restarts or kills a server that is down. This is safe, because Evenkeel never sends a request that
  // the server does not support.
  isVersionIndependent: (action, target, { servers, gone }) =>
    servers.every(({ versions }) => versions.kind !== "value") ||
    (["kafka/restart-server", "kafka/end-hung-server"].includes(action) &&
      servers.some(({ member, nodeId }) => member === target && gone.has(nodeId))),
};
