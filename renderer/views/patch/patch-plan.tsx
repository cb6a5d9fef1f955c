import { Alert, Button, NativeSelect, TextInput } from "@mantine/core";
import { useState, type ReactElement } from "react";
import { createMessage } from "../../../contract/i18n/message";
import { computeApprovalMs, describePatchPlan, listPatchFacts } from "../../../contract/logic/patch";
import type { PatchPlan } from "../../../contract/model/patch";
import { request } from "../../api";
import { useTranslator } from "../../i18n/translator";
import { unwrapOrShowError } from "../../state/store";
import { ApproveButton, TypedConfirmation } from "../recovery/confirm";
import { FactList } from "../recovery/plan-facts";
import { LeftOut, Notes } from "./notes";
import { Waves } from "./waves";

interface PatchPlanProps {
  readonly plan: PatchPlan;
  /** Plans again with the outage of these hosts accepted. */
  readonly include: (nodes: readonly string[]) => void;
  readonly close: (isApproved: boolean) => void;
}

export function PatchPlanView({ plan, include, close }: PatchPlanProps): ReactElement {
  const { t, translateMessage } = useTranslator();
  const { waves, returns, outages, notices, work } = plan;
  const [approvalMs] = useState(() => computeApprovalMs(work, Date.now()));
  return (
    <>
      <div>
        <h1>{translateMessage(describePatchPlan(plan))}</h1>
        {work.lastStartAt !== null && <p className="dim">{t("patch/last-start", { at: work.lastStartAt })}</p>}
      </div>
      {waves.length > 0 && <FactList facts={listPatchFacts(plan)} />}
      {work.command !== "" && <pre className="patch-command">{work.command}</pre>}
      {outages.length > 0 && (
        <Alert color="red">
          <Notes notes={outages} />
        </Alert>
      )}
      <LeftOut leftOut={plan.leftOut} include={include} />
      {waves.length > 0 && (
        <>
          <Waves waves={waves} returns={returns} />
          <section className="card pad">
            <h2>{t("patch/heading.notices")}</h2>
            <Notes
              notes={[...notices, { name: "", message: createMessage("operation/approval", { forMs: approvalMs }) }]}
            />
          </section>
          <HostCommands hosts={plan.steps} />
        </>
      )}
      <Approval plan={plan} close={close} />
    </>
  );
}

function HostCommands({ hosts }: { readonly hosts: PatchPlan["steps"] }): ReactElement {
  const { t, translateMessage } = useTranslator();
  const [chosen, setChosen] = useState(hosts[0]?.node);
  return (
    <details className="card pad">
      <summary>{t("ui/patch.commands")}</summary>
      <NativeSelect
        aria-label={t("ui/import.host")}
        maw={280}
        mt={8}
        data={hosts.map(({ node }) => node)}
        value={chosen}
        onChange={(event) => setChosen(event.currentTarget.value)}
      />
      <ol>
        {hosts
          .find(({ node }) => node === chosen)
          ?.steps.map(({ name, title, node, runsAs, shown }, at) => (
            <li key={at}>
              <span className="strong">{name}</span> {translateMessage(title)}{" "}
              <span className="dim small">{`${node} · ${runsAs}`}</span>
              <pre className="patch-command">{shown}</pre>
            </li>
          ))}
      </ol>
    </details>
  );
}

function Approval({ plan, close }: Omit<PatchPlanProps, "include">): ReactElement {
  const { t } = useTranslator();
  const [typed, setTyped] = useState("");
  const [reason, setReason] = useState("");
  const [isAsking, setAsking] = useState(false);
  const { planId, fingerprint, confirmation, waves, work } = plan;
  const approve = async (): Promise<void> => {
    setAsking(true);
    const run = await unwrapOrShowError(
      request("patch:approve", { planId, fingerprint, typed, reason: reason.trim() }),
    );
    close(run !== null);
  };
  const cancel = (
    <Button variant="default" size="sm" onClick={() => close(false)}>
      {t("ui/cancel")}
    </Button>
  );
  if (waves.length === 0) return <div>{cancel}</div>;
  return (
    <div className="foot">
      <div className="approval">
        <TextInput
          className="grow"
          label={t("ui/maintenance.reason")}
          value={reason}
          onChange={(event) => setReason(event.currentTarget.value)}
        />
        <TypedConfirmation text={confirmation.text} typed={typed} type={setTyped} />
        {cancel}
        <ApproveButton isOpen={typed === confirmation.text} isAsking={isAsking} approve={approve}>
          {t(work.outForMs === null ? "ui/patch.start" : "ui/patch.take-out")}
        </ApproveButton>
      </div>
    </div>
  );
}
