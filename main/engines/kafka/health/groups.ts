import type { AffectedResource } from "../../../../contract/model/health";
import { createMessage, type MessageParam } from "../../../../contract/i18n/message";
import { divideTotal } from "../../../../contract/logic/parts";
import type { Breakdown } from "../../../../contract/model/parts";
import type { Measurements } from "../../../../contract/model/thresholds";
import type { FindingGroup } from "../../api/findings";
import type { DetectedProblem } from "../../api/rules";
import { checkConsumers } from "./diagnostics/consumers";
import { checkLagSpread } from "./diagnostics/lag";
import {
  countWritten,
  estimateConsumerLagMs,
  isGroupAbandoned,
  computeConsumerGroupProgress,
  listStalledPartitions,
  type ConsumerGroup,
  type ConsumerPartitionProgress,
} from "../model/groups";
import type { KafkaSnapshot } from "../snapshot";
import { formatTruncatedList } from "../model/name-lists";
import { groupHangingTransactions, listPossiblyHangingTransactions, type OpenTransaction } from "../model/transactions";
import type { GroupFacts } from "./facts";

type FindingParams = Readonly<Record<string, MessageParam>>;

/**
 * The minimum time without commits before a group counts as stalled. Consumers commit every five seconds by default.
 */
const minStallSeconds = 30;

/** Health rules that detect stalled, blocked or lagging consumers. */
export const consumerGroupFindings = {
  "kafka/TransactionHangs": {
    level: "degraded",
    kind: "data",
    consequences: ["some-clients-refused now"],
    explains: ["kafka/GroupHeldBack"],
    checks: "states-its-cause",
    find: ({ transactions }) => [
      ...[...groupHangingTransactions(transactions).values()].map(([first]) =>
        buildTransactionDetection(first, first.name),
      ),
      ...listPossiblyHangingTransactions(transactions).map(([one, unconfirmedReason]) => ({
        ...buildTransactionDetection(one, String(one.producerId)),
        unconfirmedReason,
      })),
    ],
  },
  "kafka/GroupHeldBack": {
    level: "watch",
    consequences: ["some-clients-refused now"],
    find: defineGroupRule((group, snapshot) =>
      buildStallParams(
        group,
        listStalledPartitions(group).filter((one) => isBlockedByTransaction(snapshot, one)),
      ),
    ),
  },
  "kafka/GroupKeepsRebalancing": {
    level: "degraded",
    consequences: ["data-lost eventually"],
    checks: "states-its-cause",
    find: defineGroupRule(describeRebalanceLoop),
  },
  "kafka/GroupStandsStill": {
    level: "watch",
    consequences: [],
    checks: [checkConsumers],
    find: defineGroupRule((group, snapshot) => {
      if (describeRebalanceLoop(group, snapshot) !== null) return null;
      return buildStallParams(
        group,
        listStalledPartitions(group).filter((one) => !isBlockedByTransaction(snapshot, one)),
      );
    }),
  },
  "kafka/GroupLeftAlone": {
    level: "watch",
    consequences: [],
    find: defineGroupRule((group, snapshot) => {
      const hasReturned = (snapshot.rejoins.get(group.name)?.phase ?? 0) > 0;
      if (hasReturned || describeRebalanceLoop(group, snapshot) !== null) return null;
      if (!isGroupAbandoned(group) || group.since === null || group.since.seconds < minStallSeconds) return null;
      const waiting = computeConsumerGroupProgress(group)?.waiting ?? 0;
      const forMs = Math.round(group.since.seconds * 1000);
      const deleted = group.deleted?.count ?? 0;
      if (deleted === 0) return { waiting, forMs };
      const wording = { headline: "kafka/GroupLeftAlone.deleted", remedy: "kafka/GroupLeftAlone.deleted.remedy" };
      return { waiting: Math.max(0, waiting - deleted), deleted, forMs, ...wording };
    }),
  },
  "kafka/GroupFallsBehind": {
    level: "watch",
    thresholds: ["consumer-lag"],
    consequences: ["data-lost eventually"],
    checks: [checkLagSpread],
    find: defineGroupRule(
      (group) => {
        const progress = computeConsumerGroupProgress(group);
        const behind = estimateConsumerLagMs(group);
        if (progress === null || behind === null) return null;
        const { read, waiting, waitingBefore } = progress;
        return read > 0 && waiting > waitingBefore ? { waiting, behindMs: Math.round(behind) } : null;
      },
      ({ behindMs }) => ({ "consumer-lag": Number(behindMs) }),
    ),
  },
} satisfies FindingGroup<"kafka", KafkaSnapshot>;

/** It takes two returns without a commit, because one is a restart. */
function describeRebalanceLoop(
  { name, committedAtMs, waiting }: ConsumerGroup,
  { rejoins }: KafkaSnapshot,
): FindingParams | null {
  const history = rejoins.get(name);
  if (history === undefined || waiting === null || history.fruitlessCount < 2) return null;
  const forMs = committedAtMs - history.sinceMs;
  return forMs < minStallSeconds * 1_000 ? null : { count: history.fruitlessCount, forMs, waiting };
}

function buildTransactionDetection(
  { partition, leader, startOffset, evidence }: OpenTransaction,
  name: string,
): DetectedProblem {
  return {
    subject: { kind: "object", object: partition, member: leader },
    facts: { partition, name, startOffset },
    evidence: [evidence],
  };
}

function defineGroupRule(
  evaluate: (group: ConsumerGroup, snapshot: KafkaSnapshot) => FindingParams | null,
  measure?: (params: FindingParams) => Measurements,
) {
  return (snapshot: KafkaSnapshot): readonly DetectedProblem[] =>
    snapshot.groups.flatMap((group) => {
      const params = evaluate(group, snapshot);
      // The coordinator only reports the group, so no broker is marked.
      const subject: AffectedResource = { kind: "object", object: group.name, member: "" };
      return params === null
        ? []
        : [
            {
              subject,
              facts: { group: group.name, ...params } satisfies GroupFacts,
              evidence: [group.evidence],
              parts: [...divideHeldBack(group, snapshot), ...divideLag(group)],
              ...(measure && { measured: measure(params) }),
            },
          ];
    });
}

/** A transaction that its coordinator has not confirmed is known only by its producer's ID. */
function divideHeldBack(group: ConsumerGroup, { transactions }: KafkaSnapshot): readonly Breakdown[] {
  const parts = listStalledPartitions(group).flatMap(({ partition, at, waiting }) => {
    const open = transactions.find((one) => one.partition === partition && one.startOffset === at);
    if (open === undefined) return [];
    return { name: "name" in open.memberState ? open.memberState.name : String(open.producerId), amount: waiting };
  });
  const title = createMessage("parts/held-back", { group: group.name });
  return parts.length === 0 ? [] : [divideTotal(title, "count", parts)];
}

/** During a rebalance, no progress is known. */
function divideLag({ name, since }: ConsumerGroup): readonly Breakdown[] {
  if (since === null) return [];
  const parts = since.partitions.map((one) => ({
    name: one.partition,
    amount: one.waiting,
    note: createMessage("parts/note.flow", {
      written: countWritten(one) / since.seconds,
      read: Math.max(0, one.read) / since.seconds,
    }),
  }));
  return [divideTotal(createMessage("parts/lag", { group: name }), "count", parts)];
}

function buildStallParams(
  { since }: ConsumerGroup,
  stalled: readonly ConsumerPartitionProgress[],
): FindingParams | null {
  if (stalled.length === 0 || since === null || since.seconds < minStallSeconds) return null;
  return {
    partitions: formatTruncatedList(stalled.map(({ partition }) => partition)),
    waiting: stalled.reduce((sum, { waiting }) => sum + waiting, 0),
    forMs: Math.round(since.seconds * 1000),
  };
}

/**
 * Returns true if the group has consumed up to the start of an open transaction, which is where a `read_committed`
 * consumer stops.
 */
function isBlockedByTransaction(
  { transactions }: KafkaSnapshot,
  { partition, at }: ConsumerPartitionProgress,
): boolean {
  return transactions.some((one) => one.partition === partition && one.startOffset === at);
}
