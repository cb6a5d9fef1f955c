// Finds in the log the mistake that cost a table its rows, and the backup before it. It asks if several fit.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { removeDuplicates } from "../../../contract/logic/lists";
import type { Backup } from "../../../contract/model/backups";
import { listRestorable } from "./choose";
import { catchRefusal, Question, Refusal } from "./deps";
import { describeLoss, type Loss, type SearchPeriod } from "./losses";
import type { LostTable } from "./lost-table";
import { joinSeries, listFittingLosses, listMistakes, markerSlackMs } from "./mistakes";
import { seriesGapMs } from "./program";
import {
  explainLogEnd,
  getFormat,
  NotInLog,
  requireBackup,
  searchLog,
  type RestoreTarget,
  type Search,
} from "./search";

const maxListedLosses = 8;
/** How far back each further search looks for the start of a series. */
const seriesLookbackMs = 6 * 3_600_000;

interface Finding {
  readonly backup: Backup;
  readonly loss: Loss;
  /** The earliest time at which the search could have seen a loss. */
  readonly searchedFromMs: number;
}

/** Without a period from the user, the markers since the newest backup spare the search of a long log. */
function choosePeriod(
  { known }: Search,
  { chosenMarker, markers }: LostTable,
  sinceMs: number | undefined,
): SearchPeriod {
  const marker = chosenMarker ?? markers.findLast(({ atMs }) => atMs > requireBackup(known).at);
  return {
    fromMs: sinceMs ?? (marker && marker.sinceMs - markerSlackMs),
    untilMs: chosenMarker && chosenMarker.atMs + markerSlackMs,
  };
}

/** The transaction that the user has chosen begins its series. */
function listCandidates(runs: readonly Loss[], table: LostTable, transaction: string | undefined): readonly Loss[] {
  if (transaction === undefined) return listFittingLosses(joinSeries(runs), table);
  const first = runs.find((one) => one.transaction === transaction);
  if (first === undefined) return [];
  const later = joinSeries(runs.filter(({ place }) => place >= first.place));
  return [later.find((one) => one.transaction === transaction) ?? first];
}

/** Searches the log after each backup in turn, newest first, so that the copy replays as little as possible. */
export async function findMistake(
  search: Search,
  table: LostTable,
  sinceMs: number | undefined,
): Promise<RestoreTarget> {
  const { known, transaction } = search;
  const { fromMs, untilMs: lastMs } = choosePeriod(search, table, sinceMs);
  let untilMs = lastMs;
  let searchedFromMs = requireBackup(known, untilMs).at;
  const seen: Loss[] = [];
  const endings: Message[] = [];
  for (const [index, backup] of listRestorable(known, untilMs).entries()) {
    const records = await catchRefusal(() => searchLog(search, backup, { fromMs, untilMs }, table));
    if (records instanceof Refusal && index === 0) throw records;
    if (records instanceof Refusal) {
      endings.push(records.sentence);
      break;
    }
    const ending = explainLogEnd(search, records, backup);
    if (ending !== undefined && !endings.some(({ code }) => code === ending.code)) endings.push(ending);
    const runs = getFormat(known).listLosses(records, backup, table);
    const [loss, ...rivals] = listCandidates(runs, table, transaction);
    searchedFromMs = Math.max(backup.dataAt ?? backup.at, fromMs ?? 0);
    if (loss !== undefined && rivals.length > 0)
      throw new Question(
        createMessage("restore/several", { table: table.name }),
        ...listChoices([loss, ...rivals]),
        ...endings,
      );
    if (loss !== undefined) {
      const found = { backup, loss, searchedFromMs };
      const isUsersStart = sinceMs !== undefined || transaction !== undefined;
      const whole = isUsersStart ? found : await findSeriesStart(search, table, found);
      return buildTarget(whole, listOtherLosses(joinSeries(runs), loss, table), endings);
    }
    seen.push(...joinSeries(runs));
    if (backup.at < (fromMs ?? 0)) break;
    untilMs = backup.at + markerSlackMs;
  }
  const code = transaction === undefined ? "restore/not-found" : "restore/transaction-unknown";
  const notFound = createMessage(code, { table: table.name, transaction: transaction ?? "", atMs: searchedFromMs });
  throw new NotInLog(notFound, ...endings, ...listChoices(rankUnlikely(seen)));
}

function mayBeginEarlier({ loss, searchedFromMs }: Finding): boolean {
  return loss.kind === "rows" && loss.atMs - searchedFromMs < seriesGapMs;
}

/** A series that begins where the search did may have begun before, even before the backup. */
async function findSeriesStart(search: Search, table: LostTable, found: Finding): Promise<Finding> {
  if (!mayBeginEarlier(found)) return found;
  const { known } = search;
  const { loss } = found;
  const backup = listRestorable(known, loss.atMs - seriesGapMs)[0] ?? listRestorable(known).at(-1) ?? found.backup;
  const fromMs = loss.atMs - seriesLookbackMs;
  const searchedFromMs = Math.max(backup.dataAt ?? backup.at, fromMs);
  if (searchedFromMs >= found.searchedFromMs) return found;
  const period = { fromMs, untilMs: loss.untilMs + 1_000 };
  const records = await catchRefusal(() => searchLog(search, backup, period, table));
  // The plan says that the series may have begun earlier.
  if (records instanceof Refusal) return found;
  const whole = joinSeries(getFormat(known).listLosses(records, backup, table)).find(
    (one) => one.table === loss.table && one.untilMs === loss.untilMs && one.rowCount >= loss.rowCount,
  );
  if (whole === undefined) return found;
  if (whole.transaction === loss.transaction) return { ...found, searchedFromMs };
  return findSeriesStart(search, table, { backup, loss: whole, searchedFromMs });
}

/** The largest come first, then single statements, then the latest. The searches overlap, so some were seen twice. */
function rankUnlikely(losses: readonly Loss[]): readonly Loss[] {
  return [...new Map(losses.map((one) => [one.transaction, one])).values()].sort(
    (one, other) =>
      other.rowCount - one.rowCount || one.transactionCount - other.transactionCount || other.atMs - one.atMs,
  );
}

function listOtherLosses(losses: readonly Loss[], chosen: Loss, table: LostTable): readonly Loss[] {
  const databases = losses.filter(({ kind }) => kind === "database" && !table.name.includes("."));
  return [...listMistakes(losses, table), ...databases].filter(
    (one) =>
      one.transaction !== chosen.transaction &&
      (one.place < chosen.place || one.atMs > chosen.untilMs || one.kind !== "rows"),
  );
}

function listChoices(losses: readonly Loss[]): readonly Message[] {
  const choices = losses.slice(0, maxListedLosses).map((one) => describeLoss("restore/other-loss", one));
  const count = losses.length - choices.length;
  return count === 0 ? choices : [...choices, createMessage("restore/more-losses", { count })];
}

function buildTarget(found: Finding, others: readonly Loss[], endings: readonly Message[]): RestoreTarget {
  const { backup, loss } = found;
  const isDrop = loss.kind === "drop" || loss.kind === "unnamed" || loss.kind === "database";
  const isDelete = !isDrop && loss.kind !== "truncate";
  const isCut = mayBeginEarlier(found) && loss.transactionCount > 1 && isBatchDue(found);
  return {
    backup,
    table: loss.table,
    extent: "moment",
    settings: { ...loss.stop, ...loss.taken, is_drop: Number(isDrop), follows_cascades: isDelete ? "yes" : "" },
    title: describeLoss("restore/title.before", loss),
    notes: removeDuplicates([
      ...(isCut ? [createMessage("restore/series-cut", { atMs: found.searchedFromMs })] : []),
      ...listChoices(others),
      ...endings,
    ]),
  };
}

/** Returns true if, at the pace of the series, a batch would have come just before the search began. */
function isBatchDue({ loss, searchedFromMs }: Finding): boolean {
  const intervalMs = (loss.untilMs - loss.atMs) / (loss.transactionCount - 1);
  return loss.atMs - searchedFromMs <= 2 * intervalMs + 1_000;
}
