import type { Past } from "../model/past";
import type { RunRecord } from "../model/recovery";
import { coursesOf, loggedIn, takeovers, type Happening, type Logged, type Takeover } from "./story";
import { isLeading } from "./topology-of";

/** Why a cluster failed over, as far as it was kept. */
export interface WhyTakeover {
  /** What was found, written and done around it, of each kind the first, in its order. */
  readonly steps: readonly Happening[];
  /** The first line in which another member than the old leader misses somebody; null where no log tells. */
  readonly noticed: Logged | null;
  /** Whether a recovery of this desktop was under way. */
  readonly isFromHere: boolean;
}

/** A cause lies before the reading that showed its effect, and a large fleet is read minutes apart. */
const beforeMs = 5 * 60_000;
/** A run may be over before the next reading shows what it did. */
const readWithinMs = 60_000;
/** A server may write what it did after it was seen to have done it. */
export const writtenWithinMs = 5_000;

/** Pure. What explains an earlier takeover does not explain this one. */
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

/** The same line is written of a follower that was restarted minutes before: one near the end of the old leader goes first. */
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
