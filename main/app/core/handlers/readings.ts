import type { RequestInput } from "../../../../contract/ipc/channels";
import { redactAll } from "../../../../contract/logic/redact";
import { createMessage } from "../../../../contract/i18n/message";
import { keepHoursOfDay } from "../../../../contract/logic/hours-of-day";
import { getHostMetric } from "../../../../contract/logic/host-metrics";
import type { Cluster } from "../../../../contract/model/inventory";
import type { Logs } from "../../../../contract/model/logs";
import { findEngineById } from "../../../engines/registry";
import { readProcessExit } from "../../../engines/shared/process/read-exit";
import { readLogs } from "../../../monitor/logs/read-logs";
import { readPatternReport } from "../../../monitor/logs/start";
import { buildMemberConfig } from "../../../fleet/inventory/gather";
import type { IpcRequestHandlers } from "../../../base/ipc/dispatch";
import { RequestError } from "../../../base/ipc/request-error";
import { readStatus, sampleAndFollow } from "./read-status";
import { readHistoricalFleet, readHistoricalAssessment } from "./history";
import { exportMetrics } from "../../../reporting/report/export-metrics";
import { exportReadiness } from "../../../reporting/report/export-readiness";
import { exportReport } from "../../../reporting/report/export-report";
import { findJobsOverview } from "../../../monitor/jobs/handlers";
import type { HandlerDeps } from "./handler-deps";
import type { SharedHandlerFunctions } from "../../../fleet/inventory/request-helpers";
import { explainReportIncidents } from "../../../reporting/incidents/read-pasts";

type RequestName =
  | "fleet:read"
  | "status:read"
  | "cluster:read"
  | "cluster:refresh"
  | "evidence:read"
  | "logs:read"
  | "logs:read-whole"
  | "log-patterns:read"
  | "history:read"
  | "past:read"
  | "cluster:then"
  | "fleet:then"
  | "report:export"
  | "metrics:export";

/**
 * Creates the handlers that read or export current and historical cluster data: assessments, metrics, logs and reports.
 */
export function createClusterDataHandlers(
  deps: HandlerDeps,
  { getCluster }: SharedHandlerFunctions,
): Pick<IpcRequestHandlers, RequestName> {
  return {
    "fleet:read": () => {
      deps.fleet.syncInventory();
      return Promise.resolve(deps.fleet.listRows());
    },
    "status:read": (request) => readStatus(deps, request),
    "cluster:read": ({ clusterId }) => {
      // Poll this cluster sooner, because the user is viewing it. The window sends `cluster:read` only for the cluster
      // on screen.
      deps.monitor.expeditePoll(getCluster(clusterId).clusterId);
      return Promise.resolve(deps.monitor.latest(clusterId));
    },
    "cluster:refresh": ({ clusterId, takesSamples }) => {
      deps.fleet.syncLogins();
      deps.access.retryNow(getCluster(clusterId).nodes.map(({ node }) => node));
      return takesSamples ? sampleAndFollow(deps, clusterId) : deps.monitor.refresh(clusterId);
    },
    "evidence:read": ({ clusterId, evidenceId, atMs }) =>
      atMs !== undefined
        ? deps.past.evidence(clusterId, evidenceId, atMs)
        : Promise.resolve(redactAll(deps.monitor.evidence(clusterId, evidenceId))),
    "logs:read": async (request) => {
      const logs = await readClusterLogs(deps, getCluster(request.clusterId), request, { isWhole: false });
      if (deps.core.watch) deps.past.noteLines(request.clusterId, logs.lines);
      return logs;
    },
    "logs:read-whole": (request) => readClusterLogs(deps, getCluster(request.clusterId), request, { isWhole: true }),
    "log-patterns:read": (request) => readPatternReport(deps, getCluster(request.clusterId), request),
    "history:read": async ({ clusterId, series, fromMs, hoursOfDay }) =>
      keepHoursOfDay(
        await deps.history.read(getCluster(clusterId).clusterId, series, fromMs, deps.monitor.pauseMs()),
        hoursOfDay,
      ),
    "past:read": ({ clusterId, fromMs, untilMs }) => deps.past.read(getCluster(clusterId).clusterId, fromMs, untilMs),
    "cluster:then": ({ clusterId, atMs }) => readHistoricalAssessment(deps, getCluster(clusterId).clusterId, atMs),
    "fleet:then": ({ atMs }) => readHistoricalFleet(deps, atMs),
    "report:export": (argument) => {
      const { clusterId, kind, clusterIds = clusterId === null ? undefined : [clusterId] } = argument;
      const clusters = clusterIds?.map((one) => getCluster(one)) ?? deps.inventory.read();
      if (kind === "readiness") return exportReadiness(deps, clusters, argument);
      return exportReport(
        {
          ...deps,
          explainIncidents: (report, history) => explainReportIncidents({ ...deps, ...history }, report),
          findJobs: (cluster) => findJobsOverview(deps, cluster),
        },
        clusters,
        argument,
      );
    },
    "metrics:export": ({ rows }) => exportMetrics(deps.core, rows),
  };
}

async function readClusterLogs(
  { access, clock, monitor }: Pick<HandlerDeps, "access" | "clock" | "monitor">,
  cluster: Cluster,
  { clusterId, member, ...logQuery }: RequestInput<"logs:read">,
  { isWhole }: { readonly isWhole: boolean },
): Promise<Logs> {
  const engine = findEngineById(cluster.engine);
  if (engine === undefined)
    throw new RequestError("not-found", createMessage("request/engine-unknown", { engine: cluster.engine }));
  const members = cluster.members.filter((one) => member === undefined || one.member === member);
  if (member !== undefined && members.length === 0)
    throw new RequestError("not-found", createMessage("request/member-unknown", { name: cluster.name, member }));
  const clockOffsetMs = (node: string): number | null => getHostMetric(monitor.latest(clusterId), node, "clockOffset");
  const from = { access, resolveMemberConfig: buildMemberConfig, clockOffsetMs, nowMs: () => clock.nowMs() };
  const logs = await readLogs({ ...from, readProcessExit, isWhole }, engine, members, logQuery);
  return { ...logs, sources: redactAll(logs.sources) };
}
