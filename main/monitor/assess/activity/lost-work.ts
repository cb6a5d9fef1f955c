// Decides whether work that succeeded in calm has stopped succeeding, although its clients keep trying.
// Rates are compared, not shares: when work ends for the night, what remains becomes a larger share but no more frequent.
import { getOperationKey, getRequestsPerSecond, rankBy } from "../../../../contract/logic/activity";
import type { ActivitySpan, OperationRow } from "../../../../contract/model/activity";
import { getFailedPerSecond, getServedPerSecond, getWrittenRowsPerSecond, type Calm } from "./calm";

/** Per second. */
interface Outcomes {
  readonly served: number;
  readonly failed: number;
}

/** Both are shares of what succeeded in calm. Clients that retry with pauses send less than they did. */
const lost = { maxServedShare: 0.1, minAddedFailedShare: 0.1 };
/** The failures of a step vary by chance. */
const failedFactor = 1.5;
/** Work that is rarer than this is absent from many steps. */
const minUsualPerSecond = 0.5;
const targetKinds: readonly OperationRow["kind"][] = ["index", "topic", "table"];

function hasStopped(servedNow: number, servedInCalm: number): boolean {
  return servedInCalm >= minUsualPerSecond && servedNow <= servedInCalm * lost.maxServedShare;
}

function haveFailuresRisen(failedNow: number, usual: Outcomes): boolean {
  return failedNow >= Math.max(usual.failed * failedFactor, usual.failed + usual.served * lost.minAddedFailedShare);
}

function isLost(now: Outcomes, usual: Outcomes): boolean {
  const hasRisen = haveFailuresRisen(now.failed, usual) || now.failed >= usual.failed + usual.served / 2;
  return hasStopped(now.served, usual.served) && hasRisen;
}

/** Returns true if failures have taken the place of all requests. */
export function isAllWorkLost(span: ActivitySpan, calm: Calm): boolean {
  const now = { served: getServedPerSecond(span), failed: getFailedPerSecond(span) };
  return isLost(now, { served: calm.servedPerSecond, failed: calm.failedPerSecond });
}

/** Returns true if next to nothing is counted, although the samples show far more requests. */
export function isUncountedWorkLost(span: ActivitySpan, calm: Calm): boolean {
  const sighted = span.sightedRequests ?? 0;
  const isUncounted = sighted > 0 && (span.requests ?? 0) <= sighted * lost.maxServedShare;
  return isUncounted && hasStopped(getRequestsPerSecond(span) ?? 0, calm.servedPerSecond);
}

export function haveWritesStopped(span: ActivitySpan, { writtenRowsPerSecond }: Calm): boolean {
  return hasStopped(getWrittenRowsPerSecond(span) ?? Infinity, writtenRowsPerSecond ?? 0);
}

/** Returns true if failures have risen while no more rows are written. A request may write many rows. */
export function areWritesLost(span: ActivitySpan, calm: Calm): boolean {
  const served = Math.min(calm.writtenRowsPerSecond ?? 0, calm.servedPerSecond);
  return (
    haveWritesStopped(span, calm) &&
    haveFailuresRisen(getFailedPerSecond(span), { served, failed: calm.failedPerSecond })
  );
}

/** Pairs each statement or command that has failed with its outcomes in calm. */
function listFailedOperations(span: ActivitySpan, { total }: Calm): { now: Outcomes; usual: Outcomes }[] {
  const usualRows = new Map(total.operations.map((row) => [getOperationKey(row), row]));
  return span.operations
    .filter(({ name, failed = 0 }) => name !== null && failed > 0)
    .map((row) => ({ now: toOutcomes(row, span), usual: toOutcomes(usualRows.get(getOperationKey(row)), total) }));
}

function toOutcomes(row: OperationRow | undefined, { observedMs }: ActivitySpan): Outcomes {
  const { requests = 0, failed = 0 } = row ?? {};
  const seconds = Math.max(1, observedMs) / 1_000;
  return { served: Math.max(0, requests - failed) / seconds, failed: failed / seconds };
}

/** Returns true if failures have taken the place of one statement or command, however small a part of the work it is. */
export function isAnyOperationLost(span: ActivitySpan, calm: Calm): boolean {
  return listFailedOperations(span, calm).some(({ now, usual }) => isLost(now, usual));
}

/** Returns false if too little succeeded in calm, or if only operations fail that were no part of that work. */
export function mayUsualWorkFail(span: ActivitySpan, calm: Calm): boolean {
  const { total, servedPerSecond } = calm;
  // It is the median that counts, because a check's own logins succeed and join the calm.
  if (servedPerSecond < getFailedPerSecond(span) / 2) return false;
  // A calm keeps only its heaviest operations by name.
  if (total.operations.some(({ name }) => name === null) || getServedPerSecond(span) < servedPerSecond / 2) return true;
  const failed = listFailedOperations(span, calm);
  return failed.length === 0 || failed.some(({ usual }) => usual.served > 0);
}

/** Names the index, topic or table that had the most work in calm and has none now. */
export function findStoppedTarget(span: ActivitySpan, { total }: Calm): string | undefined {
  const now = measureTargets(span);
  // Tables are read seldom, and a span keeps only its heaviest rows by name. Only otherwise does a missing row mean no work.
  const isComplete = span.operations.every(({ name }) => name !== null) && total.tables.length === 0;
  const stopped = [...measureTargets(total)].filter(([name, usual]) =>
    hasStopped(now.get(name) ?? (isComplete ? 0 : usual), usual),
  );
  return rankBy(stopped, ([, usual]) => usual)[0]?.[0];
}

/** Returns the requests to each index or topic, and the rows written to each table, per second. */
function measureTargets({ operations, tables, observedMs, tablesMs }: ActivitySpan): ReadonlyMap<string, number> {
  const requested = operations.flatMap(({ kind, name, requests }) =>
    name !== null && targetKinds.includes(kind) ? [[name, (1_000 * requests) / observedMs] as const] : [],
  );
  const written = tables.map(
    ({ name, writtenRows = 0 }) => [name, (1_000 * writtenRows) / (tablesMs ?? observedMs)] as const,
  );
  return new Map([...requested, ...written]);
}
