// Polls the clusters of one check or prediction, each once, and finds out how they are related.
import { createMessage } from "../../../contract/i18n/message";
import { findDependency, listRequiredClusters, type ClusterDependency } from "../../../contract/logic/platform";
import type { Cluster } from "../../../contract/model/inventory";
import type { FailureDomain, HostLabel } from "../../../contract/model/readiness";
import { RequestError } from "../../base/ipc/request-error";
import type { Probe } from "../../remote/probe/probe";
import { createProbeRunner } from "../../remote/probe/run-probes";
import type { Services } from "../../services";
import { listFailureDomains } from "./domains";
import type { ObservedCluster } from "./facts";
import { isStale } from "../../../contract/logic/level";

export interface Survey {
  observe(cluster: Cluster): Promise<ObservedCluster>;
  /** Observes a cluster together with all that it relies on. */
  observeRequired(cluster: Cluster): Promise<ReadonlyMap<string, ObservedCluster>>;
  /** Lists the cluster and all that it relies on. */
  listWithRequired(cluster: Cluster): readonly Cluster[];
  listDomains(cluster: Cluster, labels: readonly HostLabel[]): Promise<readonly FailureDomain[]>;
}

const bootIdProbe: Probe<string> = {
  ask: { kind: "read", script: 'read -r line </proc/sys/kernel/random/boot_id && echo "$line"' },
  parse: (text) => text.trim(),
};

/** `last` takes the last poll, `once` polls again, and `sample` also waits for what only several polls show. */
export type SurveyPoll = "last" | "once" | "sample";

export function startSurvey(deps: Services, poll: SurveyPoll = "sample"): Survey {
  const [inventory, rows] = [deps.inventory.read(), deps.fleet.listRows()];
  const dependencies = rows
    .filter((row) => (row.dependencies ?? []).length > 0)
    .flatMap((from) => rows.flatMap((on) => findDependency(from, on) ?? []));
  const take = createProbeRunner(deps);

  const observe = memoize(async (cluster: Cluster): Promise<ObservedCluster> => {
    const own = dependencies.filter(({ from }) => from === cluster.clusterId);
    const isMonitored = (engine: string): boolean =>
      rows.some((row) => own.some(({ on }) => on === row.clusterId) && [row.engine, row.provides].includes(engine));
    const named = rows.find(({ clusterId }) => clusterId === cluster.clusterId)?.dependencies ?? [];
    const unmonitored = named.filter(({ engine, hosts }) => hosts.length > 0 && !isMonitored(engine));
    return { ...(await pollCluster(deps, cluster, own, poll)), unmonitored };
  });
  const readBootId = memoize(async (node: string): Promise<readonly (readonly [string, string])[]> => {
    const { id } = await take(deps.access.node(node), "readiness", { id: bootIdProbe }, new Map());
    // A host that does not answer is reported by the poll.
    return id?.reading.kind === "value" && id.reading.value !== "" ? [[node, String(id.reading.value)]] : [];
  });
  const listWithRequired = (cluster: Cluster): readonly Cluster[] => {
    const required = listRequiredClusters(dependencies, cluster.clusterId);
    return [cluster, ...inventory.filter(({ clusterId }) => required.has(clusterId))];
  };

  return {
    observe,
    listWithRequired,
    observeRequired: async (cluster) => {
      const observed = await Promise.all(listWithRequired(cluster).map(observe));
      return new Map(observed.map((one) => [one.cluster.clusterId, one]));
    },
    listDomains: async (cluster, labels) => {
      const nodes = [...new Set(listWithRequired(cluster).flatMap(listServerHosts))];
      // Kafka may know the racks of ZooKeeper's hosts.
      const neighbours = inventory.filter((one) => listServerHosts(one).some((node) => nodes.includes(node)));
      const [observed, bootIds] = await Promise.all([
        Promise.all(neighbours.map(observe)),
        Promise.all(nodes.map(readBootId)),
      ]);
      const assessments = observed.map(({ assessment }) => assessment);
      return listFailureDomains(nodes, { labels, assessments, bootIds: new Map(bootIds.flat()) });
    },
  };
}

export function listServerHosts({ members }: Cluster): readonly string[] {
  return [...new Set(members.map(({ node }) => node))];
}

function memoize<K, V>(compute: (key: K) => V): (key: K) => V {
  const known = new Map<K, V>();
  return (key) => {
    const value = known.get(key) ?? compute(key);
    known.set(key, value);
    return value;
  };
}

async function pollCluster(
  deps: Services,
  cluster: Cluster,
  dependencies: readonly ClusterDependency[],
  poll: SurveyPoll,
): Promise<Omit<ObservedCluster, "unmonitored">> {
  const { clusterId, name, nodes } = cluster;
  if (poll !== "last" || deps.monitor.findLastReadings(clusterId) === undefined) {
    deps.access.retryNow(nodes.map(({ node }) => node));
    await (poll === "sample" ? deps.monitor.sample(clusterId) : deps.monitor.refresh(clusterId));
  }
  const [assessment, readings] = [deps.monitor.latest(clusterId), deps.monitor.findLastReadings(clusterId)];
  if (assessment === null || readings === undefined)
    throw new RequestError("unavailable", createMessage("request/nothing-read-yet", { cluster: name }));
  return deps.getEngineForCluster(cluster).open((engine) => {
    const snapshot = engine.reading.snapshot(readings);
    return {
      cluster,
      assessment,
      isStale: poll === "last" && isStale(assessment, deps.clock.nowMs()),
      dependencies,
      predictImpacts: (ended) => engine.model.failureImpact(snapshot, ended),
      survivesWithout: (service, ended) => engine.platform?.survivesWithout?.(snapshot, service, ended) ?? false,
    };
  });
}
