import { waitForOutput, type ClusterRecipe, type HostScriptRunner, type HostWithAddress } from "./cluster-recipe";
import {
  buildHadoopSetupScript,
  buildHadoopUnitScript,
  formatSiteXml,
  hadoopHome,
  version as hadoopVersion,
  type HadoopProperties,
} from "./hadoop-host";
import { buildSingleZooKeeperScript } from "./hdfs";

const version = "2.6.4";
const startupTimeoutMs = 400_000;

/** The only DataNode holds one replica. The timeouts are short, so that a test waits seconds for a failure. */
const buildHadoopFiles = (nameNode: string) => ({
  "core-site": { "fs.defaultFS": `hdfs://${nameNode}:8020`, "ipc.client.connect.timeout": 3000 },
  "hdfs-site": {
    "dfs.replication": 1,
    "dfs.namenode.name.dir": "/var/lib/hadoop/name",
    "dfs.datanode.data.dir": "/data/1/hdfs",
    "dfs.heartbeat.interval": 1,
    "dfs.namenode.heartbeat.recheck-interval": 5000,
    "dfs.namenode.safemode.extension": 1000,
    // The DataNode's disk is small, and each open file reserves a whole block.
    "dfs.blocksize": 8 << 20,
    "dfs.datanode.round-robin-volume-choosing-policy.additional-available-space": 0,
    // Lets HBase and Hive create their directories, which saves the start of a JVM.
    "dfs.permissions.superusergroup": "hadoop",
  },
});

const hbaseSite: HadoopProperties = {
  "hbase.cluster.distributed": true,
  "hbase.rootdir": "hdfs://hb1:8020/hbase",
  "hbase.zookeeper.quorum": "hb1",
  "dfs.replication": 1,
  "dfs.blocksize": 8 << 20,
  // The logs and the Master's own region must fit the small disk.
  "hbase.regionserver.hlog.blocksize": 8 << 20,
  "hbase.master.store.region.flush.size": 4 << 20,
  // Holes and overlaps are counted every 10 s instead of every five minutes, so that a test waits less.
  "hbase.catalogjanitor.interval": 10_000,
  // A server is declared dead after 20 s, the most that the lab's ZooKeeper grants, instead of 90 s.
  "zookeeper.session.timeout": 20_000,
  // A starting Master stops waiting once both RegionServers have reported, which they do every second instead of every three.
  "hbase.master.wait.on.regionservers.maxtostart": 2,
  "hbase.regionserver.msginterval": 1000,
  // Fewer threads save memory.
  "hbase.regionserver.handler.count": 4,
  "hbase.netty.worker.count": 2,
  "hbase.master.procedure.threads": 4,
  // The log of a dead server is taken over after 1 s instead of 4.
  "hbase.lease.recovery.first.timeout": 1000,
};

/** Returns a script that runs commands of the [lab's client](../layers/hbase/LabClient.java) in one JVM. */
export function buildHbaseClientScript(...commands: readonly string[]): string {
  return `runuser -u hbase -- /opt/hbase/bin/hbase LabClient ${commands.map((command) => `'${command}'`).join(" ")}`;
}

/**
 * HBase with Masters on hb1 and hb2, and RegionServers on hb2 and hb3. Host hb1 also runs ZooKeeper, the NameNode and
 * the only DataNode. The table `orders` has six regions. The systemd units are named as in the Bigtop packages.
 */
export const hbase: ClusterRecipe = {
  name: "hbase",
  layers: [
    { name: "hadoop", version: hadoopVersion },
    { name: "hbase", version },
  ],
  hosts: [1, 2, 3].map((number) => ({
    name: `hb${number}`,
    lastNumber: 230 + number,
    memoryMb: 2048,
    disks: number === 1 ? ["/data/1"] : [],
  })),
  prepare: (host) => `${host.name === "hb1" ? buildSmallHdfsScript(host) : ""}
${hbaseSetupScript}
${host.name === "hb3" ? "" : buildUnitScript("master")}
${host.name === "hb1" ? "" : buildUnitScript("regionserver")}`,
  bringUp: async (runOn) => {
    await startSmallHdfs(runOn, "hb1");
    await runOn("hb1", "systemctl enable --now hbase-master 2>&1");
    await Promise.all(["hb2", "hb3"].map((host) => runOn(host, "systemctl enable --now hbase-regionserver 2>&1")));
    await waitForBean(runOn, "hb1:16010", masterBean, /numRegionServers" *: *2/);
    // The second Master starts once the first is active.
    await runOn("hb2", "systemctl enable --now hbase-master 2>&1");
    await waitForBean(runOn, "hb1:16010", masterBean, /masterFinishedInitializationTime" *: *[1-9]/);
    await runOn("hb3", buildHbaseClientScript("create orders 6", "put orders 100"));
    await waitForBean(runOn, "hb2:16010", "HBase,name=JvmMetrics", /MemHeapUsedM/);
  },
};

/** The ZooKeeper ensemble that start-hbase.sh would run on hb1 to hb3, with HBase's defaults. Host hb3 uses `autostart`. */
export const hbaseZooKeeper: ClusterRecipe = {
  ...hbase,
  name: "hbase-zookeeper",
  prepare: () => `${hbaseSetupScript}
sed -i 's|<value>hb1</value>|<value>hb1,hb2,hb3</value>|' /etc/hbase/conf/hbase-site.xml`,
  bringUp: async (runOn, all) => {
    const start = (verb: string): string =>
      `cd /; runuser -u hbase -- setsid /opt/hbase/bin/hbase-daemon.sh ${verb} zookeeper`;
    await Promise.all(all.map(({ name }) => runOn(name, start(name === "hb3" ? "autostart" : "start"))));
    const ask = "sleep 0.5; echo srvr | nc -N 127.0.0.1 2181";
    await Promise.all(all.map(({ name }) => waitForOutput(runOn, name, ask, /Mode: (leader|follower)/)));
  },
};

const masterBean = "HBase,name=Master,sub=Server";

function waitForBean(runOn: HostScriptRunner, address: string, bean: string, expected: RegExp): Promise<void> {
  const script = `sleep 0.5; curl -s -m 5 '${address}/jmx?qry=Hadoop:service=${bean}'`;
  return waitForOutput(runOn, address.replace(/:.*/, ""), script, expected, startupTimeoutMs);
}

export async function startSmallHdfs(runOn: HostScriptRunner, host: string): Promise<void> {
  await runOn(host, "systemctl enable --now hadoop-hdfs-namenode hadoop-hdfs-datanode 2>&1");
  await waitForBean(runOn, `${host}:9870`, "NameNode,name=FSNamesystemState", /NumLiveDataNodes" : 1/);
}

/** Sets up ZooKeeper, a NameNode and a DataNode on one host. */
export function buildSmallHdfsScript(host: HostWithAddress): string {
  return `${buildSingleZooKeeperScript(host)}
${buildHadoopSetupScript("hdfs", buildHadoopFiles(host.name))}
groupadd hadoop
for account in hbase hive; do useradd --system --create-home --shell /bin/bash --groups hadoop $account; done
${buildHadoopUnitScript("hdfs", "namenode")}
${buildHadoopUnitScript("hdfs", "datanode")}
cp -r ${hadoopHome}/name /var/lib/hadoop/
mkdir /data/1/hdfs
chown -R hdfs: /var/lib/hadoop /data/1/hdfs
chmod 1777 /var/log/hadoop`;
}

const hbaseSetupScript = `id hbase || useradd --system --create-home --shell /bin/bash hbase
ln -s /opt/hbase-${version} /opt/hbase
install -d -o hbase -g hbase /var/log/hbase
mkdir -p /etc/hbase/conf
cp /opt/hbase/log4j.properties /etc/hbase/conf/
# HBase's own configuration keeps these out of the server's log too.
printf 'log4j.logger.%s=OFF\\n' http.requests SecurityLogger >> /etc/hbase/conf/log4j.properties
cat > /etc/hbase/conf/hbase-site.xml <<'END'
${formatSiteXml(hbaseSite)}
END`;

function buildUnitScript(daemon: "master" | "regionserver"): string {
  return `cat > /etc/systemd/system/hbase-${daemon}.service <<END
[Unit]
Description=HBase ${daemon}
After=network.target
[Service]
User=hbase
ExecStart=/opt/hbase/bin/hbase ${daemon} start
SuccessExitStatus=143
[Install]
WantedBy=multi-user.target
END`;
}

/** Starts a client on hb3 that writes a row every 50 ms and notes each one that was acknowledged. */
export async function startHbaseWriter(runOn: HostScriptRunner) {
  const keys = "/var/log/hbase/acknowledged";
  await runOn(
    "hb3",
    `rm -f ${keys}*; setsid ${buildHbaseClientScript(`write orders ${keys}`)} >${keys}.out 2>&1 </dev/null &`,
  );
  await waitForOutput(runOn, "hb3", `sleep 0.5; wc -l <${keys}`, /^\d\d/);
  return {
    /** Returns the client's summary, or the error with which a write failed. */
    stop: async (): Promise<string> => {
      await waitForOutput(runOn, "hb3", `touch ${keys}.stop; sleep 0.5; cat ${keys}.out`, /\S/);
      return runOn("hb3", `cat ${keys}.out`);
    },
    /** Returns a line such as `412 acknowledged, 0 missing`. */
    readBack: (): Promise<string> => runOn("hb3", buildHbaseClientScript(`check orders ${keys}`)),
  };
}
