import { Alert, Button, TextInput } from "@mantine/core";
import {
  IconAlertTriangle,
  IconArrowBackUp,
  IconCheck,
  IconClock,
  IconHourglassLow,
  IconTarget,
} from "@tabler/icons-react";
import { useState, type ReactElement } from "react";
import { objectionsSince } from "../../../contract/logic/acts";
import type { Assessment } from "../../../contract/model/assessment";
import type { Plan } from "../../../contract/model/recovery";
import type { Sentence } from "../../../contract/i18n/message";
import { request } from "../../api";
import { useActWords } from "../../i18n/act-words";
import { useWords } from "../../i18n/words";
import { useClock } from "../../state/clock";
import { useBriefAge } from "../../components/time";
import { ask, keepRun } from "../../state/store";
import { ApproveButton, TypedConfirmation } from "./confirm";
import { LastLag, useLastLag } from "./last-lag";
import { useLastTime } from "./last-time";
import { OwnCommand } from "./own-command";
import { PlanSteps } from "./plan-steps";
import { Stages } from "./stages";

interface PlanViewProps {
  readonly plan: Plan;
  readonly assessment: Assessment;
  /** The reason why the plan cannot run now, such as stale data. Null if it can run. */
  readonly obstacle: Sentence | null;
  readonly close: () => void;
  /** Recreates the plan with a custom command. */
  readonly draw: (command: string) => void;
}

/**
 * Shows a plan for review: the steps on the left, the impact and checks on the right, and the approval controls in a
 * fixed footer.
 */
export function PlanView({ plan, assessment, obstacle, close, draw }: PlanViewProps): ReactElement {
  const { word, said } = useWords();
  const { title } = useActWords();
  const isExpired = useClock((now) => now >= plan.expiresAt);
  const since = objectionsSince(plan, assessment);
  const [typed, setTyped] = useState(plan.command ?? "");
  /**
   * Block approval while the entered command differs from the planned one, so that only the reviewed command can run.
   */
  const isPlanned = typed.trim() === (plan.command ?? "");
  return (
    <>
      <div className="row between wraps">
        <h2 style={{ fontSize: 18 }}>
          {plan.undoes === null ? title(plan) : word("ui/undo-plan-for", { action: plan.action, target: plan.target })}
        </h2>
        <Stages now="plan" />
      </div>
      <div className="beside">
        <div className="stack">
          <PlanSteps steps={plan.steps} />
          {plan.command !== null && (
            <OwnCommand command={plan.command} typed={typed} type={setTyped} draw={() => draw(typed.trim())} />
          )}
        </div>
        <div className="stack">
          <Meaning plan={plan} assessment={assessment} />
          <Checked plan={plan} />
        </div>
      </div>
      <div className="foot">
        {obstacle !== null && <Alert color="orange">{said(obstacle)}</Alert>}
        {since.length > 0 && (
          <Alert color="orange" title={word("ui/plan-overtaken")}>
            {since.map((one) => said(one)).join(" ")}
          </Alert>
        )}
        {isExpired && <Alert color="orange">{word("ui/plan-expired")}</Alert>}
        <Approval plan={plan} isOpen={obstacle === null && !isExpired && isPlanned} close={close} />
      </div>
    </>
  );
}

function Meaning({ plan, assessment }: { readonly plan: Plan; readonly assessment: Assessment }): ReactElement {
  const { word, said } = useWords();
  const { effect } = useActWords();
  const lag = useLastLag(assessment, plan, plan.madeAt);
  const lastTime = useLastTime(assessment.clusterId, plan.action);
  const isFinal = plan.steps.some(({ undo, changes }) => changes && undo.kind === "none");
  return (
    <section className="card pad">
      <h2>{word("ui/what-it-means")}</h2>
      <ul className="events">
        {plan.warnings.length === 0 && effect(plan) !== "" && (
          <li>
            <IconTarget size={16} aria-hidden />
            <span>{effect(plan)}</span>
          </li>
        )}
        {plan.warnings.map((one, at) => (
          <li key={at}>
            <IconAlertTriangle size={16} color="var(--degraded)" aria-hidden />
            <span>{said(one)}</span>
          </li>
        ))}
        <LastLag text={lag} sign={<IconHourglassLow size={16} aria-hidden />} />
        {lastTime !== null && (
          <li>
            <IconClock size={16} aria-hidden />
            <span>{lastTime}</span>
          </li>
        )}
        <li>
          <IconArrowBackUp size={16} aria-hidden />
          <span>{word(isFinal ? "ui/is-final" : "ui/can-be-undone")}</span>
        </li>
      </ul>
    </section>
  );
}

function Checked({ plan }: { readonly plan: Plan }): ReactElement {
  const { word, said } = useWords();
  const age = useBriefAge(plan.madeAt);
  return (
    <section className="card pad">
      <div className="row between">
        <h2>{word("ui/rests-on")}</h2>
        <span className="dim small">{word("ui/ago", { age })}</span>
      </div>
      <ul className="events">
        {plan.assumptions.map((one, at) => (
          <li key={at}>
            <IconCheck size={16} color="var(--ok)" aria-hidden />
            <span>{said(one)}</span>
          </li>
        ))}
      </ul>
      <h2 style={{ marginTop: 10 }}>{word("ui/goal")}</h2>
      <ul className="events">
        {plan.goal.map((one, at) => (
          <li key={at}>
            <IconTarget size={16} className="dim" aria-hidden />
            <span>{said(one)}</span>
          </li>
        ))}
      </ul>
      <details>
        <summary className="small dim">{word("ui/fingerprint")}</summary>
        <span className="mono small" style={{ overflowWrap: "anywhere" }}>
          {plan.fingerprint}
        </span>
      </details>
    </section>
  );
}

interface ApprovalProps {
  readonly plan: Plan;
  readonly isOpen: boolean;
  readonly close: () => void;
}

/** The approval form. Riskier plans require typed confirmation, and neither Enter nor paste can confirm a plan. */
function Approval({ plan, isOpen, close }: ApprovalProps): ReactElement {
  const { word } = useWords();
  const { title } = useActWords();
  const [typed, setTyped] = useState("");
  const [reason, setReason] = useState("");
  const [isAsking, setAsking] = useState(false);
  const isConfirmed = plan.confirmation.kind === "click" || typed === plan.confirmation.text;

  async function approve(): Promise<void> {
    setAsking(true);
    const { planId, fingerprint } = plan;
    const run = await ask(request("recovery:approve", { planId, fingerprint, typed, reason }));
    if (run !== null) keepRun(run);
    close();
  }

  return (
    <div className="approval">
      <TextInput
        className="grow"
        label={word("ui/reason")}
        value={reason}
        onChange={(event) => setReason(event.currentTarget.value)}
      />
      {plan.confirmation.kind === "type" && (
        <TypedConfirmation text={plan.confirmation.text} typed={typed} type={setTyped} />
      )}
      <Button variant="default" size="sm" onClick={close}>
        {word("ui/cancel")}
      </Button>
      <ApproveButton isOpen={isConfirmed && isOpen} isAsking={isAsking} approve={approve}>
        {plan.undoes === null ? title(plan) : word("ui/run-undo")}
      </ApproveButton>
    </div>
  );
}
