// Decides when a series of errors becomes a finding, and when it stops being one.
import { isNotableFailureRate } from "../../../contract/logic/failure-rate";
import { findKnownPattern, isUsualAt } from "../../../contract/logic/log-memory";
import { logMemoryMs, type ErrorSeries, type KnownPattern, type LogMemory } from "../../../contract/model/log-patterns";
import { covers, type Disturbance } from "./disturbances";
import { getLastMomentMs, maxPauseMs } from "./learn";

export interface Circumstances {
  readonly disturbances: readonly Disturbance[];
  /** The polls have seen the cluster between these times. Of other times, nothing says what explains an error. */
  readonly observedFromMs: number;
  readonly observedUntilMs: number;
  /** The other members, if this one has changed its role. It then logs what they used to. */
  readonly predecessors: readonly LogMemory[];
}

/** A burst is one event. An error repeats if it is logged at this many moments over this long. */
const minMoments = 3;
const minSpanMs = 20_000;
/** A series is over after this many times its longest pause, because retries often double theirs. */
const quietFactor = 2.5;
const minQuietMs = 120_000;
/** A measured finding has had its minute by then, and a share that rises later is only that of a quiet hour. */
const clientErrorAgeMs = { least: 90_000, most: 30 * 60_000 };
/** An error that is reported on this many days, as that of a nightly job is, has become usual. */
const daysUntilUsual = 3;
const dayMs = 20 * 3_600_000;

/** Returns the same memory if nothing has changed. */
export function raiseErrors(memory: LogMemory, circumstances: Circumstances): LogMemory {
  const judged = memory.errors.map((series) => judgeSeries(series, memory.readAtMs, circumstances));
  const patterns = judged.reduce((all, series) => countDay(all, series, memory.readAtMs), memory.patterns);
  if (patterns === memory.patterns && judged.every((one, at) => one === memory.errors[at])) return memory;
  const errors = judged.filter(
    (series) =>
      !isUsualSeries(
        series,
        patterns.find(({ id }) => id === series.id),
      ),
  );
  return { ...memory, patterns, errors };
}

function isUsualSeries({ clients }: ErrorSeries, known: KnownPattern | undefined): boolean {
  return known?.isUsual === true && (clients === undefined || clients.perMinute <= (known.usualPerMinute ?? 0));
}

function judgeSeries(series: ErrorSeries, readAtMs: number, circumstances: Circumstances): ErrorSeries {
  const { raised, failsRequests } = series;
  if (isOver(series, getLastMomentMs(series), readAtMs)) return raised === null ? series : { ...series, raised: null };
  if (series.clients !== undefined)
    return raised === null && areClientsFailing(series, series.clients, circumstances)
      ? { ...series, raised: { atMs: readAtMs, isSevere: false } }
      : series;
  if (raised?.isSevere === true || isInherited(series, circumstances)) return series;

  const causes = circumstances.disturbances.filter(({ isSymptom }) => isSymptom === undefined);
  const unexplainedMs = listMomentsOutside(causes, series, circumstances);
  const refusals = circumstances.disturbances.filter(({ refusedClients }) => refusedClients);
  const isSevere = failsRequests && repeats(listMomentsOutside(refusals, series, circumstances));
  if (isSevere) return { ...series, raised: { atMs: raised?.atMs ?? readAtMs, isSevere } };
  if (raised !== null) return series;

  const lastMs = unexplainedMs.at(-1);
  if (lastMs === undefined || isOver(series, lastMs, readAtMs)) return series;
  return failsRequests || repeats(unexplainedMs) ? { ...series, raised: { atMs: readAtMs, isSevere } } : series;
}

/** Any problem accounts for the errors of clients, also one that has only measured their failures. */
function areClientsFailing(
  series: ErrorSeries,
  { perMinute, share }: NonNullable<ErrorSeries["clients"]>,
  circumstances: Circumstances,
): boolean {
  const ageMs = getLastMomentMs(series) - series.onsetAtMs;
  if (ageMs < clientErrorAgeMs.least || ageMs > clientErrorAgeMs.most) return false;
  if (!isNotableFailureRate(perMinute, share) || isInherited(series, circumstances)) return false;
  return repeats(listMomentsOutside(circumstances.disturbances, series, circumstances));
}

function isOver({ longestPauseMs }: ErrorSeries, lastMs: number, readAtMs: number): boolean {
  return readAtMs - lastMs > Math.min(Math.max(minQuietMs, quietFactor * longestPauseMs), maxPauseMs);
}

function isInherited({ id, failsRequests, onsetAtMs }: ErrorSeries, { predecessors }: Circumstances): boolean {
  return predecessors.some((other) => isUsualAt(findKnownPattern(other, id), failsRequests, onsetAtMs));
}

function listMomentsOutside(
  disturbances: readonly Disturbance[],
  { momentsMs, onsetAtMs }: ErrorSeries,
  { observedFromMs, observedUntilMs }: Circumstances,
): readonly number[] {
  return momentsMs
    .filter((atMs) => atMs >= observedFromMs && atMs <= observedUntilMs)
    .filter((atMs) => !disturbances.some((one) => covers(one, onsetAtMs, atMs)));
}

function repeats(momentsMs: readonly number[]): boolean {
  return momentsMs.length >= minMoments && (momentsMs.at(-1) ?? 0) - (momentsMs[0] ?? 0) >= minSpanMs;
}

function countDay(patterns: KnownPattern[], series: ErrorSeries, nowMs: number): KnownPattern[] {
  const at = series.raised === null || series.failsRequests ? -1 : patterns.findIndex(({ id }) => id === series.id);
  const known = patterns[at];
  const ageMs = nowMs - (known?.reported?.atMs ?? -Infinity);
  if (known === undefined || ageMs < dayMs) return patterns;
  const dayCount = (ageMs > logMemoryMs ? 0 : (known.reported?.dayCount ?? 0)) + 1;
  const reported = { dayCount, atMs: nowMs };
  if (dayCount < daysUntilUsual) return patterns.with(at, { ...known, reported });
  return patterns.with(at, { ...known, reported, isUsual: true, usualPerMinute: series.clients?.perMinute });
}
