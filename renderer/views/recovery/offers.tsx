import { Button } from "@mantine/core";
import type { ReactElement } from "react";
import type { Assessment } from "../../../contract/assessment";
import type { RecoveryOffer, Risk } from "../../../contract/recovery";
import type { Wanted } from "../../state/place";
import { useActWords } from "../../i18n/act-words";
import { useWords } from "../../i18n/words";

interface OffersProps {
  readonly assessment: Assessment;
  readonly isBlocked: boolean;
  readonly draw: (wanted: Wanted) => void;
}

/** What answers a finding stands first, then what can be done at any time; why the rest cannot is a step away. */
export function Offers({ assessment, isBlocked, draw }: OffersProps): ReactElement {
  const { word } = useWords();
  const { recoveries, findings } = assessment;
  const certain = new Set(findings.filter(({ level }) => level !== "unknown").map(({ code }) => code));
  const possible = recoveries.filter(isPossible);
  const helping = possible.filter(({ answers }) => answers.some((code) => certain.has(code)));
  const groups = [
    { code: "ui/offer.helps", offers: helping },
    { code: "ui/offer.other", offers: possible.filter((one) => !helping.includes(one)) },
  ].filter(({ offers }) => offers.length > 0);
  const others = recoveries.filter((one) => !isPossible(one));
  return (
    <>
      {groups.length === 0 && <p>{word("ui/no-offers")}</p>}
      {groups.map(({ code, offers }) => (
        <section key={code} className="card">
          <h2 style={{ padding: "10px 14px 4px" }}>{word(code)}</h2>
          <div className="acts">
            {offers.map((offer) => (
              <Offer key={offer.action} offer={offer} isBlocked={isBlocked} draw={draw} />
            ))}
          </div>
        </section>
      ))}
      {others.length > 0 && (
        <details className="card pad">
          <summary>{word("ui/offers-not-now", { count: others.length })}</summary>
          <Reasons offers={others} />
        </details>
      )}
    </>
  );
}

function isPossible({ objections, targets }: RecoveryOffer): boolean {
  return objections.length === 0 && targets.some((target) => target.objections.length === 0);
}

interface OfferProps extends Pick<OffersProps, "isBlocked" | "draw"> {
  readonly offer: RecoveryOffer;
}

function Offer({ offer, isBlocked, draw }: OfferProps): ReactElement {
  const { word, said } = useWords();
  const { title } = useActWords();
  const { action } = offer;
  const open = offer.targets.filter(({ objections }) => objections.length === 0);
  const barred = offer.targets.filter(({ objections }) => objections.length > 0);
  return (
    <div data-action={action}>
      <span className="strong">{word(action)}</span>
      <span className="small">
        <RiskText risk={offer.risk} />
        {barred.map(({ target, objections }) => (
          <span key={target} className="dim" style={{ display: "block" }}>
            {target}
            {word("ui/colon")}
            {objections.map(said).join(" ")}
          </span>
        ))}
      </span>
      <span className="row wraps right">
        {open.map(({ target }) => (
          <Button
            key={target}
            variant="default"
            size="compact-sm"
            disabled={isBlocked}
            aria-label={title({ action, target })}
            onClick={() => draw({ action, target })}
          >
            {target}…
          </Button>
        ))}
      </span>
    </div>
  );
}

export function RiskText({ risk }: { readonly risk: Risk }): ReactElement {
  const { word } = useWords();
  const level = risk === "R3" ? "critical" : risk === "R2" ? "degraded" : "ok";
  return (
    <span className="told" data-level={level}>
      {word(`ui/risk.${risk}`)}
    </span>
  );
}

function Reasons({ offers }: { readonly offers: readonly RecoveryOffer[] }): ReactElement {
  const { word, said } = useWords();
  return (
    <ul className="events named">
      {offers.map(({ action, objections, targets }) => (
        <li key={action}>
          <span className="dim" style={{ maxWidth: 240 }}>
            {word(action)}
          </span>
          <span>
            {objections.map(said).join(" ")}
            {objections.length === 0 &&
              targets.map((one) => (
                <span key={one.target} style={{ display: "block" }}>
                  {one.target}
                  {word("ui/colon")}
                  {one.objections.map(said).join(" ")}
                </span>
              ))}
          </span>
        </li>
      ))}
    </ul>
  );
}
