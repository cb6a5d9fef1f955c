// Decides from the last minute whether a server's clients suffer.
import { readFacts, type ErrorFacts } from "../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { getActiveSessions, mergeSpans, rankBy, sumBy } from "../../../../contract/logic/activity";
import { shorten } from "../../../../contract/logic/parts";
import type { ActivityMarker, ActivitySpan } from "../../../../contract/model/activity";
import type { HeavyWorkFacts } from "../../../../contract/model/finding-facts";
import { unnamedError } from "../../../engines/api/activity";
import { getShare, listErrors, type Calm } from "./calm";
import { findLikelyCause, hasLostIndex, omitWait } from "./causes";
import { findCreep } from "./creep";
import {
  attributeFailures,
  haveRollbacksRisen,
  isFailing,
  keepsFailing,
  plainShare,
  type LoggedErrors,
} from "./failing";
import { measureLogins, measureKinds, stepRateShare, type RefusalMeasure, type Refusals } from "./refusals";
import { evenOutResponses, findVictim, getRateShare, isOverloaded, isSlower, type Slowdown } from "./slow";
import { findStoppedTarget } from "./lost-work";

interface Trouble {
  readonly sinceMs: number;
  /** Set once the trouble has stopped most of the usual work. It stays set, so that the level does not flap. */
  readonly isSevere: boolean;
  readonly cause: Message | null;
}

interface SlowPeriod extends Trouble, Slowdown {
  readonly isStalled: boolean;
  /** Set once the latest step was no longer slow. */
  readonly endedMs?: number | undefined;
  /** True while the delay has been short, without a cause and without lost work. Nobody could act on an alert about it. */
  readonly isSlight?: boolean;
  /** Set if `calmMs` is not that of the calm, but of this earlier time. */
  readonly comparedAtMs?: number;
}

export interface Verdict {
  readonly slow?: SlowPeriod | undefined;
  readonly failing?: (Trouble & { readonly share: number; readonly target?: string | undefined }) | undefined;
  /** Rollbacks rose, and the log that could tell them from errors is unreadable. */
  readonly doubtful?: { readonly share: number; readonly calmShare: number } | undefined;
  readonly refusedLogins?: Refusals | undefined;
  readonly refusedWrites?: Refusals | undefined;
  readonly rejected?: Refusals | undefined;
  readonly overloaded?: { readonly sessions: number; readonly cpuCount: number } | undefined;
  /** The server cannot be read, and was overloaded at its last reading. */
  readonly lostUnderLoad?: { readonly sessions: number; readonly at: number } | undefined;
  /** Set if requests are slower, but nobody suffers. */
  readonly isBatch?: boolean;
}

export interface Situation {
  /** The last minute in steps of about ten seconds. For a command that polls once, what it has seen. */
  readonly steps: readonly ActivitySpan[];
  /** Everything since the server was last calm, up to a few minutes. */
  readonly episode: readonly ActivitySpan[];
  readonly calm: Calm | null;
  /** What the calm consists of, and some stored periods of the last days. Both are oldest first. */
  readonly calmSpans: readonly ActivitySpan[];
  readonly origins: readonly ActivitySpan[];
  readonly markers: readonly ActivityMarker[];
  readonly logged: LoggedErrors | null;
  readonly refusedWriteKinds: readonly string[];
  readonly rejectedKinds: readonly string[];
  readonly isSerial: boolean;
  readonly cpuCount: number | null;
  readonly isOneShot: boolean;
  readonly before: Verdict;
}

export const windowMs = 55_000;
const troubledShare = 0.8;
const recoveryMs = 28_000;
/** A change that is noticed later than this after the onset did not cause it. */
const noticedWithinMs = 150_000;
const minErrors = 8;
const slight = { addedMs: 50, rateShare: 0.5 };
/** After this long, refusals have become usual. */
const maxRefusalAgeMs = 3 * 86_400_000;
const silenceMs = { from: 20_000, to: 3_600_000 };
const severe = { rateShare: 0.1, timeMs: 1_000 };

export function judge(situation: Situation): Verdict {
  const slowness = judgeSlowness(situation);
  const slow = slowness.slow ?? judgeCreep(situation);
  const failing = judgeFailures(situation);
  const { calm, refusedWriteKinds, rejectedKinds, before } = situation;
  return {
    ...slowness,
    slow,
    failing,
    ...(calm !== null && {
      refusedLogins: judgeRefusals(situation, measureLogins(calm), before.refusedLogins),
    }),
    ...(calm !== null &&
      failing === undefined && {
        refusedWrites: judgeRefusals(situation, measureKinds(calm, refusedWriteKinds), before.refusedWrites),
        rejected: judgeRefusals(situation, measureKinds(calm, rejectedKinds), before.rejected),
      }),
    doubtful: failing === undefined ? judgeRollbacks(situation) : undefined,
    overloaded: slow === undefined ? judgeOverload(situation) : undefined,
  };
}

/** Returns the last spans that together cover `durationMs`, and at least `minCount` of them. */
export function takeLast(spans: readonly ActivitySpan[], durationMs: number, minCount = 1): ActivitySpan[] {
  const taken: ActivitySpan[] = [];
  for (const span of spans.toReversed()) {
    taken.unshift(span);
    if (taken.length >= minCount && getDurationMs(taken) >= durationMs) break;
  }
  return taken;
}

export function getDurationMs(spans: readonly ActivitySpan[]): number {
  return sumBy(spans, (span) => span.observedMs);
}

/** A state begins when it has filled most of a minute, and ends after half a minute without it. Returns its steps as one. */
function findLasting(
  { steps, isOneShot }: Pick<Situation, "steps" | "isOneShot">,
  isOpen: boolean,
  holds: (step: ActivitySpan) => boolean,
): ActivitySpan | null {
  if (!takeLast(steps, isOpen ? recoveryMs : 0).some(holds)) return null;
  const troubled = steps.filter(holds);
  const neededMs = troubledShare * Math.max(isOneShot ? 0 : windowMs, getDurationMs(steps));
  return isOpen || getDurationMs(troubled) >= neededMs ? mergeSpans(troubled) : null;
}

function judgeSlowness(situation: Situation): Verdict {
  const { calm, markers, isSerial, cpuCount, before } = situation;
  if (calm === null) return {};
  const steps = evenOutResponses(situation.steps, calm);
  const open = before.slow;
  const comparison = { calm, isSerial, cpuCount, isOpen: open !== undefined };
  // A second of readings cannot show that requests are slow for good.
  const window = { steps, isOneShot: false };
  const period = findLasting(window, comparison.isOpen, (step) => isSlower(step, comparison));
  if (period === null) return {};

  const isIndexGone = markers.some(({ kind }) => kind === "index-dropped");
  const suffering = steps.filter((step) => findVictim(step, comparison, isIndexGone) !== null);
  const slowdown = findVictim(period, comparison, isIndexGone);
  const last = suffering.at(-1);
  const endedMs = last === undefined || last === steps.at(-1) ? undefined : last.startMs + last.observedMs;
  if (slowdown === null)
    return open !== undefined && suffering.length > 1 ? { slow: { ...open, endedMs } } : { isBatch: true };
  // One bad moment during a batch does not make a victim.
  if (open === undefined && suffering.length <= steps.length / 2) return {};

  const sinceMs = open?.sinceMs ?? period.startMs;
  const isSevere = getRateShare(period, calm) <= severe.rateShare && slowdown.timeMs >= severe.timeMs;
  const isRecovering = open !== undefined && suffering.at(-1) !== steps.at(-1);
  const found = isRecovering ? open.cause : chooseCause(situation, calm, period, sinceMs);
  const cause = slowdown.isQueue ? omitWait(found) : found;
  const isStalled = (period.requests ?? 0) < 1;
  const isBearable =
    slowdown.timeMs - slowdown.calmMs < slight.addedMs && getRateShare(period, calm) > slight.rateShare;
  const isSlight = isBearable && cause === null && open?.isSlight !== false;
  const trouble = { sinceMs, endedMs, cause, isSevere: isSevere || open?.isSevere === true };
  return { slow: { ...slowdown, ...trouble, isStalled, isSlight } };
}

function judgeCreep(situation: Situation): Verdict["slow"] {
  const { steps, calm, calmSpans, origins, markers, isSerial, cpuCount, before } = situation;
  const open = before.slow;
  if (calm === null || (open === undefined && getDurationMs(steps) < windowMs)) return undefined;
  const creep = findCreep(steps, [origins, calmSpans], { calm, isSerial, cpuCount, isOpen: open !== undefined });
  if (creep === null) return undefined;

  const { origin, ...slowdown } = creep;
  const period = mergeSpans(steps);
  const found = findLikelyCause({ calm: origin, period, markers });
  // That the work itself makes the load explains nothing.
  const cause =
    found === null || readFacts<HeavyWorkFacts>(found.facts).name === shorten(slowdown.victim ?? "")
      ? (open?.cause ?? null)
      : found;
  const isSlight = slowdown.timeMs - slowdown.calmMs < slight.addedMs && found === null && open?.isSlight !== false;
  const trouble = { sinceMs: open?.sinceMs ?? period.startMs, isSevere: open?.isSevere === true, cause };
  return { ...slowdown, ...trouble, comparedAtMs: origin.startMs, isStalled: false, isSlight };
}

/** A repair must not be taken for the cause, which stays as it is until the repair has had a minute to work. */
function chooseCause(
  { episode, markers, before }: Situation,
  calm: Calm,
  period: ActivitySpan,
  sinceMs: number,
): Message | null {
  const earlier = before.slow?.cause ?? null;
  const repairs = markers.filter(({ kind, table }) => kind === "index-created" && hasLostIndex(markers, table));
  if (earlier !== null && repairs.some(({ atMs }) => atMs >= period.startMs)) return earlier;
  const cause = findLikelyCause(
    {
      calm: calm.total,
      period: { ...addSeldomReadRows(period, mergeSpans(episode)), startMs: sinceMs },
      markers: markers.filter((marker) => marker.atMs <= sinceMs + noticedWithinMs || repairs.includes(marker)),
    },
    earlier,
  );
  return cause ?? earlier;
}

/** Tables and indices are read about once a minute, so the period alone may have no reading of them. */
function addSeldomReadRows(
  period: ActivitySpan,
  { tables, tablesMs, operations, observedMs }: ActivitySpan,
): ActivitySpan {
  const scale = period.observedMs / observedMs;
  const indices = operations
    .filter(({ kind }) => kind === "index")
    .map((row) => ({ ...row, requests: row.requests * scale, busyMs: row.busyMs && row.busyMs * scale }));
  return {
    ...period,
    tables,
    tablesMs,
    operations: [...period.operations.filter(({ kind }) => kind !== "index"), ...indices],
  };
}

function judgeFailures({ steps, calm, logged, markers, isOneShot, before }: Situation): Verdict["failing"] {
  const open = before.failing;
  // Merging the steps costs more than the rest of a verdict.
  const minute = steps.some(({ failures }) => (failures ?? []).length > 0) ? mergeSpans(steps) : undefined;
  const window = { steps: steps.map((step) => attributeFailures(step, logged, calm, minute)), isOneShot };
  const period = findLasting(
    window,
    open !== undefined,
    (step) =>
      isFailing(step, isOneShot && !open ? null : calm, minute) ||
      (calm !== null && open !== undefined && keepsFailing(step, calm, readFacts<ErrorFacts>(open.cause?.facts).error)),
  );
  if (period === null) return undefined;
  const errors = rankBy(listErrors(period), ({ count }) => count);
  if (open === undefined && sumBy(errors, ({ count }) => count) < minErrors) return undefined;
  const share = getShare(period, errors);
  const error = errors[0]?.kind ?? unnamedError;
  const isUsualWorkLost =
    calm !== null && calm.requestsPerSecond >= 1 && getRateShare(period, calm) * (1 - share) <= severe.rateShare;
  return {
    share,
    sinceMs: open?.sinceMs ?? period.startMs,
    isSevere: (share >= plainShare && isUsualWorkLost) || open?.isSevere === true,
    cause: nameError(error, markers, open?.cause ?? null),
    target: open?.target ?? (calm === null ? undefined : findStoppedTarget(period, calm)),
  };
}

/** An error without a name is put down to a table that has just gone, unless that has come back. */
function nameError(error: string, markers: readonly ActivityMarker[], earlier: Message | null): Message {
  if (error !== unnamedError) return createMessage("assess/cause.error", { error });
  if (earlier?.code === "assess/cause.table-gone") return earlier;
  const isBack = ({ table, atMs }: ActivityMarker): boolean =>
    markers.some((one) => one.kind === "table-created" && one.table === table && one.atMs >= atMs);
  const gone = markers.filter((marker) => marker.kind === "table-dropped" && !isBack(marker));
  if (gone.length !== 1) return createMessage("assess/cause.unnamed-error", { error });
  return createMessage("assess/cause.table-gone", { table: gone[0]?.table ?? "" });
}

function judgeRollbacks({ steps, calm, logged, before }: Situation): Verdict["doubtful"] {
  if (calm === null || logged?.problem == null) return undefined;
  const period = findLasting({ steps, isOneShot: false }, before.doubtful !== undefined, (step) =>
    haveRollbacksRisen(step, calm),
  );
  return period === null ? undefined : { share: getShare(period, period.failures ?? []), calmShare: calm.failureShare };
}

function judgeRefusals(
  { steps }: Situation,
  measure: RefusalMeasure,
  open: Refusals | undefined,
): Refusals | undefined {
  const isOpen = open !== undefined;
  const period = findLasting(
    { steps, isOneShot: false },
    isOpen,
    (step) => measure(step, open, stepRateShare) !== null,
  );
  const measured = period && measure(period, open, isOpen ? stepRateShare : 1);
  if (period === null || measured === null) return undefined;
  const sinceMs = open?.sinceMs ?? period.startMs;
  return period.startMs - sinceMs > maxRefusalAgeMs ? undefined : { ...measured, sinceMs };
}

/** A true calm can tell a victim from a batch, so this is only for a server that was overloaded from the first poll. */
function judgeOverload(situation: Situation): Verdict["overloaded"] {
  const { calm, cpuCount, before, isOneShot } = situation;
  if (cpuCount === null) return undefined;
  const lacksCalm = calm === null || (calm.total.observedMs < 3 * windowMs && isOverloaded(calm.total, cpuCount));
  if (!lacksCalm && !isOneShot && before.overloaded === undefined) return undefined;
  const period = findLasting(situation, before.overloaded !== undefined, (step) => isOverloaded(step, cpuCount));
  return period === null ? undefined : { sessions: Math.round(getActiveSessions(period) ?? 0), cpuCount };
}

/** A storm of retries can silence a host sooner than slow requests become a finding, which leaves only its last samples. */
export function judgeLastReading(last: ActivitySpan, cpuCount: number | null, nowMs: number): Verdict["lostUnderLoad"] {
  const at = last.startMs + last.observedMs;
  const isNews = nowMs - at >= silenceMs.from && nowMs - at < silenceMs.to;
  return isNews && isOverloaded(last, cpuCount)
    ? { sessions: Math.round(getActiveSessions(last) ?? 0), at }
    : undefined;
}
