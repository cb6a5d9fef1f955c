import type { FindingGroup } from "../../api/findings";
import type { DetectedProblem } from "../../api/rules";
import { findHashesAtSameRevision, listHashMismatches, findRevisionMismatch } from "../views/consistency";
import { processCheck, slowDiskCheck, peerChecks } from "./diagnostics";
import { checkQuotaHolder } from "./diagnostics/quota";
import {
  listAlarms,
  listRespondingMembers,
  findEtcdLeader,
  getMemberNameById,
  getQuotaBytes,
  type EtcdSnapshot,
} from "../snapshot";
import { cluster, createMemberRule } from "./common";

const mebibyte = 1 << 20;
const quotaWatchRatio = 0.8;
const quotaDegradedRatio = 0.95;
const fragmentedRatio = 0.5;
const fragmentedBytes = 64 * mebibyte;
const lagWatchEntries = 1_000;
/** The number of committed but unapplied Raft entries at which etcd starts rejecting writes. */
const unappliedDegradedEntries = 5_000;

export const dataFindings = {
  "etcd/AlarmNoSpace": {
    level: "critical",
    traits: ["whole-cluster"],
    consequences: ["clients-refused now"],
    checks: [checkQuotaHolder],
    find: (snapshot) => detectAlarms(snapshot, "NOSPACE"),
  },
  "etcd/AlarmCorrupt": {
    level: "critical",
    kind: "data",
    consequences: ["clients-refused now", "data-lost now"],
    checks: "states-its-cause",
    find: (snapshot) => detectAlarms(snapshot, "CORRUPT"),
  },
  "etcd/KeysDiffer": {
    level: "critical",
    kind: "data",
    consequences: { usually: ["data-lost unchecked"], ifCritical: ["data-lost now"] },
    checks: "states-its-cause",
    find: (snapshot) => {
      const compared = findHashesAtSameRevision(snapshot);
      if (compared === null || new Set(compared.map(({ hash }) => hash.hash)).size < 2) return [];
      const mismatches = listHashMismatches(snapshot);
      const params = {
        members: compared.map(({ member, hash }) => `${member.member}: ${hash.hash}`).join(", "),
        revision: compared[0]?.hash.revision ?? 0,
        odd: mismatches.join(", "),
        who: mismatches.length === 0 ? "etcd/keys.no-majority" : "etcd/keys.odd",
      };
      const before = compared.map(({ member }) => member.backendHashBefore);
      const earlier = before.flatMap((one) => (one?.kind === "value" ? [one.value] : []));
      const differedBefore = earlier.some((one) =>
        earlier.some((other) => one.revision === other.revision && one.hash !== other.hash),
      );
      const level = before.every((one) => one === null) || differedBefore ? "critical" : "watch";
      return [
        { subject: cluster, facts: params, level, evidence: compared.map(({ member }) => member.hash.evidence.id) },
      ];
    },
  },
  "etcd/RevisionsDiffer": {
    level: "critical",
    kind: "data",
    consequences: ["data-lost now"],
    checks: "states-its-cause",
    find: (snapshot) => {
      const seen = findRevisionMismatch(snapshot);
      if (seen === null) return [];
      const responding = listRespondingMembers(snapshot);
      const params = {
        members: responding.map(({ member, memberState }) => `${member}: ${memberState.status.revision}`).join(", "),
        odd: seen.odd.join(", "),
        who: seen.odd.length === 0 ? "etcd/keys.no-majority" : "etcd/keys.odd",
      };
      return [{ subject: cluster, facts: params, evidence: responding.map(({ status }) => status.evidence.id) }];
    },
  },
  "etcd/QuotaNear": {
    level: "watch",
    consequences: ["clients-refused eventually"],
    checks: [checkQuotaHolder],
    find: createMemberRule((member) => {
      const quotaBytes = getQuotaBytes(member);
      if (member.status.kind !== "value" || quotaBytes === null || quotaBytes === 0) return null;
      const { dbBytes } = member.status.value;
      const ratio = dbBytes / quotaBytes;
      if (ratio < quotaWatchRatio) return null;
      return { facts: { dbBytes, quotaBytes }, level: ratio >= quotaDegradedRatio ? "degraded" : "watch" };
    }),
  },
  "etcd/Fragmented": {
    level: "watch",
    consequences: [],
    find: createMemberRule(({ status }) => {
      if (status.kind !== "value" || status.value.dbBytes < fragmentedBytes) return null;
      const { dbBytes, dbInUseBytes } = status.value;
      return dbInUseBytes / dbBytes < fragmentedRatio ? { facts: { dbBytes, dbInUseBytes } } : null;
    }),
  },
  "etcd/MemberBehind": {
    level: "watch",
    kind: "data",
    traits: ["run-effect"],
    consequences: [],
    checks: [processCheck, slowDiskCheck, ...peerChecks],
    find: createMemberRule((member, snapshot) => {
      const leader = findEtcdLeader(snapshot);
      if (leader === null || !("status" in member.memberState)) return null;
      const behind = leader.memberState.status.index - member.memberState.status.index;
      return behind > lagWatchEntries ? { facts: { behind, leader: leader.member } } : null;
    }),
  },
  "etcd/ApplyBehind": {
    level: "watch",
    kind: "data",
    consequences: ["some-clients-refused eventually"],
    checks: [processCheck, slowDiskCheck],
    find: createMemberRule(({ status }) => {
      if (status.kind !== "value") return null;
      const unapplied = status.value.index - status.value.appliedIndex;
      if (unapplied <= lagWatchEntries) return null;
      return { facts: { unapplied }, level: unapplied > unappliedDegradedEntries ? "degraded" : "watch" };
    }),
  },
} satisfies FindingGroup<"etcd", EtcdSnapshot>;

function detectAlarms(snapshot: EtcdSnapshot, kind: string): readonly DetectedProblem[] {
  return listAlarms(snapshot)
    .filter((alarm) => alarm.kind === kind)
    .map(({ memberId }) => {
      const member = getMemberNameById(snapshot, memberId);
      const evidence = listRespondingMembers(snapshot).map(({ status }) => status.evidence.id);
      return { subject: { kind: "member", member }, facts: { member }, evidence };
    });
}
