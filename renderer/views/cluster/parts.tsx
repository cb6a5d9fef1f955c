import type { ReactElement } from "react";
import { escapeInvisibleChars } from "../../../contract/logic/escape-invisible";
import { formatPartFigures, listBreakdowns, type KnownBreakdown } from "../../../contract/logic/parts";
import type { Finding } from "../../../contract/model/health";
import { useTranslator } from "../../i18n/translator";

/** Shows the largest parts of a finding's total, or why they are not known. */
export function LargestParts({
  finding,
  findings,
}: {
  readonly finding: Finding;
  readonly findings: readonly Finding[];
}): ReactElement | null {
  const { t, translateMessage } = useTranslator();
  const breakdowns = listBreakdowns(finding, findings);
  if (breakdowns.length === 0) return null;
  return (
    <div className="largest-parts">
      {breakdowns.map((one) => (
        <section key={JSON.stringify(one.title)}>
          <p className="small dim">{translateMessage(one.title)}</p>
          {"reason" in one ? (
            <p className="small">{t("parts/unknown", { reason: translateMessage(one.reason) })}</p>
          ) : (
            <PartRows breakdown={one} />
          )}
        </section>
      ))}
    </div>
  );
}

function PartRows({ breakdown }: { readonly breakdown: KnownBreakdown }): ReactElement {
  const { translateMessage, language } = useTranslator();
  return (
    <ul className="plain-list small">
      {breakdown.parts.map((part, rank) => {
        const [amount, share] = formatPartFigures(breakdown, part, language);
        return (
          <li key={`${rank} ${part.name}`}>
            <span className="strong">{amount}</span>
            <span className="dim">{share}</span>
            <span>
              {escapeInvisibleChars(part.name)}{" "}
              {part.note && <span className="dim">{translateMessage(part.note)}</span>}
            </span>
          </li>
        );
      })}
    </ul>
  );
}
