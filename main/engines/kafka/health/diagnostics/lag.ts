// Says why a group falls behind, from how its lag and its messages are spread over partitions and consumers.
import { rankBy, sumBy } from "../../../../../contract/logic/activity";
import type { Cause } from "../../../../../contract/model/diagnosis";
import type { Check } from "../../../api/investigation";
import { createCause } from "../../../shared/investigate/causes";
import { countWritten, type ConsumerGroup, type ConsumerPartitionProgress } from "../../model/groups";
import { formatTruncatedList } from "../../model/name-lists";
import type { KafkaSnapshot } from "../../snapshot";
import { explainByConsumers, type Consumer } from "./consumers";

type Progress = readonly ConsumerPartitionProgress[];

/** A partition or a consumer stands for the group if it has this much of the lag. */
const mainShare = 0.7;
/** A partition is hot if it gets this many times the messages of its topic's other partitions, on average. */
const hotFactor = 3;

export const checkLagSpread: Check<KafkaSnapshot> = (inquiry) => explainByConsumers(inquiry, explainLag);

export function explainLag({ name, since }: ConsumerGroup, consumers: readonly Consumer[]): Cause[] {
  if (since === null || consumers.length === 0) return [];
  const all = since.partitions;
  const cause = explainHotPartitions(all, consumers) ?? explainOneConsumer(all, consumers);
  return [cause ?? explainEvenLag(name, all, consumers)];
}

function getTopic({ partition }: ConsumerPartitionProgress): string {
  return partition.slice(0, partition.lastIndexOf("-"));
}

function hasMainLag(some: Progress, all: Progress): boolean {
  return sumBy(some, ({ waiting }) => waiting) >= mainShare * sumBy(all, ({ waiting }) => waiting);
}

/** Lists the fewest partitions that have most of the lag. */
function listLagging(all: Progress): Progress {
  const ranked = rankBy(all, ({ waiting }) => waiting);
  const neededLag = mainShare * sumBy(all, ({ waiting }) => waiting);
  let lag = 0;
  return ranked.slice(0, ranked.findIndex(({ waiting }) => (lag += waiting) >= neededLag) + 1);
}

function explainHotPartitions(all: Progress, consumers: readonly Consumer[]): Cause | null {
  const hot = listLagging(all);
  const [worst] = hot;
  if (worst === undefined || hot.some((one) => getTopic(one) !== getTopic(worst))) return null;
  const topic = all.filter((one) => getTopic(one) === getTopic(worst));
  const [hotCount, totalCount] = [sumBy(hot, countWritten), sumBy(topic, countWritten)];
  const otherMean = (totalCount - hotCount) / (topic.length - hot.length);
  if (hot.length === topic.length || hot.some((one) => countWritten(one) <= hotFactor * otherMean)) return null;
  const holders = consumers.filter(({ partitions }) => hot.some(({ partition }) => partitions.includes(partition)));
  return createCause("kafka/cause.hot-partition", {
    partitions: formatTruncatedList(hot.map(({ partition }) => partition)),
    topic: getTopic(worst),
    share: hotCount / totalCount,
    count: topic.length,
    consumers: formatTruncatedList(holders.map(({ clientId, host }) => `${clientId} (${host})`)),
  });
}

/** A consumer with far more messages than its peers is overloaded, not slow. */
function explainOneConsumer(all: Progress, consumers: readonly Consumer[]): Cause | null {
  const working = consumers.filter(({ partitions }) => partitions.length > 0);
  const selectOwn = ({ partitions }: Consumer): Progress => all.filter((one) => partitions.includes(one.partition));
  const behind = working.length > 1 ? working.find((one) => hasMainLag(selectOwn(one), all)) : undefined;
  if (behind === undefined) return null;
  const own = selectOwn(behind);
  const ownCount = sumBy(own, countWritten);
  if (ownCount > (1.5 * (sumBy(all, countWritten) - ownCount)) / (working.length - 1)) return null;
  const partitions = formatTruncatedList(own.map(({ partition }) => partition));
  return createCause("kafka/cause.consumer-slow", { clientId: behind.clientId, host: behind.host, partitions });
}

/** A further consumer helps only if one that lags has several partitions of a topic to share. */
function explainEvenLag(group: string, all: Progress, consumers: readonly Consumer[]): Cause {
  const [worst] = listLagging(all);
  const topic = all.filter((one) => worst !== undefined && getTopic(one) === getTopic(worst));
  const readers = consumers.filter(({ partitions }) => topic.some(({ partition }) => partitions.includes(partition)));
  return createCause(readers.length < topic.length ? "kafka/cause.few-consumers" : "kafka/cause.consumers-busy", {
    group,
    topic: worst === undefined ? "" : getTopic(worst),
    count: topic.length,
    consumerCount: readers.length,
    consumers: formatTruncatedList(readers.map(({ clientId, host }) => `${clientId} (${host})`)),
  });
}
