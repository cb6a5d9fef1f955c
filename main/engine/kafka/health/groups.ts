import type { FindingCode, Subject } from "../../../../contract/model/health";
import type { Fact } from "../../../../contract/i18n/message";
import type { Detection, HealthRule } from "../../engine";
import { behindMs, isLeftAlone, progressOf, standingStill, type Group, type Read } from "../groups";
import type { KafkaSnapshot } from "../snapshot";
import { firstOf } from "../told";
import { hangingByPartition, mayHang, type OpenTransaction } from "../transactions";

type Rule = HealthRule<KafkaSnapshot>;
type Facts = Readonly<Record<string, Fact>>;

const behindWatchMs = 300_000;
/**
 * The minimum time without commits before a group counts as stalled. Consumers commit every five seconds by default.
 */
const stillSeconds = 30;

/** Health rules that detect stalled, blocked or lagging consumers. */
export const groupRules: readonly Rule[] = [
  {
    code: "kafka/TransactionHangs",
    level: "degraded",
    explains: ["kafka/GroupHeldBack"],
    find: ({ transactions }) => [
      ...[...hangingByPartition(transactions).values()].map(([first]) => seenOf(first, first.name)),
      ...mayHang(transactions).map(([one, cannotTell]) => ({ ...seenOf(one, String(one.producerId)), cannotTell })),
    ],
  },
  ofGroups("kafka/GroupHeldBack", (group, snapshot) =>
    stillFacts(
      group,
      standingStill(group).filter((one) => isHeldBack(snapshot, one)),
    ),
  ),
  ofGroups("kafka/GroupStandsStill", (group, snapshot) =>
    stillFacts(
      group,
      standingStill(group).filter((one) => !isHeldBack(snapshot, one)),
    ),
  ),
  ofGroups("kafka/GroupLeftAlone", (group) => {
    if (!isLeftAlone(group) || group.since === null || group.since.seconds < stillSeconds) return null;
    return { waiting: progressOf(group)?.waiting ?? 0, forMs: Math.round(group.since.seconds * 1000) };
  }),
  ofGroups("kafka/GroupFallsBehind", (group) => {
    const progress = progressOf(group);
    const behind = behindMs(group);
    if (progress === null || behind === null || behind < behindWatchMs) return null;
    const { read, waiting, waitingBefore } = progress;
    return read > 0 && waiting > waitingBefore ? { waiting, behindMs: Math.round(behind) } : null;
  }),
];

function seenOf({ partition, leader, startOffset, evidence }: OpenTransaction, name: string): Detection {
  return {
    subject: { kind: "object", object: partition, member: leader },
    facts: { partition, name, startOffset },
    evidence: [evidence],
  };
}

function ofGroups(code: FindingCode, judge: (group: Group, snapshot: KafkaSnapshot) => Facts | null): Rule {
  return {
    code,
    level: "watch",
    find: (snapshot) =>
      snapshot.groups.flatMap((group) => {
        const facts = judge(group, snapshot);
        const subject: Subject = { kind: "object", object: group.name, member: group.keptBy };
        return facts === null ? [] : [{ subject, facts: { group: group.name, ...facts }, evidence: [group.evidence] }];
      }),
  };
}

function stillFacts({ since }: Group, still: readonly Read[]): Facts | null {
  if (still.length === 0 || since === null || since.seconds < stillSeconds) return null;
  return {
    partitions: firstOf(still.map(({ partition }) => partition)),
    waiting: still.reduce((sum, { waiting }) => sum + waiting, 0),
    forMs: Math.round(since.seconds * 1000),
  };
}

/**
 * Returns true if the group has consumed up to the start of an open transaction, which is where a `read_committed`
 * consumer stops.
 */
function isHeldBack({ transactions }: KafkaSnapshot, { partition, at }: Read): boolean {
  return transactions.some((one) => one.partition === partition && one.startOffset === at);
}
