import { createMessage, type Message } from "../../../../contract/i18n/message";
import { defineRecoveryConditions, type MemberConditionParams } from "../../shared/plans/conditions";
import { createProcessStateConditionChecks } from "../../shared/process/member-process";
import { getReplicasForConsistencyLevel } from "../model/availability";
import { lacksAuthReplicas } from "../health/service";
import { isPeerStatusKnown } from "../model/peer-status";
import { listSuccessfulRepairs } from "../model/repair/repair-status";
import { isConfirmedDown, isServingClients, findNode, findRingMember, type CassandraSnapshot } from "../snapshot";
import { formatTokenSpan } from "../model/repair/subranges";
import { ringMembershipChecks } from "./ring-checks";
import {
  listFaultTolerancePerKeyspace,
  getConsistencyLevelTolerances,
  formatKeyspaceConsistencyLevels,
  type ConsistencyLevelTolerance,
} from "./level-tolerance";
import { listUnknownPlacementBlockers } from "./leaving";
import { checkRingStable } from "./whole-ring";
import { checkProcessRead } from "../../shared/health/failed-readings";

/** The parameters for checking that a node has completed a new repair of the given token subranges. */
interface RepairParams extends MemberConditionParams {
  readonly keyspace: string;
  /**
   * Only repairs that started after this time (by the node's clock) count. It is 0 if the node had no earlier repair.
   */
  readonly after: number;
  /** The token subranges in Cassandra's notation, separated by spaces. */
  readonly subranges: string;
}

/** The preconditions and postconditions used by Cassandra's recovery actions. */
export const {
  conditions,
  checks,
  evaluators: cassandraEvaluators,
} = defineRecoveryConditions<CassandraSnapshot>("cassandra")({
  ...createProcessStateConditionChecks("cassandra", findNode),
  ...ringMembershipChecks,
  othersUp: (now, params: MemberConditionParams): Message | null =>
    ringMembershipChecks.othersUp(now, params) ?? checkGossipReadable(now),
  /**
   * Passes when the node responds to CQL in the normal state. Used to verify a node's start if gossip cannot be read.
   */
  answers: (now, { member }: MemberConditionParams) =>
    findNode(now, member)?.memberState.kind === "normal" ? null : createMessage("cassandra/does-not-serve", { member }),
  /** Passes when the node's process is running, even if the node has not joined the ring yet. */
  runs: (now, { member }: MemberConditionParams) => {
    const liveness = findNode(now, member)?.liveness;
    return liveness?.kind === "value" && liveness.value.kind === "running"
      ? null
      : createMessage("cassandra/does-not-run", { member });
  },
  /**
   * Verifies a start while other nodes are down. Logins may need those nodes, and whether gossip can be read is not known
   * before a node answers.
   */
  hasStarted: (now, params: MemberConditionParams): Message | null => {
    const node = findNode(now, params.member);
    if (node !== null && lacksAuthReplicas(node) && now.nodes.some(isConfirmedDown)) return null;
    return checkGossipReadable(now) === null ? checks.serves(now, params) : checks.answers(now, params);
  },
  /** Passes when the node accepts requests and every other serving node sees it as up. */
  serves: (now, { member }: MemberConditionParams) => {
    const [node, ringMember] = [findNode(now, member), findRingMember(now, member)];
    if (node?.memberState.kind !== "normal" || ringMember === null)
      return createMessage("cassandra/does-not-serve", { member });
    const unawareNodes = now.nodes.filter(
      (one) => one !== node && isServingClients(one) && !ringMember.seenAliveBy.includes(one),
    );
    return unawareNodes.length === 0
      ? null
      : createMessage("cassandra/not-heard-yet", { member, by: unawareNodes.map((one) => one.member).join(", ") });
  },
  /**
   * Passes if, with this node down, every row would still have a live replica and be available at both local and global
   * quorum. A check is
   * skipped for a keyspace whose replication factor is too low to pass it even with all other nodes up.
   */
  rowsWithout: (now, { member }: MemberConditionParams) =>
    checkLevelsWithout(
      now,
      member,
      getConsistencyLevelTolerances(now).filter(({ maySpare, level }) => maySpare && level.name !== "ALL"),
    ) ?? checkPeerProcessesRead(now, member),
  levelWithout: (now, { member, level }: MemberConditionParams & { readonly level: string }) =>
    checkLevelsWithout(now, member, listFaultTolerancePerKeyspace(now, level)),
  /**
   * Passes if all nodes outside this rack are serving, see each other as up, and can serve every row at the given
   * consistency level.
   */
  rackSpared: (now, { members, level }: { readonly members: string; readonly level: string }): Message | null => {
    const own = members.split(", ");
    const isOwn = (node: MemberConditionParams | null | undefined): boolean => own.includes(node?.member ?? "");
    const unavailable = now.ringMembers.filter(({ node, state, missedBy }) =>
      node === null ? state !== "up" : !isOwn(node) && (node.memberState.kind !== "normal" || !missedBy.every(isOwn)),
    );
    if (unavailable.length > 0)
      return createMessage("cassandra/not-all-up", { members: unavailable.map(({ name }) => name).join(", ") });
    const levels = listFaultTolerancePerKeyspace(now, level).map((one) => ({
      ...one,
      refusesWithout: () =>
        getReplicasForConsistencyLevel(now, one.keyspace, one.level).some(
          (nodes) => nodes.filter((at) => !isOwn(now.ringMembers[at]?.node)).length < one.level.needs,
        ),
    }));
    return checkRingStable(now) ?? checkLevelsWithout(now, members, levels);
  },
  allUp: (now) => {
    const unavailable = now.ringMembers.filter(({ node, state, missedBy }) =>
      node === null ? state !== "up" : node.memberState.kind !== "normal" || missedBy.length > 0,
    );
    if (now.ringMembers.length === 0) return createMessage("cassandra/no-ring");
    return unavailable.length === 0
      ? (checkRingStable(now) ?? checkGossipReadable(now))
      : createMessage("cassandra/not-all-up", { members: unavailable.map(({ name }) => name).join(", ") });
  },
  repaired: (now, { member, keyspace, after, subranges }: RepairParams) => {
    const node = findNode(now, member);
    if (node === null) return createMessage("cassandra/not-in-ring", { member });
    if (node.readings.repairs.kind !== "value") return node.readings.repairs.reason;
    const newer = listSuccessfulRepairs(node, keyspace).filter(({ isFull, startedAt }) => isFull && startedAt > after);
    const repaired = new Set(newer.flatMap(({ ranges }) => ranges.map(formatTokenSpan)));
    const requested = subranges.split(" ");
    const [done, all] = [requested.filter((one) => repaired.has(one)).length, requested.length];
    return done === all ? null : createMessage("cassandra/repairing", { member, keyspace, done, all });
  },
});

/**
 * Returns a blocker if the gossip state of any serving node could not be read. Responding to CQL does not prove that a
 * node is a live replica, because it may be partitioned or have gossip disabled.
 */
export function checkGossipReadable({ nodes }: CassandraSnapshot): Message | null {
  const nodesWithoutGossip = nodes.filter(isServingClients).filter(({ readings }) => !isPeerStatusKnown(readings));
  return nodesWithoutGossip.length === 0
    ? null
    : createMessage("cassandra/gossip-unread", { members: nodesWithoutGossip.map(({ member }) => member).join(", ") });
}

/**
 * Returns a blocker if a peer counts as a live replica only because gossip still lists it as up: it does not respond to
 * CQL, and the readings that would show it to be stopped or hung failed.
 */
function checkPeerProcessesRead({ ringMembers }: CassandraSnapshot, member: string): Message | null {
  const peers = ringMembers.flatMap(({ node, state }) =>
    node !== null && node.member !== member && state === "up" ? [node] : [],
  );
  return peers.map((node) => checkProcessRead("cassandra", node)).find(Boolean) ?? null;
}

function checkLevelsWithout(
  now: CassandraSnapshot,
  member: string,
  levels: readonly ConsistencyLevelTolerance[],
): Message | null {
  const [unknownPlacement] = listUnknownPlacementBlockers(now);
  if (unknownPlacement !== undefined) return unknownPlacement;
  const refused = levels.filter((one) => one.refusesWithout(member));
  return refused.length === 0
    ? checkGossipReadable(now)
    : createMessage("cassandra/rows-at-risk", { member, keyspaces: formatKeyspaceConsistencyLevels(refused) });
}

/** Returns a blocker for each of the given members that has no nodetool path configured. */
export function listNodetoolBlockers(now: CassandraSnapshot, members: readonly string[]): readonly Message[] {
  return members.flatMap((member) =>
    (findNode(now, member)?.memberConfig.settings.nodetool ?? "") === ""
      ? [createMessage("cassandra/no-nodetool", { member })]
      : [],
  );
}
