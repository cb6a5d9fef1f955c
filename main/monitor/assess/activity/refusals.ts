// Decides whether a server has begun to refuse logins, writes or other requests at a rate that no health check or chance explains.
// None counts as a failing request: a login is no request, and applications also rely on duplicate keys and conflicts.
import { rankBy } from "../../../../contract/logic/activity";
import { usualFailureFactor } from "../../../../contract/logic/failure-rate";
import type { ActivitySpan } from "../../../../contract/model/activity";
import { getCountPerSecond, getRefusedLoginsPerSecond, getShare, type Calm } from "./calm";

export interface Refusals {
  readonly perSecond: number;
  /** The rate before the onset. An open finding keeps it, because its own steps join the calm. */
  readonly calmPerSecond: number;
  readonly sinceMs: number;
  /** The most frequent error of refused writes. */
  readonly error?: string;
}

/** Returns null if the span has too few of them. `rateShare` lowers the rate that is needed. */
export type RefusalMeasure = (
  span: ActivitySpan,
  open: Refusals | undefined,
  rateShare: number,
) => Omit<Refusals, "sinceMs"> | null;

/** Single steps vary by chance, so only the whole minute needs the full rate. */
export const stepRateShare = 0.5;
/** Some health checks log in without a password, every few seconds. */
const minLoginsPerSecond = 1;
const minOfKinds = { perSecond: 3, share: 0.1 };

function hasRisen(now: number, usual: number, least: number, rateShare: number): boolean {
  return now >= rateShare * Math.max(least, usual * usualFailureFactor);
}

export function measureLogins(calm: Calm): RefusalMeasure {
  return (span, open, rateShare) => {
    const perSecond = getRefusedLoginsPerSecond(span);
    const calmPerSecond = open?.calmPerSecond ?? calm.refusedLoginsPerSecond;
    if (perSecond === null || calmPerSecond === null) return null;
    return hasRisen(perSecond, calmPerSecond, minLoginsPerSecond, rateShare) ? { perSecond, calmPerSecond } : null;
  };
}

/** A busier hour has more conflicts too, so their share must have risen as well as their rate. */
export function measureKinds(calm: Calm, kinds: readonly string[]): RefusalMeasure {
  const listRefused = ({ failures }: ActivitySpan) => (failures ?? []).filter(({ kind }) => kinds.includes(kind));
  return (span, open, rateShare) => {
    const refused = listRefused(span);
    const [main] = rankBy(refused, ({ count }) => count);
    if (main === undefined) return null;
    const usual = listRefused(calm.total);
    const perSecond = getCountPerSecond(span, refused);
    const calmPerSecond = open?.calmPerSecond ?? getCountPerSecond(calm.total, usual);
    const calmShare = open === undefined ? getShare(calm.total, usual) : 0;
    const isLarge = hasRisen(getShare(span, refused), calmShare, minOfKinds.share, rateShare);
    return isLarge && hasRisen(perSecond, calmPerSecond, minOfKinds.perSecond, rateShare)
      ? { perSecond, calmPerSecond, error: main.kind }
      : null;
  };
}
