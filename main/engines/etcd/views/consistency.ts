import type {
  ClusterConsistencyReport,
  ConsistencyDetailsTable,
  CrossServerAgreementCheck,
} from "../../../../contract/model/consistency";
import type { ObservedMetric } from "../../../../contract/model/metric";
import { createMessage } from "../../../../contract/i18n/message";
import { buildDetailTable } from "../../shared/views/detail-table";
import { extractMetric } from "../../shared/views/metric-values";
import { findMajorityValue } from "../../shared/majority";
import { checkMembersAgreeOnValue } from "../../shared/views/member-agreement";
import type { KeyValueStoreHash } from "../reading/probes";
import {
  listAlarms,
  listRespondingMembers,
  findEtcdLeader,
  getMemberNameById,
  type RespondingMember,
  type EtcdMember,
  type EtcdSnapshot,
} from "../snapshot";

export function assessEtcdConsistency(snapshot: EtcdSnapshot): ClusterConsistencyReport {
  const { members } = snapshot;
  const compareAcrossMembers = (
    name: string,
    getValue: (member: EtcdMember) => ObservedMetric,
  ): CrossServerAgreementCheck => checkMembersAgreeOnValue(`etcd/claim.${name}`, members, getValue);
  // A replaced member keeps its name but gets a new ID, so an ID that is no longer listed must not be shown by name.
  const nameListedMember = (id: string): string =>
    snapshot.listed?.some((one) => one.id === id) === true ? getMemberNameById(snapshot, id) : id;
  return {
    witnesses: [
      compareAcrossMembers("leader", ({ status }) =>
        extractMetric(status, "text", ({ leaderId }) =>
          leaderId === null ? createMessage("etcd/knows-no-leader") : getMemberNameById(snapshot, leaderId),
        ),
      ),
      compareAcrossMembers("term", ({ status }) => extractMetric(status, "text", ({ term }) => String(term))),
      compareAcrossMembers("members", ({ members: list }) =>
        extractMetric(list, "text", (all) =>
          all
            .map(({ id, isLearner }) => nameListedMember(id) + (isLearner ? " (learner)" : ""))
            .sort()
            .join(", "),
        ),
      ),
      compareAcrossMembers("clusterId", ({ status }) => extractMetric(status, "text", ({ clusterId }) => clusterId)),
      compareAcrossMembers("alarms", ({ status }) =>
        extractMetric(status, "text", ({ alarms }) =>
          alarms.length === 0
            ? "assess/none"
            : alarms.map(({ kind, memberId }) => `${kind} ${getMemberNameById(snapshot, memberId)}`).join(", "),
        ),
      ),
      ...compareHashes(snapshot),
    ],
    tables: [buildMemberTable(snapshot), buildRaftTable(snapshot), buildAlarmTable(snapshot)],
    maps: [],
  };
}

interface MemberHash {
  readonly member: EtcdMember;
  readonly hash: KeyValueStoreHash;
}

/**
 * Returns the largest set of key hashes that members computed at the same revision, because only such hashes can be
 * compared. A set whose hashes disagree takes precedence over a larger set.
 */
export function findHashesAtSameRevision(snapshot: EtcdSnapshot): readonly MemberHash[] | null {
  const reported = listRespondingMembers(snapshot).flatMap((member): readonly MemberHash[] =>
    member.hash.kind === "value" ? [{ member, hash: member.hash.value }] : [],
  );
  const byRevision = new Map<string, MemberHash[]>();
  for (const one of reported) {
    const { revision, compactRevision, appliedIndex = 0 } = one.hash;
    const revisionKey = `${revision} ${compactRevision} ${appliedIndex ?? `only ${one.member.member}`}`;
    byRevision.set(revisionKey, [...(byRevision.get(revisionKey) ?? []), one]);
  }
  if (byRevision.size <= 1) return reported.length === 0 ? null : reported;
  const [first] = [...byRevision.values()]
    .filter(({ length }) => length > 1)
    .sort((one, other) => countDistinctHashes(other) - countDistinctHashes(one) || other.length - one.length);
  return first ?? null;
}

/**
 * The number of revisions by which members may differ unexpectedly before corruption is reported. Some slack is needed
 * because the revision and the applied index in one status response may be a few writes apart.
 */
const revisionTolerance = 100;

/**
 * Detects the data corruption that etcd 3.5.0 to 3.5.2 can suffer in a crash; returns null if there is none. The sign
 * is that the gap between two members' revisions does not match the gap between their applied Raft indexes. Key hashes
 * cannot reveal this, because they are comparable only at equal revisions.
 */
export function findRevisionMismatch(snapshot: EtcdSnapshot): { readonly odd: readonly string[] } | null {
  const reported = listRespondingMembers(snapshot);
  const areConsistent = (
    { memberState: { status: one } }: RespondingMember,
    { memberState: { status: other } }: RespondingMember,
  ): boolean => {
    const applied = one.appliedIndex - other.appliedIndex;
    return Math.abs(applied - (one.revision - other.revision)) <= Math.abs(applied) + revisionTolerance;
  };
  const groups = reported.map((one) => reported.filter((other) => areConsistent(one, other)));
  if (groups.every(({ length }) => length === reported.length)) return null;
  const majority = groups.find(({ length }) => length * 2 > reported.length);
  return {
    odd: majority === undefined ? [] : reported.filter((one) => !majority.includes(one)).map(({ member }) => member),
  };
}

/** Lists members whose keys or revision differ from the majority's; empty if no majority agrees. */
export function listDivergentMembers(snapshot: EtcdSnapshot): readonly string[] {
  return [...new Set([...listHashMismatches(snapshot), ...(findRevisionMismatch(snapshot)?.odd ?? [])])];
}

export function listHashMismatches(snapshot: EtcdSnapshot): readonly string[] {
  const compared = findHashesAtSameRevision(snapshot) ?? [];
  const majority = findMajorityValue(compared.map(({ hash }) => String(hash.hash)));
  return majority === null
    ? []
    : compared.filter(({ hash }) => String(hash.hash) !== majority).map(({ member }) => member.member);
}

function countDistinctHashes(hashed: readonly MemberHash[]): number {
  return new Set(hashed.map(({ hash }) => hash.hash)).size;
}

/**
 * Under writes, the members take their hashes at different revisions. That is no fault and no missing reading, so such a
 * member is left out. Data verification compares all members at one revision.
 */
function compareHashes(snapshot: EtcdSnapshot): readonly CrossServerAgreementCheck[] {
  const comparable = (findHashesAtSameRevision(snapshot) ?? []).map(({ member }) => member.member);
  const members = snapshot.members.filter(({ member, hash }) => hash.kind !== "value" || comparable.includes(member));
  if (members.length === 0) return [];
  const describeHash = ({ hash }: EtcdMember): ObservedMetric =>
    extractMetric(hash, "text", (taken) => `${taken.revision}: ${taken.hash.toString(16)}`);
  return [checkMembersAgreeOnValue("etcd/claim.keys", members, describeHash)];
}

function buildMemberTable(snapshot: EtcdSnapshot): ConsistencyDetailsTable {
  const { members, listed } = snapshot;
  const from = members.find((member) => member.members.kind === "value")?.members.evidence.id ?? "";
  return buildDetailTable({
    name: "etcd/table.members",
    rows: (listed ?? []).map((of) => ({ subject: getMemberNameById(snapshot, of.id), from, of })),
    columns: [
      ["etcd/column.id", "text", ({ id }) => id],
      ["etcd/column.votes", "flag", ({ isLearner }) => !isLearner],
      ["etcd/column.peerUrls", "text", ({ peerUrls }) => peerUrls.join(" ")],
      [
        "etcd/column.clientUrls",
        "text",
        ({ clientUrls }) => clientUrls.join(" ") || createMessage("etcd/never-started"),
      ],
    ],
    complete: listed !== null,
    evidence: members.map((member) => member.members.evidence.id),
  });
}

function buildRaftTable(snapshot: EtcdSnapshot): ConsistencyDetailsTable {
  const leader = findEtcdLeader(snapshot);
  return buildDetailTable({
    name: "etcd/table.raft",
    rows: listRespondingMembers(snapshot).map(({ member, memberState, status }) => ({
      subject: member,
      from: status.evidence.id,
      of: memberState.status,
    })),
    columns: [
      ["etcd/column.index", "count", ({ index }) => index],
      [
        "etcd/column.behind",
        "count",
        // The number of Raft entries by which a member trails the leader. Clamped at zero, because the two indexes were
        // read at slightly different times.
        ({ index }) =>
          leader === null
            ? createMessage("etcd/knows-no-leader")
            : Math.max(0, leader.memberState.status.index - index),
      ],
      ["etcd/column.unapplied", "count", ({ index, appliedIndex }) => index - appliedIndex],
      ["etcd/column.revision", "count", ({ revision }) => revision],
    ],
    complete: listRespondingMembers(snapshot).length === snapshot.members.length,
    evidence: snapshot.members.map(({ status }) => status.evidence.id),
  });
}

function buildAlarmTable(snapshot: EtcdSnapshot): ConsistencyDetailsTable {
  const evidence = snapshot.members.map(({ status }) => status.evidence.id);
  return buildDetailTable({
    name: "etcd/table.alarms",
    rows: listAlarms(snapshot).map((of) => ({
      subject: getMemberNameById(snapshot, of.memberId),
      from: evidence[0] ?? "",
      of,
    })),
    columns: [["etcd/column.alarm", "text", ({ kind }) => kind]],
    complete: listRespondingMembers(snapshot).some(({ memberState }) => memberState.kind !== "leaderless"),
    evidence,
  });
}
