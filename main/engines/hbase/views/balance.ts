import { createMessage } from "../../../../contract/i18n/message";
import type { ClusterLoadDistribution } from "../../../../contract/model/balance";
import type { ObservedMetric } from "../../../../contract/model/metric";
import { createMetricWithValue, extractMetric } from "../../shared/views/metric-values";
import { computeDistributionAcrossMembers } from "../../shared/views/shares";
import { getValue } from "../probes";
import { isDown, type HbaseSnapshot, type RegionServer } from "../snapshot";

/** A server that is down or draining is meant to have no regions. */
const listBalanced = ({ servers }: HbaseSnapshot) =>
  servers.filter((one) => !isDown(one) && !one.isDraining && !one.isListedDead);

export function measureRegions({ readings, answer }: RegionServer): ObservedMetric {
  return extractMetric(
    readings.server ?? answer,
    "count",
    () => getValue(readings.server)?.regionCount ?? createMessage("probe/not-told"),
  );
}

export function measureRequests({ requestsPerSecond, answer }: RegionServer): ObservedMetric {
  return extractMetric(answer, "per-second", () => requestsPerSecond ?? createMessage("hbase/needs-two-readings"));
}

export function measureStoreBytes({ readings, answer }: RegionServer): ObservedMetric {
  return extractMetric(answer, "bytes", () => getValue(readings.server)?.storeBytes ?? createMessage("probe/not-told"));
}

export function measureLocality({ readings, answer }: RegionServer): ObservedMetric {
  const metrics = getValue(readings.server);
  return extractMetric(answer, "ratio", () =>
    metrics?.storeBytes ? metrics.localRatio : { none: createMessage("hbase/no-files") },
  );
}

/** HBase's balancer weighs more than the counts, and leaves a difference of a region or two. */
export function assessRegionCounts(snapshot: HbaseSnapshot): ClusterLoadDistribution {
  const servers = listBalanced(snapshot);
  const total = servers.reduce((sum, { readings }) => sum + (getValue(readings.server)?.regionCount ?? 0), 0);
  const tolerance = 1 + Math.max(0.3, (1.5 * servers.length) / Math.max(1, total));
  return computeDistributionAcrossMembers("hbase/balance.regions", "count", servers, measureRegions, {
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
    computeDistributionAcrossMembers("hbase/balance.bytes", "bytes", servers, measureStoreBytes),
    computeDistributionAcrossMembers("hbase/balance.requests", "per-second", servers, measureRequests),
    computeDistributionAcrossMembers("hbase/balance.locality", "ratio", servers, measureLocality),
    ...(busiest.length > 0 ? [ofRegions] : []),
  ];
}
