// Turns the records that a copy has written on its host into its state.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { formatNameList } from "../../../contract/logic/verdicts";
import { restorePhases, type BackupCopy } from "../../../contract/model/restore";
import { getSegmentStartBytes } from "../../monitor/backups/wal-chain";
import { lacksTransactions } from "./binary-log";
import { listCommands } from "./copy-commands";
import { checkTables, createNote, listCopyTables, type Check } from "./copy-tables";
import { findProblem, type CopyProblem } from "./problems";
import { formatTableName } from "./production-tables";
import { findRecord, listRecords, type Records } from "./records";
import type { Expectation, ProductionRows } from "./store";

/** A test that this calls passed has yet to be compared with production. */
export function judgeCopy(
  before: BackupCopy,
  expected: Expectation,
  records: Records,
  production: ProductionRows | null,
): BackupCopy {
  const copy = { ...before, ...readProgress(records), problem: undefined, commands: [] };
  const [endedAt] = findRecord(records, "ended") ?? [];
  if (endedAt !== undefined) return judgeEnd({ ...copy, endedAt: Number(endedAt) }, expected, records);
  if (copy.isTest || !wasRestored(records)) return copy;
  return {
    ...copy,
    state: "ready",
    expiresAt: Number(findRecord(records, "expires")?.[0]) * 1_000,
    pointAt: findPointMs(copy, expected, records),
    ...(copy.isForRebuild
      ? { checks: listRebuildChecks(expected, records) }
      : {
          checks: [
            ...checkZone(expected, records),
            ...checkLog(expected, records),
            ...checkTables(expected, records, production),
            ...checkSettings(records),
          ],
          commands: listCommands(copy, expected, records, production),
        }),
  };
}

/** After a total loss, no server is left that could have more than the log. */
function listRebuildChecks(expected: Expectation, records: Records): Check[] {
  const unlogged = listCopyTables(records).filter(({ flag }) => flag === "unlogged");
  const tables = formatNameList(unlogged.map(formatTableName));
  return [
    ...checkZone(expected, records),
    ...checkLog({ ...expected, leaderPosition: undefined }, records),
    describeTablesRead(records),
    ...(unlogged.length === 0 ? [] : [createNote(createMessage("restore/check.unlogged", { tables }))]),
  ];
}

function wasRestored(records: Records): boolean {
  return findRecord(records, "phase")?.[0] === "ready";
}

function judgeEnd(copy: BackupCopy, expected: Expectation, records: Records): BackupCopy {
  const [left] = findRecord(records, "left") ?? [];
  const remains =
    left === undefined ? [] : [{ isMade: false, text: createMessage("restore/check.left", { path: left }) }];
  const over = { ...copy, checks: remains };
  const { reason, blamesBackup } = explainEnd(copy, records);
  if (!wasRestored(records)) return { ...over, state: blamesBackup ? "failed" : "not-run", problem: reason };
  if (!copy.isTest) return { ...over, state: "removed", problem: reason };
  const problem = expected.defect ?? findGap(expected, records);
  if (problem !== undefined) return { ...over, state: "failed", problem };
  const checks = [...listTestChecks(expected, records), ...remains];
  return { ...copy, state: "passed", pointAt: findPointMs(copy, expected, records), checks };
}

/** A phase lasts until the next begins, and can occur twice. */
function readProgress(records: Records): Pick<BackupCopy, "phase" | "phasesMs" | "sizeBytes"> {
  const marks = listRecords(records, "phase").map(([name, at]) => ({
    phase: restorePhases.find((one) => one === name),
    atMs: Number(at),
  }));
  const phasesMs: BackupCopy["phasesMs"] = {};
  for (const [index, { phase, atMs }] of marks.entries()) {
    const next = marks[index + 1];
    if (phase !== undefined && next !== undefined) phasesMs[phase] = (phasesMs[phase] ?? 0) + next.atMs - atMs;
  }
  const [size] = findRecord(records, "size") ?? [];
  return { phasesMs, phase: marks.findLast(({ phase }) => phase)?.phase, ...(size && { sizeBytes: Number(size) }) };
}

function explainEnd({ copyNode }: BackupCopy, records: Records): CopyProblem {
  const endedBy = (code: "memory" | "expired" | "cancelled" | "installed" | "stopped"): CopyProblem => ({
    reason: createMessage(`restore/problem.${code}`, { copyNode }),
    blamesBackup: false,
  });
  const unitResult = findRecord(records, "ended")?.[1];
  if (findRecord(records, "installed") !== undefined) return endedBy("installed");
  if (findRecord(records, "cancelled") !== undefined) return endedBy("cancelled");
  if (unitResult === "oom-kill") return endedBy("memory");
  if (unitResult === "timeout") return endedBy("expired");
  const problem = findProblem(records, copyNode) ?? endedBy("stopped");
  const unread = listCopyTables(records).find(({ rowCount }) => rowCount === undefined);
  if (unread === undefined || !problem.blamesBackup) return problem;
  return {
    ...problem,
    reason: createMessage("restore/unreadable", { ...problem.reason.facts, table: formatTableName(unread) }),
  };
}

/** PostgreSQL takes a missing or damaged segment for the end of the log. It asks for the next only after reading one to its end. */
function findGap({ wal }: Expectation, records: Records): Message | undefined {
  const [asked] = findRecord(records, "asked") ?? [];
  if (wal && asked && getSegmentStartBytes(asked, wal.segmentBytes) < wal.reachedBytes)
    return createMessage("restore/replay-ended", { segment: asked });
  const missing = findRecord(records, "gap")?.[0] ?? wal?.missing;
  return missing ? createMessage("restore/gap", { missing }) : undefined;
}

/** A server's own log would be lost with it, so it does not count towards the recovery point of a test. */
function findPointMs({ isTest }: BackupCopy, { backupAt }: Expectation, records: Records): number {
  const [seconds] = findRecord(records, "point") ?? [];
  if (!seconds || (isTest && findRecord(records, "live"))) return backupAt;
  return Math.max(backupAt, Math.floor(Number(seconds) * 1_000));
}

function listTestChecks(expected: Expectation, records: Records): Check[] {
  const [keys] = findRecord(records, "keys") ?? [];
  if (keys !== undefined) return [{ isMade: true, text: createMessage("restore/check.keys", { count: Number(keys) }) }];
  return [describeReplay(expected, records), describeTablesRead(records)];
}

function describeTablesRead(records: Records): Check {
  const counts = listRecords(records, "rows").map(([count]) => Number(count));
  const facts = { count: counts.length, rowCount: counts.reduce((sum, one) => sum + one, 0) };
  return { isMade: true, text: createMessage("restore/check.read", facts) };
}

/** An archive always lags, so ending with it is only noted. A server's own log should have had everything. */
function checkLog(expected: Expectation, records: Records): Check[] {
  const gap = findGap(expected, records);
  if (gap !== undefined) return [{ isMade: false, text: gap }];
  if ((findRecord(records, "no-logs") ?? findRecord(records, "no-position")) !== undefined)
    return [{ isMade: false, text: createMessage("restore/check.not-replayed") }];
  const hasOwnLog = findRecord(records, "live") !== undefined;
  if (expected.leaderPosition === undefined) return [];
  if (expected.leaderPosition === "") return hasOwnLog ? [] : [createNote(createMessage("restore/check.only-archive"))];
  if (!isBehind(expected.leaderPosition, records)) return [];
  if (hasOwnLog) return [{ isMade: false, text: createMessage("restore/check.log-behind") }];
  return [createNote(createMessage("restore/check.archive-behind"))];
}

/** Rows carry their values, so only a statement that used the server's zone can have been replayed wrongly. */
export function checkZone({ zone }: Expectation, records: Records): Check[] {
  if (zone !== null || findRecord(records, "system-zone") === undefined) return [];
  return [{ isMade: false, text: createMessage("restore/check.zone-unknown") }];
}

function isBehind(leaderPosition: string, records: Records): boolean {
  const [nextTransaction] = findRecord(records, "next-transaction") ?? [];
  if (nextTransaction !== undefined) return Number(nextTransaction) < Number(leaderPosition);
  return lacksTransactions(records, leaderPosition);
}

function checkSettings(records: Records): Check[] {
  const names = [...new Set(listRecords(records, "unavailable").flat())];
  if (names.length === 0) return [];
  return [createNote(createMessage("restore/check.unavailable", { names: formatNameList(names) }))];
}

function describeReplay({ wal }: Expectation, records: Records): Check {
  if (wal === undefined && findRecord(records, "asked"))
    return { isMade: false, text: createMessage("restore/check.log-unplaced") };
  if (findRecord(records, "point") === undefined) return { isMade: false, text: createMessage("restore/check.no-log") };
  return {
    isMade: true,
    text: createMessage(findRecord(records, "live") ? "restore/check.live-log" : "restore/check.log"),
  };
}
