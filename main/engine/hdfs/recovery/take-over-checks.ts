import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { OfMember } from "../../shared/conditions";
import { lostNameNode } from "../lost";
import { activeOf, nameNodeIn, type HdfsSnapshot } from "../snapshot";

/** What a takeover from a NameNode that cannot be reached rests on. */
export const takeOverChecks = {
  lost: (now: HdfsSnapshot, { member }: OfMember): Sentence | null =>
    lostNameNode(now)?.nameNode.member === member ? null : sentence("hdfs/none-lost"),
  /** One that holds the lock lives, and its failover controller finds it well. */
  lockLeft: (now: HdfsSnapshot, { member }: OfMember): Sentence | null => {
    const id = nameNodeIn(now, member)?.site.settings.nameNodeId;
    const holders = now.controllers.flatMap(({ servers }) =>
      servers.flatMap(({ lock }) => (lock.kind === "value" ? [lock.value] : [])),
    );
    if (holders.length === 0) return sentence("hdfs/lock-unread");
    return holders.includes(id) ? sentence("hdfs/holds-lock", { member }) : null;
  },
  /** As the host of this failover controller reads it, while that is stopped. */
  nobodyToFence: (now: HdfsSnapshot, { member }: OfMember): Sentence | null => {
    const servers = now.controllers.find((one) => one.member === member)?.servers ?? [];
    const told = servers.flatMap(({ lastActive }) => (lastActive.kind === "value" ? [lastActive.value] : []));
    return told.length > 0 && told.every((id) => id === "") ? null : sentence("hdfs/still-noted");
  },
  /** Of those that are read it alone is active. */
  tookOver: (now: HdfsSnapshot, { member }: OfMember): Sentence | null =>
    activeOf(now)?.member === member ? null : sentence("hdfs/not-taken-over", { member }),
};
