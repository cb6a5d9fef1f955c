import { type Message, createMessage } from "../../../../contract/i18n/message";
import { formatNameList } from "../../../../contract/logic/verdicts";
import { type SparkReadings, getValue } from "../reading/probes";
import type { ApplicationReport } from "../reading/applications";
import type { ListedApplication } from "../reading/daemons";
import type { Stream } from "../reading/driver";
import type { SparkMemberConfig } from "../settings";
import type { StateTimers } from "../../shared/health/state-timers";

export interface Application extends ListedApplication {
  readonly label: string;
  readonly report: ApplicationReport | undefined;
  /** How long it has had work but no executor; null if it does not wait. */
  readonly waitMs: number | null;
  /** How long it has had work and executors, but no running task. */
  readonly stalledMs: number;
  readonly unreadReason: Message | null;
  /** How long a DStream that made batches steadily has made none. */
  readonly withoutBatchMs: number;
  /** How long it has written an event log that no history server lists. */
  readonly withoutLogMs: number;
  readonly laggingStreams: readonly Stream[];
}

/** A new daemon or application gets this long to register and to open its web server. */
export const startupMs = 30_000;

export function buildApplication(
  {
    readings: { reports },
    memberConfig,
  }: { readonly readings: SparkReadings; readonly memberConfig: SparkMemberConfig },
  listed: ListedApplication,
  timers: StateTimers,
  loggedIds: ReadonlySet<string> | null,
): Application {
  const { id, name, state, elapsedMs } = listed;
  const report = getValue(reports)?.get(encodeURIComponent(id));
  const isExpected =
    memberConfig.settings.readsDrivers &&
    reports?.kind !== "not-there" &&
    state === "RUNNING" &&
    listed.workerId === undefined &&
    elapsedMs > 2 * startupMs;
  const problem = !isExpected
    ? null
    : report
      ? report.problem
      : reports?.kind === "failed"
        ? reports.reason
        : createMessage("spark/not-read-yet");
  // A driver closes its web server before it unregisters, so one that was read before gets some time.
  const allowedMs = timers.wasSeen(`ran ${id}`) ? Math.min(startupMs, timers.measureMs(`ran ${id}`)) : 0;
  // YARN takes an application back to ACCEPTED for another attempt, so its age is then not its wait.
  if (state === "RUNNING") timers.measureMs(`ran ${id}`);
  return {
    ...listed,
    report,
    label: `${name} (${id})`,
    stalledMs: measureStalledMs(id, report, timers),
    withoutBatchMs: measureWithoutBatchMs(id, report, timers),
    withoutLogMs:
      report?.writesEventLog === true && loggedIds?.has(id) === false ? timers.measureMs(`unlogged ${id}`) : 0,
    waitMs: measureWaitMs(listed, report, timers),
    unreadReason: problem !== null && timers.measureMs(`unread ${id}`) >= allowedMs ? problem : null,
    laggingStreams: (report?.streams ?? []).filter(
      ({ name: stream, inputRate, processingRate, delayMs, waitingBatches }) =>
        (waitingBatches ?? 0) >= 10 ||
        (!!processingRate &&
          (inputRate ?? 0) > 1.05 * processingRate &&
          timers.measureMs(`behind ${id} ${stream}`, report?.readAtMs) + (delayMs ?? 0) >= 60_000),
    ),
  };
}

/** The metrics lack the batch interval, so a stream counts only after it has made a batch a minute for five minutes. */
function measureWithoutBatchMs(id: string, report: ApplicationReport | undefined, timers: StateTimers): number {
  const stream = report?.streams?.find(({ lastBatchAtMs }) => lastBatchAtMs !== null);
  if (report === undefined || stream === undefined) return 0;
  const silentMs = timers.measureMs(`batch ${id} ${stream.lastBatchAtMs}`, report.readAtMs);
  const isFlowing = silentMs < 60_000 && timers.nowMs - report.readAtMs < 60_000;
  return timers.latch(`steady ${id}`, isFlowing && timers.measureMs(`flowing ${id}`) > 300_000) ? silentMs : 0;
}

function measureStalledMs(id: string, report: ApplicationReport | undefined, timers: StateTimers): number {
  const stages = report?.stages?.filter(({ isActive }) => isActive) ?? [];
  if (
    stages.length === 0 ||
    stages.some(({ activeTasks }) => activeTasks > 0) ||
    !report?.executors?.some(({ isActive }) => isActive)
  )
    return 0;
  // A reused response says nothing about the time since it was read.
  return timers.measureMs(
    `stalled ${id} ${stages.map((one) => `${one.id}:${one.completeTasks}`).join()}`,
    report.readAtMs,
  );
}

function measureWaitMs(
  { id, state, cores, startedAtMs, elapsedMs }: ListedApplication,
  report: ApplicationReport | undefined,
  timers: StateTimers,
): number | null {
  if (!report?.stages || !report.executors)
    return /WAITING|SUBMITTED|ACCEPTED|NEW/.test(state) && (cores === 0 || state !== "WAITING")
      ? timers.wasSeen(`ran ${id}`)
        ? timers.measureMs(`waits ${id}`)
        : elapsedMs
      : null;
  // With dynamic allocation, an idle application rightly has no executor.
  const stage = report.stages.findLast(({ isActive }) => isActive);
  if (stage === undefined || report.executors.some(({ isActive }) => isActive)) return null;
  const sinceMs = Math.max(stage.startedAtMs ?? Infinity, ...report.executors.map(({ endedAtMs }) => endedAtMs ?? 0));
  return Math.max(0, startedAtMs + elapsedMs - sinceMs - (timers.nowMs - report.readAtMs));
}

export function formatLabels(applications: readonly Pick<Application, "label">[]): string {
  return formatNameList(applications.map(({ label }) => label).sort());
}
