import { useElementSize } from "@mantine/hooks";
import { memo, useContext, useMemo, type ReactElement } from "react";
import { formatValueWithUnit } from "../../contract/i18n/format";
import type { MetricHistory } from "../../contract/model/history/metric-history";
import { useTranslator } from "../i18n/translator";
import { ChartAnnotationsContext, ChartBackdrop } from "./chart-backdrop";
import { ChartCursor } from "./chart-cursor";
import { ChartTicks } from "./chart-ticks";
import { EmptyChart } from "./empty-chart";
import type { TimeSpan } from "./history-model";
import { layOutPlot, traceLine } from "./plot-model";
import { formatLocalTime } from "./time-model";
import { chooseAxisTicks, formatCompactValue, extendAxisToIncludeThreshold } from "./axis-model";
import {
  buildChartRows,
  findMonitoringGaps,
  findSeriesPoints,
  type ChartRow,
  type ChartSpec,
  createUsualRangeLookup,
} from "./series-model";
import { useMetricLabel } from "./shared";

interface TimeChartProps {
  readonly spec: ChartSpec;
  readonly history: MetricHistory;
  readonly window: TimeSpan;
  /** If omitted, the chart measures its container, which costs an extra layout of the page. */
  readonly width?: number;
  readonly height: number;
  readonly syncId?: string;
  readonly openLogs: (atMs: number) => void;
}

/**
 * Charts the history of one metric with a line per server. Memoised to re-render only when the history or time window
 * changes.
 */
export const TimeChart = memo(function TimeChart(props: TimeChartProps): ReactElement {
  const { spec, history, window, width, height, syncId, openLogs } = props;
  const { t, language } = useTranslator();
  const label = useMetricLabel()(spec);
  const { unit, limit } = spec;
  const { ref, width: measuredWidth } = useElementSize();
  const { lines, rows } = useMemo(() => {
    const drawn = spec.lines.flatMap((line) => {
      const points = findSeriesPoints(history, line.series).filter(
        ({ atMs }) => atMs >= window.fromMs && atMs <= window.untilMs,
      );
      if (points.length === 0) return [];
      const low = Math.min(...points.map((point) => point.low));
      return [{ ...line, low, high: Math.max(...points.map((point) => point.high)) }];
    });
    const names = drawn.map(({ series }) => series);
    return { lines: drawn, rows: buildChartRows(history, names, window) };
  }, [spec, history, window]);
  const gaps = findMonitoringGaps(history, window);
  const max = Math.max(0, ...rows.map(({ values }) => Math.max(0, ...values.map((value) => value ?? 0))));
  const min = Math.min(0, ...lines.map(({ low }) => low));
  const highest = extendAxisToIncludeThreshold(Math.max(max, -min), limit);
  // There is no half partition or connection, so a small whole count gets one tick for each.
  const isInteger = unit === "count" && lines.every(({ low, high }) => Number.isInteger(low) && Number.isInteger(high));
  const positive = chooseAxisTicks(highest, unit, Math.min(height < 130 ? 2 : 4, isInteger ? highest : Infinity));
  const ticks = min < 0 ? [-(positive.at(-1) ?? 1), 0, positive.at(-1) ?? 1] : positive;
  const top = ticks.at(-1) ?? 1;
  const plot = layOutPlot(width ?? measuredWidth, height, window, ticks);
  const format = (value: number): string => formatCompactValue(value, unit, language);
  const describe = ({ subject, low, high }: (typeof lines)[number]): string =>
    `${subject === "" ? label : label + t("ui/comma") + subject}: ${t("ui/history-told", { low: format(low), high: format(high), gaps: gaps.length })}`;
  return (
    <figure ref={width === undefined ? ref : undefined} className="chart" aria-label={label}>
      <figcaption className="row between wraps">
        <span>
          <span className="strong">{label}</span>{" "}
          {limit !== null && limit > top && (
            <span className="dim small">{t("ui/chart.limit", { limit: format(limit) })}</span>
          )}{" "}
          {spec.omitted > 0 && <span className="dim small">{t("ui/chart.omitted", { count: spec.omitted })}</span>}
        </span>
        <span className="legend">
          {lines.map((line) => (
            <span key={line.series} role="img" aria-label={describe(line)}>
              <i style={{ background: `var(--series-${line.colour})` }} />
              <b>{line.subject}</b> <span className="peak">{t("ui/chart.max", { max: format(line.high) })}</span>
            </span>
          ))}
        </span>
      </figcaption>
      {lines.length === 0 ? (
        <EmptyChart id={spec.id} height={height} />
      ) : (
        <div className="time-plot" style={{ height }}>
          {plot.right > plot.left && (
            <svg aria-hidden>
              <ChartTicks plot={plot} window={window} valueTicks={ticks} formatValue={format} />
              <ChartBackdrop {...{ plot, lines, gaps, window }} />
              {limit !== null && limit <= top && (
                <path
                  d={`M${plot.left} ${plot.toY(limit)}H${plot.right}`}
                  stroke="var(--degraded)"
                  strokeDasharray="4 3"
                />
              )}
              {lines.map(({ series, colour }, at) => (
                <path
                  key={series}
                  className="chart-line"
                  d={traceLine(plot, rows, at)}
                  stroke={`var(--series-${colour})`}
                />
              ))}
              {limit !== null && limit <= top && (
                <text className="limit-label" x={plot.left} y={plot.toY(limit)} dx="0.4em" dy="1.2em">
                  {t("ui/chart.limit", { limit: format(limit) })}
                </text>
              )}
            </svg>
          )}
          <ChartCursor
            {...{ label, plot, lines, rows, syncId }}
            choose={openLogs}
            renderTip={(row) => <ChartTooltip {...{ row, lines, unit, window }} />}
          />
        </div>
      )}
    </figure>
  );
});

interface ChartTooltipProps extends Pick<ChartSpec, "lines" | "unit"> {
  readonly row: ChartRow;
  readonly window: TimeSpan;
}

function ChartTooltip({ row, lines, unit, window }: ChartTooltipProps): ReactElement {
  const { events, week } = useContext(ChartAnnotationsContext);
  const usualLookups = useMemo(
    () => lines.map(({ series }) => createUsualRangeLookup(findSeriesPoints(week, series))),
    [lines, week],
  );
  const { t, language } = useTranslator();
  const nearMs = (window.untilMs - window.fromMs) / 100;
  return (
    <div className="chart-tip">
      <b className="aside">{formatLocalTime(row.atMs, window.untilMs, language, true)}</b>
      {lines.map(({ series, subject, colour }, at) => {
        const value = row.values[at] ?? null;
        const usual = usualLookups[at]?.(row.atMs);
        return (
          <div key={series} className="row between">
            <span className="cut">
              <i style={{ background: `var(--series-${colour})` }} />
              {subject}
            </span>
            {usual && (
              <span className="dim nowrap aside">{t("ui/chart.usual", { low: usual[0], high: usual[1], unit })}</span>
            )}
            <b>{value === null ? t("ui/missing") : formatValueWithUnit(value, unit, language)}</b>
          </div>
        );
      })}
      {events
        .filter(({ atMs }) => Math.abs(atMs - row.atMs) <= nearMs)
        .slice(0, 3)
        .map(({ atMs, text, level }) => (
          <div key={`${atMs} ${text}`} className="told aside" data-level={level}>
            {text}
          </div>
        ))}
      <div className="dim aside">{t("ui/chart.click")}</div>
    </div>
  );
}
