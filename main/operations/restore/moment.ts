// Finds the backup and the stopping point for a moment, and refuses one that cannot be reached, before anything is copied.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { restoreReach } from "../../../contract/logic/restore";
import type { Backup } from "../../../contract/model/backups";
import type { DoubtFacts } from "../../../contract/model/message-facts";
import type { RestoreMoment } from "../../../contract/model/restore";
import { findDoubtfulCommit, type DoubtfulCommit } from "./binary-log";
import { findLiveLog, findReplicaFile, listBackupSet, listRestorable } from "./choose";
import { catchRefusal, Question, Refusal, type KnownSource } from "./deps";
import { findMistake } from "./find-mistake";
import { identifyTable, listLossMarkers, unquote, type LostTable } from "./lost-table";
import { readProductionCatalog } from "./production-tables";
import {
  explainLogEnd,
  findLastCommitMs,
  getFormat,
  NotInLog,
  requireBackup,
  searchLog,
  type RestoreTarget,
  type Search,
} from "./search";

export async function findTarget(search: Search, moment: RestoreMoment): Promise<RestoreTarget> {
  const { deps, known } = search;
  if (moment.kind === "before") {
    const production = await catchRefusal(() => readProductionCatalog(deps, known.reference));
    const markers = await listLossMarkers(deps, known.cluster);
    const lost = identifyTable(moment, markers, production instanceof Refusal ? null : production);
    return replayOrLoad(
      search,
      () => findMistake(search, lost, moment.sinceMs),
      () => chooseDumpBefore(known, lost),
    );
  }
  const table = unquote(moment.table ?? "");
  if (moment.kind === "latest") return chooseLatest(search, table);
  const { atMs } = moment;
  if (atMs > deps.clock.nowMs()) throw new Refusal(createMessage("restore/future", { atMs }));
  const backup = requireBackup(known, atMs);
  return replayOrLoad(
    search,
    () => reachTime(search, backup, atMs, table),
    () => takeAsItIs(known, backup, table),
  );
}

/** The dumps of one run have a position each, so only one of them can be rolled forward. */
function explainUnreplayable(known: KnownSource): Message | null {
  return listBackupSet(known, requireBackup(known)).length > 1 ? createMessage("restore/several-dumps") : null;
}

/** A MySQL dump that cannot be rolled forward is restored as it is, with the reason. */
async function replayOrLoad(
  { known }: Search,
  replay: () => Promise<RestoreTarget>,
  load: () => RestoreTarget,
): Promise<RestoreTarget> {
  if (restoreReach[known.source.tool] === "log") return replay();
  if (known.dialect !== "mysql") return load();
  const obstacle = explainUnreplayable(known);
  const target = obstacle === null ? await catchRefusal(replay) : new Refusal(obstacle);
  if (!(target instanceof Refusal)) return target;
  const defects = target instanceof NotInLog ? target.gaps : target.reasons;
  if (target instanceof Question || defects.length === 0) throw target;
  const loaded = load();
  return { ...loaded, notes: [...defects, ...loaded.notes] };
}

/** The data of several dumps is as old as the first. */
export function findDataTimeMs(known: KnownSource, backup: Backup): number {
  if (known.source.tool !== "dump") return backup.dataAt ?? backup.at;
  return Math.min(...listBackupSet(known, backup).map(({ at, dataAt = at }) => dataAt));
}

function takeAsItIs(known: KnownSource, backup: Backup, table: string): RestoreTarget {
  const title = createMessage("restore/title.backup", { atMs: findDataTimeMs(known, backup) });
  return { backup, table, title, extent: "backup", settings: { follows_logs: "" }, notes: [] };
}

/** The logs have the mistake too, so a dump is rolled forward to their end only for a rebuild, or if its source names an archive of them. */
function replaysToEnd({ known, placement }: Search): boolean {
  const { source, dialect } = known;
  if (dialect !== "mysql") return restoreReach[source.tool] === "log";
  const hasLogs = Boolean(source.binaryLogs) || placement.isForRebuild === true;
  if (source.tool === "dump") return hasLogs && explainUnreplayable(known) === null;
  return Boolean(source.binaryLogs || findLiveLog(known, placement) || findReplicaFile(known, placement));
}

function chooseLatest(search: Search, table: string): RestoreTarget {
  const { known } = search;
  const backup = requireBackup(known);
  if (!replaysToEnd(search)) return takeAsItIs(known, backup, table);
  const missing = backup.wal?.missing;
  const title = createMessage("restore/title.latest", { atMs: findDataTimeMs(known, backup) });
  const notes = missing ? [createMessage("restore/gap", { missing })] : [];
  return { backup, table, title, notes, extent: "latest", settings: {} };
}

/** Without a log, only a marker can show that a dump is older than the loss. */
function chooseDumpBefore(known: KnownSource, { name, markers, chosenMarker }: LostTable): RestoreTarget {
  const marker = chosenMarker ?? markers[0];
  const table = marker !== undefined && markers.every((one) => one.table === marker.table) ? marker.table : name;
  const certain = marker && listRestorable(known, marker.sinceMs)[0];
  const target = takeAsItIs(known, certain ?? requireBackup(known, marker?.atMs), table);
  if (certain !== undefined) return target;
  return { ...target, mayFollowLoss: true, notes: [createMessage("restore/dump-unplaced", { table })] };
}

async function reachTime(search: Search, backup: Backup, atMs: number, table: string): Promise<RestoreTarget> {
  const records = await searchLog(search, backup, { fromMs: atMs, untilMs: atMs }, null);
  const ending = explainLogEnd(search, records, backup);
  if (ending !== undefined) throw new NotInLog(createMessage("restore/unreachable", { atMs }), ending);
  const target: RestoreTarget = {
    backup,
    table,
    extent: "moment",
    settings: getFormat(search.known).stopAtTime(records, backup, atMs),
    title: createMessage("restore/title.time", { atMs }),
    notes: [createMessage("restore/last-commit", { atMs: findLastCommitMs(records, backup) })],
  };
  return settleDoubt(target, findDoubtfulCommit(records), search.transaction, atMs);
}

/** The answer that keeps a doubtful transaction in the copy. */
const keepAll = "none";

/** Only the user can know whether a statement that the log has no end for was still running at the time. */
function settleDoubt(
  target: RestoreTarget,
  doubt: DoubtfulCommit | undefined,
  chosen: string | undefined,
  atMs: number,
): RestoreTarget {
  if (doubt === undefined && (chosen ?? keepAll) === keepAll) return target;
  if (doubt === undefined) throw new Question(createMessage("restore/doubt.none", { transaction: chosen ?? "", atMs }));
  const facts = { ...doubt, atMs };
  if (chosen === keepAll) return { ...target, notes: [createMessage("restore/doubt.kept", facts)] };
  if (chosen === doubt.transaction) {
    const settings = { ...target.settings, stop_gtid: chosen };
    return { ...target, settings, title: createMessage("restore/title.before-doubt", facts), notes: [] };
  }
  throw new Question(
    createMessage("restore/doubt", facts),
    createMessage("restore/doubt.leave", { transaction: doubt.transaction } satisfies DoubtFacts),
    createMessage("restore/doubt.keep", { transaction: keepAll } satisfies DoubtFacts),
  );
}
