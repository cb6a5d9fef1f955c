import type { Assessment } from "../../../contract/model/assessment";
import { formatValueWithUnit } from "../../../contract/i18n/format";
import { buildSeriesId } from "../../../contract/model/history/metric-history";
import { useTranslator } from "../../i18n/translator";
import { formatLocalTime } from "../../charts/time-model";
import type { RecoveryActionAndTarget } from "../../state/route";
import { useMetricHistory } from "../../state/use-metric-history";
import {
  selectLagMetrics,
  findLastKnownLag,
  getCurrentLag,
  type ReplicationLag,
} from "../../../contract/logic/statements/replication-lag";
import { hasRecoveryTrait, isLeaderChange } from "../../../contract/logic/traits";

const lookbackMs = 86_400_000;

/**
 * Describes the last known replication lag of the replica that a failover promotes. It is no bound on the lost
 * data. Returns null if the recovery is not a failover or no lag was recorded.
 */
export function useFailoverTargetLagText(
  assessment: Assessment,
  { action, target: member }: RecoveryActionAndTarget,
  untilMs: number,
): string | null {
  const { t, language } = useTranslator();
  const { figures: own = [], lastLag } = assessment.members.find((one) => one.member === member) ?? {};
  const offer = assessment.recoveries.find((one) => one.action === action);
  const metrics = offer !== undefined && isLeaderChange(offer) ? selectLagMetrics(assessment.traits, own) : [];
  const series = metrics.map(({ name }) => buildSeriesId({ kind: "member", name: member, figure: name }));
  const history = useMetricHistory(assessment.clusterId, series, lookbackMs);
  if (offer === undefined || metrics.length === 0) return null;
  const formatLag = ({ bytes, ms }: ReplicationLag): string =>
    ms === null || ms === 0 ? formatValueWithUnit(bytes, "bytes", language) : t("ui/lag-both", { bytes, ms });
  const now = untilMs >= assessment.takenAt ? getCurrentLag(metrics) : null;
  if (now !== null) return t("ui/lag-now", { member, lag: formatLag(now) });
  // A working leader hands over all of its writes, so an earlier lag says nothing about the result.
  if (!hasRecoveryTrait(offer, "failover")) return null;
  const formatTime = (atMs: number): string => formatLocalTime(atMs, untilMs, language, true);
  if (lastLag !== undefined && lastLag.atMs <= untilMs) {
    const params = { member, lag: formatLag(lastLag), at: formatTime(lastLag.atMs) };
    const beforeMs = (assessment.findings.find(({ level }) => level === "critical")?.firstSeenAt ?? 0) - lastLag.atMs;
    return beforeMs > 0 ? t("ui/lag-before-failure", { ...params, beforeMs }) : t("ui/lag-last", params);
  }
  // After a restart only the stored history is left, which has intervals instead of polls.
  const last = findLastKnownLag(history?.series ?? [], untilMs);
  return (
    last &&
    history &&
    t("ui/lag-interval", {
      member,
      lag: formatLag(last),
      from: formatTime(last.atMs),
      until: formatTime(Math.min(untilMs, last.atMs + history.stepMs)),
    })
  );
}
