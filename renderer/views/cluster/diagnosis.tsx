import { Button } from "@mantine/core";
import { useState, type ReactElement } from "react";
import type { Message } from "../../../contract/i18n/message";
import { isProved } from "../../../contract/logic/diagnoses";
import { escapeInvisibleChars } from "../../../contract/logic/escape-invisible";
import type { Diagnosis, DiskUsage, Quote } from "../../../contract/model/diagnosis";
import { request } from "../../api";
import { Timestamp, useElapsedTimeText } from "../../components/time";
import { useTranslator } from "../../i18n/translator";
import { unwrapOrShowError } from "../../state/store";

/** Shows the causes with their evidence. Unless one is proved, the last errors and what was ruled out follow. */
export function DiagnosisCauses({ diagnosis }: { readonly diagnosis: Diagnosis }): ReactElement {
  const { t, translateMessage } = useTranslator();
  const { causes, lastErrors, changes, ruledOut, unread } = diagnosis;
  return (
    <div className="cause">
      {causes.map(({ message, quotes, ...cause }) => (
        <div key={JSON.stringify(message)} className="cause">
          {!isProved(cause) && causes.some(isProved) && (
            <p className="small dim">{t("investigate/label.likely-cause")}</p>
          )}
          <p className="strong">{translateMessage(message)}</p>
          <Quotes quotes={quotes} />
        </div>
      ))}
      {causes.length === 0 && <p className="strong">{t("investigate/label.no-cause")}</p>}
      {lastErrors.length > 0 && <p className="small dim">{t("investigate/label.last-error")}</p>}
      <Quotes quotes={lastErrors} />
      <Notes label={t("investigate/label.changes")} notes={changes} />
      <Notes label={t("investigate/label.unread")} notes={unread} />
      <Notes label={t("investigate/label.ruled-out")} notes={ruledOut} />
    </div>
  );
}

function Quotes({ quotes }: { readonly quotes: readonly Quote[] }): ReactElement | null {
  const [first] = quotes;
  if (first === undefined) return null;
  const members = [...new Set(quotes.map(({ member }) => member))];
  return (
    <>
      {members.map((member) => {
        const own = quotes.filter((one) => one.member === member);
        const atMs = own.at(-1)?.at ?? null;
        return (
          <figure key={member} className="quote">
            <figcaption className="small dim">
              {member} {atMs !== null && <Timestamp atMs={atMs} withSeconds />}
            </figcaption>
            <code>{own.map(({ text }) => escapeInvisibleChars(text)).join("\n")}</code>
          </figure>
        );
      })}
    </>
  );
}

function Notes({ label, notes }: { readonly label: string; readonly notes: readonly Message[] }): ReactElement | null {
  const { translateMessage } = useTranslator();
  if (notes.length === 0) return null;
  return (
    <details className="small">
      <summary className="dim">{label}</summary>
      {notes.map((note) => (
        <p key={JSON.stringify(note)}>{translateMessage(note)}</p>
      ))}
    </details>
  );
}

/** Says how old a diagnosis is, and repeats it on request. Only then may Evenkeel ask for a sudo password. */
export function InvestigateAgain({
  clusterId,
  takenAt,
}: {
  readonly clusterId: string;
  readonly takenAt: number;
}): ReactElement {
  const { t } = useTranslator();
  const [isRunning, setIsRunning] = useState(false);
  const age = useElapsedTimeText(takenAt);
  const investigate = async (): Promise<void> => {
    setIsRunning(true);
    await unwrapOrShowError(request("findings:investigate", { clusterId, maxAgeMs: 0 }));
    setIsRunning(false);
  };
  return (
    <p className="small dim row">
      {t("ui/diagnosis.age", { age })}
      <Button variant="subtle" size="compact-xs" loading={isRunning} onClick={() => void investigate()}>
        {t("ui/diagnosis.again")}
      </Button>
    </p>
  );
}

export function DiskUsageBar({ usage: { parts, freeBytes } }: { readonly usage: DiskUsage }): ReactElement {
  const { t, translateMessage } = useTranslator();
  const all = [
    ...parts.map(({ content, bytes }, at) => ({
      label: translateMessage(content),
      bytes,
      tone: at === 0 ? "largest" : "used",
    })),
    { label: t("ui/diagnosis.free"), bytes: freeBytes, tone: "free" },
  ];
  return (
    <div className="disk-usage">
      <h3>{t("ui/diagnosis.disk")}</h3>
      <div className="bar" aria-hidden>
        {all.map(({ label, bytes, tone }) => (
          <span key={label} data-tone={tone} style={{ flexGrow: bytes }} />
        ))}
      </div>
      <ul className="plain-list row wraps small">
        {all.map(({ label, bytes, tone }) => (
          <li key={label}>
            <span className="swatch" data-tone={tone} aria-hidden />
            <span className="strong">{t("ui/diagnosis.bytes", { bytes })}</span> {label}
          </li>
        ))}
      </ul>
    </div>
  );
}
