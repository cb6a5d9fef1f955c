import { ask, kafka as target, partitions, timeoutMs, topic } from "../../targets/kafka";
import type { RefereeTarget, Weakness } from "../target";
import { breakNextStart, disableUnit, hostLosses, requireMissingFile, stopOnThird } from "./common";

const file = "/opt/kafka/config/server.properties";

function configureTopic(name: string, value: string): Weakness {
  const resources = [{ resourceType: 2, resourceName: topic, configs: [{ name, configOperation: 0, value }] }];
  return {
    exposedBy: [...hostLosses, "restart-second"],
    group: "topic",
    plant: ({ lab, leader }) => ask(lab.host(leader).address, "IncrementalAlterConfigs", { resources }),
  };
}

function keepReplicas(count: number): Weakness {
  const assigned = partitions.map((partitionIndex) => ({
    partitionIndex,
    replicas: Array.from({ length: count }, (_, at) => 1 + ((partitionIndex + at) % 3)),
  }));
  const request = { timeoutMs, topics: [{ name: topic, partitions: assigned }] };
  return {
    exposedBy: [...hostLosses, "restart-second"],
    group: "topic",
    plant: ({ lab, leader }) => ask(lab.host(leader).address, "AlterPartitionReassignments", request),
  };
}

export const kafka: RefereeTarget = {
  ...target,
  ports: [9092, 9093],
  partCount: 9,
  patienceMs: 45_000,
  restartAction: "kafka/restart-server",
  impossibleEvents: ["rehearse"],
  weaknesses: {
    "needs-all-replicas": configureTopic("min.insync.replicas", "3"),
    "one-replica": keepReplicas(1),
    "two-replicas": keepReplicas(2),
    "unit-disabled": disableUnit("kafka"),
    "environment-file-missing": requireMissingFile("kafka"),
    "other-node-id-next": breakNextStart(`sed -i 's/^node.id=.*/node.id=9/' ${file}`),
    "other-directory-next": breakNextStart(`sed -i 's|^log.dirs=.*|log.dirs=/var/lib/kafka/new|' ${file}`),
    "third-stopped": stopOnThird("kafka"),
  },
};
