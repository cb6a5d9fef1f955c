import type { AnyEngine } from "./api/engine";
import { mergePrograms, type KnownPrograms } from "./api/programs";
import { linuxEngine } from "./linux";

export { hostInvestigations } from "./linux/health/findings";
export { totals as hostTotals } from "./linux/health/totals";

/** The engine that monitors the hosts themselves. It runs alongside every cluster's own engine. */
export const hostMonitoringEngine: AnyEngine = linuxEngine;

/** All engines that Evenkeel can discover, by their IDs. The clusters found on a host are listed in this order. */
const loaders: Readonly<Record<string, () => Promise<AnyEngine>>> = {
  patroni: async () => (await import("./postgresql/patroni")).patroni,
  postgresql: async () => (await import("./postgresql/replication")).postgresql,
  mysql: async () => (await import("./mysql")).mysql,
  etcd: async () => (await import("./etcd")).etcd,
  kafka: async () => (await import("./kafka")).kafka,
  hdfs: async () => (await import("./hdfs")).hdfs,
  yarn: async () => (await import("./yarn")).yarn,
  hbase: async () => (await import("./hbase")).hbase,
  hive: async () => (await import("./hive")).hive,
  flink: async () => (await import("./flink")).flink,
  spark: async () => (await import("./spark")).spark,
  cassandra: async () => (await import("./cassandra")).cassandra,
  elasticsearch: async () => (await import("./elasticsearch")).elasticsearch,
  zookeeper: async () => (await import("./zookeeper")).zookeeper,
  "redis-cluster": async () => (await import("./redis/cluster")).redisClusterEngine,
  "redis-sentinel": async () => (await import("./redis/sentinel")).redisSentinelEngine,
  "redis-replication": async () => (await import("./redis/replication")).redisReplicationEngine,
};

export const engineIds: readonly string[] = Object.keys(loaders);

let loaded: readonly AnyEngine[] = [];

/** Loads these engines, by default all, and returns those that are loaded now. An ID of no engine is ignored. */
export async function loadEngines(ids = engineIds): Promise<readonly AnyEngine[]> {
  const missing = Object.entries(loaders).filter(([id]) => ids.includes(id) && findEngineById(id) === undefined);
  if (missing.length === 0) return loaded;
  const added = await Promise.all(missing.map(([, load]) => load()));
  loaded = engineIds.flatMap((id) => findEngineById(id) ?? added.find((engine) => engine.id === id) ?? []);
  return loaded;
}

export function listLoadedEngines(): readonly AnyEngine[] {
  return loaded;
}

/** Finds a loaded engine. Those of the saved clusters are loaded before a core is created. */
export function findEngineById(id: string): AnyEngine | undefined {
  return loaded.find((engine) => engine.id === id);
}

/** Throws unless all engines are loaded, because a check that lacks a program would misjudge a unit that runs it. */
export function getKnownPrograms(): KnownPrograms {
  if (loaded.length < engineIds.length) throw new Error("the known programs need all engines to be loaded");
  return mergePrograms(...loaded.flatMap(({ discovery }) => discovery?.programs ?? []));
}

export function loadKnownPrograms(): Promise<KnownPrograms> {
  return loadEngines().then(getKnownPrograms);
}
