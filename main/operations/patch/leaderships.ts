// Who leads what, and who could take over by a switchover.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { groupBy, removeDuplicates } from "../../../contract/logic/lists";
import { hasRecoveryTrait } from "../../../contract/logic/traits";
import { listCandidates } from "../rehearsal/route";
import type { PatchedEngine } from "./deps";

export interface Leadership {
  readonly action: string;
  readonly leader: string;
  /** The leader and all that could ever replace it. */
  readonly group: readonly string[];
  /** Best first. Empty if the leader cannot move now, and `blockers` then says why. */
  readonly successors: readonly string[];
  readonly blockers: readonly Message[];
  /** True if the cluster chooses the successor. The switchover's target is then the leader. */
  readonly isElected: boolean;
  /** True if a switchover can give the role to a particular member. */
  readonly canChoose: boolean;
}

export function listLeaderships<S>(engine: PatchedEngine<S>, snapshot: S): readonly Leadership[] {
  const recovery = engine.recovery.actions.find((one) => hasRecoveryTrait(one, "switchover"));
  if (recovery === undefined) return [];
  const general = [...recovery.blockers(snapshot), ...checkClientsFollow(engine, snapshot)];
  return groupBy(recovery.targets(snapshot), ({ replacedLeader = "" }) => replacedLeader).flatMap((targets) => {
    const leader = targets[0].replacedLeader;
    if (leader === undefined) return [];
    const isElected = targets[0].target === leader;
    const open = general.length > 0 ? [] : targets.filter(({ blockers }) => blockers.length === 0);
    const { candidates, eligible } = isElected
      ? listVoters(engine, snapshot, leader)
      : { candidates: targets.map(({ target }) => target), eligible: open.map(({ target }) => target) };
    const group = [...new Set([leader, ...candidates])];
    const wayBack = isElected ? recovery.assessWayBack?.(snapshot, leader, eligible) : undefined;
    return {
      action: recovery.action,
      leader,
      group,
      successors: open.length === 0 ? [] : eligible,
      blockers: removeDuplicates([...general, ...targets.flatMap(({ blockers }) => blockers)]),
      isElected,
      canChoose: !isElected || group.length === 2 || (wayBack?.isSteered === true && wayBack.blockers.length === 0),
    };
  });
}

/** An engine that declares no candidates may elect any member. */
function listVoters<S>(engine: PatchedEngine<S>, snapshot: S, leader: string): ReturnType<typeof listCandidates> {
  const declared = listCandidates(engine, snapshot, leader);
  if (declared.candidates.length > 0) return declared;
  const others = engine.views.members(snapshot).flatMap(({ member }) => (member === leader ? [] : member));
  return { candidates: others, eligible: others };
}

function checkClientsFollow<S>(engine: PatchedEngine<S>, snapshot: S): readonly Message[] {
  const path = engine.clients?.describePath?.(snapshot);
  return path?.kind === "fixed"
    ? [createMessage("patch/address-fixed", { address: path.address, member: path.leader })]
    : [];
}

/**
 * Chooses the successor that will have to move least: the original leader or another whose host has had its turn, or else
 * the one whose turn comes last. `findTurn` returns -1 for a host that has no turn left.
 */
export function chooseSuccessor(
  successors: readonly string[],
  original: string | undefined,
  findTurn: (member: string) => number,
): string | undefined {
  const settled = successors.filter((one) => findTurn(one) < 0);
  const [latest] = successors.toSorted((one, other) => findTurn(other) - findTurn(one));
  return settled.find((one) => one === original) ?? settled[0] ?? latest;
}
