import { waitForOutput, type ClusterRecipe, type HostScriptRunner, type HostWithAddress } from "./cluster-recipe";
import {
  buildCheckpointSettings,
  buildFlinkConfigScript,
  buildHighAvailabilitySettings,
  buildScriptJvmOptions,
  buildSmallFlinkSettings,
  flinkVersions,
  getFlinkHome,
  listFlinkLayers,
} from "./flink-host";
import { createFlinkClient, sharedDirectory, type FlinkClient } from "./flink-job";
import { buildHadoopSetupScript, buildHadoopUnitScript, hadoopHome, version as hadoopVersion } from "./hadoop-host";
import { buildSingleZooKeeperScript } from "./hdfs";

const version = flinkVersions.usual;
const startupTimeoutMs = 300_000;
const javaHome = "$(dirname $(dirname $(readlink -f /usr/bin/java)))";

/** Settings without a comment have the reasons given in the `hdfs` and `yarn` recipes. The only DataNode holds one replica. */
const hadoopFiles = {
  "core-site": { "fs.defaultFS": "hdfs://fy1:8020", "ipc.client.connect.timeout": 3000 },
  "hdfs-site": {
    "dfs.replication": 1,
    "dfs.namenode.name.dir": "/var/lib/hadoop/name",
    "dfs.datanode.data.dir": "/data/1/hdfs",
    "dfs.heartbeat.interval": 1,
    "dfs.namenode.safemode.extension": 1000,
    // The DataNode's disk is small, and each open file reserves a whole block.
    "dfs.blocksize": 16 << 20,
    "dfs.datanode.round-robin-volume-choosing-policy.additional-available-space": 0,
    // Lets the account `flink` create its directories, which saves the start of a JVM.
    "dfs.permissions.superusergroup": "flink",
  },
  "yarn-site": {
    "yarn.resourcemanager.hostname": "fy1",
    "yarn.resourcemanager.connect.retry-interval.ms": 500,
    // An application outlives several losses of its JobManager. The default allows one.
    "yarn.resourcemanager.am.max-attempts": 10,
    "yarn.nodemanager.address": "${yarn.nodemanager.hostname}:8041",
    "yarn.nodemanager.resource.memory-mb": 4096,
    "yarn.scheduler.minimum-allocation-mb": 64,
    "yarn.nodemanager.vmem-check-enabled": false,
    "yarn.nodemanager.local-dirs": "/data/1/yarn/local",
    "yarn.nodemanager.log-dirs": "/data/1/yarn/logs",
    "yarn.application.classpath": "/opt/hadoop/lib/*,/etc/hadoop/conf",
  },
  "capacity-scheduler": {
    "yarn.scheduler.capacity.root.queues": "default",
    "yarn.scheduler.capacity.root.default.capacity": 100,
    // A JobManager needs more than the default tenth of so small a cluster.
    "yarn.scheduler.capacity.maximum-am-resource-percent": 0.5,
  },
};

/** YARN's containers have another class path than the one for which the layer archived Flink's classes. */
const flinkSettings = {
  ...Object.fromEntries(
    Object.entries(buildSmallFlinkSettings(version)).filter(([, value]) => !String(value).endsWith(".jsa")),
  ),
  ...buildCheckpointSettings(version, "hdfs://fy1:8020/flink"),
  ...buildHighAvailabilitySettings(version, "fy1:2181", "hdfs://fy1:8020/flink"),
  "parallelism.default": 2,
  "yarn.application-attempts": 10,
  // A lost container is noticed after 1 s instead of 5.
  "yarn.heartbeat.interval": 1,
  "env.log.dir": "/var/log/flink",
};

/** Returns a script that runs the `flink` command in a login shell of the account `flink`. */
export function buildFlinkCommandScript(commandArguments: string): string {
  return `runuser -l flink -c '/opt/flink/bin/flink ${commandArguments}' 2>&1`;
}

export interface YarnApplication {
  readonly id: string;
  readonly name: string;
  readonly state: string;
  /** For a Flink application, the address of the REST endpoint. */
  readonly amRPCAddress?: string;
}

export async function listYarnApplications(runOn: HostScriptRunner): Promise<readonly YarnApplication[]> {
  const response = await runOn("fy1", "curl -sSf -m 10 fy1:8088/ws/v1/cluster/apps");
  return (JSON.parse(response) as { apps: { app?: readonly YarnApplication[] } | null }).apps?.app ?? [];
}

/** Returns a client for whichever running YARN application has this name at the time of each request. */
export function createYarnFlinkClient(runOn: HostScriptRunner, name = "count"): FlinkClient {
  return createFlinkClient(runOn, "fy1", async () => {
    const applications = await listYarnApplications(runOn);
    const address = applications.find((one) => one.name === name && one.state === "RUNNING")?.amRPCAddress;
    if (address === undefined) throw new Error(`the YARN applications are ${JSON.stringify(applications)}`);
    return address;
  });
}

/**
 * The counting job as a YARN application, with ZooKeeper HA and checkpoints on HDFS. Host fy1 runs the NameNode, the
 * DataNode, the ResourceManager and ZooKeeper. Host fy2 runs the NodeManager, and so the JobManager and the TaskManager.
 */
export const flinkYarn: ClusterRecipe = {
  name: "flink-yarn",
  layers: [{ name: "hadoop", version: hadoopVersion }, ...listFlinkLayers(version)],
  hosts: [1, 2].map((number) => ({
    name: `fy${number}`,
    lastNumber: 193 + number,
    memoryMb: 3072,
    disks: ["/data/1"],
    sharedDirectory,
  })),
  prepare: (host) => `${host.name === "fy1" ? buildMasterScript(host) : buildWorkerScript()}
chmod 1777 /var/log/hadoop
useradd --system --uid 9999 --create-home --shell /bin/bash flink 2>&1
ln -s ${getFlinkHome(version)} /opt/flink
install -d -o flink -g flink /var/log/flink
${buildFlinkConfigScript(version, flinkSettings)}
cat > /etc/profile.d/flink.sh <<'END'
export HADOOP_CONF_DIR=/etc/hadoop/conf HADOOP_CLASSPATH='/etc/hadoop/conf:/opt/hadoop/lib/*'
export JAVA_TOOL_OPTIONS='${buildScriptJvmOptions(version)}'
END`,
  bringUp: async (runOn) => {
    await startHadoop(runOn);
    await runOn(
      "fy1",
      buildFlinkCommandScript("run-application -t yarn-application -Dyarn.application.name=count /opt/flink/count.jar"),
    );
    const client = createYarnFlinkClient(runOn);
    await client.readCount();
    await client.waitForCheckpoint();
  },
};

async function startHadoop(runOn: HostScriptRunner): Promise<void> {
  await runOn(
    "fy1",
    "systemctl enable --now hadoop-hdfs-namenode hadoop-hdfs-datanode hadoop-yarn-resourcemanager 2>&1",
  );
  await runOn("fy2", "systemctl enable --now hadoop-yarn-nodemanager 2>&1");
  for (const [url, expected] of [
    ["fy1:9870/jmx?qry=Hadoop:service=NameNode,name=FSNamesystemState", 'NumLiveDataNodes" : 1'],
    ["fy1:8088/ws/v1/cluster/metrics", '"activeNodes":1'],
  ] as const)
    await waitForOutput(runOn, "fy1", `sleep 0.5; curl -s -m 5 '${url}'`, expected, startupTimeoutMs);
}

function buildMasterScript(host: HostWithAddress): string {
  return `${buildSingleZooKeeperScript(host)}
${buildHadoopSetupScript("hdfs", hadoopFiles)}
${buildHadoopSetupScript("yarn", {})}
${buildHadoopUnitScript("hdfs", "namenode")}
${buildHadoopUnitScript("hdfs", "datanode")}
${buildHadoopUnitScript("yarn", "resourcemanager")}
cp -r ${hadoopHome}/name /var/lib/hadoop/
mkdir /data/1/hdfs
chown -R hdfs: /var/lib/hadoop /data/1/hdfs`;
}

function buildWorkerScript(): string {
  return `${buildHadoopSetupScript("yarn", hadoopFiles)}
${buildHadoopUnitScript("yarn", "nodemanager")}
# Flink starts its containers with $JAVA_HOME/bin/java.
sed -i "/^User=/a Environment=JAVA_HOME=${javaHome}" /etc/systemd/system/hadoop-yarn-nodemanager.service
install -d -o yarn -g yarn /data/1/yarn`;
}
