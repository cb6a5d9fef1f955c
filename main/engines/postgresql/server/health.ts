import type { Evidence } from "../../../../contract/model/metric";
import type { DetectedProblem, ConfirmedOrSuspectedProblem, FindingRule } from "../../api/rules";
import type { ArchivingStatus, PreparedTransaction, ReplicationSlot, UnarchivedFile } from "./probes";
import type { StaleLogin } from "./replication-login";
import { describeStaleLogin } from "./stale-logins";
import {
  forecastDiskFull,
  estimateMsUntilSlotInvalidated,
  detectUnboundedSlotGrowth,
  type ReplicationSlotDiskUsage,
} from "./slots";
import type { PostgresqlHealthStats } from "./health-indicators";
import type { Reading } from "../../../remote/probe/probe";
import { isLockTableFull } from "../../../remote/probe/wire-error";
import type { HbaRule } from "./hba-rules";
import type { LockQueue } from "./lock-queues";
import { type ServerParameters, isSetUpToArchive } from "./parameters";
import type { ServerSetup } from "./successor";
import type { PostgresqlEngineId } from "./messages";

const mebibyte = 1 << 20;
const slotTimeLeftWatchMs = 24 * 60 * 60_000;
const slotTimeLeftDegradedMs = 60 * 60_000;
const diskTimeLeftDegradedMs = 24 * 60 * 60_000;
const diskTimeLeftCriticalMs = 4 * 60 * 60_000;
const archiverIdleMs = 60_000;
const archivingDegradedMs = 5 * 60_000;
const unarchivedWatchBytes = 1024 * mebibyte;
const unarchivedDegradedBytes = 10 * 1024 * mebibyte;
const preparedWatchMs = 5 * 60_000;
const preparedDegradedMs = 60 * 60_000;
const idleInTransactionMs = 10 * 60_000;
const lockQueueDegradedMs = 60_000;
const lockQueueDegradedCount = 3;
const wraparoundWatchAge = 1_000_000_000;
const wraparoundCriticalAge = 1_600_000_000;

/**
 * The data about one PostgreSQL server that the shared health rules evaluate. Both the PostgreSQL and Patroni engines
 * provide it.
 */
export interface PostgresqlServer extends ReplicationSlotDiskUsage {
  readonly member: string;
  /** The server's role, or null if it is unknown. */
  readonly role: "primary" | "standby" | null;
  readonly work: Reading<
    PostgresqlHealthStats & {
      readonly maxConnections: number;
      readonly activity: {
        readonly connectionCount: number;
        readonly oldestIdleInTransactionMs: number | null;
      } | null;
    }
  >;
  /** The number of sessions whose writes have made no progress since the previous poll. */
  readonly stalledWriteCount: number;
  readonly prepared: Reading<readonly PreparedTransaction[]>;
  readonly archiving: Reading<ArchivingStatus>;
  readonly unarchived: Reading<UnarchivedFile | null>;
  readonly staleLogin: Reading<StaleLogin | null>;
  readonly parameters: Reading<ServerParameters>;
  readonly hbaRules: Reading<readonly HbaRule[]>;
  readonly setup: ServerSetup;
  readonly configurationErrors: Reading<readonly string[]>;
  readonly lockQueues: Reading<readonly LockQueue[]>;
  /**
   * The WAL file that the archiver failed to archive, or null. The file name is read from the archiver's process title,
   * so it is available without an SQL login.
   */
  readonly archiver: { readonly failedFile: string; readonly evidence: Evidence } | null;
}

type Rule<S> = FindingRule<S>;
type ServerSelector<S> = (snapshot: S) => readonly PostgresqlServer[];
type PartialDetection = Omit<DetectedProblem, "subject" | "evidence" | "facts"> & Pick<DetectedProblem, "facts">;

/** Creates the health rules for the WAL that replication slots retain and the disk space that remains. */
export function createSlotHealthRules<S>(
  engine: PostgresqlEngineId,
  getServers: ServerSelector<S>,
): readonly Rule<S>[] {
  return [
    {
      code: `${engine}/SlotLost`,
      find: createReplicationSlotProblemDetector(getServers, ({ role }, { walStatus, kind }) => {
        if (walStatus !== "lost" || kind === "logical") return null;
        const on = role === "standby" ? "-on-standby" : "";
        return { facts: { whose: `${engine}/slot-lost.whose${on}`, mend: `${engine}/slot-lost.mend${on}` } };
      }),
    },
    {
      code: `${engine}/LogicalSlotLost`,
      find: createReplicationSlotProblemDetector(getServers, (_, { walStatus, kind }) =>
        walStatus === "lost" && kind === "logical" ? { facts: {} } : null,
      ),
    },
    {
      code: `${engine}/SlotRetainsWal`,
      find: createReplicationSlotProblemDetector(getServers, (_, { walStatus, retainedBytes }) => {
        if (walStatus === "lost" || retainedBytes === null) return null;
        return {
          facts: {},
          measured: { "slot-size": retainedBytes },
          ...(walStatus === "unreserved" && { level: "degraded" }),
        };
      }),
    },
    {
      code: `${engine}/SlotSoonLost`,
      find: createReplicationSlotProblemDetector(getServers, (server, slot) => {
        const lastsMs = estimateMsUntilSlotInvalidated(server, slot);
        if (lastsMs === null || lastsMs >= slotTimeLeftWatchMs) return null;
        const bytesPerSecond = server.slotGrowth.get(slot.name) ?? 0;
        return { facts: { lastsMs, bytesPerSecond }, level: lastsMs < slotTimeLeftDegradedMs ? "degraded" : "watch" };
      }),
    },
    {
      code: `${engine}/WalFillsDisk`,
      find: (snapshot) =>
        getServers(snapshot).flatMap((server) =>
          listSlots(server).flatMap((slot) => detectWalFillingDisk(engine, server, slot) ?? []),
        ),
    },
  ];
}

function listSlots({ slots }: PostgresqlServer): readonly ReplicationSlot[] {
  return slots.kind === "value" ? slots.value : [];
}

function buildSlotSubject(
  { member, slots }: PostgresqlServer,
  { name }: ReplicationSlot,
): Pick<DetectedProblem, "subject" | "evidence"> {
  return { subject: { kind: "object", object: name, member }, evidence: [slots.evidence.id] };
}

/** Wraps a per-slot health check in a function that runs it on every replication slot of every server. */
export function createReplicationSlotProblemDetector<S>(
  getServers: ServerSelector<S>,
  detect: (server: PostgresqlServer, slot: ReplicationSlot, snapshot: S) => PartialDetection | null,
): (snapshot: S) => readonly DetectedProblem[] {
  return (snapshot) =>
    getServers(snapshot).flatMap((server) =>
      listSlots(server).flatMap((slot): readonly DetectedProblem[] => {
        const detection = detect(server, slot, snapshot);
        if (detection === null) return [];
        const { name, retainedBytes } = slot;
        const params = { member: server.member, slot: name, ...(retainedBytes !== null && { retainedBytes }) };
        return [{ ...buildSlotSubject(server, slot), ...detection, facts: { ...params, ...detection.facts } }];
      }),
    );
}

function detectWalFillingDisk(
  engine: PostgresqlEngineId,
  server: PostgresqlServer,
  slot: ReplicationSlot,
): ConfirmedOrSuspectedProblem | null {
  const diskForecast = forecastDiskFull(server, slot);
  const undetermined = detectUnboundedSlotGrowth(server, slot);
  const detection = {
    ...buildSlotSubject(server, slot),
    evidence: [server.slots.evidence.id, server.walDisk.evidence.id],
  };
  const params = { member: server.member, slot: slot.name };
  if (undetermined !== null) {
    const { bytesPerSecond, reason } = undetermined;
    const unknown = { untilFullMs: `${engine}/unknown.duration`, availableBytes: `${engine}/unknown.bytes` };
    return { ...detection, facts: { ...params, ...unknown, bytesPerSecond }, unconfirmedReason: reason };
  }
  if (diskForecast === null || diskForecast.untilFullMs >= diskTimeLeftDegradedMs) return null;
  const { untilFullMs, bytesPerSecond, availableBytes } = diskForecast;
  return {
    ...detection,
    facts: { ...params, untilFullMs, bytesPerSecond, availableBytes },
    level: untilFullMs < diskTimeLeftCriticalMs ? "critical" : "degraded",
  };
}

/**
 * Returns true if the server refused the connection because max_connections is reached or only reserved connection
 * slots remain. Per-role and per-database limits give the same error code, so the error text is checked too. Only
 * English text is recognized.
 */
function isOutOfConnections(work: Reading<unknown>): boolean {
  if (work.kind === "value" || work.reason.code !== "wire/too-many-clients") return false;
  return /sorry, too many clients|remaining connection slots/.test(String(work.reason.facts["problem"]));
}

/** Evenkeel is connected already, or has a reserved slot, so its own login does not show this. */
function areOrdinarySlotsTaken(work: PostgresqlServer["work"]): boolean {
  if (work.kind !== "value" || work.value.activity === null) return false;
  const { maxConnections, reservedConnections = 0, activity } = work.value;
  return activity.connectionCount >= maxConnections - reservedConnections;
}

/** Returns true if the server cannot be queried for a reason that has a finding of its own. */
export function isExhausted(work: Reading<unknown>): boolean {
  return isOutOfConnections(work) || (work.kind !== "value" && isLockTableFull(work.reason.facts));
}

/** Creates the health rules for WAL archiving, sessions, transactions and page checksums. */
export function createWorkloadHealthRules<S>(
  engine: PostgresqlEngineId,
  getServers: ServerSelector<S>,
): readonly Rule<S>[] {
  const createServerRule = (
    name: string,
    detect: (
      server: PostgresqlServer,
      all: readonly PostgresqlServer[],
    ) => (PartialDetection & { readonly by: Evidence }) | null,
  ): Rule<S> => ({
    code: `${engine}/${name}`,
    find: (snapshot) =>
      getServers(snapshot).flatMap((server, _, all): readonly DetectedProblem[] => {
        const detection = detect(server, all);
        if (detection === null) return [];
        const { by, facts, ...rest } = detection;
        const { member } = server;
        return [{ subject: { kind: "member", member }, evidence: [by.id], ...rest, facts: { member, ...facts } }];
      }),
  });
  return [
    createServerRule("WritesStalled", ({ stalledWriteCount, work }) =>
      stalledWriteCount === 0 ? null : { by: work.evidence, facts: { waiting: stalledWriteCount } },
    ),
    createServerRule("QueuedBehindLock", (server) => detectLockQueue(engine, server)),
    createServerRule("ConfigurationBroken", ({ configurationErrors: errors }) =>
      errors.kind === "value" && errors.value.length > 0
        ? { facts: { places: errors.value.join(", ") }, by: errors.evidence }
        : null,
    ),
    createServerRule("ConnectionLimitReached", ({ work }) => {
      const limits = work.kind === "value" ? work.value.exhaustedLimits : null;
      return limits === null ? null : { facts: { limits }, by: work.evidence };
    }),
    createServerRule("ReplicationLoginStale", (server, all) => {
      const facts = describeStaleLogin(engine, server, all);
      return facts && { facts, by: server.staleLogin.evidence };
    }),
    createServerRule("PrimaryNotArchiving", detectEndedArchiving),
    createServerRule("ArchivingFails", (server) => detectArchivingFailure(engine, server)),
    createServerRule("ArchivingBehind", (server) => detectArchivingBacklog(engine, server)),
    {
      code: `${engine}/PreparedTransactionOld`,
      // Report old prepared transactions only on the primary. Standbys list them too, but cannot commit or roll them
      // back.
      find: (snapshot) =>
        getServers(snapshot)
          .filter(({ role }) => role === "primary")
          .flatMap(detectOldPreparedTransactions),
    },
    createServerRule("ConnectionsUsedUp", ({ work, role }) => {
      const isUnreadable = isOutOfConnections(work);
      if (!isUnreadable && !areOrdinarySlotsTaken(work)) return null;
      // While the server can be read, the work that its clients lose decides whether this is critical.
      return { facts: {}, by: work.evidence, ...((role === "standby" || !isUnreadable) && { level: "degraded" }) };
    }),
    createServerRule("LockTableFull", ({ work, role }) =>
      work.kind !== "value" && isLockTableFull(work.reason.facts)
        ? { facts: {}, by: work.evidence, ...(role === "standby" && { level: "degraded" as const }) }
        : null,
    ),
    createServerRule("ConnectionsNearLimit", ({ work }) => {
      if (work.kind !== "value" || work.value.activity === null) return null;
      const { maxConnections } = work.value;
      const { connectionCount } = work.value.activity;
      const ratio = connectionCount / maxConnections;

      return { facts: { connectionCount, maxConnections }, measured: { connections: ratio }, by: work.evidence };
    }),
    createServerRule("IdleInTransaction", ({ work }) => {
      const ageMs = work.kind === "value" ? (work.value.activity?.oldestIdleInTransactionMs ?? null) : null;
      return ageMs === null || ageMs < idleInTransactionMs ? null : { facts: { ageMs }, by: work.evidence };
    }),
    createServerRule("WraparoundNear", ({ work }) => {
      if (work.kind !== "value") return null;
      const [transactions, multixacts] = [work.value.oldestTransactionAge ?? 0, work.value.oldestMultixactAge ?? 0];
      const age = Math.max(transactions, multixacts);
      if (age < wraparoundWatchAge) return null;
      const what = `${engine}/wraparound.${multixacts > transactions ? "multixact" : "transaction"}`;
      return { facts: { age, what }, level: age >= wraparoundCriticalAge ? "critical" : "watch", by: work.evidence };
    }),
    createServerRule("ChecksumFailures", ({ work }) => {
      const count = work.kind === "value" ? (work.value.checksumFailures ?? 0) : 0;
      return count === 0 ? null : { facts: { count }, by: work.evidence };
    }),
    createServerRule("StartsReadOnly", ({ work, role }) =>
      role === "primary" && work.kind === "value" && work.value.startsReadOnly
        ? { facts: {}, by: work.evidence, ...(work.value.isReadOnlyForAll && { level: "critical" }) }
        : null,
    ),
  ];
}

/**
 * Returns whether the server archives WAL. A standby archives only with archive_mode = always. On any other standby,
 * the archiver statistics are left over from when it was the primary.
 */
function isArchivingEnabled({ mode }: ArchivingStatus, role: PostgresqlServer["role"]): boolean {
  return mode === "always" || (mode === "on" && role === "primary");
}

/** Returns the file that waits for an archiver which has completed nothing for a while. A slow one still completes files. */
function findStuckFile({ archiving, unarchived }: PostgresqlServer): UnarchivedFile | null {
  if (archiving.kind !== "value" || unarchived.kind !== "value" || unarchived.value === null) return null;
  const { hasCommand, sinceArchivedMs } = archiving.value;
  const idleMs = Math.min(unarchived.value.waitedMs, sinceArchivedMs ?? Infinity);
  return hasCommand && idleMs >= archiverIdleMs ? unarchived.value : null;
}

function detectArchivingFailure(
  engine: PostgresqlEngineId,
  server: PostgresqlServer,
): (PartialDetection & { readonly by: Evidence }) | null {
  const { archiving, archiver, role } = server;
  if (archiving.kind !== "value")
    return archiver === null
      ? null
      : {
          facts: {
            file: archiver.failedFile,
            last: `${engine}/archiving.untold`,
            waiting: `${engine}/archiving.unmeasured`,
          },
          level: "degraded",
          by: archiver.evidence,
        };
  const { isFailing, lastFailedFile, sinceArchivedMs, waitingBytes } = archiving.value;
  const stuck = findStuckFile(server);
  if ((!isFailing && stuck === null) || !isArchivingEnabled(archiving.value, role)) return null;
  return {
    facts: {
      file: (isFailing ? lastFailedFile : stuck?.name) ?? "?",
      ...(sinceArchivedMs === null
        ? { last: `${engine}/archiving.never` }
        : { last: `${engine}/archiving.last`, sinceMs: sinceArchivedMs }),
      ...(waitingBytes === null
        ? { waiting: `${engine}/archiving.unmeasured` }
        : { waiting: `${engine}/archiving.waiting`, waitingBytes }),
    },
    // Use a lower severity if archiving succeeded in the last five minutes, because PostgreSQL retries a failed file
    // within a minute.
    level: (sinceArchivedMs ?? Infinity) >= archivingDegradedMs ? "degraded" : "watch",
    by: archiving.evidence,
  };
}

/**
 * Detects a WAL backlog without archive errors: archiving is slower than WAL generation, or no archive command is set.
 */
function detectArchivingBacklog(
  engine: PostgresqlEngineId,
  server: PostgresqlServer,
): (PartialDetection & { readonly by: Evidence }) | null {
  const { archiving, role } = server;
  if (findStuckFile(server) !== null) return null;
  if (archiving.kind !== "value" || archiving.value.isFailing || !isArchivingEnabled(archiving.value, role))
    return null;
  const { hasCommand, waitingBytes } = archiving.value;
  const by = archiving.evidence;
  if (!hasCommand) return { facts: { why: `${engine}/archiving.no-command` }, by };
  if (waitingBytes === null || waitingBytes < unarchivedWatchBytes) return null;
  const level = waitingBytes >= unarchivedDegradedBytes ? "degraded" : "watch";
  return { facts: { why: `${engine}/archiving.slow`, waitingBytes }, level, by };
}

function detectOldPreparedTransactions({ member, prepared }: PostgresqlServer): readonly DetectedProblem[] {
  if (prepared.kind !== "value") return [];
  return prepared.value
    .filter(({ ageMs }) => ageMs >= preparedWatchMs)
    .map(({ gid, owner, database, ageMs, lockedCount }) => ({
      subject: { kind: "object", object: gid, member },
      facts: { member, gid, owner, database, ageMs, lockedCount },
      evidence: [prepared.evidence.id],
      level: ageMs >= preparedDegradedMs ? "degraded" : "watch",
    }));
}

function detectLockQueue(
  engine: PostgresqlEngineId,
  { lockQueues, prepared }: PostgresqlServer,
): (PartialDetection & { readonly by: Evidence }) | null {
  const [longest] = lockQueues.kind === "value" ? lockQueues.value : [];
  if (longest === undefined) return null;
  const { pid, session, chain, waiting, waitedMs } = longest;
  const holder = pid === 0 ? describePreparedHolder(engine, prepared) : { holder: `${engine}/lock.chain` };
  return {
    facts: { pid, session, chain, waiting, waitedMs, ...holder },
    level: waiting >= lockQueueDegradedCount || waitedMs >= lockQueueDegradedMs ? "degraded" : "watch",
    by: lockQueues.evidence,
  };
}

/** The server does not say which prepared transaction is in the way, and none has a session that could be ended. */
function describePreparedHolder(
  engine: PostgresqlEngineId,
  prepared: PostgresqlServer["prepared"],
): Readonly<Record<string, string>> {
  const oldest = prepared.kind === "value" ? prepared.value.find(({ lockedCount }) => lockedCount > 0) : undefined;
  const remedy = `${engine}/PreparedTransactionOld.remedy`;
  if (oldest === undefined) return { holder: `${engine}/lock.prepared`, remedy };
  return { holder: `${engine}/lock.oldest-prepared`, gid: oldest.gid, owner: oldest.owner, remedy };
}

/** A standby with `archive_mode = always` archives in the primary's place. */
function detectEndedArchiving(
  { role, parameters }: PostgresqlServer,
  all: readonly PostgresqlServer[],
): (PartialDetection & { readonly by: Evidence }) | null {
  if (role !== "primary" || parameters.kind !== "value" || isSetUpToArchive(parameters.value)) return null;
  const others = all.filter(({ setup }) => setup.parameters !== null && isSetUpToArchive(setup.parameters));
  const isCovered = others.some((one) => one.role === "standby" && one.setup.parameters?.["archive_mode"] === "always");
  return others.length === 0 || isCovered
    ? null
    : { facts: { members: others.map(({ member }) => member).join(", ") }, by: parameters.evidence };
}
