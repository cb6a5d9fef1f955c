// No start is assumed harmless: an empty or stale member must not lead, form a majority or overwrite a member that has the data.
import { createMessage } from "../../../../contract/i18n/message";
import { createWarning, toWarnings } from "../../../../contract/model/warning";
import { mergePartialRecoveryPlans, stateEffect, type PartialRecoveryPlan } from "../../api/plan-parts";
import type { LogPosition, MemberData, StartFacts, StartObstacle, StartPeer } from "../../api/safety";

/** Returns the blockers, warnings and effects of starting a member with the data that it has. */
export function assessStart(facts: StartFacts): PartialRecoveryPlan {
  const { member, data, emptyBlocker, damage } = facts;
  const obstacle = findStartObstacle(facts);
  if (obstacle !== null) {
    const params = {
      member,
      members: obstacle.members.join(", "),
      ...(data.kind === "unmounted" && { path: data.path }),
    };
    return { blockers: facts.explain?.(obstacle) ?? [createMessage(`safety/start.${obstacle.kind}`, params)] };
  }
  if (data.kind === "empty" && emptyBlocker !== undefined) return { blockers: [emptyBlocker] };
  if (damage === undefined || damage.faults.length === 0) return assessUncertainty(facts);
  // A member that is down loses nothing by trying, and some versions repair some faults.
  return damage.isServing
    ? { blockers: damage.faults }
    : mergePartialRecoveryPlans(
        { warnings: toWarnings(["start-fails now"], ...damage.faults) },
        assessUncertainty(facts),
      );
}

function findStartObstacle(facts: StartFacts): StartObstacle | null {
  const { data, peers, role } = facts;
  if (data.kind === "unmounted") return { kind: "unmounted", members: [] };
  const leaders = peers.filter(({ state }) => state === "leading");
  const deciding = leaders.length > 0 ? leaders : peers;
  const foreign =
    describeObstacle("other-cluster", listPeersOfOtherCluster(data, deciding)) ??
    describeObstacle(
      "other-history",
      deciding.filter(({ hasOtherHistory }) => hasOtherHistory),
    );
  if (foreign !== null) return foreign;
  if (role.kind === "leader")
    return (
      describeObstacle("second-leader", leaders) ??
      describeObstacle(
        "would-overwrite",
        peers.filter((peer) => lacksWritesOf(data, peer.data)),
      )
    );
  if (role.kind === "voter" && leaders.length === 0) return findElectionObstacle(facts, role.quorumSize);
  if (role.kind === "follower" && !role.isOverwritten) return null;
  return describeObstacle(
    "would-be-overwritten",
    leaders.filter((leader) => lacksWritesOf(leader.data, data)),
  );
}

/** Lists the peers that have another cluster's ID, if they outnumber those that share the member's. */
function listPeersOfOtherCluster(data: MemberData, peers: readonly StartPeer[]): readonly StartPeer[] {
  const own = getClusterId(data);
  const known = peers.filter((peer) => getClusterId(peer.data) !== undefined);
  const others = known.filter((peer) => getClusterId(peer.data) !== own);
  return own !== undefined && others.length * 2 > known.length ? others : [];
}

/**
 * Voters that lack confirmed writes can elect one of themselves as soon as they are a majority, even while a better member
 * runs. They may therefore start only after that member, and only as a minority until it leads.
 */
function findElectionObstacle({ data, peers }: StartFacts, quorumSize: number): StartObstacle | null {
  const voting = peers.filter(({ state }) => state !== "down");
  const listLacking = (holder: MemberData): readonly StartPeer[] =>
    voting.filter((peer) => lacksWritesOf(peer.data, holder));
  const isDataOnline = voting.some((peer) => peer.state === "running" && !isEmpty(peer.data));
  const outvoted = peers.filter(
    (holder) =>
      lacksWritesOf(data, holder.data) &&
      (listLacking(holder.data).length + 1 >= quorumSize || (isEmpty(data) && !isDataOnline)),
  );
  // Such a majority may be running already, and about to elect its leader.
  const rivals = listLacking(data);
  return (
    describeObstacle("majority-without-data", outvoted) ??
    describeObstacle("other-history", rivals.length >= quorumSize ? rivals : [])
  );
}

/** States what could not be checked, if the start decides whose data the cluster keeps. */
function assessUncertainty(facts: StartFacts): PartialRecoveryPlan {
  const { member, data, peers, role } = facts;
  if (role.kind === "follower" || peers.some(({ state }) => state === "leading")) return {};
  const unread =
    data.kind === "unread"
      ? {
          warnings: toWarnings(
            ["start-fails unchecked"],
            createMessage("safety/start.data-unread", { member }),
            data.reason,
          ),
        }
      : {};
  const running = role.kind === "voter" ? peers.filter(({ state }) => state === "running") : [];
  const deciding = [data, ...running.map((peer) => peer.data)];
  const quorumSize = role.kind === "voter" ? role.quorumSize : 1;
  if (deciding.length < quorumSize) return unread;
  const reliesOnEmpty = deciding.filter((one) => !isEmpty(one)).length < quorumSize;
  return mergePartialRecoveryPlans(unread, (reliesOnEmpty ? assessEmptyVotes : assessLaterWrites)(facts, deciding));
}

/** An emptied member has forgotten the writes that it confirmed, so an absent member may hold their only copy. */
function assessEmptyVotes({ member, peers }: StartFacts, deciding: readonly MemberData[]): PartialRecoveryPlan {
  const absent = peers.filter(
    ({ state, data }) =>
      data.kind !== "empty" &&
      (state !== "running" || data.kind !== "present") &&
      !deciding.some((one) => containsAllOf(one, data)),
  );
  if (absent.length > 0)
    return stateEffect(
      "possible-loss",
      createMessage("safety/start.peers-absent", { member, members: joinNames(absent) }),
    );
  return deciding.every(isEmpty)
    ? stateEffect("possible-loss", createMessage("safety/start.all-empty", { member }))
    : {};
}

/** A crashed leader's unconfirmed writes look the same as those that a very recent copy lacks, so this is only a warning. */
function assessLaterWrites({ member, peers }: StartFacts, deciding: readonly MemberData[]): PartialRecoveryPlan {
  const ahead = peers.filter(
    ({ data }) =>
      data.kind === "present" && deciding.every((one) => lacksWritesOf(one, { ...data, committed: data.lastWrite })),
  );
  return ahead.length === 0
    ? {}
    : { warnings: [createWarning("safety/start.later-writes", [], { member, members: joinNames(ahead) })] };
}

/** Returns true only if `holder` is known to have confirmed writes that `data` does not contain. */
function lacksWritesOf(data: MemberData, holder: MemberData): boolean {
  if (holder.kind !== "present") return false;
  if (data.kind !== "present") return isEmpty(data);
  if (data.end === undefined || holder.committed === undefined || areOfDifferentClusters(data, holder)) return false;
  return comparePositions(data.end, holder.committed) < 0;
}

function containsAllOf(data: MemberData, other: MemberData): boolean {
  if (data.kind !== "present" || other.kind !== "present" || areOfDifferentClusters(data, other)) return false;
  const reached = data.lastWrite ?? data.committed;
  return reached !== undefined && other.end !== undefined && comparePositions(other.end, reached) <= 0;
}

/** The positions of two clusters cannot be compared. */
function areOfDifferentClusters(...pair: readonly [MemberData, MemberData]): boolean {
  return new Set(pair.flatMap((data) => getClusterId(data) ?? [])).size > 1;
}

function isEmpty({ kind }: MemberData): boolean {
  return kind === "empty" || kind === "unmounted";
}

function joinNames(peers: readonly StartPeer[]): string {
  return peers.map(({ member }) => member).join(", ");
}

export function comparePositions(one: LogPosition, other: LogPosition): number {
  return one.map((value, at) => value - (other[at] ?? 0)).find(Boolean) ?? 0;
}

function getClusterId(data: MemberData): string | undefined {
  return data.kind === "present" ? data.clusterId : undefined;
}

function describeObstacle(kind: StartObstacle["kind"], peers: readonly StartPeer[]): StartObstacle | null {
  return peers.length === 0 ? null : { kind, members: peers.map(({ member }) => member) };
}
