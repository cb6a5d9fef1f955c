// Notices that the data which clients get has gone backwards, across a restart or a change of leader.
import { createHash } from "node:crypto";
import { buildSubjectKey } from "../../../../contract/logic/acceptance";
import { isCrash } from "../../../../contract/logic/findings";
import { hasRecoveryTrait } from "../../../../contract/logic/traits";
import type { Acceptance } from "../../../../contract/model/accepted-warnings";
import type { Assessment } from "../../../../contract/model/assessment";
import type { RunRecord } from "../../../../contract/model/recovery";
import type { DataPosition } from "../../../engines/api/data-position";
import type { LostWrites } from "../../poll/server-readings";
import { type EventRecord, type Loss, type SeenPosition, type ServerExit } from "./record";

type Extent = Pick<Loss, "count" | "unit">;
type CanaryLoss = NonNullable<Loss["canary"]>;

interface Known {
  readonly runs: readonly RunRecord[];
  readonly acceptances: readonly Acceptance[];
}

/** A count proves nothing about a crash that came later than this: the server may have saved, or clients have deleted. */
const maxCountAgeMs = 2 * 60_000;
/** Clients may delete a few keys between two polls. */
const keptKeyShare = 0.5;
const crashLoopMs = 30_000;

export function noteLosses(
  record: EventRecord,
  { takenAt }: Assessment,
  current: readonly DataPosition[],
  known: Known,
): EventRecord {
  // A shard's scope changes while it is resharded.
  const isOutdated = ({ member, scope }: SeenPosition): boolean =>
    current.some((one) => one.member === member && one.scope !== scope);
  const positions = new Map(record.positions.filter((one) => !isOutdated(one)).map((one) => [one.scope, one]));
  let losses = record.losses.filter((loss) => !isClosed(loss, known.acceptances));
  for (const now of current) {
    const before = positions.get(now.scope);
    const exit = record.exits.find((one) => one.member === now.member && one.noticedAtMs > (before?.seenAtMs ?? 0));
    // The comparison waits for the log, because an orderly shutdown saves what a crash loses.
    if (exit?.kind === "pending") continue;
    const seen = describePosition(now, before, takenAt);
    positions.set(now.scope, before && exit === undefined ? keepLastCommit(seen, before) : seen);
    const loss = before && detectLoss(before, now, exit, takenAt);
    if (loss && !known.runs.some((run) => hasReportedLoss(run, before.seenAtMs))) losses = addLoss(losses, loss, known);
  }
  return { ...record, positions: [...positions.values()], losses };
}

/** What the canary has lost is reported even if a plan foresaw it, because only this says how far back the loss goes. */
export function noteLostWrites(
  record: EventRecord,
  lost: readonly LostWrites[],
  atMs: number,
  known: Known,
): EventRecord {
  let { losses } = record;
  for (const { member, ...canary } of lost) {
    const isSame = (one: Loss): boolean =>
      one.unread === undefined &&
      one.lastAtMs >= canary.untilMs &&
      findAcceptance(one, known.acceptances) === undefined;
    // Several shards may have lost data at once.
    const same = losses.findLast((one) => isSame(one) && one.member === member) ?? losses.findLast(isSame);
    const code = hashLoss(`${member} ${canary.fromMs}`);
    const added: Loss = {
      code,
      member,
      predecessor: null,
      exit: "unknown",
      count: 0,
      unit: null,
      canary,
      atMs,
      lastAtMs: atMs,
    };
    const joined = same?.canary ? joinLostWrites(same.canary, canary) : canary;
    losses =
      same === undefined ? [...losses, added] : losses.map((one) => (one === same ? { ...one, canary: joined } : one));
  }
  return losses === record.losses ? record : { ...record, losses };
}

function joinLostWrites(one: CanaryLoss, other: CanaryLoss): CanaryLoss {
  return {
    count: one.count + other.count,
    fromMs: Math.min(one.fromMs, other.fromMs),
    untilMs: Math.max(one.untilMs, other.untilMs),
  };
}

export function hashLoss(identity: string): string {
  return createHash("sha256").update(identity).digest("hex").slice(0, 8);
}

function describePosition(now: DataPosition, before: SeenPosition | undefined, seenAtMs: number): SeenPosition {
  const { unit: _unit, origin: _origin, countMissing: _countMissing, ...kept } = now;
  if (before?.history !== now.history) return { ...kept, seenAtMs };
  const hasWritten = (now.changeCount ?? 0) > (before.changeCount ?? 0);
  return { ...kept, writtenAfter: hasWritten ? before.position : before.writtenAfter, seenAtMs };
}

/**
 * While no client commits, the position stays at the last commit, because what the log gains meanwhile is nobody's data.
 * It follows for one more poll, since a commit can reach the log a moment after it is visible.
 */
function keepLastCommit(now: SeenPosition, before: SeenPosition): SeenPosition {
  const isSameServer = now.member === before.member && now.history === before.history;
  if (!isSameServer || now.commitMark === undefined || now.commitMark !== before.commitMark) return now;
  if (before.isQuiet === undefined) return { ...now, isQuiet: true };
  return { ...now, isQuiet: true, position: before.position, lineage: before.lineage };
}

/** Returns the part of a position that clients can have been promised. Null if that is not known. */
function findPromised(before: SeenPosition): SeenPosition | null {
  if (before.waitsForReplica !== true) return before;
  if (before.confirmedPosition === undefined) return null;
  return { ...before, position: Math.min(before.position, before.confirmedPosition) };
}

function detectLoss(
  before: SeenPosition,
  now: DataPosition,
  exit: ServerExit | undefined,
  atMs: number,
): Loss | undefined {
  const isSuccessor = before.member !== now.member;
  // A position that falls within one run of a server has been reset on purpose, as by RESET MASTER.
  const hasRestarted = exit !== undefined && (exit.sign !== "reset" || isCrash(exit.kind));
  if (!hasRestarted && !isSuccessor) return undefined;
  // If the confirmed part is unknown, only a successor that has restarted and is behind counts, as after a restore.
  const owed = isSuccessor ? (findPromised(before) ?? (hasRestarted ? omitLineage(before) : null)) : before;
  if (owed === null) return undefined;
  const extent =
    comparePositions(owed, now) ?? (isSuccessor || exit === undefined ? null : compareCounts(before, now, exit));
  if (extent === null || extent === "nothing-lost") return undefined;
  const code = hashLoss(`${before.member} ${before.history} ${before.position}`);
  return {
    code,
    member: now.member,
    predecessor: isSuccessor ? before.member : null,
    exit: exit?.kind ?? "unknown",
    ...extent,
    atMs,
    lastAtMs: atMs,
  };
}

function omitLineage({ lineage: _lineage, ...counted }: SeenPosition): SeenPosition {
  return counted;
}

/** Returns null if the two positions have no history in common. */
function comparePositions(before: SeenPosition, now: DataPosition): Extent | "nothing-lost" | null {
  const resumed = [now, now.origin].find((one) => one?.history === before.history);
  if (resumed === undefined) return null;
  // New writes raise a position again, so its fall is only the least that was lost. A lineage shows all of it.
  const { position, lineage } = before;
  const abandoned = lineage === undefined ? 0 : (now.countMissing?.({ position, lineage }) ?? 0);
  // The canary reports its own lost writes.
  const missingOfClients = (before.clientPosition ?? Infinity) - (now.clientPosition ?? -Infinity);
  const missing = Math.min(Math.max(position - resumed.position, abandoned), missingOfClients);
  if (missing <= 0) return abandoned > 0 ? { count: 0, unit: null } : "nothing-lost";
  if (before.changeCount === undefined) return { count: missing, unit: now.unit };

  // The missing part may hold nothing but pings.
  const hasLoadedSnapshot = before.member === now.member && before.changeCount > 0;
  if (hasLoadedSnapshot) return { count: before.changeCount, unit: "changes" };
  return resumed.position <= (before.writtenAfter ?? -1) ? { count: missing, unit: null } : "nothing-lost";
}

function compareCounts(before: SeenPosition, now: DataPosition, exit: ServerExit): Extent | null {
  const { keyCount = 0, changeCount = 0, savedAt } = before;
  const isRecent = exit.noticedAtMs - before.seenAtMs <= maxCountAgeMs;
  const isEmptied = keyCount > 0 && now.keyCount === 0;
  const hasFewerKeys = isEmptied || (isRecent && (now.keyCount ?? keyCount) < keyCount * keptKeyShare);
  const wasUnsaved = savedAt === "never" || (savedAt !== undefined && isRecent && isCrash(exit.kind));
  const lostKeyCount = hasFewerKeys ? keyCount - (now.keyCount ?? 0) : 0;
  const lostChangeCount = wasUnsaved && keyCount > 0 ? changeCount : 0;
  if (lostChangeCount > lostKeyCount && savedAt !== "never") return { count: lostChangeCount, unit: "changes" };
  if (lostKeyCount > 0) return { count: lostKeyCount, unit: "keys" };
  return lostChangeCount > 0 ? { count: 0, unit: null } : null;
}

/** A failover states its loss on its own, and so does any plan that an operator approved at the risk of data. */
function hasReportedLoss(run: RunRecord, sinceMs: number): boolean {
  if (run.state === "refused" || (run.endedAt ?? Infinity) < sinceMs) return false;
  const concernsData = (run.effects ?? []).some(
    ({ kind, isProtectionOnly }) => kind !== "change" && kind !== "interruption" && isProtectionOnly === undefined,
  );
  return concernsData || run.risk === "R3" || hasRecoveryTrait(run, "failover");
}

function findAcceptance({ code }: Loss, acceptances: readonly Acceptance[]): Acceptance | undefined {
  return acceptances.find(({ key }) => key === buildSubjectKey("event", code));
}

function isClosed(loss: Loss, acceptances: readonly Acceptance[]): boolean {
  return findAcceptance(loss, acceptances)?.untilMs === null;
}

/** A server that keeps crashing has one loss that grows. One that has been accepted never stands for a later one. */
function addLoss(losses: readonly Loss[], loss: Loss, { acceptances }: Known): Loss[] {
  const open = losses.find(
    (one) =>
      one.member === loss.member &&
      loss.atMs - one.lastAtMs < crashLoopMs &&
      findAcceptance(one, acceptances) === undefined,
  );
  if (open === undefined) return [...losses, loss];
  // The canary may have noticed this loss first.
  if (open.canary !== undefined && open.unit === null)
    return losses.map((one) => (one === open ? { ...open, ...loss, code: open.code, atMs: open.atMs } : one));
  const count = open.unit === loss.unit ? open.count + loss.count : open.count;
  return losses.map((one) => (one === open ? { ...one, count, lastAtMs: loss.atMs } : one));
}
