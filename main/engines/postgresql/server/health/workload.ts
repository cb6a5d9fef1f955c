import type { Evidence } from "../../../../../contract/model/metric";
import { isLockTableFull } from "../../../../remote/probe/wire-error";
import type { SharedFindings } from "../../../api/findings";
import type { FindingRule, DetectedProblem } from "../../../api/rules";
import { checkLogs } from "../../../shared/investigate/check-logs";
import { checkDirectories } from "../../../shared/investigate/check-paths";
import { checkArchiver } from "./diagnostics/archiving";
import type { PostgresTopology } from "./diagnostics/server";
import { checkConnectionHolders, checkLockHolder, checkHolder } from "./diagnostics/sessions";
import type { PostgresqlEngineId } from "../messages";
import type messages from "../messages.en.json";
import { describeStaleLogin } from "../model/stale-logins";
import { detectEndedArchiving, detectArchivingFailure, detectArchivingBacklog } from "./archiving";
import { type PostgresqlServer, type ServerSelector, type PartialDetection, isOutOfConnections } from "./common";

const preparedWatchMs = 5 * 60_000;
const preparedDegradedMs = 60 * 60_000;
const idleInTransactionMs = 10 * 60_000;
const lockQueueDegradedMs = 60_000;
const lockQueueDegradedCount = 3;
const wraparoundWatchAge = 1_000_000_000;
const wraparoundCriticalAge = 1_600_000_000;

/** Evenkeel is connected already, or has a reserved slot, so its own login does not show this. */
function areOrdinarySlotsTaken(work: PostgresqlServer["work"]): boolean {
  if (work.kind !== "value" || work.value.activity === null) return false;
  const { maxConnections, reservedConnections = 0, activity } = work.value;
  return activity.connectionCount >= maxConnections - reservedConnections;
}

/** Declares the findings about WAL archiving, sessions, transactions and page checksums. */
export function declareWorkloadFindings<S>(topology: PostgresTopology<S>, getServers: ServerSelector<S>) {
  const { engine } = topology;
  const clients = [checkConnectionHolders(topology)];
  const createServerRule =
    (
      detect: (
        server: PostgresqlServer,
        all: readonly PostgresqlServer[],
      ) => (PartialDetection & { readonly by: Evidence }) | null,
    ): FindingRule<S> =>
    (snapshot) =>
      getServers(snapshot).flatMap((server, _, all): readonly DetectedProblem[] => {
        const detection = detect(server, all);
        if (detection === null) return [];
        const { by, facts, ...rest } = detection;
        const { member } = server;
        return [{ subject: { kind: "member", member }, evidence: [by.id], ...rest, facts: { member, ...facts } }];
      });
  return {
    WritesStalled: {
      level: "critical",
      consequences: ["clients-refused now"],
      checks: [checkDirectories(), checkLogs({ failure: /could not (?:write|extend|fsync)/ })],
      find: createServerRule(({ stalledWriteCount, work }) =>
        stalledWriteCount === 0 ? null : { by: work.evidence, facts: { waiting: stalledWriteCount } },
      ),
    },
    QueuedBehindLock: {
      level: "watch",
      traits: ["slowness"],
      consequences: ["some-clients-refused now"],
      checks: "states-its-cause",
      find: createServerRule((server) => detectLockQueue(engine, server)),
    },
    ConfigurationBroken: {
      level: "degraded",
      consequences: ["start-fails on-restart"],
      checks: "states-its-cause",
      find: createServerRule(({ configurationErrors: errors }) =>
        errors.kind === "value" && errors.value.length > 0
          ? { facts: { places: errors.value.join(", ") }, by: errors.evidence }
          : null,
      ),
    },
    ConnectionLimitReached: {
      level: "watch",
      consequences: ["some-clients-refused now"],
      find: createServerRule(({ work }) => {
        const limits = work.kind === "value" ? work.value.exhaustedLimits : null;
        return limits === null ? null : { facts: { limits }, by: work.evidence };
      }),
    },
    ReplicationLoginStale: {
      level: "watch",
      consequences: ["replication-stops on-leader-change", "replication-stops on-restart"],
      find: createServerRule((server, all) => {
        const facts = describeStaleLogin(engine, server, all);
        return facts && { facts, by: server.staleLogin.evidence };
      }),
    },
    PrimaryNotArchiving: {
      level: "degraded",
      consequences: ["data-lost on-restore"],
      checks: "states-its-cause",
      find: createServerRule(detectEndedArchiving),
    },
    ArchivingFails: {
      level: "watch",
      consequences: ["data-lost on-restore", "clients-refused eventually"],
      checks: [checkArchiver(topology)],
      find: createServerRule((server) => detectArchivingFailure(engine, server)),
    },
    ArchivingBehind: {
      level: "watch",
      consequences: ["data-lost on-restore", "clients-refused eventually"],
      checks: "states-its-cause",
      find: createServerRule((server) => detectArchivingBacklog(engine, server)),
    },
    PreparedTransactionOld: {
      level: "watch",
      kind: "data",
      consequences: ["some-clients-refused eventually"],
      checks: "states-its-cause",
      // Report old prepared transactions only on the primary. Standbys list them too, but cannot commit or roll them
      // back.
      find: (snapshot) =>
        getServers(snapshot)
          .filter(({ role }) => role === "primary")
          .flatMap(detectOldPreparedTransactions),
    },
    ConnectionsUsedUp: {
      level: "critical",
      consequences: ["some-clients-refused now"],
      explains: [`${engine}/ConnectionsNearLimit`],
      checks: clients,
      find: createServerRule(({ work, role }) => {
        const isUnreadable = isOutOfConnections(work);
        if (!isUnreadable && !areOrdinarySlotsTaken(work)) return null;
        // While the server can be read, the work that its clients lose decides whether this is critical.
        return { facts: {}, by: work.evidence, ...((role === "standby" || !isUnreadable) && { level: "degraded" }) };
      }),
    },
    LockTableFull: {
      level: "critical",
      consequences: ["some-clients-refused now"],
      checks: [checkLockHolder(topology)],
      find: createServerRule(({ work, role }) =>
        work.kind !== "value" && isLockTableFull(work.reason.facts)
          ? { facts: {}, by: work.evidence, ...(role === "standby" && { level: "degraded" as const }) }
          : null,
      ),
    },
    ConnectionsNearLimit: {
      level: "watch",
      thresholds: ["connections"],
      consequences: ["some-clients-refused eventually"],
      checks: clients,
      find: createServerRule(({ work }) => {
        if (work.kind !== "value" || work.value.activity === null) return null;
        const { maxConnections } = work.value;
        const { connectionCount } = work.value.activity;
        const ratio = connectionCount / maxConnections;

        return { facts: { connectionCount, maxConnections }, measured: { connections: ratio }, by: work.evidence };
      }),
    },
    IdleInTransaction: {
      level: "watch",
      consequences: [],
      checks: [checkHolder(topology, "idle-session")],
      find: createServerRule(({ work }) => {
        const ageMs = work.kind === "value" ? (work.value.activity?.oldestIdleInTransactionMs ?? null) : null;
        return ageMs === null || ageMs < idleInTransactionMs ? null : { facts: { ageMs }, by: work.evidence };
      }),
    },
    WraparoundNear: {
      level: "watch",
      consequences: ["clients-refused eventually"],
      checks: [checkHolder(topology, "old-snapshot")],
      find: createServerRule(({ work }) => {
        if (work.kind !== "value") return null;
        const [transactions, multixacts] = [work.value.oldestTransactionAge ?? 0, work.value.oldestMultixactAge ?? 0];
        const age = Math.max(transactions, multixacts);
        if (age < wraparoundWatchAge) return null;
        const what = `${engine}/wraparound.${multixacts > transactions ? "multixact" : "transaction"}`;
        return { facts: { age, what }, level: age >= wraparoundCriticalAge ? "critical" : "watch", by: work.evidence };
      }),
    },
    ChecksumFailures: {
      level: "critical",
      kind: "data",
      consequences: ["data-lost now"],
      checks: [checkLogs({ failure: /invalid page in block|page verification failed/ })],
      find: createServerRule(({ work }) => {
        const count = work.kind === "value" ? (work.value.checksumFailures ?? 0) : 0;
        return count === 0 ? null : { facts: { count }, by: work.evidence };
      }),
    },
    StartsReadOnly: {
      level: "degraded",
      consequences: ["clients-refused now"],
      checks: "states-its-cause",
      find: createServerRule(({ work, role }) =>
        role === "primary" && work.kind === "value" && work.value.startsReadOnly
          ? { facts: {}, by: work.evidence, ...(work.value.isReadOnlyForAll && { level: "critical" }) }
          : null,
      ),
    },
  } satisfies SharedFindings<keyof typeof messages, S>;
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
