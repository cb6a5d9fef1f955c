import { type ReactElement } from "react";
import type { ClusterSummary } from "../../../contract/assessment";
import { useWords } from "../../i18n/words";
import { LevelSign } from "../../parts/level-sign";
import { At } from "../../parts/time";
import { briefAge } from "../../parts/time-model";
import { useAllDays, useDaysOf } from "../../state/days";
import { useLookedAt } from "../../state/looked";
import { go, lookAt } from "../../state/store";
import { troublesSince } from "./troubles-model";

const most = 8;

/** What went wrong while nobody was here: the start of a shift. */
export function SinceLooked({ fleet }: { readonly fleet: readonly ClusterSummary[] }): ReactElement | null {
  const { word, language } = useWords();
  const days = useAllDays();
  const lookedAt = useLookedAt(({ atMs }) => atMs);
  useDaysOf(fleet.map(({ clusterId }) => clusterId));
  if (lookedAt === null) return null;
  const troubles = troublesSince(fleet, days, lookedAt);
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
                age: briefAge(span.untilMs - span.fromMs, language),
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
