import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { FailureImpact, FaultTolerance } from "../../../../contract/model/tolerance";
import type { MemberConditionParams } from "../plans/conditions";
import type { QuorumEngineId } from "../messages";
import { computeTolerableHostFailures } from "./quorum";

interface Voter {
  readonly member: string;
  readonly node: string;
}

/** Accessors for the snapshot of a cluster that decides by majority vote. */
export interface QuorumAdapter<S> {
  /** Returns the number of configured voters, including those that are down; 0 if unknown. */
  voters(now: S): number;
  /** Returns the quorum size; null if the voters are unknown or the quorum is not a simple majority. */
  quorum(now: S): number | null;
  /** Returns the leader and the voters that are confirmed to be in sync with it. */
  inSync(now: S): readonly Voter[];
  /** Returns all members that report being the leader. */
  leaders(now: S): readonly Voter[];
  /**
   * Returns true if a member whose state could not be read might also be in sync, so that the `inSync` list may be
   * incomplete.
   */
  mayMiss(now: S): boolean;
}

/** Returns how many voters can fail before the quorum is lost; null if the required readings are missing. */
function countToleratedFailures<S>({ quorum, inSync, mayMiss }: QuorumAdapter<S>, now: S): number | null {
  const needs = quorum(now);
  if (needs === null) return null;
  const has = inSync(now).length;
  return has < needs && mayMiss(now) ? null : has - needs;
}

/**
 * Creates the recovery conditions about the leader and the quorum that all majority-vote clusters (etcd, Kafka and
 * ZooKeeper) share.
 */
export function createQuorumChecks<S>(engine: QuorumEngineId, { voters, quorum, inSync, leaders }: QuorumAdapter<S>) {
  const findOnlyLeader = (now: S): string | null => {
    const [first, ...others] = leaders(now);
    return others.length === 0 ? (first?.member ?? null) : null;
  };
  return {
    leads: (now: S, { member }: MemberConditionParams): Message | null => {
      const names = leaders(now).map((one) => one.member);
      return findOnlyLeader(now) === member
        ? null
        : createMessage(`${engine}/not-the-one-leader`, { member, leaders: names.join(", ") });
    },
    ledByOneOf: (now: S, { members }: { readonly members: string }): Message | null =>
      members.split(", ").includes(findOnlyLeader(now) ?? "") ? null : createMessage("outage/not-led", { members }),
    anotherLeads: (now: S, { member }: MemberConditionParams): Message | null => {
      const leader = findOnlyLeader(now);
      return leader !== null && leader !== member ? null : createMessage(`${engine}/no-other-leader`, { member });
    },
    /** Passes if the in-sync voters still form a quorum without this member. */
    majorityWithout: (now: S, { member }: MemberConditionParams): Message | null => {
      const needs = quorum(now);
      const others = inSync(now).filter((one) => one.member !== member).length;
      return needs !== null && others >= needs
        ? null
        : createMessage(`${engine}/majority-at-risk`, { member, others, needs: needs ?? 0 });
    },
    allInSync: (now: S): Message | null => {
      const [has, wants] = [inSync(now).length, voters(now)];
      return has === wants && wants > 0 ? null : createMessage(`${engine}/not-all-in-sync`, { has, wants });
    },
  };
}

/** Computes the fault tolerance by comparing the confirmed in-sync voters with the quorum size. */
export function computeQuorumTolerance<S>(
  engine: QuorumEngineId | "mysql",
  voting: QuorumAdapter<S>,
  now: S,
  evidence: FaultTolerance["evidence"],
): readonly FaultTolerance[] {
  const needs = voting.quorum(now);
  const tolerates = countToleratedFailures(voting, now);
  const voters = voting.inSync(now);
  const hosts = computeTolerableHostFailures(
    voters.map(({ node }) => node),
    needs ?? 0,
  );
  const shared = { limitingDomain: hosts.greatest, evidence };
  return [
    {
      ...shared,
      object: createMessage(`${engine}/tolerance.voters`),
      needs: needs ?? 0,
      has: tolerates === null ? null : voters.length,
      tolerates,
    },
    {
      ...shared,
      object: createMessage(`${engine}/tolerance.hosts`),
      needs: needs === null ? 0 : hosts.needs,
      has: tolerates === null ? null : hosts.has,
      tolerates: tolerates === null ? null : Math.min(tolerates, hosts.tolerates),
    },
  ];
}

/** Predicts the impact of losing members that have no vote, such as observers. */
export function assessNonVoterLoss(
  engine: QuorumEngineId,
  members: readonly Pick<Voter, "member">[],
): readonly FailureImpact[] {
  return members.map(({ member }) => ({ member, level: "ok", outcome: createMessage(`${engine}/gone.others`) }));
}

/** Predicts the impact of losing each in-sync voter. Other members do not affect the quorum. */
export function assessQuorumFailureImpact<S>(
  engine: QuorumEngineId | "mysql",
  voting: QuorumAdapter<S>,
  now: S,
  ended: ReadonlySet<string>,
): readonly FailureImpact[] {
  const spare = countToleratedFailures(voting, now);
  if (spare === null || spare < 0) return [];
  const leaders = new Set(voting.leaders(now).map(({ member }) => member));
  const voters = voting.inSync(now).map(({ member }) => member);
  return voters.flatMap((member): readonly FailureImpact[] => {
    const isMajorityLeft = voters.filter((one) => one === member || ended.has(one)).length <= spare;
    // Without this member, the voters known to be in sync would not form a quorum. But if an unreadable voter might
    // also be in sync, the outcome is unknown, so predict nothing.
    if (!isMajorityLeft && voting.mayMiss(now)) return [];
    if (!isMajorityLeft) return [{ member, level: "critical", outcome: createMessage(`${engine}/gone.no-majority`) }];
    const others = createMessage(leaders.has(member) ? `${engine}/gone.elects` : `${engine}/gone.others`);
    return [{ member, level: "ok", outcome: others }];
  });
}
