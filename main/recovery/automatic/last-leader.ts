import type { Assessment } from "../../../contract/model/assessment";

/** The member that Evenkeel last saw as the only leader. */
export interface LastLeader {
  readonly member: string;
  /** Null in an engine that does not number its leaders. */
  readonly timeline: number | null;
}

/** The roles of the engines in which Evenkeel itself replaces the leader. The other engines remember their own. */
const leaderRoles = ["postgresql/role.primary", "redis-replication/role.master"];

/** Returns the last leader after a new assessment. */
export function updateLastLeader(before: LastLeader | null, { members }: Assessment): LastLeader | null {
  const [leader, ...rivals] = members.filter(
    ({ role }) => role.state === "known" && leaderRoles.includes(String(role.value)),
  );
  const previous = members.find(({ member }) => member === before?.member);
  const previousRole = previous?.role.state === "known" ? String(previous.role.value) : null;
  if (leader === undefined || rivals.length > 0)
    return previous === undefined || /\/role\.(standby|replica)$/.test(previousRole ?? "") ? null : before;
  const figure = leader.figures.find(({ name }) => name.endsWith("/figure.timeline"))?.figure;
  const timeline = figure?.state === "known" && typeof figure.value === "number" ? figure.value : null;
  // A replaced primary that returns while its successor is unreachable is not the last leader.
  const isReplaced =
    previous !== undefined && previousRole === null && timeline !== null && timeline < (before?.timeline ?? 0);
  return isReplaced ? before : { member: leader.member, timeline };
}
