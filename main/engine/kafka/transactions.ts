import type { EvidenceId } from "../../../contract/model/figure";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { Reading } from "../../probe/probe";
import type { MemberReadings } from "../engine";
import { nameOfPartition } from "./answers";
import type { JudgedPartition } from "./partitions";
import type { KafkaProbes } from "./probes";
import type { kafkaSettings } from "./settings";
import type { OpenWrite } from "./transaction-answers";

/** A transaction that has not ended in one partition. Until it has, nothing from its first message on is given to those who read committed messages. */
export interface OpenTransaction extends OpenWrite {
  readonly partition: string;
  readonly leader: string;
  /** By the clocks of this desktop and of the producer, so nothing is decided by it. */
  readonly idleMs: number;
  /** It was open at the look before. */
  readonly isLasting: boolean;
  /** From its first message on; null where the partition's end is not known. */
  readonly heldBack: number | null;
  /** Consumer groups that have read up to it and no further. */
  readonly groups: readonly string[];
  readonly standing: Standing;
  readonly evidence: EvidenceId;
}

type Standing =
  /** Its coordinator knows it, and ends it when its producer says so, or after its time. */
  | { readonly kind: "open"; readonly name: string }
  /** Its coordinator knows the producer, and nothing of a transaction there: nobody will ever end it. */
  | { readonly kind: "hanging"; readonly name: string }
  | { readonly kind: "unsettled"; readonly reason: Sentence };

type Readings = MemberReadings<typeof kafkaSettings, KafkaProbes>;
type Look = readonly Pick<Readings, "site" | "readings">[];

const coordinators = "__transaction_state";

/** Pure. `inService`: the brokers that may coordinate, and `members` those of them that are in the inventory; null and all where that is not known. */
export function openTransactionsIn(
  members: readonly Readings[],
  inService: ReadonlySet<number> | null,
  partitions: readonly JudgedPartition[],
): readonly OpenTransaction[] {
  if (!members.some(({ readings: { openWrites } }) => openWrites.kind === "value" && openWrites.value.length > 0))
    return [];
  const before = members.flatMap(({ site, previous }) =>
    previous === undefined ? [] : [{ site, readings: previous }],
  );
  const unsettled = whyUnsettled(members, inService, partitions);
  return members
    .flatMap(({ site, readings }) =>
      readings.openWrites.kind !== "value"
        ? []
        : readings.openWrites.value.map((write): OpenTransaction => {
            const partition = nameOfPartition(write);
            const { id, takenAt } = readings.openWrites.evidence;
            const end = readings.ends.kind === "value" ? readings.ends.value.get(partition) : undefined;
            const isLasting = before.some((one) => isAmong(one.readings.openWrites, write));
            const known = nameWhereOpen(members, write);
            return {
              ...write,
              partition,
              leader: site.member,
              idleMs: Math.max(0, takenAt - write.lastWrittenAt),
              isLasting,
              heldBack: end === undefined ? null : Math.max(0, end - write.startOffset),
              groups: groupsAt(members, partition, write.startOffset),
              standing:
                known !== null
                  ? { kind: "open", name: known }
                  : unsettled !== null
                    ? { kind: "unsettled", reason: unsettled }
                    : whereNotOpen(members, isLasting ? before : [], write),
              evidence: id,
            };
          }),
    )
    .sort((one, other) => one.partition.localeCompare(other.partition) || one.startOffset - other.startOffset);
}

/** Another one of the same producer begins at another offset. */
function isAmong(openWrites: Reading<readonly OpenWrite[]>, write: OpenWrite): boolean {
  return (
    openWrites.kind === "value" &&
    openWrites.value.some(
      (one) =>
        nameOfPartition(one) === nameOfPartition(write) &&
        one.producerId === write.producerId &&
        one.startOffset === write.startOffset,
    )
  );
}

/** As its coordinator knows it, which will end it. */
function nameWhereOpen(look: Look, write: OpenWrite): string | null {
  const partition = nameOfPartition(write);
  const [known] = look.flatMap(({ readings: { transactions } }) =>
    (transactions.kind === "value" ? transactions.value : []).filter(
      ({ producerId, partitions }) => producerId === write.producerId && partitions.has(partition),
    ),
  );
  return known?.name ?? null;
}

/**
 * Partition and coordinator are asked at the same moment, and a transaction may begin or end between the two answers. It hangs where the same one is
 * open at two looks, and at both a coordinator shows its producer without it.
 */
function whereNotOpen(now: Look, before: Look, write: OpenWrite): Standing {
  const name = nameWhereIdle(now, write);
  // What this login may not describe a coordinator leaves out without a word.
  const { producerId } = write;
  if (name === null)
    return { kind: "unsettled", reason: sentence("kafka/producer-untold", { producerId: String(producerId) }) };
  const wasIdle = nameWhereOpen(before, write) === null && nameWhereIdle(before, write) !== null;
  return wasIdle ? { kind: "hanging", name } : { kind: "unsettled", reason: sentence("kafka/needs-two-readings") };
}

/** The name of the producer where a coordinator shows it without an open transaction, or with one that is not in this partition. */
function nameWhereIdle(look: Look, { producerId, topic }: OpenWrite): string | null {
  for (const { readings } of look) {
    const { transactions, idleProducers, layout } = readings;
    const idle = idleProducers.kind === "value" ? idleProducers.value.get(producerId) : undefined;
    if (idle !== undefined) return idle;
    const other = transactions.kind === "value" && transactions.value.find((one) => one.producerId === producerId);
    // Partitions of topics that this login may not describe are left out of it too.
    const maySee = layout.kind === "value" && layout.value.partitions.some((one) => one.topic === topic);
    if (other && maySee) return other.name;
  }
  return null;
}

/** Why a transaction that no coordinator told of may be known to one all the same. */
function whyUnsettled(
  members: readonly Readings[],
  inService: ReadonlySet<number> | null,
  partitions: readonly JudgedPartition[],
): Sentence | null {
  if (inService === null) return sentence("kafka/partitions-untold");
  if (partitions.some(({ topic, leader }) => topic === coordinators && leader < 0))
    return sentence("kafka/coordinators-leaderless");
  const told = new Set(
    members.flatMap(({ site, readings: { transactions, idleProducers } }) =>
      transactions.kind === "value" && idleProducers.kind === "value" ? [site.settings.nodeId] : [],
    ),
  );
  const unread = [...inService].filter((id) => !told.has(id));
  if (unread.length === 0) return null;
  const name = (id: number): string =>
    members.find(({ site }) => site.settings.nodeId === id)?.site.member ?? String(id);
  return sentence("kafka/coordinators-unread", { members: unread.map(name).join(", ") });
}

function groupsAt(members: readonly Readings[], partition: string, offset: number): readonly string[] {
  return members
    .flatMap(({ readings: { committed } }) => (committed.kind === "value" ? [...committed.value] : []))
    .filter(([, offsets]) => offsets?.get(partition) === offset)
    .map(([group]) => group)
    .sort();
}

/** One that nobody will ever end. */
export interface HangingTransaction extends OpenTransaction {
  readonly name: string;
}

/** By partition. */
export function hangingByPartition(
  transactions: readonly OpenTransaction[],
): ReadonlyMap<string, readonly [HangingTransaction, ...HangingTransaction[]]> {
  const hanging = new Map<string, [HangingTransaction, ...HangingTransaction[]]>();
  for (const one of transactions) {
    if (one.standing.kind !== "hanging") continue;
    const named = { ...one, name: one.standing.name };
    const known = hanging.get(one.partition);
    if (known === undefined) hanging.set(one.partition, [named]);
    else known.push(named);
  }
  return hanging;
}

/** Of each partition where none is known to hang, one that stays open and that no coordinator owns to; with why that is all that can be told. */
export function mayHang(transactions: readonly OpenTransaction[]): readonly (readonly [OpenTransaction, Sentence])[] {
  const hanging = hangingByPartition(transactions);
  const doubts = new Map<string, readonly [OpenTransaction, Sentence]>();
  for (const one of transactions) {
    const { partition, standing, isLasting } = one;
    if (isLasting && standing.kind === "unsettled" && !hanging.has(partition) && !doubts.has(partition))
      doubts.set(partition, [one, standing.reason]);
  }
  return [...doubts.values()];
}
