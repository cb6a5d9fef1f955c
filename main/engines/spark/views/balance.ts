import { createMessage } from "../../../../contract/i18n/message";
import type { ClusterLoadDistribution } from "../../../../contract/model/balance";
import type { MetricUnit } from "../../../../contract/model/metric";
import { createMetricWithValue, createMissingMetric } from "../../shared/views/metric-values";
import { computeDistributionAcrossMembers } from "../../shared/views/shares";
import type { Task } from "../reading/driver";
import type { SparkSnapshot } from "../snapshot";

/** Uneven workers are never flagged, because Spark does not move executors and already spreads new ones. */
export function assessSparkBalance({
  leader,
  masters,
  workers,
  applications,
}: SparkSnapshot): readonly ClusterLoadDistribution[] {
  if (leader === null)
    return masters.length === 0
      ? []
      : [
          computeDistributionAcrossMembers("spark/balance.cores", "ratio", masters, ({ answer }) =>
            createMissingMetric(createMessage("spark/no-leader"), answer.evidence.id),
          ),
        ];
  const show = (name: string, unit: MetricUnit, shares: readonly (readonly [string, number])[], from = leader.answer) =>
    shares.length === 0
      ? []
      : [
          computeDistributionAcrossMembers(
            `spark/balance.${name}`,
            unit,
            shares.map(([member, amount]) => ({ member, amount })),
            ({ amount }) => createMetricWithValue(amount, unit, from.evidence.id),
          ),
        ];
  const serving = (workers ?? []).filter(({ isServing, cores }) => isServing && cores > 0);
  const selectLargest = (shares: readonly (readonly [string, number])[]) =>
    shares.toSorted((one, other) => other[1] - one[1]).slice(0, 10);
  const compareWithMedian = (task: "slowest" | "largest", field: "runMs" | "records") =>
    selectLargest(
      applications.flatMap(({ label, report }) => {
        const skew = report?.skew;
        return skew
          ? [
              [
                `${formatExecutor(skew[task])} · ${label}`,
                Math.round(skew[task][field] / Math.max(1, skew.median[field])),
              ] as const,
            ]
          : [];
      }),
    );
  return [
    ...show(
      "cores",
      "ratio",
      serving.map((one) => [one.member, one.usedCores / one.cores]),
    ),
    ...show(
      "memory",
      "ratio",
      serving.map((one) => [one.member, one.usedBytes / one.memoryBytes]),
    ),
    ...show(
      "applications",
      "count",
      selectLargest(applications.flatMap(({ label, cores }) => (cores === null ? [] : [[label, cores] as const]))),
    ),
    ...show("slowest", "count", compareWithMedian("slowest", "runMs"), leader.readings.reports),
    ...show("largest", "count", compareWithMedian("largest", "records"), leader.readings.reports),
  ];
}

export function formatExecutor({ executor, host }: Task): string {
  return `${host} #${executor}`;
}
