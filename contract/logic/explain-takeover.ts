import type { EventHistory } from "../model/history/event-history";
import type { RunRecord } from "../model/recovery";
import {
  listFindingSpans,
  listMatchedLogLineEvents,
  listLeaderChanges,
  type TimelineEvent,
  type MatchedLogLineEvent,
  type LeaderChangeEvent,
} from "./timeline";
import { hasRoleTrait } from "./traits";

/** The reasons for a failover, as far as the event history records them. */
export interface TakeoverExplanation {
  /**
   * The findings, log lines and recovery runs that led up to the leader change, in time order. Repeated findings and
   * log lines appear once.
   */
  readonly steps: readonly TimelineEvent[];
  /** The first log line in which another server reports losing the old leader; null if there is no such line. */
  readonly noticed: MatchedLogLineEvent | null;
  /** True if this computer was running a recovery on the cluster when the leader changed. */
  readonly isFromHere: boolean;
}

/** How far back to search for the cause of a leader change. In a large fleet, polls can be minutes apart. */
const causeLookbackMs = 5 * 60_000;
/**
 * The longest expected delay between an event, such as the end of a recovery run, and the poll that shows its effect.
 */
const maxPollDelayMs = 60_000;
/** The longest expected delay between a poll observing a change and the server writing that change to its log. */
export const maxLogWriteDelayMs = 5_000;

/** Collects the events that led up to a leader change. Events that belong to an earlier leader change are excluded. */
export function explainTakeover(
  takeover: LeaderChangeEvent,
  history: Pick<EventHistory, "episodes">,
  runs: readonly RunRecord[],
): TakeoverExplanation {
  const untilMs = takeover.fromMs;
  const endedMs = takeover.unwatchedFromMs ?? untilMs - (takeover.before?.gapMs ?? 0);
  const afterMs = Math.max(
    endedMs - causeLookbackMs,
    ...listLeaderChanges(history)
      .map(({ fromMs }) => fromMs)
      .filter((atMs) => atMs < endedMs),
  );
  const isAround = ({ fromMs }: { readonly fromMs: number }): boolean => fromMs > afterMs && fromMs <= untilMs;
  const lines = listMatchedLogLineEvents(history).filter(isAround);
  const found = listFindingSpans(history).filter(isAround);
  const own = runs.filter(
    ({ state, approvedAt, endedAt }) =>
      state !== "refused" && approvedAt <= untilMs && (endedAt ?? untilMs) >= untilMs - maxPollDelayMs,
  );
  const steps: TimelineEvent[] = [
    ...pickFirstPerKind(found, ({ finding }) => finding.code).map((course): TimelineEvent => ({
      kind: "finding",
      ...course,
    })),
    ...pickFirstPerKind(lines, ({ code }) => code),
    ...own.map((run): TimelineEvent => ({ kind: "run", fromMs: run.approvedAt, run })),
  ];
  return {
    steps: steps.sort((one, other) => one.fromMs - other.fromMs),
    noticed: findFirstDetection(takeover, history, afterMs, endedMs),
    isFromHere: own.length > 0,
  };
}

/**
 * Finds the first log line in which another server notices that the leader is gone. Lines written around the time the
 * leader stopped are preferred, because an unrelated follower restart may have logged the same text earlier.
 */
function findFirstDetection(
  takeover: LeaderChangeEvent,
  history: Pick<EventHistory, "episodes">,
  afterMs: number,
  endedMs: number,
): MatchedLogLineEvent | null {
  const old = takeover.before?.member;
  const lines = listMatchedLogLineEvents(history).filter(
    ({ member, noticesLoss, fromMs }) =>
      noticesLoss === true && member !== old && fromMs > afterMs && fromMs <= takeover.fromMs + maxLogWriteDelayMs,
  );
  const led = history.episodes.findLast(
    ({ told, fromMs }) =>
      told.kind === "role" && told.member === old && hasRoleTrait(told, "leads") && fromMs < endedMs,
  );
  const nearMs = Math.max(endedMs - maxPollDelayMs, led?.fromMs ?? afterMs);
  return lines.find(({ fromMs }) => fromMs >= nearMs) ?? lines[0] ?? null;
}

function pickFirstPerKind<T>(all: readonly T[], getKind: (one: T) => string): readonly T[] {
  return all.filter((one, at) => all.findIndex((other) => getKind(other) === getKind(one)) === at);
}
