import type { Subject } from "../../../../contract/model/health";
import { sentence } from "../../../../contract/i18n/message";
import type { Detection, HealthRule } from "../../engine";
import { isLoopback } from "../../shared/loopback";
import { memberSubject } from "../../shared/redis-server/health";
import { evidenceOf, infoOf, isGone, isUndetermined, namesOf, replicationOf } from "../../shared/redis-server/server";
import { dataAt, mastersOf, nameAt, type Sentinel, type SentinelSnapshot } from "../snapshot";

export const cluster: Subject = { kind: "cluster" };

export type Rule = HealthRule<SentinelSnapshot>;

export type Level = NonNullable<Detection["level"]>;

export const splitView: Rule = {
  code: "redis-sentinel/SplitView",
  level: "critical",
  explains: ["redis-sentinel/ReplicaAstray", "redis-sentinel/MasterNotAsTold", "redis-sentinel/MasterUntold"],
  find: (snapshot) => {
    const masters = mastersOf(snapshot);
    if (masters.length < 2) return [];
    const told = snapshot.told === null ? "?" : nameAt(snapshot, snapshot.told.address);
    return [
      {
        subject: cluster,
        facts: { members: namesOf(masters), told },
        evidence: masters.map(({ info }) => info.evidence.id),
      },
    ];
  },
};

export const noMaster: Rule = {
  code: "redis-sentinel/NoMaster",
  level: "critical",
  explains: [
    "redis-sentinel/NodeStopped",
    "redis-sentinel/NodeHung",
    "redis-sentinel/ReplicaLinkDown",
    "redis-sentinel/SubjectivelyDown",
    "redis-sentinel/ObjectivelyDown",
    "redis-sentinel/NoGoodReplica",
  ],
  find: (snapshot) => {
    if (mastersOf(snapshot).length > 0) return [];
    const { told } = snapshot;
    // The master that the sentinels advertise may be missing from the inventory, in which case it was not polled.
    const isElsewhere = told !== null && !snapshot.data.some(({ member }) => member === nameAt(snapshot, told.address));
    const unseen = [
      ...snapshot.data.filter(isUndetermined).map(({ member }) => member),
      ...(isElsewhere ? [told.address] : []),
    ];
    return [
      {
        subject: cluster,
        facts: { gone: namesOf(snapshot.data.filter(isGone)) },
        evidence: snapshot.data.flatMap(evidenceOf),
        ...(unseen.length > 0 && {
          cannotTell: sentence("redis-sentinel/not-all-seen", { members: unseen.join(", ") }),
        }),
      },
    ];
  },
};

export function isActing({ master }: Sentinel): boolean {
  return master.kind === "value" && master.value.flags.includes("failover_in_progress");
}

/**
 * Reports a master that is monitored at a loopback address. Sentinels give that address to clients, and on any other
 * host it points at the client's own machine.
 */
export const masterOnLoopback: Rule = {
  code: "redis-sentinel/MasterOnLoopback",
  level: "critical",
  find: ({ told, data, sentinels }) => {
    const isShared = new Set([...data, ...sentinels].map(({ node }) => node)).size > 1;
    if (told === null || !isShared || !isLoopback(told.address.replace(/:\d+$/, ""))) return [];
    return [{ subject: cluster, facts: { address: told.address }, evidence: [told.by.master.evidence.id] }];
  },
};

/** Reports that the sentinels send clients to a server that is actually a replica. */
export const masterNotAsTold: Rule = {
  code: "redis-sentinel/MasterNotAsTold",
  level: "critical",
  find: (snapshot) => {
    const { told } = snapshot;
    const server = told === null ? null : dataAt(snapshot, told.address);
    if (told === null || server === null || replicationOf(server)?.role !== "replica") return [];
    const facts = { member: server.member, masters: namesOf(mastersOf(snapshot)) };
    return [{ subject: memberSubject(server), facts, evidence: [server.info.evidence.id, told.by.master.evidence.id] }];
  },
};

/**
 * Reports a server that accepts writes as a master while the sentinels advertise another one that is down, unreachable
 * or not in the inventory. Its writes are discarded once the sentinels reconfigure it. During a failover this is
 * expected briefly, because the new master is advertised after its promotion.
 */
export const masterUntold: Rule = {
  code: "redis-sentinel/MasterUntold",
  level: "critical",
  find: (snapshot) => {
    const { told } = snapshot;
    const server = told === null ? null : dataAt(snapshot, told.address);
    if (told === null || (server !== null && infoOf(server) !== null)) return [];
    const standing = server === null ? "no-member" : isGone(server) ? "gone" : "unseen";
    return mastersOf(snapshot).map((one) => ({
      subject: memberSubject(one),
      facts: {
        member: one.member,
        told: nameAt(snapshot, told.address),
        standing: `redis-sentinel/told.${standing}`,
      },
      evidence: [one.info.evidence.id, told.by.master.evidence.id],
      ...(snapshot.sentinels.some(isActing) && { level: "watch" }),
    }));
  },
};
