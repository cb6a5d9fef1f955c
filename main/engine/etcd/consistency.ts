import type { Consistency, FactTable, WitnessTable } from "../../../contract/model/consistency";
import type { Figure } from "../../../contract/model/figure";
import { sentence } from "../../../contract/i18n/message";
import { factTable } from "../shared/fact-table";
import { figureOf } from "../shared/figure-of";
import { toldByMajority } from "../shared/told-by-most";
import { compareWitnesses } from "../shared/witnesses";
import type { KeyHash } from "./probes";
import { alarmsOf, answering, leaderOf, nameOf, type Answering, type EtcdMember, type EtcdSnapshot } from "./snapshot";

export function etcdConsistency(snapshot: EtcdSnapshot): Consistency {
  const { members } = snapshot;
  const claim = (name: string, says: (member: EtcdMember) => Figure): WitnessTable =>
    compareWitnesses(`etcd/claim.${name}`, members, says);
  return {
    witnesses: [
      claim("leader", ({ status }) =>
        figureOf(status, "text", ({ leaderId }) =>
          leaderId === null ? sentence("etcd/knows-no-leader") : nameOf(snapshot, leaderId),
        ),
      ),
      claim("term", ({ status }) => figureOf(status, "text", ({ term }) => String(term))),
      claim("members", ({ members: list }) =>
        figureOf(list, "text", (all) => all.map(({ id, isLearner }) => (isLearner ? `${id} (learner)` : id)).join(" ")),
      ),
      claim("clusterId", ({ status }) => figureOf(status, "text", ({ clusterId }) => clusterId)),
      claim("alarms", ({ status }) =>
        figureOf(status, "text", ({ alarms }) =>
          alarms.length === 0
            ? "assess/none"
            : alarms.map(({ kind, memberId }) => `${kind} ${nameOf(snapshot, memberId)}`).join(", "),
        ),
      ),
      claim("keys", (member) => hashSaid(snapshot, member)),
    ],
    tables: [memberTable(snapshot), raftTable(snapshot), alarmTable(snapshot)],
    maps: [],
  };
}

interface Hashed {
  readonly member: EtcdMember;
  readonly hash: KeyHash;
}

/**
 * Returns hashes taken at the same revision, because hashes of different revisions cannot be compared. If several
 * revisions have more than one hash, prefers one at which the hashes differ, then the one with the most members.
 */
export function hashesAtOneRevision(snapshot: EtcdSnapshot): readonly Hashed[] | null {
  const told = answering(snapshot).flatMap((member): readonly Hashed[] =>
    member.hash.kind === "value" ? [{ member, hash: member.hash.value }] : [],
  );
  const moments = new Map<string, Hashed[]>();
  for (const one of told) {
    const moment = `${one.hash.revision} ${one.hash.compactRevision}`;
    moments.set(moment, [...(moments.get(moment) ?? []), one]);
  }
  if (moments.size <= 1) return told.length === 0 ? null : told;
  const [first] = [...moments.values()]
    .filter(({ length }) => length > 1)
    .sort((one, other) => hashCount(other) - hashCount(one) || other.length - one.length);
  return first ?? null;
}

/** The revision and the applied index in one status response may be a few writes apart. */
const revisionPlay = 100;

/**
 * Each write takes one log entry and raises the revision by one, so two members cannot differ more in revision than in
 * applied index. A corrupted member (3.5.0 to 3.5.2 after a crash) keeps applying entries at a permanently different
 * revision, so a hash comparison never detects it. Returns null if all members are consistent.
 */
export function oddRevisions(snapshot: EtcdSnapshot): { readonly odd: readonly string[] } | null {
  const told = answering(snapshot);
  const fits = ({ standing: { status: one } }: Answering, { standing: { status: other } }: Answering): boolean => {
    const applied = one.appliedIndex - other.appliedIndex;
    return Math.abs(applied - (one.revision - other.revision)) <= Math.abs(applied) + revisionPlay;
  };
  const groups = told.map((one) => told.filter((other) => fits(one, other)));
  if (groups.every(({ length }) => length === told.length)) return null;
  const most = groups.find(({ length }) => length * 2 > told.length);
  return { odd: most === undefined ? [] : told.filter((one) => !most.includes(one)).map(({ member }) => member) };
}

/** Lists members whose keys or revision differ from the majority's; empty if no majority agrees. */
export function oddMembers(snapshot: EtcdSnapshot): readonly string[] {
  return [...new Set([...oddlyHashed(snapshot), ...(oddRevisions(snapshot)?.odd ?? [])])];
}

export function oddlyHashed(snapshot: EtcdSnapshot): readonly string[] {
  const compared = hashesAtOneRevision(snapshot) ?? [];
  const most = toldByMajority(compared.map(({ hash }) => String(hash.hash)));
  return most === null
    ? []
    : compared.filter(({ hash }) => String(hash.hash) !== most).map(({ member }) => member.member);
}

function hashCount(hashed: readonly Hashed[]): number {
  return new Set(hashed.map(({ hash }) => hash.hash)).size;
}

function hashSaid(snapshot: EtcdSnapshot, { hash, member: name }: EtcdMember): Figure {
  const isComparable = hashesAtOneRevision(snapshot)?.some(({ member }) => member.member === name) ?? false;
  return figureOf(hash, "text", (told) =>
    isComparable ? `${told.revision}: ${told.hash.toString(16)}` : sentence("etcd/hash-moments-differ"),
  );
}

function memberTable(snapshot: EtcdSnapshot): FactTable {
  const { members, listed } = snapshot;
  const from = members.find((member) => member.members.kind === "value")?.members.evidence.id ?? "";
  return factTable({
    name: "etcd/table.members",
    rows: (listed ?? []).map((of) => ({ subject: nameOf(snapshot, of.id), from, of })),
    columns: [
      ["etcd/column.id", "text", ({ id }) => id],
      ["etcd/column.votes", "flag", ({ isLearner }) => !isLearner],
      ["etcd/column.peerUrls", "text", ({ peerUrls }) => peerUrls.join(" ")],
      ["etcd/column.clientUrls", "text", ({ clientUrls }) => clientUrls.join(" ") || sentence("etcd/never-started")],
    ],
    complete: listed !== null,
    evidence: members.map((member) => member.members.evidence.id),
  });
}

function raftTable(snapshot: EtcdSnapshot): FactTable {
  const leader = leaderOf(snapshot);
  return factTable({
    name: "etcd/table.raft",
    rows: answering(snapshot).map(({ member, standing, status }) => ({
      subject: member,
      from: status.evidence.id,
      of: standing.status,
    })),
    columns: [
      ["etcd/column.index", "count", ({ index }) => index],
      [
        "etcd/column.behind",
        "count",
        // The leader was read at a slightly different time, so clamp the lag at zero.
        ({ index }) =>
          leader === null ? sentence("etcd/knows-no-leader") : Math.max(0, leader.standing.status.index - index),
      ],
      ["etcd/column.unapplied", "count", ({ index, appliedIndex }) => index - appliedIndex],
      ["etcd/column.revision", "count", ({ revision }) => revision],
    ],
    complete: answering(snapshot).length === snapshot.members.length,
    evidence: snapshot.members.map(({ status }) => status.evidence.id),
  });
}

function alarmTable(snapshot: EtcdSnapshot): FactTable {
  const evidence = snapshot.members.map(({ status }) => status.evidence.id);
  return factTable({
    name: "etcd/table.alarms",
    rows: alarmsOf(snapshot).map((of) => ({ subject: nameOf(snapshot, of.memberId), from: evidence[0] ?? "", of })),
    columns: [["etcd/column.alarm", "text", ({ kind }) => kind]],
    complete: answering(snapshot).some(({ standing }) => standing.kind !== "leaderless"),
    evidence,
  });
}
