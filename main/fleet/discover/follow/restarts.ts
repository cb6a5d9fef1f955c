// Decides from successive polls when a server may run with other settings than before.
import { hasRoleTrait, hasTrait } from "../../../../contract/logic/traits";
import type { Assessment } from "../../../../contract/model/assessment";
import type { MemberHealthAndMetrics } from "../../../../contract/model/health";

interface Age {
  readonly unit: "instant" | "duration";
  readonly valueMs: number;
}

export interface SeenServer {
  readonly state: "running" | "stopped" | "unread";
  /** The server's start time or uptime, if it was read. */
  readonly age: Age | null;
  /** True from a restart until the comparison. */
  readonly isNewProcess: boolean;
  /** When its settings are to be compared, or null if they need not be. */
  readonly dueAtMs: number | null;
  /** The comparisons since it was last seen running. */
  readonly checkCount: number;
}

export type SeenServers = ReadonlyMap<string, SeenServer>;

/** A server that has just started may still be restarted by its package or its operator. */
const settleMs = 15_000;
/** A server that does not answer may run on another port, now or after its upgrade. The last pause repeats. */
const awayPausesMs = [30_000, 120_000, 600_000, 3_600_000];

/** A command that reports once looks for a stopped server on another port at most this often. */
const stoppedPauseMs = 600_000;

export interface ServerTimes {
  /** A server that has run since before this time cannot have changed while nothing polled it. */
  readonly findComparedAtMs: (node: string) => number;
  /** For the engines whose servers do not report their own age. */
  readonly findProcessAgeMs: (member: string) => number | null;
}

/** Lists the hosts to compare after a single poll. A server that does not answer is left out, because it would hold up the command. */
export function listChangedHosts(assessment: Assessment, times: ServerTimes): readonly string[] {
  const { members, takenAt } = assessment;
  const changed = members.filter((member) => {
    const comparedAtMs = times.findComparedAtMs(member.node);
    if (getState(member) === "stopped") return takenAt - comparedAtMs > stoppedPauseMs;
    const age = findAge(member, assessment, times);
    return age !== null && getStartMs(age, takenAt) > comparedAtMs;
  });
  const silent = listUnreadHosts(members);
  return [...new Set(changed.map(({ node }) => node))].filter((node) => !silent.has(node));
}

export function listUnreadHosts(members: readonly MemberHealthAndMetrics[]): ReadonlySet<string> {
  return new Set(members.filter((one) => getState(one) === "unread").map(({ node }) => node));
}

export function updateSeenServers(before: SeenServers, assessment: Assessment, times: ServerTimes): SeenServers {
  return new Map(
    assessment.members.map((member) => [
      member.member,
      updateServer(before.get(member.member), member, assessment, times),
    ]),
  );
}

function updateServer(
  before: SeenServer | undefined,
  member: MemberHealthAndMetrics,
  assessment: Assessment,
  times: ServerTimes,
): SeenServer {
  const { takenAt } = assessment;
  const state = getState(member);
  const age = state === "running" ? findAge(member, assessment, times) : null;
  const unchanged = {
    dueAtMs: null,
    checkCount: 0,
    isNewProcess: false,
    ...before,
    state,
    age: age ?? before?.age ?? null,
  };
  if (state !== "running") {
    const wasAway = before !== undefined && before.state !== "running";
    return wasAway ? unchanged : { ...unchanged, dueAtMs: takenAt + getAwayPauseMs(0), checkCount: 0 };
  }
  if (hasRestarted(before, age) ?? (age !== null && getStartMs(age, takenAt) > times.findComparedAtMs(member.node)))
    return { ...unchanged, isNewProcess: true, dueAtMs: takenAt + settleMs };
  return unchanged.isNewProcess ? unchanged : { ...unchanged, dueAtMs: null };
}

/** Returns null if no earlier poll can tell. Without an age, every return from silence counts. */
function hasRestarted(before: SeenServer | undefined, age: Age | null): boolean | null {
  if (before === undefined) return null;
  if (before.state === "stopped") return true;
  if (age === null) return before.state === "unread";
  if (before.age?.unit !== age.unit) return null;
  return age.unit === "instant" ? age.valueMs !== before.age.valueMs : age.valueMs < before.age.valueMs;
}

function getStartMs({ unit, valueMs }: Age, takenAt: number): number {
  return unit === "instant" ? valueMs : takenAt - valueMs;
}

function getState(member: MemberHealthAndMetrics): SeenServer["state"] {
  if (member.role.state !== "known" || hasRoleTrait(member, "hung")) return "unread";
  return hasRoleTrait(member, "stopped") ? "stopped" : "running";
}

function findAge({ member, figures }: MemberHealthAndMetrics, { traits }: Assessment, times: ServerTimes): Age | null {
  for (const { name, figure } of figures) {
    if (figure.state !== "known" || !hasTrait(traits, name, "describes-server")) continue;
    const { unit, value } = figure;
    if (typeof value === "number" && (unit === "instant" || unit === "duration")) return { unit, valueMs: value };
  }
  const valueMs = times.findProcessAgeMs(member);
  return valueMs === null ? null : { unit: "duration", valueMs };
}

function getAwayPauseMs(checkCount: number): number {
  return awayPausesMs[Math.min(checkCount, awayPausesMs.length - 1)] ?? 0;
}

/** Returns a host on which a comparison is due. */
export function findDueHost(seen: SeenServers, { members, nodes, takenAt }: Assessment): string | undefined {
  const isReachable = (node: string): boolean =>
    nodes.some((one) => one.node === node && one.reachability.state === "reachable");
  return members.find(({ member, node }) => (seen.get(member)?.dueAtMs ?? Infinity) <= takenAt && isReachable(node))
    ?.node;
}

export function markCompared(seen: SeenServers, members: readonly string[], nowMs: number): SeenServers {
  return new Map(
    [...seen].map(([member, one]): [string, SeenServer] => {
      if (!members.includes(member) || one.dueAtMs === null) return [member, one];
      const checkCount = one.checkCount + 1;
      return [
        member,
        {
          ...one,
          isNewProcess: false,
          checkCount,
          dueAtMs: one.state === "running" ? null : nowMs + getAwayPauseMs(checkCount),
        },
      ];
    }),
  );
}
