import type { Evidence } from "../../../../contract/model/figure";
import type { Detection, DoubtfulDetection, HealthRule } from "../../engine";
import type { Archiving, PostgresqlEngine, PreparedTransaction, Slot } from "./probes";
import { diskFillerOf, msUntilLost, undeterminedFillerOf, type SlotKeeper } from "./slots";
import type { Work } from "./work";
import type { Reading } from "../../../probe/probe";

const mebibyte = 1 << 20;
const slotWatchBytes = 1024 * mebibyte;
const slotDegradedBytes = 10 * 1024 * mebibyte;
const slotLastsWatchMs = 24 * 60 * 60_000;
const slotLastsDegradedMs = 60 * 60_000;
const diskLastsDegradedMs = 24 * 60 * 60_000;
const diskLastsCriticalMs = 4 * 60 * 60_000;
const archivingDegradedMs = 5 * 60_000;
const unarchivedWatchBytes = 1024 * mebibyte;
const unarchivedDegradedBytes = 10 * 1024 * mebibyte;
const preparedWatchMs = 5 * 60_000;
const preparedDegradedMs = 60 * 60_000;
const idleInTransactionMs = 10 * 60_000;
const connectionsWatchRatio = 0.8;
const connectionsDegradedRatio = 0.95;
const wraparoundWatchAge = 1_000_000_000;
const wraparoundCriticalAge = 1_600_000_000;

/** A server as these rules see it, whoever promotes it. */
export interface PostgresqlServer extends SlotKeeper {
  readonly member: string;
  /** Null where it is not known. */
  readonly role: "primary" | "standby" | null;
  readonly work: Reading<
    Work & {
      readonly maxConnections: number;
      readonly activity: {
        readonly connectionCount: number;
        readonly oldestIdleInTransactionMs: number | null;
      } | null;
    }
  >;
  /** Sessions whose writes have made no progress since the poll before. */
  readonly stalledWriteCount: number;
  readonly prepared: Reading<readonly PreparedTransaction[]>;
  readonly archiving: Reading<Archiving>;
  /** The file its archiver failed on, as its process says; null for none. Told also where no login is let in. */
  readonly archiver: { readonly failedFile: string; readonly evidence: Evidence } | null;
}

type Rule<S> = HealthRule<S>;
type ServersOf<S> = (snapshot: S) => readonly PostgresqlServer[];
type Seen = Omit<Detection, "subject" | "evidence" | "facts"> & Pick<Detection, "facts">;

/** What the replication slots of each server keep, and how long its disk holds it. */
export function slotRules<S>(engine: PostgresqlEngine, serversOf: ServersOf<S>): readonly Rule<S>[] {
  const idle = [`${engine}/SlotInactive`, `${engine}/SlotLeftOver`] as const;
  return [
    {
      code: `${engine}/SlotLost`,
      level: "degraded",
      find: eachSlot(serversOf, ({ role }, { walStatus }) => {
        if (walStatus !== "lost") return null;
        const on = role === "standby" ? "-on-standby" : "";
        return { facts: { whose: `${engine}/slot-lost.whose${on}`, mend: `${engine}/slot-lost.mend${on}` } };
      }),
    },
    {
      code: `${engine}/SlotRetainsWal`,
      level: "watch",
      find: eachSlot(serversOf, (_, { walStatus, retainedBytes }) => {
        if (walStatus === "lost" || retainedBytes === null) return null;
        if (walStatus !== "unreserved" && retainedBytes < slotWatchBytes) return null;
        return {
          facts: {},
          level: retainedBytes >= slotDegradedBytes || walStatus === "unreserved" ? "degraded" : "watch",
        };
      }),
    },
    {
      code: `${engine}/SlotSoonLost`,
      level: "watch",
      explains: idle,
      find: eachSlot(serversOf, (server, slot) => {
        const lastsMs = msUntilLost(server, slot);
        if (lastsMs === null || lastsMs >= slotLastsWatchMs) return null;
        const bytesPerSecond = server.slotGrowth.get(slot.name) ?? 0;
        return { facts: { lastsMs, bytesPerSecond }, level: lastsMs < slotLastsDegradedMs ? "degraded" : "watch" };
      }),
    },
    {
      code: `${engine}/WalFillsDisk`,
      level: "degraded",
      explains: [...idle, `${engine}/SlotRetainsWal`],
      find: (snapshot) =>
        serversOf(snapshot).flatMap((server) =>
          slotsOf(server).flatMap((slot) => fillsDisk(engine, server, slot) ?? []),
        ),
    },
  ];
}

function slotsOf({ slots }: PostgresqlServer): readonly Slot[] {
  return slots.kind === "value" ? slots.value : [];
}

function ofSlot({ member, slots }: PostgresqlServer, { name }: Slot): Pick<Detection, "subject" | "evidence"> {
  return { subject: { kind: "object", object: name, member }, evidence: [slots.evidence.id] };
}

/** A rule over each slot of each server. */
export function eachSlot<S>(
  serversOf: ServersOf<S>,
  see: (server: PostgresqlServer, slot: Slot, snapshot: S) => Seen | null,
): (snapshot: S) => readonly Detection[] {
  return (snapshot) =>
    serversOf(snapshot).flatMap((server) =>
      slotsOf(server).flatMap((slot): readonly Detection[] => {
        const seen = see(server, slot, snapshot);
        if (seen === null) return [];
        const { name, retainedBytes } = slot;
        const facts = { member: server.member, slot: name, ...(retainedBytes !== null && { retainedBytes }) };
        return [{ ...ofSlot(server, slot), ...seen, facts: { ...facts, ...seen.facts } }];
      }),
    );
}

function fillsDisk(engine: PostgresqlEngine, server: PostgresqlServer, slot: Slot): DoubtfulDetection | null {
  const filler = diskFillerOf(server, slot);
  const undetermined = undeterminedFillerOf(server, slot);
  const seen = { ...ofSlot(server, slot), evidence: [server.slots.evidence.id, server.walDisk.evidence.id] };
  const facts = { member: server.member, slot: slot.name };
  if (undetermined !== null) {
    const { bytesPerSecond, reason } = undetermined;
    const unknown = { untilFullMs: `${engine}/unknown.duration`, availableBytes: `${engine}/unknown.bytes` };
    return { ...seen, facts: { ...facts, ...unknown, bytesPerSecond }, cannotTell: reason };
  }
  if (filler === null || filler.untilFullMs >= diskLastsDegradedMs) return null;
  const { untilFullMs, bytesPerSecond, availableBytes } = filler;
  return {
    ...seen,
    facts: { ...facts, untilFullMs, bytesPerSecond, availableBytes },
    level: untilFullMs < diskLastsCriticalMs ? "critical" : "degraded",
  };
}

/**
 * It refuses new clients, by its own word: all connections are taken, or all but those kept for superusers. A limit of one role or one database
 * has the same code and shuts out nobody else, so only words that say so count; a server that speaks another language leaves a doubt.
 */
export function isOutOfConnections(work: Reading<unknown>): boolean {
  if (work.kind === "value" || work.reason.code !== "wire/too-many-clients") return false;
  return /sorry, too many clients|remaining connection slots/.test(String(work.reason.facts["problem"]));
}

/** How each server bears its work: its archive, sessions, transactions and pages. */
export function workRules<S>(engine: PostgresqlEngine, serversOf: ServersOf<S>): readonly Rule<S>[] {
  const each = (
    name: string,
    level: NonNullable<Detection["level"]>,
    see: (server: PostgresqlServer) => (Seen & { readonly by: Evidence }) | null,
  ): Rule<S> => ({
    code: `${engine}/${name}`,
    level,
    find: (snapshot) =>
      serversOf(snapshot).flatMap((server): readonly Detection[] => {
        const seen = see(server);
        if (seen === null) return [];
        const { by, facts, ...rest } = seen;
        const { member } = server;
        return [{ subject: { kind: "member", member }, evidence: [by.id], ...rest, facts: { member, ...facts } }];
      }),
  });
  return [
    each("WritesStalled", "critical", ({ stalledWriteCount, work }) =>
      stalledWriteCount === 0 ? null : { by: work.evidence, facts: { waiting: stalledWriteCount } },
    ),
    each("ArchivingFails", "watch", (server) => archivingFails(engine, server)),
    each("ArchivingBehind", "watch", (server) => archivingBehind(engine, server)),
    {
      code: `${engine}/PreparedTransactionOld`,
      level: "watch",
      // A standby holds the same prepared transactions; they are settled on the primary.
      find: (snapshot) =>
        serversOf(snapshot)
          .filter(({ role }) => role === "primary")
          .flatMap(oldPrepared),
    },
    each("ConnectionsUsedUp", "critical", ({ work, role }) =>
      isOutOfConnections(work)
        ? { facts: {}, by: work.evidence, ...(role === "standby" && { level: "degraded" as const }) }
        : null,
    ),
    each("ConnectionsNearLimit", "watch", ({ work }) => {
      if (work.kind !== "value" || work.value.activity === null) return null;
      const { maxConnections } = work.value;
      const { connectionCount } = work.value.activity;
      const ratio = connectionCount / maxConnections;
      if (ratio < connectionsWatchRatio) return null;
      const level = ratio >= connectionsDegradedRatio ? "degraded" : "watch";
      return { facts: { connectionCount, maxConnections }, level, by: work.evidence };
    }),
    each("IdleInTransaction", "watch", ({ work }) => {
      const ageMs = work.kind === "value" ? (work.value.activity?.oldestIdleInTransactionMs ?? null) : null;
      return ageMs === null || ageMs < idleInTransactionMs ? null : { facts: { ageMs }, by: work.evidence };
    }),
    each("WraparoundNear", "watch", ({ work }) => {
      if (work.kind !== "value") return null;
      const [transactions, multixacts] = [work.value.oldestTransactionAge ?? 0, work.value.oldestMultixactAge ?? 0];
      const age = Math.max(transactions, multixacts);
      if (age < wraparoundWatchAge) return null;
      const what = `${engine}/wraparound.${multixacts > transactions ? "multixact" : "transaction"}`;
      return { facts: { age, what }, level: age >= wraparoundCriticalAge ? "critical" : "watch", by: work.evidence };
    }),
    each("ChecksumFailures", "critical", ({ work }) => {
      const count = work.kind === "value" ? (work.value.checksumFailures ?? 0) : 0;
      return count === 0 ? null : { facts: { count }, by: work.evidence };
    }),
    each("StartsReadOnly", "degraded", ({ work, role }) =>
      role === "primary" && work.kind === "value" && work.value.startsReadOnly
        ? { facts: {}, by: work.evidence }
        : null,
    ),
  ];
}

/** A standby archives only where it always does; the figures of another are of the time when it was the primary. */
function archives({ mode }: Archiving, role: PostgresqlServer["role"]): boolean {
  return mode === "always" || (mode === "on" && role === "primary");
}

function archivingFails(
  engine: PostgresqlEngine,
  { archiving, archiver, role }: PostgresqlServer,
): (Seen & { readonly by: Evidence }) | null {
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
  if (!isFailing || !archives(archiving.value, role)) return null;
  return {
    facts: {
      file: lastFailedFile ?? "?",
      ...(sinceArchivedMs === null
        ? { last: `${engine}/archiving.never` }
        : { last: `${engine}/archiving.last`, sinceMs: sinceArchivedMs }),
      ...(waitingBytes === null
        ? { waiting: `${engine}/archiving.unmeasured` }
        : { waiting: `${engine}/archiving.waiting`, waitingBytes }),
    },
    // One that failed once is tried again within a minute.
    level: (sinceArchivedMs ?? Infinity) >= archivingDegradedMs ? "degraded" : "watch",
    by: archiving.evidence,
  };
}

/** Nothing fails, and pg_wal grows all the same: the archive takes less than is written, or nobody said where to. */
function archivingBehind(
  engine: PostgresqlEngine,
  { archiving, role }: PostgresqlServer,
): (Seen & { readonly by: Evidence }) | null {
  if (archiving.kind !== "value" || archiving.value.isFailing || !archives(archiving.value, role)) return null;
  const { hasCommand, waitingBytes } = archiving.value;
  const by = archiving.evidence;
  if (!hasCommand) return { facts: { why: `${engine}/archiving.no-command` }, by };
  if (waitingBytes === null || waitingBytes < unarchivedWatchBytes) return null;
  const level = waitingBytes >= unarchivedDegradedBytes ? "degraded" : "watch";
  return { facts: { why: `${engine}/archiving.slow`, waitingBytes }, level, by };
}

function oldPrepared({ member, prepared }: PostgresqlServer): readonly Detection[] {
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
