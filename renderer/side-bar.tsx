import {
  IconBellOff,
  IconLayoutList,
  IconSearch,
  IconServer2,
  IconSettings,
  IconShieldCheck,
  IconStack2,
  IconEqualNot,
  IconScale,
  IconTimelineEvent,
} from "@tabler/icons-react";
import { memo, useMemo, type ReactElement } from "react";
import { listStatusCaveats } from "../contract/logic/statements/status-caveats";
import { getStandingSinceMs } from "../contract/logic/findings";
import type { ClusterSummary } from "../contract/model/assessment";
import { modifierKeyLabel } from "./search/modifier-key";
import { useLastDesktopNotificationResult } from "./state/notification-result";
import { openSearch } from "./search/shortcuts";
import { useTranslator } from "./i18n/translator";
import { ClusterStateIcon, useIsPollDataStale, useCurrentHealthLevel } from "./components/level-icon";
import { useElapsedTimeText } from "./components/time";
import { navigate, useStore } from "./state/store";
import { createFleetSelector } from "./state/structural-sharing";
import { useRelatedClusterGroups } from "./state/use-platforms";
import { groupClusterIdsByPlatform, groupByEnvironment, type EnvironmentGroup } from "./views/fleet/fleet-model";
import { ServerBadge } from "./views/settings/server-settings";

type SidebarCluster = Pick<ClusterSummary, "clusterId" | "environment" | "level" | "name">;

const selectSidebarClusters = createFleetSelector(({ clusterId, environment, level, name }): SidebarCluster => ({
  clusterId,
  environment,
  level,
  name,
}));

/**
 * The navigation sidebar. It lists all clusters by environment and shows how long each unhealthy cluster has had its
 * problem.
 */
export function SideBar(): ReactElement {
  const { t } = useTranslator();
  const groups = useEnvironmentGroups();
  const platforms = useRelatedClusterGroups();
  const route = useStore((state) => state.route);
  const hasNotificationFailed = useLastDesktopNotificationResult(({ result }) => result?.isShown === false);
  const wantsNotifications = useStore((state) => state.preferences.notifies !== false);
  const current = route.kind === "cluster" ? route.clusterId : null;
  return (
    <nav className="side" aria-label={t("ui/clusters")}>
      <div className="brand">
        <span className="brand-icon" />
        <span className="side-label">Evenkeel</span>
      </div>
      <button type="button" className="find" onClick={openSearch}>
        <IconSearch size={16} aria-hidden />
        <span className="grow left cut side-label" title={t("ui/find-or-do")}>
          {t("ui/find-or-do")}
        </span>
        <kbd>{modifierKeyLabel} K</kbd>
      </button>
      <PageLink kind="fleet" label={t("ui/fleet")} icon={<IconLayoutList size={16} aria-hidden />} />
      <PageLink kind="readiness" label={t("ui/readiness")} icon={<IconShieldCheck size={16} aria-hidden />} />
      <PageLink kind="hosts" label={t("ui/hosts")} icon={<IconServer2 size={16} aria-hidden />} />
      <PageLink kind="incidents" label={t("ui/incidents")} icon={<IconTimelineEvent size={16} aria-hidden />} />
      <div className="side-list">
        {groups.map(({ environment, clusters }) => (
          <div key={environment ?? ""} role="group" aria-label={t(`ui/environment.${environment ?? "none"}`)}>
            {(groups.length > 1 || environment !== null) && (
              <div className="side-head">{t(`ui/environment.${environment ?? "none"}`)}</div>
            )}
            {groupClusterIdsByPlatform(clusters, platforms).map((ids) => {
              const links = ids.map((id) => <ClusterLink key={id} clusterId={id} isCurrent={current === id} />);
              const [clusterId = ""] = ids;
              return ids.length === 1 ? (
                links[0]
              ) : (
                <div key={ids.toSorted().join()} className="side-platform">
                  <button
                    type="button"
                    className="to"
                    title={t("ui/platform.about")}
                    aria-current={route.kind === "platform" && ids.includes(route.clusterId) ? "page" : undefined}
                    onClick={() => navigate({ kind: "platform", clusterId })}
                  >
                    <IconStack2 size={16} aria-hidden />
                    {t("ui/platform.title")}
                    <span className="since">{t("ui/count-clusters", { count: ids.length })}</span>
                  </button>
                  {links}
                </div>
              );
            })}
          </div>
        ))}
      </div>
      <div className="side-foot">
        <ServerBadge />
        {hasNotificationFailed && wantsNotifications && (
          <button
            type="button"
            className="to"
            style={{ color: "var(--degraded-text)" }}
            onClick={() => navigate({ kind: "alerts" })}
          >
            <IconBellOff size={16} aria-hidden />
            <span className="side-label">{t("ui/notifications.failed")}</span>
          </button>
        )}
        <PageLink kind="settings" label={t("ui/app-settings")} icon={<IconSettings size={16} aria-hidden />} />
      </div>
    </nav>
  );
}

interface PageLinkProps {
  readonly kind: "fleet" | "readiness" | "hosts" | "incidents" | "settings";
  readonly label: string;
  readonly icon: ReactElement;
}

const parentPages: Readonly<Record<string, PageLinkProps["kind"]>> = { incident: "incidents", alerts: "settings" };

function PageLink({ kind, label, icon }: PageLinkProps): ReactElement {
  const isCurrent = useStore(({ route }) => (parentPages[route.kind] ?? route.kind) === kind);
  return (
    <button
      type="button"
      className="to"
      title={label}
      aria-current={isCurrent ? "page" : undefined}
      onClick={() => navigate({ kind })}
    >
      {icon}
      <span className="side-label">{label}</span>
    </button>
  );
}

/**
 * Groups the sidebar's clusters by environment. The groups are recomputed only when a cluster's name, environment or
 * health level changes, and not on every poll.
 */
function useEnvironmentGroups(): readonly EnvironmentGroup<SidebarCluster>[] {
  const clusters = useStore(({ fleet }) => selectSidebarClusters(fleet));
  return useMemo(() => groupByEnvironment(clusters), [clusters]);
}

const ClusterLink = memo(function ClusterLink({
  clusterId,
  isCurrent,
}: {
  readonly clusterId: string;
  readonly isCurrent: boolean;
}): ReactElement | null {
  const cluster = useStore(({ fleet }) => fleet?.get(clusterId));
  return cluster === undefined ? null : <ClusterLinkButton cluster={cluster} isCurrent={isCurrent} />;
});

function ClusterLinkButton({
  cluster,
  isCurrent,
}: {
  readonly cluster: ClusterSummary;
  readonly isCurrent: boolean;
}): ReactElement {
  const { t } = useTranslator();
  const level = useCurrentHealthLevel(cluster);
  const [caveat] = level === "ok" ? listStatusCaveats(cluster.status) : [];
  const { worstFinding } = cluster;
  const since = useIsPollDataStale(cluster) || worstFinding === null ? undefined : getStandingSinceMs(worstFinding);
  return (
    <button
      type="button"
      className="to"
      aria-current={isCurrent ? "page" : undefined}
      onClick={() => navigate({ kind: "cluster", clusterId: cluster.clusterId, page: "overview" })}
    >
      <ClusterStateIcon cluster={cluster} />
      <span className="cut" title={cluster.name}>
        {cluster.name}
      </span>
      {since !== undefined && <ProblemAge atMs={since} />}
      {caveat !== undefined && (
        <span className="since row" data-level={caveat.level} role="img" title={t(`ui/healthy.but.${caveat.aspect}`)}>
          {caveat.aspect === "balance" ? (
            <IconScale className="sign" size={15} aria-hidden />
          ) : (
            <IconEqualNot className="sign" size={15} aria-hidden />
          )}
        </span>
      )}
    </button>
  );
}

function ProblemAge({ atMs }: { readonly atMs: number }): ReactElement {
  return <span className="since">{useElapsedTimeText(atMs)}</span>;
}
