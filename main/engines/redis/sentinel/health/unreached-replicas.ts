import type { FindingGroup } from "../../../api/findings";
import { isLoopback } from "../../../shared/network/loopback";
import { formatAddress } from "../../server/model/address";
import { getReplicationInfo } from "../../server/model/server";
import type { DetectedProblem } from "../../../api/rules";
import { sentinelChecks } from "./diagnostics";
import type { SentinelReplicaEntry } from "../reading/parsers";
import { findSoleMaster, getServerNameByAddress, type SentinelSnapshot } from "../snapshot";
import { hasStaleInfo } from "../recovery/safety/selection";

function isDown({ flags }: SentinelReplicaEntry): boolean {
  return flags.includes("s_down");
}

const recentPingMs = 5_000;

export const unreachedReplicaFindings = {
  // Reports a replica that is connected to the master, but that no sentinel has ever reached at the address that the
  // replica announces. The replica looks healthy, yet Sentinel would not promote it.
  "redis-sentinel/ReplicaNeverReached": {
    level: "degraded",
    consequences: [],
    explains: ["redis-sentinel/GhostCounted"],
    checks: sentinelChecks,
    find: (snapshot) => {
      const master = findSoleMaster(snapshot);
      const views = snapshot.sentinels.flatMap(({ replicas }) => (replicas.kind === "value" ? [replicas] : []));
      if (master === null || views.length === 0) return [];
      const connected = getReplicationInfo(master)?.replicas ?? [];
      // A sentinel keeps using the address that a replica announced earlier, if that address still works.
      if (views.some(({ value }) => value.filter((entry) => !isDown(entry)).length >= connected.length)) return [];
      return connected
        .filter(({ host }) => !isLoopback(host))
        .map(formatAddress)
        .filter((address) =>
          views.every(({ value }) => value.some((one) => one.address === address && isDown(one) && one.runId === "")),
        )
        .map((address) => ({
          subject: { kind: "object", object: address, member: "" },
          facts: { address, master: master.member },
          evidence: [master.info.evidence.id, ...views.map(({ evidence }) => evidence.id)],
        }));
    },
  },
  // Reports a sentinel that gets no INFO from a working replica. If it leads a failover, it passes over that replica.
  "redis-sentinel/ReplicaInfoStale": {
    level: "degraded",
    consequences: [],
    checks: sentinelChecks,
    find: (snapshot) => {
      const views = snapshot.sentinels.flatMap(({ member, replicas }) =>
        replicas.kind === "value" ? [{ member, replicas }] : [],
      );
      const isReadElsewhere = ({ address }: SentinelReplicaEntry): boolean =>
        views.some(({ replicas }) =>
          replicas.value.some((one) => one.address === address && !isDown(one) && !hasStaleInfo(one)),
        );
      return views.flatMap(({ member, replicas }): readonly DetectedProblem[] => {
        const stale = replicas.value.filter(
          (one) => hasStaleInfo(one) && (isReadElsewhere(one) || (!isDown(one) && one.lastPingAgeMs < recentPingMs)),
        );
        if (stale.length === 0) return [];
        const facts = {
          member,
          replicas: stale.map(({ address }) => getServerNameByAddress(snapshot, address)).join(", "),
          sinceMs: Math.min(...stale.map(({ lastInfoAgeMs, knownForMs }) => lastInfoAgeMs ?? knownForMs)),
        };
        return [{ subject: { kind: "member", member }, facts, evidence: [replicas.evidence.id] }];
      });
    },
  },
} satisfies FindingGroup<"redis-sentinel", SentinelSnapshot>;
