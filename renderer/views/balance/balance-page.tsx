import { Suspense, useMemo, useState, type ReactElement } from "react";
import type { Assessment } from "../../../contract/model/assessment";
import type { ClusterLoadDistribution, BalancePlan } from "../../../contract/model/balance";
import { computeImbalanceThresholds } from "../../../contract/logic/balance-limits";
import { getOptionValue, listRecoveryOptionErrors } from "../../../contract/logic/recovery-options";
import type { RecoveryOptionValues, RecoveryActionAvailability } from "../../../contract/model/recovery";
import { buildSeriesId } from "../../../contract/model/history/metric-history";
import { listChartMetrics } from "../../../contract/logic/chart-metrics";
import { evaluateBalance, hasFullCopies } from "../../../contract/logic/verdicts";
import { hasTrait } from "../../../contract/logic/traits";
import { formatCompactValue } from "../../charts/axis-model";
import { MetricCard } from "../../charts/metric-card";
import { usePeriod } from "../../state/period";
import { useTranslator } from "../../i18n/translator";
import { MetricValueText } from "../../components/metric-value-text";
import { PlanRecoveryButton } from "../../components/plan-button";
import { ClusterStatusBanner } from "../../components/verdict-banner";
import { useHistoricalViewTime } from "../../state/clock";
import {
  estimateRebalanceDurationMs,
  findLargestRebalancePlan,
  sumBytesToMove,
  buildBalanceBars,
  maxBalanceBars,
  pickDefaultBalanceMetric,
  sortBarsByDeviation,
  type BalanceBar,
  findBarServer,
} from "./balance-model";
import { DiskUsageHeatMap } from "./disk-map";
import { MeasurePicker } from "./measure-picker";
import { QueueUsageCard } from "./queue-usage";
import { DataTransferProgress } from "./running-moves";
import { ServerLoads, ServerName } from "./server-loads";
import { navigate } from "../../state/store";
import { loadLater } from "../../components/load-later";

const BalanceChart = loadLater(async () => (await import("./balance-chart")).BalanceChart);
const maxListed = 10;

/**
 * The Balance tab: the overall verdict, a bar chart of the selected measure, and the estimated effect of rebalancing.
 */
export function BalancePage({ assessment }: { readonly assessment: Assessment }): ReactElement {
  const { balances, traits } = assessment;
  const [measure, setMeasure] = useState(() => pickDefaultBalanceMetric(balances)?.measure);
  const inspect = (bar: string): void => {
    const member = findBarServer(assessment, bar);
    if (member !== undefined) navigate({ kind: "cluster", clusterId: assessment.clusterId, page: "activity", member });
  };
  const isNow = useHistoricalViewTime().atMs === undefined;
  const shown = balances.find((one) => one.measure === measure) ?? pickDefaultBalanceMetric(balances);
  const canInspect =
    isNow && assessment.hasLoadDetails && findBarServer(assessment, shown?.shares[0]?.member ?? "") !== undefined;
  const skewId = buildSeriesId({ kind: "skew", measure: shown?.measure ?? "" });
  const metrics = listChartMetrics({ ...assessment, members: [], nodes: [] });
  const skew = metrics.find(({ id }) => id === skewId);
  const retainedWal = metrics.find(({ code = "" }) => hasTrait(traits, code, "retained-log"));
  const queues = assessment.consistency.tables.find(({ name }) => hasTrait(traits, name, "queues"));
  const period = usePeriod();
  const byDisk = balances.find(({ disks }) => disks !== undefined);
  const banner = <ClusterStatusBanner verdict={evaluateBalance(assessment)} assessment={assessment} />;
  if (hasFullCopies(assessment))
    return (
      <>
        {banner}
        <ServerLoads assessment={assessment} inspect={canInspect ? inspect : null} />
        {retainedWal !== undefined && <MetricCard assessment={assessment} metric={retainedWal} period={period} />}
      </>
    );
  return (
    <>
      {banner}
      <DataTransferProgress assessment={assessment} />
      {shown !== undefined && (
        <MeasurePanel
          balance={shown}
          assessment={assessment}
          choose={setMeasure}
          inspect={canInspect ? inspect : null}
        />
      )}
      <div className="pair">
        {byDisk !== undefined && <DiskUsageHeatMap balance={byDisk} assessment={assessment} />}
        {queues !== undefined && <QueueUsageCard table={queues} traits={traits} />}
        {skew !== undefined && <MetricCard assessment={assessment} metric={skew} period={period} />}
      </div>
    </>
  );
}

interface MeasurePanelProps {
  readonly balance: ClusterLoadDistribution;
  readonly assessment: Assessment;
  readonly choose: (measure: string) => void;
  readonly inspect: ((name: string) => void) | null;
}

function MeasurePanel({ balance, assessment, choose, inspect }: MeasurePanelProps): ReactElement {
  const { t } = useTranslator();
  const bars = useMemo(() => buildBalanceBars(balance), [balance]);
  const limits = useMemo(() => computeImbalanceThresholds(balance), [balance]);
  const renderPlaceholder = (code: string): ReactElement => (
    <p className="chart-empty" style={{ height: 270 }}>
      {t(code)}
    </p>
  );
  return (
    <div className="beside stretches">
      <section className="card pad chart" aria-label={t("ui/balance")}>
        <MeasurePicker balances={assessment.balances} shown={balance} choose={choose} />
        {bars.length === 0 ? (
          renderPlaceholder("assess/nothing-to-share")
        ) : (
          <Suspense fallback={renderPlaceholder("ui/loading")}>
            <BalanceChart
              label={t(balance.measure)}
              unit={balance.unit}
              bars={bars}
              limits={limits}
              inspect={inspect}
            />
          </Suspense>
        )}
        <div className="row between wraps">
          <Legend bars={bars} hasLimit={limits?.high != null && bars.length <= maxBalanceBars} />
          {inspect !== null && <span className="dim small">{t("ui/load.hint")}</span>}
        </div>
      </section>
      <section className="card" aria-label={t(balance.measure)}>
        {balance.plan === null ? (
          <div className="card-head">
            <h2>{t(balance.measure)}</h2>
          </div>
        ) : (
          <RebalanceEstimate plan={balance.plan} assessment={assessment} />
        )}
        <BalanceTable balance={balance} inspect={inspect} bars={bars} />
      </section>
    </div>
  );
}

function Legend({
  bars,
  hasLimit,
}: {
  readonly bars: readonly BalanceBar[];
  readonly hasLimit: boolean;
}): ReactElement {
  const { t } = useTranslator();
  const entries = [
    ["range", hasLimit],
    ["outside", bars.some(({ isOutside }) => isOutside)],
    ["after", bars.length <= maxBalanceBars && bars.some(({ after }) => after !== null)],
    ["unread", bars.length <= maxBalanceBars && bars.some(({ value }) => value === null)],
  ] as const;
  return (
    <div className="legend">
      {entries.map(
        ([name, isShown]) =>
          isShown && (
            <span key={name}>
              <i className={`swatch ${name}`} />
              {t(`ui/balance.${name}`)}
            </span>
          ),
      )}
    </div>
  );
}

function RebalanceEstimate({
  plan,
  assessment,
}: {
  readonly plan: BalancePlan;
  readonly assessment: Assessment;
}): ReactElement {
  const { t, language } = useTranslator();
  const fullPlan = findLargestRebalancePlan(plan, assessment.balances);
  const count = plan.moves.reduce((sum, move) => sum + move.count, 0);
  const totalBytes = sumBytesToMove(fullPlan);
  return (
    <div className="estimate">
      <h2>{t("ui/balance.estimate")}</h2>
      <div className="row" style={{ gap: 24, alignItems: "start" }}>
        <div>
          <div className="big nowrap">
            {totalBytes === null ? t("ui/missing") : formatCompactValue(totalBytes, "bytes", language)}
          </div>
          <div className="dim small">{t("ui/balance.to-move")}</div>
        </div>
        <div>
          <div className="big">{formatCompactValue(count, "count", language)}</div>
          <div className="dim small">{plan.moves[0] !== undefined && t(plan.moves[0].what)}</div>
        </div>
      </div>
      <p className="dim small">{t("ui/balance-plan", { before: plan.skewBefore, after: plan.skewAfter })}</p>
      <PlanRecoveryButton
        key={plan.action}
        wanted={plan}
        assessment={assessment}
        describe={(offer, target, values) => <DurationNote plan={fullPlan} {...{ offer, target, values }} />}
      />
    </div>
  );
}

interface DurationNoteProps {
  readonly plan: BalancePlan;
  readonly offer: RecoveryActionAvailability;
  readonly target: string;
  readonly values: RecoveryOptionValues;
}

/** Shows the estimated minimum duration of a rebalance at the selected bandwidth limit. */
function DurationNote({
  plan,
  offer: { targets, options = [] },
  target,
  values,
}: DurationNoteProps): ReactElement | null {
  const { t } = useTranslator();
  if (listRecoveryOptionErrors(options, values).length > 0) return null;
  if (options.some((one) => one.decides !== undefined && getOptionValue(one, values) !== one.default))
    return <p className="dim small">{t("ui/balance.other-threshold")}</p>;
  const throttle = options.find(({ name }) => name === "throttleMiBPerSecond");
  const bytesPerSecond =
    throttle === undefined
      ? targets.find((one) => one.target === target)?.bytesPerSecond
      : getOptionValue(throttle, values) * 2 ** 20;
  const atLeastMs = bytesPerSecond === undefined ? null : estimateRebalanceDurationMs(plan, bytesPerSecond);
  if (bytesPerSecond === undefined || atLeastMs === null) return null;
  return <p className="dim small">{t("ui/balance.duration", { atLeastMs, bytesPerSecond })}</p>;
}

function BalanceTable({
  balance,
  bars,
  inspect,
}: {
  readonly inspect: MeasurePanelProps["inspect"];
  readonly balance: ClusterLoadDistribution;
  readonly bars: readonly BalanceBar[];
}): ReactElement {
  const { t, language } = useTranslator();
  const listed = bars.length > maxListed ? sortBarsByDeviation(balance, bars).slice(0, maxListed) : bars;
  const hasAfter = bars.some(({ after }) => after !== null);
  return (
    <>
      <table className="facts compact">
        <thead>
          <tr>
            <th>{t("ui/name")}</th>
            <th>{t("ui/now")}</th>
            {hasAfter && <th>{t("ui/balance.after")}</th>}
          </tr>
        </thead>
        <tbody>
          {listed.map(({ member, amount, after, isOutside }) => (
            <tr key={member}>
              <th scope="row">
                <ServerName member={member} inspect={inspect} />
              </th>
              <td className={isOutside ? "told" : undefined} data-level="degraded">
                <MetricValueText figure={amount} />
              </td>
              {hasAfter && <td>{after === null ? "–" : formatCompactValue(after, balance.unit, language)}</td>}
            </tr>
          ))}
        </tbody>
      </table>
      <p className="dim small" style={{ padding: "6px 14px 12px" }}>
        {listed.length < bars.length && `${t("ui/balance.farthest", { count: maxListed, all: bars.length })} `}
        <BalanceGoal balance={balance} />
      </p>
    </>
  );
}

/** States the rule by which the measure is judged: a range around the mean, or a limit on the largest value. */
function BalanceGoal({ balance }: { readonly balance: ClusterLoadDistribution }): ReactElement {
  const { t, language } = useTranslator();
  const { skew, tolerance, goal, unit } = balance;
  const limits = computeImbalanceThresholds(balance);
  const format = (value: number): string => formatCompactValue(value, unit, language);
  if (limits?.high != null)
    return <>{t("ui/balance.allowed", { low: format(limits.low ?? 0), high: format(limits.high) })}</>;
  return (
    <>
      {t("ui/skew")}
      {t("ui/colon")}
      <MetricValueText figure={skew} />
      {t("ui/semicolon")}
      {tolerance === null ? t("ui/balance-no-goal") : t("ui/balance-goal", { tolerance, goal: `ui/goal.${goal}` })}
    </>
  );
}
