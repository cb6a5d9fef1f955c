// Runs readiness checks, keeps their results, and predicts the loss of any set of hosts.
import { createHash } from "node:crypto";
import { redactAll } from "../../../contract/logic/redact";
import type { Cluster } from "../../../contract/model/inventory";
import type { ClusterLoss, HostShutdownImpact, Readiness } from "../../../contract/model/readiness";
import { markAcceptedRisks } from "../../monitor/assess/acceptance";
import { createConcurrencyLimiter } from "../../base/limiter";
import { assessReadiness } from "./assess";
import { collectFacts, type ReadinessDeps } from "./collect";
import { describeServers, isOutdated } from "./outdated";
import { openReadinessStore, type ReadinessStore, type StoredResult } from "./store";
import { listServerHosts, startSurvey, type Survey, type SurveyPoll } from "./survey";
import { createSurveyMemory } from "./recent-surveys";
import { predictHostsLoss, predictHostStop } from "./predict";

export interface ReadinessChecker {
  readonly store: ReadinessStore;
  /**
   * Returns the last results without asking any host. By default it covers all clusters. One whose servers have changed
   * since counts as unchecked.
   */
  read(clusterIds?: readonly string[]): Readiness;
  /**
   * Checks the clusters whose result is older than `maxAgeMs` or has been outdated by a run, a verification or a change
   * of settings or servers. It starts processes on the hosts and changes nothing there.
   */
  check(request: {
    readonly clusterIds?: readonly string[] | undefined;
    readonly maxAgeMs: number;
  }): Promise<Readiness>;
  /** Polls the clusters that could notice the loss of these hosts, and predicts what it would do to each. */
  predict(nodes: readonly string[]): Promise<ClusterLoss[]>;
  /** The same prediction for one host, with the handovers to run before stopping it. */
  predictStop(node: string, poll: SurveyPoll): Promise<HostShutdownImpact[]>;
}

const maxConcurrentClusters = 6;
/** A check that takes longer is waiting for a host, and need not hold up the others. */
const maxSlotHoldMs = 45_000;

export function createReadinessChecker(deps: ReadinessDeps): ReadinessChecker {
  const store = openReadinessStore(deps);
  const limiter = createConcurrencyLimiter(maxConcurrentClusters);
  const pending = new Map<string, Promise<void>>();
  const lastCheckByHost = new Map<string, Promise<void>>();
  const recallSurveys = createSurveyMemory(deps.clock);
  const progress = { doneCount: 0, totalCount: 0 };

  const selectClusters = (clusterIds?: readonly string[]): readonly Cluster[] =>
    deps.inventory.read().filter(({ clusterId }) => clusterIds?.includes(clusterId) ?? true);

  const hasChanged = (stored: StoredResult): boolean => isOutdated(stored, (id) => deps.monitor.latest(id));

  /** A result that was made since `askedAtMs` is the answer to that request, whatever has changed during the check. */
  function read(clusterIds?: readonly string[], askedAtMs = Infinity): Readiness {
    const clusters = selectClusters(clusterIds);
    const results = new Map(
      clusters
        .flatMap(({ clusterId }) => store.results.find(clusterId) ?? [])
        .filter((one) => one.result.checkedAt >= askedAtMs || !hasChanged(one))
        .map((one) => [one.result.clusterId, one]),
    );
    return {
      clusters: clusters.flatMap((cluster) => {
        const stored = results.get(cluster.clusterId);
        if (stored === undefined) return [];
        const risks = markAcceptedRisks(stored.result.risks, deps.listAcceptances(cluster.clusterId));
        return { ...stored.result, name: cluster.name, environment: cluster.environment ?? null, risks };
      }),
      unchecked: clusters
        .filter((one) => !results.has(one.clusterId))
        .map(({ clusterId, name }) => ({ clusterId, name })),
      labels: store.labels.read(),
    };
  }

  function describeBasis(survey: Survey, cluster: Cluster): string {
    const parts = [
      survey.listWithRequired(cluster).map((one) => ({ ...one, acceptedWarnings: undefined })),
      store.labels.read(),
      deps.runner.runs(cluster.clusterId).map(({ runId, endedAt }) => [runId, endedAt]),
      deps.comparisons.read(cluster.clusterId),
    ];
    return createHash("sha256").update(JSON.stringify(parts)).digest("hex");
  }

  function startCheck(survey: Survey, cluster: Cluster, basis: string): Promise<void> {
    const { clusterId } = cluster;
    const run = async (): Promise<void> => {
      const facts = await collectFacts(deps, survey, cluster, store.labels.read());
      const servers = [...facts.observed].map(([id, { assessment }]) => [id, describeServers(assessment)] as const);
      const result = redactAll(assessReadiness(facts));
      if (deps.findCluster(clusterId) !== null)
        store.results.putSoon(clusterId, { result, basis, servers: Object.fromEntries(servers) });
    };
    if (pending.size === 0) Object.assign(progress, { doneCount: 0, totalCount: 0 });
    progress.totalCount += 1;
    // The dry runs of several clusters at once would fill a shared host's SSH channels, and its probes would time out.
    const hosts = listServerHosts(cluster);
    const turn = Promise.allSettled(hosts.flatMap((node) => lastCheckByHost.get(node) ?? []));
    const checking = turn
      .then(() => limiter.run(run, maxSlotHoldMs))
      .finally(() => {
        pending.delete(clusterId);
        progress.doneCount += 1;
        deps.announce("readiness:progress", { ...progress });
      });
    pending.set(clusterId, checking);
    for (const node of hosts) lastCheckByHost.set(node, checking);
    return checking;
  }

  /** The check that is under way may have polled before a server changed. */
  async function joinCheck(cluster: Cluster, basis: string): Promise<void> {
    await pending.get(cluster.clusterId);
    const result = store.results.find(cluster.clusterId);
    if (result === null || !hasChanged(result)) return;
    await (pending.get(cluster.clusterId) ?? startCheck(startSurvey(deps), cluster, basis));
  }

  return {
    store,
    read: (clusterIds) => read(clusterIds),
    check: async ({ clusterIds, maxAgeMs }) => {
      deps.fleet.syncLogins();
      const [survey, nowMs] = [startSurvey(deps), deps.clock.nowMs()];
      const clusters = selectClusters(clusterIds).map((cluster) => ({
        cluster,
        basis: describeBasis(survey, cluster),
      }));
      const due = clusters.filter(({ cluster, basis }) => {
        const stored = store.results.find(cluster.clusterId);
        if (stored?.basis !== basis || stored.servers === undefined || hasChanged(stored)) return true;
        return Math.abs(nowMs - stored.result.checkedAt) >= maxAgeMs;
      });
      if (due.length === 0) return read(clusterIds);
      const checks = due.map(({ cluster, basis }) =>
        pending.has(cluster.clusterId) ? joinCheck(cluster, basis) : startCheck(survey, cluster, basis),
      );
      deps.announce("readiness:progress", { ...progress });
      const outcomes = await Promise.allSettled(checks);
      // A cluster that is removed during its check fails it, which concerns nobody.
      for (const [index, outcome] of outcomes.entries())
        if (outcome.status === "rejected" && deps.findCluster(due[index]?.cluster.clusterId ?? "") !== null)
          throw outcome.reason;
      return read(clusterIds, nowMs);
    },
    predict: (nodes) => predictHostsLoss(deps, nodes),
    predictStop: (node, poll) => predictHostStop(deps, node, poll, recallSurveys(node, poll === "last")),
  };
}
