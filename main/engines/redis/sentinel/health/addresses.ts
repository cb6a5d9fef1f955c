// The findings about the addresses that the sentinels give to clients.
import type { FindingGroup } from "../../../api/findings";
import { isLoopback } from "../../../shared/network/loopback";
import { toAffectedMember } from "../../server/health/servers";
import { getReplicationInfo, joinMemberNames, getServerInfo, isServerDown } from "../../server/model/server";
import { sentinelChecks } from "./diagnostics";
import { type SentinelSnapshot, findDataServerByAddress, listMasters, getServerNameByAddress } from "../snapshot";
import { wholeClusterResource, isFailoverInProgress } from "./master";

function isLoopbackAddress(hostAndPort: string): boolean {
  return isLoopback(hostAndPort.replace(/:\d+$/, ""));
}

export const addressFindings = {
  // Reports that the sentinels know the master by a loopback address. They give that address to clients, so a client on
  // any other host would connect to its own machine.
  "redis-sentinel/MasterOnLoopback": {
    level: "critical",
    consequences: ["some-clients-refused now", "replication-stops on-leader-change"],
    checks: "states-its-cause",
    find: ({ advertisedMaster, data, sentinels }) => {
      const isShared = new Set([...data, ...sentinels].map(({ node }) => node)).size > 1;
      if (advertisedMaster === null || !isShared || !isLoopbackAddress(advertisedMaster.address)) return [];
      return [
        {
          subject: wholeClusterResource,
          facts: { address: advertisedMaster.address },
          evidence: [advertisedMaster.by.master.evidence.id],
        },
      ];
    },
  },
  // Reports replicas that the sentinels know by a loopback address, which clients would be told after a failover.
  "redis-sentinel/ReplicaOnLoopback": {
    level: "degraded",
    consequences: ["some-clients-refused on-leader-change"],
    checks: "states-its-cause",
    find: ({ members, sentinels, advertisedMaster }) => {
      if (new Set(members.map(({ node }) => node)).size < 2) return [];
      // MasterOnLoopback reports the worse problem.
      if (advertisedMaster !== null && isLoopbackAddress(advertisedMaster.address)) return [];
      const found = sentinels.flatMap(({ replicas }) =>
        (replicas.kind === "value" ? replicas.value : [])
          .filter(({ address }) => isLoopbackAddress(address))
          .map(({ address }) => ({ address, evidence: replicas.evidence.id })),
      );
      if (found.length === 0) return [];
      const facts = { addresses: [...new Set(found.map(({ address }) => address))].join(", ") };
      return [{ subject: wholeClusterResource, facts, evidence: [...new Set(found.map(({ evidence }) => evidence))] }];
    },
  },
  // Reports that the sentinels send clients to a server that is actually a replica.
  "redis-sentinel/MasterNotAsTold": {
    level: "critical",
    kind: "data",
    traits: ["interruption", "handover"],
    consequences: ["clients-refused now"],
    checks: "states-its-cause",
    find: (snapshot) => {
      const { advertisedMaster } = snapshot;
      const server = advertisedMaster === null ? null : findDataServerByAddress(snapshot, advertisedMaster.address);
      if (advertisedMaster === null || server === null || getReplicationInfo(server)?.role !== "replica") return [];
      const params = { member: server.member, masters: joinMemberNames(listMasters(snapshot)) };
      return [
        {
          subject: toAffectedMember(server),
          facts: params,
          evidence: [server.info.evidence.id, advertisedMaster.by.master.evidence.id],
        },
      ];
    },
  },
  // Reports a server that acts as a master while the sentinels advertise a different master that is down, unreachable or
  // not in the inventory. Writes to the unadvertised server are lost when the sentinels make it a replica. This state is
  // normal for a moment during a failover, because a new master is advertised only after its promotion.
  "redis-sentinel/MasterUntold": {
    level: "critical",
    consequences: ["data-lost eventually"],
    checks: sentinelChecks,
    find: (snapshot) => {
      const { advertisedMaster } = snapshot;
      const server = advertisedMaster === null ? null : findDataServerByAddress(snapshot, advertisedMaster.address);
      if (advertisedMaster === null || (server !== null && getServerInfo(server) !== null)) return [];
      const state = server === null ? "no-member" : isServerDown(server) ? "gone" : "unseen";
      return listMasters(snapshot).map((one) => ({
        subject: toAffectedMember(one),
        facts: {
          member: one.member,
          told: getServerNameByAddress(snapshot, advertisedMaster.address),
          standing: `redis-sentinel/told.${state}`,
        },
        evidence: [one.info.evidence.id, advertisedMaster.by.master.evidence.id],
        ...(snapshot.sentinels.some(isFailoverInProgress) && { level: "watch", isBriefOutage: true }),
      }));
    },
  },
} satisfies FindingGroup<"redis-sentinel", SentinelSnapshot>;
