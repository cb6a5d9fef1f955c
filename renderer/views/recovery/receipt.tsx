import { Button } from "@mantine/core";
import {
  IconAlertTriangle,
  IconArrowBackUp,
  IconCheck,
  IconCircleCheck,
  IconCircleX,
  IconCopy,
  IconFileText,
  IconUser,
} from "@tabler/icons-react";
import { useState, type ReactElement } from "react";
import { getNamedMember } from "../../../contract/i18n/facts";
import { getShownLevel } from "../../../contract/logic/findings";
import { assessRunLoss } from "../../../contract/logic/data-loss";
import { findClientRedirect } from "../../../contract/logic/statements/client-redirect";
import type { Assessment } from "../../../contract/model/assessment";
import { formatValueWithUnit } from "../../../contract/i18n/format";
import type { EventHistory, TimeInterval } from "../../../contract/model/history/event-history";
import type { RunRecord, RunStep } from "../../../contract/model/recovery";
import { findSuccessCaveat, getRunStateKey, hasLostData, listRunNotes } from "../../../contract/logic/run-caveat";
import { buildEventTimeline } from "../../../contract/logic/timeline";
import { FoldedLine } from "../../components/folded-line";
import { useActionLabels } from "../../i18n/action-labels";
import { useEventText } from "../../i18n/event-text";
import { useTranslator } from "../../i18n/translator";
import { useTimeDerivedValue } from "../../state/clock";
import { formatLocalTime } from "../../charts/time-model";
import { useEventHistory } from "../../state/use-event-history";
import { saveReport, navigate } from "../../state/store";
import { useIncident, useIncidentList } from "../incidents/use-incidents";
import { useFailoverTargetLagText } from "./last-lag";
import { NextSteps } from "./next-steps";
import { findOutageForRun } from "./outage-model";
import { MissingRollback } from "./run-controls";
import { RunSteps } from "./run-steps";
import { RunNotes } from "./run-notes";
import { maxAftermathMs } from "../../../contract/logic/history/outages";
import { isPlannedOutage } from "../../../contract/logic/history/incidents";
import { describeLength } from "../../../contract/logic/statements/incident";
import type { Incident } from "../../../contract/model/history/period";

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;

const maxTimelineSteps = 3;

interface ReceiptProps {
  readonly run: RunRecord;
  readonly assessment: Assessment;
}

interface TimelineEntry {
  readonly atMs: number;
  readonly sign: ReactElement;
  readonly text: string;
}

/**
 * Summarises a completed run: the outcome, downtime, possible data loss, timeline and next steps, with buttons for
 * sharing.
 */
export function CompletedRunSummary({ run, assessment }: ReceiptProps): ReactElement {
  const { t, translateMessage, language } = useTranslator();
  const { title } = useActionLabels();
  const timeline = useRunTimeline(run, assessment);
  const lag = useFailoverTargetLagText(assessment, run, run.approvedAt);
  const took = formatValueWithUnit(Math.max(0, (run.endedAt ?? run.approvedAt) - run.approvedAt), "duration", language);
  // The headline is the first goal about the run's target. A failover's goal may begin with the old leader's fence.
  const main = run.goal.find(({ facts }) => getNamedMember(facts) === run.target);
  const goal = main === undefined ? run.goal : [main, ...run.goal.filter((one) => one !== main)];
  const isUndone = run.state === "undone";
  const caveat = findSuccessCaveat(run);
  const listed = useIncidentList(run.clusterId, maxAftermathMs);
  const incidentId =
    (listed?.ok ? listed.value.incidents.find(({ runIds }) => runIds.includes(run.runId))?.incidentId : null) ?? null;
  const { details } = useIncident(incidentId, false);
  const isRedirected = details?.notes.some(({ confirmsRedirect, atMs }) => confirmsRedirect && atMs > run.approvedAt);
  const redirect = isRedirected
    ? null
    : (findClientRedirect(run) ??
      details?.tasks.find(({ kind, clusterId }) => kind === "redirect" && clusterId === run.clusterId)?.messages[0] ??
      null);
  const hasWarning = caveat !== null || hasLostData(run);
  const [outcome = t("ui/stage.done"), ...alsoSeen] = isUndone
    ? [t("ui/rolled-back", { act: title(run) })]
    : goal.map(translateMessage);
  const [cost = "", ...furtherCosts] = (
    isUndone
      ? [run.verdict === null ? null : translateMessage(run.verdict), timeline.downFor]
      : [timeline.downFor, t("ui/run-took", { took }), assessRunLoss(run).answer === "unknown" ? lag : null]
  ).filter((one) => one !== null);
  const forChat = [
    `${assessment.name}${t("ui/colon")}${title(run)}`,
    outcome,
    ...[caveat, redirect].filter((one) => one !== null).map(translateMessage),
    ...listRunNotes(run).map((note) => note.map(translateMessage).join(" ")),
    [cost, ...furtherCosts].join(" "),
    ...timeline.lines.map(({ atMs, text }) => `${formatLocalTime(atMs, run.approvedAt, language, true)} ${text}`),
  ].join("\n");
  return (
    <>
      <section
        className="incident"
        data-level={isUndone || hasWarning ? "degraded" : "ok"}
        aria-label={t(`ui/run.${getRunStateKey(run)}`)}
      >
        {isUndone ? (
          <IconArrowBackUp size={22} color="var(--degraded)" aria-hidden />
        ) : hasWarning ? (
          <IconAlertTriangle size={22} color="var(--degraded)" aria-hidden />
        ) : (
          <IconCircleCheck size={22} color="var(--ok)" aria-hidden />
        )}
        <div>
          <h2>{outcome}</h2>
          {caveat !== null && <p className="strong">{translateMessage(caveat)}</p>}
          <RunNotes run={run} />
          <FoldedLine details={[...furtherCosts, ...alsoSeen]}>{cost}</FoldedLine>
        </div>
      </section>
      <NextSteps assessment={assessment} />
      <div className="card pad row" style={{ alignItems: "start" }}>
        <details className="grow">
          <summary>{t("ui/what-happened")}</summary>
          <ul className="events timed">
            {timeline.lines.map(({ atMs, sign, text }) => (
              <li key={`${atMs} ${text}`}>
                <span className="dim number">{formatLocalTime(atMs, run.approvedAt, language, true)}</span>
                {sign}
                <span>{text}</span>
              </li>
            ))}
          </ul>
          <details>
            <summary className="link small">{t("ui/commands-with-answers")}</summary>
            <RunSteps steps={run.steps} nodes={assessment.nodes} />
          </details>
          {run.state === "done" && <MissingRollback run={run} />}
          <div className="row why">
            <CopySummaryButton text={forChat} />
            <Button
              variant="default"
              leftSection={<IconFileText size={16} aria-hidden />}
              onClick={() => void saveReport(run.clusterId, "html")}
            >
              {t("ui/save-report")}
            </Button>
          </div>
        </details>
        {incidentId !== null && (
          <button
            type="button"
            className="plain-button link nowrap"
            onClick={() => navigate({ kind: "incident", incidentId })}
          >
            {t("ui/incident.open")}
          </button>
        )}
      </div>
    </>
  );
}

/** Merges the outage events and the run's steps into a chronological timeline. */
function useRunTimeline(
  run: RunRecord,
  { clusterId }: Assessment,
): { readonly downFor: string | null; readonly lines: readonly TimelineEntry[] } {
  const { t, translateMessage } = useTranslator();
  const { title } = useActionLabels();
  // For a run from the last 30 minutes, load one hour of events instead of a day, because the shorter history is
  // refreshed more often.
  const isRecent = useTimeDerivedValue((now) => now - run.approvedAt < hourMs / 2);
  const history = useEventHistory(clusterId, isRecent ? hourMs : dayMs);
  const outage = history === null ? null : findOutageForRun(history, run);
  const cause = useOutageCause(history, outage);
  const lines: readonly (TimelineEntry | null)[] = [
    outage === null || isPlannedOutage(outage) || outage.downMs + outage.criticalMs === 0
      ? null
      : {
          atMs: outage.fromMs,
          sign: <IconCircleX size={16} color="var(--critical)" aria-hidden />,
          text: cause ?? t("ui/became-critical"),
        },
    {
      atMs: run.approvedAt,
      sign: <IconUser size={16} aria-hidden />,
      text: `${t(run.isAutomatic === true ? "ui/story-automatic" : "ui/story-approved", { operator: run.operator, act: title(run) })}${
        run.reason === "" ? "" : `${t("ui/comma")}${run.reason}`
      }`,
    },
    ...selectKeySteps(run.steps).map((step): TimelineEntry | null =>
      step.endedAt === null || !["kept", "broken"].includes(step.state)
        ? null
        : {
            atMs: step.endedAt,
            sign:
              step.state === "kept" ? (
                <IconCheck size={16} color="var(--ok)" aria-hidden />
              ) : (
                <IconAlertTriangle size={16} color="var(--degraded)" aria-hidden />
              ),
            text: translateMessage(step.step.title),
          },
    ),
    run.endedAt === null
      ? null
      : {
          atMs: run.endedAt,
          sign:
            run.state === "undone" ? (
              <IconArrowBackUp size={16} aria-hidden />
            ) : findSuccessCaveat(run) !== null ? (
              <IconAlertTriangle size={16} color="var(--degraded)" aria-hidden />
            ) : (
              <IconCircleCheck size={16} color="var(--ok)" aria-hidden />
            ),
          text: run.verdict === null ? t(`ui/run.${run.state}`) : translateMessage(run.verdict),
        },
  ];
  return {
    downFor: outage === null ? null : t(chooseLengthCode(outage), describeLength(outage)),
    lines: lines.filter((one) => one !== null).sort((one, other) => one.atMs - other.atMs),
  };
}

function chooseLengthCode(outage: Incident): `ui/${"planned" | "refused" | "slow" | "critical"}-for` {
  if (isPlannedOutage(outage)) return "ui/planned-for";
  if (outage.downMs > 0) return "ui/refused-for";
  return outage.slowMs > 0 ? "ui/slow-for" : "ui/critical-for";
}

/** Describes the first critical finding of an outage. Returns null if none was recorded. */
function useOutageCause(history: EventHistory | null, outage: TimeInterval | null): string | null {
  const describeEvent = useEventText();
  if (history === null || outage === null) return null;
  const first = buildEventTimeline(history, [])
    .toSorted((one, other) => one.fromMs - other.fromMs)
    .find(
      (one) =>
        one.kind === "finding" &&
        getShownLevel(one.finding) === "critical" &&
        one.untilMs >= outage.fromMs &&
        one.fromMs <= outage.untilMs,
    );
  return first === undefined ? null : describeEvent(first);
}

/**
 * Selects the recovery steps to show in the run's timeline. A long run shows only its irreversible and failed steps, if
 * it has any.
 */
function selectKeySteps(steps: readonly RunStep[]): readonly RunStep[] {
  const keySteps = steps.filter(({ step, state }) => state === "broken" || (step.changes && step.undo.kind === "none"));
  return steps.length > maxTimelineSteps && keySteps.length > 0 ? keySteps : steps;
}

/** A button that copies the run's summary as plain text. */
function CopySummaryButton({ text }: { readonly text: string }): ReactElement {
  const { t } = useTranslator();
  const [isCopied, setCopied] = useState(false);
  const copy = async (): Promise<void> => {
    await navigator.clipboard.writeText(text);
    setCopied(true);
  };
  return (
    <Button variant="default" leftSection={<IconCopy size={16} aria-hidden />} onClick={() => void copy()}>
      {t(isCopied ? "ui/copied" : "ui/copy-for-chat")}
    </Button>
  );
}
