import { sentence } from "../../../../contract/i18n/message";
import type { Detection } from "../../engine";
import { numberOf } from "../../shared/figure-of";
import { memberSubject } from "../../shared/redis-server/health";
import { detectLag, detectLinkDown } from "../../shared/redis-server/replica-health";
import { isUndetermined, namesOf, replicationOf } from "../../shared/redis-server/server";
import { lagBytes } from "../members";
import {
  dataAt,
  isChained,
  isEligible,
  nameAt,
  replicasOf,
  sourceOf,
  type DataServer,
  type SentinelSnapshot,
} from "../snapshot";
import { cluster, type Rule } from "./master";

function eachReplica(
  see: (server: DataServer, snapshot: SentinelSnapshot) => Omit<Detection, "subject" | "evidence"> | null,
): (snapshot: SentinelSnapshot) => readonly Detection[] {
  return (snapshot) =>
    replicasOf(snapshot).flatMap((server) => {
      const seen = see(server, snapshot);
      return seen === null ? [] : [{ subject: memberSubject(server), evidence: [server.info.evidence.id], ...seen }];
    });
}

/** Reports a replica that replicates from a server other than the master that the sentinels advertise. */
export const replicaAstray: Rule = {
  code: "redis-sentinel/ReplicaAstray",
  level: "degraded",
  find: eachReplica((server, snapshot) => {
    const source = sourceOf(server);
    const { told } = snapshot;
    const master = told === null ? null : dataAt(snapshot, told.address);
    if (told === null || source === told.address || master === server) return null;
    // If neither address matches a monitored server, they may be two names for the same server.
    if (dataAt(snapshot, source ?? "") === master) return null;
    if (isChained(snapshot, server)) return null;
    return {
      facts: { member: server.member, copies: nameAt(snapshot, source ?? "?"), told: nameAt(snapshot, told.address) },
    };
  }),
};

export const replicaLinkDown: Rule = {
  code: "redis-sentinel/ReplicaLinkDown",
  level: "degraded",
  find: eachReplica((server, snapshot) =>
    detectLinkDown("redis-sentinel", server, nameAt(snapshot, sourceOf(server) ?? "?")),
  ),
};

export const replicaLagging: Rule = {
  code: "redis-sentinel/ReplicaLagging",
  level: "watch",
  find: eachReplica((server, snapshot) => detectLag("redis-sentinel", server, numberOf(lagBytes(snapshot, server)))),
};

function hasLostLink(server: DataServer): boolean {
  const replication = replicationOf(server);
  return replication?.role === "replica" && !replication.isLinkUp;
}

export const noGoodReplica: Rule = {
  code: "redis-sentinel/NoGoodReplica",
  level: "degraded",
  find: (snapshot) => {
    if (snapshot.data.some((one) => isEligible(snapshot, one))) return [];
    // Only a sentinel can determine whether a disconnected replica is still eligible for promotion.
    const judges = replicasOf(snapshot).some(hasLostLink) ? snapshot.sentinels : [];
    const unseen = [...snapshot.data, ...judges].filter(isUndetermined);
    return [
      {
        subject: cluster,
        facts: { replicas: namesOf(replicasOf(snapshot)) },
        evidence: snapshot.data.map(({ info }) => info.evidence.id),
        ...(unseen.length > 0 && { cannotTell: sentence("redis-sentinel/not-all-seen", { members: namesOf(unseen) }) }),
      },
    ];
  },
};
