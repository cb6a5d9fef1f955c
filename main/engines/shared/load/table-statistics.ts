// Looks at the tables of a statement that has become slower without becoming more frequent. Engines only read the figures.
import { readFacts } from "../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { getBareTableName, listStatementWords, rankBy } from "../../../../contract/logic/activity";
import type { SlownessFacts, SlowerWorkFacts } from "../../../../contract/model/finding-facts";
import type { Finding } from "../../../../contract/model/health";
import type { Part } from "../../../../contract/model/parts";
import type { LoadReader } from "../../api/load-reader";
import type { Check, InvestigatedServer } from "../../api/investigation";
import type { PartsReader } from "../../api/totals";
import { createCause, selectSubject } from "../investigate/causes";

export interface TableStatistics {
  /** With its database. */
  readonly name: string;
  readonly liveRows: number;
  /** Null if the server does not count them by table. */
  readonly deadRows: number | null;
  /** The rows that have changed since the planner's statistics were taken. */
  readonly changedRows: number;
  /** Null if they never were. */
  readonly ageMs: number | null;
  /** The statement that takes them again. */
  readonly command: string;
}

type Statistics = Promise<readonly TableStatistics[] | Message>;

/** Reads the tables whose lower-case names are among `words`, which hold only letters, digits, `_` and `$`. */
export type StatisticsReader<S> = (
  snapshot: S,
  member: string,
  words: readonly string[],
  read: LoadReader["read"],
) => Statistics;

const maxTables = 3;
const minChangedRows = 1_000;
/** A server refreshes the statistics by itself at a tenth. Less matters only if it came at once, as an import does. */
const minChangedShare = { steady: 0.2, sudden: 0.01 };

const statisticsByFinding = new WeakMap<Finding, Statistics>();

/** The cause and the parts of a finding share one reading. Returns null if the finding blames no statement. */
function readOnce<S>(
  reader: StatisticsReader<S>,
  { finding, snapshot }: { readonly finding: Finding; readonly snapshot: S },
  { member }: InvestigatedServer,
  read: LoadReader["read"],
): Statistics | null {
  const { statement, likelyCause } = readFacts<SlownessFacts & SlowerWorkFacts>(finding.facts);
  const isSlower = likelyCause === "assess/cause.slower-work" || likelyCause === "assess/cause.full-scans";
  const words = isSlower && typeof statement === "string" ? listStatementWords(statement) : [];
  if (words.length === 0) return null;
  const statistics = statisticsByFinding.get(finding) ?? reader(snapshot, member, words, read);
  statisticsByFinding.set(finding, statistics);
  return statistics;
}

/** Lists every table of the statement, also one without changes. */
export function createStatisticsReader<S>(reader: StatisticsReader<S>): PartsReader<S> {
  return async (inquiry) => {
    const tables = await readOnce(reader, inquiry, inquiry.server, inquiry.read);
    if (tables === null) return [];
    const title = createMessage("parts/statistics");
    if ("code" in tables) return [{ title, reason: tables }];
    const parts = rankBy(tables, ({ changedRows }) => changedRows).slice(0, maxTables);
    return [{ title, unit: "count", total: null, parts: parts.map(describeTable) }];
  };
}

function describeTable({ name, changedRows, liveRows, deadRows, ageMs }: TableStatistics): Part {
  const note = createMessage("parts/note.statistics", {
    liveRows,
    ...(deadRows === null ? { dead: "parts/dead.uncounted" } : { dead: "parts/dead.counted", deadRows }),
    ...(ageMs === null ? { age: "parts/statistics.never" } : { age: "parts/statistics.age", ageMs }),
  });
  return { name, amount: changedRows, note };
}

/** Only a plan could prove it. A missing index explains full scans just as well, so those get only the figures. */
export function checkStatistics<S>(reader: StatisticsReader<S>): Check<S> {
  return async (inquiry) => {
    const { likelyCause, writtenTables = "" } = readFacts<SlownessFacts & SlowerWorkFacts>(inquiry.finding.facts);
    const [server] = selectSubject(inquiry);
    if (server === undefined || likelyCause !== "assess/cause.slower-work") return {};
    const tables = await readOnce(reader, inquiry, server, (probe) => inquiry.read(server.node, probe));
    if (tables === null || "code" in tables) return {};
    const stale = listStaleTables(tables, writtenTables.split(" "));
    if (stale.length === 0) return {};
    const commands = stale.map(({ command }) => ({ node: server.node, place: "client" as const, text: command }));
    const facts = { tables: stale.map(({ name }) => name).join(", ") };
    return { causes: [createCause("parts/cause.stale-statistics", facts, { certainty: "likely", commands })] };
  };
}

export function listStaleTables(
  tables: readonly TableStatistics[],
  steadilyWritten: readonly string[],
): readonly TableStatistics[] {
  const stale = tables.filter(({ name, changedRows, liveRows }) => {
    const minShare = minChangedShare[steadilyWritten.includes(getBareTableName(name)) ? "steady" : "sudden"];
    return changedRows >= Math.max(minChangedRows, minShare * liveRows);
  });
  return rankBy(stale, ({ changedRows }) => changedRows).slice(0, maxTables);
}
