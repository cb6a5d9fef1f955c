import { randomUUID } from "node:crypto";
import { hostname } from "node:os";
import { setTimeout as pause } from "node:timers/promises";
import { createMessage } from "../../../contract/i18n/message";
import type { openJournalWithLock } from "../../recovery/runner/journal/open-journal";
import { RequestError } from "../../base/ipc/request-error";
import { createLeaseManager } from "../../recovery/runner/lease/lease";
import { createSshLeaseClient } from "../../recovery/runner/execute/perform-lease";
import { createRecoveryRunner } from "../../recovery/runner/runner";
import { getNodeRoute } from "../../remote/ssh/config/route";
import type { CoreContext } from "./context";
import type { ConnectionsAndCredentials } from "../../fleet/credentials/connections";
import type { RecoveryRunner } from "../../recovery/runner/runner";
import type { Monitor } from "../../monitor/poll/monitor";
import { listSignsOfLife } from "../../fleet/inventory/signs-of-life";
import type { RunRecord } from "../../../contract/model/recovery";
import { noLease, type SharedFactsPort } from "../../recovery/runner/ports";
import { findSignOfLife } from "../../operations/automatic/sign-of-life";
import { listRejectedFiles } from "../../monitor/investigate/rejected-file";
import { createRecentLogReader } from "../../monitor/investigate/start";
import { listStartObstacles } from "../../monitor/investigate/start-obstacles";
import { listDependentWarnings } from "../../operations/platform/dependents";
import type { Cluster } from "../../../contract/model/inventory";
import { hostMonitoringEngine, loadKnownPrograms } from "../../engines/registry";
import { markCommandLease } from "../../recovery/runner/give-way";
import { findHostScope, isHostScope, isJobScope, listClustersInScope } from "../../recovery/runner/host-scope";
import { warnOfMaintainedStarts } from "../../recovery/runner/plan/maintenance-warnings";
import type { RecoveryRunnerDeps } from "../../recovery/runner/runner-deps";
import { getOperatorName } from "../../base/ipc/caller";
import { explainReadOnly } from "../../../contract/logic/read-only";
import { createRecoveryStepExecutor } from "../../recovery/runner/execute/perform";
import type { HostReaders } from "../../recovery/runner/plan/planning";
import type { SshConnectionPool } from "../../remote/ssh/access";
import { shareReads } from "../../remote/ssh/shared-reads";

interface RunnerStartOptions extends Pick<
  Parameters<typeof createRecoveryRunner>[0],
  "trust" | "performer" | "checkClients" | "checkNewBackup"
> {
  readonly observer: Monitor;
  readonly recovery: ReturnType<typeof openJournalWithLock>;
  readonly facts: SharedFactsPort;
  readonly onRunChanged: (run: RunRecord) => void;
}

const pollEveryMs = 500;

/** Connects the recovery runner to the journal, the hosts and the inventory. */
export function startRecoveryRunner(
  context: CoreContext,
  { access, wire, resolve }: ConnectionsAndCredentials,
  { recovery, observer, trust, performer, facts, checkClients, checkNewBackup, onRunChanged }: RunnerStartOptions,
): RecoveryRunner {
  const { core, clock, operator, announce, getEngineForCluster, inventory, preferences, debugLog } = context;
  const leaseClient = createSshLeaseClient(access);
  const createHostChecks = (pool: SshConnectionPool): Omit<HostReaders, "performer"> => ({
    listDependentWarnings: (cluster) =>
      listDependentWarnings({ access: pool, wire, clock, inventory, monitor: observer }, cluster),
    listStartObstacles: async (seen, members) => {
      const assessment = observer.latest(seen.cluster.clusterId);
      const readLog = createRecentLogReader({ ...context, access }, () => assessment);
      return [
        ...warnOfMaintainedStarts(assessment, members),
        ...(await listStartObstacles({ access: pool, wire, clock }, seen, members)),
        ...(await listRejectedFiles({ access: pool, wire, clock, assessment, readLog }, seen, members)),
      ];
    },
  });
  const deps: RecoveryRunnerDeps = {
    journal: recovery.journal,
    observer,
    performer,
    facts,
    ...(checkClients && { checkClients }),
    ...(checkNewBackup && { checkNewBackup }),
    findSignOfLife: (cluster, host) =>
      findSignOfLife(
        access,
        cluster,
        host,
        getEngineForCluster(cluster).open(({ clients }) => clients?.greeting),
      ),
    listSignsOfLife: (cluster, claim) => listSignsOfLife(access, getEngineForCluster(cluster), cluster, claim),
    newId: randomUUID,
    clock,
    trust,
    pause,
    getCluster: context.findCluster,
    ...createHostChecks(access),
    shareHostReads: (reads) => {
      const shared = shareReads(access, reads);
      const executor = createRecoveryStepExecutor({ access: shared, wire, clock, loadPrograms: loadKnownPrograms });
      return { performer: executor, ...createHostChecks(shared) };
    },
    reachedAs: async (cluster, node) => {
      const login = cluster.nodes.find((one) => one.node === node)?.login;
      if (login === undefined) throw new RequestError("not-found", createMessage("request/node-unknown", { node }));
      return getNodeRoute(access.node(node), () => resolve(login));
    },
    get operator() {
      return getOperatorName(operator);
    },
    desktop: hostname(),
    leases: createLeaseManager({
      ...leaseClient,
      ask: async (...request) => markCommandLease(await leaseClient.ask(...request), () => recovery.journal.runs()),
      clock,
      newId: randomUUID,
      pause,
      every: (ms, work) => {
        const timer = setInterval(work, ms);
        return () => clearInterval(timer);
      },
    }),
    explainReadOnly: (clusterId) =>
      context.findDataBlocker() === "newer"
        ? createMessage("recovery/read-only")
        : explainReadOnly(preferences.read(), context.findCluster(clusterId)),
    getEngineForCluster,
    announce: (run, isAmendment = false) => {
      const { runId, action, target, state, steps } = run;
      debugLog.note("run", { runId, action, target, state, steps: steps.map((one) => one.state) });
      if (isJobScope(run.clusterId)) return;
      announce("run:changed", run);
      if (!isAmendment && !isHostScope(run.clusterId)) onRunChanged(run);
    },
    pollEveryMs,
    barred: core.plansOnly === true ? null : recovery.barred,
    plansOnly: core.plansOnly,
    isAlone: recovery.isAlone,
  };
  return createRecoveryRunner(addHostScopes(deps, facts, () => inventory.read()));
}

/** A host's scope is not polled and shares no records. It is read-only if any cluster on the host is. */
function addHostScopes(
  deps: RecoveryRunnerDeps,
  facts: SharedFactsPort,
  listClusters: () => readonly Cluster[],
): RecoveryRunnerDeps {
  return {
    ...deps,
    get operator() {
      return deps.operator;
    },
    getCluster: (id) => (isHostScope(id) ? findHostScope(listClusters(), id) : deps.getCluster(id)),
    getEngineForCluster: (cluster) =>
      isHostScope(cluster.clusterId) ? hostMonitoringEngine : deps.getEngineForCluster(cluster),
    explainReadOnly: (id) => {
      if (!isHostScope(id)) return deps.explainReadOnly(id);
      const reasons = listClustersInScope(listClusters(), id).map(({ clusterId }) => deps.explainReadOnly(clusterId));
      return reasons.find((one) => one !== null) ?? null;
    },
    trust: { ...deps.trust, explainStaleness: (id) => (isHostScope(id) ? null : deps.trust.explainStaleness(id)) },
    leases: {
      ...deps.leases,
      take: async (cluster, ...rest) => (isJobScope(cluster.clusterId) ? noLease : deps.leases.take(cluster, ...rest)),
      rival: async (cluster, ...rest) => (isJobScope(cluster.clusterId) ? null : deps.leases.rival(cluster, ...rest)),
    },
    facts: {
      ...facts,
      findHold: async (cluster, plan) => (isHostScope(cluster.clusterId) ? null : facts.findHold(cluster, plan)),
      listWarnings: async (cluster, target) =>
        isHostScope(cluster.clusterId) ? [] : facts.listWarnings(cluster, target),
      noteStart: async (cluster, run) => (isHostScope(cluster.clusterId) ? undefined : facts.noteStart(cluster, run)),
    },
  };
}
