#!/bin/bash
# Runs one daemon of each kind once, on a host of its own, and leaves in /made what lets every later cluster start fast: an empty namespace, as
# `hdfs namenode -format` lays it down at a NameNode and its JournalNode, and an archive of the classes that the daemons and tools load.
home=/opt/hadoop-$1
useradd --system --create-home hdfs
install -d -o hdfs /tmp/classes /var/log/hadoop /var/lib/hadoop /etc/hadoop/conf
cp "$home/log4j.properties" /etc/hadoop/conf/
property() { echo "<property><name>$1</name><value>$2</value></property>"; }
{
  echo "<configuration>"
  property fs.defaultFS hdfs://lab
  property ha.zookeeper.quorum host:2181
  property dfs.nameservices lab
  property dfs.ha.namenodes.lab nn1,nn2
  property dfs.ha.namenode.id nn1
  property dfs.namenode.rpc-address.lab.nn1 host:8020
  property dfs.namenode.rpc-address.lab.nn2 host:8021
  property dfs.namenode.http-address.lab.nn2 host:9871
  property dfs.client.failover.proxy.provider.lab org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider
  property dfs.ha.automatic-failover.enabled true
  property dfs.ha.fencing.methods "shell(/bin/true)"
  property dfs.namenode.shared.edits.dir qjournal://host:8485/lab
  property dfs.namenode.name.dir file:///var/lib/hadoop/name
  property dfs.journalnode.edits.dir /var/lib/hadoop/journal
  property dfs.datanode.data.dir file:///var/lib/hadoop/data
  property dfs.replication 1
  property dfs.blocksize 1048576
  property dfs.datanode.round-robin-volume-choosing-policy.additional-available-space 0
  property yarn.resourcemanager.hostname host
  property yarn.nodemanager.local-dirs /tmp/containers
  property yarn.resourcemanager.connect.retry-interval.ms 500
  property yarn.resourcemanager.ha.enabled true
  property yarn.resourcemanager.cluster-id lab
  property yarn.resourcemanager.ha.rm-ids rm1,rm2
  property yarn.resourcemanager.ha.id rm1
  property yarn.resourcemanager.hostname.rm1 host
  property yarn.resourcemanager.hostname.rm2 other
  property yarn.resourcemanager.recovery.enabled true
  property yarn.resourcemanager.store.class org.apache.hadoop.yarn.server.resourcemanager.recovery.ZKRMStateStore
  property hadoop.zk.address host:2181
  echo "</configuration>"
} > /etc/hadoop/conf/hdfs-site.xml
for file in core yarn; do ln -s hdfs-site.xml /etc/hadoop/conf/$file-site.xml; done
property yarn.scheduler.capacity.root.queues default > /tmp/queues
property yarn.scheduler.capacity.root.default.capacity 100 >> /tmp/queues
echo "<configuration>$(cat /tmp/queues)</configuration>" > /etc/hadoop/conf/capacity-scheduler.xml

hdfs() { HADOOP_OPTS=-XX:DumpLoadedClassList=/tmp/classes/$1-${2:-} runuser -u hdfs -- "$home/bin/hdfs" "$@"; }
until_says() { # WORDS COMMAND...
  words=$1
  shift
  for _ in $(seq 600); do "$@" 2>&1 | grep -q "$words" && return; sleep 0.2; done
  echo "never said $words: $*" >&2 && tail -n 50 /var/log/hadoop/* >&2 && exit 1
}
java -cp '/usr/share/java/*' org.apache.zookeeper.server.ZooKeeperServerMain 2181 /tmp/zookeeper > /tmp/zookeeper.log 2>&1 &
hdfs journalnode &
until_says beans curl -s host:8480/jmx
hdfs namenode -format -nonInteractive -clusterid CID-lab
cp -r /var/lib/hadoop/name /var/lib/hadoop/journal /made/
rm /made/journal/lab/in_use.lock
hdfs zkfc -formatZK -nonInteractive
hdfs namenode &
hdfs zkfc &
hdfs datanode &
until_says 'HAState" : "active"' curl -s 'host:9870/jmx?qry=Hadoop:service=NameNode,name=FSNamesystem'
until_says 'NumLiveDataNodes" : 1' curl -s 'host:9870/jmx?qry=Hadoop:service=NameNode,name=FSNamesystem'
hdfs dfs -put /etc/passwd /
hdfs haadmin -getAllServiceState
hdfs resourcemanager &
hdfs nodemanager &
until_says '"activeNodes":1' curl -s host:8088/ws/v1/cluster/metrics
pkill -u hdfs java
while pgrep -u hdfs java > /tmp/left; do sleep 0.2; done
sort -u /tmp/classes/* > /tmp/all
CLASSPATH="$home/lib/*" java -Xshare:dump -XX:SharedClassListFile=/tmp/all -XX:SharedArchiveFile=/made/classes.jsa
