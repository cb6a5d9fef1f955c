import type { EventActivePeriod, EventHistory } from "../../model/history/event-history";
import type { IncidentSummary } from "../../model/history/incident";
import type { Incident } from "../../model/history/period";
import type { RunRecord } from "../../model/recovery";
import { isServerFailure } from "../findings";
import { hasFindingTrait, hasRoleTrait } from "../traits";
import { findSoundMs, isPlannedOutage, joinsIncident, listIncidents } from "./incidents";
import { uniteIntervals } from "./intervals";
import { buildServiceRecord } from "./service-record";

/** One cluster's part of an incident. */
export interface ClusterOutage extends Incident {
  readonly severity: IncidentSummary["severity"];
  /** The last reading that showed no sign of the outage. Null if the cluster was not monitored until then. */
  readonly lastGoodPollMs: number | null;
  /** The first poll that showed a sign of it, which may be before it counted as an outage. */
  readonly firstSignMs: number;
  /** When the repairs that followed the outage were over: the cluster was sound again, or the next outage began. */
  readonly aftermathUntilMs: number;
}

export const maxAftermathMs = 7 * 86_400_000;
/** A suspicion or a failed server is the first sign of an outage that follows within this time. */
const maxLeadMs = 2 * 60_000;

/**
 * Lists a cluster's unplanned incidents, oldest first: those that its report counts, the slow periods, and the probable
 * outages, such as the loss of a leader's host that no failover has answered.
 */
export function listClusterOutages(
  history: Pick<EventHistory, "episodes">,
  runs: readonly RunRecord[],
): readonly ClusterOutage[] {
  const record = buildServiceRecord(history, runs);
  const outages = listIncidents(record, { isComplete: true }).filter((one) => !isPlannedOutage(one));
  return outages.map((outage, at) => {
    const severity = rateSeverity(outage);
    const nextFromMs = outages[at + 1]?.fromMs ?? Infinity;
    const aftermathUntilMs = Math.min(findSoundMs(record, outage), nextFromMs, outage.untilMs + maxAftermathMs);
    const isOwn = (run: RunRecord): boolean =>
      outage.runs.includes(run) || (run.approvedAt >= outage.fromMs && joinsIncident(run, outage, aftermathUntilMs));
    return {
      ...outage,
      severity,
      ...findFirstSign(history.episodes, outage, severity === "takeover"),
      aftermathUntilMs,
      runs: runs.filter(isOwn).toSorted((one, other) => one.approvedAt - other.approvedAt),
    };
  });
}

/** An incident is rated by the worst that its clients got. */
function rateSeverity({ episodes, criticalMs, fromMs, untilMs, end }: Incident): IncidentSummary["severity"] {
  const got = new Set(episodes.map(({ service }) => service));
  if (got.has("slow") && got.size === 1) return "slow";
  if (got.has("none") || criticalMs > 0) return "critical";
  if (got.has("unknown")) return "probable";
  if (got.has("part")) return "partial";
  return fromMs === untilMs && end === "over" ? "takeover" : "critical";
}

/** Follows the signs of an outage back to the first one that no good poll separates from it. */
function findFirstSign(
  episodes: EventHistory["episodes"],
  { fromMs: startMs, episodes: [first] }: Incident,
  isTakeover: boolean,
): Pick<ClusterOutage, "firstSignMs" | "lastGoodPollMs"> {
  const range = first?.fromMs === startMs ? first.fromRange : undefined;
  if (range !== undefined) return { firstSignMs: startMs, lastGoodPollMs: range.earliestMs };
  const isSign = ({ told, fromMs }: EventActivePeriod): boolean => {
    if (told.kind === "level")
      return told.level === "critical" || told.service === "part" || told.awaitsUnread === true;
    if (told.kind === "role") return isTakeover && fromMs === startMs && hasRoleTrait(told, "leads");
    if (told.kind !== "finding") return false;
    const isEvent =
      isServerFailure(told.finding) || (fromMs === startMs && hasFindingTrait(told.finding, "past-event"));
    return told.finding.mayBeCritical === true || (isTakeover && isEvent);
  };
  const signs = episodes.filter((one) => one.fromMs >= startMs - maxLeadMs && one.fromMs <= startMs && isSign(one));
  const firstSignMs = uniteIntervals(signs).find(({ untilMs }) => untilMs >= startMs)?.fromMs ?? startMs;
  const [lastGoodPollMs = null] = signs.flatMap(({ told, fromMs }) =>
    fromMs === firstSignMs && "previousPollMs" in told ? (told.previousPollMs ?? []) : [],
  );
  return { firstSignMs, lastGoodPollMs };
}
