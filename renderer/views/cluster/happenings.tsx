import { IconCrown, IconFileText, IconUser } from "@tabler/icons-react";
import { useState, type ReactElement } from "react";
import { formatUnit } from "../../../contract/i18n/format";
import type { Happening, Takeover } from "../../../contract/logic/story";
import { useHappeningWords } from "../../i18n/happening-words";
import { useWords } from "../../i18n/words";
import { LevelSign } from "../../components/level-sign";
import { At, useBriefAge } from "../../components/time";
import { Why } from "./why";

const fewest = 6;

interface HappeningsProps {
  readonly clusterId: string;
  readonly all: readonly Happening[];
  /** Opens the cluster's state at the given time. */
  readonly show: (atMs: number) => void;
  readonly showLogs: (atMs: number) => void;
}

/** Lists a cluster's events, newest first. */
export function Happenings({ clusterId, all, show, showLogs }: HappeningsProps): ReactElement | null {
  const { word } = useWords();
  const tell = useHappeningWords();
  const [isWhole, setWhole] = useState(false);
  if (all.length === 0) return <p className="dim small">{word("ui/happened-nothing")}</p>;
  const newest = all.toReversed();
  // Always show the latest leader change, which the events that follow a failover would otherwise push out of the
  // collapsed list.
  const lastTakeover = newest.find(({ kind }) => kind === "leads");
  const few = newest.filter((one, at) => at < fewest || one === lastTakeover);
  const shown = isWhole ? newest : few;
  return (
    <>
      <ul className="events timed" aria-label={word("ui/what-happened")}>
        {shown.map((one) => (
          <li key={`${one.fromMs} ${one.kind} ${tell(one)}`}>
            <button type="button" className="plain-button link" onClick={() => show(one.fromMs)}>
              <At atMs={one.fromMs} />
            </button>
            <Sign happening={one} />
            <div>
              {tell(one)} {one.kind === "finding" && <Course {...one} />}{" "}
              <button
                type="button"
                className="plain-button link small"
                aria-label={word("ui/log-of", { what: tell(one) })}
                onClick={() => showLogs(one.fromMs)}
              >
                {word("ui/log")}
              </button>{" "}
              {one.kind === "leads" && <AskWhy clusterId={clusterId} takeover={one} />}
            </div>
          </li>
        ))}
      </ul>
      {all.length > few.length && (
        <button type="button" className="plain-button link small" onClick={() => setWhole(!isWhole)}>
          {isWhole ? word("ui/happened-fewer") : word("ui/happened-more", { count: all.length - few.length })}
        </button>
      )}
    </>
  );
}

function AskWhy(asked: { readonly clusterId: string; readonly takeover: Takeover }): ReactElement {
  const { word } = useWords();
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button
        type="button"
        className="plain-button link small"
        style={{ marginLeft: 6 }}
        aria-expanded={isOpen}
        onClick={() => setOpen(!isOpen)}
      >
        {word("ui/why")}
      </button>
      {isOpen && <Why {...asked} />}
    </>
  );
}

function Sign({ happening }: { readonly happening: Happening }): ReactElement {
  if (happening.kind === "finding") return <LevelSign level={happening.finding.level} />;
  if (happening.kind === "log") return <IconFileText size={16} aria-hidden />;
  return happening.kind === "run" ? <IconUser size={16} aria-hidden /> : <IconCrown size={16} aria-hidden />;
}

/** Shows how long a finding lasted. It is described as finished only if its end was observed. */
function Course({ fromMs, untilMs, end, times }: Extract<Happening, { kind: "finding" }>): ReactElement {
  const { word, language } = useWords();
  // An ongoing finding shows the same live age as the incident card.
  const age = useBriefAge(fromMs);
  const length = end === "lasts" ? age : formatUnit(Math.max(1_000, untilMs - fromMs), "duration", language);
  return (
    <span className="dim">
      {word(`ui/happened.${end}`, { length })}
      {times > 1 && `${word("ui/comma")}${word("ui/happened-times", { times })}`}
    </span>
  );
}
