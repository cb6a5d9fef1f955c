import type { Assessment } from "../../../contract/model/assessment";
import type { Finding } from "../../../contract/model/health";
import { sentence, type Sentence } from "../../../contract/i18n/message";

/**
 * That a failover was last foretold to lose little. A dead leader no longer tells how far its copies are behind, and the best of them may have
 * received nothing for days.
 */
export interface Ready {
  readonly seenAt: number;
  /** That of the leader, by which a later look shows that one is at work. */
  readonly role: string | null;
  /** One look since has shown it otherwise: that one may have caught the fault halfway. */
  readonly isDoubted: boolean;
}

/** One WAL file. Patroni allows 1 MiB, but here leader and copy are not asked in the same instant. */
const mostLossBytes = 16 * 2 ** 20;
/** Between that look and the first that showed the fault; a large fleet is read minutes apart. */
const longestGapMs = 10 * 60_000;

/** Pure. After one more look. */
export function readyAfter(before: Ready | null, { ifGone, members, takenAt }: Assessment): Ready | null {
  const roles = new Map(
    members.map(({ member, role }) => [member, role.state === "known" ? String(role.value) : null]),
  );
  const leader = ifGone.find(({ lossBytes = Infinity }) => lossBytes <= mostLossBytes);
  if (leader !== undefined) return { seenAt: takenAt, role: roles.get(leader.member) ?? null, isDoubted: false };
  if (before === null || ![...roles.values()].includes(before.role)) return before;
  return before.isDoubted ? null : { ...before, isDoubted: true };
}

/** Pure. Why a failover that answers this finding is a person's; null where it was foretold to lose little. */
export function whyNotReady(ready: Ready | null, { firstSeenAt }: Finding): Sentence | null {
  const isReady = ready !== null && firstSeenAt - ready.seenAt <= longestGapMs;
  return isReady ? null : sentence("recovery/held.loss-unknown", { bytes: mostLossBytes });
}
