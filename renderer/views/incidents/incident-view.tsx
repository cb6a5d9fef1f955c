import { Alert, Button, Menu } from "@mantine/core";
import { IconFileText, IconRefresh } from "@tabler/icons-react";
import { type ReactElement, useMemo } from "react";
import { getLocalTimeZone } from "../../../contract/i18n/time-zone";
import { getShownIncidentState, joinClauses } from "../../../contract/logic/statements/incident";
import { formatNameList } from "../../../contract/logic/verdicts";
import type { ActivityReport } from "../../../contract/model/activity-report";
import { type IncidentDetails, incidentFormats } from "../../../contract/model/history/incident";
import { request } from "../../api";
import { ChartAnnotationsContext } from "../../charts/chart-backdrop";
import { useOpenLogs } from "../../charts/shared";
import { TimeChart } from "../../charts/time-chart";
import { Timestamp } from "../../components/time";
import { useTranslator } from "../../i18n/translator";
import { navigate, unwrapOrShowError, useStore } from "../../state/store";
import { ActivityChart } from "../activity/activity-chart";
import { ChangesCard, WorkLists } from "../activity/work-lists";
import { IncidentNotes } from "./incident-notes";
import { EntryList, IncidentSection, IncidentStateTag, StatementList } from "./incident-parts";
import { TaskList } from "../recovery/task-list";
import { useIncident } from "./use-incidents";

/** One incident from its cause to what is left to do. */
export function IncidentView({ incidentId }: { readonly incidentId: string }): ReactElement {
  const { t, translateMessage, language } = useTranslator();
  const { details, problems, isInspecting, reload, inspectAgain } = useIncident(incidentId, true);
  const notice = problems.length > 0 && (
    <Alert color="orange" title={t("incident/problems")}>
      {[...new Set(problems.map(translateMessage))].map((text) => (
        <p key={text}>{text}</p>
      ))}
    </Alert>
  );
  if (details === null)
    return (
      <>
        <h1>{t("ui/incident")}</h1>
        {notice || <p className="dim">{t("ui/loading")}</p>}
      </>
    );
  const { clusters, milestones, activity } = details;
  const didClientsSuffer = activity?.state === "suffering" || activity?.state === "suffered";
  return (
    <>
      <div className="row between wraps">
        <div className="row wraps cluster-title">
          <h1>{t("incident/title", { names: formatNameList(clusters.map(({ name }) => name)) })}</h1>
          <IncidentStateTag state={getShownIncidentState(details)} />
        </div>
        <div className="row">
          <Button
            variant="default"
            loading={isInspecting}
            leftSection={<IconRefresh size={14} aria-hidden />}
            onClick={inspectAgain}
          >
            {t("ui/read-again")}
          </Button>
          <ExportMenu incidentId={incidentId} />
        </div>
      </div>
      <div>
        <p className="strong incident-title">{joinClauses(details.summary.map(translateMessage), language)}</p>
        <p className="row wraps small">
          <span className="dim">{t("incident/subtitle", { id: details.incidentId, zone: getLocalTimeZone() })}</span>
          {clusters.map(({ clusterId, name }) => (
            <button
              key={clusterId}
              type="button"
              className="plain-button link"
              onClick={() => navigate({ kind: "cluster", clusterId, page: "overview" })}
            >
              {t("ui/platform.open", { name })}
            </button>
          ))}
        </p>
      </div>
      <ol className="card milestones plain-list" aria-label={t("incident/times")}>
        {milestones.map(({ label, atMs, note }) => (
          <li key={label}>
            <span className="dim small">{t(label)}</span>
            <span className={atMs === null ? "big dim" : "big"}>
              {atMs === null ? "–" : <Timestamp atMs={atMs} withSeconds />}
            </span>
            <span className="dim small">{translateMessage(note)}</span>
          </li>
        ))}
      </ol>
      {notice}
      {didClientsSuffer && <IncidentActivity report={activity} />}
      <IncidentSection title="incident/charts">
        <MetricsAround details={details} />
      </IncidentSection>
      <div className="columns incident-columns">
        <div className="stack">
          <IncidentSection title="incident/tasks">
            {details.tasks.length === 0 && <p className="dim why">{t("incident/tasks.none")}</p>}
            <TaskList tasks={details.tasks} incidentId={incidentId} reload={reload} />
          </IncidentSection>
          {details.service.length > 0 && (
            <IncidentSection title="incident/got">
              <EntryList entries={details.service} namesClusters={clusters.length > 1} />
            </IncidentSection>
          )}
          <IncidentSection title="incident/losses">
            <StatementList statements={details.losses} />
          </IncidentSection>
          <IncidentSection title="incident/cause">
            <StatementList statements={details.causes} />
          </IncidentSection>
          <IncidentSection title="incident/notes">
            <IncidentNotes details={details} reload={reload} />
          </IncidentSection>
        </div>
        <IncidentSection title="incident/timeline">
          <Timeline details={details} />
        </IncidentSection>
      </div>
      {activity !== undefined && !didClientsSuffer && <IncidentActivity report={activity} />}
    </>
  );
}

function IncidentActivity({ report }: { readonly report: ActivityReport }): ReactElement {
  const { translateMessage } = useTranslator();
  return (
    <>
      <IncidentSection title="load/title">
        <p className="why">{[report.headline, ...report.details].map(translateMessage).join(" ")}</p>
        <ActivityChart report={report} />
      </IncidentSection>
      <div className="activity-lists">
        <WorkLists lists={report.lists} />
        <ChangesCard changes={report.changes} />
      </div>
    </>
  );
}

function ExportMenu({ incidentId }: { readonly incidentId: string }): ReactElement {
  const { t, language } = useTranslator();
  const save = async (format: (typeof incidentFormats)[number]): Promise<void> => {
    const saved = await unwrapOrShowError(
      request("incident:export", { incidentId, format, language, timeZone: getLocalTimeZone() }),
    );
    if (saved !== null) useStore.setState({ written: saved.path });
  };
  return (
    <Menu>
      <Menu.Target>
        <Button leftSection={<IconFileText size={14} aria-hidden />}>{t("ui/incident.export")}</Button>
      </Menu.Target>
      <Menu.Dropdown>
        {incidentFormats.map((format) => (
          <Menu.Item key={format} onClick={() => void save(format)}>
            {t(`ui/export-${format}`)}
          </Menu.Item>
        ))}
      </Menu.Dropdown>
    </Menu>
  );
}

function Timeline({
  details: { changes, timeline, clusters, detectedMs },
}: {
  readonly details: IncidentDetails;
}): ReactElement {
  const { t } = useTranslator();
  const openLogs = useOpenLogs(clusters[0]?.clusterId ?? "");
  const namesClusters = clusters.length > 1;
  return (
    <>
      {changes.length > 0 && (
        <details className="why">
          <summary className="dim">{t("incident/earlier", { count: changes.length })}</summary>
          <EntryList entries={changes} namesClusters={namesClusters} />
        </details>
      )}
      <EntryList entries={timeline} namesClusters={namesClusters} />
      <button type="button" className="plain-button link small" onClick={() => openLogs(detectedMs)}>
        {t("ui/incident.open-logs")}
      </button>
    </>
  );
}

function MetricsAround({ details: { charts, clusters } }: { readonly details: IncidentDetails }): ReactElement {
  const { t } = useTranslator();
  const openLogs = useOpenLogs(clusters[0]?.clusterId ?? "");
  const annotations = useMemo(() => ({ week: null, events: [], outages: charts?.outages ?? [] }), [charts]);
  if (charts === null) return <p className="dim why">{t("incident/charts.none")}</p>;
  const { specs, history, window } = charts;
  return (
    <ChartAnnotationsContext value={annotations}>
      <div className="card-grid incident-charts why">
        {specs.map((spec) => (
          <TimeChart key={spec.id} spec={{ ...spec, limit: null }} height={120} {...{ history, window, openLogs }} />
        ))}
      </div>
      <p className="dim small why">{t("incident/charts.shaded")}</p>
    </ChartAnnotationsContext>
  );
}
