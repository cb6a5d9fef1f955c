import type { ScheduledReport } from "../../../contract/model/alerts";
import type { PlatformRun } from "../../../contract/model/platform";
import type { RunRecord } from "../../../contract/model/recovery";
import { clusterChangeAuditEntrySchema } from "../../../contract/model/settings";
import type { Concern } from "../../reporting/alerts/reminders";
import { startInvestigations } from "../../monitor/investigate/start";
import type { Monitor } from "../../monitor/poll/monitor";
import { logUnlessClosed } from "../../monitor/poll/peer-check";
import { createProbeRunner } from "../../remote/probe/run-probes";
import { openJournalWithLock } from "../../recovery/runner/journal/open-journal";
import type { OldLeaderAwaitingFencing } from "../../recovery/runner/journal/deferred-fences";
import { readServiceReport } from "../../reporting/incidents/service-report";
import type { BackendApi, CoreListener, CoreDeps } from "../../base/ipc/port";
import { dispatchRequest } from "../../base/ipc/dispatch";
import { startAlerting } from "../../reporting/alerts/alerting";
import { startControlServer } from "../attach/control-server";
import { restrictReply } from "../attach/restrict-reply";
import { createConnectionListener, scheduleEarlyPollForHost } from "./connection-listener";
import { createHandlers } from "./handlers/handlers";
import { createStartupDelay } from "./startup-delay";
import { createReadinessChecker } from "../../operations/readiness/checker";
import { startComparisons } from "../../monitor/verify/start";
import { heartbeatIntervalMs, createFreshnessTracker } from "../../recovery/runner/execute/freshness";
import { createRecoveryStepExecutor } from "../../recovery/runner/execute/perform";
import { openAuditLog } from "../../base/store/audit-log";
import { listConcerns } from "../../reporting/alerts/concerns";
import { arePollsFinishing } from "../../../contract/logic/level";
import { createNotifier } from "../../reporting/alerts/notifier";
import { createStartCheckTracker, startAutomaticRecovery } from "../../operations/automatic/start";
import { createConnectionsAndCredentials } from "../../fleet/credentials/connections";
import { createSettingsFollower } from "../../fleet/discover/follow/start";
import { openCoreContext } from "./context";
import { createFleetManager } from "./fleet";
import { findLastPlatformRun, platformKind } from "../../operations/platform/operation";
import { applyRunToStop } from "../../operations/platform/planned-stops";
import { startBackupTracking, type BackupTracking } from "../../monitor/backups/start";
import { startSelfChecks } from "./self-checks";
import { startCopyingIncidentActivity } from "../../reporting/incidents/activity";
import { followCanaryRun } from "../../recovery/client-check/canary/approval";
import { addCanaryToSnapshots } from "../../recovery/client-check/silence";
import type { ClientCheck } from "../../recovery/client-check/start";
import { startClientChecks } from "./start-client-check";
import { startHostWork } from "./start-host-work";
import { startOperations } from "./start-operations";
import { startMonitor } from "./start-monitor";
import { startRecoveryRunner } from "./start-runner";
import type { SuggestionChecker } from "../../recovery/preflight/suggestion-checker";
import { startSuggestionChecker } from "./start-suggestion-checker";
import { createRunFactRecorder } from "../../recovery/team/after-run";
import { findCaller, runAsCaller, routeFilesToCaller } from "../../base/ipc/caller";
import { createSharedFacts } from "../../recovery/team/shared-facts";
import { startRehearsals } from "../../operations/rehearsal/start";
import { loadKnownPrograms } from "../../engines/registry";
import { startTestScheduler } from "../../operations/restore/scheduler";
import { startJobTracking } from "../../monitor/jobs/start";
import { startCopyTracking } from "../../operations/restore/tracker";
import { checkNewBackup } from "../../operations/tasks/handlers";

/**
 * Creates Evenkeel's backend (the core): its stores, SSH connections, monitor, recovery runner and request handlers.
 * Throws if the data directory is unusable.
 */
export function createCore(deps: CoreDeps): BackendApi & { readonly resumed: Promise<void> } {
  const listeners = new Set<CoreListener>();
  const opened = openCoreContext({ ...deps, shell: routeFilesToCaller(deps.shell) }, (name, payload) =>
    listeners.forEach((listener) => listener(name, payload)),
  );
  const context: typeof opened = {
    ...opened,
    getEngineForCluster: (cluster) =>
      addCanaryToSnapshots(backups.addToSnapshots(opened.getEngineForCluster(cluster), cluster), cluster, {
        isInstalled: () => opened.findCluster(cluster.clusterId)?.canary !== undefined,
        measureSilenceMs: (tester, node) => clientCheck.measureSilenceMs(cluster.clusterId, tester, node),
      }),
  };
  const { clock, inventory, debugLog } = context;
  const connections = createConnectionsAndCredentials(context, (node) =>
    scheduleEarlyPollForHost(fleet.listHosts(), monitor, node),
  );
  const { access, vault } = connections;
  const alerting = startAlerting({
    ...context,
    readReport: (...request): Promise<ScheduledReport> =>
      readServiceReport({ ...context, monitor, runner, readiness }, ...request),
    vault,
    listConcerns: (): readonly Concern[] => listConcerns({ ...context, runner, byItself, fences, monitor }),
    isRecovering: (clusterId): boolean => runner.isRecoveryActive(clusterId),
    isPolling: (): boolean => arePollsFinishing(fleet.listRows(), clock.nowMs()),
  });
  const notifier = createNotifier(context, alerting);
  let revalidation: Promise<void> | undefined;
  const trust = createFreshnessTracker({
    clock,
    tilted: () => {
      runner.dropPlans();
      byItself.distrust();
      monitor.distrust(revalidation);
    },
  });
  const heartbeatTimer = setInterval(() => trust.beat(), heartbeatIntervalMs);
  const start = createStartupDelay(deps.interactive ? inventory.read().flatMap(({ nodes }) => nodes).length : 0);
  const facts = createSharedFacts(context, {
    access,
    listRuns: (clusterId): readonly RunRecord[] => runner.runs(clusterId),
    changed: (clusterId): void => {
      if (!deps.watch) return;
      watchFences(clusterId);
      monitor.expeditePoll(clusterId);
      context.announce("maintenance:changed", facts.listMaintenance());
    },
  });
  const backups: BackupTracking = startBackupTracking(context, connections);
  const copies = startCopyTracking({ ...context, backups });
  const testedBackups = { ...backups, listForPoll: copies.listForPoll };
  const suggestions: SuggestionChecker = startSuggestionChecker(context, () => ({ monitor, runner }));
  const investigator = startInvestigations({
    ...context,
    ...connections,
    getMonitor: (): Monitor => monitor,
    isRecovering: (clusterId): boolean => runner.isRecoveryActive(clusterId),
  });
  const clientCheck: ClientCheck = startClientChecks(context, connections, () => ({ monitor, runner, performer }));
  let canaryRecorded = Promise.resolve();
  const jobs = startJobTracking(context, connections);
  const startChecks = createStartCheckTracker({
    ...context,
    access,
    take: createProbeRunner({ ...context, ...connections }),
  });
  const monitor = startMonitor(context, connections, testedBackups, {
    listStartCheckFindings: startChecks.listFindings,
    clientCheck,
    listJobs: (cluster, source, isOneShot) =>
      jobs.notePoll(context.findCluster(cluster.clusterId) ?? cluster, source, isOneShot),
    investigator,
    suggestions,
    listRuns: (clusterId): readonly RunRecord[] => runner.runs(clusterId),
    listUnfenced: (cluster): readonly OldLeaderAwaitingFencing[] => fences.listUnsettled(cluster),
    findPlatformRun: (clusterId): PlatformRun | null => findLastPlatformRun(platforms, clusterId),
    startsAfter: start.painted,
    isRecovering: (clusterId): boolean => runner.isRecoveryActive(clusterId),
    announce: (assessment, startedAt) => {
      if (startedAt !== null) trust.roundRead(assessment.clusterId, startedAt);
      if (deps.watch && startedAt !== null) {
        const { clusterId } = assessment;
        notifier.notePoll(assessment);
        if (recovery.barred === null)
          context.leaders.note(assessment, context.findCluster(assessment.clusterId)?.maxLagBytes);
        if (deps.mayRecover) void runAsCaller(null, () => byItself.seen(assessment));
        comparing.notePoll(assessment);
        if (recovery.isAlone) runAsCaller(null, () => follower.notePoll(assessment)).catch(logUnlessClosed);
        runAsCaller(null, () => suggestions.check(assessment)).then(
          (hasNews) => hasNews && monitor.refreshSoon(clusterId),
          logUnlessClosed,
        );
      }
      facts.notePoll(assessment);
      fleet.publishCluster(assessment.clusterId);
    },
    facts,
  });
  const recovery = openJournalWithLock(deps.userDataDirectory, deps.mayRecover, clock);
  const performer = createRecoveryStepExecutor({ ...connections, clock, loadPrograms: loadKnownPrograms });
  const recorder = createRunFactRecorder(context, {
    facts,
    monitor,
    performer,
    addComparison: (clusterId, comparison): void => runner.addComparison(clusterId, comparison),
  });
  const runner = startRecoveryRunner(context, connections, {
    performer,
    facts: facts.port,
    recovery,
    observer: monitor,
    trust,
    checkClients: (run, isServing) => clientCheck.checkRun(run, isServing),
    checkNewBackup: (...wanted) => checkNewBackup({ backups, monitor }, ...wanted),
    onRunChanged: (run) => {
      canaryRecorded = canaryRecorded.then(() => followCanaryRun(inventory, run));
      comparing.noteRun(run);
      operations.noteRun(run);
      context.plannedStops.set(run.clusterId, applyRunToStop(context.plannedStops.find(run.clusterId), run));
      byItself.onRunChanged(run);
      if (run.endedAt === null) return;
      startChecks.expire(run.clusterId);
      recorder.noteEnd(run);
      watchFences(run.clusterId);
    },
  });
  const fleet = createFleetManager({ ...context, access, monitor, runner, onPublished: notifier.noteFleet });
  if (deps.watch) access.onChange(createConnectionListener({ fleet: fleet.listHosts, monitor, runner }));
  const { byItself, fences } = startAutomaticRecovery(context, {
    access,
    runner,
    fleet,
    monitor,
    notifier,
    facts,
    recorder,
  });
  const log = openAuditLog(context.getDataPath("changes.log"), clusterChangeAuditEntrySchema);
  const comparing = startComparisons({ ...context, ...connections, log, monitor, runner });
  const follower = createSettingsFollower({ ...context, ...connections, log, monitor, runner, fleet });
  const readiness = createReadinessChecker({
    ...context,
    ...connections,
    backups,
    comparing,
    fleet,
    log,
    monitor,
    runner,
  });
  const operations = startOperations({ ...context, runner, monitor });
  const platforms = operations.register(platformKind);
  const rehearsals = startRehearsals(
    { ...context, ...connections, monitor, fleet, startMeasuring: clientCheck.startMeasuring },
    operations,
  );
  const hostWork = startHostWork(
    { ...context, ...connections, log, monitor, runner, fleet },
    { clientCheck, facts, follower, notifier, operations, readiness },
  );
  const handlers = createHandlers({
    ...context,
    ...connections,
    ...hostWork,
    operations,
    platforms,
    rehearsals,
    follower,
    comparing,
    suggestions,
    alerting,
    backups,
    copies,
    byItself,
    facts,
    fences,
    fleet,
    investigator,
    jobs,
    log,
    monitor,
    readiness,
    runner,
    trust,
    startChecks,
  });
  for (const cluster of inventory.read()) fleet.startPolling(cluster);
  const watchFences = (clusterId: string): void => {
    if (deps.watch && runner.barred() === null) void runAsCaller(null, () => fences.watch(clusterId));
  };
  for (const { clusterId } of inventory.read()) watchFences(clusterId);
  // Roll back the recovery runs that an earlier Evenkeel process left interrupted between two steps. The promise
  // resolves when the rollbacks have finished.
  const resumed = runner.rollBackInterruptedRuns();
  if (deps.watch && runner.barred() === null)
    resumed.then(() => hostWork.patching.resumeInterrupted()).catch(logUnlessClosed);
  // Nobody is there to ask a service for the outcome of a run that it left in doubt.
  if (deps.isService === true)
    for (const { clusterId } of inventory.read())
      resumed.then(() => runner.hostIsBack(clusterId)).catch(logUnlessClosed);

  const stopCopying = deps.watch ? startCopyingIncidentActivity({ ...context, monitor, runner }) : null;
  const stopTests = deps.watch
    ? startTestScheduler({ ...context, ...connections, backups, copies, fleet, log, monitor, runner })
    : null;
  const stopSelfChecks = startSelfChecks(context, {
    runner,
    holdsJournal: recovery.isAlone,
    findJournalDamage: () => recovery.journal.findDamage(),
    listChannels: alerting.listStatus,
  });

  let holdsJournal = true;
  const core: BackendApi = {
    power: (state) => {
      if (state === "suspended") return trust.suspended();
      // Check every SSH connection after the computer wakes up. A connection can look open but be dead, which would
      // make probes wait for their full timeout.
      revalidation = access.revalidate().finally(() => (revalidation = undefined));
      trust.resumed();
    },
    handle: async (name, argument) => {
      const requestedAt = clock.nowMs();
      const reply = await dispatchRequest(handlers, name, argument);
      if (name === "fleet:read") start.onFirstPageLoaded();
      // Even the times of keystrokes are not recorded.
      if (name === "terminal:read" || name === "terminal:write") return reply;
      // Log the request's name, duration and outcome, but never its argument, which may contain a password.
      debugLog.note("request", {
        name,
        tookMs: clock.nowMs() - requestedAt,
        ...(!reply.ok && { failure: reply.kind, sentence: reply.sentence }),
      });
      return restrictReply(findCaller()?.role ?? "admin", name, reply, {
        listClusters: () => inventory.read(),
        listRuns: (clusterId) => runner.runs(clusterId),
      });
    },
    onEvent: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    close: async () => {
      await control?.finishGuestRuns();
      clearInterval(heartbeatTimer);
      stopCopying?.();
      stopTests?.();
      copies.close();
      stopSelfChecks();
      operations.close();
      fences.close();
      investigator.close();
      jobs.close();
      monitor.close();
      clientCheck.close();
      connections.prompts.close();
      if (holdsJournal) await control?.close();
      // Close the components that write to disk before closing the connections, so that an unresponsive host cannot
      // delay pending writes.
      await comparing.close();
      await alerting.close();
      await backups.tracker.close();
      await canaryRecorded;
      await context.closeStores();
      await Promise.all([runner.waitForLeaseRelease(), facts.flush()]);
      await connections.close();
      // A poll that ended meanwhile has opened the files again.
      await context.closeStores();
      if (holdsJournal) recovery.close();
    },
    releaseJournal: async () => {
      await control?.finishGuestRuns();
      holdsJournal = false;
      await control?.close();
      recovery.close();
    },
  };
  const control = recovery.isAlone
    ? startControlServer({
        ...deps,
        directory: deps.userDataDirectory,
        core,
        isWatching: deps.watch,
        failed: (error) => {
          debugLog.note("control-socket", { problem: String(error) });
          if (deps.isService === true) console.error(`attach: ${String(error)}`);
        },
      })
    : null;
  return { ...core, resumed };
}
