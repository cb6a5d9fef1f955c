import { waitForOutput, type ClusterRecipe } from "./cluster-recipe";
import { hadoopHome, buildHadoopSetupScript, version } from "./hadoop-host";

/**
 * A substitute for Hadoop's launcher scripts, which are not in any Maven artifact. Like the originals, it accepts
 * `--config DIR --daemon start NAME`, passes the class path in the environment, skips hadoop-env.sh if that was already
 * processed, and writes a PID file.
 */
const daemonScript = String.raw`#!/bin/bash
[ "$1" != --config ] || { export HADOOP_CONF_DIR=$2; shift 2; }
[ "$1" = --daemon ] || exec ${hadoopHome}/bin/hdfs-foreground "$@"
[ "$HADOOP_ENV_PROCESSED" ] || { export HADOOP_ENV_PROCESSED=true; . "$HADOOP_CONF_DIR/hadoop-env.sh"; }
export CLASSPATH="${hadoopHome}/lib/*:$HADOOP_CONF_DIR:${hadoopHome}/pages"
case $3 in namenode) class=namenode.NameNode;; secondarynamenode) class=namenode.SecondaryNameNode;; datanode) class=datanode.DataNode;; esac
nohup java -Dproc_$3 -Xmx96m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:SharedArchiveFile=${hadoopHome}/classes.jsa $HADOOP_OPTS \
 -Dhadoop.home.dir=${hadoopHome} -Dhadoop.log.dir=/var/log/hadoop -Dhadoop.log.file=hadoop-hdfs-$3-$HOSTNAME.log -Dhadoop.root.logger=INFO,RFA \
 org.apache.hadoop.hdfs.server.$class >/var/log/hadoop/hadoop-hdfs-$3-$HOSTNAME.out 2>&1 </dev/null &
echo $! >/tmp/hadoop-hdfs-$3.pid`;

/** The only DataNode holds one replica, and reports every second so that a test waits less. The deprecated key is common in tutorials. */
const files = {
  "core-site": { "fs.default.name": "hdfs://hs1:9000" },
  "hdfs-site": {
    "dfs.replication": 1,
    "dfs.namenode.name.dir": "/var/lib/hadoop/name",
    "dfs.namenode.checkpoint.dir": "/var/lib/hadoop/checkpoint",
    "dfs.datanode.data.dir": "/data/1/hdfs",
    "dfs.heartbeat.interval": 1,
    // By default a volume takes no block unless 1 GiB stays free, and the lab's disks are smaller.
    "dfs.datanode.round-robin-volume-choosing-policy.additional-available-space": 0,
  },
};

/** HDFS without high availability on one host: a NameNode, a SecondaryNameNode and a DataNode, started from a login session. */
export const hdfsByHand: ClusterRecipe = {
  name: "hdfs-by-hand",
  layers: [{ name: "hadoop", version }],
  hosts: [{ name: "hs1", lastNumber: 76, memoryMb: 1280, disks: ["/var/lib/hadoop", "/data/1"] }],
  prepare: () => `${buildHadoopSetupScript("hdfs", files)}
mv ${hadoopHome}/bin/hdfs ${hadoopHome}/bin/hdfs-foreground
cat > ${hadoopHome}/bin/hdfs <<'END'
${daemonScript}
END
chmod 755 ${hadoopHome}/bin/hdfs
echo 'export HADOOP_OPTS="$HADOOP_OPTS -Dfrom.env.file=yes"' > /etc/hadoop/conf/hadoop-env.sh
mkdir -p /data/1/hdfs ${hadoopHome}/pages/webapps/secondary
cp -r ${hadoopHome}/name /var/lib/hadoop/
chown -R hdfs: /var/lib/hadoop /data/1/hdfs /var/log/hadoop`,
  bringUp: async (runOn) => {
    const start =
      "for name in namenode datanode secondarynamenode; do hdfs --config /etc/hadoop/conf --daemon start $name; done";
    await runOn("hs1", `systemd-run -q --scope runuser -l hdfs -c '${start}'`);
    const ask =
      "curl -s -m 3 'hs1:9870/jmx?qry=Hadoop:*' 'hs1:9868/jmx?qry=Hadoop:*' 'hs1:9864/jmx?qry=Hadoop:*' | grep -E 'LiveDataNodes|name=(Secondary|DataNodeInfo)'";
    await waitForOutput(runOn, "hs1", ask, /NumLiveDataNodes" : 1[^]*SecondaryNameNodeInfo[^]*DataNodeInfo/, 300_000);
  },
};
