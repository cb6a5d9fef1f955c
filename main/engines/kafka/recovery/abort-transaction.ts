import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { RecoveryAction, Step } from "../../api/recovery";
import { emptyRecoveryPlan } from "../../shared/process/member-process";
import { buildKafkaRequest } from "../settings";
import { findServer, findBrokerProbeError, type KafkaSnapshot, type KafkaServer } from "../snapshot";
import { formatTruncatedList } from "../model/name-lists";
import { groupHangingTransactions, type HangingTransaction, type OpenTransaction } from "../model/transactions";
import { conditions } from "./conditions";
import { mergePartialRecoveryPlans, stateEffect } from "../../api/plan-parts";

const abortTimeoutMs = 30_000;

/**
 * Writes an abort marker to one partition for a transaction that its coordinator will never complete. This unblocks
 * `read_committed` consumers.
 */
export const abortTransaction: RecoveryAction<KafkaSnapshot> = {
  action: "kafka/abort-transaction",
  traits: ["acts-on-row"],
  baseEffect: "possible-loss",
  answers: ["kafka/TransactionHangs"],
  verifyWithinMs: 60_000,

  blockers: ({ transactions, servers }) =>
    transactions.length > 0
      ? []
      : [findBrokerProbeError(servers, ({ openWrites }) => openWrites) ?? createMessage("kafka/none-open")],
  targets: ({ transactions }) => {
    const hanging = groupHangingTransactions(transactions);
    return [...new Map(transactions.map((one) => [one.partition, one]))].map(([target, open]) => ({
      target,
      blockers: hanging.has(target) ? [] : listBlockers(open),
    }));
  },

  plan: (snapshot, target) => {
    const hanging = groupHangingTransactions(snapshot.transactions).get(target);
    const leader = findServer(snapshot, hanging?.[0].leader ?? "");
    if (hanging === undefined || leader === null) return emptyRecoveryPlan;
    const aborted = hanging.map(({ partition, startOffset, heldBack }) =>
      heldBack === null
        ? createMessage("kafka/warning.aborts-some", { partition, startOffset })
        : createMessage("kafka/warning.aborts", { partition, startOffset, heldBack }),
    );
    return mergePartialRecoveryPlans(stateEffect("possible-loss", ...aborted), {
      steps: hanging.map((one) => buildAbortStep(leader, one)),
      warnings: hanging.flatMap(({ partition, name, groups }) => [
        ...(groups.length === 0
          ? []
          : [createWarning("kafka/warning.groups-wait", [], { partition, groups: formatTruncatedList(groups) })]),
        createWarning("kafka/warning.producer-may-write", ["work-ended now"], { partition, name }),
      ]),
      assumptions: [
        conditions.serves(leader.member),
        ...hanging.map((one) => conditions.transactionHangs(getTransactionKey(one))),
      ],
      goal: hanging.map((one) => conditions.transactionEnded(getTransactionKey(one))),
    });
  },
};

function listBlockers({ memberState, partition }: OpenTransaction): readonly Message[] {
  if (memberState.kind === "unsettled") return [memberState.reason];
  return memberState.kind === "open"
    ? [createMessage("kafka/transaction-open", { partition, name: memberState.name })]
    : [];
}

/** Returns the fields that distinguish this transaction from a later one by the same producer. */
const getTransactionKey = ({ partition, producerId, startOffset }: HangingTransaction) => ({
  partition,
  producerId,
  startOffset,
});

function buildAbortStep(leader: KafkaServer, transaction: HangingTransaction): Step {
  const { topic, index, partition, producerId, producerEpoch, coordinatorEpoch, startOffset } = transaction;
  const marker = {
    producerId,
    producerEpoch,
    transactionResult: false,
    topics: [{ name: topic, partitionIndexes: [index] }],
    // A coordinator epoch of -1 means that the partition has no earlier transaction marker. Send 0 instead, because the
    // broker then accepts any epoch.
    coordinatorEpoch: Math.max(0, coordinatorEpoch),
  };
  return {
    title: createMessage("kafka/step.abort-transaction", { partition, startOffset, producerId: String(producerId) }),
    node: leader.node,
    effect: buildKafkaRequest(leader.memberConfig, { request: "WriteTxnMarkers", body: { markers: [marker] } }),
    changes: true,
    deadlineMs: abortTimeoutMs,
    preconditions: [conditions.transactionHangs(getTransactionKey(transaction))],
    postconditions: [conditions.transactionEnded(getTransactionKey(transaction))],
    undo: { kind: "none", reason: createMessage("kafka/no-undo.aborted") },
  };
}
