import { useMemo } from "react";
import type { Assessment } from "../../contract/model/assessment";
import type { ChartMetric } from "../../contract/logic/chart-metrics";
import { useStableValue } from "../state/use-stable-value";
import { rankSubjects, buildChartSpec, type ChartSpec } from "./series-model";

/**
 * Returns chart definitions that keep their identity across polls. `servers` selects the server and host lines; null
 * selects those with the highest values.
 */
export function useChartSpecs(
  { members }: Assessment,
  metrics: readonly ChartMetric[],
  servers: readonly string[] | null = null,
): readonly ChartSpec[] {
  const subjects = JSON.stringify(metrics.map(({ id, lines }) => [id, lines.map(({ subject }) => subject).sort()]));
  // Recompute the ranking only when the subjects change. Otherwise lines would appear and disappear with every poll.
  // oxlint-disable-next-line react-hooks/exhaustive-deps
  const rankings = useMemo(() => metrics.map(rankSubjects), [subjects]);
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
