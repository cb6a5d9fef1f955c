import { sentence, type Sentence } from "../../../../contract/i18n/message";
import { conditionsOf, type OfMember } from "../../shared/conditions";
import { processChecks } from "../../shared/member-process";
import { countedReplicas } from "../availability";
import { goodRepairs } from "../repaired";
import { isServing, nodeIn, placeIn, type CassandraSnapshot } from "../snapshot";
import { spanText } from "../subranges";
import { ringChecks } from "./ring-checks";
import { sparingAtChosen, sparingOf, sparingText, type Sparing } from "./sparing";
import { whileRingChanges } from "./whole-ring";

/** The parameters of the condition that a new repair has completed. */
interface OfRepair extends OfMember {
  readonly keyspace: string;
  /** The start time of the latest earlier repair, by the node's clock, or 0 if there was none. */
  readonly after: number;
  /** The token subranges in Cassandra's notation, separated by spaces. */
  readonly subranges: string;
}

/** The preconditions and postconditions used by Cassandra's recovery actions. */
export const {
  holds,
  checks,
  judges: cassandraJudges,
} = conditionsOf<CassandraSnapshot>("cassandra")({
  ...processChecks("cassandra", nodeIn),
  ...ringChecks,
  othersUp: (now, facts: OfMember): Sentence | null => ringChecks.othersUp(now, facts) ?? checkGossipRead(now),
  /** Passes when the node responds to CQL. Nothing more can be verified for a started node if gossip cannot be read. */
  answers: (now, { member }: OfMember) =>
    nodeIn(now, member)?.standing.kind === "normal" ? null : sentence("cassandra/does-not-serve", { member }),
  /** Passes when the process is running. The node serves requests only after it has joined the ring. */
  runs: (now, { member }: OfMember) => {
    const liveness = nodeIn(now, member)?.liveness;
    return liveness?.kind === "value" && liveness.value.kind === "running"
      ? null
      : sentence("cassandra/does-not-run", { member });
  },
  /** Passes when the node accepts requests and every other serving node sees it as up. */
  serves: (now, { member }: OfMember) => {
    const [node, place] = [nodeIn(now, member), placeIn(now, member)];
    if (node?.standing.kind !== "normal" || place === null) return sentence("cassandra/does-not-serve", { member });
    const deaf = now.nodes.filter((one) => one !== node && isServing(one) && !place.heardBy.includes(one));
    return deaf.length === 0
      ? null
      : sentence("cassandra/not-heard-yet", { member, by: deaf.map((one) => one.member).join(", ") });
  },
  /**
   * Passes if, without this node, all rows stay available at quorum and keep a live replica. Ignores keyspaces that
   * cannot tolerate the loss of any node.
   */
  rowsWithout: (now, { member }: OfMember) =>
    refusedWithout(
      now,
      member,
      sparingOf(now).filter(({ maySpare, isMajority, level }) => maySpare && (isMajority || level.name === "ONE")),
    ),
  levelWithout: (now, { member, level }: OfMember & { readonly level: string }) =>
    refusedWithout(now, member, sparingAtChosen(now, level)),
  /**
   * Passes if all nodes outside this rack are serving, see each other as up, and can serve every row at the given
   * consistency level.
   */
  rackSpared: (now, { members, level }: { readonly members: string; readonly level: string }): Sentence | null => {
    const own = members.split(", ");
    const isOwn = (node: OfMember | null | undefined): boolean => own.includes(node?.member ?? "");
    const away = now.places.filter(({ node, state, missedBy }) =>
      node === null ? state !== "up" : !isOwn(node) && (node.standing.kind !== "normal" || !missedBy.every(isOwn)),
    );
    if (away.length > 0) return sentence("cassandra/not-all-up", { members: away.map(({ name }) => name).join(", ") });
    const levels = sparingAtChosen(now, level).map((one) => ({
      ...one,
      refusesWithout: () =>
        countedReplicas(now, one.keyspace, one.level).some(
          (nodes) => nodes.filter((at) => !isOwn(now.places[at]?.node)).length < one.level.needs,
        ),
    }));
    return whileRingChanges(now) ?? refusedWithout(now, members, levels);
  },
  allUp: (now) => {
    const away = now.places.filter(({ node, state, missedBy }) =>
      node === null ? state !== "up" : node.standing.kind !== "normal" || missedBy.length > 0,
    );
    if (now.places.length === 0) return sentence("cassandra/no-ring");
    return away.length === 0
      ? (whileRingChanges(now) ?? checkGossipRead(now))
      : sentence("cassandra/not-all-up", { members: away.map(({ name }) => name).join(", ") });
  },
  repaired: (now, { member, keyspace, after, subranges }: OfRepair) => {
    const node = nodeIn(now, member);
    if (node === null) return sentence("cassandra/not-in-ring", { member });
    if (node.readings.repairs.kind !== "value") return node.readings.repairs.reason;
    const newer = goodRepairs(node, keyspace).filter(({ isFull, startedAt }) => isFull && startedAt > after);
    const repaired = new Set(newer.flatMap(({ ranges }) => ranges.map(spanText)));
    const wanted = subranges.split(" ");
    const [done, all] = [wanted.filter((one) => repaired.has(one)).length, wanted.length];
    return done === all ? null : sentence("cassandra/repairing", { member, keyspace, done, all });
  },
});

/**
 * Fails if gossip cannot be read from a serving node. A node that responds to CQL may still be partitioned or have
 * gossip disabled, so it cannot be counted as a live replica without gossip.
 */
export function checkGossipRead({ nodes }: CassandraSnapshot): Sentence | null {
  const unread = nodes
    .filter(isServing)
    .filter(({ readings }) => readings.gossip.kind !== "value" || readings.outbound.kind !== "value");
  return unread.length === 0
    ? null
    : sentence("cassandra/gossip-unread", { members: unread.map(({ member }) => member).join(", ") });
}

function refusedWithout(now: CassandraSnapshot, member: string, levels: readonly Sparing[]): Sentence | null {
  if (now.ring === null) return sentence("cassandra/no-ring");
  // Cassandra always has system keyspaces, so an empty list means that the keyspaces could not be read.
  if (now.keyspaces.length === 0) return sentence("cassandra/table.keyspaces.empty");
  const refused = levels.filter((one) => one.refusesWithout(member));
  return refused.length === 0
    ? checkGossipRead(now)
    : sentence("cassandra/rows-at-risk", { member, keyspaces: sparingText(refused) });
}

/** Returns a blocker for each of the given members that has no nodetool path configured. */
export function nodetoolObjections(now: CassandraSnapshot, members: readonly string[]): readonly Sentence[] {
  return members.flatMap((member) =>
    (nodeIn(now, member)?.site.settings.nodetool ?? "") === "" ? [sentence("cassandra/no-nodetool", { member })] : [],
  );
}
