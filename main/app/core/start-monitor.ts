import { hostMonitoringEngine } from "../../engines/registry";
import { createMetricHistoryCache } from "../../monitor/poll/metric-history-cache";
import { createMonitor } from "../../monitor/poll/monitor";
import { createProbeRunner } from "../../remote/probe/run-probes";
import { getMaxPollIntervalMs } from "../../monitor/poll/failover-readiness";
import { readPlatformCircumstances } from "../../operations/platform/circumstances";
import type { BackupTracking } from "../../monitor/backups/start";
import type { Investigator } from "../../monitor/investigate/investigator";
import { createRecentLogReader } from "../../monitor/investigate/start";
import type { CoreContext } from "./context";
import type { ConnectionsAndCredentials } from "../../fleet/credentials/connections";
import type { Monitor, MonitorDeps } from "../../monitor/poll/monitor";
import type { SuggestionChecker } from "../../recovery/preflight/suggestion-checker";
import { isFenceAction, type SharedFacts } from "../../recovery/team/shared-facts";
import { startProblemBuilder } from "../../monitor/problems/start";
import type { OldLeaderAwaitingFencing } from "../../recovery/runner/journal/deferred-fences";
import type { Cluster } from "../../../contract/model/inventory";
import { startLogFollowing } from "../../monitor/logs/start";
import { findPlatformGraph } from "../../fleet/inventory/platform-graph";
import type { PlatformRun } from "../../../contract/model/platform";
import type { RunRecord } from "../../../contract/model/recovery";

/**
 * Starts the monitor that polls the clusters. Each health assessment is saved to the history stores and then passed to
 * the `announce` callback.
 */
export function startMonitor(
  context: CoreContext,
  { access, wire }: ConnectionsAndCredentials,
  backups: BackupTracking,
  {
    startsAfter,
    announce,
    isRecovering,
    facts,
    suggestions,
    investigator,
    listRuns,
    listUnfenced,
    findPlatformRun,
    clientCheck,
    listJobs,
    listStartCheckFindings,
  }: Required<
    Pick<
      MonitorDeps,
      "startsAfter" | "announce" | "isRecovering" | "clientCheck" | "listJobs" | "listStartCheckFindings"
    >
  > & {
    readonly listRuns: (clusterId: string) => readonly RunRecord[];
    readonly listUnfenced: (cluster: Cluster) => readonly OldLeaderAwaitingFencing[];
    readonly findPlatformRun: (clusterId: string) => PlatformRun | null;
    readonly facts: SharedFacts;
    readonly investigator: Investigator;
    readonly suggestions: SuggestionChecker;
  },
): Monitor {
  const { core, clock, getEngineForCluster, preferences, history, past, statusHistory, debugLog } = context;
  const buildProblems = startProblemBuilder({
    ...context,
    access,
    wire,
    listRuns,
    isWatching: core.watch,
    listMaintenance: facts.listMaintenance,
    listUnfenced: (cluster) =>
      listUnfenced(cluster).map(({ member, node, failover }) => ({
        member,
        node,
        successor: failover.target,
        replacedAtMs: failover.approvedAt,
      })),
    isFence: (cluster, action) => isFenceAction(getEngineForCluster(cluster), action),
    readPlatform: (assessment) =>
      readPlatformCircumstances({ ...context, monitor, isRecovering, findPlatformRun }, assessment),
    findDiagnosis: (clusterId, finding) => investigator.findDiagnosis(clusterId, finding),
    investigate: (assessment) => investigator.annotate(assessment),
    findLastReadings: (clusterId) => monitor.findLastReadings(clusterId),
    refresh: (clusterId) => void (isRecovering(clusterId) || monitor.refreshSoon(clusterId)),
  });
  const logs = startLogFollowing({
    ...context,
    access,
    isRecovering,
    findAssessment: (clusterId) => monitor.latest(clusterId),
    listRelatedIds: (clusterId) =>
      findPlatformGraph(context.inventory.read(), clusterId).clusters.map((one) => one.clusterId),
  });
  const monitor: Monitor = createMonitor({
    clock,
    access,
    take: createProbeRunner({ clock, wire }),
    getEngineForCluster,
    host: hostMonitoringEngine,
    listThresholds: () => preferences.read().thresholds,
    readSharedFindings: async (cluster, isHealthy) => [
      ...(await facts.readFindings(cluster, isHealthy)),
      ...(await logs.listFindings(cluster, monitor.latest(cluster.clusterId))),
    ],
    loadPastMetrics: createMetricHistoryCache(clock, history),
    activity: {
      store: context.activity,
      readLog: createRecentLogReader({ ...context, access }, (clusterId) => monitor.latest(clusterId)),
      nowMs: () => clock.nowMs(),
      isWatching: core.watch,
      failed: (error) => console.error(`activity: ${String(error)}`),
    },
    pauseMs: () => preferences.read().cycleSeconds * 1000,
    getMaxPauseMs: (clusterId) => getMaxPollIntervalMs(context.findCluster(clusterId)?.automatic),
    usedMs: () => {
      const { user, system } = process.cpuUsage();
      return (user + system) / 1_000;
    },
    random: Math.random,
    watch: core.watch,
    startsAfter,
    isRecovering,
    clientCheck,
    listBackups: backups.listForPoll,
    listJobs,
    listStartCheckFindings,
    explain: async (...polled) => suggestions.apply(await buildProblems(...polled)),
    remember: context.engineMemory.note,
    announce: (assessment, startedAt) => {
      // A one-shot CLI command does not write history, because the app may be writing it at the same time.
      // Without a start time, the assessment is an old one that has only been marked stale.
      if (core.watch && startedAt !== null) {
        history.note(assessment);
        const changedAtMs = past.note(assessment, (id) => evidence(assessment.clusterId, id));
        statusHistory.note(assessment, changedAtMs);
      }
      debugLog.note("cycle", {
        cluster: assessment.name,
        tookMs: assessment.tookMs,
        level: assessment.level,
        findings: assessment.findings.map(({ code }) => code),
        nodes: assessment.nodes,
      });
      announce(assessment, startedAt);
    },
  });
  const evidence: Monitor["evidence"] = (clusterId, id) =>
    monitor.evidence(clusterId, id) ?? backups.findEvidence(clusterId, id);
  const close = (): void => {
    logs.close();
    monitor.close();
  };
  return { ...monitor, evidence, close };
}
