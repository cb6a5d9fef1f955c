import { createMessage } from "../../contract/i18n/message";
import type { Assessment } from "../../contract/model/assessment";
import type { EventActivePeriod, EventHistory } from "../../contract/model/history/event-history";
import type { IncidentDetails, IncidentSummary } from "../../contract/model/history/incident";
import type { MetricHistory } from "../../contract/model/history/metric-history";
import type { RunRecord } from "../../contract/model/recovery";
import { catalogues } from "../../main/catalogue";
import { readIncidentCharts } from "../../main/reporting/incidents/charts";
import { buildIncidentDetails } from "../../main/reporting/incidents/details";
import {
  type IncidentContext,
  type ClusterPast,
  type GroupedIncident,
  findIncidentRecord,
  groupIncidents,
  parseIncidentId,
} from "../../main/reporting/incidents/group";
import { listReplacedLeaders } from "../../main/reporting/incidents/losses";
import { summarizeIncident } from "../../main/reporting/incidents/summary";
import { getGalleryTimeMs } from "./clock";
import "../setup/all-engines";

interface IncidentSources {
  readonly pasts: readonly ClusterPast[];
  readonly readMetrics: (clusterId: string, series: readonly string[], fromMs: number) => MetricHistory;
}

const has = (code: string): boolean => Object.hasOwn(catalogues.en, code);

/** Ends the outage of a generated history with a completed failover. The findings that remain in `after` go on. */
export function applyFailover(history: EventHistory, run: RunRecord, after: Assessment): EventHistory {
  const atMs = run.endedAt ?? run.approvedAt;
  const lasts = { fromMs: atMs, untilMs: history.untilMs, end: "lasts" } as const;
  const remains = ({ told }: EventActivePeriod): boolean =>
    told.kind === "finding" && after.findings.some(({ code }) => code === told.finding.code);
  return {
    ...history,
    episodes: [
      ...history.episodes.map((one): EventActivePeriod =>
        one.end !== "lasts" || remains(one) ? one : { ...one, untilMs: atMs, end: "over" },
      ),
      { ...lasts, told: { kind: "level", level: after.level } },
      { ...lasts, told: { kind: "role", member: run.target, role: `${after.engine}/role.primary` } },
    ],
  };
}

/** Adds example data to an incident with a failover: what the core would have read from the hosts, and a note. */
function buildExampleContext(incident: GroupedIncident): IncidentContext {
  const {
    incidentId,
    parts: [part],
    fromMs,
    untilMs,
  } = incident;
  const [leader] = listReplacedLeaders(part);
  if (leader === undefined) return { incident, has, record: findIncidentRecord([], incident) };
  const { member, successor } = leader;
  return {
    incident,
    has,
    record: {
      incidentId,
      notes: [
        {
          atMs: untilMs + 5_000,
          operator: "ops",
          text: "A reporting query used all memory. work_mem is lowered in INC-4417.",
        },
      ],
      losses: [
        {
          clusterId: part.cluster.clusterId,
          member,
          measuredMs: untilMs + 1_000,
          transactionCount: 0,
          isLowerBound: false,
        },
      ],
      logLines: [
        {
          member: successor,
          atMs: fromMs + 200,
          code: null,
          text: "FATAL:  could not receive data from WAL stream: server closed the connection unexpectedly",
        },
      ],
      exits: [{ member, message: createMessage("logs/exit.out-of-memory") }],
    },
  };
}

export function listExampleIncidents(pasts: readonly ClusterPast[], clusterId: string | null): IncidentSummary[] {
  return groupIncidents(pasts)
    .map((one) => summarizeIncident(buildExampleContext(one)))
    .filter(({ clusters }) => clusterId === null || clusters.some((one) => one.clusterId === clusterId));
}

export async function readExampleIncident(
  { pasts, readMetrics }: IncidentSources,
  incidentId: string,
): Promise<IncidentDetails> {
  // A generated history moves with the clock, so only the cluster's part of an ID stays the same.
  const incident = groupIncidents(pasts).find(
    (one) => parseIncidentId(one.incidentId)?.clusterDigest === parseIncidentId(incidentId)?.clusterDigest,
  );
  if (incident === undefined) throw new Error(`the gallery has no incident ${incidentId}`);
  const [{ cluster, current }] = incident.parts;
  const charts =
    current &&
    (await readIncidentCharts(incident, current, getGalleryTimeMs(), (series, fromMs) =>
      Promise.resolve(readMetrics(cluster.clusterId, series, fromMs)),
    ));
  return buildIncidentDetails(buildExampleContext(incident), charts, []);
}
