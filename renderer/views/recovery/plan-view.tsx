import { Button } from "@mantine/core";
import { IconCheck, IconTarget } from "@tabler/icons-react";
import { useState, type ReactElement } from "react";
import { findNewPlanBlockers } from "../../../contract/logic/suggested-actions";
import { hasRecoveryTrait } from "../../../contract/logic/traits";
import type { Assessment } from "../../../contract/model/assessment";
import { getOptionValue, getTextOptionValue, listRecoveryOptionErrors } from "../../../contract/logic/recovery-options";
import type { RecoveryOptionValues, Plan } from "../../../contract/model/recovery";
import type { Message } from "../../../contract/i18n/message";
import { request } from "../../api";
import { useActionLabels } from "../../i18n/action-labels";
import { useTranslator } from "../../i18n/translator";
import { RecoveryOptionFields } from "../../components/option-fields";
import { useTimeDerivedValue } from "../../state/clock";
import { useElapsedTimeText } from "../../components/time";
import { navigate } from "../../state/store";
import { PlanFacts, PlanWarnings } from "./plan-facts";
import { PlanPage } from "./plan-page";
import { PlanSteps } from "./plan-steps";
import { PlanTopology } from "./plan-topology";
import { buildRunApproval } from "./run-approval";
import { declineStartCheck } from "./use-start-check";
import { listRestartedMembers } from "../../../contract/logic/rolling-progress";

/** The diagram of more servers follows the warnings, which must be in view because the approval always is. */
const maxServersDrawnFirst = 3;

interface PlanViewProps {
  readonly plan: Plan;
  readonly assessment: Assessment;
  /** The reason why the plan cannot run now, such as stale data. Null if it can run. */
  readonly obstacle: Message | null;
  readonly close: () => void;
  /** Recreates the plan with other option values. */
  readonly draw: (change: { readonly options: RecoveryOptionValues }) => void;
}

/** Shows a recovery's plan for review. */
export function PlanView({ plan, assessment, obstacle, close, draw }: PlanViewProps): ReactElement {
  const { t, translateMessage } = useTranslator();
  const { title } = useActionLabels();
  const isExpired = useTimeDerivedValue((now) => now >= plan.expiresAt);
  const newBlockers = findNewPlanBlockers(plan, assessment);
  const [values, setValues] = useState<RecoveryOptionValues>(plan.options ?? {});
  const offer = plan.undoes === null ? assessment.recoveries.find((one) => one.action === plan.action) : undefined;
  const { options = [], textOptions = [] } = offer ?? {};
  const hasNewValues =
    options.some((one) => getOptionValue(one, values) !== getOptionValue(one, plan.options)) ||
    textOptions.some((name) => getTextOptionValue(name, values) !== getTextOptionValue(name, plan.options));
  const isDrawnFirst = assessment.members.length <= maxServersDrawnFirst;
  const approval = buildRunApproval({
    plan,
    assessment,
    label: plan.undoes === null ? title(plan) : t("ui/run-undo"),
    send: (given) => request("recovery:approve", { planId: plan.planId, fingerprint: plan.fingerprint, ...given }),
    close,
  });
  const decline = {
    label: t("recovery/start-check.do-without"),
    send: async () => void ((await declineStartCheck(plan.clusterId)) && close()),
  };
  const isStartCheck = offer !== undefined && hasRecoveryTrait(offer, "start-check");
  const overtaken = t("ui/plan-overtaken") + t("ui/colon") + newBlockers.map(translateMessage).join(" ");
  return (
    <PlanPage
      place="tab"
      subtitle={isStartCheck && t("team/start-check.offer")}
      title={plan.undoes === null ? title(plan) : t("ui/undo-plan-for", { action: plan.action, target: plan.target })}
      facts={<PlanFacts plan={plan} assessment={assessment} />}
      obstacles={[...(obstacle ? [translateMessage(obstacle)] : []), ...(isExpired ? [t("ui/plan-expired")] : [])]}
      cautions={newBlockers.length > 0 ? [overtaken] : []}
      approval={{ ...approval, isCurrent: !hasNewValues, ...(isStartCheck && { decline }) }}
      close={close}
    >
      {isDrawnFirst && <PlanTopology plan={plan} assessment={assessment} />}
      <PlanWarnings plan={plan} />
      {options.length + textOptions.length > 0 && (
        <section className="card pad row wraps" style={{ alignItems: "end" }} aria-label={t("ui/plan-options")}>
          <RecoveryOptionFields options={options} textOptions={textOptions} values={values} change={setValues} />
          <Button
            variant="default"
            disabled={!hasNewValues || listRecoveryOptionErrors(options, values, textOptions).length > 0}
            onClick={() => draw({ options: values })}
          >
            {t("ui/plan-options.apply")}
          </Button>
        </section>
      )}
      <PlanSteps steps={plan.steps} />
      {listRestartedMembers(plan).length > 0 && (
        <button type="button" className="plain-button link" onClick={() => navigate({ kind: "patch" })}>
          {t("ui/patch.instead")}
        </button>
      )}
      <PlanChecks plan={plan} />
      {!isDrawnFirst && <PlanTopology plan={plan} assessment={assessment} />}
    </PlanPage>
  );
}

function PlanChecks({ plan }: { readonly plan: Plan }): ReactElement {
  const { t, translateMessage } = useTranslator();
  const age = useElapsedTimeText(plan.madeAt);
  return (
    <details className="plan-checks">
      <summary className="dim">{t("ui/rests-on")}</summary>
      <p className="dim small">{t("ui/ago", { age })}</p>
      <ul className="events">
        {plan.assumptions.map((one, at) => (
          <li key={at}>
            <IconCheck size={16} color="var(--ok)" aria-hidden />
            <span>{translateMessage(one)}</span>
          </li>
        ))}
      </ul>
      <details>
        <summary className="small dim">{t("ui/goal")}</summary>
        <ul className="events">
          {plan.goal.map((one, at) => (
            <li key={at}>
              <IconTarget size={16} className="dim" aria-hidden />
              <span>{translateMessage(one)}</span>
            </li>
          ))}
        </ul>
      </details>
      <details>
        <summary className="small dim">{t("ui/fingerprint")}</summary>
        <span className="mono small" style={{ overflowWrap: "anywhere" }}>
          {plan.fingerprint}
        </span>
      </details>
    </details>
  );
}
