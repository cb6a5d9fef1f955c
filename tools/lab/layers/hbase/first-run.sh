#!/bin/bash
# Compiles the lab's client, then runs HBase once on a host of its own to archive the classes that it loads. This shortens every later start.
home=/opt/hbase-$1
export USER=root HBASE_CONF_DIR=/tmp/conf
java -XX:TieredStopAtLevel=1 -m jdk.compiler/com.sun.tools.javac.Main -proc:none -nowarn -cp "$(printf %s: "$home"/lib/*.jar)" -d /tmp/client "$home/LabClient.java"
cp /tmp/client/* /made/client/
mkdir -p /tmp/conf /tmp/classes /var/log/hbase
cp "$home/log4j.properties" /tmp/conf/
{
  echo "<configuration>"
  printf '<property><name>%s</name><value>%s</value></property>\n' \
    fs.defaultFS hdfs://localhost:8020 dfs.replication 1 dfs.blocksize 4194304 hbase.rootdir hdfs://localhost:8020/hbase \
    dfs.datanode.round-robin-volume-choosing-policy.additional-available-space 0 \
    hbase.cluster.distributed true hbase.master.wait.on.regionservers.maxtostart 1
  echo "</configuration>"
} > /tmp/conf/hbase-site.xml
ln -s hbase-site.xml /tmp/conf/hdfs-site.xml

run() { HBASE_OPTS="-XX:DumpLoadedClassList=/tmp/classes/$1 -cp $home/lib/*:/tmp/conf:$home/pages:/tmp/client" "$home/bin/hbase" "$@"; }
wait_for() { # PATTERN URL
  for _ in $(seq 600); do curl -s "$2" | grep -q "$1" && return; sleep 0.4; done
  echo "$2 never showed $1" >&2 && tail -n 50 /var/log/hbase/* >&2 && exit 1
}
run org.apache.zookeeper.server.ZooKeeperServerMain 2181 /tmp/zookeeper > /tmp/zookeeper.log 2>&1 &
run org.apache.hadoop.hdfs.server.namenode.NameNode -format
run org.apache.hadoop.hdfs.server.namenode.NameNode &
run org.apache.hadoop.hdfs.server.datanode.DataNode &
wait_for 'NumLiveDataNodes" : 1' 'localhost:9870/jmx?qry=Hadoop:service=NameNode,name=FSNamesystemState'
run master start &
run regionserver start &
wait_for 'masterFinishedInitializationTime" *: *[1-9]' 'localhost:16010/jmx?qry=Hadoop:service=HBase,name=Master,sub=Server'
run LabClient 'create t 2' 'put t 10' 'flush t' 'count t'
sort -u /tmp/classes/{master,regionserver,LabClient} | grep -v '^#' | sed 's/ id: [0-9]*$//' > /tmp/all
CLASSPATH="$home/lib/*" java -Xshare:dump -XX:SharedClassListFile=/tmp/all -XX:SharedArchiveFile=/made/classes.jsa > /tmp/dump.log
