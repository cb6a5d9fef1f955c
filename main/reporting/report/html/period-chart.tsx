// Draws the chart of a first page: a metric or several clusters over the period, with health strips and numbered incidents.
import { Fragment, type ReactElement, type ReactNode } from "react";
import { formatValueWithUnit } from "../../../../contract/i18n/format";
import type { TimeInterval } from "../../../../contract/model/history/event-history";
import type { PeriodSummary } from "../../../../contract/model/history/period";
import type { MetricTrend, Report } from "../../../../contract/model/history/report";
import {
  chooseTicks,
  chooseTimeLabels,
  createTimeScale,
  findLeadTrend,
  maxFleetStrips,
  nameTrend,
  splitAtGaps,
  type Scale,
} from "../first-page/chart-layout";
import { type CellGrid, type CellState, cellStates, divideInterval, rateCells } from "../first-page/health-strip";
import type { FirstPage, NumberedEvent } from "../first-page/model";
import { shortenToWidth } from "../first-page/text-width";
import { Text, useFormatter } from "./document";
import { Icon } from "./icons";

const width = 680;
const [markerRadius, plotTop, plotHeight, cellHeight, stripGap] = [9, 32, 128, 17, 3];

const round = (value: number): number => Math.round(value * 10) / 10;

export function ClusterChart({
  report,
  marked,
}: {
  readonly report: Report;
  readonly marked: readonly NumberedEvent[];
}): ReactElement {
  const formatter = useFormatter();
  const { period, trends } = report;
  const trend = findLeadTrend(report);
  const grid = divideInterval(period, formatter.timeZone);
  const left = 62;
  const x = createTimeScale(period, left, width);
  const stripTop = trend === undefined ? plotTop : plotTop + plotHeight + 7;
  const states = rateCells(period, grid);
  const title = trend === undefined ? formatter.translate("report/timeline") : nameTrend(formatter, trend);
  return (
    <Figure title={title} states={states} height={stripTop + cellHeight + 18}>
      {trend && trends && <Trend trend={trend} trends={trends} x={x} top={plotTop} height={plotHeight} />}
      <Markers events={marked} x={x} getBottom={() => stripTop - 2} />
      <Label text={formatter.translate("report/strip")} left={left} top={stripTop} />
      <Strip grid={grid} states={states} x={x} top={stripTop} height={cellHeight} />
      <TimeAxis grid={grid} x={x} y={stripTop + cellHeight + 14} maxLabels={8} />
    </Figure>
  );
}

/** Draws a strip for each of the worst clusters. */
export function FleetChart({
  page,
  marked,
}: {
  readonly page: FirstPage;
  readonly marked: readonly NumberedEvent[];
}): ReactElement {
  const { translate, timeZone } = useFormatter();
  const grid = divideInterval(page.interval, timeZone);
  const rows = page.reports
    .slice(0, maxFleetStrips)
    .map(({ assessment, period }) => ({ name: assessment.name, states: rateCells(period, grid) }));
  const left = 120;
  const x = createTimeScale(page.interval, left, width);
  const getTop = (row: number): number => plotTop + row * (cellHeight + stripGap);
  const findRow = (event: NumberedEvent): number => rows.findIndex(({ name }) => name === event.clusterName);
  const [count, all] = [rows.length, page.reports.length];
  const title = translate(count < all ? "report/timeline.worst" : "report/timeline", { count, all });
  return (
    <Figure title={title} states={rows.flatMap(({ states }) => states)} height={getTop(count) + 15}>
      {rows.map(({ name, states }, row) => (
        <Fragment key={row}>
          <Label text={shortenToWidth(name, 19)} left={left} top={getTop(row)} />
          <Strip grid={grid} states={states} x={x} top={getTop(row)} height={cellHeight} />
        </Fragment>
      ))}
      <Markers events={marked.filter((one) => findRow(one) >= 0)} x={x} getBottom={(one) => getTop(findRow(one))} />
      <TimeAxis grid={grid} x={x} y={getTop(count) + 11} maxLabels={8} />
    </Figure>
  );
}

/** Draws the strip of one row of a table. */
export function SmallStrip({
  period,
  interval,
  grid,
}: {
  readonly period: PeriodSummary;
  readonly interval: TimeInterval;
  readonly grid: CellGrid;
}): ReactElement {
  return (
    <svg className="strip" viewBox="0 0 150 12" aria-hidden="true">
      <Strip grid={grid} states={rateCells(period, grid)} x={createTimeScale(interval, 0, 150)} top={0} height={12} />
    </svg>
  );
}

export function SmallTrend({ report, trend }: { readonly report: Report; readonly trend: MetricTrend }): ReactNode {
  const formatter = useFormatter();
  const { period, trends } = report;
  if (trends === undefined) return null;
  const x = createTimeScale(period, 62, 330);
  return (
    <svg viewBox="0 0 330 90" role="img" aria-label={nameTrend(formatter, trend)}>
      <Trend trend={trend} trends={trends} x={x} top={8} height={62} />
      <TimeAxis grid={divideInterval(period, formatter.timeZone)} x={x} y={85} maxLabels={4} />
    </svg>
  );
}

interface FigureProps {
  readonly title: string;
  readonly states: readonly CellState[];
  readonly height: number;
  readonly children: ReactNode;
}

function Figure({ title, states, height, children }: FigureProps): ReactElement {
  const legend = cellStates
    .filter((state) => states.includes(state))
    .map((state) => (
      <span key={state}>
        <svg viewBox="0 0 13 12" aria-hidden="true">
          <Cell state={state} fromX={0} untilX={13} top={0} height={12} />
        </svg>
        <Text code={`report/cell-state.${state}`} />
      </span>
    ));
  return (
    <figure className="chart">
      <figcaption>
        <h2>{title}</h2>
        <p className="legend">{legend}</p>
      </figcaption>
      <svg viewBox={`0 0 ${width} ${height}`} role="img" aria-label={title}>
        {children}
      </svg>
    </figure>
  );
}

interface Band {
  readonly top: number;
  readonly height: number;
}

interface TrendProps extends Band {
  readonly trend: MetricTrend;
  readonly trends: NonNullable<Report["trends"]>;
  readonly x: Scale;
}

function Trend({ trend: { points, unit }, trends: { stepMs, gapMs }, x, top, height }: TrendProps): ReactElement {
  const { language } = useFormatter();
  const [left, right] = [x(-Infinity), x(Infinity)];
  const highest = Math.max(0, ...points.map(({ mean }) => mean));
  const ticks = chooseTicks(highest, unit, height > 100 ? 3 : 2);
  const y: Scale = (value) => round(top + height - (Math.max(0, value) / (ticks.at(-1) ?? 1)) * height);
  const gridLines = ticks.map((tick) => (
    <Fragment key={tick}>
      <path className="grid" d={`M${left} ${y(tick)}H${right}`} />
      <text x={left - 6} y={y(tick) + 3.5} textAnchor="end">
        {formatValueWithUnit(tick, unit, language)}
      </text>
    </Fragment>
  ));
  const lines = splitAtGaps(points, gapMs).map((run, at) => {
    const corners = run.map(({ atMs, mean }) => `${round(x(atMs + stepMs / 2))} ${y(mean)}`).join(" ");
    const [fromX, untilX] = [run[0], run.at(-1)].map((one) => round(x((one?.atMs ?? 0) + stepMs / 2)));
    // The closing "h0" makes a single point visible, as the round cap of a line without length.
    return (
      <Fragment key={at}>
        <path className="area" d={`M${fromX} ${y(0)}L${corners} ${untilX} ${y(0)}z`} />
        <path className="line" d={`M${corners}h0`} />
      </Fragment>
    );
  });
  return (
    <>
      {gridLines}
      {lines}
    </>
  );
}

function Label({
  text,
  left,
  top,
}: {
  readonly text: string;
  readonly left: number;
  readonly top: number;
}): ReactElement {
  return (
    <text x={left - 6} y={top + cellHeight / 2 + 3.5} textAnchor="end">
      {text}
    </text>
  );
}

interface StripProps extends Band {
  readonly grid: CellGrid;
  readonly states: readonly CellState[];
  readonly x: Scale;
}

function Strip({ grid, states, x, ...band }: StripProps): ReactNode {
  return grid.cells.map(({ fromMs, untilMs }, at) => (
    <Cell key={at} state={states[at] ?? "unmonitored"} fromX={x(fromMs)} untilX={x(untilMs)} {...band} />
  ));
}

const cellIcons = {
  outage: "critical",
  degraded: "degraded",
  slow: "slow",
  watch: "watch",
  planned: "planned",
  "partly-known": "question",
} as const;

interface CellProps extends Band {
  readonly state: CellState;
  readonly fromX: number;
  readonly untilX: number;
}

function Cell({ state, fromX, untilX, top, height }: CellProps): ReactElement {
  const cellWidth = Math.max(1, untilX - fromX - Math.min(1.6, (untilX - fromX) / 5));
  const radius = round(Math.min(3, cellWidth / 4));
  const size = round(Math.min(cellWidth, height) - 2.5);
  const [iconX, iconY] = [round(fromX + (cellWidth - size) / 2), round(top + (height - size) / 2)];
  return (
    <>
      <rect className={`cell-${state}`} x={round(fromX)} y={top} width={round(cellWidth)} height={height} rx={radius} />
      {state !== "ok" && state !== "unmonitored" && size >= 4 && (
        <Icon name={cellIcons[state]} className={`on-${state}`} x={iconX} y={iconY} width={size} height={size} />
      )}
    </>
  );
}

interface MarkersProps {
  readonly events: readonly NumberedEvent[];
  readonly x: Scale;
  readonly getBottom: (event: NumberedEvent) => number;
}

/** Markers that would cover each other are moved apart, and a bent line leads to their time. */
function Markers({ events, x, getBottom }: MarkersProps): ReactNode {
  const numbered = events.filter(({ number }) => number !== null);
  const spacing = 2 * markerRadius + 2;
  let previous = -Infinity;
  return numbered.map((event, at) => {
    const rightmost = width - markerRadius - (numbered.length - 1 - at) * spacing;
    const centre = round(Math.min(rightmost, Math.max(x(event.fromMs), previous + spacing)));
    previous = centre;
    const line = `M${centre} ${2 * markerRadius}L${round(Math.min(width - 1, x(event.fromMs)))} ${plotTop - 4}V${getBottom(event)}`;
    return (
      <Fragment key={at}>
        <path className={`mark ${event.kind}`} d={line} />
        <circle cx={centre} cy={markerRadius + 1} r={markerRadius} />
        <text className="number" x={centre} y={markerRadius + 4.5} textAnchor="middle">
          {event.number}
        </text>
      </Fragment>
    );
  });
}

function TimeAxis({
  grid,
  x,
  y,
  maxLabels,
}: {
  readonly grid: CellGrid;
  readonly x: Scale;
  readonly y: number;
  readonly maxLabels: number;
}): ReactNode {
  const right = x(Infinity);
  return chooseTimeLabels(useFormatter(), grid, maxLabels).map(({ atMs, text }) => {
    const at = round(x(atMs));
    return (
      <text key={atMs} x={at} y={y} textAnchor={at > right - 22 ? "end" : "middle"}>
        {text}
      </text>
    );
  });
}
