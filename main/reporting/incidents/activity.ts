// An incident's own copy of the activity around it, which outlives the eight days of the record.
import { type ActivityReader, activityRetentionMs } from "../../../contract/model/activity";
import type { ActivityReport } from "../../../contract/model/activity-report";
import { type TimeInterval, intervalsOverlap } from "../../../contract/model/history/event-history";
import { type ActivityReportSources, readActivityReport } from "../../monitor/activity/activity-report";
import type { Services } from "../../services";
import { type GroupedIncident, groupIncidents, type IncidentPart } from "./group";
import { type IncidentSources, readClusterPasts } from "./read-pasts";
import { hasRoleTrait } from "../../../contract/logic/traits";
import { sumBy } from "../../../contract/logic/activity";

type CopyDeps = ActivityReportSources & Pick<Services, "incidentActivity">;
type CopyingDeps = CopyDeps & IncidentSources & Pick<Services, "debugLog">;

const [minuteMs, hourMs] = [60_000, 3_600_000];
const leadMs = hourMs / 2;
const aftermathMs = 5 * 60_000;
/** The copy of a longer incident ends here, so that it is made before its beginning expires. */
const maxCopiedMs = 24 * hourMs;

function findCopy(
  { incidentActivity }: CopyDeps,
  { incidentId, parts }: GroupedIncident,
): Promise<ActivityReport | null> {
  return incidentActivity.find(parts[0].cluster.clusterId, incidentId);
}

function getCopiedPeriod({ fromMs, untilMs }: GroupedIncident): TimeInterval {
  return { fromMs, untilMs: Math.min(untilMs, fromMs + maxCopiedMs) };
}

/** A finding opens about a minute after its trouble began, and the record has only whole minutes. */
const troubleMarginMs = 150_000;

/** The record joins troubles that no calm minute separates, although they may be several incidents. */
function isOwnTrouble(trouble: TimeInterval, incident: TimeInterval): boolean {
  const overhangMs = Math.max(incident.fromMs - trouble.fromMs, trouble.untilMs - incident.untilMs);
  return intervalsOverlap(trouble, incident) && overhangMs <= troubleMarginMs;
}

/** The work that an outage interrupted was on the leader that it began with, whichever server is the busiest now. */
function findFailedLeader({ history, outage }: IncidentPart): string | undefined {
  if (outage.severity === "slow") return undefined;
  const leads = history.episodes.flatMap(({ told, fromMs, untilMs, end }) =>
    told.kind === "role" && hasRoleTrait(told, "leads") && fromMs < outage.fromMs && untilMs >= outage.firstSignMs
      ? { member: told.member, hasFailed: end === "over" && untilMs <= outage.untilMs }
      : [],
  );
  const [only, ...others] = leads;
  return only?.hasFailed === true && others.length === 0 ? only.member : undefined;
}

/** Counts the rows that a replaced leader wrote after its return. The minute of its replacement may hold earlier ones. */
export async function countSecondLeaderRows(
  reader: Pick<ActivityReader, "readTotals">,
  { cluster: { clusterId }, outage: { secondLeader, fromMs: outageFromMs } }: IncidentPart,
): Promise<number> {
  if (secondLeader === undefined) return 0;
  const { member, fromMs, untilMs } = secondLeader;
  const period = { fromMs: Math.max(fromMs - minuteMs, outageFromMs), toMs: untilMs };
  return sumBy(await reader.readTotals({ clusterId, member, ...period }), ({ writtenRows = 0 }) => writtenRows);
}

/** Returns null if nothing was recorded during the incident. */
export async function compareIncidentActivity(
  deps: ActivityReportSources,
  incident: GroupedIncident,
): Promise<ActivityReport | null> {
  const selection = getCopiedPeriod(incident);
  const member = findFailedLeader(incident.parts[0]);
  const request = {
    clusterId: incident.parts[0].cluster.clusterId,
    ...(member !== undefined && { member }),
    window: {
      fromMs: selection.fromMs - leadMs,
      untilMs: Math.min(deps.clock.nowMs(), selection.untilMs + aftermathMs),
    },
  };
  // Slow or failing requests began before they were reported, so their own period is preferred to the incident's.
  const ofTrouble = await readActivityReport(deps, request);
  const trouble = ofTrouble.troubles.at(-1);
  if (trouble !== undefined && isOwnTrouble(trouble, selection)) return ofTrouble;
  const report = await readActivityReport(deps, { ...request, selection });
  return report.steps.length === 0 ? null : report;
}

export async function readIncidentActivity(deps: CopyDeps, incident: GroupedIncident): Promise<ActivityReport | null> {
  const copy = await findCopy(deps, incident);
  return copy ?? compareIncidentActivity(deps, incident);
}

/** Saves the copy of an incident that is over, unless it has one. */
export async function copyIncidentActivity(deps: CopyDeps, incident: GroupedIncident): Promise<void> {
  const isOver = deps.clock.nowMs() > getCopiedPeriod(incident).untilMs + 2 * aftermathMs;
  if (!isOver || (await findCopy(deps, incident)) !== null) return;
  const report = await compareIncidentActivity(deps, incident);
  if (report === null) return;
  const { incidentId, fromMs, parts } = incident;
  await deps.incidentActivity.save({ clusterId: parts[0].cluster.clusterId, incidentId, fromMs, report });
}

/**
 * Copies the activity of finished incidents soon after the start and then hourly, whether or not anybody opens them.
 * Returns the function that stops it.
 */
export function startCopyingIncidentActivity(deps: CopyingDeps): () => void {
  let isStopped = false;
  async function copySince(spanMs: number): Promise<void> {
    const untilMs = deps.clock.nowMs();
    const fromMs = untilMs - spanMs;
    for (const incident of groupIncidents(await readClusterPasts(deps, () => true, { fromMs, untilMs })))
      if (!isStopped && incident.fromMs > fromMs) await copyIncidentActivity(deps, incident);
  }
  // A failed copy is tried again for as long as the record is kept.
  const copy = (spanMs: number): void =>
    void copySince(spanMs).catch((error: unknown) => deps.debugLog.note("incident", { problem: String(error) }));
  // The record expires only after an hour of polling, so the first round still finds what preceded a long holiday.
  const first = setTimeout(copy, aftermathMs, 5 * activityRetentionMs).unref();
  const hourly = setInterval(copy, hourMs, activityRetentionMs).unref();
  return () => {
    isStopped = true;
    clearTimeout(first);
    clearInterval(hourly);
  };
}
