// What is remembered of one server between polls, and how each step of about ten seconds changes it.
import { getActiveSessions, mergeSpans, rankBy, sumBy, trimSpan } from "../../../../contract/logic/activity";
import type { ActivityMarker, ActivitySpan } from "../../../../contract/model/activity";
import { calmMs, describeCalm, extendCalm, selectCalm, type Calm } from "./calm";
import { markerLeadMs } from "./causes";
import { attributeFailures, isFailing, mayBeFailing } from "./failing";
import { describeChange, type Change } from "./markers";
import { measureLogins, measureKinds, stepRateShare } from "./refusals";
import { isSlower, isSurge } from "./slow";
import { getDurationMs, judge, takeLast, windowMs, type Situation, type Verdict } from "./verdict";

export interface ServerHistory extends Pick<Situation, "steps" | "episode" | "calm" | "calmSpans" | "markers"> {
  /** The calm time that `calm` does not include yet. */
  readonly undescribedMs: number;
  /** For how long the steps have differed from calm. */
  readonly unusualMs: number;
  /** The minutes that a finding can still be dated back to. */
  readonly minutes: readonly ActivitySpan[];
  readonly verdict: Verdict;
}

export type Circumstances = Pick<
  Situation,
  "logged" | "origins" | "refusedWriteKinds" | "rejectedKinds" | "isSerial" | "cpuCount" | "isOneShot"
>;

export const emptyHistory: ServerHistory = {
  steps: [],
  episode: [],
  calm: null,
  markers: [],
  calmSpans: [],
  undescribedMs: 0,
  unusualMs: 0,
  minutes: [],
  verdict: {},
};

const minuteMs = 60_000;
const minSteps = 2;
const episodeMs = 5 * minuteMs;
/** A change of workload that hurts nobody becomes the new calm after the first time, and any other after the second. */
const acceptedAfterMs = { harmless: 30 * minuteMs, troubled: 3 * 24 * calmMs };
/** A finding from before Evenkeel's restart is taken over if its last minute began at most this long ago. */
const resumedWithinMs = 3 * minuteMs;
const minResumedCalmMs = 5_000;
const maxMarkers = 100;
const maxNewClients = 3;

export function addStep(history: ServerHistory, step: ActivitySpan, circumstances: Circumstances): ServerHistory {
  const steps = takeLast([...history.steps, step], windowMs, minSteps);
  const episode = takeLast([...history.episode, step], episodeMs);
  const verdict = judge({ ...history, ...circumstances, steps, episode, before: history.verdict });
  const attributed = attributeFailures(step, circumstances.logged, history.calm);
  const isTroubled = verdict.slow !== undefined || verdict.failing !== undefined;
  const isUnusual =
    isTroubled ||
    differsFromCalm(attributed, history.calm, circumstances) ||
    mayOpenRefusals(step, history.calm, verdict, circumstances);
  const unusualMs = isUnusual ? history.unusualMs + step.observedMs : 0;
  const next = {
    ...history,
    steps,
    episode: isUnusual ? episode : steps,
    unusualMs,
    verdict,
    minutes: addToMinutes(history.minutes, attributed).map((minute) => markTroubles(minute, verdict)),
  };
  const isAccepted = unusualMs >= (isTroubled ? acceptedAfterMs.troubled : acceptedAfterMs.harmless);
  return !isUnusual || isAccepted ? addToCalm(next, attributed) : next;
}

function differsFromCalm(
  step: ActivitySpan,
  calm: Calm | null,
  { isSerial, cpuCount, logged }: Circumstances,
): boolean {
  if (isFailing(step, calm)) return true;
  if (calm === null) return false;
  // A flood that joined the calm in its first steps would be compared with itself.
  if (isSurge(step, calm)) return true;
  const areRollbacksDeliberate = logged !== null && logged.problem === null;
  return (
    isSlower(step, { calm, isSerial, cpuCount, isOpen: false }) || (!areRollbacksDeliberate && mayBeFailing(step, calm))
  );
}

/** Refusals stay out of the calm only until they are reported. They may go on for days, and delay nobody else. */
function mayOpenRefusals(
  step: ActivitySpan,
  calm: Calm | null,
  { refusedLogins, refusedWrites, rejected }: Verdict,
  { refusedWriteKinds, rejectedKinds }: Circumstances,
): boolean {
  if (calm === null) return false;
  const measures = [
    ...(refusedLogins === undefined ? [measureLogins(calm)] : []),
    ...(refusedWrites === undefined ? [measureKinds(calm, refusedWriteKinds)] : []),
    ...(rejected === undefined ? [measureKinds(calm, rejectedKinds)] : []),
  ];
  return measures.some((measure) => measure(step, undefined, stepRateShare) !== null);
}

/** The calm is described again only when it has grown by a tenth or two minutes, because that costs more than the rest of a step. */
function addToCalm(history: ServerHistory, step: ActivitySpan): ServerHistory {
  const calmSpans = extendCalm(history.calmSpans, step);
  const undescribedMs = history.undescribedMs + step.observedMs;
  if (history.calm !== null && undescribedMs < Math.min(2 * minuteMs, getDurationMs(calmSpans) / 10))
    return { ...history, calmSpans, undescribedMs };
  return { ...history, calmSpans, undescribedMs: 0, calm: describeCalm(calmSpans) };
}

function addToMinutes(minutes: readonly ActivitySpan[], step: ActivitySpan): ActivitySpan[] {
  const startMs = Math.floor((step.startMs + step.observedMs / 2) / minuteMs) * minuteMs;
  const earlier = minutes.filter((one) => one.startMs < startMs).slice(-2);
  const parts = [...minutes.filter((one) => one.startMs === startMs), step];
  return [...earlier, { ...trimSpan(mergeSpans(parts)), startMs }];
}

function markTroubles(minute: ActivitySpan, verdict: Verdict): ActivitySpan {
  const open = (["slow", "failing"] as const).filter(
    (kind) => (verdict[kind]?.sinceMs ?? Infinity) < minute.startMs + minuteMs,
  );
  if (open.length === 0) return minute;
  const [cause = minute.cause] = open.flatMap((kind) => verdict[kind]?.cause ?? []);
  return { ...minute, troubles: [...new Set([...minute.troubles, ...open])], ...(cause && { cause }) };
}

/** Keeps the markers that can explain the open finding, or one that opens now. */
export function addMarkers(history: ServerHistory, added: readonly ActivityMarker[], nowMs: number): ServerHistory {
  if (added.length === 0 && history.markers.length === 0) return history;
  const sinceMs = (history.verdict.slow?.sinceMs ?? nowMs - windowMs) - markerLeadMs;
  return {
    ...history,
    markers: [...history.markers, ...added].filter(({ atMs }) => atMs >= sinceMs).slice(-maxMarkers),
  };
}

/** Lists the clients and the batch that appeared in the last step. */
export function listWorkloadChanges(before: ServerHistory, now: ServerHistory): Change[] {
  const step = now.steps.at(-1);
  if (step === undefined || before.calm === null) return [];
  const isKnown = (client: string): boolean =>
    before.markers.some(({ object }) => object === client) ||
    [before.calmSpans, before.episode].some((spans) =>
      spans.slice(0, -1).some(({ clients }) => clients.includes(client)),
    );
  const countSightings = (client: string): number =>
    sumBy(
      now.steps.flatMap(({ sessions }) => sessions),
      (row) => (row.client === client ? row.seenCount : 0),
    );
  const working = [...new Set(step.sessions.flatMap(({ client }) => client ?? []))];
  const newClients = rankBy(
    working.filter((client) => !isKnown(client) && countSightings(client) > 1),
    (client) => getActiveSessions(step, (row) => row.client === client) ?? 0,
  );
  const isNewBatch =
    now.verdict.isBatch && !before.verdict.isBatch && !before.markers.some(({ kind }) => kind === "batch");
  return [
    ...newClients.slice(0, maxNewClients).map((object) => describeChange("new-client", { object })),
    ...(isNewBatch && before.verdict.slow === undefined ? [describeChange("batch")] : []),
  ];
}

/** Rebuilds the history from stored minutes, so that a restart of Evenkeel neither ends a finding nor takes it for calm. */
export function restoreHistory(
  stored: readonly ActivitySpan[],
  markers: readonly ActivityMarker[],
  circumstances: Circumstances,
  nowMs: number,
): ServerHistory {
  const roleSinceMs = markers.findLast(({ kind }) => kind === "role-changed")?.atMs ?? 0;
  const minutes = stored.filter(({ startMs }) => startMs >= roleSinceMs);
  const calmSpans = selectCalm(minutes).reduce<ActivitySpan[]>(extendCalm, []);
  const history = { ...emptyHistory, calmSpans, calm: describeCalm(calmSpans), markers, minutes: stored.slice(-1) };
  const last = minutes.at(-1);
  if (last === undefined || last.troubles.length === 0 || nowMs - last.startMs > resumedWithinMs) return history;

  const troubled = minutes.slice(minutes.findLastIndex(({ troubles }) => troubles.length === 0) + 1);
  const trouble = { sinceMs: (troubled[0] ?? last).startMs, isSevere: false, cause: last.cause ?? null };
  // The figures of the finding are those that judging the last minute again gives.
  const before: Verdict = {
    ...(last.troubles.includes("slow") && {
      slow: { ...trouble, victim: null, timeMs: 0, calmMs: 0, isStalled: false },
    }),
    ...(last.troubles.includes("failing") && { failing: { ...trouble, share: 0 } }),
  };
  // The minute of the onset is stored as troubled, which can leave less calm than the finding was opened with.
  const calm = describeCalm(calmSpans, minResumedCalmMs);
  const resumed = { ...history, calm, steps: [last], episode: takeLast(troubled, episodeMs) };
  return { ...resumed, verdict: judge({ ...resumed, ...circumstances, before }) };
}
