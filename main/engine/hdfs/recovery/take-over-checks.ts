import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { OfMember } from "../../shared/conditions";
import { lostNameNode } from "../lost";
import { activeOf, nameNodeIn, type HdfsSnapshot } from "../snapshot";

/** The conditions for taking over from an unreachable NameNode. */
export const takeOverChecks = {
  lost: (now: HdfsSnapshot, { member }: OfMember): Sentence | null =>
    lostNameNode(now)?.nameNode.member === member ? null : sentence("hdfs/none-lost"),
  /** If the NameNode still holds the lock, it is alive and its failover controller considers it healthy. */
  lockLeft: (now: HdfsSnapshot, { member }: OfMember): Sentence | null => {
    const id = nameNodeIn(now, member)?.site.settings.nameNodeId;
    const holders = now.controllers.flatMap(({ servers }) =>
      servers.flatMap(({ lock }) => (lock.kind === "value" ? [lock.value] : [])),
    );
    if (holders.length === 0) return sentence("hdfs/lock-unread");
    return holders.includes(id) ? sentence("hdfs/holds-lock", { member }) : null;
  },
  /**
   * Passes if ZooKeeper records no last active NameNode. The record is read from this failover controller's host, and
   * only while the controller is stopped.
   */
  nobodyToFence: (now: HdfsSnapshot, { member }: OfMember): Sentence | null => {
    const servers = now.controllers.find((one) => one.member === member)?.servers ?? [];
    const told = servers.flatMap(({ lastActive }) => (lastActive.kind === "value" ? [lastActive.value] : []));
    return told.length > 0 && told.every((id) => id === "") ? null : sentence("hdfs/still-noted");
  },
  /** Passes if the member is the only active NameNode among those that could be read. */
  tookOver: (now: HdfsSnapshot, { member }: OfMember): Sentence | null =>
    activeOf(now)?.member === member ? null : sentence("hdfs/not-taken-over", { member }),
};
