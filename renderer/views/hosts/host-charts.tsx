import type { ReactElement } from "react";
import { listChartMetrics } from "../../../contract/logic/chart-metrics";
import { MetricCard } from "../../charts/metric-card";
import { useStore } from "../../state/store";

const chartedMetricIds = ["node/linux/figure.cpu", "node/linux/figure.memoryUsed"];

/**
 * Charts a host's CPU and memory usage over the last hour. The data comes from the first cluster on the host, because
 * all its clusters store the same host metrics.
 */
export function HostCharts({ node }: { readonly node: string }): ReactElement | null {
  const assessment = useStore(({ assessments, fleet }) => {
    const first = [...(fleet?.values() ?? [])].find(({ nodes }) => nodes.includes(node));
    return first === undefined ? undefined : assessments[first.clusterId];
  });
  if (assessment === undefined) return null;
  const nodes = assessment.nodes.filter((one) => one.node === node);
  return (
    <div className="pair">
      {listChartMetrics({ ...assessment, members: [], nodes })
        .filter(({ id }) => chartedMetricIds.includes(id))
        .map((metric) => (
          <MetricCard key={metric.id} assessment={assessment} metric={metric} span="hour" />
        ))}
    </div>
  );
}
