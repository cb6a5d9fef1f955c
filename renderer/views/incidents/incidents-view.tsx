import { Alert } from "@mantine/core";
import { type ReactElement, useState } from "react";
import { formatValueWithUnit } from "../../../contract/i18n/format";
import { describeNoIncidents } from "../../../contract/logic/own-faults";
import { joinClauses } from "../../../contract/logic/statements/incident";
import { formatNameList } from "../../../contract/logic/verdicts";
import { Timestamp } from "../../components/time";
import { useTranslator } from "../../i18n/translator";
import { navigate, useStore } from "../../state/store";
import { IncidentStateTag } from "./incident-parts";
import { useIncidentList } from "./use-incidents";

const periodsInDays = [7, 30, 365];
const headings = [
  "incident/detected",
  "incident/column.clusters",
  "report/happened",
  "incident/column.duration",
  "incident/column.state",
];

/** Lists the incidents of all clusters, the ongoing ones first. */
export function IncidentsView(): ReactElement {
  const { t, translateMessage, language } = useTranslator();
  const [days, setDays] = useState(30);
  const ownFaults = useStore((state) => state.corruptFiles);
  const reply = useIncidentList(null, days * 86_400_000);
  const { incidents, problems } = reply?.ok
    ? reply.value
    : { incidents: [], problems: reply === null ? [] : [reply.sentence] };
  const sorted = incidents.toSorted(
    (one, other) => Number(other.state === "ongoing") - Number(one.state === "ongoing"),
  );
  return (
    <>
      <div className="row between wraps">
        <h1>{t("ui/incidents")}</h1>
        <div className="row" role="group" aria-label={t("ui/history-span")}>
          {periodsInDays.map((one) => (
            <button key={one} type="button" className="chip" aria-pressed={days === one} onClick={() => setDays(one)}>
              {t("ui/count-days", { count: one })}
            </button>
          ))}
        </div>
      </div>
      {[...new Set([reply?.failure ?? [], problems].flat().map(translateMessage))].map((text) => (
        <Alert key={text} color="orange">
          {text}
        </Alert>
      ))}
      {sorted.length === 0 ? (
        reply?.ok !== false && (
          <p className="card pad dim">
            {reply === null ? t("ui/loading") : translateMessage(describeNoIncidents(problems, ownFaults))}
          </p>
        )
      ) : (
        <div className="card rows incident-list" role="table" aria-label={t("ui/incidents")}>
          <div className="head" role="row">
            {headings.map((code) => (
              <span key={code} role="columnheader">
                {t(code)}
              </span>
            ))}
          </div>
          {sorted.map(({ incidentId, detectedMs, lengthMs, clusters, summary, state, severity }) => (
            <div key={incidentId} role="row" className="leads">
              <span role="cell" className="dim">
                <Timestamp atMs={detectedMs} />
              </span>
              <span role="cell" className="strong">
                {formatNameList(clusters.map(({ name }) => name))}
              </span>
              <span role="cell">
                <button
                  type="button"
                  className="plain-button covers-row"
                  onClick={() => navigate({ kind: "incident", incidentId })}
                >
                  {joinClauses(summary.map(translateMessage), language)}
                </button>
              </span>
              <span role="cell">
                {severity === "takeover"
                  ? t("ui/incident.between-polls")
                  : formatValueWithUnit(Math.max(1_000, lengthMs), "duration", language)}
              </span>
              <span role="cell">
                <IncidentStateTag state={state} />
              </span>
            </div>
          ))}
        </div>
      )}
    </>
  );
}
