import { Button } from "@mantine/core";
import { IconCircleCheck } from "@tabler/icons-react";
import type { ReactElement } from "react";
import type { Assessment } from "../../contract/model/assessment";
import { saidOf } from "../../contract/logic/findings";
import { wordVerdict, type Verdict } from "../../contract/logic/verdicts";
import { useActWords } from "../i18n/act-words";
import { useWords } from "../i18n/words";
import { go } from "../state/store";
import { useThen } from "../state/clock";
import { LevelSign, useIsStale } from "./level-sign";

const maxOtherFindings = 3;

interface VerdictBannerProps {
  readonly verdict: Verdict;
  readonly assessment: Assessment;
}

/**
 * The status banner at the top of a tab, with the recommended recovery. Stale data is never shown as healthy and offers
 * no recovery.
 */
export function VerdictBanner({ verdict, assessment }: VerdictBannerProps): ReactElement {
  const { word, said, has } = useWords();
  const { title } = useActWords();
  const isStale = useIsStale(assessment);
  const isNow = useThen().atMs === undefined;
  const { clusterId } = assessment;
  const isOutdated = isStale && verdict.level === "ok";
  const level = isOutdated ? "unknown" : verdict.level;
  const wanted = isNow && !isStale ? verdict.action : null;
  const others = verdict.findings.filter((finding) => finding !== verdict.headline);
  const kinds = others.filter((one, at) => others.findIndex(({ code }) => code === one.code) === at);
  const shown = kinds.slice(0, maxOtherFindings);
  return (
    <section className="incident verdict" data-level={level} aria-label={word("ui/now")}>
      {level === "ok" ? (
        <IconCircleCheck className="sign" size={22} aria-hidden />
      ) : (
        <LevelSign level={level} size={22} />
      )}
      <div>
        <h2>{isOutdated ? word("ui/verdict.stale") : said(wordVerdict(verdict, has))}</h2>
        {!isOutdated && <p>{verdict.details.map(said).join(" ")}</p>}
        {shown.map((finding) => (
          <p key={finding.code} className="cut" title={said(saidOf(finding, has))}>
            {said(saidOf(finding, has))}
          </p>
        ))}
        {others.length > shown.length && (
          <p className="dim small">{word("ui/verdict.more", { count: others.length - shown.length })}</p>
        )}
      </div>
      {wanted !== null && (
        <Button onClick={() => go({ kind: "cluster", clusterId, page: "recovery", wanted })}>{title(wanted)}…</Button>
      )}
    </section>
  );
}
