import { drillTargets } from "../targets";
import { mariadbFlavour, mysqlFlavour } from "../targets/mysql";
import {
  patroniConfigurator,
  postgresqlConfigurator,
  redisClusterConfigurator,
  sentinelConfigurator,
} from "./configurations";
import { defineMysqlRules } from "./mysql";
import {
  mariadbProcess,
  mysqlProcess,
  patroniProcess,
  postgresqlProcess,
  redisProcess,
  type ServerProcess,
} from "./process-control";
import type { SequenceRules, SequenceTarget } from "./target";

const patroni = {
  ...patroniProcess,
  configurator: patroniConfigurator,
  failovers: ["patroni/failover"],
  failoverMs: 40_000,
};

/** By the name of the lab's cluster. */
export const sequenceRules: Readonly<Record<string, ServerProcess & SequenceRules>> = {
  postgresql: { ...postgresqlProcess, configurator: postgresqlConfigurator, failovers: ["postgresql/failover"] },
  patroni,
  "patroni-4": patroni,
  mariadb: { ...mariadbProcess, ...defineMysqlRules(mariadbFlavour) },
  mysql: { ...mysqlProcess, ...defineMysqlRules(mysqlFlavour) },
  "redis-sentinel": {
    ...redisProcess,
    configurator: sentinelConfigurator,
    failovers: ["redis-sentinel/failover-after-loss"],
    failoverMs: 20_000,
  },
  "redis-cluster": {
    ...redisProcess,
    configurator: redisClusterConfigurator,
    failovers: ["redis-cluster/forced-failover", "redis-cluster/takeover"],
    failoverMs: 15_000,
  },
};

export function getSequenceTarget(cluster: string): SequenceTarget {
  return { ...drillTargets[cluster], ...sequenceRules[cluster] };
}
