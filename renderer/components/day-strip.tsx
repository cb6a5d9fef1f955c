import { memo, type ReactElement } from "react";
import { useTranslator } from "../i18n/translator";
import { useDailyHealth, type DailyHealth } from "../state/daily-health";
import { formatDurationInLargestUnit } from "../charts/time-model";
import type { HealthSpan, StripColour } from "../../contract/logic/history/health-spans";

const width = 76;

/** A strip showing a cluster's health over the last 24 hours, which makes flapping easy to spot. */
export const DailyHealthStrip = memo(function DailyHealthStrip({
  clusterId,
}: {
  readonly clusterId: string;
}): ReactElement | null {
  const day = useDailyHealth(clusterId);
  return day === null ? null : <HealthLevelStrip {...day} width={width} height={10} />;
});

interface LevelStripProps extends DailyHealth {
  readonly width: number;
  readonly height: number;
}

/** Draws health levels along a time axis. Unmonitored time appears as a thin line. */
export function HealthLevelStrip({ fullSpan, spans, width, height }: LevelStripProps): ReactElement {
  const { t, language } = useTranslator();
  const toX = (atMs: number): number =>
    Math.min(width, Math.max(0, ((atMs - fullSpan.fromMs) / (fullSpan.untilMs - fullSpan.fromMs)) * width));
  const bad = spans.filter(({ level }) => level !== "ok");
  const descriptions = bad
    .slice(-6)
    .map((one) => `${t(`ui/level.${one.level}`)} ${formatDurationInLargestUnit(one.untilMs - one.fromMs, language)}`);
  const label =
    spans.length === 0 ? t("ui/never") : descriptions.length === 0 ? t("ui/level.ok") : descriptions.join("; ");
  return (
    <svg
      className="strip"
      viewBox={`0 0 ${width} ${height}`}
      width={width}
      height={height}
      preserveAspectRatio="none"
      role="img"
      aria-label={label}
    >
      <title>{label}</title>
      <rect y={height / 2 - 0.5} width={width} height={1} fill="var(--line2)" />
      {spans.map((span) => (
        <rect
          key={`${span.fromMs} ${span.level}`}
          x={toX(span.fromMs)}
          width={Math.max(getMinSpanWidth(span), toX(span.untilMs) - toX(span.fromMs))}
          height={height}
          fill={levelFills[span.level]}
        />
      ))}
    </svg>
  );
}

/** Returns the minimum width in pixels of a segment of the health strip, so that brief problems stay visible. */
function getMinSpanWidth({ level }: HealthSpan): number {
  return level === "ok" ? 0 : 2;
}

const levelFills: Readonly<Record<StripColour, string>> = {
  ok: "var(--ok-quiet)",
  watch: "var(--watch)",
  slow: "var(--slow)",
  degraded: "var(--degraded)",
  critical: "var(--critical)",
  unknown: "var(--line2)",
};
