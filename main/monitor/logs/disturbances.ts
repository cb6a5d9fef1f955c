// Keeps the times of a cluster's problems, restarts and changes of role, because its logs are read up to a minute later.
import { identifyFinding, isServerFailure } from "../../../contract/logic/findings";
import { newLogErrorCode } from "../../../contract/logic/log-memory";
import { listProblems, type OpenProblem } from "../../../contract/logic/problems";
import { hasFindingTrait } from "../../../contract/logic/traits";
import type { Assessment } from "../../../contract/model/assessment";

export interface Disturbance {
  readonly fromMs: number;
  readonly untilMs: number;
  /** An error that begins later than this is another matter, even while the disturbance lasts. */
  readonly lastOnsetMs: number;
  /** Set if clients failed without a known cause. That explains no error, but has been reported. */
  readonly isSymptom?: true;
  /** Set if the problem refused clients. Only then does it account for requests that kept failing. */
  readonly refusedClients?: true;
}

export type Disturbances = ReadonlyMap<string, Disturbance>;

export type Poll = Pick<Assessment, "problems" | "findings" | "setAside" | "events" | "members" | "takenAt">;

/** A server logs a fault before a poll shows it, and its peers keep complaining until they have connected again. */
const leadMs = 60_000;
const graceMs = 120_000;
/** A problem accounts for the errors that begin this near to its own start. */
const sameOnsetMs = 10 * 60_000;
const keptMs = 2 * 3_600_000;

/** A warning accounts for no error, and neither does a host that is only busy. */
function disturbsServers({ root, headline, level }: OpenProblem): boolean {
  if (root.code === newLogErrorCode || level === "watch" || hasFindingTrait(root, "past-event")) return false;
  if (level === "unknown") return headline.mayBeCritical === true || isServerFailure(root);
  return level === "critical" || root.subject.kind !== "node" || isServerFailure(root);
}

function describeProblem({ root, service, startedAt }: OpenProblem, untilMs: number): Disturbance {
  return {
    fromMs: startedAt,
    untilMs,
    lastOnsetMs: startedAt + sameOnsetMs,
    ...(hasFindingTrait(root, "measured") && { isSymptom: true }),
    ...((service === "none" || service === "part" || root.mayBeCritical) && { refusedClients: true }),
  };
}

export function notePoll(known: Disturbances, before: Poll | null, poll: Poll, isRecovering: boolean): Disturbances {
  const untilMs = poll.takenAt;
  const all = new Map([...known].filter(([, one]) => untilMs - one.untilMs < keptMs));
  for (const problem of listProblems(poll).filter(disturbsServers))
    all.set(`${identifyFinding(problem.root)} ${problem.startedAt}`, describeProblem(problem, untilMs));
  const isChanging = isRecovering || (before !== null && hasRoleChanged(before, poll));
  return isChanging ? noteChange(all, before?.takenAt ?? untilMs, untilMs) : all;
}

/** Notes a run, a restart or a change of role. It accounts for the errors of its time, unless requests keep failing. */
export function noteChange(known: Disturbances, fromMs: number, untilMs: number): Disturbances {
  const joined = [...known].find(
    ([, one]) => one.lastOnsetMs === Infinity && one.fromMs <= fromMs && fromMs <= one.untilMs + graceMs,
  );
  const [key, start] = joined ?? [`change ${fromMs}`, { fromMs, untilMs }];
  const change = { fromMs: start.fromMs, untilMs: Math.max(untilMs, start.untilMs), lastOnsetMs: Infinity };
  return new Map(known).set(key, change);
}

export function covers({ fromMs, untilMs, lastOnsetMs }: Disturbance, onsetAtMs: number, atMs: number): boolean {
  return onsetAtMs <= lastOnsetMs && atMs >= fromMs - leadMs && atMs <= untilMs + graceMs;
}

export function findRole({ members }: Pick<Poll, "members">, member: string): string | null {
  const role = members.find((one) => one.member === member)?.role;
  return role?.state === "known" ? String(role.value) : null;
}

function hasRoleChanged(before: Poll, poll: Poll): boolean {
  return poll.members.some(({ member, role }, at) => {
    const earlier = before.members[at];
    if (earlier?.member !== member || earlier.role.state !== "known" || role.state !== "known") return false;
    return earlier.role.value !== role.value;
  });
}
