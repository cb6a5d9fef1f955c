import { createMessage } from "../../../../contract/i18n/message";
import {
  type Outage,
  type PossibleLeader,
  listReplacementBlockers,
  wordEveryRefusalAs,
} from "../../shared/safety/leader-replacement";
import { listUnmonitoredNameNodes } from "./unmonitored";
import {
  listActiveNameNodes,
  isNameNodeAddress,
  dataNodeHeartbeatWarningMs,
  type DataNode,
  type HdfsSnapshot,
  type NameNode,
} from "../snapshot";

/** A NameNode that neither Evenkeel nor the DataNodes can reach. It may still be running behind a network partition. */
export interface UnreachableNameNode {
  readonly nameNode: NameNode;
  /** Time since any DataNode last had a response from this NameNode. */
  readonly silentMs: number;
  readonly witnesses: readonly DataNode[];
}

const lostAfterMs = 2 * dataNodeHeartbeatWarningMs;

export function describeOutage(snapshot: HdfsSnapshot): Outage {
  const members = listUnmonitoredNameNodes(snapshot, false).join(", ");
  return {
    leaders: listActiveNameNodes(snapshot).map(({ member }) => member),
    unmonitoredLeader: members === "" ? null : createMessage("hdfs/not-all-seen", { members }),
    possibleLeaders: snapshot.nameNodes
      .filter(({ memberState }) => !["standby", "observer", "starting"].includes(memberState.kind))
      .map((nameNode) => describePossibleLeader(snapshot, nameNode)),
    // If every NameNode shows that it is not active, there is no leader to replace.
    wording: { ...wordEveryRefusalAs(createMessage("hdfs/none-lost")), leaderUnknown: () => [] },
  };
}

function describePossibleLeader(snapshot: HdfsSnapshot, nameNode: NameNode): PossibleLeader {
  const {
    member,
    memberState: { kind },
    reachability,
  } = nameNode;
  if (kind === "stopped" || kind === "hung") return { member, wasLeader: true, state: kind, receivers: [] };
  const state = kind === "unseen" && reachability.state !== "reachable" ? "unreachable" : "running";
  const receivers = snapshot.dataNodes.filter((one) => getLastContactMs(one, nameNode) < lostAfterMs);
  const askedCount = snapshot.dataNodes.filter(({ node }) => node !== nameNode.node).length;
  const hasMajority = listWitnesses(snapshot, nameNode).length * 2 > askedCount;
  return { member, wasLeader: true, state, receivers: hasMajority ? receivers.map((one) => one.member) : null };
}

/** A DataNode that reaches no NameNode may itself be cut off, so it cannot confirm the loss of contact. */
function listWitnesses({ dataNodes, nameNodes }: HdfsSnapshot, nameNode: NameNode): readonly DataNode[] {
  return dataNodes.filter(
    (one) =>
      Number.isFinite(getLastContactMs(one, nameNode)) &&
      nameNodes.some((other) => getLastContactMs(one, other) < dataNodeHeartbeatWarningMs),
  );
}

/** Finds the one NameNode that may still be active, if it is unreachable and an operator's attestation could replace it. */
export function findUnreachableNameNode(snapshot: HdfsSnapshot): UnreachableNameNode | null {
  const outage = { ...describeOutage(snapshot), unmonitoredLeader: null };
  const [lost, ...others] = outage.possibleLeaders.filter(({ state }) => state !== "stopped");
  const nameNode = snapshot.nameNodes.find(({ member }) => member === lost?.member);
  if (nameNode === undefined || lost?.state !== "unreachable" || others.length > 0) return null;
  if (listReplacementBlockers(outage, true).length > 0) return null;
  const silentMs = Math.min(...snapshot.dataNodes.map((one) => getLastContactMs(one, nameNode)));
  return { nameNode, silentMs, witnesses: listWitnesses(snapshot, nameNode) };
}

/**
 * Returns the time since the NameNode last responded to this DataNode, or Infinity if the DataNode does not report it.
 */
function getLastContactMs({ answer }: DataNode, { memberConfig }: NameNode): number {
  const heartbeats = answer.kind === "value" ? answer.value.nameNodes : [];
  return heartbeats.find(({ address }) => isNameNodeAddress(memberConfig, address))?.silentMs ?? Infinity;
}
