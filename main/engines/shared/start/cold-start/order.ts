// Decides who starts first, who joins later and who stays stopped. Every start is judged by the rule for a single start,
// in the cluster as it will be at that point of the plan.
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import { mayLoseData } from "../../../../../contract/logic/plan-risk";
import { mergePartialRecoveryPlans, stateEffect, type PartialRecoveryPlan } from "../../../api/plan-parts";
import type { StartFacts } from "../../../api/safety";
import { assessStart } from "../rules";
import { findPosition, joinMembers, mayHoldData, rankByData, type Holding } from "./positions";
import type { LeaderRule, StageRule, StartTurn } from "./stage";

export interface StartCandidate<M> extends Holding<M> {
  /** The facts about starting only this member, now. */
  readonly facts: StartFacts | null;
  readonly plan: (turn: StartTurn<M>) => PartialRecoveryPlan;
}

export interface OrderedStart<M> {
  readonly candidate: StartCandidate<M>;
  readonly plan: PartialRecoveryPlan;
  /** True if later starts are safe only after this one. */
  readonly isEssential: boolean;
}

export interface StartOrder<M> {
  readonly first: StartCandidate<M> | null;
  /** The starts before the gate. */
  readonly founding: readonly OrderedStart<M>[];
  readonly joining: readonly OrderedStart<M>[];
  /** The reasons for each member that stays stopped. */
  readonly leftOut: ReadonlyMap<string, readonly Message[]>;
  /** Explains the order, or refuses the stage. */
  readonly verdict: PartialRecoveryPlan;
}

interface Draft<M> {
  first: StartCandidate<M> | null;
  readonly founding: OrderedStart<M>[];
  readonly joining: OrderedStart<M>[];
  readonly leftOut: Map<string, readonly Message[]>;
  readonly candidates: readonly StartCandidate<M>[];
  readonly rule: StageRule<M>;
}

export function orderStarts<M>(
  candidates: readonly StartCandidate<M>[],
  rule: StageRule<M>,
  isFormed: boolean,
): StartOrder<M> {
  const draft: Draft<M> = { first: null, founding: [], joining: [], leftOut: new Map(), candidates, rule };
  const verdict = isFormed ? {} : orderFounders(draft);
  if (!isRefused(verdict) && (isFormed || draft.first !== null))
    for (const candidate of rankByData(candidates)) addStart(draft, candidate, "joining");
  return { ...draft, verdict };
}

function orderFounders<M>(draft: Draft<M>): PartialRecoveryPlan {
  const { rule, candidates } = draft;
  if (rule.kind === "quorum") return orderVoters(draft, rule.quorumSize);
  if (rule.kind === "leader") return orderLeader(draft, rule);
  for (const candidate of candidates) addStart(draft, candidate, "optional");
  const [count, needs] = [listRunning(draft).length, rule.minimum ?? 1];
  return count < needs
    ? refuse(createMessage("outage/too-few", { count, needs, members: joinMembers(candidates) }))
    : {};
}

/** Empty voters start before the election only as far as the quorum needs them. */
function orderVoters<M>(draft: Draft<M>, needs: number): PartialRecoveryPlan {
  const isDamaged = ({ facts }: StartCandidate<M>): number => Number(Boolean(facts?.damage?.faults.length));
  const ranked = rankByData(draft.candidates);
  const holders = ranked.filter(mayHoldData).sort((one, other) => isDamaged(one) - isDamaged(other));
  for (const candidate of new Set([...holders, ...ranked]))
    if (listRunning(draft).length < needs) addStart(draft, candidate, "essential");
    else if (mayHoldData(candidate)) addStart(draft, candidate, "optional");
  const running = rankByData(listRunning(draft));
  if (running.length < needs) return refuse(createMessage("outage/no-majority", { count: running.length, needs }));
  if (holders.some(({ data }) => data.kind === "present") && !running.some(mayHoldData))
    return refuse(createMessage("outage/no-leader", { members: joinMembers(holders) }));
  draft.first = running[0] ?? null;
  return explainFirst(draft);
}

function orderLeader<M>(draft: Draft<M>, { recorded, succession }: LeaderRule<M>): PartialRecoveryPlan {
  const { candidates } = draft;
  const claimants = candidates.filter(({ server }) => recorded.includes(server));
  const ranked = rankByData([...new Set([...claimants, ...candidates])]);
  const rivals = claimants.filter(mayHoldData);
  if (succession !== "election" && rivals.length > 1)
    return refuse(createMessage("outage/several-leaders", { members: joinMembers(rivals) }));
  const [last] = rankByData(claimants);
  if (last !== undefined && addLeader(draft, last))
    return mergePartialRecoveryPlans(
      { warnings: [createWarning("outage/first.last-leader", [], { member: last.member })] },
      warnOfUncompared(candidates, last, false),
    );
  const followers = ranked.filter((one) => !claimants.includes(one) && one.state !== "unknown" && mayHoldData(one));
  const [best] = followers;
  if (best === undefined || (succession === "election" && !addLeader(draft, best)))
    return refuse(createMessage("outage/no-leader", { members: joinMembers(candidates) }));
  for (const follower of succession === "failover-to-best" ? [best] : followers) addStart(draft, follower, "optional");
  return succession === "election"
    ? mergePartialRecoveryPlans(explainFirst(draft), warnOfUncompared(candidates, best, true))
    : {
        warnings: [
          createWarning("outage/fail-over-next", ["clients-refused now"], {
            members: joinMembers(followers.filter((one) => listRunning(draft).includes(one))) || best.member,
          }),
        ],
      };
}

/** The last leader is known to have been ahead of its followers. Any other member needs their positions. */
function warnOfUncompared<M>(
  candidates: readonly Holding<M>[],
  first: Holding<M>,
  needsPositions: boolean,
): PartialRecoveryPlan {
  const members = joinMembers(
    candidates.filter(
      (one) =>
        one !== first &&
        (one.state === "unknown" ||
          one.data.kind === "unmounted" ||
          (needsPositions && mayHoldData(one) && findPosition(one.data) === undefined)),
    ),
  );
  return stateEffect(
    "possible-loss",
    members === "" ? null : createMessage("outage/unseen-may-lead", { member: first.member, members }),
  );
}

/** Returns false, and records why, if the member must not lead. */
function addLeader<M>(draft: Draft<M>, candidate: StartCandidate<M>): boolean {
  const { member, data, state } = candidate;
  const peers = draft.candidates.filter((one) => one !== candidate);
  draft.first = candidate;
  addStart(draft, candidate, "essential", assessStart({ member, data, peers, role: { kind: "leader" } }));
  if (state === "unknown" || draft.leftOut.has(member)) draft.first = null;
  return draft.first !== null;
}

function addStart<M>(
  draft: Draft<M>,
  candidate: StartCandidate<M>,
  part: "essential" | "optional" | "joining",
  judged: PartialRecoveryPlan = {},
): void {
  if (candidate.state !== "down" || listRunning(draft).includes(candidate)) return;
  const isJoining = part === "joining";
  const plan = mergePartialRecoveryPlans(
    judged,
    candidate.facts === null ? {} : assessStart(projectFacts(draft, candidate.facts, isJoining)),
    candidate.plan({ isJoining, first: draft.first?.server ?? null }),
  );
  // The cluster serves without a follower, so a risk to that follower's data is left to a decision of its own.
  const risks = isJoining ? (plan.effects ?? []).filter((effect) => mayLoseData({ effects: [effect] })) : [];
  const reasons = [...(plan.blockers ?? []), ...risks.map(({ message }) => message)];
  if (reasons.length > 0) return void draft.leftOut.set(candidate.member, reasons);
  draft.leftOut.delete(candidate.member);
  (isJoining ? draft.joining : draft.founding).push({ candidate, plan, isEssential: part === "essential" });
}

/** Returns the facts as they will be after the starts that are in the draft so far. */
function projectFacts<M>({ founding, first, rule }: Draft<M>, facts: StartFacts, isJoining: boolean): StartFacts {
  const isLed = first !== null && first.member !== facts.member && (isJoining || rule.kind === "leader");
  const adaptsRole = facts.role.kind === "voter" || (rule.kind === "leader" && rule.succession === "election");
  return {
    ...facts,
    ...(isLed && adaptsRole && { role: { kind: "follower", isOverwritten: true } }),
    peers: facts.peers.map((peer) => {
      if (isLed && peer.member === first.member) return { ...peer, state: "leading" };
      return founding.some(({ candidate }) => candidate.member === peer.member) ? { ...peer, state: "running" } : peer;
    }),
  };
}

function listRunning<M>({ candidates, founding }: Draft<M>): readonly StartCandidate<M>[] {
  return candidates.filter((one) => one.state === "running" || founding.some(({ candidate }) => candidate === one));
}

function explainFirst<M>({ first, founding }: Draft<M>): PartialRecoveryPlan {
  return first === null || founding[0]?.candidate !== first || findPosition(first.data) === undefined
    ? {}
    : { warnings: [createWarning("outage/first.latest", [], { member: first.member })] };
}

function refuse(...blockers: readonly Message[]): PartialRecoveryPlan {
  return { blockers };
}

export function isRefused({ blockers = [] }: PartialRecoveryPlan): boolean {
  return blockers.length > 0;
}
