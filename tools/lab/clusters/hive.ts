import { waitForOutput, type ClusterRecipe, type HostScriptRunner } from "./cluster-recipe";
import { formatSiteXml, version as hadoopVersion, type HadoopProperties } from "./hadoop-host";
import { buildSmallHdfsScript, startSmallHdfs } from "./hbase";
import { mariadb, mariadbLayer } from "./mariadb";
import { buildMysqlCommand, mysqlLogins } from "./mysql-host";

const version = "4.0.1";
const startupTimeoutMs = 400_000;
const layers = [mariadbLayer, { name: "java", version: "8" }, { name: "hive", version }];
const services = ["metastore", "hiveserver2"] as const;
type Service = (typeof services)[number];

/**
 * Hive with a metastore and a HiveServer2 on each of hv2 and hv3. Host hv1 runs ZooKeeper, the NameNode, the only
 * DataNode and the MariaDB primary, whose replicas are on the other two.
 */
export const hive: ClusterRecipe = {
  name: "hive",
  layers: [{ name: "hadoop", version: hadoopVersion }, ...layers],
  hosts: [1, 2, 3].map((number) => ({
    name: `hv${number}`,
    lastNumber: 240 + number,
    memoryMb: 2048,
    disks: ["/var/lib/mysql", ...(number === 1 ? ["/data/1"] : [])],
  })),
  prepare: (host, all) =>
    [
      mariadb.prepare(host, all),
      host.name === "hv1" ? buildSmallHdfsScript(host) : buildHiveScript("hv1", ["hv2", "hv3"]),
    ].join("\n"),
  bringUp: async (runOn, all) => {
    await Promise.all([startSmallHdfs(runOn, "hv1"), mariadb.bringUp(runOn, all).then(() => loadSchema(runOn, "hv1"))]);
    for (const service of services) await Promise.all(["hv2", "hv3"].map((host) => start(runOn, host, service)));
  },
};

function buildFileScript(path: string, properties: HadoopProperties): string {
  return `cat > ${path} <<'END'\n${formatSiteXml(properties)}\nEND`;
}

function buildHadoopClientScript(nameNode: string): string {
  return `ln -sfn /opt/hadoop-${hadoopVersion} /opt/hadoop
mkdir -p /etc/hadoop/conf
install -d -m 1777 /var/log/hadoop
cp /opt/hadoop/log4j.properties /etc/hadoop/conf/
${buildFileScript("/etc/hadoop/conf/core-site.xml", { "fs.defaultFS": `hdfs://${nameNode}:8020` })}
${buildFileScript("/etc/hadoop/conf/hdfs-site.xml", { "dfs.replication": 1, "dfs.blocksize": 8 << 20 })}`;
}

function buildHiveScript(base: string, metastores: readonly string[]): string {
  const { user, password } = mysqlLogins.administrator;
  const site = {
    "javax.jdo.option.ConnectionURL": `jdbc:mysql://${base}:3306/hive?useSSL=false&amp;connectTimeout=3000`,
    "javax.jdo.option.ConnectionDriverName": "com.mysql.cj.jdbc.Driver",
    "javax.jdo.option.ConnectionUserName": user,
    "javax.jdo.option.ConnectionPassword": password,
    // This pool and the minimum numbers of threads below are small to save memory.
    "datanucleus.connectionPool.maxPoolSize": 4,
    "hive.metastore.uris": metastores.map((host) => `thrift://${host}:9083`).join(","),
    // Hadoop has no proxy user for Hive, which both of these would need.
    "hive.metastore.event.db.notification.api.auth": false,
    "hive.server2.enable.doAs": false,
    // Clients find either HiveServer2 in ZooKeeper.
    "hive.server2.support.dynamic.service.discovery": true,
    "hive.zookeeper.quorum": base,
    // A server that started before its metastore tries again after 10 s instead of 60.
    "hive.server2.sleep.interval.between.start.attempts": "10s",
    "hive.server2.thrift.min.worker.threads": 2,
    "hive.metastore.server.min.threads": 5,
    // The lab has no Tez, so it runs only statements that need no job.
    "hive.execution.engine": "mr",
    "hive.scheduled.queries.executor.enabled": false,
    // Transactional tables, their locks and their compactions need these.
    "hive.support.concurrency": true,
    "hive.txn.manager": "org.apache.hadoop.hive.ql.lockmgr.DbTxnManager",
  };
  return `${buildHadoopClientScript(base)}
useradd --system --create-home --shell /bin/bash hive
ln -s /opt/hive-${version} /opt/hive
install -d -o hive -g hive /var/log/hive
mkdir -p /etc/hive/conf
${buildFileScript("/etc/hive/conf/hive-site.xml", site)}
${services.map(buildUnitScript).join("\n")}`;
}

/** The units are named as in the Bigtop packages. */
export function getHiveUnit(service: Service): string {
  return service === "metastore" ? "hive-metastore" : "hive-server2";
}

function buildUnitScript(service: Service): string {
  return `cat > /etc/systemd/system/${getHiveUnit(service)}.service <<END
[Unit]
Description=Hive ${service}
After=network.target
[Service]
User=hive
WorkingDirectory=/home/hive
ExecStart=/opt/hive/bin/hive --service ${service}
SuccessExitStatus=143
[Install]
WantedBy=multi-user.target
END`;
}

function loadSchema(runOn: HostScriptRunner, host: string): Promise<string> {
  return runOn(host, `${buildMysqlCommand("CREATE DATABASE hive")} && mysql hive </opt/hive-${version}/schema.sql`);
}

async function start(runOn: HostScriptRunner, host: string, service: Service): Promise<void> {
  await runOn(host, `systemctl enable --now ${getHiveUnit(service)} 2>&1`);
  const port = service === "metastore" ? 9083 : 10_002;
  await waitForOutput(runOn, host, `sleep 1; ss -Hltn sport = :${port}`, "LISTEN", startupTimeoutMs);
}

/** Returns a script that runs statements through Hive's JDBC driver, which finds a HiveServer2 in ZooKeeper. */
export function buildHiveSqlScript(zooKeeper: string, ...statements: readonly string[]): string {
  const url = `jdbc:hive2://${zooKeeper}:2181/;serviceDiscoveryMode=zooKeeper;zooKeeperNamespace=hiveserver2`;
  const quoted = statements.map((one) => `-e "${one}"`).join(" ");
  return `cd /home/hive && runuser -u hive -- /opt/hive/bin/hive --service sql -u '${url}' ${quoted}`;
}
