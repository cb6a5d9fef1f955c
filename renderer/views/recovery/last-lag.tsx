import type { ReactElement } from "react";
import type { Assessment } from "../../../contract/model/assessment";
import { formatValueWithUnit } from "../../../contract/i18n/format";
import { buildSeriesId } from "../../../contract/model/history/metric-history";
import { isLeaderChangeAction } from "../../../contract/logic/build-topology";
import { useTranslator } from "../../i18n/translator";
import { formatLocalTime } from "../../charts/time-model";
import type { RecoveryActionAndTarget } from "../../state/route";
import { useMetricHistory } from "../../state/use-metric-history";
import { selectLagMetrics, findLastKnownLag, getCurrentLag, type ReplicationLag } from "./lag-model";

const lookbackMs = 86_400_000;

/**
 * Describes the last known replication lag of the replica that a failover promotes, which indicates how much data may
 * be lost. Returns null if the recovery is not a failover or no lag was recorded.
 */
export function useFailoverTargetLagText(
  assessment: Assessment,
  { action, target: member }: RecoveryActionAndTarget,
  untilMs: number,
): string | null {
  const { t, language } = useTranslator();
  const own = assessment.members.find((one) => one.member === member)?.figures ?? [];
  const metrics = isLeaderChangeAction(action) ? selectLagMetrics(own) : [];
  const series = metrics.map(({ name }) => buildSeriesId({ kind: "member", name: member, figure: name }));
  const history = useMetricHistory(assessment.clusterId, series, lookbackMs);
  if (metrics.length === 0) return null;
  const formatLag = ({ bytes, ms }: ReplicationLag): string =>
    ms === null ? formatValueWithUnit(bytes, "bytes", language) : t("ui/lag-both", { bytes, ms });
  const now = untilMs >= assessment.takenAt ? getCurrentLag(metrics) : null;
  if (now !== null) return t("ui/lag-now", { member, lag: formatLag(now) });
  const last = findLastKnownLag(history?.series ?? [], untilMs);
  return (
    last && t("ui/lag-last", { member, lag: formatLag(last), at: formatLocalTime(last.atMs, untilMs, language, true) })
  );
}

/** Shows the last known lag as a list item, or nothing if it is unknown. */
export function ReplicationLagListItem({
  text,
  sign,
}: {
  readonly text: string | null;
  readonly sign: ReactElement;
}): ReactElement | null {
  return text === null ? null : (
    <li>
      {sign}
      <span>{text}</span>
    </li>
  );
}
