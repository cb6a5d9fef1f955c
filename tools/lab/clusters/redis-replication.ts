import { buildEnableUnitsScript, waitForOutput, type ClusterRecipe } from "./cluster-recipe";
import { buildReplicationScript as configureReplication } from "./redis-sentinel";

/** Debian's Redis without Sentinel: the master g1 and the replicas g2 and g3. */
export const redisReplication: ClusterRecipe = {
  name: "redis-replication",
  isScalable: true,
  hosts: [1, 2, 3].map((number) => ({
    name: `g${number}`,
    lastNumber: 150 + number,
    memoryMb: 512,
    disks: ["/var/lib/redis"],
  })),
  prepare: (host, all) => `
${configureReplication(host, all[0] ?? host)}
${buildEnableUnitsScript("redis-server.service")}
`,
  bringUp: async (runOn, all) => {
    await Promise.all(
      all.slice(1).map(({ name }) => waitForOutput(runOn, name, "redis-cli info replication", "master_link_status:up")),
    );
  },
};
