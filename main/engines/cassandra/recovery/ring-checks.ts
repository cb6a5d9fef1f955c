import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { MemberConditionParams } from "../../shared/plans/conditions";
import { doesErrorProvePortOpen } from "../../shared/process/member-process";
import { isPossiblyPartitioned, listConsistencyLevels, computeFaultToleranceForLevel } from "../model/availability";
import { getReplicationFactor } from "../model/ring";
import {
  isServingClients,
  findNode,
  listKeyspacesUsedByClients,
  type CassandraSnapshot,
  type CassandraNode,
  type RingMember,
} from "../snapshot";
import { hasOpenConnection } from "../model/peer-status";
import { describeStreamingProgress } from "./streaming-progress";
import { checkRingStable } from "./whole-ring";

/** Identifies a ring member by host ID, because another node may take over its address or name. */
export interface NodeNameAndHostId extends MemberConditionParams {
  readonly hostId: string;
}

/** The parameters of the check that a replacement node owns the same tokens as the node it replaced. */
export interface ExpectedNodeTokens extends MemberConditionParams {
  readonly firstToken: string;
  readonly tokenCount: number;
}

/** The parameters of the check that a new `nodetool cleanup` has finished on every table. */
export interface CleanupConditionParams extends MemberConditionParams {
  /** The timestamp of the node's last logged cleanup at planning time. Only later cleanups count. */
  readonly after: string;
  /** The creation time of the newest table at planning time. Tables created later have nothing to clean up. */
  readonly newestTableAt: number;
}

/** Finds a ring member by its display name, including members that are not in the inventory. */
export function findRingMemberByName({ ringMembers }: CassandraSnapshot, name: string): RingMember | null {
  return ringMembers.find((one) => one.name === name) ?? null;
}

/**
 * Returns true if the node is stopped, or if it is unreachable and sent no response at all. A node that responds, even
 * with an error, is running.
 */
function mayBeDown({ memberState }: CassandraNode): boolean {
  return (
    memberState.kind === "stopped" || (memberState.kind === "unseen" && !doesErrorProvePortOpen(memberState.reason))
  );
}

/** The conditions that are checked when a node joins or leaves the ring. */
export const ringMembershipChecks = {
  /**
   * Passes if all other nodes are serving, see each other as up, and are not joining, leaving or moving. Any of them
   * may have to send or receive data.
   */
  othersUp: (now: CassandraSnapshot, { member }: MemberConditionParams): Message | null => {
    const others = now.ringMembers.filter(({ name }) => name !== member);
    if (others.length === 0) return createMessage("cassandra/no-ring");
    const unavailableNodes = others.filter(({ node, state, missedBy }) =>
      node === null
        ? state !== "up"
        : node.memberState.kind !== "normal" || missedBy.some((observer) => observer.member !== member),
    );
    return unavailableNodes.length === 0
      ? checkRingStable(now)
      : createMessage("cassandra/not-all-up", { members: unavailableNodes.map(({ name }) => name).join(", ") });
  },
  /**
   * Passes if the node is really down: no peer sees it as up, and its host (if reachable) has no Cassandra process. A
   * hung or partitioned node, or one that rejects the login, does not pass.
   */
  isDown: (now: CassandraSnapshot, { member, hostId }: NodeNameAndHostId): Message | null => {
    const ringMember = now.ringMembers.find(({ details }) => details.hostId === hostId);
    const isDownForAll = ringMember !== undefined && ringMember.state === "down" && ringMember.seenAliveBy.length === 0;
    // A serving node whose connections cannot be read may have one to this node.
    const isConnected = now.nodes.some(
      (node) =>
        hasOpenConnection(ringMember?.details.address ?? "", node.readings.outbound) ||
        (isServingClients(node) && node.readings.outbound.kind !== "value"),
    );
    return isDownForAll &&
      (ringMember.node === null || mayBeDown(ringMember.node)) &&
      !(isConnected && isPossiblyPartitioned(ringMember))
      ? null
      : createMessage("cassandra/not-proven-down", { member });
  },
  /** Passes when no serving node lists this node as a peer. */
  left: (now: CassandraSnapshot, { member, hostId }: NodeNameAndHostId): Message | null => {
    const servingNodes = now.nodes.filter((node) => isServingClients(node) && node.member !== member);
    const unreadableNode = servingNodes.find(({ readings: { peers } }) => peers.kind !== "value");
    if (servingNodes.length === 0 || unreadableNode !== undefined)
      return createMessage("cassandra/ring-not-read", { member: unreadableNode?.member ?? member });
    const lists = servingNodes.some(
      ({ readings: { peers } }) => peers.kind === "value" && peers.value.some((one) => one.hostId === hostId),
    );
    return lists ? describeStreamingProgress(now, createMessage("cassandra/still-in-ring", { member })) : null;
  },
  /**
   * Passes when the replacement node is serving and owns all the tokens of the old node. The host ID is not checked,
   * because in Cassandra 4.1 a replacement at the same address keeps the old ID.
   */
  tokensTaken: (now: CassandraSnapshot, { member, firstToken, tokenCount }: ExpectedNodeTokens): Message | null => {
    const holder = now.ringMembers.find(({ node }) => node?.member === member);
    const hasTokens = holder?.details.tokens[0] === firstToken && holder.details.tokens.length === tokenCount;
    return hasTokens && holder.node?.memberState.kind === "normal"
      ? null
      : describeStreamingProgress(now, createMessage("cassandra/tokens-not-taken", { member }));
  },
  /** Passes if every row with more than one replica has a live replica on another node. */
  copiedElsewhere: (now: CassandraSnapshot, { member }: MemberConditionParams): Message | null => {
    const lost = now.keyspaces.filter((keyspace) => {
      const [one] = listConsistencyLevels(keyspace.replication);
      const isCopied =
        getReplicationFactor(keyspace.replication) > 1 && keyspace.replicas.length > 0 && one !== undefined;
      return isCopied && computeFaultToleranceForLevel(now, keyspace, one, "node", member).tolerates < 0;
    });
    if (now.ring === null) return createMessage("cassandra/no-ring");
    return lost.length === 0
      ? null
      : createMessage("cassandra/no-other-copy", { member, keyspaces: lost.map(({ name }) => name).join(", ") });
  },
  /** Passes when the node's data directories are empty, so that it cannot start with its old identity. */
  emptied: (now: CassandraSnapshot, { member }: MemberConditionParams): Message | null => {
    const storage = findNode(now, member)?.readings.storage;
    if (storage?.kind !== "value") return storage?.reason ?? createMessage("cassandra/data-there", { member });
    const closed = storage.value.directories.find(({ holds }) => holds === "closed");
    if (closed !== undefined) return createMessage("cassandra/directory-closed", { member, path: closed.path });
    return storage.value.directories.every(({ holds }) => holds === "nothing")
      ? null
      : createMessage("cassandra/data-there", { member });
  },
  hasData: (now: CassandraSnapshot, { member }: MemberConditionParams): Message | null => {
    const storage = findNode(now, member)?.readings.storage;
    return storage?.kind === "value" && storage.value.directories[0]?.holds === "files"
      ? null
      : createMessage("cassandra/data-not-back", { member });
  },
  /** Passes when the node's configuration prevents it from starting with its old data. */
  barred: (now: CassandraSnapshot, { member }: MemberConditionParams): Message | null => {
    const storage = findNode(now, member)?.readings.storage;
    return storage?.kind === "value" && storage.value.isStartBlocked
      ? null
      : createMessage("cassandra/may-start", { member });
  },
  notBarred: (now: CassandraSnapshot, { member }: MemberConditionParams): Message | null => {
    const storage = findNode(now, member)?.readings.storage;
    return storage?.kind === "value" && !storage.value.isStartBlocked
      ? null
      : createMessage("cassandra/is-barred", { member });
  },
  seedsAre: (
    now: CassandraSnapshot,
    { member, line }: MemberConditionParams & { readonly line: string },
  ): Message | null => {
    const storage = findNode(now, member)?.readings.storage;
    return storage?.kind === "value" && storage.value.seeds?.line === line
      ? null
      : createMessage("cassandra/seeds-differ", { member });
  },
  cleaned: (now: CassandraSnapshot, { member, after, newestTableAt }: CleanupConditionParams): Message | null => {
    const cleanups = findNode(now, member)?.readings.cleanups;
    if (cleanups?.kind !== "value")
      return cleanups?.reason ?? createMessage("cassandra/not-cleaned", { member, tables: "" });
    const own = new Set(listKeyspacesUsedByClients(now).map(({ name }) => name));
    const open = now.tables
      .filter(({ keyspace, createdAt }) => own.has(keyspace) && (createdAt ?? 0) <= newestTableAt)
      .map(({ keyspace, table }) => `${keyspace}.${table}`)
      .filter((table) => (cleanups.value.get(table) ?? "") <= after);
    return open.length === 0 ? null : createMessage("cassandra/not-cleaned", { member, tables: open.join(", ") });
  },
};
