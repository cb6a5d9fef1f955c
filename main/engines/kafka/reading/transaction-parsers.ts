import {
  parseKafkaResponse,
  unknownTopicErrorCode,
  formatPartitionName,
  notLeaderErrorCode,
  throwOnErrorCode,
} from "./parsers";

/**
 * An open transaction as seen by one partition's leader. The leader does not learn the outcome until a commit or abort
 * marker is written to the partition.
 */
export interface TransactionSeenByPartitionLeader {
  readonly topic: string;
  readonly index: number;
  readonly producerId: number;
  readonly producerEpoch: number;
  /** The epoch of the coordinator that wrote the last transaction marker, or -1 if none has been written. */
  readonly coordinatorEpoch: number;
  readonly startOffset: number;
  /** The time of the last write, by the producer's clock. */
  readonly lastWrittenAt: number;
}

/**
 * Parses the open transactions in each partition from a `DescribeProducers` response:
 * `{"topics":[{"name":"payments","partitions":[{"errorCode":0,"activeProducers":[{"producerId":7,"currentTxnStartOffset":42,…}]}]}]}`
 */
export function parsePartitionTransactions(text: string): readonly TransactionSeenByPartitionLeader[] {
  return parseKafkaResponse("the open transactions of the partitions", text)
    .objects("topics")
    .flatMap((topic) =>
      topic.objects("partitions").flatMap((partition) => {
        // Skip a partition that was deleted or has a new leader. The new leader reports it instead.
        if ([notLeaderErrorCode, unknownTopicErrorCode].includes(partition.number("errorCode"))) return [];
        throwOnErrorCode(partition);
        return partition
          .objects("activeProducers")
          .filter((producer) => producer.number("currentTxnStartOffset") >= 0)
          .map((producer) => ({
            topic: topic.text("name"),
            index: partition.count("partitionIndex"),
            producerId: producer.count("producerId"),
            producerEpoch: producer.number("producerEpoch"),
            coordinatorEpoch: producer.number("coordinatorEpoch"),
            startOffset: producer.count("currentTxnStartOffset"),
            lastWrittenAt: producer.number("lastTimestamp"),
          }));
      }),
    );
}

/** A transaction as reported by its coordinator. */
export interface TransactionSeenByCoordinator {
  readonly name: string;
  readonly producerId: number;
  /** The partitions in the transaction, as `topic-index`. */
  readonly partitions: ReadonlySet<string>;
}

/** `TRANSACTIONAL_ID_NOT_FOUND`: the transaction ended and expired between the list and describe requests. */
const unknownTransactionErrorCode = 105;

/**
 * Parses each transaction's ID, producer and partitions from a `DescribeTransactions` response:
 * `{"transactionStates":[{"errorCode":0,"transactionalId":"billing-1","producerId":7,"topics":[{"topic":"payments","partitions":[1]}]}]}`
 */
export function parseCoordinatorTransactions(text: string): readonly TransactionSeenByCoordinator[] {
  return parseKafkaResponse("the open transactions", text)
    .objects("transactionStates")
    .filter((one) => one.number("errorCode") !== unknownTransactionErrorCode)
    .map((one) => {
      throwOnErrorCode(one);
      return {
        name: one.text("transactionalId"),
        producerId: one.count("producerId"),
        partitions: new Set(
          one
            .objects("topics")
            .flatMap((own) =>
              own.numbers("partitions").map((index) => formatPartitionName({ topic: own.text("topic"), index })),
            ),
        ),
      };
    });
}

/**
 * Parses a `ListTransactions` response for finished transactions into a map from producer ID to transactional ID. A
 * coordinator remembers a producer for days after its last transaction. Sample:
 * `{"errorCode":0,"transactionStates":[{"transactionalId":"billing-1","producerId":7}]}`
 */
export function parseIdleProducers(text: string): ReadonlyMap<number, string> {
  const states = parseKafkaResponse("the producers without an open transaction", text).objects("transactionStates");
  return new Map(states.map((one) => [one.count("producerId"), one.text("transactionalId")]));
}
