import { useEffect, useState, type ReactElement } from "react";
import type { Past } from "../../../contract/model/past";
import type { Sentence } from "../../../contract/i18n/message";
import type { Takeover } from "../../../contract/logic/story";
import { visible } from "../../../contract/logic/visible";
import { whyTakeover, writtenWithinMs } from "../../../contract/logic/why-takeover";
import { request } from "../../api";
import { useHappeningWords } from "../../i18n/happening-words";
import { useWords } from "../../i18n/words";
import { At } from "../../components/time";
import { useStore } from "../../state/store";

const mostLines = 2_000;
const backMs = 2 * 3_600_000;

interface WhyProps {
  readonly clusterId: string;
  readonly takeover: Takeover;
}

/**
 * Explains a failover: the previous leader, the first sign of failure, the new leader, and the time without a leader.
 */
export function Why({ clusterId, takeover }: WhyProps): ReactElement {
  const { word, said } = useWords();
  const tell = useHappeningWords();
  const runs = Object.values(useStore((state) => state.runs)).filter((run) => run.clusterId === clusterId);
  const { fromMs, member, before, unwatchedFromMs } = takeover;
  const read = useWithLogs(clusterId, (unwatchedFromMs ?? fromMs) - backMs, fromMs);
  if (read === null) return <p className="dim">{word("ui/loading")}</p>;
  const { steps, noticed, isFromHere } = whyTakeover(takeover, read, runs);
  const gap = before?.gapMs ?? 0;
  const rows = [
    ["ui/why.led", before?.member ?? word("ui/missing"), before === null ? null : fromMs - gap],
    ["ui/why.noticed", noticed === null ? word("ui/why.no-line") : tell(noticed), noticed?.fromMs ?? null],
    ["ui/why.took-over", word(isFromHere ? "ui/why.from-here" : "ui/why.not-from-here", { member }), fromMs],
    [
      "ui/why.gap",
      word(before === null ? "ui/missing" : gap < 1_000 ? "ui/why.gap-unseen" : "ui/why.gap-seen", { gap }),
      null,
    ],
  ] as const;
  return (
    <section className="card pad why" aria-label={word("ui/why.title")}>
      {unwatchedFromMs !== undefined && (
        <p className="dim">
          {word("ui/why.unwatched")} <At atMs={unwatchedFromMs} /> – <At atMs={fromMs} />
        </p>
      )}
      <ul className="events named">
        {rows.map(([code, text, atMs]) => (
          <li key={code}>
            <span className="strong">{word(code)}</span>
            <span>
              {text} <span className="dim">{atMs !== null && <At atMs={atMs} withSeconds />}</span>
            </span>
          </li>
        ))}
        {steps.map((one) => (
          <li key={`${one.fromMs} ${tell(one)}`}>
            <span className="dim">
              <At atMs={one.fromMs} withSeconds />
            </span>
            <div>
              {tell(one)}
              {one.kind === "log" && <p className="dim small">{visible(one.text)}</p>}
            </div>
          </li>
        ))}
      </ul>
      {read.problems.length > 0 && <p className="dim small">{read.problems.map(said).join(" ")}</p>}
    </section>
  );
}

interface Read extends Pick<Past, "episodes"> {
  readonly problems: readonly Sentence[];
}

/**
 * Loads the events around a failover. The logs are read first, because reading them adds recognised log lines to the
 * event history.
 */
function useWithLogs(clusterId: string, fromMs: number, atMs: number): Read | null {
  const [read, setRead] = useState<Read | null>(null);
  useEffect(() => {
    let isGone = false;
    void request("logs:read", { clusterId, mostLines, atMs }).then(async (logs) => {
      const past = await request("past:read", { clusterId, fromMs, untilMs: atMs + writtenWithinMs });
      const unread = logs.ok ? logs.value.sources.flatMap(({ reason }) => reason ?? []) : [logs.sentence];
      if (isGone) return;
      setRead(
        past.ok ? { episodes: past.value.episodes, problems: unread } : { episodes: [], problems: [past.sentence] },
      );
    });
    return () => {
      isGone = true;
    };
  }, [clusterId, fromMs, atMs]);
  return read;
}
