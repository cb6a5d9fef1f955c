import { sentence, type Sentence } from "../../../contract/i18n/message";
import { brokerResource, topicResource, type Throttle } from "./answers";
import { nameOf, type KafkaSnapshot, type Server } from "./snapshot";

interface Teller {
  readonly nodeId: number;
  readonly throttles: readonly Throttle[];
}

const isSame = (one: Throttle, other: Throttle): boolean =>
  one.resourceType === other.resourceType && one.resourceName === other.resourceName && one.name === other.name;

/**
 * Returns the throttles that each active broker reports, or the reason why one broker's throttles could not be read.
 */
function tellersIn({ layout, servers }: KafkaSnapshot): readonly Teller[] | Sentence {
  if (layout === null) return sentence("kafka/partitions-untold");
  const tellers: Teller[] = [];
  for (const { id, host } of layout.brokers) {
    const server = servers.find(({ nodeId }) => nodeId === id);
    if (server === undefined) return sentence("kafka/not-in-inventory", { host });
    const { configs, rates } = server;
    if (configs.kind !== "value") return configs.reason;
    if (rates.kind !== "value") return rates.reason;
    tellers.push({ nodeId: id, throttles: [...configs.value.throttles, ...rates.value] });
  }
  return tellers;
}

/** Returns all replication throttle settings in a stable order, or the reason why they are unknown. */
export function throttlesIn(snapshot: KafkaSnapshot): readonly Throttle[] | Sentence {
  const tellers = tellersIn(snapshot);
  if ("code" in tellers) return tellers;
  const key = ({ resourceType, resourceName, name }: Throttle): string => `${resourceType} ${resourceName} ${name}`;
  const all = new Map(tellers.flatMap(({ throttles }) => throttles.map((one) => [key(one), one] as const)));
  return [...all].sort(([one], [other]) => one.localeCompare(other)).map(([, throttle]) => throttle);
}

/**
 * Returns null if the throttles are in effect everywhere, otherwise the reason. Each broker must report the topic
 * throttles, the cluster-wide defaults and its own settings.
 */
export function whyNotSet(snapshot: KafkaSnapshot, wanted: readonly Throttle[]): Sentence | null {
  const tellers = tellersIn(snapshot);
  if ("code" in tellers) return tellers;
  const without = tellers.find(({ nodeId, throttles }) =>
    wanted
      .filter((one) => one.resourceType === topicResource || ["", String(nodeId)].includes(one.resourceName))
      .some((one) => !throttles.some((told) => isSame(told, one) && told.value === one.value)),
  );
  return without === undefined
    ? null
    : sentence("kafka/throttle-unknown-to", { member: nameOf(snapshot, without.nodeId) });
}

/** Returns null if no broker reports the given throttles, otherwise the reason. */
export function whyNotGone(snapshot: KafkaSnapshot, unwanted: readonly Throttle[] | "any"): Sentence | null {
  const tellers = tellersIn(snapshot);
  if ("code" in tellers) return tellers;
  const still = tellers.find(({ throttles }) =>
    unwanted === "any" ? throttles.length > 0 : throttles.some((told) => unwanted.some((one) => isSame(told, one))),
  );
  return still === undefined ? null : sentence("kafka/throttled-on", { member: nameOf(snapshot, still.nodeId) });
}

export interface LeftBehind {
  readonly topics: readonly string[];
  /** The lowest throttle rate set on any broker. */
  readonly bytesPerSecond: number;
}

/**
 * Returns the throttle that is still active although neither this poll nor the previous one showed a reassignment. A
 * throttle is active only if both a rate and a replica list are set.
 */
export function leftBehind(snapshot: KafkaSnapshot): LeftBehind | null {
  const from = snapshot.layout?.from;
  if (from?.moving.kind !== "value" || from.moving.value.size > 0 || from.wasMoving) return null;
  const throttles = throttlesIn(snapshot);
  if ("code" in throttles) return null;
  const rates = throttles.filter((one) => one.resourceType === brokerResource).map(({ value }) => Number(value));
  const lists = throttles.filter((one) => one.resourceType === topicResource);
  const topics = [...new Set(lists.map(({ resourceName }) => resourceName))].sort();
  return rates.length === 0 || topics.length === 0 ? null : { topics, bytesPerSecond: Math.min(...rates) };
}

/**
 * Groups the throttles by the broker that must receive the change. A per-broker setting can be changed only on that
 * broker; any broker accepts the rest.
 */
export function byBroker(
  { servers }: KafkaSnapshot,
  throttles: readonly Throttle[],
  anyone: Server,
): readonly (readonly [Server, readonly Throttle[]])[] {
  const owners = new Map<Server, Throttle[]>();
  for (const throttle of throttles) {
    const isOfOne = throttle.resourceType === brokerResource && throttle.resourceName !== "";
    const own = isOfOne ? servers.find(({ nodeId }) => String(nodeId) === throttle.resourceName) : undefined;
    const owner = own ?? anyone;
    owners.set(owner, [...(owners.get(owner) ?? []), throttle]);
  }
  return [...owners];
}
