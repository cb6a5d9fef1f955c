// Decides when a fault has stopped a cluster's usual work. A finding says that there is a fault, and the counters say for
// how long clients felt it. Work that stops without a fault has ended of its own accord.
import { leadsTo } from "../../../contract/logic/consequences";
import { isFindingSeenOnlyOnce, isProbablyDown } from "../../../contract/logic/findings";
import { refusesClients } from "../../../contract/logic/service";
import { hasFindingTrait } from "../../../contract/logic/traits";
import type { FeltTime, Finding } from "../../../contract/model/health";
import {
  dateEnd,
  dateStall,
  dateStart,
  getLengthMs,
  joinWork,
  lostShare,
  type RatedWork,
  rateWork,
  usualSampleCount,
  type Work,
} from "./usual-work";

export const clientsNotMovedCode = "access/ClientsNotMoved";

/** A time in which the usual work has been missing. */
interface Gap extends Pick<FeltTime, "fromMs" | "fromRange"> {
  /** When a fault last accounted for it. Null if none has. */
  readonly explainedAtMs: number | null;
  /** Set if some other fault of a server began with it. It then counts if the work returns soon. */
  readonly beganWithFault?: true;
  /** The findings that account for it now. */
  readonly faults: readonly Finding[];
  /** Set while a new leader serves, and the clients of the old one have not arrived. */
  readonly successor: { readonly member: string; readonly sinceMs: number } | null;
}

export interface WorkMemory {
  readonly usual: readonly Work[];
  /** The servers that led when the work was last seen. */
  readonly leaders: readonly string[];
  /** Those that led at the last reading. */
  readonly lastLeaders: readonly string[];
  /** A reading that is too short to be judged alone. */
  readonly pending: Work | null;
  readonly last: RatedWork | null;
  readonly gap: Gap | null;
  /** The latest time of lost work that has ended. */
  readonly ended: FeltTime | null;
  /** The findings of the last poll that showed an outage, with its time. */
  readonly outage: { readonly findings: readonly Finding[]; readonly atMs: number } | null;
}

export interface WorkPoll {
  /** Null if the servers that do the work were not read. */
  readonly work: Work | null;
  /** True if requests still finish, and a slow server accounts for their small number. */
  readonly isSlow: boolean;
  /** Empty if clients need not find a leader. */
  readonly leaders: readonly string[];
  /** The findings of the previous poll, including those that maintenance has set aside, and its time. */
  readonly findings: readonly Finding[];
  readonly foundAtMs: number;
}

export const noWork: WorkMemory = {
  usual: [],
  leaders: [],
  lastLeaders: [],
  pending: null,
  last: null,
  gap: null,
  ended: null,
  outage: null,
};

const minWorkMs = 2_500;
const minStallMs = 12_000;
const maxStallShare = 0.5;
/** The loss of a leader is seen within this time. Work that stopped earlier was stopped by its owner, as before a switchover. */
const noticeMs = { fault: 12_000, plannedWork: 5_000 };
/** Other faults need up to this long to be reported, and a finding that is older than the second did not stop the work. */
const reportMs = { after: 120_000, before: 60_000 };
/** Clients that come back within this time after the fault were shut out until then. Others have given up. */
const retryMs = 120_000;

export function noteWork(before: WorkMemory, poll: WorkPoll): WorkMemory {
  const outages = poll.findings.filter(isOutage);
  const memory = outages.length === 0 ? before : { ...before, outage: { findings: outages, atMs: poll.foundAtMs } };
  if (poll.work === null) return memory;
  const isContinued = memory.pending !== null && memory.pending.untilMs >= poll.work.fromMs;
  const work = isContinued ? joinWork(memory.pending, poll.work) : poll.work;
  if (getLengthMs(work) < minWorkMs) return { ...memory, pending: work };

  const rated = rateWork(work, memory.usual);
  if (isStall(rated, memory, poll)) return { ...memory, pending: null, last: null, ended: dateStall(rated) };
  const isServed = rated.share > lostShare || isOnlySlow(rated, memory, poll);
  const judged = isServed ? noteServed(memory, rated, poll) : noteLost(memory, rated, poll);
  return { ...judged, pending: null, last: rated, lastLeaders: poll.leaders };
}

/**
 * Slowness accounts for little work only if no fault does. Requests that wait behind a fault, such as a lock, look merely slow
 * at first, because their time is averaged with those that finished before it.
 */
function isOnlySlow(work: RatedWork, memory: WorkMemory, { isSlow, findings }: WorkPoll): boolean {
  if (!isSlow) return false;
  const gap = memory.gap ?? openGap(memory, work);
  return !findings.some((one) => one.level !== "watch" && !hasFindingTrait(one, "measured") && accountsFor(one, gap));
}

function openGap({ last }: WorkMemory, work: RatedWork): Gap {
  return { ...dateStart(last, work), explainedAtMs: null, faults: [], successor: null };
}

/** A hung server cannot be read. Its next reading spans the hang, and shows whether it has worked meanwhile. */
function isStall(work: RatedWork, { gap }: WorkMemory, { findings, leaders }: WorkPoll): boolean {
  const isAboutUnreadLeader = ({ level, subject }: Finding): boolean =>
    level === "unknown" && subject.kind === "member" && leaders.includes(subject.member);
  const wasSuspected = findings.some((one) => leadsTo(one, "clients-refused now") || isAboutUnreadLeader(one));
  return gap === null && wasSuspected && getLengthMs(work) >= minStallMs && work.share <= maxStallShare;
}

function isOutage(finding: Finding): boolean {
  if (finding.code === clientsNotMovedCode || !leadsTo(finding, "clients-refused now")) return false;
  return finding.level === "critical" || isProbablyDown(finding);
}

function noteServed(memory: WorkMemory, work: RatedWork, { leaders }: WorkPoll): WorkMemory {
  const { gap, last } = memory;
  const usual = [...memory.usual, work].slice(-usualSampleCount);
  const wasOutage = gap !== null && (gap.explainedAtMs !== null || gap.beganWithFault === true);
  const ended = wasOutage && last !== null ? closeGap(gap, dateEnd(last, work)) : memory.ended;
  // The first reading of a new leader includes what it applied as a replica, so it does not show that clients have moved.
  const hasLed = findSuccessor(memory.lastLeaders, leaders) === undefined;
  return { ...memory, usual, leaders: hasLed ? leaders : memory.leaders, gap: null, ended };
}

function noteLost(memory: WorkMemory, work: RatedWork, poll: WorkPoll): WorkMemory {
  const gap = memory.gap ?? openGap(memory, work);
  const recent = memory.outage !== null && memory.outage.atMs >= gap.fromMs - noticeMs.fault ? memory.outage : null;
  const faults = poll.findings.filter((one) => accountsFor(one, gap));
  const followsOutage = memory.gap === null && recent?.findings.some((one) => accountsFor(one, gap)) === true;
  const member = findSuccessor(memory.leaders, poll.leaders);
  const isExplained = gap.explainedAtMs !== null || faults.length > 0 || followsOutage;

  if (member !== undefined && (isExplained || work.fromMs - gap.fromMs <= noticeMs.plannedWork)) {
    const successor = gap.successor?.member === member ? gap.successor : { member, sinceMs: work.untilMs };
    return { ...memory, gap: { ...gap, faults, successor, explainedAtMs: work.untilMs } };
  }
  if (member !== undefined) return forgetWork(memory, work.untilMs);

  const explainedAtMs = faults.length > 0 || followsOutage ? Math.max(gap.fromMs, poll.foundAtMs) : gap.explainedAtMs;
  const coincidence = poll.findings.some((one) => beganWith(one, gap)) && { beganWithFault: true as const };
  const next = { ...memory, gap: { ...gap, ...coincidence, faults, successor: null, explainedAtMs } };
  const isOver = work.untilMs > (explainedAtMs === null ? gap.fromMs + reportMs.after : explainedAtMs + retryMs);
  return isOver ? forgetWork(next, explainedAtMs ?? work.untilMs) : next;
}

function beganWith({ level, subject, expected, firstSeenAt }: Finding, gap: Gap): boolean {
  const isFault = level === "degraded" && expected === undefined && subject.kind !== "node";
  return isFault && firstSeenAt >= gap.fromMs - noticeMs.plannedWork && firstSeenAt <= gap.fromMs + noticeMs.fault;
}

/** A successor may lead beside the old leader for a while, as after a manual failover of Sentinel. */
function findSuccessor(before: readonly string[], now: readonly string[]): string | undefined {
  const hasOneLeft = before.some((one) => !now.includes(one));
  return now.find((one) => !before.includes(one)) ?? (hasOneLeft ? now[0] : undefined);
}

function accountsFor(finding: Finding, gap: Gap): boolean {
  if (finding.code === clientsNotMovedCode || !refusesClients(finding)) return false;
  if (finding.level === "unknown" && !isProbablyDown(finding) && !isFindingSeenOnlyOnce(finding)) return false;
  const delayMs = finding.firstSeenAt - gap.fromMs;
  if (!isOutage(finding) && delayMs < -reportMs.before && gap.explainedAtMs === null) return false;
  if (gap.explainedAtMs !== null) return true;
  if (finding.expected !== undefined) return delayMs <= noticeMs.plannedWork;
  return !hasFindingTrait(finding, "interruption") || delayMs <= noticeMs.fault;
}

/** Ends the wait for the usual work, which is learnt anew. An outage that was explained lasted until `untilMs`. */
export function forgetWork({ gap, ended }: WorkMemory, untilMs: number): WorkMemory {
  return { ...noWork, ended: gap?.explainedAtMs == null ? ended : closeGap(gap, { untilMs }) };
}

function closeGap({ fromMs, fromRange }: Gap, end: Pick<FeltTime, "untilMs" | "untilRange">): FeltTime {
  const untilMs = end.untilMs === null ? null : Math.max(fromMs, end.untilMs);
  return { basis: "counters", fromMs, ...(fromRange && { fromRange }), ...end, untilMs };
}

/** Lists the present time of lost work and the one before. A gap lasts only while a fault or a new leader accounts for it. */
export function listLostWork({ gap, ended }: WorkMemory, nowMs: number, maxAgeMs: number): FeltTime[] {
  const recent = ended !== null && nowMs - (ended.untilMs ?? nowMs) < reportMs.after ? [ended] : [];
  if (gap?.explainedAtMs == null) return recent;
  const lasts = (gap.faults.length > 0 || gap.successor !== null) && nowMs - gap.explainedAtMs <= maxAgeMs;
  return [...recent, closeGap(gap, { untilMs: lasts ? null : gap.explainedAtMs })];
}
