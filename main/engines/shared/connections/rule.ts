// The one judgement of tried connections. Plans, rehearsals, readiness and `may-stop` all ask these functions.
import { createMessage, identifyMessage, type Message } from "../../../../contract/i18n/message";
import { groupBy } from "../../../../contract/logic/lists";
import type { ConnectionObstacleFacts } from "../../../../contract/model/message-facts";
import { toWarnings } from "../../../../contract/model/warning";
import type { PartialRecoveryPlan } from "../../api/plan-parts";
import type { TriedConnection, TriedNeed } from "./try";

export interface ConnectionVerdict {
  /** The failures that would leave a member cut off. */
  readonly faults: readonly Message[];
  /** The failures of replicas that are cut off already. */
  readonly detached: readonly Message[];
  /** The failures that a restarted member can do without, because it reaches enough other peers. */
  readonly spared: readonly Message[];
  readonly untried: readonly Message[];
}

export function judgeConnections(needs: readonly TriedNeed[]): ConnectionVerdict {
  // A new leader with a bare majority would still leave a voter behind.
  const isSpared = (need: TriedNeed): boolean => need.occasion.kind === "restart" && hasEnoughPeers(need) === true;
  const failed = needs.filter((need) => !isSpared(need)).flatMap((need) => select(need, "failed"));
  return {
    faults: describe(failed.filter(({ isDetached }) => !isDetached)),
    detached: describe(failed.filter(({ isDetached }) => isDetached)),
    spared: describe(needs.filter(isSpared).flatMap((need) => select(need, "failed"))),
    untried: describe(needs.flatMap((need) => select(need, "untried"))),
  };
}

/** Planned work can wait for a correction. In an outage, writes matter more than one replica. */
export function assessConnections(needs: readonly TriedNeed[], isOutage: boolean): PartialRecoveryPlan {
  const { faults, detached, spared, untried } = judgeConnections(needs);
  return {
    blockers: isOutage ? [] : faults,
    warnings: [
      ...toWarnings(["replication-stops now"], ...(isOutage ? faults : []), ...detached),
      ...toWarnings(["replication-stops on-failure"], ...spared),
      ...toWarnings(["replication-stops unchecked"], ...untried),
    ],
  };
}

/** Returns null if every connection is needed. A peer counts unless it is known to be cut off. */
export function hasEnoughPeers({ occasion, connections, neededPeerCount }: TriedNeed): boolean | null {
  if (neededPeerCount === undefined) return null;
  const byPeer = groupBy(connections, ({ from, to }) => (from === occasion.member ? to : from));
  return byPeer.filter((own) => own.every(({ result }) => result.kind !== "failed")).length >= neededPeerCount;
}

/** Leaves out the connections of members that are lost, which nobody would make. */
export function omitMembers(need: TriedNeed, lost: ReadonlySet<string>): TriedNeed {
  return { ...need, connections: need.connections.filter(({ from, to }) => !lost.has(from) && !lost.has(to)) };
}

interface Obstacle extends TriedConnection {
  readonly cause: Message;
}

function select({ connections }: TriedNeed, kind: "failed" | "untried"): readonly Obstacle[] {
  return connections.flatMap((one) => (one.result.kind === kind ? { ...one, cause: one.result.cause } : []));
}

/** Names together the members that meet the same obstacle at one address. */
function describe(obstacles: readonly Obstacle[]): readonly Message[] {
  return groupBy(obstacles, (one) => identifyMessage(word(one, ""))).map((group) =>
    word(group[0], [...new Set(group.map(({ from }) => from))].join(", ")),
  );
}

/** A cause may speak of the connecting side as `member`, and of the other as `peer`. */
function word({ occasion, to, address, result, cause }: Obstacle, members: string): Message {
  const facts = {
    ...cause.facts,
    member: members,
    members,
    peer: to,
    peerAddress: address,
    connectionCause: cause.code,
  } satisfies ConnectionObstacleFacts;
  if (result.kind === "untried") return createMessage("connections/untried", facts);
  return occasion.kind === "promotion"
    ? createMessage("connections/fails.promotion", { ...facts, successor: occasion.member })
    : createMessage(`connections/fails.${occasion.kind}`, facts);
}
