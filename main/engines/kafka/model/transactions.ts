import type { EvidenceId } from "../../../../contract/model/metric";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Reading } from "../../../remote/probe/probe";
import type { MemberProbeResults } from "../../api/member";
import { formatPartitionName } from "../reading/parsers";
import type { PartitionWithIsrStatus } from "./partitions";
import type { KafkaProbes } from "../reading/probes";
import type { kafkaSettings } from "../settings";
import type { TransactionSeenByPartitionLeader } from "../reading/transaction-parsers";

/**
 * A transaction that is still open in one partition. Until it ends, `read_committed` consumers receive nothing from its
 * first offset onwards.
 */
export interface OpenTransaction extends TransactionSeenByPartitionLeader {
  readonly partition: string;
  readonly leader: string;
  /**
   * The time since the transaction's last write. It is only displayed and never used for decisions, because it compares
   * the local clock with the producer's clock.
   */
  readonly idleMs: number;
  /** True if the transaction was also open at the previous poll. */
  readonly isLasting: boolean;
  /**
   * The number of messages from the transaction's first offset to the end of the partition, or null if the end offset
   * is unknown.
   */
  readonly heldBack: number | null;
  /** The consumer groups whose committed offset is exactly the transaction's first offset. */
  readonly groups: readonly string[];
  readonly memberState: TransactionState;
  readonly evidence: EvidenceId;
}

type TransactionState =
  /** The coordinator tracks the transaction and will end it on the producer's request or after its timeout. */
  | { readonly kind: "open"; readonly name: string }
  /**
   * The coordinator knows the producer but has no transaction for this partition, so the transaction will never end.
   */
  | { readonly kind: "hanging"; readonly name: string }
  | { readonly kind: "unsettled"; readonly reason: Message };

type ServerReadings = MemberProbeResults<typeof kafkaSettings, KafkaProbes>;
type ClusterObservation = readonly Pick<ServerReadings, "memberConfig" | "readings">[];

const transactionStateTopic = "__transaction_state";

/**
 * Lists the open transactions of all partitions and classifies each as open, hanging or undetermined. A transaction
 * counts as hanging only if every active broker could be queried, because any broker could be its coordinator.
 * `inService` holds the IDs of the active brokers, or null if they are unknown.
 */
export function listOpenTransactions(
  members: readonly ServerReadings[],
  inService: ReadonlySet<number> | null,
  partitions: readonly PartitionWithIsrStatus[],
): readonly OpenTransaction[] {
  if (!members.some(({ readings: { openWrites } }) => openWrites.kind === "value" && openWrites.value.length > 0))
    return [];
  const before = members.flatMap(({ memberConfig, previous }) =>
    previous === undefined ? [] : [{ memberConfig, readings: previous }],
  );
  const unknownReason = checkCoordinatorsReadable(members, inService, partitions);
  return members
    .flatMap(({ memberConfig, readings }) =>
      readings.openWrites.kind !== "value"
        ? []
        : readings.openWrites.value.map((write): OpenTransaction => {
            const partition = formatPartitionName(write);
            const { id, takenAt } = readings.openWrites.evidence;
            const end = readings.ends.kind === "value" ? readings.ends.value.get(partition) : undefined;
            const isLasting = before.some((one) => containsTransaction(one.readings.openWrites, write));
            const known = findOpenTransactionId(members, write);
            return {
              ...write,
              partition,
              leader: memberConfig.member,
              idleMs: Math.max(0, takenAt - write.lastWrittenAt),
              isLasting,
              heldBack: end === undefined ? null : Math.max(0, end - write.startOffset),
              groups: listGroupsAtOffset(members, partition, write.startOffset),
              memberState:
                known !== null
                  ? { kind: "open", name: known }
                  : unknownReason !== null
                    ? { kind: "unsettled", reason: unknownReason }
                    : classifyUntrackedTransaction(members, isLasting ? before : [], write),
              evidence: id,
            };
          }),
    )
    .sort((one, other) => one.partition.localeCompare(other.partition) || one.startOffset - other.startOffset);
}

/** Returns true if the list of open transactions contains one with the same partition, producer ID and start offset. */
function containsTransaction(
  openWrites: Reading<readonly TransactionSeenByPartitionLeader[]>,
  write: TransactionSeenByPartitionLeader,
): boolean {
  return (
    openWrites.kind === "value" &&
    openWrites.value.some(
      (one) =>
        formatPartitionName(one) === formatPartitionName(write) &&
        one.producerId === write.producerId &&
        one.startOffset === write.startOffset,
    )
  );
}

/** Returns the transactional ID if a coordinator tracks this transaction as open, otherwise null. */
function findOpenTransactionId(
  observation: ClusterObservation,
  write: TransactionSeenByPartitionLeader,
): string | null {
  const partition = formatPartitionName(write);
  const [known] = observation.flatMap(({ readings: { transactions } }) =>
    (transactions.kind === "value" ? transactions.value : []).filter(
      ({ producerId, partitions }) => producerId === write.producerId && partitions.has(partition),
    ),
  );
  return known?.name ?? null;
}

/**
 * Classifies a transaction that is open in its partition but that no coordinator lists as open. It counts as hanging
 * if, in two consecutive polls, a coordinator knows the producer but not the transaction. One poll is not enough,
 * because the transaction may just be starting or ending.
 */
function classifyUntrackedTransaction(
  now: ClusterObservation,
  before: ClusterObservation,
  write: TransactionSeenByPartitionLeader,
): TransactionState {
  const name = findIdleTransactionId(now, write);
  // If no coordinator lists this producer, the transaction's state is unknown. It is not necessarily hanging, because
  // coordinators silently omit transactions that the Kafka user may not describe.
  const { producerId } = write;
  if (name === null)
    return { kind: "unsettled", reason: createMessage("kafka/producer-untold", { producerId: String(producerId) }) };
  const wasIdle = findOpenTransactionId(before, write) === null && findIdleTransactionId(before, write) !== null;
  return wasIdle ? { kind: "hanging", name } : { kind: "unsettled", reason: createMessage("kafka/needs-two-readings") };
}

/**
 * Looks for evidence that the coordinator is not tracking this partition's transaction. Returns the producer's
 * transactional ID if a coordinator shows the producer as idle, or as being in a transaction that excludes this
 * partition.
 */
function findIdleTransactionId(
  observation: ClusterObservation,
  { producerId, topic }: TransactionSeenByPartitionLeader,
): string | null {
  for (const { readings } of observation) {
    const { transactions, idleProducers, layout } = readings;
    const idle = idleProducers.kind === "value" ? idleProducers.value.get(producerId) : undefined;
    if (idle !== undefined) return idle;
    const other = transactions.kind === "value" && transactions.value.find((one) => one.producerId === producerId);
    // Trust the coordinator's partition list only if the Kafka user can see the topic, because the coordinator omits
    // topics that the user may not describe.
    const maySee = layout.kind === "value" && layout.value.partitions.some((one) => one.topic === topic);
    if (other && maySee) return other.name;
  }
  return null;
}

/**
 * Checks that the transaction list was read from every transaction coordinator. Returns null if so, otherwise a message
 * that explains why not.
 */
function checkCoordinatorsReadable(
  members: readonly ServerReadings[],
  inService: ReadonlySet<number> | null,
  partitions: readonly PartitionWithIsrStatus[],
): Message | null {
  if (inService === null) return createMessage("kafka/partitions-untold");
  if (partitions.some(({ topic, leader }) => topic === transactionStateTopic && leader < 0))
    return createMessage("kafka/coordinators-leaderless");
  const reportingIds = new Set(
    members.flatMap(({ memberConfig, readings: { transactions, idleProducers } }) =>
      transactions.kind === "value" && idleProducers.kind === "value" ? [memberConfig.settings.nodeId] : [],
    ),
  );
  const unknown = [...inService].filter((id) => !reportingIds.has(id));
  if (unknown.length === 0) return null;
  const name = (id: number): string =>
    members.find(({ memberConfig }) => memberConfig.settings.nodeId === id)?.memberConfig.member ?? String(id);
  return createMessage("kafka/coordinators-unread", { members: unknown.map(name).join(", ") });
}

function listGroupsAtOffset(members: readonly ServerReadings[], partition: string, offset: number): readonly string[] {
  return members
    .flatMap(({ readings: { committed } }) => (committed.kind === "value" ? [...committed.value] : []))
    .filter(([, offsets]) => offsets?.get(partition) === offset)
    .map(([group]) => group)
    .sort();
}

/** A transaction that its coordinator will never end. */
export interface HangingTransaction extends OpenTransaction {
  readonly name: string;
}

/** Groups the hanging transactions by partition. */
export function groupHangingTransactions(
  transactions: readonly OpenTransaction[],
): ReadonlyMap<string, readonly [HangingTransaction, ...HangingTransaction[]]> {
  const hanging = new Map<string, [HangingTransaction, ...HangingTransaction[]]>();
  for (const one of transactions) {
    if (one.memberState.kind !== "hanging") continue;
    const named = { ...one, name: one.memberState.name };
    const known = hanging.get(one.partition);
    if (known === undefined) hanging.set(one.partition, [named]);
    else known.push(named);
  }
  return hanging;
}

/**
 * Lists long-running transactions that may be hanging, at most one per partition, each with the reason why its state is
 * unknown. Skips partitions that have a confirmed hanging transaction.
 */
export function listPossiblyHangingTransactions(
  transactions: readonly OpenTransaction[],
): readonly (readonly [OpenTransaction, Message])[] {
  const hanging = groupHangingTransactions(transactions);
  const unconfirmed = new Map<string, readonly [OpenTransaction, Message]>();
  for (const one of transactions) {
    const { partition, memberState, isLasting } = one;
    if (isLasting && memberState.kind === "unsettled" && !hanging.has(partition) && !unconfirmed.has(partition))
      unconfirmed.set(partition, [one, memberState.reason]);
  }
  return [...unconfirmed.values()];
}
