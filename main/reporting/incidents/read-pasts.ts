import { type Message, createMessage } from "../../../contract/i18n/message";
import { isStale } from "../../../contract/logic/level";
import { findRelatedClusters } from "../../../contract/logic/platform";
import { redactAll } from "../../../contract/logic/redact";
import { restrictRun } from "../../../contract/logic/restrict-runs";
import { type TimeInterval, intervalsOverlap } from "../../../contract/model/history/event-history";
import type { IncidentRecord, IncidentStatement } from "../../../contract/model/history/incident";
import type { Report } from "../../../contract/model/history/report";
import { describeCauses } from "./causes";
import {
  type IncidentContext,
  type ClusterPast,
  type GroupedIncident,
  type IncidentPart,
  digestClusterId,
  findIncident,
  findIncidentRecord,
  groupIncidents,
  parseIncidentId,
} from "./group";
import { describeLosses, sumIncidentLosses } from "./losses";
import { listSummaryClauses } from "./sentence";
import { catalogues } from "../../catalogue";
import type { Services } from "../../services";
import { RequestError } from "../../base/ipc/request-error";
import { buildClusterSummary } from "../../fleet/inventory/summary";
import { maxAftermathMs } from "../../../contract/logic/history/outages";

export interface IncidentSources extends Pick<Services, "inventory" | "monitor" | "clock" | "incidents"> {
  readonly past: Pick<Services["past"], "read">;
  readonly runner: Pick<Services["runner"], "runs">;
}

const dayMs = 86_400_000;

/** Reads the past of the chosen clusters and of those that share a host or a dependency with them, also indirectly. */
export async function readClusterPasts(
  deps: IncidentSources,
  isChosen: (clusterId: string) => boolean,
  { fromMs, untilMs }: TimeInterval,
): Promise<readonly ClusterPast[]> {
  const fleet = deps.inventory.read().map((cluster) => buildClusterSummary(cluster, null, null));
  const related = new Set(fleet.filter(({ clusterId }) => isChosen(clusterId)));
  if (related.size < fleet.length)
    for (const one of related) for (const { cluster } of findRelatedClusters(one, fleet)) related.add(cluster);
  const pasts: ClusterPast[] = [];
  for (const cluster of fleet.filter((one) => related.has(one))) {
    const history = await deps.past.read(cluster.clusterId, fromMs, untilMs);
    const latest = deps.monitor.latest(cluster.clusterId);
    pasts.push({
      cluster,
      history,
      runs: deps.runner.runs(cluster.clusterId).map((run) => restrictRun(run)),
      current: latest === null || isStale(latest, deps.clock.nowMs()) ? null : latest,
    });
  }
  return pasts;
}

export function createIncidentContext(
  deps: Pick<IncidentSources, "incidents">,
  incident: GroupedIncident,
): IncidentContext {
  return {
    incident,
    record: findIncidentRecord(deps.incidents.read(), incident),
    has: (code) => Object.hasOwn(catalogues.en, code),
  };
}

/** Throws RequestError if there is no such incident. */
export async function readIncident(deps: IncidentSources, id: string): Promise<GroupedIncident> {
  const parsed = parseIncidentId(id);
  // A read returns only its newest events, so a shorter period is tried if a noisy cluster has pushed the incident out.
  for (const spanMs of [Infinity, maxAftermathMs, dayMs / 24]) {
    if (parsed === null) break;
    const window = { fromMs: parsed.atMs - dayMs, untilMs: Math.min(deps.clock.nowMs(), parsed.atMs + spanMs) };
    const pasts = await readClusterPasts(
      deps,
      (clusterId) => digestClusterId(clusterId) === parsed.clusterDigest,
      window,
    );
    const incident = findIncident(groupIncidents(pasts), id);
    if (incident !== undefined) return incident;
  }
  throw new RequestError("not-found", createMessage("incident/unknown", { id }));
}

export async function updateIncidentRecord(
  { incidents }: Pick<IncidentSources, "incidents">,
  incident: GroupedIncident,
  change: (record: IncidentRecord) => Partial<IncidentRecord>,
): Promise<void> {
  await incidents.update((all) => {
    const record = findIncidentRecord(all, incident);
    return [
      ...all.filter((one) => findIncident([incident], one.incidentId) === undefined),
      { ...record, ...redactAll(change(record)) },
    ];
  });
}

/** Adds the cause and the loss to each incident of a cluster's report, from stored data. */
export async function explainReportIncidents(deps: IncidentSources, report: Report): Promise<Report> {
  const {
    period,
    cluster: { clusterId },
  } = report;
  if (period.incidents.length === 0) return report;
  const grouped = groupIncidents(await readClusterPasts(deps, (id) => id === clusterId, period));
  const incidents = period.incidents.map((one) => {
    const isOwn = ({ cluster, outage }: IncidentPart): boolean =>
      cluster.clusterId === clusterId && intervalsOverlap(outage, one);
    const incident = grouped.find(({ parts }) => parts.some(isOwn));
    const part = incident?.parts.find(isOwn);
    if (incident === undefined || part === undefined) return one;
    // Other clusters are left out, because an anonymous report would not replace their names.
    const context = createIncidentContext(deps, { ...incident, parts: [part], affected: [] });
    const flatten = (statements: readonly IncidentStatement[]): Message[] =>
      redactAll(statements.flatMap(({ messages }) => messages));
    return {
      ...one,
      explanation: {
        incidentId: incident.incidentId,
        summary: redactAll(listSummaryClauses(context)),
        causes: flatten(describeCauses(context)),
        losses: flatten(describeLosses(context)),
        loss: sumIncidentLosses(context),
        runIds: part.outage.runs.map(({ runId }) => runId),
      },
    };
  });
  return { ...report, period: { ...period, incidents } };
}
