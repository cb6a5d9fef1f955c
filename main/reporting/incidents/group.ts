import { createHash } from "node:crypto";
import { type ClusterHostsAndDependencies, findRelatedClusters } from "../../../contract/logic/platform";
import { listFindingSpans } from "../../../contract/logic/timeline";
import type { Assessment } from "../../../contract/model/assessment";
import { type EventHistory, type TimeInterval, intervalsOverlap } from "../../../contract/model/history/event-history";
import type { IncidentRecord } from "../../../contract/model/history/incident";
import type { RunRecord } from "../../../contract/model/recovery";
import { measureLengthRange } from "../../../contract/logic/history/episodes";
import { sumDownMs } from "../../../contract/logic/history/incidents";
import { compareByStart } from "../../../contract/logic/history/intervals";
import { type ClusterOutage, listClusterOutages } from "../../../contract/logic/history/outages";

/** What is known of one cluster's past and present. */
export interface ClusterPast {
  readonly cluster: ClusterHostsAndDependencies & { readonly name: string };
  readonly history: EventHistory;
  readonly runs: readonly RunRecord[];
  /** Null if there is no fresh poll. */
  readonly current: Assessment | null;
}

export interface IncidentPart extends ClusterPast {
  readonly outage: ClusterOutage;
}

export interface GroupedIncident extends TimeInterval {
  readonly incidentId: string;
  /** The part on which the others depend comes first. */
  readonly parts: readonly [IncidentPart, ...IncidentPart[]];
  /** The dependent clusters that had a fault of their own meanwhile, but no outage. */
  readonly affected: readonly ClusterPast[];
}

export interface IncidentContext {
  readonly incident: GroupedIncident;
  readonly record: IncidentRecord;
  readonly has: (code: string) => boolean;
}

/** Clusters are polled at different times, and a dependent one fails only when its own timeouts expire. */
export const incidentSpreadMs = 2 * 60_000;

export function digestClusterId(clusterId: string): string {
  return createHash("sha256").update(clusterId).digest("hex").slice(0, 4);
}

function formatIncidentId({ cluster, outage }: IncidentPart): string {
  const time = new Date(outage.fromMs).toISOString().slice(0, 19).replace(/[-:]/g, "").replace("T", "-");
  return `${time}-${digestClusterId(cluster.clusterId)}`;
}

export function parseIncidentId(id: string): { readonly atMs: number; readonly clusterDigest: string } | null {
  const pattern = /^(\d{4})(\d\d)(\d\d)-(\d\d)(\d\d)(\d\d)-[\da-f]{4}$/;
  const atMs = pattern.test(id) ? Date.parse(id.replace(pattern, "$1-$2-$3T$4:$5:$6Z")) : NaN;
  return Number.isNaN(atMs) ? null : { atMs, clusterDigest: id.slice(-4) };
}

/** Finds an incident by its ID, or by the ID that one of its parts would have alone. */
export function findIncident(incidents: readonly GroupedIncident[], id: string): GroupedIncident | undefined {
  const { atMs = NaN, clusterDigest } = parseIncidentId(id) ?? {};
  return incidents.find(({ parts }) =>
    parts.some(
      ({ cluster, outage }) => digestClusterId(cluster.clusterId) === clusterDigest && includesSecond(outage, atMs),
    ),
  );
}

/** An ID has whole seconds. A slow period can end in the second in which an outage begins, which then has that second. */
function includesSecond(outage: ClusterOutage, atMs: number): boolean {
  const isTaken = outage.severity === "slow" && outage.fromMs < atMs && outage.untilMs < atMs + 1_000;
  return !isTaken && intervalsOverlap(outage, { fromMs: atMs, untilMs: atMs + 1_000 });
}

export function dependsOn(one: ClusterPast, other: ClusterPast): boolean {
  return findRelatedClusters(one.cluster, [other.cluster])[0]?.relation === "dependency";
}

/** An outage that began well before that of its dependency, or ended before it, has another cause. */
function followsFrom(one: IncidentPart, other: IncidentPart): boolean {
  const { fromMs, lastGoodPollMs } = other.outage;
  return (
    one.outage.fromMs >= fromMs - incidentSpreadMs &&
    one.outage.untilMs >= (lastGoodPollMs ?? fromMs) &&
    dependsOn(one, other)
  );
}

/** A dependent cluster is affected if a confirmed fault of its own began during the outage, and no run of its own caused that. */
function isAffectedBy(past: ClusterPast, part: IncidentPart): boolean {
  const { lastGoodPollMs, firstSignMs, untilMs } = part.outage;
  const fromMs = Math.max(lastGoodPollMs ?? firstSignMs, firstSignMs - incidentSpreadMs);
  return (
    dependsOn(past, part) &&
    listFindingSpans(past.history).some(
      (span) =>
        span.finding.level === "degraded" &&
        span.finding.code.startsWith(`${past.cluster.engine}/`) &&
        span.fromMs >= fromMs &&
        span.fromMs <= untilMs &&
        !span.wasExplainedByRun,
    )
  );
}

/** A cluster's own history has already joined those of its outages that belong together. */
function belongTogether(one: IncidentPart, other: IncidentPart): boolean {
  if (one.cluster === other.cluster || !intervalsOverlap(one.outage, other.outage, incidentSpreadMs)) return false;
  return (
    followsFrom(one, other) ||
    followsFrom(other, one) ||
    one.outage.lostHosts.some((node) => other.outage.lostHosts.includes(node))
  );
}

/** Groups the outages that overlap in time and are linked by a dependency or a lost host. The newest incident comes first. */
export function groupIncidents(pasts: readonly ClusterPast[]): readonly GroupedIncident[] {
  const ungrouped = new Set(
    pasts
      .flatMap((past) =>
        listClusterOutages(past.history, past.runs).map((outage): IncidentPart => ({ ...past, outage })),
      )
      .sort((one, other) => one.outage.fromMs - other.outage.fromMs),
  );
  const incidents: GroupedIncident[] = [];
  for (const first of ungrouped) {
    ungrouped.delete(first);
    const parts = [first];
    for (const part of parts)
      for (const other of ungrouped) {
        if (other.outage.fromMs > part.outage.untilMs + incidentSpreadMs) break;
        if (!belongTogether(part, other)) continue;
        ungrouped.delete(other);
        parts.push(other);
      }
    const root = parts.find((one) => !parts.some((other) => dependsOn(one, other))) ?? first;
    const [fromMs, untilMs] = [first.outage.fromMs, Math.max(...parts.map(({ outage }) => outage.untilMs))];
    const affected = pasts.filter(
      (past) =>
        !parts.some(({ cluster }) => cluster === past.cluster) && parts.some((part) => isAffectedBy(past, part)),
    );
    incidents.push({
      incidentId: formatIncidentId(first),
      fromMs,
      untilMs,
      parts: [root, ...parts.filter((one) => one !== root)],
      affected,
    });
  }
  return incidents.reverse();
}

/** Returns the first part's outage with the time of all outages of its cluster. Another cluster's can link several. */
export function sumRootOutages({ parts: [root, ...others] }: GroupedIncident): ClusterOutage {
  const outages = [root, ...others].filter(({ cluster }) => cluster === root.cluster).map(({ outage }) => outage);
  if (outages.length === 1) return root.outage;
  const episodes = outages.flatMap((one) => one.episodes).sort(compareByStart);
  const downRange = measureLengthRange(episodes);
  const { downRange: _ownRange, ...outage } = root.outage;
  return {
    ...outage,
    severity: rateWorst(outages),
    end: outages.find(({ end }) => end !== "over")?.end ?? "over",
    downMs: sumDownMs(outages),
    episodes,
    ...(downRange && { downRange }),
  };
}

const severitiesWorstFirst = ["critical", "probable", "partial", "slow"] as const;

export function rateWorst(outages: readonly ClusterOutage[]): ClusterOutage["severity"] {
  return severitiesWorstFirst.find((one) => outages.some(({ severity }) => severity === one)) ?? "takeover";
}

/** Merges what is stored of an incident. It can have several records, because two incidents may turn out to be one. */
export function findIncidentRecord(records: readonly IncidentRecord[], incident: GroupedIncident): IncidentRecord {
  const own = records.filter(({ incidentId }) => findIncident([incident], incidentId) !== undefined);
  return {
    incidentId: incident.incidentId,
    notes: own.flatMap(({ notes }) => notes),
    losses: own.flatMap(({ losses }) => losses),
    logLines: own.flatMap(({ logLines }) => logLines),
    exits: own.flatMap(({ exits }) => exits),
  };
}
