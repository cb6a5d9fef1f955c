import { useMemo } from "react";
import type { Assessment } from "../../contract/model/assessment";
import type { ChartMetric } from "../../contract/logic/chart-metrics";
import { useStableValue } from "../state/use-stable-value";
import { sortChartLinesByValue, buildChartSpec, type ChartSpec } from "./series-model";

/**
 * Returns one chart definition per metric, and reuses the same objects across polls to avoid re-rendering. `servers`
 * names the servers to plot; if it is null, those with the highest values are plotted.
 */
export function useChartSpecs(
  { members }: Assessment,
  metrics: readonly ChartMetric[],
  servers: readonly string[] | null = null,
): readonly ChartSpec[] {
  const subjects = JSON.stringify(metrics.map(({ id, lines }) => [id, lines.map(({ subject }) => subject).sort()]));
  // Choose the plotted lines again only when the set of available lines changes. Otherwise lines would appear and
  // disappear as their values change with each poll.
  // oxlint-disable-next-line react-hooks/exhaustive-deps
  const rankings = useMemo(() => metrics.map(sortChartLinesByValue), [subjects]);
  const chosen = members.filter(({ member }) => servers?.includes(member));
  return useStableValue(
    metrics.map((metric, at) => {
      const names = (some: typeof members): string[] =>
        some.map(({ member, node }) => (metric.group === "hosts" ? node : member));
      const isFiltered = servers !== null && (metric.group === "servers" || metric.group === "hosts");
      const visibleSubjects = (rankings[at] ?? []).filter((subject) => !isFiltered || names(chosen).includes(subject));
      const sorted =
        metric.group === "cluster"
          ? metric.lines.toSorted((one, other) => one.subject.localeCompare(other.subject))
          : metric.lines;
      return buildChartSpec({ ...metric, lines: sorted }, visibleSubjects, names(members));
    }),
  );
}
