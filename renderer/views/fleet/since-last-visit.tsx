import { IconRobot } from "@tabler/icons-react";
import { type ReactElement } from "react";
import { getRunStateKey } from "../../../contract/logic/run-caveat";
import type { ClusterSummary } from "../../../contract/model/assessment";
import { formatValueWithUnit } from "../../../contract/i18n/format";
import { useActionLabels } from "../../i18n/action-labels";
import { useTranslator } from "../../i18n/translator";
import { HealthLevelIcon } from "../../components/level-icon";
import { Timestamp } from "../../components/time";
import { useAllDailyHealth, useLoadDailyHealth } from "../../state/daily-health";
import { useLastVisit } from "../../state/last-visit";
import { navigate, showClusterAtTime, useStore } from "../../state/store";
import { listProblemsSince } from "./problem-spans";
import { useDailyHealthFromEvents } from "./use-exact-daily-health";

const maxProblems = 8;

/** Lists the problems that occurred since the user's last visit, for example at the start of a shift. */
export function ProblemsSinceLastVisit({ fleet }: { readonly fleet: readonly ClusterSummary[] }): ReactElement | null {
  const { t, language } = useTranslator();
  const days = useAllDailyHealth();
  const lastVisitMs = useLastVisit(({ atMs }) => atMs);
  useLoadDailyHealth(fleet.map(({ clusterId }) => clusterId));
  const rounded = lastVisitMs === null ? [] : listProblemsSince(fleet, days, lastVisitMs).slice(0, maxProblems);
  const exact = useDailyHealthFromEvents(
    rounded.map(({ cluster }) => cluster.clusterId),
    days,
  );
  if (lastVisitMs === null) return null;
  // List the unhealthy periods since the user's last visit. Omit a period of "unknown" health that lasted under 10
  // seconds and was followed by another unhealthy level. Such a period is just the wait for a second poll to confirm a
  // critical finding.
  const problems = listProblemsSince(fleet, { ...days, ...exact }, lastVisitMs).filter(
    ({ span, end }) => span.level !== "unknown" || end !== "changed" || span.untilMs - span.fromMs >= 10_000,
  );
  const isRead = fleet.every(({ clusterId }) => clusterId in days);
  return (
    <section className="card pad">
      <div className="row between">
        <h2>{t("ui/since-looked")}</h2>
        <button
          type="button"
          className="plain-button link small"
          title={t("ui/look-back.hint")}
          onClick={() => navigate({ kind: "fleet", atMs: lastVisitMs })}
        >
          <Timestamp atMs={lastVisitMs} />
        </button>
      </div>
      <AutomaticRuns sinceMs={lastVisitMs} />
      {problems.length === 0 && <p className="dim">{t(isRead ? "ui/since-looked-nothing" : "ui/loading")}</p>}
      <ul className="events timed">
        {problems.slice(0, maxProblems).map(({ cluster, span, end }) => (
          <li key={`${cluster.clusterId} ${span.fromMs}`}>
            <button
              type="button"
              className="plain-button link"
              title={t("ui/look-back.hint")}
              onClick={() => showClusterAtTime(cluster.clusterId, span.fromMs)}
            >
              <Timestamp atMs={span.fromMs} />
            </button>
            <HealthLevelIcon level={span.level === "slow" ? "degraded" : span.level} />
            <span>
              <button
                type="button"
                className="plain-button strong"
                onClick={() => navigate({ kind: "cluster", clusterId: cluster.clusterId, page: "overview" })}
              >
                {cluster.name}
              </button>{" "}
              {t(`ui/since-looked.${end}`, {
                level: `ui/level.${span.level}`,
                age: formatValueWithUnit(Math.max(1_000, span.untilMs - span.fromMs), "duration", language),
              })}
            </span>
          </li>
        ))}
      </ul>
      {problems.length > maxProblems && (
        <p className="dim small">{t("ui/import.more", { count: problems.length - maxProblems })}</p>
      )}
    </section>
  );
}

/** Lists the recoveries that Evenkeel started without an operator, newest first. */
function AutomaticRuns({ sinceMs }: { readonly sinceMs: number }): ReactElement | null {
  const { t } = useTranslator();
  const { title } = useActionLabels();
  const runs = Object.values(useStore((state) => state.runs))
    .filter(({ isAutomatic, approvedAt }) => isAutomatic === true && approvedAt >= sinceMs)
    .sort((one, other) => other.approvedAt - one.approvedAt);
  if (runs.length === 0) return null;
  return (
    <ul className="events timed">
      {runs.slice(0, maxProblems).map((run) => (
        <li key={run.runId}>
          <Timestamp atMs={run.approvedAt} />
          <IconRobot size={16} aria-hidden />
          <span>
            <button
              type="button"
              className="plain-button strong"
              onClick={() => navigate({ kind: "cluster", clusterId: run.clusterId, page: "recovery" })}
            >
              {run.clusterName}
            </button>{" "}
            {t("ui/story-automatic", { act: title(run) })}{" "}
            <span className="tag">{t(`ui/run.${getRunStateKey(run)}`)}</span>
          </span>
        </li>
      ))}
    </ul>
  );
}
