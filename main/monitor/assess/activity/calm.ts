// What is usual for a server: its last hour without trouble.
import {
  getActiveSessions,
  getRequestsPerSecond,
  mergeSpans,
  rankBy,
  sumBy,
  trimSpan,
} from "../../../../contract/logic/activity";
import type { ActivitySpan, FailureCount } from "../../../../contract/model/activity";

/** The figures are medians, so that a burst within the hour does not move them. */
export interface Calm {
  readonly total: ActivitySpan;
  readonly requestsPerSecond: number;
  /** Null if too few requests were timed. */
  readonly timePerRequestMs: number | null;
  readonly errorShare: number;
  /** Includes the failures that may be deliberate. */
  readonly failureShare: number;
  /** The requests that succeeded, and those that failed or were rolled back. */
  readonly servedPerSecond: number;
  readonly failedPerSecond: number;
  /** Null if the server does not count them. */
  readonly writtenRowsPerSecond: number | null;
  readonly refusedLoginsPerSecond: number | null;
  /** The clients that were connected most of the time, and at work if the engine can tell. */
  readonly regularClients: ReadonlySet<string>;
}

export const calmMs = 3_600_000;
const minCalmMs = 40_000;
export const minCalmRequests = 20;
/** Fewer sessions than this are chance hits of the sampling. */
export const minActiveSessions = 0.5;
const maxCalmSpans = 12;
const connectionSurge = { minPerSecond: 5, factor: 3 };

/** Selects the last polled hour without a finding from spans that are ordered by time. */
export function selectCalm(spans: readonly ActivitySpan[]): ActivitySpan[] {
  const selected: ActivitySpan[] = [];
  let selectedMs = 0;
  for (const span of spans.toReversed()) {
    if (selectedMs >= calmMs) break;
    if (span.troubles.length > 0) continue;
    selected.unshift(span);
    selectedMs += span.observedMs;
  }
  return selected;
}

/** Joins the two shortest neighbours when there are too many spans, which bounds a server's memory. */
export function extendCalm(spans: readonly ActivitySpan[], span: ActivitySpan): ActivitySpan[] {
  const all = selectCalm([...spans, span]);
  if (all.length <= maxCalmSpans) return all;
  const pairsMs = all.map((one, at) => one.observedMs + (all[at + 1]?.observedMs ?? Infinity));
  const at = pairsMs.indexOf(Math.min(...pairsMs));
  return all.toSpliced(at, 2, trimSpan(mergeSpans(all.slice(at, at + 2))));
}

/** Returns null until the server has been watched for long enough. */
export function describeCalm(all: readonly ActivitySpan[], minObservedMs = minCalmMs): Calm | null {
  const spans = omitIdleTime(all);
  const total = mergeSpans(spans);
  if (total.observedMs < minObservedMs) return null;
  const working = spans.filter(({ requests }) => (requests ?? 0) > 0);
  // Housekeeping and monitoring alone are no measure for an application that starts later.
  const isIdle =
    (total.requests ?? 0) < minCalmRequests || (total.clients.length === 0 && (getRequestsPerSecond(total) ?? 0) < 1);
  return {
    total,
    requestsPerSecond: findMedian(spans, getRequestsPerSecond) ?? 0,
    timePerRequestMs: isIdle ? null : findMedian(working, getTimeWithUnfinishedMs),
    errorShare: findMedian(working, (span) => getShare(span, listErrors(span))) ?? 0,
    failureShare: findMedian(working, (span) => getShare(span, span.failures ?? [])) ?? 0,
    servedPerSecond: findMedian(spans, getServedPerSecond) ?? 0,
    failedPerSecond: findMedian(spans, getFailedPerSecond) ?? 0,
    writtenRowsPerSecond: findMedian(spans, getWrittenRowsPerSecond),
    refusedLoginsPerSecond: findMedian(spans, getRefusedLoginsPerSecond),
    regularClients: new Set(total.clients.filter((client) => isRegular(client, spans, total))),
  };
}

/** The time before an application started says nothing about it. */
function omitIdleTime(spans: readonly ActivitySpan[]): readonly ActivitySpan[] {
  const busy = spans.filter((span) => (getRequestsPerSecond(span) ?? 0) >= 1);
  return busy.at(-1) === spans.at(-1) && sumBy(busy, (span) => span.observedMs) >= minCalmMs ? busy : spans;
}

function isRegular(client: string, spans: readonly ActivitySpan[], { latencies }: ActivitySpan): boolean {
  const connectedMs = sumBy(spans, (span) => (span.clients.includes(client) ? span.observedMs : 0));
  const hasWorked = latencies === undefined || latencies.some((one) => one.client === client && one.sampleCount > 1);
  return hasWorked && connectedMs >= sumBy(spans, (span) => span.observedMs) / 2;
}

function findMedian(spans: readonly ActivitySpan[], getValue: (span: ActivitySpan) => number | null): number | null {
  const known = spans.filter((span) => getValue(span) !== null);
  let remainingMs = sumBy(known, (span) => span.observedMs) / 2;
  for (const span of rankBy(known, (one) => getValue(one) ?? 0)) {
    remainingMs -= span.observedMs;
    if (remainingMs <= 0) return getValue(span);
  }
  return null;
}

/** Returns the time per request. Counters omit a statement until it ends, so a stall shows only in the samples. */
export function getTimeWithUnfinishedMs(span: ActivitySpan): number | null {
  const active = getActiveSessions(span);
  if (span.busyMs === null && active === null) return null;
  const isSampleUsed = span.busyMs === null || (active ?? 0) >= minActiveSessions;
  const sampledMs = isSampleUsed ? (active ?? 0) * span.observedMs : 0;
  return Math.max(span.busyMs ?? 0, sampledMs) / Math.max(1, span.requests ?? 0);
}

export function listErrors({ failures }: ActivitySpan): FailureCount[] {
  return (failures ?? []).filter(({ mayBeDeliberate }) => !mayBeDeliberate);
}

export function getShare({ requests }: ActivitySpan, failures: readonly FailureCount[]): number {
  const count = sumBy(failures, (one) => one.count);
  return count / Math.max(1, count, requests ?? 0);
}

export function getCountPerSecond({ observedMs }: ActivitySpan, failures: readonly FailureCount[]): number {
  return (sumBy(failures, (one) => one.count) * 1_000) / Math.max(1, observedMs);
}

/** Includes the failures that may be deliberate. */
export function getFailedPerSecond(span: ActivitySpan): number {
  return getCountPerSecond(span, span.failures ?? []);
}

export function getServedPerSecond(span: ActivitySpan): number {
  return Math.max(0, (getRequestsPerSecond(span) ?? 0) - getFailedPerSecond(span));
}

export function getWrittenRowsPerSecond({ writtenRows, observedMs }: ActivitySpan): number | null {
  return writtenRows === undefined ? null : (writtenRows * 1_000) / Math.max(1, observedMs);
}

export function getRefusedLoginsPerSecond({ refusedLogins, observedMs }: ActivitySpan): number | null {
  return refusedLogins === undefined ? null : (refusedLogins * 1_000) / Math.max(1, observedMs);
}

/** Returns the rate of new connections if it has tripled, and is more than a few health checks make. */
export function findConnectionSurge(span: ActivitySpan, calm: ActivitySpan): { rate: number; calmRate: number } | null {
  if (span.connections === undefined || calm.connections === undefined) return null;
  const rate = (span.connections * 1_000) / span.observedMs;
  const calmRate = (calm.connections * 1_000) / calm.observedMs;
  return rate >= Math.max(connectionSurge.minPerSecond, calmRate * connectionSurge.factor) ? { rate, calmRate } : null;
}
