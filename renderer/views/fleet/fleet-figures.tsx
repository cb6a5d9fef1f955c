import { useInViewport } from "@mantine/hooks";
import { IconCrown, IconShieldOff } from "@tabler/icons-react";
import { useMemo, type ReactElement } from "react";
import type { ClusterSummary } from "../../../contract/model/assessment";
import { formatCompactValue } from "../../charts/axis-model";
import { Sparkline } from "../../charts/sparkline";
import { buildTrends, trendSpanMs } from "../../charts/trend-model";
import { TimeAgo } from "../../components/time";
import { UsageBar } from "../../components/usage-bar";
import { useTranslator } from "../../i18n/translator";
import { useHistoricalViewTime } from "../../state/clock";
import { useMetricHistory } from "../../state/use-metric-history";
import { findFullestHost } from "./fleet-model";

type Figures = NonNullable<ClusterSummary["figures"]>;

/** The cells of a cluster that serves: its leader, throughput, lag, fullest disk and last backup. */
export function FleetFigureCells(props: { readonly cluster: ClusterSummary; readonly figures: Figures }): ReactElement {
  const { cluster, figures } = props;
  const { t, language } = useTranslator();
  const { leadership, workload, lag, backup } = figures;
  const isNow = useHistoricalViewTime().atMs === undefined;
  const { kind, members } = leadership;
  const leader = kind === "sole" ? members[0] : t(`ui/leader.${kind}`, { count: members.length });
  const fullest = findFullestHost(cluster);
  return (
    <>
      <span role="cell" className="row leader-cell">
        {kind === "sole" && <IconCrown size={13} className="dim" aria-hidden />}
        <span className={kind === "sole" ? "cut" : "cut dim"} title={members.join(", ") || leader}>
          {leader}
        </span>
        <RedundancyWarning cluster={cluster} />
      </span>
      <span role="cell" className="row trend-cell">
        {workload !== null && isNow && <WorkloadTrend clusterId={cluster.clusterId} series={workload.series} />}
        <MetricFigure metric={workload} />
      </span>
      <span role="cell">
        <MetricFigure metric={lag} />
      </span>
      <span role="cell" className="row">
        {fullest === null ? (
          <span className="dim">{t("ui/missing")}</span>
        ) : (
          <>
            <UsageBar share={fullest.disk} width={28} />
            <span className="number hinted" title={fullest.node}>
              {formatCompactValue(fullest.disk, "ratio", language)}
            </span>
          </>
        )}
      </span>
      <span role="cell" className="cut">
        <span
          className={
            backup.state === "none" || backup.state === "out-of-reach"
              ? "told hinted"
              : "atMs" in backup
                ? "hinted"
                : "dim hinted"
          }
          data-level="watch"
          title={t(`ui/backup.${backup.state}.detail`)}
        >
          {"atMs" in backup ? <TimeAgo atMs={backup.atMs} /> : t(`ui/backup.${backup.state}`)}
        </span>
      </span>
    </>
  );
}

/** The engines count different things, so a count or rate is followed by the message `<label>.unit`. */
function MetricFigure({ metric }: { readonly metric: Figures["lag"] }): ReactElement {
  const { t, has, language } = useTranslator();
  if (metric === null) return <span className="dim">–</span>;
  const { label, unit, value } = metric;
  const isNamed = value !== null && (unit === "count" || unit === "per-second") && has(`${label}.unit`);
  return (
    <span className={value === null ? "dim hinted" : "number nowrap hinted"} title={t(label)}>
      {value === null ? t("ui/missing") : formatCompactValue(value, isNamed ? "count" : unit, language)}
      {isNamed && <span className="dim small unit"> {t(`${label}.unit`)}</span>}
    </span>
  );
}

function RedundancyWarning({ cluster }: { readonly cluster: ClusterSummary }): ReactElement | null {
  const { t } = useTranslator();
  const { tolerates, withoutSuccessor } = cluster;
  if (withoutSuccessor.length === 0 && (tolerates === null || tolerates > 0)) return null;
  const text =
    withoutSuccessor.length > 0
      ? t("ui/no-successor", { members: withoutSuccessor.join(", ") })
      : t("ui/tolerates-none");
  return (
    <span className="sign hinted row" data-level="degraded" role="img" aria-label={text} title={text}>
      <IconShieldOff size={14} aria-hidden />
    </span>
  );
}

/** Only the rows in sight load their history, because a fleet can have hundreds. */
function WorkloadTrend({ clusterId, series }: { readonly clusterId: string; readonly series: string }): ReactElement {
  const { ref, inViewport } = useInViewport<HTMLSpanElement>();
  const history = useMetricHistory(clusterId, inViewport ? [series] : [], trendSpanMs, { refreshMs: 30_000 });
  const trend = useMemo(() => (history === null ? undefined : buildTrends(history).get(series)), [history, series]);
  return (
    <span ref={ref} className="grow">
      <Sparkline trend={trend} />
    </span>
  );
}
