// Infers the likely cause of a slow period from what differs between it and the calm.
import { readFacts } from "../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import {
  getActiveSessions,
  getBareTableName,
  listStatementWords,
  getOperationKey,
  getRequestsPerSecond,
  rankBy,
  sumBy,
} from "../../../../contract/logic/activity";
import { shorten } from "../../../../contract/logic/parts";
import type {
  ActivityMarker,
  ActivitySpan,
  OperationRow,
  SessionRow,
  TableRow,
  WaitKind,
} from "../../../../contract/model/activity";
import type {
  SlownessFacts,
  SenderFacts,
  HeavyWorkFacts,
  SlowerWorkFacts,
} from "../../../../contract/model/finding-facts";
import { findConnectionSurge, minActiveSessions, minCalmRequests } from "./calm";

export interface Periods {
  readonly calm: ActivitySpan;
  readonly period: ActivitySpan;
  /** Those of the period and of the minutes before it, oldest first. */
  readonly markers: readonly ActivityMarker[];
}

/** A change explains a period that begins at most this much later. */
export const markerLeadMs = 10 * 60_000;
/** A cause must account for this share of the added load. */
const mainShare = 0.4;
const riseFactor = 3;
const minScannedRowsPerSecond = 20_000;
const minRowsPerScan = 1_000;
const reconnects = { maxRequestsEach: 5, minShareOfRequests: 0.5, plainPerSecond: 50 };
const minDeadRows = 10_000;
const namedWaits = ["commit", "disk", "contention", "network"] as const;
/** A statement that runs throughout the minute before a finding has twice this mean age, and is long in nearly every sample. */
const lasting = { ageMs: 15_000, longShare: 0.85 };
const minProgramRise = { diskBytesPerSecond: 2 << 20, cpuCores: 0.25 };

/** The cause of an open finding gives way only to one that explains this much more, so that it does not flap. */
const replacementMargin = 0.15;

interface Explanation {
  readonly find: (periods: Periods) => Message | null;
  /** The share of the added load that it accounts for, if it is found. */
  readonly weigh: (periods: Periods) => number;
}

interface Candidate {
  readonly cause: Message;
  readonly share: number;
}

/**
 * The largest share wins. Several explanations can account for the same sessions, and are then links of one chain: a change
 * comes before its symptoms, and a specific sign before a general one.
 */
const explanations: readonly Explanation[] = [
  { find: findDroppedIndex, weigh: () => 1 },
  ...[
    findDiskRival,
    findAddedIndexes,
    findDeadRows,
    findConcurrentWrites,
    findHeavyClient,
    findFullScans,
    findCacheMisses,
    findReconnects,
    findNewTarget,
    findMoreRequests,
    findProcessorRival,
    findChangedServer,
  ].map((find) => ({ find, weigh: getUnblockedShare })),
  { find: findMainWait, weigh: (periods) => Math.max(...namedWaits.map((wait) => getWaitShare(periods, wait))) },
  { find: findHeavyStatement, weigh: weighHeavyStatement },
  { find: findHeavyOperation, weigh: weighHeavyOperation },
  { find: findLockWaits, weigh: (periods) => getWaitShare(periods, "lock") },
];

/** Returns a clause, or null if nothing stands out. Its fact `culprit` names a client whose statements could be cancelled. */
export function findLikelyCause(given: Periods, earlier: Message | null = null): Message | null {
  const periods = {
    ...given,
    markers: given.markers.filter(({ atMs }) => atMs >= given.period.startMs - markerLeadMs),
  };
  const candidates = explanations.flatMap(({ find, weigh }): Candidate | [] => {
    const cause = find(periods);
    // Shares that differ only by rounding are equal.
    return cause === null ? [] : { cause: markRepeater(cause, periods), share: Number(weigh(periods).toFixed(6)) };
  });
  const [best] = rankBy(candidates, ({ share }) => share);
  const kept = candidates.find(({ cause }) => cause.code === earlier?.code);
  if (best === undefined || kept === undefined) return best?.cause ?? null;
  const isDeeper = candidates.indexOf(best) < candidates.indexOf(kept);
  return isDeeper || best.share - kept.share >= replacementMargin ? best.cause : kept.cause;
}

/** Cancelling cures only statements that last. A client whose statements end by themselves sends the next at once. */
function markRepeater(cause: Message, { period }: Periods): Message {
  const own = period.sessions.filter(({ client }) => client === readFacts<SlownessFacts>(cause.facts).culprit);
  const seenCount = sumBy(own, (row) => row.seenCount);
  const longCount = sumBy(own, (row) => (row.isLong ? row.seenCount : 0));
  const ageMs = sumBy(own, (row) => row.ageMs ?? Infinity);
  const isLasting = longCount >= lasting.longShare * seenCount && ageMs >= lasting.ageMs * seenCount;
  return isLasting ? cause : { ...cause, facts: { ...cause.facts, sendsMore: true } satisfies SenderFacts };
}

/** While requests queue for a processor, every other wait takes longer too, and so explains nothing. */
export function omitWait(cause: Message | null): Message | null {
  return namedWaits.some((wait) => cause?.code === `assess/cause.wait-${wait}`) ? null : cause;
}

/**
 * A session that waits for a lock is explained by that lock, whatever else loads the server. Waits that are only now and then
 * seen are not, because any load delays the holders of locks too.
 */
function getUnblockedShare(periods: Periods): number {
  if (countAddedSessions(periods, ({ wait }) => wait === "lock") < minActiveSessions) return 1;
  return 1 - Math.max(0, getWaitShare(periods, "lock"));
}

function getRateFactor({ calm, period }: Periods): number {
  return (getRequestsPerSecond(period) ?? 0) / Math.max(0.1, getRequestsPerSecond(calm) ?? 0);
}

/** A fixed pool of sessions cannot grow, so the calm is scaled down to the requests that still finish. */
function countAddedSessions(periods: Periods, matches: (row: SessionRow) => boolean): number {
  const usual = (getActiveSessions(periods.calm, matches) ?? 0) * Math.min(1, getRateFactor(periods));
  return (getActiveSessions(periods.period, matches) ?? 0) - usual;
}

function getAddedShare(periods: Periods, matches: (row: SessionRow) => boolean): number {
  const added = countAddedSessions(periods, () => true);
  return added < minActiveSessions / 2 ? 0 : Math.min(1, countAddedSessions(periods, matches) / added);
}

function getWaitShare(periods: Periods, ...waits: readonly WaitKind[]): number {
  return getAddedShare(periods, ({ wait }) => waits.includes(wait));
}

/** Returns the statement or client that added most to the matching sessions. */
function findMain(
  periods: Periods,
  field: "what" | "client" | "blockedBy",
  matches: (row: SessionRow) => boolean = () => true,
): string | undefined {
  const names = new Set(periods.period.sessions.filter(matches).flatMap((row) => row[field] ?? []));
  return rankBy([...names], (name) => countAddedSessions(periods, (row) => row[field] === name && matches(row)))[0];
}

function getScannedRowsPerSecond({ tables, tablesMs = 0 }: ActivitySpan, name: string): number {
  return ((tables.find((one) => one.name === name)?.scannedRows ?? 0) * 1_000) / Math.max(1, tablesMs);
}

function listScannedTables(periods: Periods): TableRow[] {
  const { calm, period } = periods;
  const risen = period.tables.filter(({ name, scannedRows = 0, fullScans = 1 }) => {
    const usual = getScannedRowsPerSecond(calm, name) * getRateFactor(periods);
    const isLarge = scannedRows >= minRowsPerScan * fullScans;
    return isLarge && getScannedRowsPerSecond(period, name) >= Math.max(minScannedRowsPerSecond, usual * riseFactor);
  });
  return rankBy(risen, ({ scannedRows = 0 }) => scannedRows);
}

/** Returns true if the added load names the table. Without statements, the table's own counters must show work. */
function isTableLoaded(periods: Periods, table: string): boolean {
  const { sessions, tables } = periods.period;
  const isNamed = ({ what }: SessionRow): boolean => listStatementWords(what ?? "").includes(getBareTableName(table));
  if (sessions.some(({ what }) => what !== null)) return getAddedShare(periods, isNamed) >= mainShare;
  return tables.length === 0 || tables.some(({ name }) => name === table);
}

/** Lists the markers of a kind that no later marker has reversed. */
function listLasting({ markers }: Periods, kind: "index-dropped" | "index-created"): ActivityMarker[] {
  const isLast = (marker: ActivityMarker): boolean =>
    marker === markers.findLast(({ object, table }) => object === marker.object && table === marker.table);
  return markers.filter((marker) => marker.kind === kind && isLast(marker));
}

export function hasLostIndex(markers: readonly ActivityMarker[], table: string | undefined): boolean {
  return markers.some((marker) => marker.kind === "index-dropped" && marker.table === table);
}

function findDroppedIndex(periods: Periods): Message | null {
  const scanned = listScannedTables(periods).map(({ name }) => name);
  const isWork = getWaitShare(periods, "lock", "commit") < mainShare;
  const marker = listLasting(periods, "index-dropped").findLast(
    ({ table = "" }) => scanned.includes(table) || (isWork && isTableLoaded(periods, table)),
  );
  if (marker === undefined) return null;
  const { object: index = "", table = "", definition } = marker;
  if (definition === undefined) return createMessage("assess/cause.index-gone", { index, table });
  return createMessage("assess/cause.index-dropped", { index, table, definition });
}

function findLockWaits(periods: Periods): Message | null {
  if (getWaitShare(periods, "lock") < mainShare) return null;
  const holder = findMain(periods, "blockedBy");
  if (holder === undefined) return createMessage("assess/cause.locks");
  const isOwnQueue = holder === findMain(periods, "client", ({ wait }) => wait === "lock");
  return createMessage("assess/cause.lock-holder", { holder, ...(!isOwnQueue && { culprit: holder }) });
}

function findRival(
  { calm, period }: Periods,
  resource: keyof typeof minProgramRise,
): { program: string; amount: number } | undefined {
  const serverAmount = sumBy(period.programs, (usage) => (usage.isServer ? (usage[resource] ?? 0) : 0));
  const rivals = period.programs.flatMap(({ program, isServer, [resource]: amount }) => {
    if (program === null || isServer || amount === null) return [];
    const usual = calm.programs.find((one) => one.program === program)?.[resource] ?? 0;
    return amount >= Math.max(usual * riseFactor, minProgramRise[resource], serverAmount / 2)
      ? [{ program, amount }]
      : [];
  });
  return rankBy(rivals, ({ amount }) => amount)[0];
}

function findDiskRival(periods: Periods): Message | null {
  const rival = findRival(periods, "diskBytesPerSecond");
  const isBoundElsewhere = getWaitShare(periods, "running", "network") > 1 - mainShare;
  return rival === undefined || isBoundElsewhere ? null : createMessage("assess/cause.disk-rival", rival);
}

function findProcessorRival(periods: Periods): Message | null {
  const rival = findRival(periods, "cpuCores");
  return rival === undefined ? null : createMessage("assess/cause.cpu-rival", rival);
}

function findAddedIndexes(periods: Periods): Message | null {
  if (getRateFactor(periods) >= 2 || findHeavyClient(periods) !== null) return null;
  const { tables } = periods.period;
  const isWritten = (table: string): boolean =>
    tables.length === 0 || tables.some(({ name, writtenRows }) => name === table && writtenRows !== 0);
  const marker = listLasting(periods, "index-created").findLast(
    ({ table = "" }) => !hasLostIndex(periods.markers, table) && isWritten(table) && isTableLoaded(periods, table),
  );
  return marker === undefined ? null : createMessage("assess/cause.indexes-added", { table: marker.table ?? "" });
}

function findDeadRows(periods: Periods): Message | null {
  if (getWaitShare(periods, "commit", "contention") >= mainShare) return null;
  const bloated = periods.period.tables.filter(({ name, deadRows = 0, liveRows = 0 }) => {
    const usual = periods.calm.tables.find((one) => one.name === name)?.deadRows ?? 0;
    return deadRows >= Math.max(minDeadRows, liveRows / 2, usual * 1.5) && isTableLoaded(periods, name);
  });
  const [table] = rankBy(bloated, ({ deadRows = 0 }) => deadRows);
  return table === undefined
    ? null
    : createMessage("assess/cause.dead-rows", { table: table.name, count: table.deadRows ?? 0 });
}

function findConcurrentWrites(periods: Periods): Message | null {
  const sessions = Math.round(getActiveSessions(periods.period) ?? 0);
  const client = findMain(periods, "client");
  if (client === undefined || sessions < 4) return null;
  const isNew = isNewcomer(periods, client);
  if (!isNew && getRateFactor(periods) < 1.5) return null;
  const facts = { client, sessions, ...(isNew && { culprit: client }) };
  if (getWaitShare(periods, "commit") >= 0.5) return createMessage("assess/cause.many-commits", facts);
  return getAddedShare(periods, ({ isInsert }) => isInsert === true) >= 0.5
    ? createMessage("assess/cause.many-inserts", facts)
    : null;
}

/** Returns true if the client did next to no work in calm, unlike some other. */
function isNewcomer({ calm }: Periods, client: string): boolean {
  const { latencies, clients } = calm;
  if (latencies === undefined) return clients.length > 0 && !clients.includes(client);
  const mostSamples = Math.max(0, ...latencies.map(({ sampleCount }) => sampleCount));
  return (latencies.find((one) => one.client === client)?.sampleCount ?? 0) < mostSamples / 4;
}

/** Its victims pile up too, so the client need not hold most of the sessions. */
function findHeavyClient(periods: Periods): Message | null {
  const culprit = findMain(periods, "client", ({ client }) => client !== null && isNewcomer(periods, client));
  const isOwn = ({ client }: SessionRow): boolean => client === culprit;
  if (culprit === undefined || getAddedShare(periods, isOwn) < mainShare / 2) return null;
  const sessions = countAddedSessions(periods, isOwn);
  // A client that connects for each request is new too, but its statements are not the load.
  if (sessions < 1 && findReconnects(periods) !== null) return null;
  const facts = { culprit, sessions: Math.max(1, Math.round(sessions)) };
  const statement = findMain(periods, "what", isOwn);
  if (statement === undefined) return createMessage("assess/cause.new-client", facts);
  return createMessage("assess/cause.new-client-statement", { ...facts, statement: shorten(statement) });
}

function findFullScans(periods: Periods): Message | null {
  const [table] = listScannedTables(periods);
  if (table === undefined || getWaitShare(periods, "commit") >= mainShare) return null;
  // Without the tables' counters in calm, more requests explain more scans just as well.
  if (!periods.calm.tablesMs && getRateFactor(periods) >= 2) return null;
  const statement = getRateFactor(periods) < 1.5 ? findMain(periods, "what") : undefined;
  return createMessage("assess/cause.full-scans", { table: table.name, ...(statement !== undefined && { statement }) });
}

function findCacheMisses({ calm, period }: Periods): Message | null {
  if (calm.cache === undefined || period.cache === undefined) return null;
  const missShare = period.cache.misses / Math.max(1, period.cache.reads);
  const calmMissShare = calm.cache.misses / Math.max(1, calm.cache.reads);
  const hasRisen =
    missShare >= Math.max(0.1, calmMissShare * riseFactor) && period.cache.misses >= (period.requests ?? 0);
  return hasRisen ? createMessage("assess/cause.cache-misses", { missShare, calmMissShare }) : null;
}

/** Paths, topics, tables and users are often only counted. One of them is the cause if it has taken over the requests. */
function findNewTarget({ calm, period }: Periods): Message | null {
  const getShareIn = ({ operations }: ActivitySpan, { kind, name }: OperationRow): number | null => {
    const total = sumBy(operations, (row) => (row.kind === kind ? row.requests : 0));
    const own = sumBy(operations, (row) => (row.kind === kind && row.name === name ? row.requests : 0));
    return total < minCalmRequests ? null : own / total;
  };
  const targets = period.operations.flatMap((row) => {
    const share = getShareIn(period, row);
    const calmShare = getShareIn(calm, row);
    if (row.busyMs !== null || row.name === null || share === null || calmShare === null) return [];
    return share - calmShare >= mainShare ? { name: shorten(row.name), share, calmShare } : [];
  });
  const [main] = rankBy(targets, ({ share }) => share);
  return main === undefined ? null : createMessage("assess/cause.new-target", main);
}

/** Returns true if the operation that takes most time is new, or has become slower without becoming more frequent. */
function isMixChanged({ calm, period }: Periods): boolean {
  const [main] = rankBy(period.operations, ({ busyMs }) => busyMs ?? 0);
  if (!main?.busyMs || !calm.operations.some(({ kind }) => kind === main.kind)) return false;
  const usual = calm.operations.find((row) => getOperationKey(row) === getOperationKey(main));
  return usual === undefined || main.requests / period.observedMs < (1.2 * usual.requests) / calm.observedMs;
}

/** A pool that grows under load opens few connections for the requests that it adds. A few beside many requests load nothing. */
function findReconnects({ calm, period }: Periods): Message | null {
  const surge = findConnectionSurge(period, calm);
  if (surge === null) return null;
  const [added, calmRequests] = [surge.rate - surge.calmRate, getRequestsPerSecond(calm) ?? 0];
  const isEachBrief = (getRequestsPerSecond(period) ?? 0) - calmRequests <= added * reconnects.maxRequestsEach;
  const isLoad = added >= Math.min(reconnects.plainPerSecond, calmRequests * reconnects.minShareOfRequests);
  return isEachBrief && isLoad ? createMessage("assess/cause.reconnects", surge) : null;
}

function findMoreRequests(periods: Periods): Message | null {
  if (getRateFactor(periods) < 1.5 || isMixChanged(periods)) return null;
  const [rate, calmRate] = [getRequestsPerSecond(periods.period) ?? 0, getRequestsPerSecond(periods.calm) ?? 0];
  return createMessage("assess/cause.more-requests", { rate, calmRate });
}

function findChangedServer({ markers }: Periods): Message | null {
  const setting = markers.findLast(({ kind }) => kind === "setting-changed");
  if (setting !== undefined) return createMessage("assess/cause.setting", setting.text.facts);
  return markers.some(({ kind }) => kind === "restart") ? createMessage("assess/cause.restart") : null;
}

function findMainWait(periods: Periods): Message | null {
  const wait = namedWaits.find((one) => getWaitShare(periods, one) >= 0.5);
  return wait === undefined ? null : createMessage(`assess/cause.wait-${wait}`);
}

/** Its waits have explanations of their own. */
function isWorking({ wait }: SessionRow): boolean {
  return wait === "running" || wait === "other";
}

function findHeavyStatement(periods: Periods): Message | null {
  const name = findMain(periods, "what", ({ wait }) => wait !== "lock");
  const loadShare = getAddedShare(periods, ({ what }) => what === name);
  return name === undefined || loadShare < mainShare ? null : describeHeavyWork(periods, name, loadShare);
}

function weighHeavyStatement(periods: Periods): number {
  const name = findMain(periods, "what", ({ wait }) => wait !== "lock");
  return getAddedShare(periods, (row) => row.what === name && isWorking(row));
}

/** The counters' time includes the waits. The sampled sessions, where there are any, say what the load is made of. */
function weighHeavyOperation(periods: Periods): number {
  if (findHeavyStatement(periods) !== null) return 0;
  const waitingShare = Math.max(0, getWaitShare(periods, "lock", ...namedWaits));
  return (readFacts<HeavyWorkFacts>(findHeavyOperation(periods)?.facts).loadShare ?? 0) * (1 - waitingShare);
}

/**
 * An SQL statement that takes longer without being sent more often may have a worse plan. The facts `statement` and
 * `writtenTables`, which are written in calm too, let the investigation look at its tables' statistics.
 */
function describeHeavyWork(periods: Periods, name: string, loadShare: number): Message {
  const facts = { name: shorten(name), loadShare } satisfies HeavyWorkFacts;
  const { calm, period } = periods;
  const isSql = period.sessions.some(({ what, client }) => what === name && client !== null);
  if (!isSql || getOwnRateFactor(periods, name) >= 1.5) return createMessage("assess/cause.operation", facts);
  const written = calm.tables.filter(({ writtenRows = 0, deletedRows = 0 }) => writtenRows + deletedRows > 0);
  const writtenTables = written.map((table) => getBareTableName(table.name)).join(" ");
  return createMessage("assess/cause.slower-work", {
    ...facts,
    statement: name,
    writtenTables,
  } satisfies SlowerWorkFacts);
}

/** A server that does not count each statement has only the rate of all. */
function getOwnRateFactor(periods: Periods, statement: string): number {
  const getRate = ({ operations, observedMs }: ActivitySpan): number =>
    sumBy(operations, ({ name, requests }) => (name === statement ? requests : 0)) / observedMs;
  const calmRate = getRate(periods.calm);
  return calmRate > 0 ? getRate(periods.period) / calmRate : getRateFactor(periods);
}

function findHeavyOperation(periods: Periods): Message | null {
  const { calm, period } = periods;
  const usualRows = new Map(calm.operations.map((row) => [getOperationKey(row), row]));
  const getAddedLoad = (row: OperationRow): number => {
    const usualMs = usualRows.get(getOperationKey(row))?.busyMs ?? 0;
    return Math.max(0, (row.busyMs ?? 0) / period.observedMs - usualMs / calm.observedMs);
  };
  const getLoadShare = (row: OperationRow): number =>
    getAddedLoad(row) / sumBy(period.operations, (other) => (other.kind === row.kind ? getAddedLoad(other) : 0));
  const heavy = rankBy(period.operations, getAddedLoad).filter(
    (row) => getAddedLoad(row) > 0 && getLoadShare(row) >= mainShare,
  );
  // A server that times its indices has only a few commands, such as `search`, which say less.
  const main = heavy.find(({ kind }) => kind === "index") ?? heavy[0];
  if (main?.name == null) return null;
  const isUsual = usualRows.has(getOperationKey(main)) && getOwnRateFactor(periods, main.name) < 1.5;
  const facts = { name: shorten(main.name), loadShare: getLoadShare(main) } satisfies HeavyWorkFacts;
  return createMessage(isUsual ? "assess/cause.slower-work" : "assess/cause.operation", facts);
}
