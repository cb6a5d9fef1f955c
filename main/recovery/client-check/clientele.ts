// Who usually uses a leader, and how much. A refusal is an outage only if it takes some of that away.

export interface Traffic {
  readonly atMs: number;
  readonly requestsPerSecond: number | null;
  /** The accounts that have a session. Null if sessions are not read. */
  readonly accounts: readonly string[] | null;
}

export interface Loss {
  /** The accounts that nearly always had a session, and now have none. */
  readonly lostAccounts: readonly string[];
  readonly hasCollapsed: boolean;
  /** True if clients evidently complete requests. */
  readonly isServing: boolean;
}

const usualPeriodMs = 5 * 60_000;
const minSampleGapMs = 900;
const minUsualPolls = 3;
const regularShare = 0.8;
/** Health checks and a cluster's own manager stay below this rate. */
export const minClientRate = 2;
const collapsedShare = 0.2;

export interface Clientele {
  /** Compares the traffic with the usual. `lostAtMs` is since when some has been missing. */
  measure(now: Traffic): Loss & { readonly lostAtMs: number | null };
  /** Takes in traffic that no access problem has reduced. */
  learn(now: Traffic): void;
  /** Returns true if the missing traffic left too long ago for a refusal that begins now to be the reason. */
  isLossOld(now: Traffic): boolean;
}

export interface UsualTraffic {
  history: readonly Traffic[];
}

/** Refusals that begin later than this after clients have left are not why they left. */
const maxLossAgeMs = 60_000;

/** The usual traffic is kept while it is missing, and forgotten once it has evidently left of its own accord. */
export function followClientele(usual: UsualTraffic = { history: [] }): Clientele {
  let lostAtMs: number | null = null;
  const isLossOld = (now: Traffic): boolean => lostAtMs !== null && now.atMs - lostAtMs > maxLossAgeMs;
  return {
    isLossOld,
    measure: (now) => {
      const loss = measureLoss(usual.history, now);
      lostAtMs = isAnythingLost(loss) ? (lostAtMs ?? now.atMs) : null;
      return { ...loss, lostAtMs };
    },
    learn: (now) => {
      if (lostAtMs === null) usual.history = addTraffic(usual.history, now);
      else if (isLossOld(now)) usual.history = [now];
    },
  };
}

function addTraffic(history: readonly Traffic[], now: Traffic): readonly Traffic[] {
  // A burst of polls, as during a recovery, must not outweigh the minutes before it.
  if (Math.abs(now.atMs - (history.at(-1)?.atMs ?? -Infinity)) < minSampleGapMs) return history;
  return [...history.filter(({ atMs }) => Math.abs(now.atMs - atMs) < usualPeriodMs), now];
}

function measureLoss(history: readonly Traffic[], now: Traffic): Loss {
  const rates = history
    .flatMap(({ requestsPerSecond }) => requestsPerSecond ?? [])
    .toSorted((one, other) => one - other);
  const usualRate = rates.length < minUsualPolls ? 0 : (rates[Math.floor(rates.length / 2)] ?? 0);
  const rate = now.requestsPerSecond;
  const hasCollapsed = rate !== null && usualRate >= minClientRate && rate < usualRate * collapsedShare;
  return {
    lostAccounts: listLostAccounts(history, now),
    hasCollapsed,
    isServing: rate !== null && rate >= minClientRate && !hasCollapsed,
  };
}

export function isAnythingLost({ lostAccounts, hasCollapsed }: Loss): boolean {
  return hasCollapsed || lostAccounts.length > 0;
}

function listLostAccounts(history: readonly Traffic[], { accounts: connected }: Traffic): readonly string[] {
  if (connected === null) return [];
  const samples = history.flatMap(({ accounts }) => (accounts === null ? [] : [accounts]));
  const absent = new Set(samples.flat());
  for (const account of connected) absent.delete(account);
  return [...absent].filter((account) => {
    const sinceArrival = samples.slice(samples.findIndex((one) => one.includes(account)));
    const seenCount = sinceArrival.filter((one) => one.includes(account)).length;
    return seenCount >= minUsualPolls && seenCount >= sinceArrival.length * regularShare;
  });
}
