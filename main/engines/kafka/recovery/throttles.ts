import type { KafkaCall } from "../../../remote/probe/probe";
import {
  brokerResourceType,
  throttledReplicaSettings,
  throttleRateSettings,
  topicResourceType,
  type ReplicationThrottleSetting,
} from "../reading/parsers";
import { buildKafkaRequest } from "../settings";
import type { KafkaServer } from "../snapshot";
import type { PartitionMove } from "./placement/placement-model";

const [set, remove] = [0, 1];

/**
 * Builds the same throttle settings as Kafka's reassignment tool. Old and new replicas are throttled in both
 * directions, so that a rollback is throttled too. The rate is set on each of `brokerIds`, or as the default for all
 * brokers if that is null.
 */
export function buildReplicationThrottleSettings(
  moves: readonly PartitionMove[],
  bytesPerSecond: number,
  brokerIds: readonly number[] | null,
): readonly ReplicationThrottleSetting[] {
  const replicas = new Map<string, string[]>();
  for (const { topic, index, replicas: from, to } of moves) {
    const copies = [...new Set([...from, ...to])].map((id) => `${index}:${id}`);
    replicas.set(topic, [...(replicas.get(topic) ?? []), ...copies]);
  }
  return [
    ...[...replicas].flatMap(([resourceName, copies]) =>
      throttledReplicaSettings.map((name) => ({
        resourceType: topicResourceType,
        resourceName,
        name,
        value: copies.join(","),
      })),
    ),
    ...(brokerIds?.map(String) ?? [""]).flatMap((resourceName) =>
      throttleRateSettings.map((name) => ({
        resourceType: brokerResourceType,
        resourceName,
        name,
        value: String(bytesPerSecond),
      })),
    ),
  ];
}

export function buildSetThrottlesRequest(by: KafkaServer, throttles: readonly ReplicationThrottleSetting[]): KafkaCall {
  return buildAlterConfigsCall(by, throttles, ({ name, value }) => ({ name, configOperation: set, value }));
}

export function buildRemoveThrottlesRequest(
  by: KafkaServer,
  throttles: readonly ReplicationThrottleSetting[],
): KafkaCall {
  return buildAlterConfigsCall(by, throttles, ({ name }) => ({ name, configOperation: remove, value: null }));
}

function buildAlterConfigsCall(
  by: KafkaServer,
  throttles: readonly ReplicationThrottleSetting[],
  change: (throttle: ReplicationThrottleSetting) => object,
): KafkaCall {
  const resources = new Map<string, { resourceType: number; resourceName: string; configs: object[] }>();
  for (const throttle of throttles) {
    const { resourceType, resourceName } = throttle;
    const key = `${resourceType} ${resourceName}`;
    const resource = resources.get(key) ?? { resourceType, resourceName, configs: [] };
    resource.configs.push(change(throttle));
    resources.set(key, resource);
  }
  return buildKafkaRequest(by.memberConfig, {
    request: "IncrementalAlterConfigs",
    body: { resources: [...resources.values()], validateOnly: false },
  });
}
