// Moves a stopped consumer group to other offsets, with one commit that the rollback reverses.
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { sumBy } from "../../../../../contract/logic/activity";
import { groupBy } from "../../../../../contract/logic/lists";
import type { OffsetReset, PartitionLag } from "../../../../../contract/model/consumers";
import { toWarnings } from "../../../../../contract/model/warning";
import type { OffsetMove } from "../../../api/consumers";
import { mergePartialRecoveryPlans, stateEffect, type PartialRecoveryPlan } from "../../../api/plan-parts";
import type { CommandWithConditions, ConditionCheck, PlanLookup, PlannedSteps, Step } from "../../../api/recovery";
import { formatTruncatedList } from "../../model/name-lists";
import { formatPartitionName } from "../../reading/parsers";
import { buildKafkaRequest, type KafkaMemberConfig } from "../../settings";
import type { KafkaSnapshot } from "../../snapshot";
import { findGroup, isActive, measureLag, readOffsets, type Commit, type FoundGroup } from "./read-group";

/** Only partitions with a committed offset are moved, because a rollback could not take a first commit away. */
export function listMoves(
  members: readonly KafkaMemberConfig[],
  group: string,
  { to, topic }: OffsetReset,
  lookUp: PlanLookup,
): readonly OffsetMove[] | Message {
  const found = findGroup(members, group, lookUp);
  if ("code" in found) return found;
  if (isActive(found)) return createMessage("consumers/active", { group, state: found.state });
  if (found.commits.length === 0) return createMessage("consumers/nothing-committed", { group });
  const chosen = { ...found, commits: found.commits.filter((one) => topic === undefined || one.topic === topic) };
  if (topic !== undefined && chosen.commits.length === 0) {
    const topics = formatTruncatedList([...new Set(found.commits.map((one) => one.topic))]);
    return createMessage("consumers/unknown-topic", { group, topic, topics });
  }

  const partitions = measureLag(chosen, lookUp);
  const atTime = typeof to === "number" ? readOffsets(chosen, to, lookUp) : null;
  const moves = partitions.map((one) => computeMove(one, to, atTime?.get(formatPartitionName(one))));
  const unread = partitions.filter((_, at) => moves[at] === null).map(formatPartitionName);
  if (unread.length > 0) return createMessage("consumers/no-leader", { partitions: formatTruncatedList(unread) });
  const changes = moves.filter((one) => one !== null).filter((one) => one.to !== one.committed);
  return changes.length > 0 ? changes : createMessage("consumers/already-there", { group });
}

/** Messages that the retention has deleted are neither skipped nor repeated by a reset. */
function computeMove(
  partition: PartitionLag,
  position: OffsetReset["to"],
  atTime: number | undefined,
): OffsetMove | null {
  const { topic, index, committed, start, end } = partition;
  if (start === null || end === null) return null;
  const afterTime = atTime === -1 ? end : atTime;
  const to = typeof position === "number" ? afterTime : { earliest: start, latest: end }[position];
  if (to === undefined) return null;
  const skippedCount = Math.max(0, to - Math.max(committed, start));
  const repeatedCount = Math.max(0, Math.min(committed, end) - to);
  return {
    topic,
    index,
    committed,
    to,
    skippedCount,
    repeatedCount,
    wasRetained: start <= committed && committed <= end,
  };
}

export function planReset(
  snapshot: KafkaSnapshot,
  group: string,
  moves: readonly OffsetMove[],
  lookUp: PlanLookup | undefined,
): PlannedSteps {
  const found = findInSnapshot(snapshot, group, lookUp);
  if ("code" in found) return mergePartialRecoveryPlans({ blockers: [found] });
  const wanted = moves.map((one) => ({ ...one, committed: one.to }));
  const isStopped = createMessage("consumers/holds.stopped", { group });
  const origin = buildOffsetsCondition("committed", group, moves);
  const isRetained = buildOffsetsCondition("retained", group, wanted);
  const obstacle = checkStopped(found, group) ?? checkRetained(found, wanted, lookUp);
  if (obstacle !== null) return mergePartialRecoveryPlans({ blockers: [obstacle] });

  const step: Step = {
    ...buildCommit(found, group, wanted),
    title: createMessage("consumers/step.reset", { group, count: moves.length }),
    preconditions: [isStopped, origin, isRetained],
    changes: true,
    undo: {
      kind: "by",
      ...buildCommit(found, group, moves),
      title: createMessage("consumers/step.restore", { group }),
      preconditions: [
        isStopped,
        buildOffsetsCondition(
          "retained",
          group,
          moves.filter(({ wasRetained }) => wasRetained),
        ),
      ],
    },
  };
  const uncommitted = listUncommitted(snapshot, found, moves);
  return mergePartialRecoveryPlans(describeMoves(group, moves), {
    steps: [step],
    assumptions: [origin],
    goal: step.postconditions,
    warnings: toWarnings(
      [],
      uncommitted === "" ? null : createMessage("consumers/warning.uncommitted", { partitions: uncommitted }),
    ),
  });
}

/** The coordinator takes a commit without a member and a generation only while the group is empty. */
function buildCommit(
  { coordinator }: FoundGroup,
  group: string,
  commits: readonly Commit[],
): Omit<CommandWithConditions, "title" | "preconditions"> {
  const topics = groupBy(commits, ({ topic }) => topic).map((same) => ({
    name: same[0].topic,
    partitions: same.map(({ index, committed }) => ({ partitionIndex: index, committedOffset: committed })),
  }));
  return {
    node: coordinator.node,
    effect: {
      // Version 10 names topics by ID.
      ...buildKafkaRequest(coordinator, { request: "OffsetCommit", body: { groupId: group, topics }, newest: 8 }),
      essence: `OffsetCommit ${formatTruncatedList(commits.map((one) => `${formatPartitionName(one)}=${one.committed}`))}`,
    },
    deadlineMs: 30_000,
    postconditions: [buildOffsetsCondition("committed", group, commits)],
  };
}

function describeMoves(group: string, moves: readonly OffsetMove[]): PartialRecoveryPlan {
  const skippedCount = sumBy(moves, (one) => one.skippedCount);
  const repeatedCount = sumBy(moves, (one) => one.repeatedCount);
  const lines = moves.map((move) => {
    const facts = { partition: formatPartitionName(move), from: String(move.committed), to: String(move.to) };
    if (move.skippedCount > 0) return createMessage("consumers/move.skips", { ...facts, count: move.skippedCount });
    if (move.repeatedCount > 0) return createMessage("consumers/move.repeats", { ...facts, count: move.repeatedCount });
    return createMessage("consumers/move.neither", facts);
  });
  const skips = skippedCount > 0 ? createMessage("consumers/warning.skips", { group, count: skippedCount }) : null;
  const repeats =
    repeatedCount > 0 ? createMessage("consumers/warning.repeats", { group, count: repeatedCount }) : null;
  return mergePartialRecoveryPlans(stateEffect("known-loss", skips), { warnings: toWarnings([], repeats, ...lines) });
}

function listUncommitted({ partitions }: KafkaSnapshot, { commits }: FoundGroup, moves: readonly OffsetMove[]): string {
  const topics = new Set(moves.map(({ topic }) => topic));
  const committed = new Set(commits.map(formatPartitionName));
  const names = partitions.filter(({ topic }) => topics.has(topic)).map(formatPartitionName);
  return formatTruncatedList(names.filter((name) => !committed.has(name)));
}

function findInSnapshot(
  { servers }: KafkaSnapshot,
  group: string,
  lookUp: PlanLookup | undefined,
): FoundGroup | Message {
  if (lookUp === undefined) return createMessage("consumers/unread");
  return findGroup(
    servers.map(({ memberConfig }) => memberConfig),
    group,
    lookUp,
  );
}

/** The offsets are stored as `orders:0:120 orders:1:98`. A topic's name has neither a space nor a colon. */
function buildOffsetsCondition(name: "committed" | "retained", group: string, commits: readonly Commit[]): Message {
  const offsets = commits.map(({ topic, index, committed }) => `${topic}:${index}:${committed}`).join(" ");
  return createMessage(`consumers/holds.${name}`, { group, count: commits.length, offsets });
}

function parseOffsets(offsets: string): readonly Commit[] {
  return offsets
    .split(" ")
    .filter(Boolean)
    .map((one) => {
      const [topic = "", index, committed] = one.split(":");
      return { topic, index: Number(index), committed: Number(committed) };
    });
}

function checkStopped(found: FoundGroup, group: string): Message | null {
  return isActive(found) ? createMessage("consumers/active", { group, state: found.state }) : null;
}

function checkCommitted({ commits }: FoundGroup, group: string, wanted: readonly Commit[]): Message | null {
  const actual = new Map(commits.map((one) => [formatPartitionName(one), one.committed]));
  const other = wanted.find((one) => actual.get(formatPartitionName(one)) !== one.committed);
  if (other === undefined) return null;
  const partition = formatPartitionName(other);
  const facts = { group, partition, wanted: String(other.committed), actual: String(actual.get(partition) ?? "–") };
  return createMessage("consumers/other-offset", facts);
}

/** A consumer whose offset is outside its partition falls back on `auto.offset.reset`, which by default skips everything. */
function checkRetained(
  { brokers }: FoundGroup,
  commits: readonly Commit[],
  lookUp: PlanLookup | undefined,
): Message | null {
  const partitions = measureLag({ brokers, commits }, lookUp ?? (() => null));
  const unread = partitions.filter(({ start, end }) => start === null || end === null).map(formatPartitionName);
  if (unread.length > 0) return createMessage("consumers/no-leader", { partitions: formatTruncatedList(unread) });
  const outside = partitions.find(({ committed, start, end }) => committed < (start ?? 0) || committed > (end ?? 0));
  if (outside === undefined) return null;
  return createMessage("consumers/not-retained", {
    partition: formatPartitionName(outside),
    offset: String(outside.committed),
  });
}

function withGroup(
  check: (found: FoundGroup, group: string, commits: readonly Commit[], lookUp?: PlanLookup) => Message | null,
): ConditionCheck<KafkaSnapshot> {
  return (snapshot, { group, offsets = "" }, lookUp) => {
    const found = findInSnapshot(snapshot, String(group), lookUp);
    if ("code" in found) return found;
    return check(found, String(group), parseOffsets(String(offsets)), lookUp);
  };
}

export const resetConditionChecks = {
  "consumers/holds.stopped": withGroup(checkStopped),
  "consumers/holds.committed": withGroup(checkCommitted),
  "consumers/holds.retained": withGroup((found, _group, commits, lookUp) => checkRetained(found, commits, lookUp)),
};
