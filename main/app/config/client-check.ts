// A cluster's client check in the configuration file. The approval of a canary is never part of it.
import type { Cluster } from "../../../contract/model/inventory";
import { defaultQueryLimitMs } from "../../../contract/model/client-check";
import { checkQuery, requireCanary } from "../../recovery/client-check/handlers";
import { trimStatement } from "../../recovery/client-check/query/statement";
import { findEngine } from "../../engines/find-engine";
import { listValueItem, type Item, type Request, type RequestBuilder } from "./item";
import type { ClusterConfig } from "./schema";

export function describeClientCheck({ clientCheck = {} }: Cluster): Partial<ClusterConfig> {
  const { wantsCanary, canaryIntervalSeconds, query } = clientCheck;
  return {
    canary: wantsCanary,
    "canary-seconds": canaryIntervalSeconds,
    "client-query": query && {
      statement: query.statement,
      account: query.user,
      ...(query.database !== "" && { database: query.database }),
      ...(query.timeLimitMs !== defaultQueryLimitMs && { "time-limit-ms": query.timeLimitMs }),
    },
  };
}

export function listClientCheckItems(given: ClusterConfig, cluster: Cluster): Item[] {
  const path = ["clusters", cluster.name];
  const check = (): void => requireCanary(findEngine(cluster));
  return [
    ...listValueItem([...path, "canary"], { value: given.canary, check }, (isWanted) =>
      request(cluster, (clusterId) => ["client-check:set-canary", { clusterId, isWanted }]),
    ),
    ...listValueItem([...path, "canary-seconds"], { value: given["canary-seconds"], check }, (intervalSeconds) =>
      request(cluster, (clusterId) => ["client-check:set-canary", { clusterId, intervalSeconds }]),
    ),
    ...listQueryItem(given, cluster),
  ];
}

function listQueryItem({ "client-query": given }: ClusterConfig, cluster: Cluster): Item[] {
  if (given == null) return [];
  const { statement, account: user, database = "", "time-limit-ms": timeLimitMs = defaultQueryLimitMs } = given;
  const query = { statement: trimStatement(statement), user, database, timeLimitMs };
  const path = ["clusters", cluster.name, "client-query"];
  return [
    {
      name: path.join("."),
      path,
      value: { statement: query.statement, account: user, database, "time-limit-ms": timeLimitMs },
      check: () => void checkQuery(findEngine(cluster), query),
      set: request(cluster, (clusterId) => ["client-check:set-query", { clusterId, query }]),
      remove: request(cluster, (clusterId) => ["client-check:set-query", { clusterId, query: null }]),
    },
  ];
}

function request({ name }: Cluster, build: (clusterId: string) => Request): RequestBuilder {
  return ({ getClusterId }) => build(getClusterId(name));
}
