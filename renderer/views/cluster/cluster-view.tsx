import { ActionIcon, Button, Menu, Tabs } from "@mantine/core";
import { IconChevronDown, IconRefresh } from "@tabler/icons-react";
import { memo, Suspense, useEffect, type ReactElement } from "react";
import type { Assessment } from "../../../contract/model/assessment";
import { environments } from "../../../contract/model/choices";
import { isActivityFinding } from "../../../contract/logic/activity-text";
import { isStale } from "../../../contract/logic/level";
import { markStaleStatusUnknown, clusterStatusCategories, unknownStatus } from "../../../contract/model/status";
import { request } from "../../api";
import { useTranslator } from "../../i18n/translator";
import { AutoRecoveryTag } from "../../components/automatic-tag";
import { useTimeDerivedValue } from "../../state/clock";
import { ClusterSettings } from "./settings/cluster-settings";
import { ViewErrorBoundary } from "../../components/view-error-boundary";
import { EnvironmentTag } from "../../components/environment-tag";
import { EvidenceDrawer } from "../../components/evidence-drawer";
import { HealthLevelIcon } from "../../components/level-icon";
import { MuteNotice, MuteMenu } from "../../components/mute-menu";
import { ReportMenu } from "../../components/report-menu";
import { DataAge } from "../../components/time";
import {
  tabByStatusCategory,
  findClusterTab,
  listClusterParts,
  listClusterTabs,
  type ClusterPage,
  type ClusterPart,
  type ClusterTab,
  type RecoveryActionAndTarget,
} from "../../state/route";
import { unwrapOrShowError, navigate, loadCluster, useStore } from "../../state/store";
import { ActionsMenu } from "./actions-menu";
import { ClusterHealthTab } from "./overview";
import { PeriodPicker } from "./period-picker";
import { NeedsRole } from "../../components/needs-role";
import { ReadOnlyTag } from "../../components/read-only-tag";
import { TerminalMenu } from "../../terminal/terminal-buttons";
import { loadLater } from "../../components/load-later";

const BalancePage = loadLater(async () => (await import("../balance/balance-page")).BalancePage);
const ConsistencyPage = loadLater(async () => (await import("../consistency/consistency-page")).ConsistencyPage);
const ActivityPage = loadLater(async () => (await import("../activity/activity-page")).ActivityPage);
const JobsPage = loadLater(async () => (await import("../workloads/jobs-page")).JobsPage);
const ConsumersSection = loadLater(async () => (await import("../workloads/consumers-section")).ConsumersSection);
const MetricsSection = loadLater(async () => (await import("../metrics/metrics-section")).MetricsSection);
const BackupsPage = loadLater(async () => (await import("../backups/backups-page")).BackupsPage);
const ServerSettingsPage = loadLater(async () => (await import("../server-settings/settings-page")).ServerSettingsPage);
const LogsView = loadLater(async () => (await import("../logs/logs-view")).LogsView);
const RecoveryView = loadLater(async () => (await import("../recovery/recovery-view")).RecoveryView);
const LazyHistoryTimeBar = loadLater(async () => (await import("../history/history-time-bar")).HistoryTimeBar);
const LazyHistoricalCluster = loadLater(
  async () => (await import("../history/historical-cluster-view")).HistoricalClusterView,
);

interface ClusterViewProps {
  readonly clusterId: string;
  readonly page: ClusterPage;
  readonly wanted: RecoveryActionAndTarget | null;
  readonly metric: string | null;
  /** The past time that the user is viewing, or null for live data. */
  readonly atMs: number | null;
}

/**
 * A cluster's header and tabs. This component does not re-render on each poll; its children subscribe to the data they
 * need.
 */
export function ClusterView({ clusterId, page, wanted, metric, atMs }: ClusterViewProps): ReactElement {
  const { t } = useTranslator();
  useEffect(() => void loadCluster(clusterId), [clusterId]);
  const isRead = useStore(({ assessments }) => assessments[clusterId] !== undefined);
  const hasBackups = useStore(({ assessments }) => assessments[clusterId]?.backups !== undefined);
  const engineTabs = useStore(({ fleet }) => fleet?.get(clusterId)?.engineTabs?.join(" ") ?? "").split(" ");
  if (!isRead) return <ClusterLoading clusterId={clusterId} />;
  const timeFields = atMs === null ? {} : { atMs };
  const tab = findClusterTab(page, engineTabs);
  // Earlier settings are not stored.
  const isOffered = (one: ClusterTab): boolean =>
    one === "backups" ? hasBackups : one !== "settings" || atMs === null;
  const tabs = listClusterTabs(engineTabs).filter((one) => one === tab || isOffered(one));
  const content = (
    <ViewErrorBoundary of={`${clusterId} ${tab ?? page}`}>
      <Suspense fallback={<p className="dim">{t("ui/loading")}</p>}>
        {listClusterParts(tab, engineTabs, atMs === null).map((part) =>
          atMs === null || part === "logs" || part === "settings" || part === "metrics" || part === "activity" ? (
            <LivePart key={part} clusterId={clusterId} page={part} wanted={wanted} metric={metric} atMs={atMs} />
          ) : (
            <LazyHistoricalCluster key={part} clusterId={clusterId} page={part} atMs={atMs} />
          ),
        )}
      </Suspense>
    </ViewErrorBoundary>
  );
  return (
    <EvidenceDrawer clusterId={clusterId} atMs={atMs}>
      <ClusterHeader clusterId={clusterId} atMs={atMs} />
      {atMs !== null && (
        <Suspense>
          <LazyHistoryTimeBar
            atMs={atMs}
            getRouteAt={(chosenMs) => ({ kind: "cluster", clusterId, page, atMs: chosenMs })}
          />
        </Suspense>
      )}
      <Tabs
        value={tab}
        onChange={(next) =>
          navigate({ kind: "cluster", clusterId, page: tabs.find((one) => one === next) ?? "overview", ...timeFields })
        }
        keepMounted={false}
        classNames={{ root: "stack grow", panel: "stack grow cluster-page" }}
      >
        <div className="tab-bar">
          <Tabs.List>
            {tabs.map((one) => (
              <Tabs.Tab key={one} value={one}>
                <span className="row" style={{ gap: 6 }}>
                  {t(`ui/page-of.${one}`)}
                  {atMs === null && <TabStatusIcon clusterId={clusterId} page={one} />}
                  {atMs === null && one === "activity" && <ActivityStatusIcon clusterId={clusterId} />}
                </span>
              </Tabs.Tab>
            ))}
          </Tabs.List>
          {tab !== null && tab !== "settings" && <PeriodPicker clusterId={clusterId} />}
        </div>
        {tab === null ? (
          <section className="stack grow cluster-page" aria-label={t("ui/page-of.recovery")}>
            {content}
          </section>
        ) : (
          <Tabs.Panel value={tab}>{content}</Tabs.Panel>
        )}
      </Tabs>
    </EvidenceDrawer>
  );
}

/** Shows a tab's status icon, unless the status is "ok". */
function TabStatusIcon({
  clusterId,
  page,
}: {
  readonly clusterId: string;
  readonly page: ClusterTab;
}): ReactElement | null {
  const aspect = clusterStatusCategories.find((one) => tabByStatusCategory[one] === page);
  const row = useStore(({ fleet }) => (aspect === undefined ? undefined : fleet?.get(clusterId)));
  const level = useTimeDerivedValue((now) =>
    aspect === undefined || row === undefined
      ? "ok"
      : markStaleStatusUnknown(row.status ?? unknownStatus, row, now)[aspect],
  );
  return level === "ok" ? null : <HealthLevelIcon level={level} size={15} />;
}

function ActivityStatusIcon({ clusterId }: { readonly clusterId: string }): ReactElement | null {
  const level = useStore(({ assessments }) => assessments[clusterId]?.findings.find(isActivityFinding)?.level);
  return level === undefined ? null : <HealthLevelIcon level={level} size={15} />;
}

/** Shows the cluster's name and a loading message until the first poll completes. */
function ClusterLoading({ clusterId }: { readonly clusterId: string }): ReactElement {
  const { t } = useTranslator();
  const name = useStore((state) => state.fleet?.get(clusterId)?.name);
  return (
    <>
      <h1>{name}</h1>
      <p className="dim">{t("ui/loading")}</p>
    </>
  );
}

interface ClusterHeaderProps {
  readonly clusterId: string;
  readonly atMs: number | null;
}

const ClusterHeader = memo(function ClusterHeader({ clusterId, atMs }: ClusterHeaderProps): ReactElement {
  const isNow = atMs === null;
  const { t, has } = useTranslator();
  const name = useStore(({ assessments }) => assessments[clusterId]?.name ?? "");
  const engine = useStore(({ assessments }) => assessments[clusterId]?.engine ?? "");
  const count = useStore(({ assessments }) => assessments[clusterId]?.members.length ?? 0);
  const hostCount = useStore(({ assessments }) => assessments[clusterId]?.nodes.length ?? 0);
  return (
    <>
      <div className="row between wraps">
        <div className="row wraps cluster-title">
          <h1 style={{ overflowWrap: "anywhere" }}>{name}</h1>
          <EnvironmentMenu clusterId={clusterId} />
          {isNow && <ReadOnlyTag clusterId={clusterId} />}
          {isNow && <AutoRecoveryTag clusterId={clusterId} />}
          <span className="dim">
            {has(`${engine}/title`) ? t(`${engine}/title`) : engine}
            {t("ui/comma")}
            {hostCount < count ? t("ui/count-processes", { count, hostCount }) : t("ui/count-servers", { count })}
          </span>
        </div>
        {isNow ? (
          <div className="row wraps">
            <ClusterDataAge clusterId={clusterId} />
            <ActionIcon
              variant="default"
              aria-label={t("ui/refresh")}
              title={t("ui/refresh")}
              onClick={() => void unwrapOrShowError(request("cluster:refresh", { clusterId }))}
            >
              <IconRefresh size={16} aria-hidden />
            </ActionIcon>
            <MuteMenu clusterId={clusterId} />
            <TerminalMenu clusterId={clusterId} />
            <ActionsMenu clusterId={clusterId} />
            <ClusterSettings clusterId={clusterId} engine={engine} name={name} />
            <ReportMenu clusterId={clusterId} />
          </div>
        ) : (
          <Button variant="default" onClick={() => navigate({ kind: "cluster", clusterId, page: "recovery", atMs })}>
            {t("ui/runs")}
          </Button>
        )}
      </div>
      {isNow && <ClusterMuteNotice clusterId={clusterId} />}
    </>
  );
});

function ClusterDataAge({ clusterId }: { readonly clusterId: string }): ReactElement {
  const takenAt = useStore(({ assessments }) => assessments[clusterId]?.takenAt ?? null);
  const staleAfterMs = useStore(({ assessments }) => assessments[clusterId]?.staleAfterMs ?? 0);
  return <DataAge takenAt={takenAt} staleAfterMs={staleAfterMs} />;
}

function ClusterMuteNotice({ clusterId }: { readonly clusterId: string }): ReactElement {
  return <MuteNotice mute={useStore(({ fleet }) => fleet?.get(clusterId)?.mute ?? null)} />;
}

/** Shows the cluster's environment, with a menu for changing it. */
function EnvironmentMenu({ clusterId }: { readonly clusterId: string }): ReactElement {
  const { t } = useTranslator();
  const environment = useStore((state) => state.fleet?.get(clusterId)?.environment ?? null);
  return (
    <NeedsRole request="cluster:set-environment">
      <Menu position="bottom-start">
        <Menu.Target>
          <button type="button" data-control="environment" className="plain-button" title={t("ui/environment")}>
            {environment === null ? (
              <span className="tag">
                {t("ui/environment")} <IconChevronDown size={10} aria-hidden />
              </span>
            ) : (
              <EnvironmentTag environment={environment} />
            )}
          </button>
        </Menu.Target>
        <Menu.Dropdown>
          {[...environments, null].map((one) => (
            <Menu.Item
              key={one ?? ""}
              onClick={() =>
                void unwrapOrShowError(request("cluster:set-environment", { clusterId, environment: one }))
              }
            >
              {t(`ui/environment.${one ?? "none"}`)}
            </Menu.Item>
          ))}
        </Menu.Dropdown>
      </Menu>
    </NeedsRole>
  );
}

interface LivePartProps extends ClusterViewProps {
  readonly page: ClusterPart;
}

function LivePart({ clusterId, ...shown }: LivePartProps): ReactElement | null {
  const assessment = useStore(({ assessments }) => assessments[clusterId]);
  const isOld = useTimeDerivedValue((now) => assessment !== undefined && isStale(assessment, now));
  if (assessment === undefined) return null;
  return (
    <div className={isOld ? "stack grow old" : "stack grow"}>
      <PartContent assessment={assessment} {...shown} />
    </div>
  );
}

interface PartContentProps extends Omit<LivePartProps, "clusterId"> {
  readonly assessment: Assessment;
}

function PartContent({ page, assessment, wanted, metric, atMs }: PartContentProps): ReactElement {
  switch (page) {
    case "overview":
      return <ClusterHealthTab assessment={assessment} atMs={null} />;
    case "balance":
      return <BalancePage assessment={assessment} />;
    case "consistency":
      return <ConsistencyPage assessment={assessment} />;
    case "activity":
      return <ActivityPage key={`${assessment.clusterId} ${atMs}`} assessment={assessment} atMs={atMs} />;
    case "jobs":
      return <JobsPage assessment={assessment} />;
    case "consumers":
      return <ConsumersSection assessment={assessment} />;
    case "metrics":
      return <MetricsSection assessment={assessment} metric={metric} />;
    case "backups":
      return <BackupsPage key={assessment.clusterId} assessment={assessment} isLive />;
    case "settings":
      return <ServerSettingsPage key={assessment.clusterId} assessment={assessment} />;
    case "logs":
      return <LogsView key={atMs} assessment={assessment} atMs={atMs} />;
    case "recovery":
      return <RecoveryView assessment={assessment} wanted={wanted} />;
  }
}
