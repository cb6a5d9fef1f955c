import { Alert, Button, Modal } from "@mantine/core";
import { useState, type ReactElement } from "react";
import { readFacts } from "../../../contract/i18n/facts";
import type { Message } from "../../../contract/i18n/message";
import { hasRecoveryTrait } from "../../../contract/logic/traits";
import type { Assessment } from "../../../contract/model/assessment";
import type { DoubtFacts } from "../../../contract/model/message-facts";
import type { Plan } from "../../../contract/model/recovery";
import { request } from "../../api";
import { useTranslator } from "../../i18n/translator";
import { navigate } from "../../state/store";
import { PlanFacts, PlanWarnings } from "../recovery/plan-facts";
import { PlanPage } from "../recovery/plan-page";
import { PlanSteps } from "../recovery/plan-steps";
import { buildRunApproval } from "../recovery/run-approval";
import {
  buildPurpose,
  fillFields,
  RebuildForm,
  RestoreForm,
  type RestoreFields,
  type RestoreStart,
} from "./restore-form";
import { Form, SubmitButton, useForm } from "../../components/form";
import type { RequestFailure } from "../../../contract/ipc/channels";

interface DialogProps {
  readonly assessment: Assessment;
  readonly start: RestoreStart;
  readonly close: () => void;
}

/** Asks for a copy or a test, and shows its plan for approval. */
export function RestoreDialog({ assessment, start, close }: DialogProps): ReactElement {
  const { t } = useTranslator();
  const { clusterId, takenAt } = assessment;
  const [initial] = useState(() => fillFields(start, takenAt));
  const [plan, setPlan] = useState<Plan | null>(null);
  const [refusals, setRefusals] = useState<readonly Message[]>([]);
  const form = useForm({
    initial,
    keepsValues: true,
    isComplete: (fields) => buildPurpose(fields, start, takenAt) !== null,
    submit: (fields) => requestPlan(fields),
  });
  const ordinary = start.tested ? "restore/test" : "restore/copy";
  const action = start.isRebuild ? "restore/rebuild" : ordinary;
  const Fields = start.isRebuild ? RebuildForm : RestoreForm;

  async function requestPlan(fields: RestoreFields, transaction?: string): Promise<RequestFailure | void> {
    const purpose = buildPurpose(fields, start, takenAt);
    if (purpose === null) return;
    const [source, node, directory, serverZone] = [fields.source, fields.node, fields.directory, fields.zone].map(
      (text) => text.trim() || undefined,
    );
    setRefusals([]);
    const reply = await request("restore:plan", {
      clusterId,
      source,
      node,
      directory,
      transaction,
      serverZone,
      purpose,
    });
    if (!reply.ok) return reply;
    if (reply.value.state === "refused") setRefusals(reply.value.objections);
    else setPlan(reply.value.plan);
  }

  function goBack(reasons: readonly Message[]): void {
    setPlan(null);
    setRefusals(reasons);
  }

  return (
    <Modal
      opened
      onClose={close}
      size="xl"
      title={plan === null ? t(action) : t(`${plan.action}.on`, { target: plan.target })}
      closeButtonProps={{ "aria-label": t("ui/close") }}
    >
      {plan !== null ? (
        <RestorePlan assessment={assessment} plan={plan} goBack={goBack} close={close} />
      ) : (
        <Form form={form}>
          <Fields assessment={assessment} form={form} />
          {refusals.length > 0 && (
            <Alert color="orange">
              {refusals.map((one, at) => (
                <RefusalLine
                  key={at}
                  reason={one}
                  choose={(transaction) => form.submitWith((fields) => requestPlan(fields, transaction))}
                />
              ))}
            </Alert>
          )}
          <div className="row between">
            <span className="dim" role="status">
              {form.isSending && t("restore/planning")}
            </span>
            <SubmitButton form={form}>{t("restore/ui.plan")}</SubmitButton>
          </div>
        </Form>
      )}
    </Modal>
  );
}

interface RefusalProps {
  readonly reason: Message;
  readonly choose: (transaction: string) => void;
}

function RefusalLine({ reason, choose }: RefusalProps): ReactElement {
  const { t, translateMessage } = useTranslator();
  const pick = (): void => choose(readFacts<DoubtFacts>(reason.facts).transaction ?? "");
  if (reason.code === "restore/doubt.leave" || reason.code === "restore/doubt.keep")
    return (
      <Button variant="default" size="xs" mr="xs" onClick={pick}>
        {t(reason.code === "restore/doubt.leave" ? "restore/ui.doubt.leave" : "restore/ui.doubt.keep")}
      </Button>
    );
  if (reason.code !== "restore/other-loss") return <p>{translateMessage(reason)}</p>;
  return (
    <div className="row between" style={{ marginTop: 6 }}>
      <span>{t("restore/ui.choice", reason.facts)}</span>
      <Button variant="default" size="xs" onClick={pick}>
        {t("restore/ui.choose")}
      </Button>
    </div>
  );
}

interface RestorePlanProps extends Pick<DialogProps, "assessment" | "close"> {
  readonly plan: Plan;
  readonly goBack: (reasons: readonly Message[]) => void;
}

function RestorePlan({ assessment, plan, goBack, close }: RestorePlanProps): ReactElement {
  const { t } = useTranslator();
  const { planId, fingerprint } = plan;
  const startCopy = async (reason: string): Promise<void> => {
    const reply = await request("restore:approve", { planId, fingerprint, reason });
    if (reply.ok) close();
    else goBack([reply.sentence]);
  };
  const rebuild = buildRunApproval({
    plan,
    assessment,
    label: t("restore/rebuild"),
    send: async (given) => {
      const reply = await request("restore:approve-rebuild", { planId, fingerprint, ...given });
      // Health leads with the operation while it lasts.
      if (reply.ok) navigate({ kind: "cluster", clusterId: plan.clusterId, page: "overview" });
      return reply;
    },
    close,
  });
  const copy = { text: null, statements: [], label: t("restore/ui.start"), approve: startCopy };
  return (
    <PlanPage
      place="dialog"
      facts={<PlanFacts plan={plan} assessment={assessment} />}
      approval={hasRecoveryTrait(plan, "rebuilds-from-backup") ? rebuild : copy}
      close={() => goBack([])}
    >
      <PlanWarnings plan={plan} />
      <PlanSteps steps={plan.steps} />
    </PlanPage>
  );
}
