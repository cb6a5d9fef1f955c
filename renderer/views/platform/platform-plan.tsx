import type { ReactElement } from "react";
import { listPlatformFacts } from "../../../contract/logic/operation";
import type { PlatformPlan, PlatformStage } from "../../../contract/model/platform";
import { request } from "../../api";
import { useTranslator } from "../../i18n/translator";
import { unwrapOrShowError } from "../../state/store";
import { RecoveryRiskLabel } from "../recovery/offers";
import { FactList } from "../recovery/plan-facts";
import { PlanPage } from "../recovery/plan-page";
import { PlanSteps } from "../recovery/plan-steps";

export function PlatformPlanView({
  plan,
  close,
}: {
  readonly plan: PlatformPlan;
  readonly close: () => void;
}): ReactElement {
  const { t, translateMessage } = useTranslator();
  const { planId, fingerprint, direction, stages, confirmation, objections, warnings } = plan;
  const approve = async (reason: string): Promise<void> => {
    await unwrapOrShowError(request("platform:approve", { planId, fingerprint, typed: confirmation.text, reason }));
    close();
  };
  const title = t(`platform/${direction}`);
  return (
    <PlanPage
      place="page"
      title={title}
      subtitle={t(`platform/${direction}.help`)}
      facts={stages.some(({ plans }) => plans.length > 0) && <FactList facts={listPlatformFacts(plan)} />}
      obstacles={objections.map(translateMessage)}
      cautions={warnings.map(translateMessage)}
      approval={{ text: confirmation.text, statements: [], label: title, approve }}
      close={close}
    >
      {stages.map((stage, at) => (
        <StageSection key={stage.clusterId} stage={stage} number={at + 1} />
      ))}
    </PlanPage>
  );
}

function StageSection({
  stage: { name, plans, notes },
  number,
}: {
  readonly stage: PlatformStage;
  readonly number: number;
}): ReactElement {
  const { t, translateMessage } = useTranslator();
  const steps = plans.flatMap((one) => one.steps);
  return (
    <section className="card pad stack tight" aria-label={name} style={{ overflowWrap: "anywhere" }}>
      <div className="row between">
        <h2>
          {number}. {steps.length > 0 ? name : t("platform/stage-size", { name, count: 0 })}
        </h2>
        {plans.some(({ risk }) => risk === "R3") && <RecoveryRiskLabel risk="R3" />}
      </div>
      {[...notes, ...plans.flatMap(({ warnings, backups = [] }) => [...warnings, ...backups])].map((one, at) => (
        <p key={at}>{translateMessage(one)}</p>
      ))}
      {steps.length > 0 && <PlanSteps steps={steps} />}
    </section>
  );
}
