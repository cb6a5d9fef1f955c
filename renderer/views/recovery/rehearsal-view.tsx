import { Button } from "@mantine/core";
import { IconAlertTriangle, IconCircleCheck, IconClockPause, IconFileText } from "@tabler/icons-react";
import { useState, type ReactElement } from "react";
import {
  describeHalf,
  describeInterruptionLength,
  describeInterruptionSource,
  describeRehearsalOutcome,
  omitRehearsal,
} from "../../../contract/logic/rehearsal";
import type { Assessment } from "../../../contract/model/assessment";
import type { LeaderChange } from "../../../contract/model/leader-change";
import type { RunRecord } from "../../../contract/model/recovery";
import { request } from "../../api";
import { NeedsRole } from "../../components/needs-role";
import { useTranslator } from "../../i18n/translator";
import { saveReport, unwrapOrShowError } from "../../state/store";
import { RunControls, type RollbackOrResumeHandler } from "./run-controls";
import { RunSteps } from "./run-steps";
import { RunView } from "./run-view";

const dayMs = 86_400_000;

interface RehearsalProps {
  readonly change: LeaderChange;
  /** The cluster's runs. */
  readonly runs: readonly RunRecord[];
}

interface RehearsalViewProps extends RehearsalProps {
  readonly assessment: Assessment;
  readonly planAfter: RollbackOrResumeHandler;
}

function listHalves({ change, runs }: RehearsalProps): readonly RunRecord[] {
  return change.runIds.flatMap((id) => runs.find(({ runId }) => runId === id) ?? []);
}

/** Shows a rehearsal's progress, or its result with the run that needs the operator. */
export function RehearsalView(props: RehearsalViewProps): ReactElement {
  const { t } = useTranslator();
  const { change, assessment, planAfter } = props;
  const open = listHalves(props).findLast(({ needsAcknowledgement }) => needsAcknowledgement);
  return (
    <section className="stack" aria-label={t("ui/rehearsal")}>
      {change.outcome === "running" ? (
        <RehearsalProgress {...props} />
      ) : (
        <>
          <RehearsalResult {...props} />
          {open?.state === "done" && <RunControls run={open} planAfter={planAfter} />}
          {open !== undefined && open.state !== "done" && (
            <RunView run={omitRehearsal(open)} assessment={assessment} planAfter={planAfter} />
          )}
        </>
      )}
    </section>
  );
}

function RehearsalProgress(props: RehearsalViewProps): ReactElement {
  const { t, translateMessage } = useTranslator();
  const [isStopping, setStopping] = useState(false);
  const halves = listHalves(props);
  const [present, isLastHalf] = [halves.at(-1), halves.length > 1];
  const waitsFor = isLastHalf ? undefined : present?.rehearsal?.waitsFor;
  const stop = async (): Promise<void> => {
    const reply = await unwrapOrShowError(request("operation:pause", { operationId: props.change.changeId }));
    setStopping(reply !== null);
  };
  return (
    <>
      <div className="row between wraps">
        <h2 style={{ fontSize: 18 }}>{t("rehearsal/outcome.running")}</h2>
        {!isLastHalf && (
          <NeedsRole request="operation:pause">
            <Button variant="default" disabled={isStopping} onClick={() => void stop()}>
              {t(isStopping ? "ui/stopping" : "ui/rehearsal.stop")}
            </Button>
          </NeedsRole>
        )}
      </div>
      {present?.endedAt != null && (
        <p role="status">
          {t(isLastHalf ? "rehearsal/comparing" : "rehearsal/waiting")} {waitsFor && translateMessage(waitsFor)}
        </p>
      )}
      {isLastHalf && present?.endedAt === null && <RunControls run={present} planAfter={props.planAfter} />}
      <div className="plan-columns">
        {halves.map((run) => (
          <section key={run.runId} className="card" aria-live="polite">
            <h2 style={{ padding: "10px 14px" }}>{translateMessage(describeHalf(run))}</h2>
            <RunSteps steps={run.steps} nodes={props.assessment.nodes} />
          </section>
        ))}
      </div>
    </>
  );
}

export function RehearsalResult(props: RehearsalProps): ReactElement {
  const { t, translateMessage } = useTranslator();
  const { change } = props;
  const hasPassed = change.outcome === "done";
  const saveProof = (): Promise<void> =>
    saveReport(change.clusterId, "html", {
      periodMs: Math.max(1, Math.ceil((Date.now() - change.startedAt) / dayMs)) * dayMs,
    });
  return (
    <>
      <div className="incident" data-level={hasPassed ? "ok" : "degraded"}>
        {hasPassed ? (
          <IconCircleCheck size={22} color="var(--ok)" aria-hidden />
        ) : (
          <IconAlertTriangle size={22} color="var(--degraded)" aria-hidden />
        )}
        <div>
          <h2>{translateMessage(describeRehearsalOutcome(change))}</h2>
          <p>{change.notes.map(translateMessage).join(" ")}</p>
        </div>
        <Button leftSection={<IconFileText size={16} aria-hidden />} onClick={() => void saveProof()}>
          {t("ui/save-report")}
        </Button>
      </div>
      <dl className="card plan-facts">
        {listHalves(props).map((run, at) => {
          const interruption = change.interruptions[at];
          return (
            interruption && (
              <div key={run.runId} data-level={interruption.state === "measured" ? "ok" : "unknown"}>
                <dt className="dim small">
                  <IconClockPause size={20} aria-hidden />
                  {translateMessage(describeHalf(run))}
                </dt>
                <dd className="plan-answer">
                  {t("recovery/fact-name.interruption")}
                  {t("ui/colon")}
                  {translateMessage(describeInterruptionLength(interruption))}
                </dd>
                <dd className="dim small">{translateMessage(describeInterruptionSource(interruption))}</dd>
              </div>
            )
          );
        })}
      </dl>
    </>
  );
}
