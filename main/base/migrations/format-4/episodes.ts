// Reads and rewrites the events that lack the verdict of their poll.
import { groupBy } from "../../../../contract/logic/lists";
import { historyEventSchema, intervalsOverlap } from "../../../../contract/model/history/event-history";
import type { RunRecord } from "../../../../contract/model/recovery";
import { stringifyRecord } from "../../files/storable-json";
import type { HistoryTables } from "../../store/history";
import { addEventTraits, isUnjudged, judgeEvents, type StoredEpisode } from "./judge-events";

const dayMs = 86_400_000;

interface EpisodeRow {
  readonly began: number;
  readonly key: string;
  readonly ended: number | null;
  readonly seen: number | null;
  readonly told: string;
}

export function judgeEpisodes(tables: HistoryTables, runs: readonly RunRecord[]): void {
  const clusters = tables.prepare("SELECT DISTINCT cluster FROM episode").all() as readonly { cluster: string }[];
  for (const { cluster } of clusters) {
    const own = runs.filter(({ clusterId }) => clusterId === cluster);
    tables.transact(() => judgeCluster(tables, cluster, own));
  }
}

/** The rules compare each event with every other, so they get one day at a time, with the days around it. */
function judgeCluster(tables: HistoryTables, cluster: string, runs: readonly RunRecord[]): void {
  const episodes = readEpisodes(tables, cluster);
  const update = tables.prepare(
    `UPDATE OR IGNORE episode SET began = ?, ended = iif(ended IS NULL, NULL, ?), told = ?
     WHERE cluster = ? AND began = ? AND key = ?`,
  );
  for (const day of groupBy(episodes.filter(isUnjudged), ({ fromMs }) => String(Math.floor(fromMs / dayMs)))) {
    const around = { fromMs: day[0].fromMs - dayMs, untilMs: day[0].fromMs + 2 * dayMs };
    const judge = judgeEvents(
      episodes.filter((one) => intervalsOverlap(one, around)),
      runs,
    );
    for (const stored of day) {
      const { fromMs, untilMs, told } = judge(stored);
      update.run(fromMs, untilMs, stringifyRecord(told), cluster, stored.fromMs, stored.key);
    }
  }
}

/** A garbled row stays as it is. */
function readEpisodes(tables: HistoryTables, cluster: string): readonly StoredEpisode[] {
  const rows = tables
    .prepare(
      `SELECT episode.began, key, ended, seen, told FROM episode
       LEFT JOIN watch ON watch.cluster = episode.cluster AND watch.began = episode.watch
       WHERE episode.cluster = ? AND key NOT LIKE 'log %' AND json_valid(told) ORDER BY episode.began`,
    )
    .all(cluster) as readonly EpisodeRow[];
  return rows.flatMap(({ began, key, ended, seen, told }): StoredEpisode[] => {
    const event = historyEventSchema.safeParse(JSON.parse(told)).data;
    if (event === undefined) return [];
    const untilMs = ended ?? Math.max(began, seen ?? began);
    const end = ended === null ? "unwatched" : "over";
    return [{ key, fromMs: began, untilMs, end, told: addEventTraits(event), stored: event }];
  });
}
