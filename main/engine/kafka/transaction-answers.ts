import { answered, deleted, nameOfPartition, notLeader, refuse } from "./answers";

/** A transaction as the leader of one partition knows it, which is not told how it ends until somebody writes that there. */
export interface OpenWrite {
  readonly topic: string;
  readonly index: number;
  readonly producerId: number;
  readonly producerEpoch: number;
  /** Of the coordinator that wrote the last end; -1 where none did yet. */
  readonly coordinatorEpoch: number;
  readonly startOffset: number;
  /** By the clock of the producer. */
  readonly lastWrittenAt: number;
}

/** `DescribeProducers`: `{"topics":[{"name":"payments","partitions":[{"errorCode":0,"activeProducers":[{"producerId":7,"currentTxnStartOffset":42,…}]}]}]}` */
export function parseOpenWrites(text: string): readonly OpenWrite[] {
  return answered("the open transactions of the partitions", text)
    .objects("topics")
    .flatMap((topic) =>
      topic.objects("partitions").flatMap((partition) => {
        // Where it has another leader by now, that one tells of it.
        if ([notLeader, deleted].includes(partition.number("errorCode"))) return [];
        refuse(partition);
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

/** A transaction as its coordinator knows it. */
export interface Transaction {
  readonly name: string;
  readonly producerId: number;
  /** By `topic-index`. */
  readonly partitions: ReadonlySet<string>;
}

/** `TRANSACTIONAL_ID_NOT_FOUND`: it ended between two questions, and was forgotten. */
const forgotten = 105;

/** `DescribeTransactions`: `{"transactionStates":[{"errorCode":0,"transactionalId":"billing-1","producerId":7,"topics":[{"topic":"payments","partitions":[1]}]}]}` */
export function parseTransactions(text: string): readonly Transaction[] {
  return answered("the transactions that have not ended", text)
    .objects("transactionStates")
    .filter((one) => one.number("errorCode") !== forgotten)
    .map((one) => {
      refuse(one);
      return {
        name: one.text("transactionalId"),
        producerId: one.count("producerId"),
        partitions: new Set(
          one
            .objects("topics")
            .flatMap((own) =>
              own.numbers("partitions").map((index) => nameOfPartition({ topic: own.text("topic"), index })),
            ),
        ),
      };
    });
}

/**
 * `ListTransactions` of those that have ended: `{"errorCode":0,"transactionStates":[{"transactionalId":"billing-1","producerId":7}]}`. A coordinator
 * remembers a producer for days after that. Gives its name by its number.
 */
export function parseIdleProducers(text: string): ReadonlyMap<number, string> {
  const told = answered("the producers without an open transaction", text).objects("transactionStates");
  return new Map(told.map((one) => [one.count("producerId"), one.text("transactionalId")]));
}
