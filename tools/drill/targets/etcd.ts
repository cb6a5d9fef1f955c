import type { DrillClient, DrillTarget } from "../drill-target";
import { responseTimeoutMs } from "../writes";

/** A request that a lost leader has swallowed must not keep the client from trying again. */
const writeTimeoutMs = 1_000;

async function ask(address: string, path: string, request: object, timeoutMs = responseTimeoutMs) {
  const response = await fetch(`http://${address}:2379/v3/${path}`, {
    method: "POST",
    body: JSON.stringify(request),
    signal: AbortSignal.timeout(timeoutMs),
  });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

/** Each row is a key `drill/ID`. */
function connectToEtcd(address: string): Promise<DrillClient> {
  return Promise.resolve({
    close: () => undefined,
    write: (id) => ask(address, "kv/put", { key: btoa(`drill/${id}`) }, writeTimeoutMs).then(() => true),
    read: async () => {
      const { kvs = [] } = await ask(address, "kv/range", { key: btoa("drill/"), range_end: btoa("drill0") });
      const { header, leader } = await ask(address, "maintenance/status", {});
      const ids = kvs.map(({ key }: { key: string }) => Number(atob(key).replace("drill/", "")));
      return { ids: new Set<number>(ids), isLeader: header.member_id === leader };
    },
  });
}

export const etcd: DrillTarget = {
  engine: "etcd",
  hosts: ["e1", "e2", "e3"],
  unit: "etcd",
  forwardsWrites: true,
  // A canary is refused unless old revisions are compacted.
  prepare: async (lab) => {
    for (const host of etcd.hosts)
      await lab.run(host, "echo ETCD_AUTO_COMPACTION_RETENTION=1 >> /etc/default/etcd && systemctl restart etcd");
  },
  connect: connectToEtcd,
};
