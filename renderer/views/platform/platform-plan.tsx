import { Alert, Button, TextInput } from "@mantine/core";
import { useState, type ReactElement } from "react";
import { listPlatformFacts } from "../../../contract/logic/operation";
import type { PlatformPlan, PlatformStage } from "../../../contract/model/platform";
import { request } from "../../api";
import { useTranslator } from "../../i18n/translator";
import { unwrapOrShowError } from "../../state/store";
import { ApproveButton, TypedConfirmation } from "../recovery/confirm";
import { RecoveryRiskLabel } from "../recovery/offers";
import { FactList } from "../recovery/plan-facts";
import { PlanSteps } from "../recovery/plan-steps";

export function PlatformPlanView({
  plan,
  close,
}: {
  readonly plan: PlatformPlan;
  readonly close: () => void;
}): ReactElement {
  const { t, translateMessage } = useTranslator();
  const [typed, setTyped] = useState("");
  const [reason, setReason] = useState("");
  const [isAsking, setAsking] = useState(false);
  const { planId, fingerprint, direction, stages, confirmation, objections, warnings } = plan;
  const approve = async (): Promise<void> => {
    setAsking(true);
    await unwrapOrShowError(request("platform:approve", { planId, fingerprint, typed, reason: reason.trim() }));
    close();
  };
  return (
    <>
      <div>
        <h1>{t(`platform/${direction}`)}</h1>
        <p className="dim">{t(`platform/${direction}.help`)}</p>
      </div>
      {stages.some(({ plans }) => plans.length > 0) && <FactList facts={listPlatformFacts(plan)} />}
      {stages.map((stage, at) => (
        <StageSection key={stage.clusterId} stage={stage} number={at + 1} />
      ))}
      <div className="foot">
        {[...objections, ...warnings].map((one, at) => (
          <Alert key={at} color="orange">
            {translateMessage(one)}
          </Alert>
        ))}
        <div className="approval">
          <TextInput
            className="grow"
            label={t("ui/maintenance.reason")}
            value={reason}
            onChange={(event) => setReason(event.currentTarget.value)}
          />
          <TypedConfirmation text={confirmation.text} typed={typed} type={setTyped} />
          <Button variant="default" size="sm" onClick={close}>
            {t("ui/cancel")}
          </Button>
          <ApproveButton
            isOpen={typed === confirmation.text && objections.length === 0}
            isAsking={isAsking}
            approve={approve}
          >
            {t(`platform/${direction}`)}
          </ApproveButton>
        </div>
      </div>
    </>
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
          {number}. {t("platform/stage-size", { name, count: steps.length })}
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
