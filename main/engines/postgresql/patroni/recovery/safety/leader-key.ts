import { createMessage } from "../../../../../../contract/i18n/message";
import type { LockFacts, LockOutage, LockRivalry } from "../../../../shared/safety/leader-lock";
import {
  findMember,
  getTimeline,
  isReceivingWal,
  isStreaming,
  type PatroniMember,
  listPossiblyWritableMembers,
  listReportedLeaderNames,
  listRespondingMembers,
  listWritableMembers,
  mapPatroniNameToMember,
  type PatroniSnapshot,
} from "../../snapshot";

const wording: LockOutage["wording"] = {
  takesWrites: (members) => createMessage("patroni/somebody-takes-writes", { members: members.join(", ") }),
  isLocked: (holders) => createMessage("patroni/leader-is-named", { leader: holders.join(", ") }),
  mayTakeWrites: (member) => createMessage("patroni/may-take-writes", { member }),
};

export function describeOutage(snapshot: PatroniSnapshot): LockOutage {
  return {
    lock: describeLeaderKey(snapshot),
    unreachable: listUnreachableWriters(snapshot).map(({ member }) => member),
    receivers: snapshot.members.filter((one) => hearsUnreadServer(snapshot, one)).map(({ member }) => member),
    wording,
  };
}

export function listUnreachableWriters(snapshot: PatroniSnapshot): readonly PatroniMember[] {
  return listPossiblyWritableMembers(snapshot).filter(({ reachability }) => reachability.state !== "reachable");
}

/** An idle primary may send nothing for half of wal_receiver_timeout. */
const idleSilenceMs = 35_000;

function hearsUnreadServer(snapshot: PatroniSnapshot, member: PatroniMember): boolean {
  if (isReceivingWal(member) !== true || isStreaming(snapshot, member)) return false;
  const silentMs = member.server.kind === "value" ? member.server.value.receiverIdleMs : null;
  return (silentMs ?? 0) < idleSilenceMs;
}

function describeLeaderKey(snapshot: PatroniSnapshot): LockFacts {
  return {
    holders: listReportedLeaderNames(snapshot).map((name) =>
      name === null ? null : mapPatroniNameToMember(snapshot, name),
    ),
    seesFreeLock: listRespondingMembers(snapshot).map(({ memberState }) => memberState.status.isUnlocked),
    witnessCount: snapshot.members.filter(({ cluster }) => cluster.kind === "value").length,
    memberCount: snapshot.members.length,
    writers: listWritableMembers(snapshot).map(({ member }) => member),
    possibleWriters: listPossiblyWritableMembers(snapshot).map(({ member }) => member),
  };
}

export function describeRivalry(snapshot: PatroniSnapshot, member: string): LockRivalry {
  const target = findMember(snapshot, member);
  const survivor = listWritableMembers(snapshot).find((one) => one.member !== member);
  const postmaster = target?.postmaster.kind === "value" ? target.postmaster.value : null;
  const leader = survivor?.member ?? "";
  return {
    lock: describeLeaderKey(snapshot),
    targetTerm: target === null ? null : getTimeline(target),
    survivorTerm: survivor === undefined ? null : getTimeline(survivor),
    isTargetFrozen: postmaster?.kind === "running" && postmaster.isStopped,
    wording: {
      refused: createMessage("patroni/not-replaced", { member }),
      fewWitnesses: createMessage("patroni/warning.few-witnesses", { leader }),
      termUnread: createMessage("patroni/warning.timeline-unread", { member, leader }),
    },
  };
}
