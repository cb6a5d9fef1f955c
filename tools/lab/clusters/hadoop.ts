import type { ClusterRecipe } from "./cluster-recipe";
import { hadoopHome, version } from "./hadoop-host";
import { hdfs, buildHdfsSetupScript } from "./hdfs";
import { yarn } from "./yarn";

/**
 * HDFS and YARN on the same hosts, n1 to n3, sharing one ZooKeeper ensemble, so that losing a host affects three
 * clusters. The replication factor is two, so that one of the three DataNodes can be decommissioned and has blocks to
 * re-replicate.
 */
export const hadoop: ClusterRecipe = {
  ...hdfs,
  name: "hadoop",
  hosts: hdfs.hosts.map((host, at) => ({ ...host, name: `n${at + 1}`, lastNumber: 141 + at, memoryMb: 2048 })),
  // The HDFS core-site.xml overwrites YARN's, and both accounts write their logs to the same directory.
  prepare: (host, all) =>
    `${yarn.prepare(host, all)}\n${buildHdfsSetupScript(host, all, { "dfs.replication": 2 })}\nchmod 1777 /var/log/hadoop`,
  bringUp: async (runOn, all) => {
    await Promise.all([hdfs.bringUp(runOn, all), yarn.bringUp(runOn, all)]);
    await runOn(
      "n3",
      `runuser -u hdfs -- hdfs dfs -put ${hadoopHome}/lib/hadoop-hdfs-${version}.jar /a-file-of-seven-blocks`,
    );
  },
};
