import { Alert } from "@mantine/core";
import { useElementSize } from "@mantine/hooks";
import { memo, type ReactElement } from "react";
import { formatValueWithUnit } from "../../../contract/i18n/format";
import type { MetricHistory } from "../../../contract/model/history/metric-history";
import type { EventHistory } from "../../../contract/model/history/event-history";
import { buildEventTimeline, getTimelineEventLevel, type TimelineEvent } from "../../../contract/logic/timeline";
import { useEventText } from "../../i18n/event-text";
import { useTranslator } from "../../i18n/translator";
import { AreaChartSeries } from "../../charts/area-line";
import { HealthLevelStrip } from "../../components/day-strip";
import type { TimeSpan } from "../../charts/history-model";
import { findSeriesPoints } from "../../charts/series-model";
import { keptMs, usePeriod, type Period } from "../../state/period";
import { usePeriodHistory } from "../../state/use-metric-history";
import { useEventHistory } from "../../state/use-event-history";
import { useHealthSpans } from "../../state/use-health-spans";
import { navigate, showClusterAtTime, useStore } from "../../state/store";
import { EventList } from "./event-list";
import {
  computeWorkloadPoints,
  layOutTimelineMarkers,
  formatTimeTick,
  computeTimeTicks,
  type WorkloadMetric,
  type TimelineMarker,
  type PositionedTimelineMarker,
} from "./timeline-model";
import type { HealthSpan } from "../../../contract/logic/history/health-spans";

interface TimelineProps {
  readonly clusterId: string;
  /** The cluster's workload metric, or null if the engine has none. */
  readonly load: WorkloadMetric | null;
  /** The past time that the user is viewing, or null for live data. */
  readonly atMs: number | null;
}

/** Shows health, workload and events on one time axis. Clicking the axis opens the cluster's state at that time. */
export const Timeline = memo(function Timeline({ clusterId, load, atMs }: TimelineProps): ReactElement {
  const { t, translateMessage } = useTranslator();
  const period = usePeriod();
  const { history, span: fullSpan } = usePeriodHistory(
    clusterId,
    load === null ? [] : [...new Set([...load.series, load.totalSeries])],
    period,
  );
  // Events are read up to the present, because a finding of an earlier period may have ended since.
  const readMs = period.untilMs === undefined ? period.spanMs : keptMs;
  const eventHistory = useEventHistory(clusterId, readMs);
  const events = useClusterEvents(clusterId, eventHistory).filter((one) => isInPeriod(one, period));
  const spans = useHealthSpans(clusterId, eventHistory, fullSpan);
  const describeEvent = useEventText();
  // The chart of a new cluster is shorter than the chosen period.
  const isShortened = fullSpan !== null && fullSpan.untilMs - fullSpan.fromMs < 0.9 * period.spanMs;
  const marks = events.map((one): TimelineMarker => ({
    atMs: one.fromMs,
    text: describeEvent(one),
    level: getTimelineEventLevel(one),
    isLabelled: one.kind !== "finding",
  }));
  return (
    <section className="card pad">
      <h2>
        {t("ui/timeline")} {isShortened && <span className="dim small">{t("ui/timeline.shortened")}</span>}{" "}
        {atMs !== null && period.untilMs === undefined && <span className="dim small">{t("ui/until-now")}</span>}
      </h2>
      {[history?.problem, eventHistory?.problem].map(
        (problem) =>
          problem != null && (
            <Alert key={problem.code} color="orange">
              {translateMessage(problem)}
            </Alert>
          ),
      )}
      {history === null || fullSpan === null ? (
        <p className="dim">{t("ui/loading")}</p>
      ) : (
        <TimelineChart
          history={history}
          fullSpan={fullSpan}
          load={load}
          spans={spans}
          marks={marks}
          atMs={atMs}
          choose={(chosenMs) => showClusterAtTime(clusterId, chosenMs)}
        />
      )}
      {eventHistory !== null && (
        <EventList
          clusterId={clusterId}
          all={atMs === null ? events.filter((one) => !isOngoingFinding(one)) : events}
          hasOmitted={atMs === null && events.some(isOngoingFinding)}
          spanMs={readMs}
          show={(chosenMs) => showClusterAtTime(clusterId, chosenMs)}
          showLogs={(chosenMs) => navigate({ kind: "cluster", clusterId, page: "logs", atMs: chosenMs })}
        />
      )}
    </section>
  );
});

function isInPeriod(event: TimelineEvent, { spanMs, untilMs }: Period): boolean {
  if (untilMs === undefined) return true;
  const endMs = event.kind === "finding" ? event.untilMs : event.fromMs;
  return event.fromMs <= untilMs && endMs >= untilMs - spanMs;
}

/** Such a finding stands at the top of the live page, so the list of events leaves it out. */
function isOngoingFinding(event: TimelineEvent): boolean {
  return event.kind === "finding" && event.end === "lasts";
}

/** Returns the timeline's events: the cluster's recorded health history merged with its recovery runs. */
function useClusterEvents(clusterId: string, history: EventHistory | null): readonly TimelineEvent[] {
  const runs = useStore((state) => state.runs);
  if (history === null) return [];
  const own = Object.values(runs).filter((run) => run.clusterId === clusterId && run.approvedAt >= history.fromMs);
  return buildEventTimeline(history, own);
}

const heights = { marks: 22, strip: 6, label: 22, load: 56, ticks: 18 };

/** Ticks within this many pixels of an edge are omitted, because their labels would be clipped. */
const tickMarginPx = 24;

interface TimelineChartProps {
  readonly history: MetricHistory;
  readonly fullSpan: TimeSpan;
  readonly load: WorkloadMetric | null;
  readonly spans: readonly HealthSpan[];
  readonly marks: readonly TimelineMarker[];
  readonly atMs: number | null;
  readonly choose: (atMs: number) => void;
}

function TimelineChart({ history, fullSpan, load, spans, marks, atMs, choose }: TimelineChartProps): ReactElement {
  const { t, language } = useTranslator();
  const { ref, width } = useElementSize();
  const x = (atMs: number): number => ((atMs - fullSpan.fromMs) / (fullSpan.untilMs - fullSpan.fromMs)) * width;
  const isShown = (point: { readonly atMs: number }): boolean => point.atMs <= fullSpan.untilMs;
  const points = load === null ? [] : computeWorkloadPoints(history, load).filter(isShown);
  const top = heights.marks + heights.strip + heights.label;
  const bottom = top + (points.length > 0 ? heights.load : 0);
  const highestMean = Math.max(...points.map(({ value }) => value), 0);
  const totals = findSeriesPoints(history, load?.totalSeries ?? "").filter(isShown);
  const peak = Math.max(highestMean, ...totals.map(({ high }) => high));
  const maxValue = highestMean * 1.1 || 1;
  const y = (value: number): number => bottom - (value / maxValue) * (bottom - top);
  // Formats a workload value. Counts are rounded to whole numbers, because averaging over a time step can produce
  // fractions.
  const formatValue = (value: number): string =>
    formatValueWithUnit(load?.unit === "count" ? Math.round(value) : value, load?.unit ?? "count", language);
  return (
    // This chart is mouse-only. Keyboard users choose a time from the event list below.
    <div
      ref={ref}
      className="chooses"
      title={t("ui/look-back.hint")}
      onClick={({ clientX, currentTarget }) => {
        const share = (clientX - currentTarget.getBoundingClientRect().left) / width;
        choose(Math.round(fullSpan.fromMs + Math.min(1, Math.max(0, share)) * (fullSpan.untilMs - fullSpan.fromMs)));
      }}
    >
      <div style={{ position: "absolute", top: heights.marks }}>
        {width > 0 && <HealthLevelStrip fullSpan={fullSpan} spans={spans} width={width} height={heights.strip} />}
      </div>
      <svg className="timeline" width={width} height={bottom + heights.ticks} aria-hidden>
        {computeTimeTicks(fullSpan)
          .filter((atMs) => x(atMs) > tickMarginPx && x(atMs) < width - tickMarginPx)
          .map((atMs) => (
            <g key={atMs}>
              <line x1={x(atMs)} x2={x(atMs)} y1={top} y2={bottom} stroke="var(--line)" />
              <text x={x(atMs)} y={bottom + 13} textAnchor="middle">
                {formatTimeTick(atMs, fullSpan, language)}
              </text>
            </g>
          ))}
        <AreaChartSeries points={points} gapMs={history.gapMs} x={x} y={y} bottom={bottom} />
        {load !== null && points.length > 0 && (
          <text x={0} y={top - 7}>
            {t(load.figure)}
            {t("ui/comma")}
            {t("ui/peak", { most: formatValue(peak) })}
          </text>
        )}
        {layOutTimelineMarkers(marks, fullSpan, width).map((mark) => (
          <MarkerLine key={`${mark.atMs} ${mark.text}`} mark={mark} bottom={bottom} />
        ))}
        {atMs !== null && atMs >= fullSpan.fromMs && (
          <line className="shown-moment" x1={x(atMs)} x2={x(atMs)} y1={heights.marks - 4} y2={bottom} />
        )}
      </svg>
    </div>
  );
}

function MarkerLine({
  mark,
  bottom,
}: {
  readonly mark: PositionedTimelineMarker;
  readonly bottom: number;
}): ReactElement {
  const { x, name } = mark;
  // Start an unlabelled marker's vertical line lower, so that it does not cross other markers' labels.
  const top = name === null ? heights.marks + heights.strip / 2 : 8;
  return (
    <g data-level={mark.level}>
      <title>{mark.text}</title>
      <line x1={x} x2={x} y1={top} y2={bottom} stroke="var(--level)" strokeWidth={1.2} />
      <circle cx={x} cy={top} r={3.5} fill="var(--level)" />
      {name !== null && (
        <text
          x={name.side === "left" ? x - 8 : x + 8}
          y={12}
          textAnchor={name.side === "left" ? "end" : "start"}
          style={{ fill: "var(--text)" }}
        >
          {name.text}
        </text>
      )}
    </g>
  );
}
