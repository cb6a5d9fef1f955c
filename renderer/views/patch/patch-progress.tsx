import { Alert } from "@mantine/core";
import type { ReactElement } from "react";
import { describePatchRun, listVersionChanges } from "../../../contract/logic/patch";
import { describeInterruptionLength } from "../../../contract/logic/rehearsal";
import type { PatchRun } from "../../../contract/model/patch";
import { Timestamp } from "../../components/time";
import { useTranslator } from "../../i18n/translator";
import { useLastingOperations } from "../../state/use-operations";
import { OperationActions } from "../operation/operation-actions";
import { LeftOut, Notes } from "./notes";
import { Waves } from "./waves";
import { isActive } from "../../../contract/logic/operation";

/** A patch's progress, which becomes its report. */
export function PatchProgress({ run }: { readonly run: PatchRun }): ReactElement {
  const { t, translateMessage } = useTranslator();
  const { patchId, operator, approvedAt, problems, waitsFor, remains } = run;
  const operation = useLastingOperations().find(({ operationId }) => operationId === patchId);
  return (
    <section className="stack">
      <div className="row between wraps">
        <div>
          <h2 aria-live="polite">{translateMessage(describePatchRun(run))}</h2>
          <p className="dim small">{t("patch/approved", { id: patchId.slice(0, 8), operator, at: approvedAt })}</p>
        </div>
        <div className="row">{operation !== undefined && <OperationActions operation={operation} />}</div>
      </div>
      {problems.length > 0 && (
        <Alert color="orange">
          <Notes notes={problems} />
        </Alert>
      )}
      {(run.work.outForMs === null || isActive(run)) && (
        <Waves waves={run.waves} progress={run.hosts} isActive={isActive(run)} />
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
                {[...listVersionChanges(host), ...(host.needsNoReboot ? [t("patch/needs-no-reboot")] : [])].join(" · ")}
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
