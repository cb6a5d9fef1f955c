// Decides whether more requests failed than in calm.
import type { Message } from "../../../../contract/i18n/message";
import { sumBy } from "../../../../contract/logic/activity";
import {
  isNotableFailureRate,
  minFailuresPerMinute,
  usualFailureFactor,
} from "../../../../contract/logic/failure-rate";
import { groupBy } from "../../../../contract/logic/lists";
import type { ActivitySpan, FailureCount } from "../../../../contract/model/activity";
import type { LogLine } from "../../../../contract/model/logs";
import { unnamedError } from "../../../engines/api/activity";
import { getRateShare } from "./slow";
import { getCountPerSecond, getFailedPerSecond, getShare, listErrors, type Calm } from "./calm";
import {
  areWritesLost,
  haveWritesStopped,
  isAllWorkLost,
  isAnyOperationLost,
  isUncountedWorkLost,
  mayUsualWorkFail,
} from "./lost-work";

/** The errors in the recent part of a server's log. */
export interface LoggedErrors {
  readonly rates: readonly { readonly kind: string; readonly perMs: number }[];
  /** True if none of them can have been that of a regular client. */
  readonly sparesUsualClients?: boolean;
  /** Why the log proves nothing: it could not be read, or the server does not write its errors to it. */
  readonly problem: Message | null;
}

/** No share can be five times a calm one of more than a fifth. */
const plainRise = 0.2;
/** This share needs no history. */
export const plainShare = 0.5;
/** The health checks of a few load balancers stay below this rate. */
const maxCheckPerSecond = 3;
const riseFactor = 1.5;
/** A steady error varies this much from step to step. */
const noiseFactor = 1.2;
const logWindowMs = 30_000;
const maxLoggedKinds = 10;

/** `window` is the last minute, because some servers' statements are read less often than once a step. */
export function isFailing(span: ActivitySpan, calm: Calm | null, window = span): boolean {
  const errors = listErrors(span);
  if (calm === null) return exceeds(span, errors, null);
  if (!hasAnyErrorRisen(span, calm)) return false;
  if (getCountPerSecond(span, errors) * 60 >= minFailuresPerMinute && isAnyOperationLost(window, calm)) return true;
  return (exceeds(span, errors, null) || exceeds(span, errors, calm.errorShare)) && hasVictim(span, calm, window);
}

/** A replica that gets less to apply has lost work too, but its usual errors have not taken that work's place. */
function hasAnyErrorRisen(span: ActivitySpan, { total }: Calm): boolean {
  const getRate = (of: ActivitySpan, kind: string): number =>
    getCountPerSecond(
      of,
      (of.failures ?? []).filter((one) => one.kind === kind),
    );
  return listErrors(span).some(({ kind }) => getRate(span, kind) > getRate(total, kind) * noiseFactor);
}

/** The error of an open finding is known to be no health check's, so it counts below their rate too. */
export function keepsFailing(span: ActivitySpan, calm: Calm, error: unknown): boolean {
  const listOwn = (of: ActivitySpan): FailureCount[] => listErrors(of).filter(({ kind }) => kind === error);
  const usualPerSecond = getCountPerSecond(calm.total, listOwn(calm.total));
  const hasRisen = getCountPerSecond(span, listOwn(span)) >= usualPerSecond * usualFailureFactor;
  return error !== unnamedError && hasRisen && exceeds(span, listOwn(span), calm.errorShare);
}

/**
 * Errors that were as frequent in calm hurt nobody new, whatever their share has become. Those that are as rare as health checks
 * count only if they can be work that used to succeed.
 */
function hasVictim(span: ActivitySpan, calm: Calm, window: ActivitySpan): boolean {
  const errors = listErrors(span);
  const perSecond = getCountPerSecond(span, errors);
  if (isAllWorkLost(span, calm)) return true;
  if (perSecond >= maxCheckPerSecond) {
    const usual = listErrors(calm.total).filter(({ kind }) => errors.some((one) => one.kind === kind));
    return perSecond >= getCountPerSecond(calm.total, usual) * riseFactor;
  }
  // The log is not read for a few rollbacks, so a calm may have a check's errors under that name.
  const doubtfulPerSecond = getFailedPerSecond(span) - perSecond;
  const usualPerSecond = Math.max(calm.failedPerSecond, getFailedPerSecond(calm.total)) - doubtfulPerSecond;
  return perSecond >= usualPerSecond * riseFactor && mayUsualWorkFail(window, calm);
}

/** Returns true if the rollbacks are unusual, and more frequent than in calm. */
export function haveRollbacksRisen(span: ActivitySpan, calm: Calm): boolean {
  const perSecond = getFailedPerSecond(span);
  const hasRisen = mayBeFailing(span, calm) && perSecond >= calm.failedPerSecond * riseFactor;
  return hasRisen && (perSecond >= maxCheckPerSecond || mayUsualWorkFail(span, calm));
}

/** Returns true if the span would be failing, should its rollbacks turn out to be errors. */
export function mayBeFailing(span: ActivitySpan, calm: Calm | null): boolean {
  return exceeds(span, span.failures ?? [], calm?.failureShare ?? null);
}

function exceeds(span: ActivitySpan, failures: readonly FailureCount[], calmShare: number | null): boolean {
  const perMinute = (sumBy(failures, (one) => one.count) * 60_000) / span.observedMs;
  const share = getShare(span, failures);
  if (perMinute < minFailuresPerMinute) return false;
  if (calmShare === null) return share >= plainShare;
  const isNotable = isNotableFailureRate(perMinute, share);
  return isNotable && share >= Math.min(calmShare * usualFailureFactor, calmShare + plainRise);
}

/** If the lines do not reach back far enough, the rates are those of the time that they cover. */
export function countLoggedErrors(
  lines: readonly LogLine[],
  parse: (line: string) => string | null,
  nowMs: number,
): LoggedErrors["rates"] {
  const oldestMs = lines.find(({ at }) => at !== null)?.at ?? nowMs;
  const sinceMs = Math.max(oldestMs, nowMs - logWindowMs);
  const kinds = lines.flatMap(({ at, text }) => (at !== null && at >= sinceMs ? (parse(text) ?? []) : []));
  const newestMs = lines.findLast(({ at }) => at !== null)?.at ?? nowMs;
  const isFlooded = oldestMs === sinceMs && kinds.length >= minFailuresPerMinute && nowMs - newestMs < logWindowMs / 6;
  const coveredMs = isFlooded ? Math.max(1, newestMs - oldestMs) : logWindowMs;
  return groupBy(kinds, (kind) => kind)
    .map((same) => ({ kind: same[0], perMs: same.length / coveredMs }))
    .sort((one, other) => other.perMs - one.perMs)
    .slice(0, maxLoggedKinds);
}

/**
 * Returns true if the usual clients are at work, but the counters show little of it, or no writes. PostgreSQL 15
 * publishes a session's counts only once it has used a table, which a statement that is refused never does.
 */
export function mayBeUncounted(span: ActivitySpan, calm: Calm | null): boolean {
  if (calm === null || (getRateShare(span, calm) > 0.5 && !haveWritesStopped(span, calm))) return false;
  return (span.latencies ?? []).some(({ client }) => calm.regularClients.has(client));
}

/** Works out which of a step's failures are errors, from the log and from the work that is lost. */
export function attributeFailures(
  step: ActivitySpan,
  logged: LoggedErrors | null,
  calm: Calm | null,
  window = step,
): ActivitySpan {
  const isLogProof = logged !== null && logged.problem === null;
  const named = isLogProof ? addLoggedErrors(step, logged, calm) : step;
  if (calm === null || named.failures === null || isFailing(named, calm, window)) return named;
  if (isUncountedWorkLost(step, calm)) {
    const count = step.sightedRequests ?? 0;
    return { ...step, requests: (step.requests ?? 0) + count, failures: [{ kind: unnamedError, count }] };
  }
  // Writes also end for the night while a reader that rolls back begins, so a log without errors outweighs that sign alone.
  const isLost =
    isAllWorkLost(step, calm) || isAnyOperationLost(window, calm) || (!isLogProof && areWritesLost(step, calm));
  return isLost ? { ...named, failures: named.failures.map(({ kind, count }) => ({ kind, count })) } : named;
}

function addLoggedErrors(span: ActivitySpan, logged: LoggedErrors, calm: Calm | null): ActivitySpan {
  const mayBeCheck = sumBy(logged.rates, ({ perMs }) => perMs) * 1_000 < maxCheckPerSecond;
  if (logged.rates.length === 0 || (mayBeCheck && logged.sparesUsualClients === true)) return span;
  const failures = logged.rates.map(({ kind, perMs }) => ({ kind, count: Math.round(perMs * span.observedMs) }));
  const counted = sumBy(span.failures ?? [], (one) => one.count);
  const uncounted = sumBy(failures, (one) => one.count) - counted;
  if (uncounted <= counted || !mayBeUncounted(span, calm)) return attributeRollbacks(span, logged);
  return { ...span, requests: (span.requests ?? 0) + uncounted, failures };
}

/** Counts as many of the span's rollbacks as errors as the log accounts for. */
function attributeRollbacks(span: ActivitySpan, logged: LoggedErrors): ActivitySpan {
  const doubtful = span.failures?.find(({ mayBeDeliberate }) => mayBeDeliberate);
  if (doubtful === undefined) return span;
  const totalPerMs = sumBy(logged.rates, (one) => one.perMs);
  // The log covers another interval than the span, so rates within a factor of two agree.
  const expected = totalPerMs * span.observedMs;
  const explained = expected >= doubtful.count / 2 ? doubtful.count : expected;
  const failures = [
    ...(span.failures ?? []).filter((one) => one !== doubtful),
    ...logged.rates.map(({ kind, perMs }) => ({ kind, count: Math.round((explained * perMs) / totalPerMs) })),
    { ...doubtful, count: Math.round(doubtful.count - explained) },
  ];
  return { ...span, failures: failures.filter(({ count }) => count > 0) };
}
