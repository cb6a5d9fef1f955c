import { useState, type ReactElement } from "react";
import { escapeInvisibleChars } from "../../../contract/logic/escape-invisible";
import { exitLogLineCount, explainExit, type ExitExplanation } from "../../../contract/logic/exit-cause";
import { request } from "../../api";
import { Timestamp } from "../../components/time";
import { useTranslator } from "../../i18n/translator";

interface ExitCauseProps {
  readonly clusterId: string;
  readonly member: string;
}

/** Shows the log lines that say why a server exited. The log is read on opening, because reading it may need sudo. */
export function ExitCause({ clusterId, member }: ExitCauseProps): ReactElement {
  const { t, translateMessage, has } = useTranslator();
  const [excerpt, setExcerpt] = useState<ExitExplanation | null>(null);
  const readLog = async (): Promise<void> => {
    setExcerpt(null);
    const logs = await request("logs:read", { clusterId, mostLines: exitLogLineCount, member, withExit: true });
    setExcerpt(logs.ok ? explainExit(logs.value) : { lines: [], kill: null, problems: [logs.sentence] });
  };
  return (
    <details style={{ marginTop: 4 }} onToggle={({ currentTarget }) => currentTarget.open && void readLog()}>
      <summary className="small dim">{t("ui/exit-cause", { member })}</summary>
      {excerpt === null && <p className="dim">{t("ui/loading")}</p>}
      {excerpt?.lines.map(({ at, text, explanation }, index) => (
        <div key={`${index} ${text}`} style={{ marginTop: 4 }}>
          <p className="small" style={{ overflowWrap: "anywhere" }}>
            <span className="dim">{at !== null && <Timestamp atMs={at} withSeconds />}</span>{" "}
            <code>{escapeInvisibleChars(text)}</code>
          </p>
          {explanation !== null && (
            <p>
              {t(explanation.code)} {has(`${explanation.code}.remedy`) && t(`${explanation.code}.remedy`)}
            </p>
          )}
        </div>
      ))}
      {excerpt?.kill && <p style={{ marginTop: 4 }}>{translateMessage(excerpt.kill)}</p>}
      {excerpt?.lines.length === 0 && excerpt.kill === null && (
        <p style={{ marginTop: 4 }}>
          {excerpt.problems.length > 0 ? excerpt.problems.map(translateMessage).join(" ") : t("ui/exit-cause.none")}
        </p>
      )}
    </details>
  );
}
