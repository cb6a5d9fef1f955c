// No start is assumed harmless: an empty or stale member must not lead, form a majority or overwrite a member that has the data.
import { createMessage } from "../../../../contract/i18n/message";
import { stateEffect, type PartialRecoveryPlan } from "../../api/plan-parts";
import type { LogPosition, MemberData, StartFacts, StartObstacle, StartPeer } from "../../api/safety";

/** Returns the blockers, warnings and effects of starting a member with the data that it has. */
export function assessStart(facts: StartFacts): PartialRecoveryPlan {
  const { member, data, emptyBlocker } = facts;
  const obstacle = findStartObstacle(facts);
  if (obstacle !== null) {
    const params = {
      member,
      members: obstacle.members.join(", "),
      ...(data.kind === "unmounted" && { path: data.path }),
    };
    return { blockers: facts.explain?.(obstacle) ?? [createMessage(`safety/start.${obstacle.kind}`, params)] };
  }
  return data.kind === "empty" && emptyBlocker !== undefined ? { blockers: [emptyBlocker] } : assessUncertainty(facts);
}

function findStartObstacle(facts: StartFacts): StartObstacle | null {
  const { data, peers, role } = facts;
  if (data.kind === "unmounted") return { kind: "unmounted", members: [] };
  const leaders = peers.filter(({ state }) => state === "leading");
  const foreign = describeObstacle(
    "other-cluster",
    listPeersOfOtherCluster(data, leaders.length > 0 ? leaders : peers),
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
  const running = peers.filter(({ state }) => state === "running");
  const outvoted = peers.filter((holder) => {
    if (!lacksWritesOf(data, holder.data)) return false;
    const lackingCount = running.filter((peer) => lacksWritesOf(peer.data, holder.data)).length;
    return lackingCount + 1 >= quorumSize || (data.kind === "empty" && lackingCount === running.length);
  });
  return describeObstacle("majority-without-data", outvoted);
}

/** States what could not be checked, if the start decides whose data the cluster keeps. */
function assessUncertainty({ member, data, peers, role }: StartFacts): PartialRecoveryPlan {
  if (role.kind === "follower" || peers.some(({ state }) => state === "leading")) return {};
  if (data.kind === "unread") return { warnings: [createMessage("safety/start.data-unread", { member }), data.reason] };
  const running = peers.filter(({ state }) => state === "running");
  const voting = [data, ...running.map((peer) => peer.data)];
  const intactCount = voting.filter(({ kind }) => kind !== "empty").length;
  const reliesOnEmpty =
    role.kind === "leader" ? data.kind === "empty" : voting.length >= role.quorumSize && intactCount < role.quorumSize;
  if (!reliesOnEmpty) return {};
  // An emptied member has forgotten the writes that it confirmed, so an absent member may hold their only copy.
  const absent = peers.filter(
    (peer) => peer.data.kind !== "empty" && (peer.state !== "running" || peer.data.kind === "unread"),
  );
  if (absent.length > 0)
    return stateEffect(
      "possible-loss",
      createMessage("safety/start.peers-absent", { member, members: absent.map((peer) => peer.member).join(", ") }),
    );
  return intactCount === 0 ? stateEffect("possible-loss", createMessage("safety/start.all-empty", { member })) : {};
}

/** Returns true only if `holder` is known to have confirmed writes that `data` does not contain. */
function lacksWritesOf(data: MemberData, holder: MemberData): boolean {
  if (holder.kind !== "present") return false;
  if (data.kind !== "present") return data.kind !== "unread";
  return data.end !== undefined && holder.committed !== undefined && comparePositions(data.end, holder.committed) < 0;
}

function comparePositions(one: LogPosition, other: LogPosition): number {
  return one.map((value, at) => value - (other[at] ?? 0)).find(Boolean) ?? 0;
}

function getClusterId(data: MemberData): string | undefined {
  return data.kind === "present" ? data.clusterId : undefined;
}

function describeObstacle(kind: StartObstacle["kind"], peers: readonly StartPeer[]): StartObstacle | null {
  return peers.length === 0 ? null : { kind, members: peers.map(({ member }) => member) };
}
