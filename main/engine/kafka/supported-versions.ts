import type { VersionSupport } from "../shared/versions";
import type { KafkaSnapshot } from "./snapshot";

/** Kafka 2.4 is the minimum, because it introduced the requests for listing reassignments and electing leaders. */
export const kafkaVersions: VersionSupport<KafkaSnapshot> = {
  products: { Kafka: { reads: ["2.4", "4.4"], recovers: ["2.4", "4.4"] } },
  reported: ({ servers }) =>
    servers.flatMap(({ member, versions }) =>
      versions.kind === "value"
        ? [{ member, product: "Kafka", version: versions.value.release, evidence: versions.evidence.id }]
        : [],
    ),
  // Returns true if the Kafka version check is skipped for an action. It is skipped if no server reports a version, or
  // if the action restarts or kills a server that is down. Skipping is safe, because requests that a server does not
  // support are rejected before they are sent.
  isVersionIndependent: (action, target, { servers, gone }) =>
    servers.every(({ versions }) => versions.kind !== "value") ||
    (["kafka/restart-server", "kafka/end-hung-server"].includes(action) &&
      servers.some(({ member, nodeId }) => member === target && gone.has(nodeId))),
};
