import type { Message } from "../../../contract/i18n/message";
import type { ServerContents } from "../drill-target";
import type { AcknowledgedWrite } from "../writes";

/** What the drill read directly from the servers at one time. */
export interface Survey {
  readonly atMs: number;
  /** The servers that answered, by host. */
  readonly servers: ReadonlyMap<string, ServerContents>;
  /** The hosts that were frozen, switched off or without contact to a majority. */
  readonly impaired: ReadonlySet<string>;
}

/** A plan that was approved, by the operator or automatically. */
export interface ApprovedPlan {
  readonly atMs: number;
  readonly endedAtMs: number;
  readonly warnings: readonly Message[];
  readonly isSwitchover: boolean;
}

/** A fault after which the engine may replace the server on `host` by itself, with asynchronous replication. */
export interface EngineRisk {
  readonly host: string;
  readonly atMs: number;
}

/** The record of one round. All times are by `performance.now()`. */
export interface RoundHistory {
  readonly writes: readonly AcknowledgedWrite[];
  readonly surveys: readonly Survey[];
  readonly plans: readonly ApprovedPlan[];
  readonly engineRisks: readonly EngineRisk[];
}

/** A period in which a host may acknowledge writes although another server has replaced it. */
export interface SecondLeaderPeriod {
  readonly host: string;
  readonly fromMs: number;
  readonly untilMs: number;
}

/** What the plans of a round said could happen, and what the engine's own failover can do without any plan. */
export interface Announcements {
  readonly losableIds: ReadonlySet<number>;
  readonly secondLeaders: readonly SecondLeaderPeriod[];
}

/** The warnings that announce a loss, and the parameter that names the servers whose own writes may be lost. */
const lossWarnings: Readonly<Record<string, string>> = {
  "postgresql/warning.unsent-lost": "primary",
  "postgresql/warning.may-still-commit": "primary",
  "postgresql/warning.not-durable": "primary",
  "postgresql/warning.durability-unread": "primary",
  "postgresql/warning.ends-at-work": "primary",
  "postgresql/warning.attested": "primary",
  "postgresql/warning.attested-others": "members",
  "postgresql/warning.copies-left-out": "members",
  "postgresql/warning.lacks-commits": "primary",
  "postgresql/warning.passes-over": "other",
  "postgresql/warning.fences": "member",
  "postgresql/warning.rewinds": "member",
  "postgresql/warning.rebuilds": "member",
  "patroni/warning.fenced": "member",
  "safety/start.discards": "member",
  "safety/start.may-discard": "member",
  "safety/start.may-be-replaced": "member",
  "patroni/warning.data-thrown-away": "member",
  "mysql/warning.unsent-lost": "primary",
  "mysql/warning.lacks": "other",
  "mysql/behind-by-position": "other",
  "mysql/warning.lacks-log": "other",
  "mysql/warning.copies-left-out": "members",
  "mysql/warning.fences": "member",
  "mysql/warning.keeps-old-data": "member",
  "redis-sentinel/warning.unsent-gone": "master",
  "redis-sentinel/warning.copies-left-out": "members",
  "redis-sentinel/warning.passes-over": "other",
  "redis-sentinel/warning.writes-dropped": "member",
  "redis-sentinel/warning.fences": "member",
  "redis-sentinel/warning.fences-unsaved": "member",
  "redis-cluster/warning.unsent-lost": "master",
  "redis-cluster/warning.copies-left-out": "members",
  "redis-cluster/warning.writes-dropped": "member",
  "redis-cluster/warning.data-given-up": "members",
};
/** The warnings that announce the loss of every write that the promoted server lacks. */
const promotionWarnings = {
  "patroni/warning.unchecked": "member",
  "patroni/warning.commits-lost": "member",
  "mysql/candidate.position-unknown": "member",
};
const secondLeaderWarnings = {
  "postgresql/warning.starts-when-switched-on": "primary",
  "postgresql/warning.attested-others": "members",
  "postgresql/warning.left-alone": "primary",
  "postgresql/warning.restarts-by-itself": "member",
  "mysql/warning.attested": "primary",
  "mysql/warning.left-alone": "primary",
  "mysql/warning.restarts-by-itself": "member",
  "redis-sentinel/warning.stays-master": "member",
};

/** A failover that the engine began during a fault completes within this time after the fault has ended. */
const lateFailoverMs = 15_000;

export function collectAnnouncements(history: RoundHistory): Announcements {
  const engineRisks = history.engineRisks.filter((risk) => wasLeader(history, risk));
  const warned = history.plans.flatMap(({ warnings, atMs }) =>
    listNamedHosts(warnings, secondLeaderWarnings).map((host) => ({ host, atMs })),
  );
  return {
    losableIds: new Set([
      ...history.plans.flatMap((plan) => listAnnouncedIds(history, plan)),
      ...engineRisks.flatMap((risk) => listUnreplicatedIds(history, risk)),
    ]),
    secondLeaders: [...engineRisks, ...warned].map((risk) => findSecondLeaderPeriod(history, risk)),
  };
}

/** Members are named `p1` or `s1:6379`, and several are joined with commas. */
function listNamedHosts(warnings: readonly Message[], parameters: Readonly<Record<string, string>>): readonly string[] {
  return warnings.flatMap(({ code, facts }) => {
    const names = facts[parameters[code] ?? ""];
    return names === undefined ? [] : String(names).replaceAll(/:\d+/g, "").split(", ");
  });
}

function findLastContents({ surveys }: RoundHistory, host: string, atMs: number): ServerContents | undefined {
  return surveys.findLast((one) => one.atMs <= atMs && one.servers.has(host))?.servers.get(host);
}

/** Lists the rows that a host held when it was last read before `atMs`, and those it acknowledged until `untilMs`. */
function listKnownIds(history: RoundHistory, host: string, atMs: number, untilMs = atMs): readonly number[] {
  const own = history.writes.filter((write) => write.host === host && write.sentAt <= untilMs);
  return [...(findLastContents(history, host, atMs)?.ids ?? []), ...own.map(({ id }) => id)];
}

/**
 * Lists the rows that the servers other than `named` had applied or received. MySQL's warning of unsent transactions
 * covers only what no replica received, so if it stands alone, the servers that are down count too.
 */
function listOtherCopies(
  history: RoundHistory,
  { warnings, atMs }: ApprovedPlan,
  named: readonly string[],
): readonly ReadonlySet<number>[] {
  const surveys = history.surveys.filter((one) => one.atMs <= atMs);
  const isOnlyUnsent = warnings.every(({ code }) => code === "mysql/warning.unsent-lost" || !(code in lossWarnings));
  const lastContents = new Map(surveys.slice(isOnlyUnsent ? 0 : -1).flatMap(({ servers }) => [...servers]));
  return [...lastContents].flatMap(([host, { ids, relayedIds }]) =>
    named.includes(host) ? [] : [ids, relayedIds ?? ids],
  );
}

/** A warning covers only the rows of the servers that it names, and none that another running server holds. */
function listAnnouncedIds(history: RoundHistory, plan: ApprovedPlan): readonly number[] {
  const { warnings, atMs, endedAtMs } = plan;
  const named = listNamedHosts(warnings, lossWarnings);
  const others = listOtherCopies(history, plan, named);
  const onlyOnNamed = named
    .flatMap((host) => listKnownIds(history, host, atMs, endedAtMs))
    .filter((id) => !others.some((ids) => ids.has(id)));
  const notOnPromoted = listNamedHosts(warnings, promotionWarnings).flatMap((host) => {
    const held = findLastContents(history, host, atMs)?.ids;
    return history.writes.flatMap(({ id, sentAt }) => (sentAt <= atMs && held?.has(id) !== true ? id : []));
  });
  return [...onlyOnNamed, ...notOnPromoted];
}

function wasLeader(history: RoundHistory, { host, atMs }: EngineRisk): boolean {
  return (
    findLastContents(history, host, atMs)?.isLeader === true ||
    history.writes.findLast(({ sentAt }) => sentAt <= atMs)?.host === host
  );
}

/** The engine may promote any replica, so it can lose each row that one of them lacked just after the fault. */
function listUnreplicatedIds(history: RoundHistory, { host, atMs }: EngineRisk): readonly number[] {
  const afterMs = history.surveys.find((one) => one.atMs > atMs)?.atMs ?? atMs;
  const replicas = [...new Set(history.surveys.flatMap(({ servers }) => [...servers.keys()]))]
    .filter((other) => other !== host)
    .map((other) => new Set(listKnownIds(history, other, afterMs)))
    // A server without any row belongs to another shard.
    .filter(({ size }) => size > 0);
  return listKnownIds(history, host, atMs).filter((id) => replicas.some((ids) => !ids.has(id)));
}

/**
 * The period ends when the host works again and is a replica. If no other server has taken over, it ends once a late
 * failover is ruled out, or when a switchover plan promises to keep the host's writes.
 */
function findSecondLeaderPeriod(
  { surveys, writes, plans }: RoundHistory,
  { host, atMs }: EngineRisk,
): SecondLeaderPeriod {
  const working = surveys.filter((one) => one.atMs > atMs && one.servers.has(host) && !one.impaired.has(host));
  const backAtMs = working[0]?.atMs ?? Infinity;
  const replacedAtMs = writes.find((one) => one.host !== host && one.sentAt > atMs)?.sentAt ?? Infinity;
  const asLeader = [
    ...working.filter((one) => one.atMs > backAtMs + lateFailoverMs),
    ...plans.filter((one) => one.isSwitchover && one.atMs >= backAtMs),
  ].filter((one) => one.atMs < replacedAtMs);
  const asReplica = working.filter(({ servers }) => servers.get(host)?.isLeader === false);
  return { host, fromMs: atMs, untilMs: Math.min(...[...asLeader, ...asReplica].map((one) => one.atMs)) };
}

/** Counts the writes that a host acknowledged, as announced, after another server had replaced it. */
export function countSecondLeaderWrites(
  { secondLeaders }: Announcements,
  writes: readonly AcknowledgedWrite[],
): number {
  return writes.filter(({ host, sentAt }) =>
    secondLeaders.some(
      (period) =>
        period.host === host &&
        sentAt <= period.untilMs &&
        writes.some((one) => one.host !== host && one.sentAt > period.fromMs && one.acknowledgedAt < sentAt),
    ),
  ).length;
}

/** Returns true if the host still leads although it was replaced. Its rows then say nothing about what was lost. */
export function isReplacedLeader(
  { secondLeaders }: Announcements,
  writes: readonly AcknowledgedWrite[],
  host: string,
): boolean {
  return secondLeaders.some(
    (period) =>
      period.host === host &&
      period.untilMs === Infinity &&
      writes.some((one) => one.host !== host && one.sentAt > period.fromMs),
  );
}
