import { Fragment, type ReactElement, type ReactNode } from "react";
import { formatValueWithUnit } from "../../../../contract/i18n/format";
import {
  computeImbalanceThresholds,
  findImbalancedMembers,
  getNumericMetricValue,
} from "../../../../contract/logic/balance-limits";
import type { ClusterLoadDistribution } from "../../../../contract/model/balance";
import { Table, Text, useFormatter } from "./document";
import { Metric } from "./metrics";
import { levelColours } from "./topology";

const [chartWidth, left, plotWidth, rowHeight] = [680, 170, 430, 16];
const maxBars = 12;

/** Draws each metric that should be spread evenly across the servers. A summary has only two, and prefers uneven ones. */
export function Balances({
  all,
  isSummary,
}: {
  readonly all: readonly ClusterLoadDistribution[];
  readonly isSummary: boolean;
}): ReactNode {
  const uneven = all.filter(({ verdict }) => verdict === "skewed");
  const shown = isSummary ? [...new Set([...uneven, ...all])].slice(0, 2) : all;
  return shown.map((balance, at) => (
    <Fragment key={at}>
      <BalanceChart balance={balance} />
      {!isSummary && <Shares balance={balance} />}
    </Fragment>
  ));
}

function Shares({ balance: { shares, skew } }: { readonly balance: ClusterLoadDistribution }): ReactElement {
  return (
    <>
      <Table>
        {shares.map(({ member, amount }, at) => (
          <tr key={at}>
            <th>{member}</th>
            <td>
              <Metric metric={amount} />
            </td>
          </tr>
        ))}
      </Table>
      <p className="small">
        <Text code="report/skew" />: <Metric metric={skew} />
      </p>
    </>
  );
}

interface Bar {
  readonly member: string;
  readonly value: number | null;
}

/** If there are too many servers, those farthest from the mean are shown. */
function selectBars(all: readonly Bar[], mean: number): readonly Bar[] {
  const distance = ({ value }: Bar): number => (value === null ? Number.MAX_VALUE : Math.abs(value - mean));
  return all.length <= maxBars ? all : all.toSorted((one, other) => distance(other) - distance(one)).slice(0, maxBars);
}

/** Draws a bar for each server, with the mean and the allowed range. */
function BalanceChart({ balance }: { readonly balance: ClusterLoadDistribution }): ReactNode {
  const { language, translate, translateMessage } = useFormatter();
  const all = balance.shares
    .filter(({ amount }) => amount.state !== "none")
    .map(({ member, amount }) => ({ member, value: getNumericMetricValue(amount) }));
  if (all.every(({ value }) => value === null)) return null;
  const { mean = null, low = null, high = null } = computeImbalanceThresholds(balance) ?? {};
  const { above, below } = findImbalancedMembers(balance);
  const bars = selectBars(all, mean ?? 0);
  const top = Math.max(high ?? 0, ...bars.map(({ value }) => value ?? 0)) || 1;
  const x = (value: number): number => left + (Math.max(0, value) / top) * plotWidth;
  const format = (value: number): string => formatValueWithUnit(value, balance.unit, language);
  const height = bars.length * rowHeight;
  const title = translateMessage({ code: balance.measure, facts: {} });
  const rows = bars.map(({ member, value }, at) => {
    const y = at * rowHeight;
    const colour = above.includes(member) || below.includes(member) ? levelColours.degraded : "#74a9dc";
    return (
      <Fragment key={at}>
        <text x={left - 6} y={y + 12} textAnchor="end">
          {member.length > 28 ? `…${member.slice(-27)}` : member}
        </text>
        {value !== null && <rect x={left} y={y + 3} width={(x(value) - left).toFixed(1)} height="10" fill={colour} />}
        <text x={left + plotWidth + 8} y={y + 12}>
          {value === null ? translate("report/unknown") : format(value)}
        </text>
      </Fragment>
    );
  });
  const notes = [
    ...(mean === null ? [] : [translate("report/mean", { mean: format(mean) })]),
    ...(high === null ? [] : [translate("report/allowed", { low: format(low ?? 0), high: format(high) })]),
    ...(all.length > bars.length ? [translate("report/more", { count: all.length - bars.length })] : []),
  ];
  return (
    <figure>
      <h3>{title}</h3>
      <svg viewBox={`0 0 ${chartWidth} ${height}`} role="img" aria-label={title}>
        {high !== null && (
          <rect x={x(low ?? 0).toFixed(1)} width={(x(high) - x(low ?? 0)).toFixed(1)} height={height} fill="#e2f5ec" />
        )}
        {rows}
        {mean !== null && <path d={`M${x(mean).toFixed(1)} 0v${height}`} stroke="#1c2733" strokeDasharray="3 2" />}
      </svg>
      <p className="small">{notes.join(" ")}</p>
    </figure>
  );
}
