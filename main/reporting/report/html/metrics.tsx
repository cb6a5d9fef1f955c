// Measured values, alone and in tables. A value that is missing is shown with its reason.
import { Fragment, type ReactElement, type ReactNode } from "react";
import { formatValueWithUnit } from "../../../../contract/i18n/format";
import { groupIntoMetricTables } from "../../../../contract/logic/metric-table";
import type { HealthLevel, NamedMetric } from "../../../../contract/model/health";
import type { ObservedMetric } from "../../../../contract/model/metric";
import type { ReportFormatter } from "../formatter";
import { Table, Text, useFormatter } from "./document";
import { LevelIcon } from "./icons";

export function Metric({ metric }: { readonly metric: ObservedMetric }): ReactNode {
  const { has, language, timeZone } = useFormatter();
  if (metric.state !== "known")
    return (
      <span className={metric.state === "missing" ? "missing" : "small"}>
        <Text {...metric.reason} />
      </span>
    );
  if (typeof metric.value !== "string") return formatValueWithUnit(metric.value, metric.unit, language, timeZone);
  return has(metric.value) ? <Text code={metric.value} /> : metric.value;
}

/** The reasons for a table's missing values become footnotes, because an unreachable host has the same one in every cell. */
export function listFootnotes(
  { translateMessage }: ReportFormatter,
  metrics: readonly ObservedMetric[],
): readonly string[] {
  return [...new Set(metrics.flatMap((metric) => (metric.state === "known" ? [] : translateMessage(metric.reason))))];
}

export function MetricCell({
  metric,
  footnotes,
}: {
  readonly metric: ObservedMetric;
  readonly footnotes: readonly string[];
}): ReactElement {
  const { translateMessage } = useFormatter();
  if (metric.state === "known")
    return (
      <td>
        <Metric metric={metric} />
      </td>
    );
  const mark = <sup>{footnotes.indexOf(translateMessage(metric.reason)) + 1}</sup>;
  if (metric.state === "none") return <td>—{mark}</td>;
  return (
    <td>
      <span className="missing">
        <Text code="report/unknown" />
        {mark}
      </span>
    </td>
  );
}

export function Footnotes({ footnotes }: { readonly footnotes: readonly string[] }): ReactNode {
  return footnotes.map((reason, at) => (
    <p key={at} className="small">
      <sup>{at + 1}</sup> {reason}
    </p>
  ));
}

interface MetricRow {
  readonly name: string;
  readonly level: HealthLevel;
  readonly figures: readonly NamedMetric[];
}

/** The maximum number of columns that fit on a page. Wider tables are split, and the row names are repeated. */
const maxColumns = 9;

export function MetricTables({ rows }: { readonly rows: readonly MetricRow[] }): ReactNode {
  const formatter = useFormatter();
  return groupIntoMetricTables(rows).map((table, index) => {
    const parts = splitColumns(table.names, table.rows);
    const metrics = parts.flatMap((part) => part.rows.flatMap(({ figures }) => figures.map(({ figure }) => figure)));
    const footnotes = listFootnotes(formatter, metrics);
    return (
      <Fragment key={index}>
        {parts.map((part, at) => (
          <MetricTable key={at} {...part} footnotes={footnotes} />
        ))}
        <Footnotes footnotes={footnotes} />
      </Fragment>
    );
  });
}

interface Columns {
  readonly names: readonly string[];
  readonly rows: readonly MetricRow[];
}

function splitColumns(names: readonly string[], rows: readonly MetricRow[]): readonly Columns[] {
  const partCount = Math.max(1, Math.ceil(names.length / maxColumns));
  const across = Math.ceil(names.length / partCount);
  return Array.from({ length: partCount }, (_, part) => {
    const [from, until] = [part * across, (part + 1) * across];
    return {
      names: names.slice(from, until),
      rows: rows.map((row) => ({ ...row, figures: row.figures.slice(from, until) })),
    };
  });
}

function MetricTable({ names, rows, footnotes }: Columns & { readonly footnotes: readonly string[] }): ReactElement {
  const { translateMessage } = useFormatter();
  return (
    <Table headers={["", ...names.map((code) => translateMessage({ code, facts: {} }))]}>
      {rows.map(({ name, level, figures }, row) => (
        <tr key={row}>
          <th>
            <LevelIcon level={level} /> {name}
          </th>
          {figures.map(({ figure }, at) => (
            <MetricCell key={at} metric={figure} footnotes={footnotes} />
          ))}
        </tr>
      ))}
    </Table>
  );
}
