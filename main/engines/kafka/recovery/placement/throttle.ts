import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { compareVersionToBound } from "../../../shared/versions";
import { formatTruncatedList } from "../../model/name-lists";
import { brokerResourceType, topicResourceType, type ReplicationThrottleSetting } from "../../reading/parsers";
import { getServerName, type KafkaSnapshot, type KafkaServer } from "../../snapshot";

interface BrokerThrottles {
  readonly nodeId: number;
  readonly throttles: readonly ReplicationThrottleSetting[];
}

const isSameSetting = (one: ReplicationThrottleSetting, other: ReplicationThrottleSetting): boolean =>
  one.resourceType === other.resourceType && one.resourceName === other.resourceName && one.name === other.name;

/**
 * Returns the throttles that each active broker reports, or the reason why one broker's throttles could not be read.
 */
function listBrokerThrottles({ layout, servers }: KafkaSnapshot): readonly BrokerThrottles[] | Message {
  if (layout === null) return createMessage("kafka/partitions-untold");
  const brokerThrottles: BrokerThrottles[] = [];
  for (const { id, host } of layout.brokers) {
    const server = servers.find(({ nodeId }) => nodeId === id);
    if (server === undefined) return createMessage("kafka/not-in-inventory", { host });
    const { configs, rates } = server;
    if (configs.kind !== "value") return configs.reason;
    if (rates.kind !== "value") return rates.reason;
    brokerThrottles.push({ nodeId: id, throttles: [...configs.value.throttles, ...rates.value] });
  }
  return brokerThrottles;
}

/** Returns all replication throttle settings in a stable order, or the reason why they are unknown. */
export function listThrottles(snapshot: KafkaSnapshot): readonly ReplicationThrottleSetting[] | Message {
  const brokerThrottles = listBrokerThrottles(snapshot);
  if ("code" in brokerThrottles) return brokerThrottles;
  const key = ({ resourceType, resourceName, name }: ReplicationThrottleSetting): string =>
    `${resourceType} ${resourceName} ${name}`;
  const all = new Map(brokerThrottles.flatMap(({ throttles }) => throttles.map((one) => [key(one), one] as const)));
  return [...all].sort(([one], [other]) => one.localeCompare(other)).map(([, throttle]) => throttle);
}

/**
 * Checks that every broker reports the given replication throttle settings. Returns null if so, otherwise a message
 * that explains why not.
 */
export function checkThrottlesSet(
  snapshot: KafkaSnapshot,
  requested: readonly ReplicationThrottleSetting[],
): Message | null {
  const brokerThrottles = listBrokerThrottles(snapshot);
  if ("code" in brokerThrottles) return brokerThrottles;
  const without = brokerThrottles.find(({ nodeId, throttles }) =>
    requested
      .filter((one) => one.resourceType === topicResourceType || ["", String(nodeId)].includes(one.resourceName))
      .some((one) => !throttles.some((reported) => isSameSetting(reported, one) && reported.value === one.value)),
  );
  return without === undefined
    ? null
    : createMessage("kafka/throttle-unknown-to", { member: getServerName(snapshot, without.nodeId) });
}

/**
 * Checks that no broker still reports the given replication throttle settings. Returns null if so, otherwise a message
 * that explains why not.
 */
export function checkThrottlesRemoved(
  snapshot: KafkaSnapshot,
  unwanted: readonly ReplicationThrottleSetting[] | "any",
): Message | null {
  const brokerThrottles = listBrokerThrottles(snapshot);
  if ("code" in brokerThrottles) return brokerThrottles;
  const still = brokerThrottles.find(({ throttles }) =>
    unwanted === "any"
      ? throttles.length > 0
      : throttles.some((reported) => unwanted.some((one) => isSameSetting(reported, one))),
  );
  return still === undefined
    ? null
    : createMessage("kafka/throttled-on", { member: getServerName(snapshot, still.nodeId) });
}

/**
 * Returns a blocker if a broker is older than Kafka 2.6. Such a broker hides the value of a throttle rate and goes on
 * listing the rate after its removal (KAFKA-9625), so neither step of a throttled move could be verified.
 */
export function checkThrottlesVerifiable({ servers }: KafkaSnapshot): Message | null {
  const old = servers.filter(
    ({ versions }) => versions.kind === "value" && compareVersionToBound(versions.value.release, "2.6") === -1,
  );
  return old.length === 0
    ? null
    : createMessage("kafka/throttles-hidden", { members: formatTruncatedList(old.map(({ member }) => member)) });
}

export interface LeftoverThrottle {
  readonly topics: readonly string[];
  /** The lowest throttle rate set on any broker. */
  readonly bytesPerSecond: number;
}

/**
 * Finds a replication throttle left over from a reassignment: it is still active, although neither of the last two
 * polls showed a reassignment. A throttle is active only if both a rate and a replica list are set.
 */
export function findLeftoverThrottle(snapshot: KafkaSnapshot): LeftoverThrottle | null {
  const from = snapshot.layout?.from;
  if (from?.moving.kind !== "value" || from.moving.value.size > 0 || from.wasMoving) return null;
  const throttles = listThrottles(snapshot);
  if ("code" in throttles) return null;
  const rates = throttles.filter((one) => one.resourceType === brokerResourceType).map(({ value }) => Number(value));
  const lists = throttles.filter((one) => one.resourceType === topicResourceType);
  const topics = [...new Set(lists.map(({ resourceName }) => resourceName))].sort();
  return rates.length === 0 || topics.length === 0 ? null : { topics, bytesPerSecond: Math.min(...rates) };
}

/**
 * Groups throttle settings by the broker to send the change to. A per-broker setting must be sent to that broker. Topic
 * and cluster-wide settings can be sent to any broker.
 */
export function groupThrottlesByBroker(
  { servers }: KafkaSnapshot,
  throttles: readonly ReplicationThrottleSetting[],
  defaultBroker: KafkaServer,
): readonly (readonly [KafkaServer, readonly ReplicationThrottleSetting[]])[] {
  const owners = new Map<KafkaServer, ReplicationThrottleSetting[]>();
  for (const throttle of throttles) {
    const isOfOne = throttle.resourceType === brokerResourceType && throttle.resourceName !== "";
    const own = isOfOne ? servers.find(({ nodeId }) => String(nodeId) === throttle.resourceName) : undefined;
    const owner = own ?? defaultBroker;
    owners.set(owner, [...(owners.get(owner) ?? []), throttle]);
  }
  return [...owners];
}
