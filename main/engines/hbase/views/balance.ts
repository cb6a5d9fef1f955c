import type { ClusterLoadDistribution } from "../../../../contract/model/balance";
import { createMetricWithValue } from "../../shared/views/metric-values";
import { computeDistributionAcrossMembers, distributeMetric } from "../../shared/views/shares";
import { getValue } from "../reading/probes";
import { isDown, type HbaseSnapshot } from "../snapshot";
import { regionServerMetrics } from "./metrics";

/** A server that is down or draining is meant to have no regions. */
const listBalanced = ({ servers }: HbaseSnapshot) =>
  servers.filter((one) => !isDown(one) && !one.isDraining && !one.isListedDead);

/** HBase's balancer weighs more than the counts, and leaves a difference of a region or two. */
export function assessRegionCounts(snapshot: HbaseSnapshot): ClusterLoadDistribution {
  const servers = listBalanced(snapshot);
  const total = servers.reduce((sum, { readings }) => sum + (getValue(readings.server)?.regionCount ?? 0), 0);
  const tolerance = 1 + Math.max(0.3, (1.5 * servers.length) / Math.max(1, total));
  return distributeMetric("hbase/balance.regions", regionServerMetrics.regions, servers, snapshot, {
    tolerance: Math.round(tolerance * 10) / 10,
  });
}

export function assessHbaseBalance(snapshot: HbaseSnapshot): readonly ClusterLoadDistribution[] {
  // A dead server counts as missing, because an even spread over the others is not the intended one.
  const servers = snapshot.servers.filter(({ isDraining }) => !isDraining);
  const busiest = servers
    .flatMap(({ busiestRegion, readings }) =>
      busiestRegion && readings.regions ? [{ ...busiestRegion, from: readings.regions.evidence.id }] : [],
    )
    .toSorted((one, other) => other.perSecond - one.perSecond)
    .slice(0, 10)
    .map((one) => ({ ...one, member: one.region.replace(",", " · ") }));
  const ofRegions = computeDistributionAcrossMembers(
    "hbase/balance.busiest",
    "per-second",
    busiest,
    ({ perSecond, from }) => createMetricWithValue(perSecond, "per-second", from),
  );
  return [
    assessRegionCounts(snapshot),
    distributeMetric("hbase/balance.bytes", regionServerMetrics.storeBytes, servers, snapshot),
    distributeMetric("hbase/balance.requests", regionServerMetrics.requests, servers, snapshot),
    distributeMetric("hbase/balance.locality", regionServerMetrics.locality, servers, snapshot),
    ...(busiest.length > 0 ? [ofRegions] : []),
  ];
}
