// Notices that a server's process has ended, and keeps the crashes that no alert has reported.
import { isCrash, mayBeOutage } from "../../../../contract/logic/findings";
import { actsOnMember, listChangingSteps } from "../../../../contract/logic/run-effects";
import { hasFindingTrait, hasRoleTrait } from "../../../../contract/logic/traits";
import type { Assessment } from "../../../../contract/model/assessment";
import type { ExitKind } from "../../../../contract/model/health";
import type { RunRecord } from "../../../../contract/model/recovery";
import type { ProcessReading } from "../../poll/server-readings";
import type { DueProblem } from "../due";
import { isAbsent } from "../memory";
import { isPlatformOutage } from "../platform-outage";
import type { MaintenanceByHost } from "../work/windows";
import { eventSpanMs, type Crash, type EventRecord, type ServerExit, type Sighting } from "./record";

/** A start time is computed from the host's uptime, so it differs a little in each poll. */
const startToleranceMs = 10_000;
/** A leader that was away for longer has had an outage or a successor, which is an incident already. */
const briefAbsenceMs = 45_000;

export function noteProcesses(
  record: EventRecord,
  assessment: Assessment,
  readings: ReadonlyMap<string, ProcessReading>,
): EventRecord {
  const { members, takenAt, tookMs } = assessment;
  const earlier = new Map(record.servers.map((one) => [one.member, one]));
  const servers: Sighting[] = [];
  const exits: ServerExit[] = [];
  for (const server of members) {
    const before = earlier.get(server.member);
    const now = describeSighting(server, readings.get(server.member), before, takenAt - tookMs);
    const last = record.exits.find(({ member }) => member === server.member);
    const exit = (now && detectExit(before, now, last, takenAt)) ?? last;
    const sighting = now ?? before;
    if (sighting !== undefined) servers.push(sighting);
    if (exit !== undefined) exits.push(isAbsent(server) ? exit : noteReturn(exit, takenAt));
  }
  return { ...record, servers, exits };
}

/** Returns undefined if the poll shows nothing of the server. */
function describeSighting(
  server: Assessment["members"][number],
  reading: ProcessReading | undefined,
  before: Sighting | undefined,
  seenAtMs: number,
): Sighting | undefined {
  const { pid = null, startedAtMs = null, requestCount = null } = reading ?? {};
  if (server.role.state !== "known" && pid === null) return undefined;
  // A process that has stopped answering may be recovering from a crash that only its counter will show.
  const isSilent = requestCount === null && pid !== null && pid === before?.pid && before.requestCount !== null;
  return {
    member: server.member,
    pid,
    startedAtMs,
    isStopped: hasRoleTrait(server, "stopped"),
    isLeader: isAbsent(server) ? before?.isLeader === true : hasRoleTrait(server, "leads"),
    requestCount: isSilent ? before.requestCount : requestCount,
    seenAtMs: isSilent ? before.seenAtMs : seenAtMs,
    ...(isAbsent(server) && before?.isReported && { isReported: true }),
  };
}

function detectExit(
  before: Sighting | undefined,
  now: Sighting,
  last: ServerExit | undefined,
  noticedAtMs: number,
): ServerExit | undefined {
  const sign = findSign(before, now);
  if (sign === undefined) return undefined;
  const isStillDown = last !== undefined && last.backAtMs === undefined;
  // A counter falls at the first poll after any start, which may follow a stop that is known already.
  if (sign === "reset" && isStillDown) return undefined;
  return {
    member: now.member,
    sign,
    kind: "pending",
    wasLeader: before?.isLeader === true,
    startedAtMs: before?.startedAtMs ?? null,
    runningAtMs: before?.seenAtMs ?? null,
    noticedAtMs,
    ...((before?.isReported ?? (isStillDown && last.isReported)) && { isReported: true }),
  };
}

function findSign(before: Sighting | undefined, now: Sighting): ServerExit["sign"] | undefined {
  if (now.isStopped) return before?.isStopped === true ? undefined : "stopped";
  if (before === undefined || before.isStopped) return undefined;
  if (before.pid !== null && now.pid !== null && before.pid !== now.pid) return "restarted";
  // A host that has booted gives out the same process IDs again.
  if ((now.startedAtMs ?? 0) - (before.startedAtMs ?? Infinity) > startToleranceMs) return "restarted";
  return (now.requestCount ?? Infinity) < (before.requestCount ?? 0) ? "reset" : undefined;
}

/** A server that has started again may have logged how its last run ended, so an unknown exit is read once more. */
function noteReturn(exit: ServerExit, backAtMs: number): ServerExit {
  if (exit.backAtMs !== undefined) return exit;
  const isWorthReading = exit.kind === "unknown" && exit.runningAtMs !== null;
  return { ...exit, backAtMs, ...(isWorthReading && { kind: "pending" }) };
}

export function noteExitKind(record: EventRecord, { member, noticedAtMs }: ServerExit, kind: ExitKind): EventRecord {
  const isSame = (one: ServerExit): boolean => one.member === member && one.noticedAtMs === noticedAtMs;
  return { ...record, exits: record.exits.map((one) => (isSame(one) ? { ...one, kind } : one)) };
}

interface Work {
  readonly runs: readonly RunRecord[];
  readonly windows: MaintenanceByHost;
}

/** Turns each crash that is over into an event, unless someone knows of it already. */
export function noteCrashes(record: EventRecord, assessment: Assessment, work: Work): EventRecord {
  const { takenAt } = assessment;
  const ended = record.exits.filter((one) => one.backAtMs !== undefined && isCrash(one.kind) && !one.isReported);
  if (ended.length + record.crashes.length === 0) return record;
  const recent = record.crashes.filter(({ recordedAtMs }) => takenAt - recordedAtMs < eventSpanMs);
  const crashes = ended
    .filter((exit) => isNews(exit, record, assessment, work))
    .reduce((all, exit) => addCrash(all, exit, takenAt), recent);
  const exits = record.exits.map((one): ServerExit => (ended.includes(one) ? { ...one, isReported: true } : one));
  return { ...record, exits, crashes };
}

function isNews(
  exit: ServerExit,
  record: EventRecord,
  { members, takenAt }: Assessment,
  { runs, windows }: Work,
): boolean {
  const { member, kind, runningAtMs, noticedAtMs } = exit;
  if (runningAtMs === null || runs.some((run) => hasHandled(run, member, runningAtMs, takenAt))) return false;
  // The finding about lost data says how the server ended.
  if (record.losses.some((loss) => loss.member === member && loss.lastAtMs >= noticedAtMs)) return false;
  // A command that polls once may find a crash of last week.
  const startedAtMs = record.servers.find((one) => one.member === member)?.startedAtMs ?? null;
  const latestMs = exit.sign === "reset" || startedAtMs === null ? runningAtMs : Math.max(runningAtMs, startedAtMs);
  if (takenAt - latestMs > eventSpanMs) return false;
  // Whoever opened a window for this night may switch the host off.
  const window = windows.get(members.find((one) => one.member === member)?.node ?? "");
  return kind !== "host-crashed" || window === undefined || window.isRecurring === true;
}

/** The run has ended the process itself, or has brought the server back. */
function hasHandled(run: RunRecord, member: string, fromMs: number, untilMs: number): boolean {
  return listChangingSteps(run, fromMs, untilMs).some((step) => actsOnMember(step, member));
}

function addCrash(crashes: readonly Crash[], exit: ServerExit, recordedAtMs: number): Crash[] {
  const { member, kind, wasLeader, runningAtMs, noticedAtMs } = exit;
  const lastSeenAtMs = runningAtMs ?? noticedAtMs;
  // The exit on a lost host is noticed only at its return.
  const atMs = kind === "host-crashed" ? lastSeenAtMs : noticedAtMs;
  const hasInterrupted = wasLeader && recordedAtMs - lastSeenAtMs <= briefAbsenceMs;
  const count = (crashes.find((one) => one.member === member)?.count ?? 0) + 1;
  const crash = { member, kind, hasInterrupted, count, atMs, recordedAtMs };
  return [...crashes.filter((one) => one.member !== member), crash];
}

/** An alert that names a server's absence has reported its crash. */
export function noteReported(record: EventRecord, due: readonly DueProblem[]): EventRecord {
  const sent = due.filter(({ alertLevel }) => alertLevel === "critical" || alertLevel === "degraded");
  if (sent.length === 0) return record;
  const isNamed = (member: string, wasLeader: boolean): boolean => sent.some((one) => reports(one, member, wasLeader));
  return {
    ...record,
    servers: record.servers.map((one) => (isNamed(one.member, one.isLeader) ? { ...one, isReported: true } : one)),
    exits: record.exits.map((one) =>
      one.backAtMs === undefined && isNamed(one.member, one.wasLeader) ? { ...one, isReported: true } : one,
    ),
  };
}

/** An outage has not reported a follower that crashed long after it began. */
function reports({ root, symptoms, absentMembers }: DueProblem, member: string, wasLeader: boolean): boolean {
  if (!absentMembers.includes(member)) return false;
  if (!mayBeOutage(root) || root.subject.kind !== "cluster" || isPlatformOutage(root)) return true;
  if (wasLeader && hasFindingTrait(root, "interruption")) return true;
  return symptoms.some(({ subject }) => subject.kind === "member" && subject.member === member);
}
