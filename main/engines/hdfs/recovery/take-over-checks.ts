import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { MemberConditionParams } from "../../shared/plans/conditions";
import { findUnreachableNameNode } from "../model/lost-name-node";
import { findActiveNameNode, findNameNode, type HdfsSnapshot } from "../snapshot";

/** The conditions for taking over from an unreachable NameNode. */
export const nameNodeTakeoverChecks = {
  lost: (now: HdfsSnapshot, { member }: MemberConditionParams): Message | null =>
    findUnreachableNameNode(now)?.nameNode.member === member ? null : createMessage("hdfs/none-lost"),
  /**
   * Passes if the NameNode does not hold the ZooKeeper election lock. Holding the lock would prove that it is alive and
   * that its failover controller considers it healthy.
   */
  lockLeft: (now: HdfsSnapshot, { member }: MemberConditionParams): Message | null => {
    const id = findNameNode(now, member)?.memberConfig.settings.nameNodeId;
    const holders = now.controllers.flatMap(({ servers }) =>
      servers.flatMap(({ lock }) => (lock.kind === "value" ? [lock.value] : [])),
    );
    if (holders.length === 0) return createMessage("hdfs/lock-unread");
    return holders.includes(id) ? createMessage("hdfs/holds-lock", { member }) : null;
  },
  /**
   * Passes if ZooKeeper has no record of a last active NameNode, so the next election winner has nothing to fence.
   * `member` is the failover controller from whose host ZooKeeper is queried. Evenkeel reads the record only while that
   * controller is stopped.
   */
  nobodyToFence: (now: HdfsSnapshot, { member }: MemberConditionParams): Message | null => {
    const servers = now.controllers.find((one) => one.member === member)?.servers ?? [];
    const lastActiveIds = servers.flatMap(({ lastActive }) => (lastActive.kind === "value" ? [lastActive.value] : []));
    return lastActiveIds.length > 0 && lastActiveIds.every((id) => id === "")
      ? null
      : createMessage("hdfs/still-noted");
  },
  /** Passes if the member is the only active NameNode among those that could be read. */
  tookOver: (now: HdfsSnapshot, { member }: MemberConditionParams): Message | null =>
    findActiveNameNode(now)?.member === member ? null : createMessage("hdfs/not-taken-over", { member }),
};
