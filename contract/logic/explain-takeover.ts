import type { EventHistory } from "../model/event-history";
import type { RunRecord } from "../model/recovery";
import {
  listFindingSpans,
  listLoggedEvents,
  listTakeovers,
  type TimelineEvent,
  type LoggedEvent,
  type Takeover,
} from "./timeline";
import { isLeaderRole } from "./build-topology";

/** The reasons for a failover, as far as the event history records them. */
export interface TakeoverExplanation {
  /** The findings, log lines and runs leading up to the takeover, in time order, with only the first of each kind. */
  readonly steps: readonly TimelineEvent[];
  /** The first log line in which a member other than the old leader detects the loss; null if no log shows it. */
  readonly noticed: LoggedEvent | null;
  /** Whether a recovery started from this computer was running. */
  readonly isFromHere: boolean;
}

/** A cause precedes the poll that shows its effect, and polls of a large fleet can be minutes apart. */
const causeLookbackMs = 5 * 60_000;
/** A run may finish before the next poll shows its effect. */
const maxPollDelayMs = 60_000;
/** A server may log an action after a poll has already observed it. */
export const maxLogDelayMs = 5_000;

/** Collects the events that explain a takeover, excluding those that belong to an earlier takeover. */
export function explainTakeover(
  takeover: Takeover,
  past: Pick<EventHistory, "episodes">,
  runs: readonly RunRecord[],
): TakeoverExplanation {
  const untilMs = takeover.fromMs;
  const endedMs = takeover.unwatchedFromMs ?? untilMs - (takeover.before?.gapMs ?? 0);
  const afterMs = Math.max(
    endedMs - causeLookbackMs,
    ...listTakeovers(past)
      .map(({ fromMs }) => fromMs)
      .filter((atMs) => atMs < endedMs),
  );
  const isAround = ({ fromMs }: { readonly fromMs: number }): boolean => fromMs > afterMs && fromMs <= untilMs;
  const lines = listLoggedEvents(past).filter(isAround);
  const found = listFindingSpans(past).filter(isAround);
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
    noticed: findFirstDetection(takeover, past, afterMs, endedMs),
    isFromHere: own.length > 0,
  };
}

/**
 * Prefers a line close to the time at which the old leader stopped, because the restart of a follower minutes earlier
 * produces the same line.
 */
function findFirstDetection(
  takeover: Takeover,
  past: Pick<EventHistory, "episodes">,
  afterMs: number,
  endedMs: number,
): LoggedEvent | null {
  const old = takeover.before?.member;
  const lines = listLoggedEvents(past).filter(
    ({ member, noticesLoss, fromMs }) =>
      noticesLoss === true && member !== old && fromMs > afterMs && fromMs <= takeover.fromMs + maxLogDelayMs,
  );
  const led = past.episodes.findLast(
    ({ told, fromMs }) => told.kind === "role" && told.member === old && isLeaderRole(told.role) && fromMs < endedMs,
  );
  const nearMs = Math.max(endedMs - maxPollDelayMs, led?.fromMs ?? afterMs);
  return lines.find(({ fromMs }) => fromMs >= nearMs) ?? lines[0] ?? null;
}

function pickFirstPerKind<T>(all: readonly T[], kindOf: (one: T) => string): readonly T[] {
  return all.filter((one, at) => all.findIndex((other) => kindOf(other) === kindOf(one)) === at);
}
