// Builds the activity record and the limits from a poll's readings.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { FailureCount } from "../../../../contract/model/activity";
import type { LimitReading } from "../../../../contract/model/limits";
import type { Reading } from "../../../remote/probe/probe";
import {
  convertReading,
  type OperationCounters,
  type RequestCounters,
  type ServerActivity,
  type SessionSample,
} from "../../api/activity";
import { hasStrayWriter, toSenders, type Senders } from "../../shared/load/offered-writes";
import { getTally } from "../clients/canary/tally";
import { acceptsWrites } from "../reading/server-state";
import { listRunningServers, type MysqlServer, type MysqlSnapshot } from "../snapshot";
import { countDeniedLogins, measureRecentWork, namesErrors, refusedWriteKinds, unnamedError } from "./counters";
import { maxTables } from "./tables";
import { describeMysqlAccess } from "./access";

type RecentWork = NonNullable<RequestCounters["recent"]>;

const readOnlyError = "ER_OPTION_PREVENTS_STATEMENT";

export function describeMysqlActivity({ servers }: MysqlSnapshot): readonly ServerActivity[] {
  return servers.map((server) => ({
    member: server.member,
    unit: "statement",
    deadlockKind: "ER_LOCK_DEADLOCK",
    // A parallel applier rolls back and retries by design.
    refusedWriteKinds: server.memberState.kind === "replica" ? [] : refusedWriteKinds,
    programs: ["mysqld", "mariadbd"],
    countsOwnRequests: true,
    rateFigure: "mysql/figure.requests",
    counters: convertReading(server.status, (status) => ({
      requests: status.queryCount,
      busyMs: null,
      failures: null,
      recent: nameFailingStatement(
        server,
        omitOfferedWrites(omitCanaryRows(measureSincePreviousPoll(server), server), server, servers),
      ),
      cache: { reads: status.bufferRequestCount, misses: status.bufferMissCount },
    })),
    sessions: addLockHolders(server),
    operations: listRecentDigests(server),
    catalogue: convertReading(server.tables, ({ tables, isComplete }) => ({
      tables,
      isComplete,
      settings: server.lastState?.tuning ?? {},
    })),
    ...countLogins(server),
    access: describeMysqlAccess(server, servers),
    notes: listNotes(server),
    blindSpot: findBlindSpot(server),
  }));
}

function countLogins({
  status,
  statementTotals,
}: MysqlServer): Pick<ServerActivity, "connectionCount" | "deniedLoginCount"> {
  if (status.kind !== "value") return {};
  const { failureCounters } = status.value;
  return {
    connectionCount: failureCounters.get("Connections"),
    deniedLoginCount: countDeniedLogins(
      failureCounters,
      statementTotals.kind === "value" ? statementTotals.value : null,
    ),
  };
}

function measureSincePreviousPoll(server: MysqlServer): RecentWork {
  const { status, statementTotals: totals, previous } = server;
  if (status.kind !== "value" || previous?.status.kind !== "value") return { busyMs: null, failures: null };
  if (hasOnlyStatus(server))
    return measureRecentWork(status.value.failureCounters, previous.status.value.failureCounters);
  const before = previous.statementTotals;
  // Totals that are older than the previous status would cover more than one poll.
  if (totals.kind !== "value" || before.kind !== "value" || before.evidence.takenAt < previous.status.evidence.takenAt)
    return { busyMs: null, failures: null };
  return measureRecentWork(
    new Map([...totals.value, ...status.value.failureCounters]),
    new Map([...before.value, ...previous.status.value.failureCounters]),
    status.value.rowCount,
  );
}

/** Each of the canary's writes updates one row, also on a replica. */
function omitCanaryRows(work: RecentWork, { canaryTally, previous }: MysqlServer): RecentWork {
  const [now, before] = [getTally(canaryTally), getTally(previous?.canaryTally)];
  if (work.writtenRows === undefined || now === null || before === null) return work;
  return { ...work, writtenRows: Math.max(0, work.writtenRows - Math.max(0, now.writeCount - before.writeCount)) };
}

/** MySQL 5.7 and MariaDB do not count errors by number, so any of a replica's errors may be a refused write there. */
function omitOfferedWrites(work: RecentWork, server: MysqlServer, servers: readonly MysqlServer[]): RecentWork {
  if (work.failures === null || server.memberState.kind !== "replica") return work;
  const listClients = ({ sample }: MysqlServer): readonly Senders[] =>
    sample.kind === "value" ? [toSenders(sample.value.clients)] : [];
  const primaries = servers.filter(({ memberState }) => memberState.kind === "primary");
  if (hasStrayWriter(listClients(server).flat(), primaries.flatMap(listClients))) return work;
  // A client that connects for each request is seldom sampled, but the primary would get its statements too.
  const refused = work.failures.filter(({ kind }) => kind === readOnlyError);
  const refusedStatements = refused.map(({ count }) => ({ name: "statements", count }));
  if (hasStrayWriter(refusedStatements, primaries.flatMap(countRecentStatements))) return work;
  const areErrorsNamed = server.statementTotals.kind === "value" && namesErrors(server.statementTotals.value);
  const failures = work.failures
    .filter(({ kind }) => kind !== readOnlyError)
    .map((one): FailureCount =>
      one.kind === unnamedError && !areErrorsNamed ? { ...one, mayBeDeliberate: true } : one,
    );
  return { ...work, failures };
}

function countRecentStatements({ status, previous }: MysqlServer): readonly Senders[] {
  if (status.kind !== "value" || previous?.status.kind !== "value") return [];
  return [[{ name: "statements", count: status.value.queryCount - previous.status.value.queryCount }]];
}

/** If the error has no name, the statement that has lately failed most often says where to look. */
function nameFailingStatement(server: MysqlServer, work: RecentWork): RecentWork {
  if (work.failures?.some(({ kind }) => kind === unnamedError) !== true) return work;
  const rows = listRecentDigests(server).flatMap((one) => (one.kind === "value" ? one.value.rows : []));
  const [worst] = rows
    .filter(({ failed = 0 }) => failed > 0)
    .toSorted((one, other) => (other.failed ?? 0) - (one.failed ?? 0));
  if (worst === undefined) return work;
  const kind = `${unnamedError} (${worst.name.slice(0, 120)})`;
  return { ...work, failures: work.failures.map((one) => (one.kind === unnamedError ? { ...one, kind } : one)) };
}

/** A holder is named only if one account is at the head of every queue. */
function addLockHolders({
  sample,
  shortLockWaits,
  rowLockWaits,
  metadataLockWaits,
}: MysqlServer): Reading<SessionSample> {
  const findHolder = (waits: MysqlServer["rowLockWaits"]): string | undefined => {
    if (waits.kind !== "value") return undefined;
    const waiterIds = new Set(waits.value.map(({ waiterId }) => waiterId));
    const heads = waits.value.filter(({ holder }) => !waiterIds.has(holder.id));
    const users = new Set(heads.map(({ holder }) => holder.account.replace(/@[^@]*$/, "")));
    return users.size === 1 ? [...users][0] : undefined;
  };
  const rowHolder = findHolder(rowLockWaits) ?? findHolder(shortLockWaits);
  const tableHolder = findHolder(metadataLockWaits);
  return convertReading(sample, ({ active, clients }) => ({
    clients,
    active: active.map((one) => {
      const blockedBy = one.waitsForRow ? rowHolder : tableHolder;
      return one.wait === "lock" && blockedBy !== undefined ? { ...one, blockedBy } : one;
    }),
  }));
}

/** Several digests can have one shape, and each can leave the list, so they are compared one by one. */
function listRecentDigests({ digests, previous }: MysqlServer): readonly Reading<OperationCounters>[] {
  const before = previous?.digests;
  if (digests.kind !== "value" || before?.kind !== "value") return [];
  const elapsedMs = digests.evidence.takenAt - before.evidence.takenAt;
  const rows = [...digests.value].flatMap(([id, now]) => {
    const then = before.value.get(id) ?? (now.ageMs <= elapsedMs ? { requests: 0, busyMs: 0, failed: 0 } : now);
    if (now.requests <= then.requests) return [];
    return {
      kind: "statement",
      name: now.shape,
      requests: now.requests - then.requests,
      busyMs: now.busyMs - then.busyMs,
      failed: now.failed - then.failed,
    } as const;
  });
  return [{ ...digests, value: { rows, isComplete: false, isRecent: true } }];
}

/** The server silently omits the tables on which an account has no privilege. */
function seesNoTables({ tables, catalog }: MysqlServer): boolean {
  return (
    tables.kind === "value" &&
    tables.value.tables.length === 0 &&
    catalog.kind === "value" &&
    catalog.value.databases === null
  );
}

function areInstrumentsDenied({ statementTotals }: MysqlServer): boolean {
  return statementTotals.kind === "failed" && statementTotals.reason.code === "wire/permission-denied";
}

function hasOnlyStatus(server: MysqlServer): boolean {
  const { lastState } = server;
  return areInstrumentsDenied(server) || (lastState?.flavor === "mysql" && lastState.hasPerformanceSchema === false);
}

function findBlindSpot(server: MysqlServer): Message | undefined {
  if (server.lastState?.hasPerformanceSchema === false) return createMessage("mysql/blind.no-instruments");
  return areInstrumentsDenied(server) ? createMessage("mysql/blind.instruments-denied") : undefined;
}

function listNotes(server: MysqlServer): readonly Message[] {
  const { lastState, tables } = server;
  const notes: Message[] = [];
  if (lastState?.hasPerformanceSchema === false) notes.push(createMessage("mysql/activity.no-instruments"));
  if (areInstrumentsDenied(server)) notes.push(createMessage("mysql/activity.instruments-denied"));
  if (seesNoTables(server)) notes.push(createMessage("mysql/activity.tables-hidden"));
  if (tables.kind === "value" && !tables.value.isComplete)
    notes.push(createMessage("mysql/activity.tables-cut", { count: maxTables }));
  return notes;
}

export function listMysqlLimits(snapshot: MysqlSnapshot): readonly LimitReading[] {
  const running = listRunningServers(snapshot);
  const writers = running.filter(
    ({ memberState }) => memberState.kind !== "replica" && acceptsWrites(memberState.state),
  );
  return (writers.length > 0 ? writers : running).flatMap((server): readonly LimitReading[] => {
    const { member, tables } = server;
    const source = { member, evidence: tables.evidence.id };
    if (seesNoTables(server))
      return [{ ...source, kind: "mysql/limit.keys", reason: createMessage("mysql/activity.tables-hidden") }];
    const keys = tables.kind === "value" ? tables.value.keys : tables.reason;
    return "code" in keys
      ? [{ ...source, kind: "mysql/limit.keys", reason: keys }]
      : keys.map((one) => ({ ...one, ...source }));
  });
}
