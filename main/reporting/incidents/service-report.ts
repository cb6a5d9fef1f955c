import type { AlertChannel, ReportSchedule, ReportedRisks, ScheduledReport } from "../../../contract/model/alerts";
import { type TimeInterval, intervalsOverlap } from "../../../contract/model/history/event-history";
import { isClusterInChannelScope } from "../alerts/channels";
import { listHistoryProblems } from "./details";
import { groupIncidents } from "./group";
import { summarizeIncident } from "./summary";
import { type Availability, measureAvailability } from "../report/scheduled/availability";
import { getPeriodEndingAt } from "../report/scheduled/schedule";
import { recordRisks } from "../report/scheduled/worsening";
import { type ReadinessSource, readReportedReadiness } from "../report/export-readiness";
import { catalogues } from "../../catalogue";
import type { Services } from "../../services";
import { type IncidentSources, createIncidentContext, readClusterPasts } from "./read-pasts";
import { summarizePeriod } from "../../../contract/logic/history/period";

/** Builds a channel's report for the day or week that ends at `untilMs`. */
export async function readServiceReport(
  deps: IncidentSources & ReadinessSource & Pick<Services, "preferences">,
  channel: AlertChannel,
  schedule: ReportSchedule,
  untilMs: number,
  reportedBefore: readonly ReportedRisks[],
): Promise<ScheduledReport> {
  const period = getPeriodEndingAt(schedule, untilMs);
  const before = getPeriodEndingAt(schedule, period.fromMs);
  const addedAt = new Map(
    deps.inventory
      .read()
      .filter((one) => isClusterInChannelScope(channel, one))
      .map((one) => [one.clusterId, one.addedAt]),
  );
  const related = await readClusterPasts(deps, (clusterId) => addedAt.has(clusterId), {
    fromMs: before.fromMs,
    untilMs,
  });
  const pasts = related.filter(({ cluster }) => addedAt.has(cluster.clusterId));
  const checked = await readReportedReadiness(
    deps,
    pasts.flatMap(({ current }) => current ?? []),
  );
  const incidents = groupIncidents(pasts);
  const clusters = pasts.map(({ cluster, history, runs, current }) => {
    const measure = (window: TimeInterval): Availability => {
      const fromMs = Math.min(window.untilMs, Math.max(window.fromMs, addedAt.get(cluster.clusterId) ?? 0));
      // Time whose events were cut off counts as unmonitored, because its outages are missing.
      const watched = history.watched.map((one) => ({
        ...one,
        fromMs: Math.max(one.fromMs, history.missingBeforeMs ?? 0),
      }));
      return measureAvailability(
        summarizePeriod({ ...history, watched, fromMs, untilMs: window.untilMs }, runs),
        schedule.targetPercent,
      );
    };
    const { clusterId, name } = cluster;
    return {
      clusterId,
      name,
      availability: measure(period),
      previous: measure(before),
      current,
      readiness: checked.clusters.find((one) => one.clusterId === clusterId) ?? null,
      reported: reportedBefore.find((one) => one.clusterId === clusterId),
    };
  });
  const { language } = deps.preferences.read();
  const { buildServiceReport } = await import("../report/scheduled/service-report");
  const report = buildServiceReport(
    {
      schedule,
      period,
      clusters,
      incidents: incidents
        .filter((one) => intervalsOverlap(one, period))
        .map((one) => summarizeIncident(createIncidentContext(deps, one))),
      previousIncidentCount: incidents.filter((one) => intervalsOverlap(one, before)).length,
      problems: [
        ...pasts.flatMap(({ history }) => listHistoryProblems(history)),
        ...(checked.problem ? [checked.problem] : []),
      ],
    },
    catalogues[language],
    language,
  );
  return { report, risks: clusters.map((one) => recordRisks(one, one.reported)) };
}
