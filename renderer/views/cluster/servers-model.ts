import type { Assessment } from "../../../contract/model/assessment";
import type { ObservedMetric } from "../../../contract/model/metric";
import type { HealthLevel, NamedMetric } from "../../../contract/model/health";
import { findLimitName, isLimitMetric } from "../../../contract/logic/chart-metrics";
import type { Message } from "../../../contract/i18n/message";
import { hasTrait } from "../../../contract/logic/traits";
import { hostMetricNames, isHostMetric } from "../../../contract/model/host-codes";
import { limitedAmounts, type TraitTable } from "../../../contract/model/traits";

/**
 * A row of the server table: one database or service instance, with its own metrics and those of the host that it runs
 * on.
 */
export interface ServerRow {
  readonly member: string;
  readonly level: HealthLevel;
  readonly role: ObservedMetric;
  readonly metrics: readonly NamedMetric[];
  readonly hostMetrics: readonly NamedMetric[];
  /** The reason why none of this server's metrics could be read. Null if at least one was read. */
  readonly silent: Message | null;
}

export function buildServerRows({ members, nodes }: Assessment): readonly ServerRow[] {
  const metricsByHost = new Map(nodes.map(({ node, figures }) => [node, figures]));
  return members.map(({ member, node, level, role, figures }) => {
    const isSilent = figures.every(({ figure }) => figure.state === "missing");
    return {
      member,
      level,
      role,
      metrics: figures,
      hostMetrics: metricsByHost.get(node) ?? [],
      silent: isSilent ? getMissingReason(figures[0]?.figure) : null,
    };
  });
}

export function findServerMetric({ metrics, hostMetrics }: ServerRow, name: string): ObservedMetric | undefined {
  const isNamed = (one: NamedMetric): boolean => one.name === name;
  return (metrics.find(isNamed) ?? hostMetrics.find(isNamed))?.figure;
}

function getMissingReason(metric: ObservedMetric | undefined): Message | null {
  return metric === undefined || metric.state === "known" ? null : metric.reason;
}

/**
 * Lists the metric names that can be columns of the server table, with database or service metrics before host metrics.
 */
export function listServerTableColumns(traits: TraitTable | undefined, rows: readonly ServerRow[]): readonly string[] {
  const lists = [...rows.map(({ metrics }) => metrics), ...rows.map(({ hostMetrics }) => hostMetrics)];
  const names = new Set<string>();
  // Most rows repeat the names of the row before, and comparing a name is cheaper than adding it again.
  lists.forEach((metrics, row) => {
    metrics.forEach(({ name }, at) => name === lists[row - 1]?.[at]?.name || names.add(name));
  });
  return [...names]
    .filter((name) => !isLimitMetric(traits, name))
    .toSorted((one, other) => Number(isHostMetric(one)) - Number(isHostMetric(other)));
}

const defaultHostMetrics: readonly string[] = [hostMetricNames.cpu, hostMetricNames.memory, hostMetricNames.disk];
const maxEngineColumns = 2;

/** Returns the default columns: up to two engine metrics, plus host CPU, memory and disk usage. */
export function getDefaultServerColumns(traits: TraitTable | undefined, all: readonly string[]): readonly string[] {
  const own = all.filter((name) => !isHostMetric(name));
  const chosen = (["first-column", "column"] as const)
    .flatMap((trait) => own.filter((name) => hasTrait(traits, name, trait)))
    .slice(0, maxEngineColumns);
  const first = chosen.length > 0 ? chosen : own.slice(0, maxEngineColumns);
  return all.filter((name) => first.includes(name) || defaultHostMetrics.includes(name));
}

/** Returns the configured limit for a metric, such as the connection limit, or null if it has none. */
export function findMetricLimit(traits: TraitTable | undefined, name: string, row: ServerRow): number | null {
  if (!limitedAmounts.some((amount) => hasTrait(traits, name, amount))) return null;
  const names = row.metrics.concat(row.hostMetrics).map((one) => one.name);
  const limitName = findLimitName(traits, name, names);
  const limit = limitName === undefined ? undefined : findServerMetric(row, limitName);
  return limit?.state === "known" && typeof limit.value === "number" && limit.value > 0 ? limit.value : null;
}

export interface SortOrder {
  /** The column to sort by. Null sorts by member name. */
  readonly column: string | null;
  readonly isFalling: boolean;
}

/** Sorts the rows, with unknown values last in both directions. If `order` is null, the engine's order is kept. */
export function sortServerRows(rows: readonly ServerRow[], order: SortOrder | null): readonly ServerRow[] {
  if (order === null) return rows;
  const { column, isFalling } = order;
  const getSortValue = (row: ServerRow): string | number | null => {
    if (column === null) return row.member;
    const metric = findServerMetric(row, column);
    return metric?.state !== "known" ? null : typeof metric.value === "boolean" ? Number(metric.value) : metric.value;
  };
  return rows.toSorted((one, other) => {
    const [firstValue, secondValue] = [getSortValue(one), getSortValue(other)];
    if (firstValue === null || secondValue === null) return Number(firstValue === null) - Number(secondValue === null);
    const compared =
      typeof firstValue === "number" && typeof secondValue === "number"
        ? firstValue - secondValue
        : String(firstValue).localeCompare(String(secondValue));
    return isFalling ? -compared : compared;
  });
}
