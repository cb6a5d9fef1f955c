// Reads the runs that are active or have ended since the last reading.
import type { Message } from "../../../contract/i18n/message";
import type { JobRun } from "../../../contract/model/jobs";
import type { JobSource, ReportedRun } from "../../engines/api/jobs";
import { examineActiveRuns, examineEndedRuns, type RunReader } from "./examine";
import { retentionMs } from "./retention";

export interface KnownRuns {
  readonly active: readonly JobRun[];
  readonly ended: readonly JobRun[];
}

export type RunsReading =
  | ({ readonly kind: "value" } & KnownRuns)
  | { readonly kind: "missing"; readonly reason: Message };

/** A server may list a run some time after the end that it gives for it, and a run may wait a minute for its history. */
const overlapMs = 120_000;

/** `ended` has only the runs that were not known to have ended. */
export async function readRuns(
  reader: RunReader,
  source: JobSource,
  known: KnownRuns,
  nowMs: number,
): Promise<RunsReading> {
  const lastEndAt = known.ended.reduce((last, { endedAt }) => Math.max(last, endedAt ?? 0), nowMs - retentionMs);
  const sinceMs = Math.min(lastEndAt, nowMs) - overlapMs;
  const listed = await source({ ask: reader.ask, sinceMs, earlier: [...known.active, ...known.ended] });
  if (listed.kind !== "value") return { kind: "missing", reason: listed.reason };

  const endedIds = new Set(known.ended.map(({ id }) => id));
  const before = new Map(known.active.map((run) => [run.id, run]));
  const runs = listed.value
    .filter(({ id }) => !endedIds.has(id))
    .map((run) => carryOver(run, before.get(run.id), nowMs));
  const selectByEnd = (hasEnded: boolean) => runs.filter(({ endedAt }) => (endedAt !== null) === hasEnded);
  const { ended, postponed } = await examineEndedRuns(reader, selectByEnd(true), nowMs);
  const active = await examineActiveRuns(reader, selectByEnd(false), nowMs);
  return { kind: "value", active: [...active, ...postponed], ended };
}

/** Where the server does not say when a run left its queue, the first reading that shows it does. */
function carryOver(run: ReportedRun, before: JobRun | undefined, nowMs: number): ReportedRun & JobRun {
  const hasJustStarted = before?.outcome === "waiting" && run.outcome !== "waiting";
  const seenStartAt = hasJustStarted ? Math.min(nowMs, run.endedAt ?? nowMs) : null;
  const startedAt = run.startedAt ?? before?.startedAt ?? seenStartAt;
  return { ...run, startedAt, ...(before?.profile && { profile: before.profile }) };
}
