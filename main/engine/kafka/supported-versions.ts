import type { VersionSupport } from "../shared/versions";
import type { KafkaSnapshot } from "./snapshot";

/** 2.4 introduced the requests that list reassignments and elect leaders. */
export const kafkaVersions: VersionSupport<KafkaSnapshot> = {
  products: { Kafka: { reads: ["2.4", "4.4"], recovers: ["2.4", "4.4"] } },
  reported: ({ servers }) =>
    servers.flatMap(({ member, versions }) =>
      versions.kind === "value"
        ? [{ member, product: "Kafka", version: versions.value.release, evidence: versions.evidence.id }]
        : [],
    ),
  // Each request is negotiated and refused before it is sent if the server lacks it, so an unknown version blocks nothing.
  isVersionIndependent: (action, target, { servers, gone }) =>
    servers.every(({ versions }) => versions.kind !== "value") ||
    (["kafka/restart-server", "kafka/end-hung-server"].includes(action) &&
      servers.some(({ member, nodeId }) => member === target && gone.has(nodeId))),
};
