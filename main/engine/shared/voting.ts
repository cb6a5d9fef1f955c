import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { IfGone, Tolerance } from "../../../contract/model/tolerance";
import type { OfMember } from "./conditions";
import type { VotingEngine } from "./messages";
import { hostsToLose } from "./quorum";

interface Voter {
  readonly member: string;
  readonly node: string;
}

/** How a cluster that decides by a majority of its voters is read. */
export interface Voting<S> {
  /** Of the voters that are configured, the dead among them; 0 where nobody tells. */
  voters(now: S): number;
  /** Null where a majority is not counted by heads, or nobody tells of whom. */
  quorum(now: S): number | null;
  /** Voters proven to follow the one leader closely, the leader among them. */
  inSync(now: S): readonly Voter[];
  /** All that say they lead. */
  leaders(now: S): readonly Voter[];
  /** Whether a member could not be read that may be in sync too. */
  mayMiss(now: S): boolean;
}

/** How many voters may fail before no majority is left; null where the readings that would tell are missing. */
export function tolerated<S>({ quorum, inSync, mayMiss }: Voting<S>, now: S): number | null {
  const needs = quorum(now);
  if (needs === null) return null;
  const has = inSync(now).length;
  return has < needs && mayMiss(now) ? null : has - needs;
}

/** The conditions on the vote of any such cluster. */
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
    /** The voters in sync make a majority also when this one does not. */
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

/** What may still fail: counted on voters proven in sync, against a majority of those that are configured. */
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

/** Any one of the voters that take part now may end; who else is there has no say. */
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
    // One that could not be read may take part as well: then nobody can say that no majority would be left.
    if (!isMajorityLeft && voting.mayMiss(now)) return [];
    if (!isMajorityLeft) return [{ member, level: "critical", outcome: sentence(`${engine}/gone.no-majority`) }];
    const others = sentence(leaders.has(member) ? `${engine}/gone.elects` : `${engine}/gone.others`);
    return [{ member, level: "ok", outcome: others }];
  });
}
