// What the judgement of a poll needs from the earlier ones. A restart loses it, which can only send an alert sooner.
import { isServerFailure } from "../../contract/logic/findings";
import { hasRoleTrait } from "../../contract/logic/traits";
import type { Assessment } from "../../contract/model/assessment";

export interface SeenBackup {
  readonly name: string;
  readonly firstSeenAtMs: number;
  readonly lastSeenAtMs: number;
}

export interface IntentMemory {
  /** The members that led at the last poll that showed a leader. */
  readonly leaders: readonly string[];
  /** Since when every server has been running and readable. Null if one is not. */
  readonly soundSinceMs: number | null;
  /** The last backup that was seen on each member. */
  readonly backups: Map<string, SeenBackup>;
}

export function rememberPoll(before: IntentMemory | undefined, assessment: Assessment): IntentMemory {
  const { members, findings, setAside, takenAt } = assessment;
  const leaders = members.filter((one) => hasRoleTrait(one, "leads")).map(({ member }) => member);
  const isSound =
    members.every(({ role }) => role.state === "known") && ![...findings, ...setAside].some(isServerFailure);
  return {
    leaders: leaders.length > 0 ? leaders : (before?.leaders ?? []),
    soundSinceMs: isSound ? (before?.soundSinceMs ?? takenAt) : null,
    backups: before?.backups ?? new Map<string, SeenBackup>(),
  };
}
