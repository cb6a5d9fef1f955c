import { type ReactElement } from "react";
import type { ClusterSummary } from "../../../contract/model/assessment";
import { formatUnit } from "../../../contract/i18n/format";
import { useWords } from "../../i18n/words";
import { LevelSign } from "../../components/level-sign";
import { At } from "../../components/time";
import { useAllDays, useDaysOf } from "../../state/days";
import { useLookedAt } from "../../state/looked";
import { go, lookAt } from "../../state/store";
import { troublesSince } from "./troubles-model";
import { useExactDays } from "./use-exact-days";

const most = 8;

/** Lists the problems that occurred since the user's last visit, for example at the start of a shift. */
export function SinceLooked({ fleet }: { readonly fleet: readonly ClusterSummary[] }): ReactElement | null {
  const { word, language } = useWords();
  const days = useAllDays();
  const lookedAt = useLookedAt(({ atMs }) => atMs);
  useDaysOf(fleet.map(({ clusterId }) => clusterId));
  const rounded = lookedAt === null ? [] : troublesSince(fleet, days, lookedAt).slice(0, most);
  const exact = useExactDays(
    rounded.map(({ cluster }) => cluster.clusterId),
    days,
  );
  if (lookedAt === null) return null;
  // Hide brief "unknown" spans, which occur while a critical finding waits for a second poll to confirm it.
  const troubles = troublesSince(fleet, { ...days, ...exact }, lookedAt).filter(
    ({ span, end }) => span.level !== "unknown" || end !== "changed" || span.untilMs - span.fromMs >= 10_000,
  );
  const isRead = fleet.every(({ clusterId }) => clusterId in days);
  return (
    <section className="card pad">
      <div className="row between">
        <h2>{word("ui/since-looked")}</h2>
        <button
          type="button"
          className="plain-button link small"
          title={word("ui/look-back.hint")}
          onClick={() => go({ kind: "fleet", atMs: lookedAt })}
        >
          <At atMs={lookedAt} />
        </button>
      </div>
      {troubles.length === 0 && <p className="dim">{word(isRead ? "ui/since-looked-nothing" : "ui/loading")}</p>}
      <ul className="events timed">
        {troubles.slice(0, most).map(({ cluster, span, end }) => (
          <li key={`${cluster.clusterId} ${span.fromMs}`}>
            <button
              type="button"
              className="plain-button link"
              title={word("ui/look-back.hint")}
              onClick={() => lookAt(cluster.clusterId, span.fromMs)}
            >
              <At atMs={span.fromMs} />
            </button>
            <LevelSign level={span.level} />
            <span>
              <button
                type="button"
                className="plain-button strong"
                onClick={() => go({ kind: "cluster", clusterId: cluster.clusterId, page: "overview" })}
              >
                {cluster.name}
              </button>{" "}
              {word(`ui/since-looked.${end}`, {
                level: `ui/level.${span.level}`,
                age: formatUnit(Math.max(1_000, span.untilMs - span.fromMs), "duration", language),
              })}
            </span>
          </li>
        ))}
      </ul>
      {troubles.length > most && (
        <p className="dim small">{word("ui/import.more", { count: troubles.length - most })}</p>
      )}
    </section>
  );
}
