// The one rule for a leader that confirms a write only with the help of its replicas.
import type { FailureImpact } from "../../../../contract/model/tolerance";

export interface WriteQuorum {
  readonly leader: string;
  readonly needs: number;
  /** How many connections can confirm writes now, including those of unmonitored servers. */
  readonly has: number;
  /** The member behind each of those connections that has one. */
  readonly confirmers: readonly string[];
  /** What clients see once too few remain. */
  readonly shortage: Omit<FailureImpact, "member">;
}

/** Replaces the impact of each replica without which too few would confirm. If the leader is lost too, its failover decides. */
export function applyWriteQuorum(
  impacts: readonly FailureImpact[],
  { leader, needs, has, confirmers, shortage }: WriteQuorum,
  ended: ReadonlySet<string>,
): readonly FailureImpact[] {
  if (ended.has(leader)) return impacts;
  const countLostWith = (member: string): number => confirmers.filter((one) => one === member || ended.has(one)).length;
  const needed = new Set(confirmers.filter((member) => has - countLostWith(member) < needs));
  return [
    ...impacts.filter(({ member }) => !needed.has(member)),
    ...[...needed].map((member) => ({ member, ...shortage })),
  ];
}
