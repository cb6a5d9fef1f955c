import { Button } from "@mantine/core";
import type { ReactElement } from "react";
import { groupLeftOut } from "../../../contract/logic/patch";
import { formatNameList } from "../../../contract/logic/verdicts";
import type { PatchPlan } from "../../../contract/model/patch";
import { useTranslator } from "../../i18n/translator";
import type { Note } from "../../../contract/model/operation";

export function Notes({ notes }: { readonly notes: readonly Note[] }): ReactElement {
  const { t, translateMessage } = useTranslator();
  return (
    <ul className="patch-notes">
      {notes.map(({ name, message }) => (
        <li key={JSON.stringify([name, message])}>
          {name !== "" && <span className="strong">{name + t("ui/colon")}</span>}
          {translateMessage(message)}
        </li>
      ))}
    </ul>
  );
}

interface LeftOutProps {
  readonly leftOut: PatchPlan["leftOut"];
  readonly include?: (nodes: readonly string[]) => void;
}

export function LeftOut({ leftOut, include }: LeftOutProps): ReactElement[] {
  const { t } = useTranslator();
  return groupLeftOut(leftOut).map(({ node, nodes, reasons, canInclude }) => (
    <section key={node} className="card pad">
      <div className="row between wraps">
        <h2 title={nodes.join(", ")}>{t("patch/heading.left-out") + t("ui/colon") + formatNameList(nodes)}</h2>
        {canInclude && include !== undefined && (
          <Button variant="default" size="compact-sm" onClick={() => include(nodes)}>
            {t("ui/patch.include")}
          </Button>
        )}
      </div>
      <Notes notes={reasons} />
    </section>
  ));
}
