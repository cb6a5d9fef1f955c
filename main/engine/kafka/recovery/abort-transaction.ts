import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction, Step } from "../../engine";
import { nothingToDo } from "../../shared/member-process";
import { callOf } from "../settings";
import { serverIn, whyUntold, type KafkaSnapshot, type Server } from "../snapshot";
import { firstOf } from "../told";
import { hangingByPartition, type HangingTransaction, type OpenTransaction } from "../transactions";
import { holds } from "./judges";

const abortMs = 30_000;

/**
 * Writes an abort marker to one partition for a transaction that its coordinator will never complete. This unblocks
 * `read_committed` consumers.
 */
export const abortTransaction: RecoveryAction<KafkaSnapshot> = {
  action: "kafka/abort-transaction",
  risk: "R3",
  answers: ["kafka/TransactionHangs"],
  verifyWithinMs: 60_000,

  objections: ({ transactions, servers }) =>
    transactions.length > 0 ? [] : [whyUntold(servers, ({ openWrites }) => openWrites) ?? sentence("kafka/none-open")],
  targets: ({ transactions }) => {
    const hanging = hangingByPartition(transactions);
    return [...new Map(transactions.map((one) => [one.partition, one]))].map(([target, open]) => ({
      target,
      objections: hanging.has(target) ? [] : objectionsTo(open),
    }));
  },

  plan: (snapshot, target) => {
    const hanging = hangingByPartition(snapshot.transactions).get(target);
    const leader = serverIn(snapshot, hanging?.[0].leader ?? "");
    if (hanging === undefined || leader === null) return nothingToDo;
    return {
      steps: hanging.map((one) => abortStep(leader, one)),
      warnings: hanging.flatMap(({ partition, name, startOffset, heldBack, groups }) => [
        heldBack === null
          ? sentence("kafka/warning.aborts-some", { partition, startOffset })
          : sentence("kafka/warning.aborts", { partition, startOffset, heldBack }),
        ...(groups.length === 0 ? [] : [sentence("kafka/warning.groups-wait", { partition, groups: firstOf(groups) })]),
        sentence("kafka/warning.producer-may-write", { partition, name }),
      ]),
      assumptions: [holds.serves(leader.member), ...hanging.map((one) => holds.transactionHangs(named(one)))],
      goal: hanging.map((one) => holds.transactionEnded(named(one))),
    };
  },
};

function objectionsTo({ standing, partition }: OpenTransaction): readonly Sentence[] {
  if (standing.kind === "unsettled") return [standing.reason];
  return standing.kind === "open" ? [sentence("kafka/transaction-open", { partition, name: standing.name })] : [];
}

/** Returns the fields that distinguish this transaction from a later one by the same producer. */
const named = ({ partition, producerId, startOffset }: HangingTransaction) => ({ partition, producerId, startOffset });

function abortStep(leader: Server, transaction: HangingTransaction): Step {
  const { topic, index, partition, producerId, producerEpoch, coordinatorEpoch, startOffset } = transaction;
  const marker = {
    producerId,
    producerEpoch,
    transactionResult: false,
    topics: [{ name: topic, partitionIndexes: [index] }],
    // If no marker was ever written to the partition, the broker accepts any coordinator epoch.
    coordinatorEpoch: Math.max(0, coordinatorEpoch),
  };
  return {
    title: sentence("kafka/step.abort-transaction", { partition, startOffset, producerId: String(producerId) }),
    node: leader.node,
    effect: callOf(leader.site, { request: "WriteTxnMarkers", body: { markers: [marker] } }),
    changes: true,
    deadlineMs: abortMs,
    preconditions: [holds.transactionHangs(named(transaction))],
    postconditions: [holds.transactionEnded(named(transaction))],
    undo: { kind: "none", reason: sentence("kafka/no-undo.aborted") },
  };
}
