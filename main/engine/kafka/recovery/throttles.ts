import type { KafkaCall } from "../../../probe/probe";
import { brokerResource, throttleLists, throttleRates, topicResource, type Throttle } from "../answers";
import { callOf } from "../settings";
import type { Server } from "../snapshot";
import type { Move } from "../board";

const [set, remove] = [0, 1];

/**
 * Builds the same throttle settings as Kafka's reassignment tool, with one default rate for all brokers. Old and new
 * replicas are throttled in both directions, so that a rollback is throttled too.
 */
export function throttlesFor(moves: readonly Move[], bytesPerSecond: number): readonly Throttle[] {
  const replicas = new Map<string, string[]>();
  for (const { topic, index, replicas: from, to } of moves) {
    const copies = [...new Set([...from, ...to])].map((id) => `${index}:${id}`);
    replicas.set(topic, [...(replicas.get(topic) ?? []), ...copies]);
  }
  return [
    ...[...replicas].flatMap(([resourceName, copies]) =>
      throttleLists.map((name) => ({ resourceType: topicResource, resourceName, name, value: copies.join(",") })),
    ),
    ...throttleRates.map((name) => ({
      resourceType: brokerResource,
      resourceName: "",
      name,
      value: String(bytesPerSecond),
    })),
  ];
}

export function setThrottles(by: Server, throttles: readonly Throttle[]): KafkaCall {
  return alter(by, throttles, ({ name, value }) => ({ name, configOperation: set, value }));
}

export function removeThrottles(by: Server, throttles: readonly Throttle[]): KafkaCall {
  return alter(by, throttles, ({ name }) => ({ name, configOperation: remove, value: null }));
}

function alter(by: Server, throttles: readonly Throttle[], change: (throttle: Throttle) => object): KafkaCall {
  const resources = new Map<string, { resourceType: number; resourceName: string; configs: object[] }>();
  for (const throttle of throttles) {
    const { resourceType, resourceName } = throttle;
    const key = `${resourceType} ${resourceName}`;
    const resource = resources.get(key) ?? { resourceType, resourceName, configs: [] };
    resource.configs.push(change(throttle));
    resources.set(key, resource);
  }
  return callOf(by.site, {
    request: "IncrementalAlterConfigs",
    body: { resources: [...resources.values()], validateOnly: false },
  });
}
