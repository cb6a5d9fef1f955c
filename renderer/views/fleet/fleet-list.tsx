import { Button } from "@mantine/core";
import { memo, useRef, useState, type ReactElement } from "react";
import type { ClusterSummary } from "../../../contract/model/assessment";
import { getFindingMessage, getStandingSinceMs, isSideEffect } from "../../../contract/logic/findings";
import { isStoppedOnPurpose } from "../../../contract/logic/platform";
import type { Environment } from "../../../contract/model/inventory";
import { environments } from "../../../contract/model/choices";
import { markStaleStatusUnknown, unknownStatus } from "../../../contract/model/status";
import { NeedsRole } from "../../components/needs-role";
import { useActionLabels } from "../../i18n/action-labels";
import { useTranslator } from "../../i18n/translator";
import { AutoRecoveryTag } from "../../components/automatic-tag";
import { useTimeDerivedValue, useHistoricalViewTime } from "../../state/clock";
import { DailyHealthStrip } from "../../components/day-strip";
import {
  ClusterStateIcon,
  HealthLevelIcon,
  useIsPollDataStale,
  useCurrentHealthLevel,
} from "../../components/level-icon";
import { MuteIcon } from "../../components/mute-menu";
import { Timestamp, useElapsedTimeText } from "../../components/time";
import { useFilterShortcut } from "../../search/shortcuts";
import { navigate } from "../../state/store";
import { StartButton } from "../platform/stopped-banner";
import { matchesSearch, type FleetStatusGroups } from "./fleet-model";
import { FleetFigureCells } from "./fleet-figures";

const figureColumns = ["ui/leader", "ui/fleet.throughput", "ui/fleet.lag", "ui/fleet.disk", "ui/backup.last"];
/** An outage takes the place of all figures. A lesser finding stands below them. */
const statusCellProps = { className: "status-cell", "aria-colspan": figureColumns.length };

interface FleetListProps {
  readonly groups: FleetStatusGroups;
  /**
   * The critical clusters that are already shown as cards above the list. The list omits them unless the user is
   * filtering by text.
   */
  readonly cards: readonly ClusterSummary[];
}

/** Lists the clusters one per row, with those that need attention first and healthy ones de-emphasised. */
export function FleetList({ groups: statusGroups, cards }: FleetListProps): ReactElement {
  const { t, translateMessage, has } = useTranslator();
  const [environment, setEnvironment] = useState<Environment | null>(null);
  const [text, setText] = useState("");
  const isNow = useHistoricalViewTime().atMs === undefined;
  const filter = useRef<HTMLInputElement>(null);
  useFilterShortcut(filter);
  const all = [
    ...statusGroups.critical,
    ...statusGroups.needAttention,
    ...statusGroups.unknown,
    ...statusGroups.stopped,
    ...statusGroups.inWork,
    ...statusGroups.healthy,
  ];
  const used = environments.filter((one) => all.some((cluster) => cluster.environment === one));
  const isShown = (one: ClusterSummary): boolean =>
    (environment === null || one.environment === environment) &&
    (text === "" ||
      matchesSearch(text, [
        one.name,
        getEngineTitle(one),
        one.worstFinding === null ? "" : translateMessage(getFindingMessage(one.worstFinding, has)),
      ]));
  const getEngineTitle = ({ engine }: ClusterSummary): string =>
    has(`${engine}/title`) ? t(`${engine}/title`) : engine;
  const critical = statusGroups.critical.filter((one) => text !== "" || !cards.includes(one));
  const groups = [
    { code: "ui/part.need-look", rows: [...critical, ...statusGroups.needAttention].filter(isShown) },
    { code: "ui/part.in-work", rows: statusGroups.inWork.filter(isShown) },
    { code: "ui/part.unread", rows: statusGroups.unknown.filter(isShown) },
    { code: "platform/stopped.group", rows: statusGroups.stopped.filter(isShown) },
    { code: "ui/part.well", rows: statusGroups.healthy.filter(isShown) },
  ].filter(({ rows }) => rows.length > 0);
  const hasFigures = groups.some(({ rows }) => rows.some(showsFigures));
  return (
    <section className="card" aria-label={t("ui/clusters")}>
      <div className="row between wraps" style={{ padding: "10px 14px 6px" }}>
        <div className="row wraps">
          {used.length > 0 &&
            [null, ...used].map((one) => (
              <button
                key={one ?? ""}
                type="button"
                className="chip"
                aria-pressed={environment === one}
                onClick={() => setEnvironment(one)}
              >
                {t(`ui/environment.${one ?? "all"}`)}{" "}
                {one === null ? all.length : all.filter((cluster) => cluster.environment === one).length}
              </button>
            ))}
        </div>
        <label className="filter">
          <input
            ref={filter}
            value={text}
            onChange={(event) => setText(event.currentTarget.value)}
            placeholder={t("ui/filter")}
            aria-label={t("ui/filter")}
          />
          <kbd>/</kbd>
        </label>
      </div>
      <div className="rows fleet-list" role="table" aria-label={t("ui/clusters")}>
        <div className="head" role="row">
          {["ui/cluster", "ui/engine", ...(hasFigures ? figureColumns : ["ui/now"])].map((code) => (
            <span key={code} role="columnheader" {...(code === "ui/now" && statusCellProps)}>
              {t(code)}
            </span>
          ))}
          {(["balance", "consistency"] as const).map((aspect) => (
            <span key={aspect} role="columnheader" className="aspect">
              {t(`ui/${aspect}`)}
            </span>
          ))}
          {/* Historical views omit the "Health, 24 h" column, because it always shows the 24 hours up to now. */}
          {isNow ? <span role="columnheader">{t("ui/health-day")}</span> : <span role="cell" />}
          <span role="columnheader" className="right" title={t("ui/hosts-help")}>
            {t("ui/hosts")}
          </span>
        </div>
        {groups.map(({ code, rows }) => (
          <div key={code} role="rowgroup">
            <div className="part" role="row">
              <span role="cell">{t(code, { count: rows.length })}</span>
            </div>
            {rows.map((one) => (
              <FleetRow key={one.clusterId} cluster={one} engine={getEngineTitle(one)} />
            ))}
          </div>
        ))}
      </div>
      {groups.length === 0 && (text !== "" || environment !== null) && <p className="pad dim">{t("ui/filter-none")}</p>}
    </section>
  );
}

function showsFigures(cluster: ClusterSummary): boolean {
  const { worstFinding } = cluster;
  if (isStoppedOnPurpose(cluster)) return false;
  return worstFinding === null || worstFinding.level === "watch" || worstFinding.level === "degraded";
}

const FleetRow = memo(function FleetRow({
  cluster,
  engine,
}: {
  readonly cluster: ClusterSummary;
  readonly engine: string;
}): ReactElement {
  const { t } = useTranslator();
  const level = useCurrentHealthLevel(cluster);
  const timeFields = useHistoricalViewTime();
  const { clusterId, nodes } = cluster;
  const isOld = useIsPollDataStale(cluster);
  const reachableNodeCount = isOld ? null : cluster.reachableNodeCount;
  const figures = isOld || !showsFigures(cluster) ? undefined : cluster.figures;
  const areAllReachable = reachableNodeCount === nodes.length;
  return (
    <div role="row" className={level === "ok" ? "leads healthy" : "leads"}>
      <span role="cell" className="row">
        <ClusterStateIcon cluster={cluster} />
        <button
          type="button"
          className="plain-button strong covers-row cluster-name"
          onClick={() => navigate({ kind: "cluster", clusterId, page: "overview", ...timeFields })}
        >
          {cluster.name}
        </button>
        {cluster.environment === "production" && (
          <span className="tag production" title={t("ui/environment.production")}>
            {t("ui/environment-short.production")}
          </span>
        )}
        {timeFields.atMs === undefined && <AutoRecoveryTag clusterId={clusterId} isShort />}
        <MuteIcon mute={cluster.mute} />
      </span>
      <span role="cell" className="dim small">
        {engine}
        {figures !== undefined && <LastPollTime cluster={cluster} />}
      </span>
      {figures === undefined ? (
        <span role="cell" {...statusCellProps}>
          <ClusterStatusCell cluster={cluster} isOld={isOld} />
        </span>
      ) : (
        <FleetFigureCells cluster={cluster} figures={figures} />
      )}
      <AspectCell cluster={cluster} aspect="balance" />
      <AspectCell cluster={cluster} aspect="consistency" />
      <span role="cell">{timeFields.atMs === undefined && <DailyHealthStrip clusterId={clusterId} />}</span>
      <span role="cell" className={areAllReachable ? "right dim" : "right strong"}>
        {reachableNodeCount ?? "?"}/{nodes.length}
      </span>
      {figures !== undefined && cluster.worstFinding !== null && (
        <span role="cell" className="warning-cell">
          <ClusterStatusCell cluster={cluster} isOld={isOld} />
        </span>
      )}
    </div>
  );
});

function AspectCell(props: {
  readonly cluster: ClusterSummary;
  readonly aspect: "balance" | "consistency";
}): ReactElement {
  const { cluster, aspect } = props;
  const { t } = useTranslator();
  const level = useTimeDerivedValue(
    (now) => markStaleStatusUnknown(cluster.status ?? unknownStatus, cluster, now)[aspect],
  );
  const text = t(`ui/${aspect}`) + t("ui/colon") + t(`ui/level.${level}`);
  return (
    <span role="cell" className="aspect" aria-label={text}>
      <span className="row" aria-hidden>
        <HealthLevelIcon level={level} />
      </span>
    </span>
  );
}

/** Shows a cluster's most severe finding, or its last known state. */
function ClusterStatusCell({
  cluster,
  isOld,
}: {
  readonly cluster: ClusterSummary;
  readonly isOld: boolean;
}): ReactElement | null {
  const { t, translateMessage, has } = useTranslator();
  const { worstFinding, takenAt } = cluster;
  if (takenAt === null) return <span className="dim">{t("ui/never")}</span>;
  const text =
    worstFinding === null ? t(`ui/level.${cluster.level}`) : translateMessage(getFindingMessage(worstFinding, has));
  if (isOld)
    return (
      <div className="dim cut" title={text}>
        {t("ui/last-read")} <Timestamp atMs={takenAt} />
        {t("ui/colon")}
        {text}
      </div>
    );
  if (isStoppedOnPurpose(cluster))
    return (
      <span className="row between">
        {text}
        <StartButton clusterId={cluster.clusterId} isCompact />
      </span>
    );
  if (worstFinding === null) return <span className="dim">{text}</span>;
  const work = isSideEffect(worstFinding) ? worstFinding.expected?.work : undefined;
  if (work !== undefined)
    return (
      <span className="two-lines dim">{`${t("ui/findings-expected", { ...work.facts, work: work.code })} ${text}`}</span>
    );
  return (
    <span className="row">
      <span className="two-lines told" data-level={worstFinding.level} style={{ fontWeight: 500 }} title={text}>
        {text}
      </span>
      <FindingAge atMs={getStandingSinceMs(worstFinding)} />
      <SuggestedActionButton cluster={cluster} />
    </span>
  );
}

function SuggestedActionButton({
  cluster: { clusterId, act },
}: {
  readonly cluster: ClusterSummary;
}): ReactElement | null {
  const { title } = useActionLabels();
  if (act === null) return null;
  return (
    <span className="row-action">
      <NeedsRole request="recovery:plan">
        <Button
          variant="default"
          size="compact-sm"
          className="names-action"
          onClick={() => navigate({ kind: "cluster", clusterId, page: "recovery", wanted: act })}
        >
          {title(act)}…
        </Button>
      </NeedsRole>
    </span>
  );
}

/** The healthy clusters of a very large fleet are polled only every few minutes. Their rows say when. */
function LastPollTime({
  cluster: { takenAt, staleAfterMs },
}: {
  readonly cluster: ClusterSummary;
}): ReactElement | null {
  const { t } = useTranslator();
  const isShown = useTimeDerivedValue((now) => staleAfterMs > 120_000 && takenAt !== null && now - takenAt > 60_000);
  if (!isShown || takenAt === null) return null;
  return (
    <div>
      {t("ui/last-read")} <Timestamp atMs={takenAt} />
    </div>
  );
}

function FindingAge({ atMs }: { readonly atMs: number }): ReactElement {
  const { t } = useTranslator();
  return <span className="tag">{t("ui/for-age", { age: useElapsedTimeText(atMs) })}</span>;
}
