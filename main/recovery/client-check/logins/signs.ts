// Collects the signs of refused logins from a leader's counter or log.
import type { ClientAccess, LoginRefusal } from "../../../../contract/model/client-access";
import type { LogExcerpt } from "../../../engines/api/investigation";
import { isAnythingLost, type Loss, type Traffic } from "../clientele";
import { minRefusals, type LoginSigns } from "./judge";
import { testLoginUser } from "../../../remote/probe/probe";

interface CountedRefusals {
  readonly atMs: number;
  readonly count: number;
}

export interface LoginPoll {
  readonly access: ClientAccess;
  readonly now: Traffic;
  readonly loss: Loss;
  readonly isReported: boolean;
  readonly isReplicationBroken: boolean;
}

const recentMs = 30_000;
const burstMs = 9_000;
const persistence = { count: 10, times: 4 };
const keptMs = 4 * recentMs;
/** Reading a log starts a process on the host, so the pause doubles while nothing is reported. */
const logPausesMs = { least: 5_000, reported: 10_000, most: 10 * 60_000 };

export function followLogins(readLog: () => Promise<LogExcerpt>): (poll: LoginPoll) => Promise<LoginSigns> {
  let counted: readonly CountedRefusals[] = [];
  let lastCount: number | undefined;
  let logged: readonly LoginRefusal[] | null = null;
  let readAtMs: number | null = null;
  let pauseMs = logPausesMs.least;
  let lostAtMs: number | null = null;

  function noteCount({ refusedCount }: ClientAccess, atMs: number): void {
    const count = refusedCount === undefined || lastCount === undefined ? 0 : refusedCount - lastCount;
    counted = [...counted, { atMs, count }].filter((one) => one.count > 0 && atMs - one.atMs < keptMs);
    lastCount = refusedCount;
  }

  function isLogDue({ access, now, loss, isReported }: LoginPoll): boolean {
    if (now.requestsPerSecond === null || access.refusedCount === 0) return false;
    if (readAtMs === null && !loss.isServing) return true;
    const hasRefused = counted.length > 0;
    const isSuspect =
      access.refusedCount === undefined
        ? isAnythingLost(loss)
        : hasRefused && (isAnythingLost(loss) || !loss.isServing);
    return (
      (isSuspect || isReported) &&
      Math.abs(now.atMs - (readAtMs ?? -Infinity)) >= (isReported ? logPausesMs.reported : pauseMs)
    );
  }

  return async (poll) => {
    const { access, now, loss, isReported } = poll;
    noteCount(access, now.atMs);
    if (isAnythingLost(loss) && lostAtMs === null) pauseMs = logPausesMs.least / 2;
    lostAtMs = isAnythingLost(loss) ? (lostAtMs ?? now.atMs) : null;
    if (access.parseRefusal !== undefined && isLogDue(poll)) {
      logged = parseRefusals(await readLog(), access.parseRefusal);
      readAtMs = now.atMs;
      pauseMs = Math.min(2 * pauseMs, logPausesMs.most);
    }
    const recent = logged?.filter(({ atMs }) => now.atMs - atMs < recentMs) ?? [];
    const all = access.refusedCount === undefined ? (logged ?? []).map(({ atMs }) => ({ atMs, count: 1 })) : counted;
    const isBurst = !isReported && isBurstOfStall(all, poll, lostAtMs);
    return {
      now,
      loss,
      advice: access.refusalAdvice,
      isReplicationBroken: poll.isReplicationBroken,
      // Depending on its settings, a server counts refusals that it does not name.
      refusals: recent.length === 0 ? null : recent,
      hasCountRisen: !isBurst && hasRisen(all, now.atMs, isReported),
    };
  };
}

function parseRefusals(
  { lines, problem }: LogExcerpt,
  parse: NonNullable<ClientAccess["parseRefusal"]>,
): readonly LoginRefusal[] | null {
  if (problem !== null) return null;
  return lines.flatMap(({ at, text }) => {
    const refusal = parse(text);
    return refusal === null || refusal.account === testLoginUser || at === null ? [] : [{ ...refusal, atMs: at }];
  });
}

/**
 * A server that has stalled counts the logins that gave up all at once, when it serves again. A refused client keeps trying.
 * So a single burst counts only if the traffic has left with it.
 */
function isBurstOfStall(
  refusals: readonly CountedRefusals[],
  { now, loss }: LoginPoll,
  lostAtMs: number | null,
): boolean {
  const recent = refusals.filter(({ atMs }) => now.atMs - atMs < 1.5 * recentMs);
  const firstAtMs = recent[0]?.atMs ?? 0;
  const wasLostEarlier = lostAtMs !== null && firstAtMs - lostAtMs >= burstMs;
  return (loss.isServing || wasLostEarlier) && (recent.at(-1)?.atMs ?? 0) - firstAtMs < burstMs;
}

/**
 * A load balancer's checks and a stray client fail at a steady rate, also while the application stops for its own reasons.
 * Evenkeel's own connection tests count too, but are few and do not go on.
 */
function hasRisen(refusals: readonly CountedRefusals[], nowMs: number, isReported: boolean): boolean {
  const sum = (some: readonly CountedRefusals[]): number => some.reduce((total, { count }) => total + count, 0);
  const recent = refusals.filter(({ atMs }) => nowMs - atMs < recentMs);
  const earlier = refusals.filter(({ atMs }) => nowMs - atMs >= recentMs && nowMs - atMs < 2 * recentMs);
  // Some counters are read only every half minute, so the recent time alone may hold no reading.
  if (isReported) return sum(recent) + sum(earlier) >= minRefusals;
  const isPersistent = sum(recent) >= persistence.count || recent.length >= persistence.times;
  return isPersistent && sum(recent) >= minRefusals + 2 * sum(earlier);
}
