// What the judgement of a poll needs from the earlier ones. A restart loses it, which can only send an alert sooner.
import type { Message } from "../../../contract/i18n/message";
import { isServerFailure, mayBeOutage } from "../../../contract/logic/findings";
import { findSubjectHost } from "../../../contract/logic/subjects";
import { hasRoleTrait } from "../../../contract/logic/traits";
import type { Assessment } from "../../../contract/model/assessment";
import type { Finding, MemberHealthAndMetrics } from "../../../contract/model/health";
import { isTimeoutMessage } from "../../remote/probe/probe";
import type { UnfencedLeader } from "./circumstances";

export interface Absence {
  readonly sinceMs: number;
  /** True if it began without an answer. A shutdown closes its connections, and a power cut or a hang does not. */
  readonly beganSilently: boolean;
  /** The members that led when it began. */
  readonly leaders: readonly string[];
  /** When a poll first showed that another server had taken this one's place as a leader. */
  readonly replacedAtMs?: number;
}

export interface Cover {
  /** When the finding was last a symptom. */
  readonly atMs: number;
  /** The work that explained its problem then. */
  readonly work?: Message | undefined;
  /** True if that problem was no outage, so that the finding pages if it becomes one. */
  readonly isFromWarning?: boolean;
}

export interface ProblemMemory {
  /** The members that led at the last poll that showed a leader. */
  readonly leaders: readonly string[];
  /** Since when every server has been running and readable. Null if one is not. */
  readonly soundSinceMs: number | null;
  /** By member, for each that is stopped, hung or unreadable. */
  readonly absences: ReadonlyMap<string, Absence>;
  /** When each host was last unreachable. */
  readonly unreachableAtMs: ReadonlyMap<string, number>;
  /** By the identities of recent symptoms. */
  readonly covers: ReadonlyMap<string, Cover>;
  /** The recent findings that refused clients, with the time of their last poll. */
  readonly refusals: readonly { readonly finding: Finding; readonly atMs: number }[];
  /** By identity, when a problem last explained each logged error. */
  readonly explainedErrors: ReadonlyMap<string, number>;
}

export const emptyProblemMemory: ProblemMemory = {
  leaders: [],
  soundSinceMs: null,
  absences: new Map(),
  unreachableAtMs: new Map(),
  covers: new Map(),
  refusals: [],
  explainedErrors: new Map(),
};

export function isAbsent(server: MemberHealthAndMetrics): boolean {
  return server.role.state !== "known" || hasRoleTrait(server, "stopped") || hasRoleTrait(server, "hung");
}

export function rememberServers(
  before: ProblemMemory,
  assessment: Assessment,
  unfenced: readonly UnfencedLeader[],
): ProblemMemory {
  const { members, nodes, findings, takenAt } = assessment;
  const leaders = members.filter((one) => hasRoleTrait(one, "leads")).map(({ member }) => member);
  const isSound = members.every(({ role }) => role.state === "known") && !findings.some(isServerFailure);
  const absences = members.filter(isAbsent).map((server): [string, Absence] => {
    const absence = before.absences.get(server.member) ?? {
      sinceMs: takenAt,
      beganSilently: isSilent(server, assessment),
      leaders: before.leaders,
    };
    const isReplaced =
      unfenced.some(({ member }) => member === server.member) || hasSuccessor(server, absence, leaders, findings);
    return [server.member, isReplaced ? { replacedAtMs: takenAt, ...absence } : absence];
  });
  const unreachable = nodes.filter(({ reachability }) => reachability.state === "unreachable");
  return {
    ...before,
    leaders: leaders.length > 0 ? leaders : before.leaders,
    soundSinceMs: isSound ? (before.soundSinceMs ?? takenAt) : null,
    absences: new Map(absences),
    unreachableAtMs: new Map([...before.unreachableAtMs, ...unreachable.map(({ node }) => [node, takenAt] as const)]),
  };
}

/** In a cluster with several leaders, a new one may have replaced another. So no outage may be left. */
function hasSuccessor(
  { member }: MemberHealthAndMetrics,
  absence: Absence,
  leaders: readonly string[],
  findings: readonly Finding[],
): boolean {
  if (!absence.leaders.includes(member) || findings.some(mayBeOutage)) return false;
  return leaders.some((leader) => !absence.leaders.includes(leader));
}

const silentHostCodes: readonly string[] = ["ssh/silent", "ssh/unreachable", "ssh/lost-to-peers"];

function isSilent({ node }: MemberHealthAndMetrics, assessment: Assessment): boolean {
  return assessment.findings
    .filter(({ subject }) => findSubjectHost(subject, assessment) === node)
    .some(({ reason }) => reason !== undefined && (isTimeoutMessage(reason) || silentHostCodes.includes(reason.code)));
}
