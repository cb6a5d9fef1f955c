import { Button } from "@mantine/core";
import {
  IconAlertTriangle,
  IconCheck,
  IconCircleCheck,
  IconCircleX,
  IconCopy,
  IconFileText,
  IconUser,
} from "@tabler/icons-react";
import { useState, type ReactElement } from "react";
import { actsFor } from "../../../contract/logic/acts";
import type { Assessment } from "../../../contract/model/assessment";
import { saidOf, worstFirst } from "../../../contract/logic/findings";
import { formatUnit } from "../../../contract/i18n/format";
import type { Past, Stretch } from "../../../contract/model/past";
import type { RunRecord, RunStep } from "../../../contract/model/recovery";
import { happeningsOf } from "../../../contract/logic/story";
import { request } from "../../api";
import { useActWords } from "../../i18n/act-words";
import { useHappeningWords } from "../../i18n/happening-words";
import { useWords } from "../../i18n/words";
import { useClock } from "../../state/clock";
import { LevelSign } from "../../components/level-sign";
import { clockTime } from "../../charts/time-model";
import { usePast } from "../../state/use-past";
import type { Wanted } from "../../state/place";
import { ask, go, keepRun, saveReport } from "../../state/store";
import { useLastLag } from "./last-lag";
import { findOutage } from "./outage-model";
import { RunSteps } from "./run-steps";

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
const mostLeft = 4;
const mostSteps = 3;

interface ReceiptProps {
  readonly run: RunRecord;
  readonly assessment: Assessment;
}

interface StoryLine {
  readonly atMs: number;
  readonly sign: ReactElement;
  readonly text: string;
}

/**
 * Summarises a completed run: the outcome, downtime, possible data loss, timeline and next steps, with buttons for
 * sharing.
 */
export function Receipt({ run, assessment }: ReceiptProps): ReactElement {
  const { word, said, language } = useWords();
  const { title } = useActWords();
  const story = useStory(run, assessment);
  const lag = useLastLag(assessment, run, run.approvedAt);
  const took = formatUnit(Math.max(0, (run.endedAt ?? run.approvedAt) - run.approvedAt), "duration", language);
  // The plan's first goal is the most important one, so use it as the headline.
  const [outcome = word("ui/run.done"), ...alsoSeen] = run.goal.map(said);
  const costs = [story.downFor, word("ui/run-took", { took }), lag].filter((one) => one !== null).join(" ");
  const forChat = [
    `${assessment.name}${word("ui/colon")}${title(run)}`,
    outcome,
    costs,
    ...story.lines.map(({ atMs, text }) => `${clockTime(atMs, run.approvedAt, language, true)} ${text}`),
  ].join("\n");
  return (
    <>
      <section className="incident" data-level="ok" aria-label={word("ui/run.done")}>
        <IconCircleCheck size={22} color="var(--ok)" aria-hidden />
        <div>
          <h2>{outcome}</h2>
          <p>{costs}</p>
          {alsoSeen.length > 0 && <p className="dim small">{alsoSeen.join(word("ui/semicolon"))}</p>}
        </div>
        <div className="row">
          <Copy text={forChat} />
          <Button
            leftSection={<IconFileText size={16} aria-hidden />}
            onClick={() => void saveReport(run.clusterId, "html")}
          >
            {word("ui/save-report")}
          </Button>
        </div>
      </section>
      <div className="beside">
        <section className="card pad">
          <h2>{word("ui/what-happened")}</h2>
          <ul className="events timed">
            {story.lines.map(({ atMs, sign, text }) => (
              <li key={`${atMs} ${text}`}>
                <span className="dim">{clockTime(atMs, run.approvedAt, language, true)}</span>
                {sign}
                <span>{text}</span>
              </li>
            ))}
          </ul>
          <details>
            <summary className="link small">{word("ui/commands-with-answers")}</summary>
            <RunSteps steps={run.steps} nodes={assessment.nodes} />
          </details>
        </section>
        <LeftToDo
          run={run}
          assessment={assessment}
          isReadSince={assessment.takenAt >= (run.steps.at(-1)?.startedAt ?? 0)}
        />
      </div>
    </>
  );
}

/** Merges the outage events and the run's steps into a chronological timeline. */
function useStory(
  run: RunRecord,
  { clusterId }: Assessment,
): { readonly downFor: string | null; readonly lines: readonly StoryLine[] } {
  const { word, said, language } = useWords();
  const { title } = useActWords();
  // For a recent run, load only the last hour, which refreshes more often than the full day.
  const isRecent = useClock((now) => now - run.approvedAt < hourMs / 2);
  const past = usePast(clusterId, isRecent ? hourMs : dayMs);
  const outage = past === null ? null : findOutage(past, run);
  const cause = useCause(past, outage);
  const length = outage === null ? null : formatUnit(Math.max(1_000, outage.criticalMs), "duration", language);
  const unplanned = outage?.end === "over" ? "ui/critical-for" : "ui/critical-at-least";
  const lines: readonly (StoryLine | null)[] = [
    outage === null || outage.isPlanned
      ? null
      : {
          atMs: outage.fromMs,
          sign: <IconCircleX size={16} color="var(--critical)" aria-hidden />,
          text: cause ?? word("ui/became-critical"),
        },
    {
      atMs: run.approvedAt,
      sign: <IconUser size={16} aria-hidden />,
      text: `${word(run.isAutomatic === true ? "ui/story-automatic" : "ui/story-approved", { operator: run.operator, act: title(run) })}${
        run.reason === "" ? "" : `${word("ui/comma")}${run.reason}`
      }`,
    },
    ...toldSteps(run.steps).map((step): StoryLine | null =>
      step.endedAt === null || !["kept", "broken"].includes(step.state)
        ? null
        : {
            atMs: step.endedAt,
            sign:
              step.state === "kept" ? (
                <IconCheck size={16} color="var(--ok)" aria-hidden />
              ) : (
                <IconAlertTriangle size={16} color="var(--degraded)" aria-hidden />
              ),
            text: said(step.step.title),
          },
    ),
    run.endedAt === null
      ? null
      : {
          atMs: run.endedAt,
          sign: <IconCircleCheck size={16} color="var(--ok)" aria-hidden />,
          text: run.verdict === null ? word(`ui/run.${run.state}`) : said(run.verdict),
        },
  ];
  return {
    downFor: length === null ? null : word(outage?.isPlanned === true ? "ui/planned-for" : unplanned, { length }),
    lines: lines.filter((one) => one !== null).sort((one, other) => one.atMs - other.atMs),
  };
}

/** Describes the first critical finding of an outage. Returns null if none was recorded. */
function useCause(past: Past | null, outage: Stretch | null): string | null {
  const tell = useHappeningWords();
  if (past === null || outage === null) return null;
  const first = happeningsOf(past, []).find(
    (one) =>
      one.kind === "finding" &&
      one.finding.level === "critical" &&
      one.untilMs >= outage.fromMs &&
      one.fromMs <= outage.untilMs,
  );
  return first === undefined ? null : tell(first);
}

/**
 * Selects the steps for the timeline. For a long run, only irreversible and failed steps are included; the full list
 * appears below.
 */
function toldSteps(steps: readonly RunStep[]): readonly RunStep[] {
  const telling = steps.filter(({ step, state }) => state === "broken" || (step.changes && step.undo.kind === "none"));
  return steps.length > mostSteps && telling.length > 0 ? telling : steps;
}

/** A button that copies the run's summary as plain text. */
function Copy({ text }: { readonly text: string }): ReactElement {
  const { word } = useWords();
  const [isCopied, setCopied] = useState(false);
  const copy = async (): Promise<void> => {
    await navigator.clipboard.writeText(text);
    setCopied(true);
  };
  return (
    <Button variant="default" leftSection={<IconCopy size={16} aria-hidden />} onClick={() => void copy()}>
      {word(isCopied ? "ui/copied" : "ui/copy-for-chat")}
    </Button>
  );
}

/** Lists the findings that remain after a recovery, with their recommended actions. */
function LeftToDo({
  run,
  assessment,
  isReadSince,
}: {
  readonly run: RunRecord;
  readonly assessment: Assessment;
  readonly isReadSince: boolean;
}): ReactElement {
  const { word, said, has } = useWords();
  const { title } = useActWords();
  const { clusterId, findings, recoveries } = assessment;
  // Ignore findings from before the last step, because they include the problem that the run just fixed.
  const left = isReadSince ? worstFirst(findings) : [];
  // The next run requires this one to be acknowledged, so acknowledge it when the user chooses a follow-up action.
  const planNext = async (wanted: Wanted): Promise<void> => {
    if (run.needsAcknowledgement) {
      const note = word("ui/acknowledged-by-next", { act: title(wanted) });
      const acknowledged = await ask(request("recovery:acknowledge", { runId: run.runId, note }));
      if (acknowledged === null) return;
      keepRun(acknowledged);
    }
    go({ kind: "cluster", clusterId, page: "recovery", wanted });
  };
  return (
    <section className="card pad">
      <h2>{word("ui/left-to-do")}</h2>
      {left.length === 0 && <p className="dim">{word(isReadSince ? "ui/nothing-left" : "ui/loading")}</p>}
      <ul className="events">
        {left.slice(0, mostLeft).map((one) => {
          const [act] = actsFor(one, findings, recoveries).filter(({ objections }) => objections.length === 0);
          const wanted = act?.target == null ? null : { action: act.action, target: act.target };
          return (
            <li key={one.code + JSON.stringify(one.subject)}>
              <LevelSign level={one.level} />
              <span>
                {said(saidOf(one, has))}
                {wanted !== null && (
                  <Button
                    variant="default"
                    size="compact-sm"
                    display="block"
                    mt={4}
                    onClick={() => void planNext(wanted)}
                  >
                    {title(wanted)}…
                  </Button>
                )}
              </span>
            </li>
          );
        })}
      </ul>
    </section>
  );
}
