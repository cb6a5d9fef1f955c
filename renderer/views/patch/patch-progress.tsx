import { Alert, Button } from "@mantine/core";
import { useState, type ReactElement } from "react";
import { canContinuePatch, describePatchRun, isPatchActive, listVersionChanges } from "../../../contract/logic/patch";
import { describeInterruptionLength } from "../../../contract/logic/rehearsal";
import type { PatchRun } from "../../../contract/model/patch";
import { request } from "../../api";
import { NeedsRole } from "../../components/needs-role";
import { Timestamp } from "../../components/time";
import { useTranslator } from "../../i18n/translator";
import { unwrapOrShowError } from "../../state/store";
import { LeftOut, Notes } from "./notes";
import { Waves } from "./waves";

/** A patch's progress, which becomes its report. */
export function PatchProgress({ run }: { readonly run: PatchRun }): ReactElement {
  const { t, translateMessage } = useTranslator();
  const { patchId, operator, approvedAt, problems, waitsFor, remains } = run;
  return (
    <section className="stack">
      <div className="row between wraps">
        <div>
          <h2 aria-live="polite">{translateMessage(describePatchRun(run))}</h2>
          <p className="dim small">{t("patch/approved", { id: patchId.slice(0, 8), operator, at: approvedAt })}</p>
        </div>
        <NextAction run={run} />
      </div>
      {problems.length > 0 && (
        <Alert color="orange">
          <Notes notes={problems} />
        </Alert>
      )}
      {(run.work.outForMs === null || isPatchActive(run)) && (
        <Waves waves={run.waves} progress={run.hosts} isActive={isPatchActive(run)} />
      )}
      {[
        { notes: waitsFor, title: t("ui/patch.waits") },
        { notes: remains, title: t("patch/heading.remains") },
      ]
        .filter(({ notes }) => notes.length > 0)
        .map(({ notes, title }) => (
          <div key={title} className="card pad">
            <h2>{title}</h2>
            <Notes notes={notes} />
          </div>
        ))}
      <LeftOut leftOut={run.leftOut} />
      <Results run={run} />
    </section>
  );
}

function chooseAction(
  run: PatchRun,
): { readonly name: "pause" | "continue" | "return"; send(): Promise<unknown> } | null {
  const { patchId, state, work, hosts } = run;
  if (state === "running" && work.outForMs === null)
    return { name: "pause", send: () => unwrapOrShowError(request("patch:pause", { patchId })) };
  if (!canContinuePatch(run)) return null;
  if (work.outForMs === null)
    return { name: "continue", send: () => unwrapOrShowError(request("patch:continue", { patchId })) };
  return {
    name: "return",
    send: () => unwrapOrShowError(request("patch:return", { node: hosts[0]?.node ?? "", returnsRoles: true })),
  };
}

function NextAction({ run }: { readonly run: PatchRun }): ReactElement | null {
  const { t } = useTranslator();
  const [isAsking, setAsking] = useState(false);
  const action = chooseAction(run);
  if (action === null) return null;
  const send = async (): Promise<void> => {
    setAsking(true);
    await action.send();
    setAsking(false);
  };
  return (
    <NeedsRole request={`patch:${action.name}`}>
      <Button variant={action.name === "pause" ? "default" : "filled"} loading={isAsking} onClick={() => void send()}>
        {t(run.state === "stopped" && action.name === "continue" ? "ui/patch.retry" : `ui/patch.${action.name}`)}
      </Button>
    </NeedsRole>
  );
}

function Results({ run: { hosts, interruptions } }: { readonly run: PatchRun }): ReactElement {
  const { t, translateMessage } = useTranslator();
  const compared = hosts.filter(({ before, after }) => before !== null && after !== null);
  return (
    <>
      {compared.length > 0 && (
        <div className="card pad">
          <h2>{t("ui/patch.versions")}</h2>
          <ul className="patch-notes">
            {compared.map((host) => (
              <li key={host.node}>
                <span className="strong">{host.node + t("ui/colon")}</span>
                {listVersionChanges(host).join(" · ")}
              </li>
            ))}
          </ul>
        </div>
      )}
      {interruptions.length > 0 && (
        <div className="card pad">
          <h2>{t("patch/heading.interruptions")}</h2>
          <ul className="patch-notes">
            {interruptions.map(({ name, at, cause, length }) => (
              <li key={`${name} ${at}`}>
                <span className="strong">{name + t("ui/colon")}</span>
                {translateMessage(describeInterruptionLength(length))} · {translateMessage(cause)} ·{" "}
                <Timestamp atMs={at} />
              </li>
            ))}
          </ul>
        </div>
      )}
    </>
  );
}
