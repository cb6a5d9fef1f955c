// Turns the outcomes of a canary's attempts into its state, and into the times in which no write was acknowledged.
import type { Message } from "../../../../contract/i18n/message";
import type { CanaryStatus, WritePause } from "../../../../contract/model/client-check";
import type { TimeInterval } from "../../../../contract/model/history/event-history";

export interface Outcome {
  readonly state: CanaryStatus["state"];
  readonly reason: Message | null;
  readonly startedAtMs: number;
  readonly endedAtMs: number;
}

export interface LaneRecord {
  /** The latest outcome. Null before the first. */
  readonly last: Outcome | null;
  readonly lastWritten: Outcome | null;
  /** From the first failure after `lastWritten` to the latest. */
  readonly open: TimeInterval | null;
  readonly ended: readonly TimeInterval[];
}

export const emptyLaneRecord: LaneRecord = { last: null, lastWritten: null, open: null, ended: [] };

/** One failed attempt is no pause: its connection may have been closed, and the next host may get through. */
export const minPauseMs = 2_000;
/** A pause goes on through attempts that say nothing for this long, as when a testing host is lost with the leader. */
const maxDoubtMs = 10_000;
const keptMs = 5 * 60_000;

export function noteOutcome(record: LaneRecord, outcome: Outcome, intervalMs: number): LaneRecord {
  const { lastWritten, open } = record;
  const { state, startedAtMs, endedAtMs } = outcome;
  const isOpen = open !== null && endedAtMs - open.untilMs <= maxDoubtMs;
  // The first attempt also logs in, so a slow link alone can make it late.
  const isFirstLogin = lastWritten === null && open !== null && !isLongEnough(open);
  if (state === "writing")
    return { ...endPause(record, isOpen && !isFirstLogin ? endedAtMs : null), last: outcome, lastWritten: outcome };
  // Attempts overlap, so one can fail after a later one has succeeded.
  if (startedAtMs < (lastWritten?.endedAtMs ?? -Infinity)) return record;
  if (state === "unknown" && isOpen) return record;
  if (state !== "failing") return { ...endPause(record, null), last: outcome };
  if (isOpen) return { ...record, last: outcome, open: { ...open, untilMs: endedAtMs } };

  const sinceWrittenMs = Math.min(intervalMs, startedAtMs - (lastWritten?.endedAtMs ?? startedAtMs));
  const fromMs = Math.round(startedAtMs - sinceWrittenMs / 2);
  return { ...endPause(record, null), last: outcome, open: { fromMs, untilMs: endedAtMs } };
}

/** Without `untilMs`, the pause ends with its last failure. */
function endPause(record: LaneRecord, untilMs: number | null): LaneRecord {
  if (record.open === null) return record;
  const pause = { ...record.open, untilMs: untilMs ?? record.open.untilMs };
  const ended = [...record.ended, pause].filter((one) => isLongEnough(one) && pause.untilMs - one.untilMs < keptMs);
  return { ...record, open: null, ended };
}

function isLongEnough({ fromMs, untilMs }: TimeInterval): boolean {
  return untilMs - fromMs >= minPauseMs;
}

/** A lane's pause is an outage of the whole cluster if every other lane has paused within it. */
export function listPauses(lanes: readonly LaneRecord[]): Pick<CanaryStatus, "pauses" | "failure"> {
  const byLane = lanes.map(({ open, ended }) => [...ended, ...(open !== null && isLongEnough(open) ? [open] : [])]);
  const rate = (pause: TimeInterval): WritePause => {
    const middleMs = (pause.fromMs + pause.untilMs) / 2;
    const isWhole = byLane.every((own) => own.some(({ fromMs, untilMs }) => fromMs <= middleMs && middleMs <= untilMs));
    return { ...pause, service: isWhole ? "none" : "part" };
  };
  const lasting = lanes.flatMap(({ open }) => (open !== null && isLongEnough(open) ? open : []));
  const [first] = lasting.toSorted((one, other) => one.fromMs - other.fromMs);
  return {
    pauses: byLane.flat().map(rate),
    failure: first === undefined ? null : { ...first, service: lasting.length === lanes.length ? "none" : "part" },
  };
}
