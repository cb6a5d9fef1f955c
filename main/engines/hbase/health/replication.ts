// The findings about replication to other clusters.
import type { FindingGroup } from "../../api/findings";
import { replicationBehindChecks } from "./diagnostics";
import { getValue } from "../reading/probes";
import type { ReplicationQueue } from "../reading/beans";
import type { HbaseSnapshot } from "../snapshot";
import { ofCluster } from "./cluster-rule";

/** A log is rolled every hour, so a queue that is shipped never holds one that is much older. */
function isBehind({ walCount, oldestWalMs, isConnecting }: ReplicationQueue): boolean {
  const ageMs = oldestWalMs ?? 0;
  return walCount > 10 || (walCount > 1 && ageMs > 75 * 60_000) || (isConnecting && ageMs > 60_000);
}

export function listQueuesByPeer({
  servers,
}: HbaseSnapshot): ReadonlyMap<string, readonly (ReplicationQueue & { member: string })[]> {
  const queues = servers.flatMap(({ member, readings }) =>
    (getValue(readings.replication) ?? []).map((one) => ({ ...one, member })),
  );
  const peers = new Set(queues.map(({ peer }) => peer));
  return new Map([...peers].map((peer) => [peer, queues.filter((one) => one.peer === peer)]));
}

const maxOldWalBytes = 10 * 2 ** 30;

export const replicationFindings = {
  "hbase/ReplicationBehind": {
    level: "degraded",
    consequences: ["replication-stops now"],
    explains: ["hbase/OldWalsLarge"],
    checks: replicationBehindChecks,
    find: ofCluster((snapshot, { readings }) =>
      [...listQueuesByPeer(snapshot)].flatMap(([peer, queues]) => {
        const behind = queues.filter(isBehind);
        if (behind.length === 0 || getValue(readings.disabledPeers)?.includes(peer) === true) return [];
        const count = queues.reduce((sum, { walCount }) => sum + walCount, 0);
        return [
          {
            object: peer,
            facts: {
              peer,
              count,
              members: behind
                .slice(0, 3)
                .map(({ member }) => member)
                .join(", "),
            },
          },
        ];
      }),
    ),
  },
  "hbase/PeerDisabled": {
    level: "watch",
    consequences: ["replication-stops now", "clients-refused eventually"],
    explains: ["hbase/OldWalsLarge"],
    find: ofCluster((_snapshot, { readings }) =>
      (getValue(readings.disabledPeers) ?? []).map((peer) => ({ object: peer, facts: { peer } })),
    ),
  },
  // They are kept for ten minutes, so a busy cluster always has some.
  "hbase/OldWalsLarge": {
    level: "watch",
    consequences: ["clients-refused eventually"],
    find: ofCluster(({ metrics, servers }) => {
      const bytes = metrics?.oldWalBytes ?? 0;
      return bytes > maxOldWalBytes * Math.max(1, servers.length / 2) ? [{ facts: { bytes } }] : [];
    }),
  },
} satisfies FindingGroup<"hbase", HbaseSnapshot>;
