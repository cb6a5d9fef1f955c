import type { EngineMember } from "../engine/api/member";

/** The member that Evenkeel last saw as the only leader. */
export interface LastLeader {
  readonly member: string;
  /** The leader's timeline ID, or null for an engine that has no timelines. */
  readonly timeline: number | null;
}

/**
 * The leader roles of PostgreSQL and plain Redis replication, where Evenkeel performs the failover. The other engines
 * keep track of their own leader.
 */
const leaderRoles = ["postgresql/role.primary", "redis-replication/role.master"];

/** Updates the record of a cluster's last known leader from a new assessment. */
export function updateLastLeader(
  before: LastLeader | null,
  { members }: { readonly members: readonly EngineMember[] },
): LastLeader | null {
  const [leader, ...rivals] = members.filter(
    ({ role }) => role.state === "known" && leaderRoles.includes(String(role.value)),
  );
  const previous = members.find(({ member }) => member === before?.member);
  const previousRole = previous?.role.state === "known" ? String(previous.role.value) : null;
  if (leader === undefined || rivals.length > 0)
    return previous === undefined || /\/role\.(standby|replica)$/.test(previousRole ?? "") ? null : before;
  const metric = leader.figures.find(({ name }) => name.endsWith("/figure.timeline"))?.figure;
  const timeline = metric?.state === "known" && typeof metric.value === "number" ? metric.value : null;
  // If the recorded leader is unreachable and the visible primary is on an older timeline, keep the recorded leader.
  // The visible primary is a former leader that came back after being replaced.
  const isReplaced =
    previous !== undefined && previousRole === null && timeline !== null && timeline < (before?.timeline ?? 0);
  return isReplaced ? before : { member: leader.member, timeline };
}
