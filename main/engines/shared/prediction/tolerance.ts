// The rules by which every engine counts the failures that it tolerates. An engine supplies only what it has read.
import type { Message } from "../../../../contract/i18n/message";
import type { FaultTolerance } from "../../../../contract/model/tolerance";
import { countSpareServers } from "../views/spare-capacity";

interface Count extends Pick<FaultTolerance, "has" | "evidence"> {
  /** One by default. */
  readonly needs?: number;
  /** Set if something other than the count, such as a setting, allows only so many failures. */
  readonly maxSpare?: number;
  readonly limitingDomain?: string | null | undefined;
  readonly isAside?: boolean;
}

/** Whatever a group has beyond its need may fail. */
export function buildTolerance(object: Message, count: Count): FaultTolerance {
  const { has, needs: leastNeeded = 1, maxSpare = Infinity, limitingDomain = null, evidence, isAside } = count;
  const needs = has === null ? leastNeeded : Math.max(leastNeeded, has - maxSpare);
  const tolerates = has === null ? null : has - needs;
  return { object, needs, has, tolerates, limitingDomain, evidence, ...(isAside === true && { isAside }) };
}

/** For workers that must together provide what is in use, such as memory or slots. Null if that was not read. */
export function buildCapacityTolerance(
  object: Message,
  usage: { readonly capacities: readonly number[]; readonly used: number } | null,
  evidence: FaultTolerance["evidence"],
): FaultTolerance {
  if (usage === null) return buildTolerance(object, { has: null, evidence });
  const has = usage.capacities.length;
  return buildTolerance(object, { has, needs: has - countSpareServers(usage.capacities, usage.used), evidence });
}

/**
 * Counts a group of which any one server can serve. Only confirmed servers count. If they include no spare and an unread
 * server may be one, the count is unknown.
 */
export function countInterchangeable(confirmedCount: number, mayMiss: boolean): number | null {
  return mayMiss && confirmedCount < 2 ? null : confirmedCount;
}

interface Succession {
  /** How many servers act as the leader. */
  readonly leaderCount: number;
  /** True if a server that is unread or not monitored may be the leader. */
  readonly mayMissLeader: boolean;
  readonly successorCount: number;
  /** True if an unread server may take over by itself. That is never so where Evenkeel promotes, because it would refuse. */
  readonly mayMissSuccessor: boolean;
}

/** Counts a leader and its successors. Without exactly one leader the service is lost, however many could be promoted. */
export function countPossibleLeaders(succession: Succession): number | null {
  const { leaderCount, mayMissLeader, successorCount, mayMissSuccessor } = succession;
  if (leaderCount === 1) return countInterchangeable(1 + successorCount, mayMissSuccessor);
  if (leaderCount === 0 && mayMissLeader) return null;
  return 0;
}

/** Counts the hosts of a leader and its successors. `serverCount` is the result of `countPossibleLeaders` for them. */
export function countLeaderHosts(
  serverCount: number | null,
  servers: readonly { readonly node: string }[],
): number | null {
  if (serverCount === null || serverCount === 0) return serverCount;
  return new Set(servers.map(({ node }) => node)).size;
}
