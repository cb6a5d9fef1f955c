import { sentence } from "../../../../contract/i18n/message";
import type { Detection } from "../../engine";
import { numberOf } from "../../shared/figure-of";
import { isCopying, lastHeardFacts, linkDownFacts, memberSubject } from "../../shared/redis-server/health";
import { replicationOf } from "../../shared/redis-server/server";
import { lagBytes } from "../members";
import { isEligible, isFit, isHeldOff, isUnknown, nameOf, nameOfId, nodeById } from "../snapshot";
import { showRanges } from "../topology";
import { shardEvidence } from "./shards";
import { cluster, type Rule, viewEvidence } from "./views";

/**
 * Lag threshold as a fraction of the replication backlog. If lag exceeds the whole backlog, the next disconnect forces
 * a full resync.
 */
const lagWatchShare = 0.1;

/**
 * Threshold for the time since a replica last received data from its master. The master pings every 10 seconds
 * (`repl-ping-replica-period`).
 */
const lagWatchSeconds = 20;

export const replicaLinkDown: Rule = {
  code: "redis-cluster/ReplicaLinkDown",
  level: "degraded",
  find: (snapshot) =>
    snapshot.nodes.flatMap((node): readonly Detection[] => {
      const replication = replicationOf(node);
      if (replication?.role !== "replica" || replication.isLinkUp || isCopying(replication)) return [];
      const facts = {
        member: node.member,
        master: node.own?.masterId == null ? "?" : nameOfId(snapshot, node.own.masterId),
        ...linkDownFacts("redis-cluster", replication),
      };
      return [{ subject: memberSubject(node), facts, evidence: [node.info.evidence.id] }];
    }),
};

export const replicaLagging: Rule = {
  code: "redis-cluster/ReplicaLagging",
  level: "watch",
  find: (snapshot) =>
    snapshot.nodes.flatMap((node): readonly Detection[] => {
      const replication = replicationOf(node);
      const bytes = numberOf(lagBytes(snapshot, node));
      if (replication?.role !== "replica" || bytes === null) return [];
      const isSilent = replication.isLinkUp && (replication.lastHeardSeconds ?? 0) > lagWatchSeconds;
      if (bytes <= replication.backlogBytes * lagWatchShare && !isSilent) return [];
      const facts = {
        member: node.member,
        lagBytes: bytes,
        backlogBytes: replication.backlogBytes,
        ...lastHeardFacts("redis-cluster", replication),
      };
      const level = bytes > replication.backlogBytes ? "degraded" : "watch";
      return [{ subject: memberSubject(node), facts, evidence: [node.info.evidence.id], level }];
    }),
};

export const shardWithoutReplica: Rule = {
  code: "redis-cluster/ShardWithoutReplica",
  level: "degraded",
  find: (snapshot) =>
    snapshot.shards
      .filter(({ replicas }) => !replicas.some((one) => isFit(snapshot, one)))
      .map(({ master, replicas }) => {
        const unseen = replicas.filter((one) => isUnknown(snapshot, one)).map((one) => nameOf(snapshot, one));
        const spare = snapshot.shards.filter(
          (other) => other.replicas.filter((one) => isEligible(snapshot, one)).length > 1,
        );
        return {
          subject: { kind: "object", object: showRanges(master.ranges), member: nameOf(snapshot, master) },
          facts: {
            member: nameOf(snapshot, master),
            slots: showRanges(master.ranges),
            spare: spare.map((other) => nameOf(snapshot, other.master)).join(", "),
          },
          evidence: shardEvidence(snapshot, master),
          ...(unseen.length > 0 && {
            cannotTell: sentence("redis-cluster/not-all-seen", { members: unseen.join(", ") }),
          }),
        };
      }),
};

export const failoverOff: Rule = {
  code: "redis-cluster/FailoverOff",
  level: "degraded",
  find: (snapshot) => {
    const replicas = snapshot.shards.flatMap((shard) => shard.replicas.filter((one) => isHeldOff(one)));
    if (snapshot.leading === null || replicas.length === 0) return [];
    const members = replicas.map((one) => nameOf(snapshot, one)).join(", ");
    return [{ subject: cluster, facts: { members }, evidence: viewEvidence(snapshot.leading.node) }];
  },
};

/** Reports a host that runs at least half of the voting masters. If that host fails, the whole cluster goes down. */
export const votesOnOneHost: Rule = {
  code: "redis-cluster/VotesOnOneHost",
  level: "watch",
  find: (snapshot) => {
    const hosts = new Map<string, string[]>();
    for (const { master } of snapshot.shards) {
      const node = nodeById(snapshot, master.id);
      if (node !== null) hosts.set(node.node, [...(hosts.get(node.node) ?? []), node.member]);
    }
    if (snapshot.shards.length < 2) return [];
    return [...hosts.entries()]
      .filter(([, masters]) => masters.length >= Math.ceil(snapshot.shards.length / 2) && masters.length > 1)
      .map(([host, masters]) => ({
        subject: { kind: "node", node: host },
        facts: { node: host, masters: masters.join(", "), count: masters.length, all: snapshot.shards.length },
        evidence: snapshot.leading === null ? [] : viewEvidence(snapshot.leading.node),
      }));
  },
};

export const replicaBesideMaster: Rule = {
  code: "redis-cluster/ReplicaBesideMaster",
  level: "watch",
  find: (snapshot) =>
    snapshot.shards.flatMap(({ master, replicas }) => {
      const host = nodeById(snapshot, master.id)?.node ?? null;
      const eligible = replicas.filter((one) => isEligible(snapshot, one));
      const isAlone = eligible.length > 0 && eligible.every((one) => nodeById(snapshot, one.id)?.node === host);
      if (host === null || !isAlone) return [];
      const facts = {
        member: nameOf(snapshot, master),
        node: host,
        replicas: eligible.map((one) => nameOf(snapshot, one)).join(", "),
      };
      return [
        {
          subject: { kind: "member", member: nameOf(snapshot, master) },
          facts,
          evidence: shardEvidence(snapshot, master),
        },
      ];
    }),
};
