import { useEffect, useState, type ReactElement } from "react";
import type { EventHistory } from "../../../contract/model/history/event-history";
import type { Message } from "../../../contract/i18n/message";
import type { LeaderChangeEvent } from "../../../contract/logic/timeline";
import { escapeInvisibleChars } from "../../../contract/logic/escape-invisible";
import { explainTakeover, maxLogWriteDelayMs } from "../../../contract/logic/explain-takeover";
import { request } from "../../api";
import { useEventText } from "../../i18n/event-text";
import { useTranslator } from "../../i18n/translator";
import { Timestamp } from "../../components/time";
import { useStore } from "../../state/store";

const maxLines = 2_000;
const lookbackMs = 2 * 3_600_000;

interface FailoverCauseProps {
  readonly clusterId: string;
  readonly takeover: LeaderChangeEvent;
}

/**
 * Explains a failover: the previous leader, the first sign of failure, the new leader, and the time without a leader.
 */
export function FailoverCause({ clusterId, takeover }: FailoverCauseProps): ReactElement {
  const { t, translateMessage } = useTranslator();
  const describeEvent = useEventText();
  const runs = Object.values(useStore((state) => state.runs)).filter((run) => run.clusterId === clusterId);
  const { fromMs, member, before, unwatchedFromMs } = takeover;
  const read = useFailoverEvents(clusterId, (unwatchedFromMs ?? fromMs) - lookbackMs, fromMs);
  if (read === null) return <p className="dim">{t("ui/loading")}</p>;
  const { steps, noticed, isFromHere } = explainTakeover(takeover, read, runs);
  const gap = before?.gapMs ?? 0;
  const rows = [
    ["ui/why.led", before?.member ?? t("ui/missing"), before === null ? null : fromMs - gap],
    ["ui/why.noticed", noticed === null ? t("ui/why.no-line") : describeEvent(noticed), noticed?.fromMs ?? null],
    ["ui/why.took-over", t(isFromHere ? "ui/why.from-here" : "ui/why.not-from-here", { member }), fromMs],
    [
      "ui/why.gap",
      t(before === null ? "ui/missing" : gap < 1_000 ? "ui/why.gap-unseen" : "ui/why.gap-seen", { gap }),
      null,
    ],
  ] as const;
  return (
    <section className="card pad why" aria-label={t("ui/why.title")}>
      {unwatchedFromMs !== undefined && (
        <p className="dim">
          {t("ui/why.unwatched")} <Timestamp atMs={unwatchedFromMs} /> – <Timestamp atMs={fromMs} />
        </p>
      )}
      <ul className="events named">
        {rows.map(([code, text, atMs]) => (
          <li key={code}>
            <span className="strong">{t(code)}</span>
            <span>
              {text} <span className="dim">{atMs !== null && <Timestamp atMs={atMs} withSeconds />}</span>
            </span>
          </li>
        ))}
        {steps.map((one) => (
          <li key={`${one.fromMs} ${describeEvent(one)}`}>
            <span className="dim">
              <Timestamp atMs={one.fromMs} withSeconds />
            </span>
            <div>
              {describeEvent(one)}
              {one.kind === "log" && <p className="dim small">{escapeInvisibleChars(one.text)}</p>}
            </div>
          </li>
        ))}
      </ul>
      {read.problems.length > 0 && <p className="dim small">{read.problems.map(translateMessage).join(" ")}</p>}
    </section>
  );
}

interface FailoverEvents extends Pick<EventHistory, "episodes"> {
  readonly problems: readonly Message[];
}

/**
 * Loads the events around a failover. The logs are read first, because reading them adds recognised log lines to the
 * event history.
 */
function useFailoverEvents(clusterId: string, fromMs: number, atMs: number): FailoverEvents | null {
  const [read, setRead] = useState<FailoverEvents | null>(null);
  useEffect(() => {
    let isCancelled = false;
    void request("logs:read", { clusterId, mostLines: maxLines, atMs }).then(async (logs) => {
      const history = await request("past:read", { clusterId, fromMs, untilMs: atMs + maxLogWriteDelayMs });
      const unreadableReasons = logs.ok ? logs.value.sources.flatMap(({ reason }) => reason ?? []) : [logs.sentence];
      if (isCancelled) return;
      setRead(
        history.ok
          ? { episodes: history.value.episodes, problems: unreadableReasons }
          : { episodes: [], problems: [history.sentence] },
      );
    });
    return () => {
      isCancelled = true;
    };
  }, [clusterId, fromMs, atMs]);
  return read;
}
