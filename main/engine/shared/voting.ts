import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { IfGone, Tolerance } from "../../../contract/model/tolerance";
import type { OfMember } from "./conditions";
import type { VotingEngine } from "./messages";
import { hostsToLose } from "./quorum";

interface Voter {
  readonly member: string;
  readonly node: string;
}

/** Accessors for the snapshot of a cluster that decides by majority vote. */
export interface Voting<S> {
  /** Returns the number of configured voters, including those that are down; 0 if unknown. */
  voters(now: S): number;
  /** Returns the quorum size; null if the voters are unknown or the quorum is not a simple majority. */
  quorum(now: S): number | null;
  /** Returns the leader and the voters that are confirmed to be in sync with it. */
  inSync(now: S): readonly Voter[];
  /** Returns all members that report being the leader. */
  leaders(now: S): readonly Voter[];
  /** Returns true if an unreadable member might also be in sync. */
  mayMiss(now: S): boolean;
}

/** Returns how many voters can fail before the quorum is lost; null if the required readings are missing. */
export function tolerated<S>({ quorum, inSync, mayMiss }: Voting<S>, now: S): number | null {
  const needs = quorum(now);
  if (needs === null) return null;
  const has = inSync(now).length;
  return has < needs && mayMiss(now) ? null : has - needs;
}

/** Creates the leader and quorum conditions that all such clusters share. */
export function votingChecks<S>(engine: VotingEngine, { voters, quorum, inSync, leaders }: Voting<S>) {
  const soleLeader = (now: S): string | null => {
    const [first, ...others] = leaders(now);
    return others.length === 0 ? (first?.member ?? null) : null;
  };
  return {
    leads: (now: S, { member }: OfMember): Sentence | null => {
      const names = leaders(now).map((one) => one.member);
      return soleLeader(now) === member
        ? null
        : sentence(`${engine}/not-the-one-leader`, { member, leaders: names.join(", ") });
    },
    anotherLeads: (now: S, { member }: OfMember): Sentence | null => {
      const leader = soleLeader(now);
      return leader !== null && leader !== member ? null : sentence(`${engine}/no-other-leader`, { member });
    },
    /** The in-sync voters still form a quorum without this member. */
    majorityWithout: (now: S, { member }: OfMember): Sentence | null => {
      const needs = quorum(now);
      const others = inSync(now).filter((one) => one.member !== member).length;
      return needs !== null && others >= needs
        ? null
        : sentence(`${engine}/majority-at-risk`, { member, others, needs: needs ?? 0 });
    },
    allInSync: (now: S): Sentence | null => {
      const [has, wants] = [inSync(now).length, voters(now)];
      return has === wants && wants > 0 ? null : sentence(`${engine}/not-all-in-sync`, { has, wants });
    },
  };
}

/** Computes the fault tolerance by comparing the confirmed in-sync voters with the quorum size. */
export function votingTolerance<S>(
  engine: VotingEngine,
  voting: Voting<S>,
  now: S,
  evidence: Tolerance["evidence"],
): readonly Tolerance[] {
  const needs = voting.quorum(now);
  const tolerates = tolerated(voting, now);
  const voters = voting.inSync(now);
  const hosts = hostsToLose(
    voters.map(({ node }) => node),
    needs ?? 0,
  );
  const shared = { limitingDomain: hosts.greatest, evidence };
  return [
    {
      ...shared,
      object: sentence(`${engine}/tolerance.voters`),
      needs: needs ?? 0,
      has: tolerates === null ? null : voters.length,
      tolerates,
    },
    {
      ...shared,
      object: sentence(`${engine}/tolerance.hosts`),
      needs: needs === null ? 0 : hosts.needs,
      has: tolerates === null ? null : hosts.has,
      tolerates: tolerates === null ? null : Math.min(tolerates, hosts.tolerates),
    },
  ];
}

/** Predicts the impact of losing each in-sync voter. Other members do not affect the quorum. */
export function votingIfGone<S>(
  engine: VotingEngine,
  voting: Voting<S>,
  now: S,
  ended: ReadonlySet<string>,
): readonly IfGone[] {
  const spare = tolerated(voting, now);
  if (spare === null || spare < 0) return [];
  const leaders = new Set(voting.leaders(now).map(({ member }) => member));
  const voters = voting.inSync(now).map(({ member }) => member);
  return voters.flatMap((member): readonly IfGone[] => {
    const isMajorityLeft = voters.filter((one) => one === member || ended.has(one)).length <= spare;
    // An unreadable member may also be voting, so the loss of quorum cannot be confirmed.
    if (!isMajorityLeft && voting.mayMiss(now)) return [];
    if (!isMajorityLeft) return [{ member, level: "critical", outcome: sentence(`${engine}/gone.no-majority`) }];
    const others = sentence(leaders.has(member) ? `${engine}/gone.elects` : `${engine}/gone.others`);
    return [{ member, level: "ok", outcome: others }];
  });
}
