import { createMessage } from "../../../../contract/i18n/message";
import type { FindingCode } from "../../../../contract/model/health";
import type { FaultTolerance } from "../../../../contract/model/tolerance";
import type { Shortfall, TakeoverGroup } from "../../api/safety";
import type { QuorumEngineId } from "../messages";
import { isMemberStateUnknown, type MemberWithProcess } from "../process/member-process";
import { listTakeoverObstacles, toShortfalls } from "../safety/takeover";
import { createQuorumChecks, type QuorumAdapter } from "./voting";

interface ElectionFacts {
  readonly voters: readonly MemberWithProcess[];
  readonly evidence: TakeoverGroup["evidence"];
  /** The engine's finding about voters that are missing. */
  readonly reportedAs: FindingCode;
  readonly listShortfalls?: (member: string) => readonly Shortfall[];
}

/** Describes a leader that can only be replaced by stopping it, so that the other voters must be a majority. */
export function listElectionGroups<S>(
  engine: QuorumEngineId,
  voting: QuorumAdapter<S>,
  now: S,
  { voters, evidence, reportedAs, listShortfalls }: ElectionFacts,
): readonly TakeoverGroup[] {
  const [leader, ...rivals] = voting.leaders(now);
  if (leader === undefined || rivals.length > 0 || voting.quorum(now) === null) return [];
  const inSync = voting.inSync(now).map(({ member }) => member);
  const unknown = voters.filter(({ memberState }) => isMemberStateUnknown(memberState)).map(({ member }) => member);
  const message = createQuorumChecks(engine, voting).majorityWithout(now, leader);
  const candidates = [...new Set([...inSync, ...voters.map(({ member }) => member)])]
    .filter((member) => member !== leader.member)
    .map((member) => ({
      member,
      shortfalls: inSync.includes(member)
        ? (listShortfalls?.(member) ?? [])
        : toShortfalls(
            unknown.includes(member) ? "unread" : "not-replicating",
            createMessage("safety/voter-not-in-sync", { member }),
          ),
    }));
  const kind = voting.mayMiss(now) ? "unread" : "down";
  return [
    {
      leader: leader.member,
      shortfalls: message === null ? [] : [{ kind, message, reportedAs }],
      candidates,
      evidence,
    },
  ];
}

/** Spare votes are of no use if no voter could take over from the leader. */
export function limitToleranceToSuccessors(
  tolerances: readonly FaultTolerance[],
  groups: readonly TakeoverGroup[],
): readonly FaultTolerance[] {
  if (groups.every((group) => listTakeoverObstacles(group).length === 0)) return tolerances;
  return tolerances.map((one) =>
    (one.tolerates ?? 0) > 0 ? { ...one, needs: one.has ?? one.needs, tolerates: 0 } : one,
  );
}
