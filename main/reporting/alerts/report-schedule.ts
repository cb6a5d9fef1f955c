import type { AlertChannel, ReportSchedule, ReportedRisks, ScheduledReport } from "../../../contract/model/alerts";
import type { AlertDispatcher } from "./dispatcher";
import { findLastDueMs } from "../report/scheduled/schedule";

export interface ReportScheduleDeps {
  readonly dispatcher: Pick<AlertDispatcher, "readLastReportMs" | "readReportedRisks" | "queueReport">;
  readChannels(): readonly AlertChannel[];
  readReport(
    this: void,
    channel: AlertChannel,
    schedule: ReportSchedule,
    untilMs: number,
    before: readonly ReportedRisks[],
  ): Promise<ScheduledReport>;
}

/** The first check comes this long after the start, by when the clusters have been polled. */
export const reportCheckIntervalMs = 60_000;

/** Queues each report that has come due. After a long pause only the latest is sent, and a new schedule waits for its next time. */
export async function queueDueReports(deps: ReportScheduleDeps, nowMs: number): Promise<void> {
  for (const channel of deps.readChannels()) {
    const lastMs = deps.dispatcher.readLastReportMs(channel);
    if (channel.report === undefined || lastMs === "not-sending") continue;
    const dueMs = findLastDueMs(channel.report, nowMs);
    // A time in the future was stored while this computer's clock was wrong.
    if (lastMs === null || lastMs > nowMs + 86_400_000) deps.dispatcher.queueReport(channel, dueMs, null);
    else if (dueMs > lastMs) {
      const before = deps.dispatcher.readReportedRisks(channel);
      deps.dispatcher.queueReport(channel, dueMs, await deps.readReport(channel, channel.report, dueMs, before));
    }
  }
}
