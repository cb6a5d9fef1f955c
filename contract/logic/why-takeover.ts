import type { Past } from "../model/past";
import type { RunRecord } from "../model/recovery";
import { coursesOf, loggedIn, takeovers, type Happening, type Logged, type Takeover } from "./story";
import { isLeading } from "./topology-of";

/** The reasons for a failover, as far as the event history records them. */
export interface WhyTakeover {
  /** The findings, log lines and runs leading up to the takeover, in time order, with only the first of each kind. */
  readonly steps: readonly Happening[];
  /** The first log line in which a member other than the old leader detects the loss; null if no log shows it. */
  readonly noticed: Logged | null;
  /** Whether a recovery started from this computer was running. */
  readonly isFromHere: boolean;
}

/** A cause precedes the poll that shows its effect, and polls of a large fleet can be minutes apart. */
const beforeMs = 5 * 60_000;
/** A run may finish before the next poll shows its effect. */
const readWithinMs = 60_000;
/** A server may log an action after a poll has already observed it. */
export const writtenWithinMs = 5_000;

/** Collects the events that explain a takeover, excluding those that belong to an earlier takeover. */
export function whyTakeover(takeover: Takeover, past: Pick<Past, "episodes">, runs: readonly RunRecord[]): WhyTakeover {
  const untilMs = takeover.fromMs;
  const endedMs = takeover.unwatchedFromMs ?? untilMs - (takeover.before?.gapMs ?? 0);
  const afterMs = Math.max(
    endedMs - beforeMs,
    ...takeovers(past)
      .map(({ fromMs }) => fromMs)
      .filter((atMs) => atMs < endedMs),
  );
  const isAround = ({ fromMs }: { readonly fromMs: number }): boolean => fromMs > afterMs && fromMs <= untilMs;
  const lines = loggedIn(past).filter(isAround);
  const found = coursesOf(past).filter(isAround);
  const own = runs.filter(
    ({ state, approvedAt, endedAt }) =>
      state !== "refused" && approvedAt <= untilMs && (endedAt ?? untilMs) >= untilMs - readWithinMs,
  );
  const steps: Happening[] = [
    ...firstOfEach(found, ({ finding }) => finding.code).map((course): Happening => ({ kind: "finding", ...course })),
    ...firstOfEach(lines, ({ code }) => code),
    ...own.map((run): Happening => ({ kind: "run", fromMs: run.approvedAt, run })),
  ];
  return {
    steps: steps.sort((one, other) => one.fromMs - other.fromMs),
    noticed: whoNoticed(takeover, past, afterMs, endedMs),
    isFromHere: own.length > 0,
  };
}

/**
 * Prefers a line close to the time at which the old leader stopped, because the restart of a follower minutes earlier
 * produces the same line.
 */
function whoNoticed(takeover: Takeover, past: Pick<Past, "episodes">, afterMs: number, endedMs: number): Logged | null {
  const old = takeover.before?.member;
  const lines = loggedIn(past).filter(
    ({ member, noticesLoss, fromMs }) =>
      noticesLoss === true && member !== old && fromMs > afterMs && fromMs <= takeover.fromMs + writtenWithinMs,
  );
  const led = past.episodes.findLast(
    ({ told, fromMs }) => told.kind === "role" && told.member === old && isLeading(told.role) && fromMs < endedMs,
  );
  const nearMs = Math.max(endedMs - readWithinMs, led?.fromMs ?? afterMs);
  return lines.find(({ fromMs }) => fromMs >= nearMs) ?? lines[0] ?? null;
}

function firstOfEach<T>(all: readonly T[], kindOf: (one: T) => string): readonly T[] {
  return all.filter((one, at) => all.findIndex((other) => kindOf(other) === kindOf(one)) === at);
}
