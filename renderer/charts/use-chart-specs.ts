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
  const subjects = useStableValue(metrics.map((metric) => [metric.id, ...listSubjects(metric)]));
  // Choose the plotted lines again only when the set of available lines changes. Otherwise lines would appear and
  // disappear as their values change with each poll.
  // oxlint-disable-next-line react-hooks/exhaustive-deps
  const rankings = useMemo(() => metrics.map(sortChartLinesByValue), [subjects]);
  const chosen = members.filter(({ member }) => servers?.includes(member));
  const listNames = (some: typeof members, isOfHosts: boolean): string[] =>
    some.map(({ member, node }) => (isOfHosts ? node : member));
  const [memberNames, hostNames] = [listNames(members, false), listNames(members, true)];
  return useStableValue(
    metrics.map((metric, at) => {
      const isOfHosts = metric.group === "hosts";
      const isFiltered = servers !== null && (metric.group === "servers" || isOfHosts);
      const [ranked = [], chosenNames] = [rankings[at], listNames(chosen, isOfHosts)];
      const visibleSubjects = isFiltered ? ranked.filter((subject) => chosenNames.includes(subject)) : ranked;
      const sorted =
        metric.group === "cluster"
          ? metric.lines.toSorted((one, other) => one.subject.localeCompare(other.subject))
          : metric.lines;
      return buildChartSpec({ ...metric, lines: sorted }, visibleSubjects, isOfHosts ? hostNames : memberNames);
    }),
  );
}

/** Servers and hosts keep their order, but an engine lists the worst rows of a table first. */
function listSubjects({ group, lines }: ChartMetric): readonly string[] {
  const subjects = lines.map(({ subject }) => subject);
  return group === "cluster" ? subjects.sort() : subjects;
}
