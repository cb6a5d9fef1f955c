// Counts how often a group's consumers come back without committing. One reading would show such a group as empty or as stable.
import { z } from "zod";
import { computeConsumerGroupProgress, type ConsumerGroup } from "./groups";

const historySchema = z.object({
  group: z.string(),
  /** The sum of the committed offsets, and when it was first read with messages waiting. */
  offsetSum: z.number(),
  sinceMs: z.number(),
  /** 0 while the group is empty, 1 during a rebalance and 2 while it is stable. */
  phase: z.number(),
  isAway: z.boolean(),
  rejoinCount: z.number(),
  /** The readings of the members that showed a replaced consumer. They catch a return that falls between two polls. */
  replacementCount: z.number().default(0),
  rejoinedAtMs: z.number(),
  /** The returns before the last reading of the offsets. A later one may have been followed by a commit. */
  fruitlessCount: z.number(),
  committedAtMs: z.number(),
});
const memorySchema = z.object({ rejoins: z.array(historySchema) });
export type RejoinHistory = z.infer<typeof historySchema>;

const noRejoins = { isAway: false, rejoinCount: 0, replacementCount: 0, rejoinedAtMs: 0, fruitlessCount: 0 };
/** A group that has been still for three default poll intervals is stopped or stuck instead. */
const forgetAfterMs = 15 * 60_000;

/** The states between these two are steps of a rebalance, whose names depend on the group's protocol. */
function getPhase(state: string): number {
  if (state === "Empty") return 0;
  return state === "Stable" ? 2 : 1;
}

/** Returns a history for each group that has messages waiting. A commit starts it anew. */
export function trackRejoins(
  memory: unknown,
  groups: readonly ConsumerGroup[],
  states: ReadonlyMap<string, string>,
  nowMs: number,
): ReadonlyMap<string, RejoinHistory> {
  const earlier = new Map(memorySchema.safeParse(memory).data?.rejoins.map((one) => [one.group, one]));
  const histories = groups.flatMap(({ name, committed, committedAtMs, waiting, hasReplacedConsumer }) => {
    const state = states.get(name);
    // The last record of each partition may be a transaction marker, which is never consumed.
    if (state === undefined || committed === null || (waiting ?? 0) <= committed.size) return [];
    const offsetSum = [...committed.values()].reduce((sum, offset) => sum + offset, 0);
    const before = earlier.get(name);
    const phase = getPhase(state);
    if (before?.offsetSum !== offsetSum)
      return { ...noRejoins, group: name, offsetSum, sinceMs: committedAtMs, committedAtMs, phase };
    const advanced = advanceHistory(forgetOldReturns(before, nowMs), phase, nowMs);
    return committedAtMs === before.committedAtMs
      ? advanced
      : noteUnchangedOffsets(advanced, committedAtMs, hasReplacedConsumer);
  });
  // A poll that fails must not end a loop that took minutes to show.
  const read = new Set(
    groups.filter(({ name, waiting }) => waiting !== null && states.has(name)).map(({ name }) => name),
  );
  const unread = [...earlier.values()].filter(
    (one) => !read.has(one.group) && nowMs - one.rejoinedAtMs < forgetAfterMs,
  );
  return new Map([...histories, ...unread].map((one) => [one.group, one]));
}

function forgetOldReturns(history: RejoinHistory, nowMs: number): RejoinHistory {
  return nowMs - history.rejoinedAtMs < forgetAfterMs ? history : { ...history, rejoinCount: 0, replacementCount: 0 };
}

function advanceHistory(before: RejoinHistory, phase: number, nowMs: number): RejoinHistory {
  if (before.isAway && phase > before.phase)
    return { ...before, phase, isAway: false, rejoinCount: before.rejoinCount + 1, rejoinedAtMs: nowMs };
  return { ...before, phase, isAway: before.isAway || phase < before.phase };
}

/** The two counts may cover the same returns, so they are not added. */
function noteUnchangedOffsets(before: RejoinHistory, committedAtMs: number, isReplaced: boolean): RejoinHistory {
  const replacementCount = before.replacementCount + (isReplaced ? 1 : 0);
  return {
    ...before,
    committedAtMs,
    replacementCount,
    rejoinedAtMs: isReplaced ? committedAtMs : before.rejoinedAtMs,
    fruitlessCount: Math.max(before.rejoinCount, replacementCount),
  };
}

/** A loop begins with a backlog: the lag has doubled, and exceeds what the group has read meanwhile. */
export function mayBeginLoop(group: ConsumerGroup): boolean {
  const progress = computeConsumerGroupProgress(group);
  // A group that is read during a rebalance has no assignment by which to measure it.
  if (progress === null) return group.state.endsWith("Rebalance") && (group.waiting ?? 0) > 0;
  return progress.waiting > Math.max(2 * progress.waitingBefore, progress.read);
}
