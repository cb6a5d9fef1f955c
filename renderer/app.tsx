import { Alert, Button, Loader, MantineProvider, Text, useMantineColorScheme } from "@mantine/core";
import { lazy, memo, Suspense, useEffect, useRef, type ReactElement } from "react";
import { useTranslator, useTranslatorFromStore, TranslatorContext } from "./i18n/translator";
import { KeyboardShortcuts } from "./search/shortcuts";
import { ViewErrorBoundary } from "./components/view-error-boundary";
import { PromptDialog } from "./components/prompt-dialog";
import { PendingRecoveryAlerts } from "./components/pending-recovery-alerts";
import { SideBar } from "./side-bar";
import { isSection, type Route } from "./state/route";
import { describeOwnFault } from "../contract/logic/own-faults";
import { acknowledgeCorruptFile, useStore } from "./state/store";
import { resolveCssVariables, theme } from "./style/theme";
import { FleetView } from "./views/fleet/fleet-view";
import { BackendNotice } from "./views/settings/server-settings";
import { NeedsRole } from "./components/needs-role";
import { useTerminalTabs } from "./terminal/tabs";
import { useTaskState } from "./views/tasks/open-task";
import { loadLater } from "./components/load-later";

// Views that the start page does not need are loaded on demand.
const ClusterView = loadLater(async () => (await import("./views/cluster/cluster-view")).ClusterView);
const LazyHistoricalFleet = loadLater(
  async () => (await import("./views/history/historical-fleet-view")).HistoricalFleetView,
);
const IncidentsView = loadLater(async () => (await import("./views/incidents/incidents-view")).IncidentsView);
const IncidentView = loadLater(async () => (await import("./views/incidents/incident-view")).IncidentView);
const PatchView = loadLater(async () => (await import("./views/patch/patch-view")).PatchView);
const HostView = loadLater(async () => (await import("./views/hosts/host-view")).HostView);
const HostsView = loadLater(async () => (await import("./views/hosts/hosts-view")).HostsView);
const PlatformView = loadLater(async () => (await import("./views/platform/platform-view")).PlatformView);
const ReadinessView = loadLater(async () => (await import("./views/readiness/readiness-view")).ReadinessView);
const SettingsView = loadLater(async () => (await import("./views/settings/settings-view")).SettingsView);
const TaskDialogView = loadLater(async () => (await import("./views/tasks/task-dialog")).TaskDialogView);
const TerminalPanel = lazy(() => import("./terminal/terminal-panel").then((file) => ({ default: file.TerminalPanel })));

export function App(): ReactElement {
  return (
    <MantineProvider theme={theme} cssVariablesResolver={resolveCssVariables} defaultColorScheme="auto">
      <TranslatorContext.Provider value={useTranslatorFromStore()}>
        <ViewErrorBoundary of="window">
          <AppLayout />
        </ViewErrorBoundary>
      </TranslatorContext.Provider>
    </MantineProvider>
  );
}

function AppLayout(): ReactElement {
  const { language } = useTranslator();
  const { setColorScheme } = useMantineColorScheme();
  const route = useStore((state) => state.route);
  const colours = useStore((state) => state.preferences.colours);
  const hasTerminals = useTerminalTabs(({ tabs }) => tabs.length > 0);
  const taskDialog = useTaskState(({ dialog }) => dialog);
  const page = useRef<HTMLElement>(null);
  useEffect(() => setColorScheme(colours === "system" ? "auto" : colours), [colours, setColorScheme]);
  useEffect(() => void (document.documentElement.lang = language), [language]);
  const name =
    route.kind === "cluster"
      ? `${route.clusterId} ${route.page}${route.atMs === undefined ? "" : " then"}`
      : route.kind === "host"
        ? `host ${route.node}`
        : route.kind;
  const scrollsItself = route.kind === "cluster" && isSection(route.page);
  // An effect must not return the result, which is a promise from Chromium 150 on.
  useEffect(() => void (scrollsItself || page.current?.scrollTo(0, 0)), [name, scrollsItself]);
  return (
    <div className="frame">
      <SideBar />
      <main className="page" ref={page} tabIndex={-1}>
        <div className="page-inside">
          <GlobalNotices />
          <ViewErrorBoundary of={name}>
            <Suspense fallback={<LoadingIndicator />}>
              <RouteView route={route} />
            </Suspense>
          </ViewErrorBoundary>
        </div>
      </main>
      <Suspense>{hasTerminals && <TerminalPanel />}</Suspense>
      <Suspense>
        {taskDialog !== null && <TaskDialogView key={JSON.stringify(taskDialog)} dialog={taskDialog} />}
      </Suspense>
      <KeyboardShortcuts />
      <PromptDialog />
    </div>
  );
}

function LoadingIndicator(): ReactElement {
  const { t } = useTranslator();
  return <Loader role="status" size="sm" m="auto" aria-label={t("ui/loading")} />;
}

/** Shows app-wide notices, such as a stopped core, a failed request or a corrupt data file. */
function GlobalNotices(): ReactElement {
  const { t, translateMessage } = useTranslator();

  const error = useStore((state) => state.error);
  const written = useStore((state) => state.written);
  const corruptFiles = useStore((state) => state.corruptFiles);
  const ownFaults = corruptFiles.map((one) => ({ ...one, ...describeOwnFault(one) }));
  const delayMs = useStore(({ fleet }) =>
    Math.max(0, ...[...(fleet?.values() ?? [])].map((row) => row.pollDelayMs ?? 0)),
  );
  return (
    <>
      <BackendNotice />
      {delayMs > 0 && (
        <Alert color="orange">{translateMessage({ code: "assess/polls-late", facts: { delayMs } })}</Alert>
      )}
      {error !== null && (
        <Alert
          className="failed-request"
          color="orange"
          title={t("ui/trouble")}
          withCloseButton
          closeButtonLabel={t("ui/close")}
          onClose={() => useStore.setState({ error: null })}
        >
          {translateMessage(error)}
        </Alert>
      )}
      {written !== null && (
        <Alert
          color="teal"
          withCloseButton
          closeButtonLabel={t("ui/close")}
          onClose={() => useStore.setState({ written: null })}
        >
          {t("ui/written", { path: written })}
        </Alert>
      )}
      <PendingRecoveryAlerts />
      {ownFaults.map(({ damageId, level, title, sentence, isOngoing }) => (
        <Alert key={damageId} color={level === "critical" ? "red" : "orange"} title={translateMessage(title)}>
          <Text size="sm">{translateMessage(sentence)}</Text>
          {!isOngoing && (
            <NeedsRole request="damage:acknowledge">
              <Button variant="default" mt="xs" onClick={() => void acknowledgeCorruptFile(damageId)}>
                {t("ui/damage.seen")}
              </Button>
            </NeedsRole>
          )}
        </Alert>
      ))}
    </>
  );
}

/**
 * Renders the view for a route. It re-renders only when the route changes, because each view subscribes to its own
 * data.
 */
const RouteView = memo(function RouteView({ route }: { readonly route: Route }): ReactElement {
  switch (route.kind) {
    case "fleet":
      return route.atMs === undefined ? <FleetView /> : <LazyHistoricalFleet atMs={route.atMs} />;
    case "settings":
    case "alerts":
      return <SettingsView tab={route.kind} />;
    case "incidents":
      return <IncidentsView />;
    case "incident":
      return <IncidentView key={route.incidentId} incidentId={route.incidentId} />;
    case "readiness":
      return <ReadinessView />;
    case "hosts":
      return <HostsView />;
    case "patch":
      return <PatchView />;
    case "platform":
      return <PlatformView clusterId={route.clusterId} wanted={route.wanted} />;
    case "host":
      return <HostView key={route.node} node={route.node} />;
    case "cluster":
      return (
        <ClusterView
          key={route.clusterId}
          clusterId={route.clusterId}
          page={route.page}
          wanted={route.wanted ?? null}
          metric={route.metric ?? null}
          atMs={route.atMs ?? null}
        />
      );
  }
});
