import type { ClusterLoadDistribution } from "../../../../../contract/model/balance";
import { computeDistributionAcrossMembers } from "../../../shared/views/shares";
import { getSessionActivityMetric, getLagMetric } from "./members";
import type { PatroniSnapshot } from "../snapshot";

/**
 * Computes how client connections and replication lag are spread across the members. Data size is not compared, because
 * every member holds all the data. An uneven spread is not a fault.
 */
export function computePatroniBalance(snapshot: PatroniSnapshot): readonly ClusterLoadDistribution[] {
  const { members } = snapshot;
  const followers = members.filter(({ memberState }) => memberState.kind !== "leader");
  return [
    computeDistributionAcrossMembers("patroni/balance.connections", "count", members, (member) =>
      getSessionActivityMetric(member, ({ connectionCount }) => connectionCount),
    ),
    computeDistributionAcrossMembers("patroni/balance.lag", "bytes", followers, (member) =>
      getLagMetric(member, snapshot),
    ),
  ];
}
